import { atEdge, type StateGraph } from "./graph/stateGraph.ts";
import type { DifferenceReason } from "./replayReport.ts";

/** A path through the graph from an initial state. */
export interface Path {
  readonly start: number;
  readonly edges: readonly number[];
}

/** A path that may end with a disabled step, which is then a negative test. */
export interface TestPath extends Path {
  readonly disabledStep: number | null;
}

/** Returns the path along some edges. Without edges, it begins and ends in `state`. */
export const pathAlong = (graph: StateGraph, edges: readonly number[], state: number): Path => {
  const [first] = edges;
  return { start: first === undefined ? state : atEdge(graph.from, first), edges };
};

/** Returns the state in which a path ends. */
export const lastState = (graph: StateGraph, { start, edges }: Path): number => {
  const last = edges.at(-1);
  return last === undefined ? start : atEdge(graph.to, last);
};

/** Returns the number of steps in a path, including a disabled step. */
export const lengthOf = ({ edges, disabledStep }: TestPath): number =>
  edges.length + (disabledStep === null ? 0 : 1);

/** What a path does in one state: it runs negative tests, and then takes an edge or ends. */
export interface Move {
  readonly disabled?: readonly number[];
  readonly edge?: number | undefined;
  /** The index of the next move (default: one more). */
  readonly nextIndex?: number;
}

/**
 * Supplies a path move by move, because the implementation may choose the outcome of a step. It must be a pure
 * function, so that the runner can look ahead.
 */
export type PathSource = (state: number, index: number) => Move;

/** Returns the source of a fixed path. */
export const alongEdges =
  (edges: ArrayLike<number>, disabledStep: number | null = null): PathSource =>
  (_, index) =>
    index < edges.length || disabledStep === null ? { edge: edges[index] } : { disabled: [disabledStep] };

/** A path as a linked list, which shares its prefix with other paths. A number is the state in which it starts. */
export type Trail = number | { readonly previous: Trail; readonly edge: number };

export const pathOfTrail = (trail: Trail): Path => {
  const edges: number[] = [];
  for (; typeof trail !== "number"; trail = trail.previous) edges.push(trail.edge);
  return { start: trail, edges: edges.reverse() };
};

/** A difference on an edge, in a disabled step or, if both are null, in an initial state. */
export interface Finding {
  /** The state in which the step starts. */
  readonly state: number;
  readonly edge: number | null;
  readonly disabledStep: number | null;
  readonly reasons: readonly DifferenceReason[];
  /** The path on which the difference was found, including the failing edge if there is one. */
  readonly trail: Trail;
}

/** A path through a graph, and the reasons why its last step failed. */
export interface FailedPath {
  readonly graph: StateGraph;
  readonly path: TestPath;
  readonly reasons: readonly DifferenceReason[];
}

export const failedPathOf = (graph: StateGraph, { trail, disabledStep, reasons }: Finding): FailedPath => ({
  graph,
  path: { ...pathOfTrail(trail), disabledStep },
  reasons,
});

/** Increments a counter in a map. */
export const incrementCount = <Key>(counts: Map<Key, number>, key: Key, times = 1): void =>
  void counts.set(key, (counts.get(key) ?? 0) + times);
