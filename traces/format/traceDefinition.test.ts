import type * as Schema from "@effect/schema/Schema";
import { describe, expect, expectTypeOf, test } from "vitest";
import { encodeEvent, encodeHeader } from "./encode.ts";
import { mutations, schemaAccepts, SEED, unsampledFields, validSamples } from "../fixtures/schemaSamples.ts";
import { eventLine } from "../recorder/recordLine.ts";
import type { TraceEvent, TraceGap, TraceHeader } from "./traceTypes.ts";
import { isItfValue, isTraceEvent, isTraceGap, isTraceHeader } from "./validateLine.ts";
import jsonSchema from "../trace.schema.json" with { type: "json" };
import { Event, Gap, Header, Value } from "./traceDefinition.ts";

const events = validSamples(Event, 2000);
const headers = validSamples(Header, 1000);
const gaps = validSamples(Gap, 20);

test("the generated types equal the types that Schema infers", () => {
  expectTypeOf<TraceHeader>().toEqualTypeOf<typeof Header.Type>();
  expectTypeOf<TraceEvent>().toEqualTypeOf<typeof Event.Type>();
  expectTypeOf<TraceGap>().toEqualTypeOf<typeof Gap.Type>();
});

test("the samples contain every field", () => {
  expect(unsampledFields([...events, ...headers, ...gaps], jsonSchema), `seed ${SEED}`).toEqual([]);
});

describe("the fast validator and Schema accept the same inputs", () => {
  test.each<[string, Schema.Codec<unknown>, (value: unknown) => boolean, readonly unknown[]]>([
    ["events", Event, isTraceEvent, events],
    ["headers", Header, isTraceHeader, headers],
    ["gaps", Gap, isTraceGap, gaps],
    ["values", Value, isItfValue, validSamples(Value, 300)],
  ])("%s", (_, schema, isValid, samples) => {
    const accepts = schemaAccepts(schema);
    const mutants = [...mutations(samples, jsonSchema)];
    expect(
      samples.find((sample) => !isValid(sample)),
      `seed ${SEED}`,
    ).toBeUndefined();
    expect(
      mutants.filter((mutant) => isValid(mutant) !== accepts(mutant)).slice(0, 1),
      `seed ${SEED}`,
    ).toEqual([]);
    expect(new Set(mutants.map(isValid))).toEqual(new Set([true, false]));
  });
});

/** JSON has no negative zero. */
const viaJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

test("the encoder writes every field", () => {
  for (const event of events) expect(JSON.parse(encodeEvent(event)), `seed ${SEED}`).toEqual(viaJson(event));
  for (const header of headers)
    expect(JSON.parse(encodeHeader(header)), `seed ${SEED}`).toEqual(viaJson(header));
});

/** The recorder lists its fields by hand for speed. Add a new field either to `eventLine` or to this list. */
const NOT_RECORDED: readonly (keyof TraceEvent)[] = ["where", "silent", "late", "before", "clock", "after"];

test("the recorder writes every field that is not listed in NOT_RECORDED", () => {
  const omitted = Object.fromEntries(NOT_RECORDED.map((field) => [field, undefined]));
  // The recorder refuses a value that is a rounded number.
  const isExact = ({ args, state }: TraceEvent): boolean => !/\d{16}|e\+/.test(JSON.stringify([args, state]));
  for (const event of events.filter(isExact))
    expect(JSON.parse(eventLine(event)), `seed ${SEED}`).toEqual(viaJson({ ...event, ...omitted }));
});
