import * as fc from "fast-check";
import { describe, expect, test, vi } from "vitest";
import { canonicalText, scanJson } from "./jsonValue.ts";
import { decodeTrace } from "./decode.ts";
import { encodeEvent, encodeTrace, sortedJson } from "./encode.ts";
import type { ItfValue } from "./itf.ts";
import { definition, matchesSchema, meetsExtraConstraints } from "../fixtures/jsonSchema.ts";
import { schemaAccepts } from "../fixtures/schemaSamples.ts";
import { parseJson } from "./parseJson.ts";
import type { TraceEvent, TraceHeader } from "./traceTypes.ts";
import { eventErrors, headerErrors, isItfValue, isTraceEvent, isTraceHeader } from "./validateLine.ts";
import { Event, Header, Value } from "./traceDefinition.ts";

// The generators here are written by hand to stress special characters and nested values. They need not list every
// field: traceDefinition.test.ts derives its inputs from the schema.

// Property tests may be slow on a busy machine.
vi.setConfig({ testTimeout: 60_000 });

const accepts = (schema: unknown, json: unknown): boolean =>
  matchesSchema(schema, json) && meetsExtraConstraints(json);
const REFERENCE = { event: schemaAccepts(Event), header: schemaAccepts(Header), value: schemaAccepts(Value) };

const SPECIAL_STRINGS = [
  '"',
  "\\",
  "\\\\",
  "====",
  "----",
  "\u2028",
  "\u2029",
  "\u0085",
  "\u0000",
  "\r\n",
  "\ud800",
  "é",
  "😀",
];
const text = fc.oneof(
  fc.string({ unit: "binary", maxLength: 8 }),
  fc.array(fc.constantFrom(...SPECIAL_STRINGS), { maxLength: 4 }).map((parts) => parts.join("")),
  fc.constantFrom("__proto__", "constructor", "toString", "S1", "", "1", "10", "2"),
);
const name = text.filter((key) => !key.startsWith("#"));
const nonEmptyText = text.filter((string) => string !== "");
const int = fc.oneof(fc.integer(), fc.integer({ min: -3, max: 3 }));
const fields = <T>(value: fc.Arbitrary<T>): fc.Arbitrary<Record<string, T>> =>
  fc.array(fc.tuple(name, value), { maxLength: 3 }).map((entries) => Object.fromEntries(entries));
const pairs = (value: fc.Arbitrary<ItfValue>, minLength = 0) =>
  fc.uniqueArray(fc.tuple(value, value), {
    minLength,
    maxLength: 3,
    selector: ([key]) => canonicalText(key),
  });

const { value } = fc.letrec<{ value: ItfValue }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 4, withCrossShrink: true },
    int,
    text,
    fc.boolean(),
    fc.array(tie("value"), { maxLength: 3 }),
    int.map((number) => ({ "#bigint": String(number) })),
    fc.array(tie("value"), { maxLength: 3 }).map((items) => ({ "#tup": items })),
    fc.array(tie("value"), { maxLength: 3 }).map((items) => ({ "#set": items })),
    pairs(tie("value")).map((points) => ({ "#map": points })),
    fields(tie("value")),
  ),
}));
const elements = fc.array(value, { minLength: 1, maxLength: 3 });
const atPoints = (image: fc.Arbitrary<ItfValue>): fc.Arbitrary<ItfValue> =>
  fc
    .tuple(pairs(value, 1), fc.array(image, { minLength: 3, maxLength: 3 }))
    .map(([points, images]) => ({ "#at": points.map(([key], index) => [key, images[index] ?? 0]) }));
const { partial } = fc.letrec<{ partial: ItfValue }>((tie) => ({
  partial: fc.oneof(
    { maxDepth: 3 },
    value,
    fc.array(tie("partial"), { maxLength: 3 }),
    fields(tie("partial")),
    atPoints(tie("partial")),
  ),
}));
const delta = fc.oneof(
  fc.record({ "#added": elements, "#removed": elements }, { requiredKeys: ["#added"] }),
  elements.map((items) => ({ "#removed": items })),
  elements.map((items) => ({ "#appended": items })),
  pairs(value, 1).map((entries) => ({ "#changed": entries })),
);
const logged = fc.oneof(partial, delta, atPoints(delta));
const count = fc.integer({ min: 1, max: 2 ** 31 - 1 });
const event: fc.Arbitrary<TraceEvent> = fc.record(
  {
    seq: count,
    action: nonEmptyText,
    node: nonEmptyText,
    nodeSeq: count,
    args: fields(partial),
    state: fields(logged),
    received: nonEmptyText,
    sent: fc.array(nonEmptyText, { maxLength: 3 }),
    clock: fields(fc.nat()),
    at: fc.double({ noNaN: true, noDefaultInfinity: true }).map((time) => (time === 0 ? 0 : time)),
  },
  { requiredKeys: ["seq", "action"] },
);
const header: fc.Arbitrary<TraceHeader> = fc.record(
  {
    format: fc.constant("tla-trace" as const),
    version: fc.constant(1 as const),
    spec: nonEmptyText,
    constants: fields(value),
    nodes: fc.array(nonEmptyText),
    producer: fc.record(
      {
        name: nonEmptyText,
        version: text,
        driver: text,
        seed: fc.oneof(int, text),
        scenario: text,
        mutant: text,
        details: fields(fc.oneof(text, int, fc.boolean())),
      },
      { requiredKeys: ["name"] },
    ),
    purpose: text,
  },
  { requiredKeys: ["format", "version", "spec"] },
);
const expectations = fc.record({
  verdict: fc.constant("diverges" as const),
  line: count,
  seq: count,
  mistake: nonEmptyText,
});

/** Values that a mutation inserts into valid JSON. Most of them are invalid in most positions. */
const REPLACEMENTS: readonly unknown[] = [
  ...[null, 0.5, 2 ** 31, -(2 ** 31) - 1, 1e300, -1, 0, "", [], {}, true, "x", [[]], [[1, 2]], [[1, 2, 3]]],
  ...[
    { "#set": 1 },
    { "#set": [] },
    { "#at": [] },
    { "#at": [[1, 2]] },
    {
      "#map": [
        [1, 2],
        [1, 3],
      ],
    },
  ],
  ...[
    { "#map": [[1]] },
    { "#bigint": "01" },
    { "#bigint": "2147483648" },
    { "#bigint": 1 },
    { "#tup": null },
  ],
  ...[
    { "#": 1 },
    { "#set": [], a: 1 },
    { "#at": [[1, 2]], a: 1 },
    { a: 1, "#set": [] },
    { "#set": [], "#tup": [] },
    { a: { "#x": null } },
  ],
];
const KEYS = [
  "seq",
  "action",
  "args",
  "state",
  "node",
  "nodeSeq",
  "sent",
  "at",
  "foo",
  "#set",
  "#at",
  "__proto__",
];

interface Mutation {
  readonly depth: number;
  readonly choice: number;
  readonly kind: "replace" | "remove" | "add";
  readonly replacement: unknown;
  readonly key: string;
}
const mutations: fc.Arbitrary<Mutation> = fc.record({
  depth: fc.nat(5),
  choice: fc.nat(20),
  kind: fc.constantFrom("replace", "remove", "add"),
  replacement: fc.constantFrom(...REPLACEMENTS),
  key: fc.constantFrom(...KEYS),
});

const mutate = (target: unknown, mutation: Mutation): unknown => {
  if (Array.isArray(target) && target.length > 0 && mutation.depth > 0) {
    return target.with(
      mutation.choice % target.length,
      mutate(target[mutation.choice % target.length], deeper(mutation)),
    );
  }
  if (typeof target !== "object" || target === null || Array.isArray(target)) return mutation.replacement;
  const entries: (readonly [string, unknown])[] = Object.entries(target);
  if (mutation.kind === "add") return Object.fromEntries([...entries, [mutation.key, mutation.replacement]]);
  const [key, old] = entries[mutation.choice % entries.length] ?? ["x", 0];
  if (mutation.kind === "remove") return Object.fromEntries(entries.filter(([other]) => other !== key));
  return Object.fromEntries([
    ...entries.filter(([other]) => other !== key),
    [key, mutation.depth === 0 ? mutation.replacement : mutate(old, deeper(mutation))],
  ]);
};
const deeper = (mutation: Mutation): Mutation => ({ ...mutation, depth: mutation.depth - 1 });

const RUNS = { numRuns: 400 };

describe("the validator, Schema and the published JSON Schema agree, and every rejection has a reason", () => {
  const checkAgreement = (candidate: unknown): boolean => {
    const accepted = accepts(definition("TraceEvent"), candidate);
    expect(REFERENCE.event(candidate)).toBe(accepted);
    expect(isTraceEvent(candidate)).toBe(accepted);
    expect(eventErrors(candidate).length === 0).toBe(accepted);
    return accepted;
  };

  test("for events", async () => {
    await fc.assert(
      fc.property(event, (original) => {
        expect(checkAgreement(original)).toBe(true);
      }),
      RUNS,
    );
  });

  test("for mutated events, most of which are invalid", async () => {
    let rejected = 0;
    let runs = 0;
    await fc.assert(
      fc.property(event, fc.array(mutations, { minLength: 1, maxLength: 2 }), (original, changes) => {
        runs++;
        if (!checkAgreement(changes.reduce(mutate, original))) rejected++;
      }),
      { numRuns: 1500 },
    );
    expect(rejected / runs).toBeGreaterThan(0.5);
    expect(rejected / runs).toBeLessThan(0.98);
  });

  test("for arbitrary JSON, and for each replacement value", async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), (json) => {
        checkAgreement(json);
        checkAgreement({ seq: 1, state: { x: json } });
      }),
      RUNS,
    );
    for (const replacement of REPLACEMENTS) {
      checkAgreement(replacement);
      checkAgreement({ seq: 1, state: { x: replacement } });
      checkAgreement({ seq: 1, action: "A", args: { x: replacement } });
    }
  });

  test("for values", async () => {
    await fc.assert(
      fc.property(fc.oneof(value, logged), fc.option(mutations), (original, mutation) => {
        const candidate = mutation === null ? original : mutate(original, mutation);
        const accepted = accepts(definition("ItfValue"), candidate);
        expect(REFERENCE.value(candidate)).toBe(accepted);
        expect(isItfValue(candidate)).toBe(accepted);
      }),
      { numRuns: 1000 },
    );
  });

  test("for headers", async () => {
    await fc.assert(
      fc.property(header, fc.option(expectations), fc.option(mutations), (plain, expectation, mutation) => {
        const original = expectation === null ? plain : { ...plain, expect: expectation };
        const candidate = mutation === null ? original : mutate(original, mutation);
        // `producer` is exempt from the extra constraints, because it contains no TLA+ values.
        const withoutProducer = { ...(candidate as object), producer: null };
        const accepted =
          matchesSchema(definition("TraceHeader"), candidate) && meetsExtraConstraints(withoutProducer);
        expect(REFERENCE.header(candidate)).toBe(accepted);
        expect(isTraceHeader(candidate)).toBe(accepted);
        expect(headerErrors(candidate).length === 0).toBe(accepted);
      }),
      { numRuns: 1500 },
    );
  });
});

describe("encoding", () => {
  test("round-trips through the decoder, with no line separator inside a line", async () => {
    await fc.assert(
      fc.property(header, fc.array(event, { minLength: 1, maxLength: 4 }), async (head, events) => {
        const numbered = events.map((item, index) => withConsistentOrder({ ...item, seq: index + 1 }));
        const named = numbered.flatMap(({ node }) => (node === undefined ? [] : [node]));
        const trace = {
          header: head.nodes === undefined ? head : { ...head, nodes: [...head.nodes, ...named] },
          events: numbered.map((item, index) => ({ line: index + 2, event: item })),
        };
        const encoded = encodeTrace(trace);
        expect(encoded.split(/[\n\r\u0085\u2028\u2029]/u)).toHaveLength(events.length + 2);
        expect(await decodeTrace("t", encoded)).toEqual({ ok: true, value: { file: "t", ...trace } });
      }),
      RUNS,
    );
  });

  test("is independent of key order, and idempotent", async () => {
    await fc.assert(
      fc.property(event, (original) => {
        const reversed = Object.fromEntries(Object.entries(original).reverse()) as unknown as TraceEvent;
        expect(encodeEvent(reversed)).toBe(encodeEvent(original));
        expect(encodeEvent(parseJson(encodeEvent(original)) as TraceEvent)).toBe(encodeEvent(original));
      }),
      RUNS,
    );
  });

  test("produces text in which scanJson finds the right depth and no duplicate keys", async () => {
    await fc.assert(
      fc.property(value, (original) => {
        const { duplicateKeys, depth } = scanJson(sortedJson(original));
        expect(duplicateKeys).toEqual([]);
        expect(depth).toBe(depthOf(original));
      }),
      RUNS,
    );
  });
});

/** Rewrites message ids, nodeSeq and clocks so that the event passes the checks across lines. */
const withConsistentOrder = (item: TraceEvent): TraceEvent => ({
  ...item,
  ...(item.sent && { sent: item.sent.map((id, index) => `${item.seq}.${index}.${id}`) }),
  ...(item.nodeSeq !== undefined && { nodeSeq: item.seq }),
  ...(item.clock && { node: "n", clock: { n: item.seq } }),
});

const depthOf = (json: unknown): number =>
  typeof json === "object" && json !== null ? 1 + Math.max(0, ...Object.values(json).map(depthOf)) : 0;

test("two TLA+ values have the same canonical text if and only if they are equal", () => {
  const equal: readonly (readonly [ItfValue, ItfValue])[] = [
    [7, { "#bigint": "7" }],
    [["a", 1], { "#tup": ["a", 1] }],
    [["a"], { "#map": [[1, "a"]] }],
    [
      { a: 1, b: 2 },
      {
        "#map": [
          ["b", 2],
          ["a", 1],
        ],
      },
    ],
    [{ "#set": [1, 2, 2] }, { "#set": [2, { "#bigint": "1" }] }],
    [[], {}],
  ];
  for (const [left, right] of equal) expect(canonicalText(left)).toBe(canonicalText(right));
  const different: readonly ItfValue[] = [
    1,
    "1",
    true,
    "true",
    [1],
    { "#set": [1] },
    { a: 1 },
    [[1]],
    { "#set": [] },
    [],
  ];
  expect(new Set(different.map(canonicalText)).size).toBe(different.length);
});
