import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { createLabel, atEdge, indexGraph, type StateGraph } from "../graph/stateGraph.ts";
import { stateDigests } from "../graph/stateDigest.ts";
import { anyValue } from "../../spec/fixtures/arbitraries.ts";
import { canonicalText, int, model, set, string, type TlaValue } from "../../spec/values/value.ts";
import { sha256 } from "../../tlc/cache/store.ts";
import { parseSuite } from "./readSuite.ts";
import { suiteLines } from "./writeSuite.ts";
import type { Suite } from "./suite.ts";

/** A graph described by lists: state values by index, steps, and steps that leave the constraint (`cuts`). */
interface GraphDescription {
  readonly values: readonly TlaValue[];
  readonly labels: readonly (readonly [action: string, args: Readonly<Record<string, TlaValue>>])[];
  readonly initial: readonly number[];
  readonly steps: readonly (readonly [from: number, label: number, to: number])[];
  readonly cuts: readonly (readonly [state: number, label: number])[];
}

const LABELS: GraphDescription["labels"] = [
  ["Next", {}],
  ["TakeRequestFrom", { i: model("S1"), j: model("S2") }],
  ["TakeResponseFrom", { i: model("S1"), j: model("S2") }],
  ["Say", { text: string('a "quoted"\n-> \\ line'), n: int(-1) }],
  ["Say", { text: set([model("S1"), string("S1")]), n: int(2) }],
];

/**
 * Generates graphs in which every state is reachable: each state except the first has a step from an earlier
 * state. Duplicate steps and self-loops are possible.
 */
const anyGraph: fc.Arbitrary<GraphDescription> = fc
  .uniqueArray(anyValue, { minLength: 1, maxLength: 7, selector: canonicalText })
  .chain((values) => {
    const state = fc.nat({ max: values.length - 1 });
    const label = fc.nat({ max: LABELS.length - 1 });
    const incomingSteps = values
      .slice(1)
      .map((_, index) => fc.tuple(fc.nat({ max: index }), label, fc.constant(index + 1)));
    return fc.record({
      values: fc.constant(values),
      labels: fc.constant(LABELS),
      initial: fc.uniqueArray(state, { maxLength: 2 }).map((more) => [...new Set([0, ...more])]),
      steps: fc
        .tuple(fc.tuple(...incomingSteps), fc.array(fc.tuple(state, label, state), { maxLength: 8 }))
        .map(([first, more]) => [...first, ...more]),
      cuts: fc.array(fc.tuple(state, label), { maxLength: 2 }),
    });
  });

/** Builds the graph with its states, labels and steps sorted by the key that `order` returns. */
const graphOf = (
  { values, labels, initial, steps, cuts }: GraphDescription,
  order: (index: number) => number,
): StateGraph => {
  const sortedIndices = (count: number): readonly number[] =>
    [...Array(count).keys()].sort((left, right) => order(left) - order(right));
  const [states, names] = [sortedIndices(values.length), sortedIndices(labels.length)];
  const edges = sortedIndices(steps.length).flatMap((index) =>
    steps[index] === undefined ? [] : [steps[index]],
  );
  return indexGraph({
    states: values.length,
    initial: initial.map((state) => states.indexOf(state)),
    labels: names.flatMap((index) => (labels[index] === undefined ? [] : [createLabel(...labels[index])])),
    from: Int32Array.from(edges, ([from]) => states.indexOf(from)),
    to: Int32Array.from(edges, ([, , to]) => states.indexOf(to)),
    label: Int32Array.from(edges, ([, label]) => names.indexOf(label)),
    beyond: cuts.length,
    cutLabels: (state) => [
      ...new Set(cuts.flatMap(([from, label]) => (from === states[state] ? [names.indexOf(label)] : []))),
    ],
    stateOf: (state) =>
      new Map([
        ["value", values[states[state] ?? -1] ?? int(-1)],
        ["n", int((states[state] ?? -1) % 2)],
      ]),
  });
};

const head = {
  name: "small",
  command: "tla-conformance replay",
  sources: [{ file: "../a b.tla", digest: sha256("") }],
  actions: ["Next"],
  modelValues: ["S1"],
};

const suiteText = (graph: StateGraph): string => {
  const text = [...suiteLines({ header: head, graph })].map((line) => `${line}\n`).join("");
  return `${text}end ${sha256(text)}\n`;
};

const read = (text: string): Suite => {
  const suite = parseSuite("small.suite.txt", text);
  if (!suite.ok) throw new Error(JSON.stringify(suite.problems));
  return suite.value;
};

/** Returns the content of a graph, independent of its numbering. */
const contentOf = (graph: StateGraph) => {
  const digests = stateDigests(graph);
  const name = (state: number): string => digests[state] ?? "";
  const label = (number: number): string => graph.labels[number]?.text ?? "";
  const states = [...Array(graph.states).keys()];
  return {
    states: states.map(name).sort(),
    initial: graph.initial.map(name).sort(),
    labels: graph.labels.map(({ action, args, text }) => JSON.stringify([action, args, text])).sort(),
    steps: [...graph.from.keys()]
      .map((edge) =>
        [name(atEdge(graph.from, edge)), label(atEdge(graph.label, edge)), name(atEdge(graph.to, edge))].join(
          " ",
        ),
      )
      .sort(),
    cuts: states
      .flatMap((state) => graph.cutLabels(state).map((cut) => `${name(state)} ${label(cut)}`))
      .sort(),
    beyond: graph.beyond,
  };
};

const smallGraph = (extra: readonly GraphDescription["steps"][number][] = []): GraphDescription => ({
  values: Array.from({ length: 40 }, (_, index) => int(index)),
  labels: LABELS,
  initial: [0],
  steps: [
    ...Array.from({ length: 39 }, (_, index) => [Math.floor(index / 3), index % 3, index + 1] as const),
    ...extra,
  ],
  cuts: [],
});

describe("a suite file", () => {
  it("is independent of the graph's numbering and preserves the graph's content", async () => {
    await fc.assert(
      fc.property(anyGraph, fc.integer(), (description, seed) => {
        const text = suiteText(graphOf(description, (index) => index));
        expect(suiteText(graphOf(description, (index) => Math.imul(index + 1, seed | 1)))).toBe(text);
        const { graph, header: parsedHead } = read(text);
        expect(contentOf(graph)).toEqual(contentOf(graphOf(description, (index) => index)));
        expect(parsedHead).toEqual(head);
        expect(suiteText(graph)).toBe(text);
      }),
      { numRuns: 80 },
    );
  }, 60_000);

  it("is rejected with a line number if any content is changed, removed or duplicated", async () => {
    const change = fc.tuple(fc.nat(), fc.constantFrom("drop", "twice", "swap", "letter", "cut"), fc.string());
    await fc.assert(
      fc.property(anyGraph, change, (description, [position, mutation, replacement]) => {
        const text = suiteText(graphOf(description, (index) => index));
        const corruptText = corrupt(text, { place: position, how: mutation, other: replacement });
        if (corruptText === text) return;
        const result = parseSuite("small.suite.txt", corruptText);
        expect(result.ok).toBe(false);
        if (result.ok) return;
        expect(result.problems[0]?.code).toBe("RPL001");
        expect(result.problems[0]?.line).toBeGreaterThan(0);
      }),
      { numRuns: 250 },
    );
  }, 60_000);

  it("changes in only a few lines when a step is added to the model", () => {
    const before = suiteText(graphOf(smallGraph(), (index) => index)).split("\n");
    const after = suiteText(graphOf(smallGraph([[30, 4, 2]]), (index) => index)).split("\n");
    const [oldLines, newLines] = [new Set(before), new Set(after)];
    expect(before.length).toBeGreaterThan(100);
    expect(after.filter((line) => !oldLines.has(line)).length).toBeLessThan(15);
    expect(before.filter((line) => !newLines.has(line)).length).toBeLessThan(15);
  });

  it("is human-readable", () => {
    const description: GraphDescription = {
      values: [int(0), int(1)],
      labels: LABELS.slice(0, 3),
      initial: [0],
      steps: [
        [0, 1, 1],
        [1, 2, 0],
        [1, 0, 1],
      ],
      cuts: [[1, 1]],
    };
    const lines = suiteText(graphOf(description, (index) => index)).split("\n");
    const start = lines.indexOf("variable n");
    expect(lines.slice(start, start + 18)).toEqual([
      ...["variable n", "  5fe 0", "  6b8 1", "", "variable value", "  5fe 0", "  6b8 1"],
      ...["", "label Next Next", "", "label TReqF.S1.S2 TakeRequestFrom", "  i = S1", "  j = S2"],
      ...["", "label TResF.S1.S2 TakeResponseFrom", "  i = S1", "  j = S2", ""],
    ]);
    expect(lines.slice(start + 18, -3).map((line) => line.replace(/\b[0-9a-f]{6}\b/g, "STATE"))).toEqual([
      ...["initial STATE", "", "state STATE 6b8 6b8"],
      ...[
        "  Next STATE",
        "  TResF.S1.S2 STATE",
        "  TReqF.S1.S2 cut",
        "state STATE 5fe 5fe",
        "  TReqF.S1.S2 STATE",
      ],
    ]);
  });

  it("may have CRLF line endings", () => {
    const text = suiteText(graphOf(smallGraph(), (index) => index));
    expect(contentOf(read(text.replaceAll("\n", "\r\n")).graph)).toEqual(contentOf(read(text).graph));
  });
});

const corrupt = (
  text: string,
  {
    place: position,
    how: mutation,
    other: replacement,
  }: { readonly place: number; readonly how: string; readonly other: string },
): string => {
  const lines = text.split("\n").slice(0, -1);
  const index = position % lines.length;
  const join = (parts: readonly (string | undefined)[]): string => `${parts.join("\n")}\n`;
  switch (mutation) {
    case "drop":
      return join(lines.toSpliced(index, 1));
    case "twice":
      return join(lines.toSpliced(index, 0, lines[index] ?? ""));
    case "swap":
      return join(lines.toSpliced(index, 2, lines[index + 1] ?? "", lines[index] ?? ""));
    case "letter":
      return text.slice(0, position % text.length) + replacement + text.slice((position % text.length) + 1);
    default:
      return text.slice(0, position % text.length);
  }
};
