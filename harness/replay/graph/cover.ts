import { ReplayAborted } from "../driver.ts";
import { runToCompletion, runUntilAborted, type PausableTask } from "../pausableTask.ts";
import { addAt, createIntList, intAt } from "./intTables.ts";
import { breadthFirstSearch, edgesFrom, shortestPath, type StateGraph } from "./stateGraph.ts";

/** A set of test paths that covers every edge of a graph. */
export interface EdgeCover {
  /** The test paths as edge numbers. Each begins in an initial state. */
  readonly tests: readonly Int32Array[];
  /** The total number of steps in all test paths. */
  readonly steps: number;
}

/**
 * Greedily computes test paths that cover every reachable edge, in few but not necessarily the fewest steps.
 * A path follows uncovered edges. When its state has none, it moves to the nearest state that has one, or
 * ends if a new path would reach such a state sooner.
 */
export const coverGraph = (graph: StateGraph): EdgeCover => runToCompletion(coverTask(graph));

/** The time that a cover gets in spite of an interrupt, so that an interrupted exploration still has its report. */
const MIN_COVER_MS = 3000;

/** Like `coverGraph`, but lets the process handle signals. Returns null if it was interrupted. */
export const coverUntilAborted = async (
  graph: StateGraph,
  signal: AbortSignal | undefined,
  minMs = MIN_COVER_MS,
): Promise<EdgeCover | null> => {
  const earliestEnd = performance.now() + minMs;
  const delayedSignal = {
    get aborted(): boolean {
      return signal?.aborted === true && performance.now() >= earliestEnd;
    },
  };
  try {
    return await runUntilAborted(coverTask(graph), delayedSignal);
  } catch (error) {
    if (error instanceof ReplayAborted) return null;
    throw error;
  }
};

/** The number of newly covered edges after which the task yields. */
const EDGES_PER_YIELD = 64;

function* coverTask(graph: StateGraph): PausableTask<EdgeCover> {
  const searchTree = breadthFirstSearch(graph);
  const routes = withoutParallelEdges(graph);
  // For each state, the position of its first uncovered edge.
  const next = graph.outStart.slice(0, graph.states);
  const hasUncoveredEdge = (state: number): boolean => intAt(next, state) < intAt(graph.outStart, state + 1);
  let cursor = 0;
  const shallowestUncovered = (): number | undefined => {
    while (cursor < searchTree.order.length && !hasUncoveredEdge(intAt(searchTree.order, cursor)))
      cursor += 1;
    return searchTree.order[cursor];
  };
  const tests: Int32Array[] = [];
  let covered = 0;
  for (let start = shallowestUncovered(); start !== undefined; start = shallowestUncovered()) {
    const test = [...shortestPath(graph, searchTree, start)];
    let current = start;
    while (hasUncoveredEdge(current)) {
      covered += 1;
      if (covered % EDGES_PER_YIELD === 0) yield;
      const edge = intAt(graph.outEdges, intAt(next, current));
      addAt(next, current, 1);
      test.push(edge);
      current = intAt(graph.to, edge);
      if (hasUncoveredEdge(current)) continue;
      const maxLength = intAt(searchTree.depth, shallowestUncovered() ?? current);
      for (const step of pathToUncovered(routes, hasUncoveredEdge, current, maxLength)) {
        test.push(step);
        current = intAt(graph.to, step);
      }
    }
    tests.push(Int32Array.from(test));
  }
  return { tests, steps: tests.reduce((sum, { length }) => sum + length, 0) };
}

/**
 * Returns the graph with an index of only the first edge from each state to each target. A search for a path would
 * take no other edge, but would examine them all, and choices can make thousands of edges parallel.
 */
const withoutParallelEdges = (graph: StateGraph): StateGraph => {
  const outStart = new Int32Array(graph.states + 1);
  const outEdges = createIntList();
  const latestSource = new Int32Array(graph.states).fill(-1);
  for (let state = 0; state < graph.states; state += 1) {
    for (const edge of edgesFrom(graph, state)) {
      const target = intAt(graph.to, edge);
      if (latestSource[target] !== state) outEdges.push(edge);
      latestSource[target] = state;
    }
    outStart[state + 1] = outEdges.length();
  }
  return { ...graph, outStart, outEdges: outEdges.toArray() };
};

/** The maximum number of states per search. A higher limit saves no steps and slows down large graphs. */
const MAX_SEARCH_STATES = 100;

/**
 * Returns a shortest path of at most `maxLength` steps to a state with an uncovered edge, or an empty path.
 */
const pathToUncovered = (
  graph: StateGraph,
  hasUncoveredEdge: (state: number) => boolean,
  from: number,
  maxLength: number,
): readonly number[] => {
  // Iterating over a Map includes the entries added along the way, which makes this a breadth-first search.
  const paths = new Map<number, readonly number[]>([[from, []]]);
  for (const [state, path] of paths) {
    if (path.length >= maxLength || paths.size > MAX_SEARCH_STATES) return [];
    for (const edge of edgesFrom(graph, state)) {
      const target = intAt(graph.to, edge);
      if (hasUncoveredEdge(target)) return [...path, edge];
      if (!paths.has(target)) paths.set(target, [...path, edge]);
    }
  }
  return [];
};
