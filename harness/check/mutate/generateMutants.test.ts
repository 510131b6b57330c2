import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { decodeTrace } from "../../../traces/format/decode.ts";
import type { ItfValue } from "../../../traces/format/itf.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import { constantsKey, rawEvents, OPERATORS, type Mutant, type OperatorName } from "./mutant.ts";
import { makeTrace, type DraftEvent } from "./fixtures/traces.ts";
import { traceKey, generateMutants, renumberEvents, type OperatorContext } from "./generateMutants.ts";
import { decodeMutant } from "./mutate.ts";
import { collectValues, valueChanges } from "./valueChanges.ts";

const contextOf = (traces: readonly Trace[]): OperatorContext => ({
  observedValues: collectValues(traces),
  siblings: (name) => ["Nil", "Up", "Down"].filter((other) => other !== name),
  actions: new Map([
    ["Go", ["i", "j"]],
    ["Stop", ["i"]],
    ["Rest", []],
  ]),
  traces,
  domains: [["S1", "S2", "S3"]],
});

const mutantsOf = (
  traces: readonly Trace[],
  options: {
    readonly operators?: readonly OperatorName[];
    readonly limit?: number;
    readonly seed?: number;
  } = {},
): readonly Mutant[] => [
  ...generateMutants(traces, contextOf(traces), { operators: OPERATORS, limit: 20, seed: 1, ...options }),
];

const scalar = fc.oneof(
  fc.integer({ min: -3, max: 3 }),
  fc.boolean(),
  fc.constantFrom("S1", "S2", "Nil", "x"),
);
const { value } = fc.letrec<{ readonly value: ItfValue }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 2 },
    scalar,
    fc.array(tie("value"), { maxLength: 3 }),
    fc.uniqueArray(fc.integer({ min: 0, max: 4 }), { maxLength: 3 }).map((items) => ({ "#set": items })),
    fc.record({ term: tie("value"), name: scalar }),
    fc
      .tuple(tie("value"), tie("value"))
      .map(([a, b]) => ({ "#map": [["k1", a] as const, ["k2", b] as const] })),
  ),
}));
const event: fc.Arbitrary<DraftEvent> = fc.record(
  {
    action: fc.constantFrom("Go", "Stop"),
    args: fc.record({ i: fc.constantFrom("S1", "S2") }),
    state: fc.dictionary(
      fc.constantFrom("level", "box"),
      fc.oneof(
        value,
        value.map((image) => ({ "#at": [["S1", image] as const] })),
        value.map((image) => ({ "#at": [["S1", { "#at": [[1, image] as const] }] as const] })),
        value.map((image) => ({ "#changed": [["S1", image] as const] })),
        value.map((item) => ({ "#at": [["S1", { "#appended": [item] }] as const] })),
        value.map((item) => ({ "#removed": [item], "#added": [item] })),
      ),
      { minKeys: 1 },
    ),
    node: fc.constantFrom("S1", "S2"),
  },
  { requiredKeys: ["action"] },
);
const traces = fc
  .array(fc.array(event, { minLength: 1, maxLength: 6 }), { minLength: 1, maxLength: 3 })
  .map((lists) => lists.map((events, index) => makeTrace(events, `t${index}.ndjson`)));

const encodeMutant = ({ original, events }: Mutant): string =>
  [original.header, ...events].map((line) => `${JSON.stringify(line)}\n`).join("");

const keyOf = ({ original, events }: Mutant): string => traceKey(constantsKey(original), events);

test("does not treat a mutant as a duplicate of a trace with different constants", () => {
  const go: DraftEvent = { action: "Go" };
  const constants = (N: number) => ({ constants: { N } });
  const truncatedMutants = (N: number) =>
    mutantsOf([makeTrace([go, { action: "Stop" }], "a", constants(1)), makeTrace([go], "b", constants(N))], {
      operators: ["truncate"],
    }).filter(({ original, events }) => original.file === "a" && events.length === 1);
  expect(truncatedMutants(1)).toHaveLength(0);
  expect(truncatedMutants(2)).toHaveLength(1);
});

test("the splices are those of every pair of different events", async () => {
  const actions = fc.array(fc.array(fc.constantFrom("Go", "Stop", "Rest"), { maxLength: 5 }), {
    maxLength: 3,
  });
  await fc.assert(
    fc.property(actions, (lists) => {
      const inputs = lists.map((list, index) =>
        makeTrace(
          list.map((action) => ({ action })),
          `t${index}`,
        ),
      );
      const expected = new Set<string>();
      for (const first of lists)
        for (const second of lists.filter((list) => list !== first))
          for (let before = 1; before < first.length; before += 1)
            for (let from = 1; from < second.length; from += 1)
              if (first[before] !== second[from])
                expected.add([...first.slice(0, before), ...second.slice(from)].join());
      for (const list of lists) expected.delete(list.join());
      const spliced = mutantsOf(inputs, { operators: ["splice"], limit: 100 });
      expect(new Set(spliced.map(({ events }) => events.map(({ action }) => action).join()))).toEqual(
        expected,
      );
    }),
  );
});

test("changing an element that a set lists twice into another element is no change", () => {
  const texts = (items: readonly number[]) =>
    valueChanges({ "#set": items }, "x", contextOf([])).map(({ text }) => text);
  expect(texts([1, 2])).toContain("1 -> 2");
  expect(texts([1, 1, 2])).not.toContain("1 -> 2");
});

describe("mutants of arbitrary traces", () => {
  test("differ from the original traces and from each other", async () => {
    await fc.assert(
      fc.property(traces, fc.integer({ min: 1, max: 99 }), (inputs, seed) => {
        const originals = inputs.map((trace) => traceKey(constantsKey(trace), rawEvents(trace.events)));
        const keys = mutantsOf(inputs, { seed, limit: 8 }).map(keyOf);
        expect(keys.filter((key) => originals.includes(key))).toEqual([]);
        expect(new Set(keys).size).toBe(keys.length);
      }),
      { numRuns: 25 },
    );
  });

  test("are deterministic for a given seed", async () => {
    await fc.assert(
      fc.property(traces, fc.integer({ min: 1, max: 99 }), (inputs, seed) => {
        const texts = (): readonly string[] => mutantsOf(inputs, { seed, limit: 3 }).map(encodeMutant);
        expect(texts()).toEqual(texts());
      }),
      { numRuns: 30 },
    );
  });

  test("have consecutive sequence numbers", async () => {
    await fc.assert(
      fc.property(traces, (inputs) => {
        for (const { events } of mutantsOf(inputs, { limit: 5 }))
          expect(events.map(({ seq }) => seq)).toEqual(events.map((_, index) => index + 1));
      }),
      { numRuns: 30 },
    );
  });

  test("are well-formed, except for the misspell and drop operators", async () => {
    await fc.assert(
      fc.property(traces, async (inputs) => {
        for (const mutant of mutantsOf(inputs, { limit: 4 })) {
          const decoded = await decodeTrace(mutant.name, encodeMutant(mutant));
          expect(decodeMutant(mutant)).toEqual(decoded);
          const mayBreak = mutant.operator === "misspell" || mutant.operator === "drop";
          expect(decoded.ok || mayBreak, `${mutant.edit.change} ${JSON.stringify(decoded)}`).toBe(true);
        }
      }),
      { numRuns: 30 },
    );
  });
});

describe("operators", () => {
  const box = { level: 1, flag: true, who: { "#set": ["S1"] }, list: [4, 5] };
  const trace = makeTrace([
    { action: "Go", args: { i: "S1", j: "S2" }, state: { box }, node: "S1", nodeSeq: 1, sent: ["m1"] },
    {
      action: "Stop",
      args: { i: "S2" },
      state: {
        at: {
          "#at": [
            ["S1", 1],
            ["S2", 2],
          ],
        },
      },
      node: "S2",
      nodeSeq: 1,
      received: "m1",
    },
  ]);
  const changes = (operator: OperatorName): readonly string[] =>
    mutantsOf([trace], { operators: [operator], limit: 100 })
      .map(({ edit }) => edit.change)
      .toSorted();

  test("value changes one leaf or element", () => {
    expect(changes("value")).toEqual([
      "event 1, Go(i = S1, j = S2): box.flag true -> false",
      "event 1, Go(i = S1, j = S2): box.level 1 -> 0",
      "event 1, Go(i = S1, j = S2): box.level 1 -> 2",
      "event 1, Go(i = S1, j = S2): box.list with 4",
      "event 1, Go(i = S1, j = S2): box.list with 5",
      "event 1, Go(i = S1, j = S2): box.list without 4",
      "event 1, Go(i = S1, j = S2): box.list without 5",
      "event 1, Go(i = S1, j = S2): box.list[1] 4 -> 3",
      "event 1, Go(i = S1, j = S2): box.list[1] 4 -> 5",
      "event 1, Go(i = S1, j = S2): box.list[2] 5 -> 4",
      "event 1, Go(i = S1, j = S2): box.list[2] 5 -> 6",
      "event 1, Go(i = S1, j = S2): box.who without S1",
      "event 1, Go(i = S1, j = S2): box.who{S1} S1 -> Down",
      "event 1, Go(i = S1, j = S2): box.who{S1} S1 -> Nil",
      "event 1, Go(i = S1, j = S2): box.who{S1} S1 -> Up",
      "event 2, Stop(i = S2): at[S1] 1 -> 0",
      "event 2, Stop(i = S2): at[S1] 1 -> 2",
      "event 2, Stop(i = S2): at[S2] 2 -> 1",
      "event 2, Stop(i = S2): at[S2] 2 -> 3",
    ]);
  });

  test("argument uses observed values, or values from a domain that contains the original", () => {
    const edits = changes("argument");
    expect(edits).toContain("event 2, Stop(i = S2): i S2 -> S1");
    expect(edits).toContain("event 1, Go(i = S1, j = S2): j S2 -> S3");
  });

  test("drop removes an action with its arguments, an argument, a variable or a function entry", () => {
    expect(changes("drop")).toEqual([
      "event 1, Go(i = S1, j = S2): without argument i",
      "event 1, Go(i = S1, j = S2): without argument j",
      "event 1, Go(i = S1, j = S2): without its action",
      "event 1, Go(i = S1, j = S2): without variable box",
      "event 2, Stop(i = S2): without argument i",
      "event 2, Stop(i = S2): without at[S1]",
      "event 2, Stop(i = S2): without at[S2]",
      "event 2, Stop(i = S2): without its action",
      "event 2, Stop(i = S2): without variable at",
    ]);
  });

  test("misspell covers format fields, names and record fields", () => {
    const edits = changes("misspell").join("\n");
    for (const description of [
      "the field args",
      "the action Go",
      "the argument j",
      "the variable box",
      "box's record field level",
    ])
      expect(edits).toContain(description);
  });

  test("rename keeps the arguments that the other action has", () => {
    const mutants = mutantsOf([trace], { operators: ["rename"], limit: 100 });
    const toStop = mutants.find(({ events }) => events[0]?.["action"] === "Stop");
    expect(toStop?.events[0]).toMatchObject({ action: "Stop", args: { i: "S1" } });
    expect(toStop?.events[0]?.["args"]).not.toHaveProperty("j");
  });

  test("a state assertion is neither deleted nor duplicated", () => {
    const asserting = makeTrace([{ action: "Rest" }, { before: { mode: "Up" } }, { action: "Stop" }]);
    const mutants = mutantsOf([asserting], { operators: ["delete", "duplicate", "swap"], limit: 100 });
    const mentions = mutants.filter(({ edit }) => edit.change.includes("a state assertion"));
    expect(mentions.map(({ operator }) => operator)).toEqual(["swap", "swap"]);
  });

  test("duplicate omits the sent messages from the copy and renumbers the node's events", () => {
    const [mutant] = mutantsOf([trace], { operators: ["duplicate"], limit: 100 }).filter(
      ({ edit }) => edit.before === 1,
    );
    expect(mutant?.events.map(({ nodeSeq, sent }) => [nodeSeq, sent])).toEqual([
      [1, ["m1"]],
      [2, undefined],
      [1, undefined],
    ]);
  });
});

test("renumberEvents numbers each node's events, but only those that had a nodeSeq", () => {
  const events = [{ node: "a", nodeSeq: 7 }, { node: "b" }, { node: "a", nodeSeq: 9 }];
  expect(renumberEvents(events)).toEqual([
    { seq: 1, node: "a", nodeSeq: 1 },
    { seq: 2, node: "b" },
    { seq: 3, node: "a", nodeSeq: 2 },
  ]);
});

test("describes a mutation with the positions of results, and applies it to the logged ones", () => {
  const at = (position: number, item: number): ItfValue => ({ "#at": [[position, item]] });
  const traces = [makeTrace([{ action: "Rest", state: { queue: at(0, 5) } }])];
  const context: OperatorContext = {
    ...contextOf(traces),
    toDescribed: (event) => ({ ...event, state: { queue: at(1, 5) } }),
  };
  const [mutant] = generateMutants(traces, context, { operators: ["value"], limit: 1, seed: 1 });
  expect(mutant?.edit.change).toMatch(/queue\[1\] 5 -> [46]/);
  expect(mutant && encodeMutant(mutant)).toMatch(/"#at":\[\[0,[46]\]\]/);
});

test.each([
  [2 ** 31 - 1, [2 ** 31, 2 ** 31 - 2]],
  [2 ** 53 - 1, [{ "#bigint": "9007199254740992" }, 2 ** 53 - 2]],
  [
    { "#bigint": "18446744073709551616" },
    [{ "#bigint": "18446744073709551617" }, { "#bigint": "18446744073709551615" }],
  ],
])("%j is changed by exactly 1", (number, expected) => {
  expect(valueChanges(number, "x", contextOf([])).map((change) => change.value())).toEqual(expected);
});
