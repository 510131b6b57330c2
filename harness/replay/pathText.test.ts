import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { counterGraph } from "./fixtures/counter.ts";
import { graphFrom } from "./graph/fixtures/smallGraphs.ts";
import { createLabel, edgesFrom, atEdge, type StateGraph } from "./graph/stateGraph.ts";
import { createShopNotation } from "../quint/report/fixtures/shop.ts";
import { bool, int, seq, string } from "../spec/values/value.ts";
import { formatReplayFailure } from "../report/text/replayText.ts";
import { describeFailure, pathText, parsePath } from "./pathText.ts";
import type { TestPath } from "./testPath.ts";

const LABELS = [
  createLabel("Say", { text: string('a > b#2 "quoted" ') }),
  createLabel("Say", { text: string("init 2 > Go") }),
  createLabel("Go", {}),
  createLabel("GoOn", { by: int(-1) }),
];

const TWO_STATES = graphFrom({ states: 2, initial: [0], edges: [[0, 1]], label: [2], labels: LABELS });

/** Generates graphs with parallel edges, duplicate labels, self-loops and several initial states. */
const graphs: fc.Arbitrary<StateGraph> = fc.integer({ min: 1, max: 5 }).chain((states) =>
  fc
    .record({
      initial: fc.uniqueArray(fc.nat({ max: states - 1 }), { minLength: 1 }),
      edges: fc.array(
        fc.tuple(
          fc.nat({ max: states - 1 }),
          fc.nat({ max: states - 1 }),
          fc.nat({ max: LABELS.length - 1 }),
        ),
        { maxLength: 25 },
      ),
    })
    .map(({ initial, edges }) =>
      graphFrom({
        states,
        initial,
        edges: edges.map(([from, to]) => [from, to]),
        label: edges.map(([, , label]) => label),
        labels: LABELS,
      }),
    ),
);

/** Builds a path in which the given numbers select the initial state and each edge. */
const pathOf = (graph: StateGraph, choices: readonly number[]): TestPath => {
  const start = graph.initial[(choices[0] ?? 0) % graph.initial.length] ?? 0;
  const edges: number[] = [];
  let state = start;
  for (const choice of choices.slice(1)) {
    const outgoing = edgesFrom(graph, state);
    if (outgoing.length === 0) break;
    const edge = outgoing[choice % outgoing.length] ?? -1;
    edges.push(edge);
    state = atEdge(graph.to, edge);
  }
  const enabled = new Set([...edgesFrom(graph, state)].map((edge) => atEdge(graph.label, edge)));
  const disabledLabel = [0, 1, 2, 3].find((label) => !enabled.has(label)) ?? null;
  return { start, edges, disabledStep: (choices[0] ?? 0) % 2 === 0 ? disabledLabel : null };
};

describe("parsePath", () => {
  it.each(["", " [disabled] > Reset"])(
    "does not take a step beyond the constraint for a negative test%s",
    (rest) => {
      expect(parsePath(counterGraph(undefined, 1), `Inc(by = 1) > Inc(by = 1)${rest}`)).toMatchObject({
        problems: [
          { code: "USE042", message: expect.stringContaining("step 2 leaves the bounds") as string },
        ],
      });
    },
  );

  it("is the inverse of pathText", async () => {
    await fc.assert(
      fc.property(graphs, fc.array(fc.nat({ max: 1000 }), { maxLength: 12 }), (graph, choices) => {
        const path = pathOf(graph, choices);
        expect(parsePath(graph, pathText(graph, path))).toEqual({ ok: true, value: path });
      }),
      { numRuns: 1000 },
    );
  });

  it("parses the paths that the clients for other languages print", () => {
    const labels = [createLabel("Put", { item: string("a"), last: bool(true) })];
    const graph = graphFrom({ states: 1, initial: [0], edges: [[0, 0]], labels });
    for (const text of ['Put(item = "a", last = TRUE)', "Put(last = true, item = a)"])
      expect(parsePath(graph, text)).toMatchObject({ value: { edges: [0] } });
    expect(parsePath(graph, "Put(item = A, last = true)").ok).toBe(false);
  });

  it("names the initial state only if it is not the first, or if the path has no step", () => {
    const graph = graphFrom({ states: 2, initial: [0, 1], edges: [[0, 1]], labels: [createLabel("Go", {})] });
    const disabled = { start: 1, edges: [], disabledStep: 0 };
    expect(pathText(graph, { ...disabled, start: 0 })).toBe("Go");
    expect(pathText(graph, { ...disabled, start: 0, disabledStep: null })).toBe("init 1");
    expect(pathText(graph, disabled)).toBe("init 2 > Go");
    expect(parsePath(graph, "initial state 2 > Go")).toEqual({ ok: true, value: disabled });
    const failure = describeFailure({ graph, path: disabled, reasons: [] }, null);
    expect(formatReplayFailure({ ...failure, seed: 1, command: null })[0]).toBe(
      "difference from the spec at step 1, starting in initial state 2:",
    );
  });

  it("does not treat a step from an unexplored state as disabled", () => {
    const partialGraph = { ...TWO_STATES, isUnexplored: (state: number) => state === 1 };
    expect(parsePath(partialGraph, "Go > GoOn(by = -1)")).toMatchObject({ problems: [{ code: "USE042" }] });
    expect(parsePath(partialGraph, "GoOn(by = -1)").ok).toBe(true);
  });

  it("reports where a path is invalid and which steps are enabled there", () => {
    const graph = TWO_STATES;
    const problem = (text: string) => {
      const result = parsePath(graph, text);
      return result.ok ? null : result.problems[0];
    };
    expect(problem("Run")).toMatchObject({ code: "USE042", repair: "Enabled steps: Go." });
    expect(problem("Go > Go > Go")?.message).toContain("step 2 is not enabled at that point");
    for (const invalidPath of ["Go#0", "Go > Go#1 > Go", "GoOn(by = -1)#2"])
      expect([invalidPath, problem(invalidPath)?.code]).toEqual([invalidPath, "USE042"]);
    expect(problem("Go#0")?.message).toContain("step 1 is not enabled at that point: Go#0");
    expect(problem("init 2 > Go")?.message).toContain("no initial state 2");
    expect(problem("Go#0 > Go")?.message).toContain("step 1");
    expect(problem("Go > GoOn(by = -1)")).toBe(null);
  });
});

it("ignores the number of a step only if there is no other transition with its label", () => {
  expect(parsePath(TWO_STATES, "Go#7")).toEqual(parsePath(TWO_STATES, "Go"));
  const edges = [0, 1].map((target): [number, number] => [0, target]);
  const forked = graphFrom({ states: 2, initial: [0], edges, label: [2, 2], labels: LABELS });
  expect(["Go#2", "Go#3"].map((text) => parsePath(forked, text).ok)).toEqual([true, false]);
});

it("writes the path of a Quint spec in Quint, and reads it in both notations", () => {
  const labels = [createLabel("L_tick", { items: seq([string("x")]) })];
  const { printer } = createShopNotation();
  const graph = { ...graphFrom({ states: 2, initial: [0], edges: [[0, 1]], label: [0], labels }), printer };
  const path: TestPath = { start: 0, edges: [0], disabledStep: 0 };
  const text = pathText(graph, path);
  expect(text).toBe('L::tick(items = Map(1 -> "x")) > L::tick(items = Map(1 -> "x"))');
  for (const spelling of [text, 'L_tick(items = <<"x">>) > L_tick(items = <<"x">>)'])
    expect(parsePath(graph, spelling)).toEqual({ ok: true, value: path });
});
