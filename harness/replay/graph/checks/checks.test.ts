import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { int } from "../../../spec/values/value.ts";
import { createLabel, atEdge, indexGraph, type StateGraph } from "../stateGraph.ts";
import { checkStates, findComponents } from "./checks.ts";

interface GraphDescription {
  readonly states: number;
  readonly initial: readonly number[];
  /** Each edge is a source, a target and an optional label. */
  readonly edges: readonly (readonly [number, number, number?])[];
  readonly labels?: readonly string[];
  readonly cuts?: Readonly<Record<number, readonly number[]>>;
  readonly unexplored?: readonly number[];
}

const createGraph = ({
  states,
  initial,
  edges,
  labels = ["Go"],
  cuts = {},
  unexplored,
}: GraphDescription): StateGraph =>
  indexGraph({
    states,
    initial,
    beyond: 0,
    labels: labels.map((name) => createLabel(name, name === "Go" ? {} : { n: int(1) })),
    from: Int32Array.from(edges, ([from]) => from),
    to: Int32Array.from(edges, ([, to]) => to),
    label: Int32Array.from(edges, ([, , label = 0]) => label),
    cutLabels: (state) => cuts[state] ?? [],
    stateOf: (state) => new Map([["x", int(state)]]),
    ...(unexplored === undefined ? {} : { isUnexplored: (state: number) => unexplored.includes(state) }),
  });

const anyGraph: fc.Arbitrary<GraphDescription> = fc.integer({ min: 1, max: 9 }).chain((states) => {
  const state = fc.nat({ max: states - 1 });
  return fc.record({
    states: fc.constant(states),
    initial: fc.uniqueArray(state, { minLength: 1, maxLength: 2 }),
    edges: fc.array(fc.tuple(state, state), { maxLength: 20 }),
    cuts: fc.dictionary(fc.nat({ max: 8 }).map(String), fc.constant([0]), { maxKeys: 3 }),
    unexplored: fc.uniqueArray(state, { maxLength: 2 }),
  });
});

/** Computes, naively, which states are reachable from each state in zero or more steps. */
const reachability = ({ states, edges, from, to }: StateGraph): readonly (readonly boolean[])[] => {
  const reaches = Array.from({ length: states }, (_, row) =>
    Array.from({ length: states }, (_unused, column) => row === column),
  );
  const hasPath = (row: number, column: number): boolean => reaches[row]?.[column] === true;
  for (let edge = 0; edge < edges; edge += 1) (reaches[atEdge(from, edge)] ?? [])[atEdge(to, edge)] = true;
  for (let middle = 0; middle < states; middle += 1)
    for (let row = 0; row < states; row += 1)
      for (let column = 0; column < states; column += 1)
        if (hasPath(row, middle) && hasPath(middle, column)) (reaches[row] ?? [])[column] = true;
  return reaches;
};

const allStates = (graph: StateGraph): readonly number[] =>
  Array.from({ length: graph.states }, (_, state) => state);

const targets = (graph: StateGraph, state: number): readonly number[] =>
  [...graph.to].filter((_, edge) => graph.from[edge] === state);

describe("findComponents", () => {
  it("puts two states in the same component exactly if they are mutually reachable", async () => {
    await fc.assert(
      fc.property(anyGraph, (description) => {
        const graph = createGraph(description);
        const reaches = reachability(graph);
        const { componentOf, count, sizes } = findComponents(graph);
        for (const state of allStates(graph))
          for (const other of allStates(graph))
            expect(componentOf[state] === componentOf[other]).toBe(
              reaches[state]?.[other] === true && reaches[other]?.[state] === true,
            );
        expect([...sizes].reduce((sum, size) => sum + size, 0)).toBe(graph.states);
        expect(new Set(componentOf).size).toBe(count);
      }),
      { numRuns: 500 },
    );
  });

  it("numbers the components in reverse topological order and marks the closed ones", async () => {
    await fc.assert(
      fc.property(anyGraph, (description) => {
        const graph = createGraph(description);
        const { componentOf, isClosed: closed } = findComponents(graph);
        const openComponents = new Set<number>();
        for (const [edge, from] of graph.from.entries()) {
          const [source = -1, target = -1] = [componentOf[from], componentOf[atEdge(graph.to, edge)]];
          expect(target).toBeLessThanOrEqual(source);
          if (target < source) openComponents.add(source);
        }
        for (const [component, isClosed] of closed.entries())
          expect(isClosed === 0).toBe(openComponents.has(component));
      }),
      { numRuns: 300 },
    );
  });

  it("handles a long cycle and a long chain without recursion", () => {
    const states = 200_000;
    const from = Int32Array.from({ length: states }, (_, state) => state);
    const ring = indexGraph({
      ...createGraph({ states: 1, initial: [0], edges: [] }),
      states,
      from,
      to: from.map((state) => (state + 1) % states),
      label: new Int32Array(states),
    });
    expect(findComponents(ring)).toMatchObject({ count: 1, sizes: Int32Array.of(states) });
    const chain = indexGraph({ ...ring, to: from.map((state) => Math.min(state + 1, states - 1)) });
    const { count, isClosed } = findComponents(chain);
    expect({ count, closed: isClosed.reduce((sum, isClosed) => sum + isClosed, 0) }).toEqual({
      count: states,
      closed: 1,
    });
  });
});

describe("checkStates", () => {
  it("agrees with a naive search on dead ends, closed components and states that can return to an initial state", async () => {
    await fc.assert(
      fc.property(anyGraph, (description) => {
        const graph = createGraph({ ...description, unexplored: [] });
        const reaches = reachability(graph);
        const reachable = allStates(graph).filter((state) =>
          graph.initial.some((start) => reaches[start]?.[state] === true),
        );
        const { deadEnds, components } = checkStates(graph, ["Go"]);
        const ends = reachable.filter((state) => targets(graph, state).every((target) => target === state));
        const cut = ends.filter((state) => graph.cutLabels(state).length > 0);
        const loops = ends.filter((state) => !cut.includes(state) && targets(graph, state).length > 0);
        expect({
          stuck: deadEnds.stuck.states,
          loopsOnly: deadEnds.loopsOnly.states,
          leaving: deadEnds.leaving.states,
        }).toEqual({
          stuck: ends.length - cut.length - loops.length,
          loopsOnly: loops.length,
          leaving: cut.length,
        });
        const returning = allStates(graph).filter((state) =>
          graph.initial.some((start) => reaches[state]?.[start] === true),
        );
        expect(components.returning).toMatchObject({
          states: returning.length,
          all: returning.length === graph.states,
        });
        const closed = allStates(graph).filter((state) =>
          allStates(graph).every(
            (other) => reaches[state]?.[other] !== true || reaches[other]?.[state] === true,
          ),
        );
        expect(components.closed.states).toBe(closed.length);
      }),
      { numRuns: 300 },
    );
  });

  it("reports the nearest dead end of each kind with a shortest path", () => {
    const graph = createGraph({
      states: 6,
      initial: [0],
      labels: ["Go", "Other"],
      edges: [
        [0, 1],
        [1, 2],
        [2, 3],
        [0, 4, 1],
        [4, 4],
        [4, 5],
        [5, 5, 1],
      ],
    });
    const { deadEnds } = checkStates(graph, ["Go", "Other"]);
    expect(deadEnds.stuck).toEqual({
      states: 1,
      nearest: { state: 3, path: ["Go", "Go", "Go"], values: { x: "3" } },
    });
    expect(deadEnds.loopsOnly).toEqual({
      states: 1,
      nearest: { state: 5, path: ["Other(n = 1)", "Go"], values: { x: "5" } },
    });
    expect(deadEnds.leaving).toEqual({ states: 0, nearest: null });
  });

  it("distinguishes actions that are never enabled from actions that only leave the constraint", () => {
    const graph = createGraph({
      states: 2,
      initial: [0],
      edges: [[0, 1]],
      labels: ["Go", "Leave", "Never"],
      cuts: { 1: [1] },
    });
    const checks = checkStates(graph, ["Go", "Leave", "Never", "Absent"]);
    expect(checks.deadActions).toEqual([
      { name: "Leave", enabled: "outside" },
      { name: "Never", enabled: "never" },
      { name: "Absent", enabled: "never" },
    ]);
    expect(checks.deadLabels).toEqual([]);
    expect(checks.deadEnds.leaving.states).toBe(1);
    expect(checks.components.closed).toMatchObject({ components: 1, leaving: 1 });
  });

  it("is inconclusive for an incomplete graph and does not report unexplored states as stuck", async () => {
    await fc.assert(
      fc.property(anyGraph, (description) => {
        const unexplored = description.unexplored ?? [];
        const completeGraph = createGraph({ ...description, unexplored: [] });
        const partialGraph = createGraph({
          ...description,
          edges: description.edges.filter(([from]) => !unexplored.includes(from)),
        });
        const checks = checkStates(partialGraph, ["Go"]);
        expect(checks).toMatchObject({
          conclusive: unexplored.length === 0,
          unexplored: unexplored.length,
        });
        const completeChecks = checkStates(completeGraph, ["Go"]);
        expect(checks.deadEnds.stuck.states).toBeLessThanOrEqual(completeChecks.deadEnds.stuck.states);
        expect(checks.components.closed.states).toBeLessThanOrEqual(completeChecks.components.closed.states);
      }),
      { numRuns: 200 },
    );
  });

  it("handles a single state without edges", () => {
    const checks = checkStates(createGraph({ states: 1, initial: [0], edges: [] }), ["Go"]);
    expect(checks.deadEnds.stuck).toEqual({ states: 1, nearest: { state: 0, path: [], values: { x: "0" } } });
    expect(checks.components).toMatchObject({ count: 1, largest: 1, returning: { states: 1, all: true } });
    expect(checks.deadActions).toEqual([{ name: "Go", enabled: "never" }]);
  });
});
