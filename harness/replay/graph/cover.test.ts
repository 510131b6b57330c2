import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { coverGraph, coverUntilAborted } from "./cover.ts";
import { breadthFirstSearch, atEdge } from "./stateGraph.ts";
import { expectPaths, fewestSteps, graphFrom, smallGraph } from "./fixtures/smallGraphs.ts";

describe("coverGraph", () => {
  it("deterministically covers every reachable edge with valid paths from initial states", async () => {
    await fc.assert(
      fc.property(smallGraph({ states: 12, edges: 30 }), (graph) => {
        const { tests, steps } = coverGraph(graph);
        expectPaths(graph, tests);
        const { reached } = breadthFirstSearch(graph);
        const reachable = [...graph.from.keys()].filter((edge) => reached[atEdge(graph.from, edge)] === 1);
        const coveredEdges = tests.flatMap((test) => [...test]);
        expect(new Set(coveredEdges)).toEqual(new Set(reachable));
        expect(steps).toBe(coveredEdges.length);
        expect(coverGraph(graph)).toEqual({ tests, steps });
      }),
      { numRuns: 300 },
    );
  });

  it("needs less than 10% more steps than the optimum found by exhaustive search", async () => {
    const sum = { ours: 0, fewest: 0 };
    await fc.assert(
      fc.property(smallGraph({ states: 5, edges: 7 }), (graph) => {
        sum.ours += coverGraph(graph).steps;
        sum.fewest += fewestSteps(graph);
      }),
      { numRuns: 300, seed: 1 },
    );
    expect(sum.ours).toBeGreaterThanOrEqual(sum.fewest);
    expect(sum.ours).toBeLessThan(1.1 * sum.fewest);
  });

  it("returns one test for a cycle and none for an isolated initial state", () => {
    const cycle = graphFrom({
      initial: [0, 3],
      edges: [
        [0, 1],
        [1, 2],
        [2, 0],
      ],
      states: 4,
    });
    expect(coverGraph(cycle)).toEqual({ tests: [Int32Array.of(0, 1, 2)], steps: 3 });
    expect(coverGraph(graphFrom({ initial: [0], edges: [], states: 1 }))).toEqual({ tests: [], steps: 0 });
  });

  it("returns to a state with an uncovered edge unless a new test reaches that state in fewer steps", () => {
    const edges = [
      [0, 1],
      [1, 2],
      [2, 3],
      [3, 4],
      [3, 4],
      [3, 5],
      [4, 3],
    ] as const;
    const testsFrom = (...initial: readonly number[]) =>
      coverGraph(graphFrom({ initial, edges, states: 6 })).tests.map((test) => [...test]);
    expect(testsFrom(0)).toEqual([[0, 1, 2, 3, 6, 4, 6, 5]]);
    expect(testsFrom(0, 3)).toEqual([[0, 1, 2, 3, 6, 4], [5]]);
  });

  it("covers a long chain with a self-loop at each state", () => {
    const states = 20_000;
    const chain = Array.from({ length: states - 1 }, (_, state) => [state, state + 1] as const);
    const loops = Array.from({ length: states }, (_, state) => [state, state] as const);
    const { tests, steps } = coverGraph(graphFrom({ initial: [0], edges: [...loops, ...chain], states }));
    expect([tests.length, steps]).toEqual([1, 2 * states - 1]);
  });
});

describe("coverUntilAborted", () => {
  /** A chain in which each state also has many parallel edges to the first. */
  const resettingChain = (states: number, copies: number) =>
    graphFrom({
      initial: [0],
      states,
      edges: Array.from({ length: states }, (_, state) => [
        [state, (state + 1) % states] as const,
        ...Array.from({ length: copies }, () => [state, 0] as const),
      ]).flat(),
    });

  it("does not examine every parallel edge on the way to an uncovered edge", async () => {
    const readsPerStep = async (copies: number): Promise<number> => {
      const graph = resettingChain(10, copies);
      let reads = 0;
      const to = new Proxy(graph.to, {
        get: (target, key): unknown => {
          reads += 1;
          return Reflect.get(target, key);
        },
      });
      const cover = await coverUntilAborted({ ...graph, to }, undefined);
      return reads / (cover?.steps ?? 0);
    };
    expect(await readsPerStep(200)).toBeLessThan(2 * (await readsPerStep(10)));
  });

  it("ends after an interrupt, unless it finishes within its minimum time", async () => {
    const graph = resettingChain(10, 100);
    const controller = new AbortController();
    const interrupted = coverUntilAborted(graph, controller.signal, 0);
    controller.abort();
    expect(await interrupted).toBeNull();
    expect(await coverUntilAborted(graph, controller.signal, Infinity)).toEqual(coverGraph(graph));
  });
});
