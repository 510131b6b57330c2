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
  /**
   * The negative tests that passed along the way, by the number of edges before them. A rejected step may change
   * state that the driver does not report.
   */
  readonly rejected?: ReadonlyMap<number, readonly number[]>;
}

/** An edge of a path, or a negative test in `state`. */
export type TestStep = { readonly state: number } & (
  { readonly edge: number } | { readonly edge: null; readonly label: number; readonly isLast: boolean }
);

/** Returns the edges and negative tests of a path in order. */
export const stepsAlong = (graph: StateGraph, path: TestPath): readonly TestStep[] => {
  const { edges, disabledStep, rejected } = path;
  const rejectedAt = (index: number, state: number): readonly TestStep[] =>
    rejected?.get(index)?.map((label) => ({ state, edge: null, label, isLast: false })) ?? [];
  const end = lastState(graph, path);
  return [
    ...edges.flatMap((edge, index) => {
      const state = atEdge(graph.from, edge);
      return [...rejectedAt(index, state), { state, edge }];
    }),
    ...rejectedAt(edges.length, end),
    ...(disabledStep === null ? [] : [{ state: end, edge: null, label: disabledStep, isLast: true }]),
  ];
};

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

/** Returns the number of steps in a path, including disabled steps. */
export const lengthOf = ({ edges, disabledStep, rejected }: TestPath): number =>
  edges.length + [...(rejected?.values() ?? [])].flat().length + (disabledStep === null ? 0 : 1);

/** What a path does in one state: it runs negative tests, and then takes an edge or ends. */
export interface Move {
  readonly disabled?: readonly number[] | undefined;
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
export const alongPath =
  ({
    edges,
    disabledStep = null,
    rejected,
  }: { readonly edges: ArrayLike<number> } & Partial<
    Pick<TestPath, "disabledStep" | "rejected">
  >): PathSource =>
  (_, index) => {
    const disabled = rejected?.get(index);
    return index < edges.length || disabledStep === null
      ? { disabled, edge: edges[index] }
      : { disabled: [...(disabled ?? []), disabledStep] };
  };

/** A path as a linked list, which shares its prefix with other paths. A number is the state in which it starts. */
export type Trail =
  | number
  | { readonly previous: Trail; readonly edge: number }
  | { readonly previous: Trail; readonly rejected: number };

export const pathOfTrail = (trail: Trail): Omit<TestPath, "disabledStep"> => {
  const links: Exclude<Trail, number>[] = [];
  for (; typeof trail !== "number"; trail = trail.previous) links.push(trail);
  const edges: number[] = [];
  const rejected = new Map<number, readonly number[]>();
  for (const link of links.reverse())
    if ("edge" in link) edges.push(link.edge);
    else rejected.set(edges.length, [...(rejected.get(edges.length) ?? []), link.rejected]);
  return { start: trail, edges, ...(rejected.size > 0 && { rejected }) };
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
