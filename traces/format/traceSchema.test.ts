import * as fc from "fast-check";
import { describe, expect, test, vi } from "vitest";
import { matchesSchema, SCHEMA, type Json } from "../fixtures/jsonSchema.ts";
import { isTraceEvent } from "./validateLine.ts";

// Property tests may be slow on a busy machine.
vi.setConfig({ testTimeout: 60_000 });

test("every object with named fields is closed", () => {
  const objects: Json[] = [];
  const collect = (node: unknown): void => {
    if (typeof node !== "object" || node === null) return;
    const schema = node as Json;
    if (schema["type"] === "object") objects.push(schema);
    Object.values(schema).forEach(collect);
  };
  collect(SCHEMA);
  // `producer.details` is the only open record, and its values are primitives.
  const open = objects.filter(({ additionalProperties }) => additionalProperties !== false);
  expect(objects.length).toBeGreaterThan(8);
  expect(open.map(({ properties }) => properties)).toEqual([undefined]);
});

const isValidLine = (text: string): boolean => matchesSchema(SCHEMA, JSON.parse(text));

describe("the published JSON Schema", () => {
  test.each([
    '{"format":"tla-trace","version":1,"spec":"S"}',
    '{"format":"tla-trace","version":1,"spec":"S","constants":{"N":{"#set":["a"]}},"nodes":["a"],"purpose":"p"}',
    '{"format":"tla-trace","version":1,"spec":"S","producer":{"name":"n","seed":7,"details":{"any":true}}}',
    '{"format":"tla-trace","version":1,"spec":"S","expect":{"verdict":"diverges","line":3,"seq":2,"mistake":"m"}}',
    '{"seq":1,"action":"A"}',
    '{"seq":1,"state":{"x":{"#at":[["S1",{"term":1,"responses":{"#set":["S1"]}}]]}}}',
    '{"seq":2,"node":"S","nodeSeq":1,"action":"A","args":{"i":"S"},"received":"a","sent":["b","c"],"at":1.5}',
    '{"seq":1,"action":"A","args":{"m":{"#at":[["term",3]]}},"state":{"x":{"#at":[["n",{"#appended":[1]}]]}}}',
    '{"seq":1,"state":{"x":{"#added":[1],"#removed":[2]},"y":{"#changed":[[1,2]]},"z":[1,{"#at":[["a",2]]}]}}',
    '{"seq":1,"state":{"x":[{"#tup":[1]},{"#map":[[1,2]]},{"#bigint":"-7"},{},true,""]}}',
  ])("accepts %s", (text) => {
    expect(isValidLine(text)).toBe(true);
  });

  test.each([
    '{"format":"tla-trace","version":2,"spec":"S"}',
    '{"format":"itf","version":1,"spec":"S"}',
    '{"format":"tla-trace","version":1}',
    '{"format":"tla-trace","version":1,"spec":"S","sepc":1}',
    '{"format":"tla-trace","version":1,"spec":"S","producer":{"name":"n","sede":7}}',
    '{"format":"tla-trace","version":1,"spec":"S","constants":{"N":null}}',
    '{"seq":1}',
    '{"seq":0,"action":"A"}',
    '{"seq":1.5,"action":"A"}',
    '{"action":"A"}',
    '{"seq":1,"state":{}}',
    '{"seq":1,"args":{},"state":{"x":1}}',
    '{"seq":1,"action":"A","states":{}}',
    '{"seq":1,"action":"A","node":null}',
    '{"seq":1,"action":"","node":"A"}',
    '{"seq":1,"action":"A","args":{"x":{"#added":[1]}}}',
    '{"seq":1,"state":{"x":{"#noneOf":[{"#at":[[1,2]]}]}}}',
    '{"seq":1,"state":{"x":null}}',
    '{"seq":1,"state":{"x":{"#set":1}}}',
    '{"seq":1,"state":{"x":{"#map":[[1]]}}}',
    '{"seq":1,"state":{"x":{"#at":[]}}}',
    '{"seq":1,"state":{"x":{"#odd":1}}}',
    '{"seq":1,"state":{"x":{"#bigint":"01"}}}',
    "[]",
    "null",
  ])("rejects %s", (text) => {
    expect(isValidLine(text)).toBe(false);
  });

  test("accepts the same events as the decoder, except for duplicate function keys", async () => {
    const leaf = fc.oneof(
      fc.integer({ min: -(2 ** 32), max: 2 ** 32 }),
      fc.constantFrom(null, "", "S", true, 0.5),
    );
    const pairs = fc.array(fc.array(leaf, { minLength: 1, maxLength: 3 }), { maxLength: 2 });
    const content = fc.oneof(leaf, fc.array(leaf, { maxLength: 2 }), pairs);
    const tagged = fc.tuple(fc.constantFrom("#set", "#tup", "#map", "#at", "#bigint", "a"), content);
    const value = fc.oneof(
      leaf,
      tagged.map(([key, inner]) => ({ [key]: inner })),
    );
    const event = fc.record(
      {
        seq: fc.integer({ min: 0, max: 9 }),
        action: fc.constantFrom("A", ""),
        state: fc.dictionary(fc.string(), value),
      },
      { requiredKeys: [] },
    );
    const onlySchemaAccepts = new Set<string>();
    await fc.assert(
      fc.property(event, (json) => {
        if (isTraceEvent(json)) expect(matchesSchema(SCHEMA, json)).toBe(true);
        else if (matchesSchema(SCHEMA, json)) onlySchemaAccepts.add(JSON.stringify(json));
      }),
      { numRuns: 500 },
    );
    // JSON Schema cannot express that the keys of a function are distinct.
    for (const text of onlySchemaAccepts) expect(text).toMatch(/#map|#at/u);
  });
});
