import { endOf, type StateGraph } from "./graph/stateGraph.ts";
import type { ReplayPoint } from "./judge.ts";
import type { ReplayWhy } from "./replayReport.ts";

/** A path through the graph from an initial state. */
export interface Path {
  readonly start: number;
  readonly edges: readonly number[];
}

/** A path, perhaps with a step at its end that the spec does not have there. */
export interface AskedPath extends Path {
  readonly forbidden: number | null;
}

/** The path along some edges; without any, it begins and ends in `state`. */
export const pathAlong = (graph: StateGraph, edges: readonly number[], state: number): Path => {
  const [first] = edges;
  return { start: first === undefined ? state : endOf(graph.from, first), edges };
};

/** The state in which a path ends. */
export const lastState = (graph: StateGraph, { start, edges }: Path): number => {
  const last = edges.at(-1);
  return last === undefined ? start : endOf(graph.to, last);
};

/** A state that a test reached for the first time, and how. */
export interface Visit<World> extends ReplayPoint<World> {
  readonly state: number;
  readonly path: () => Path;
}

/** A difference: on an edge, in a step that the spec does not have or, without either, in an initial state. */
export interface Finding {
  /** Where the step begins. */
  readonly state: number;
  readonly edge: number | null;
  readonly forbidden: number | null;
  readonly why: readonly ReplayWhy[];
  /** The way on which it was found; of an edge, with the edge itself. */
  readonly path: () => Path;
}

/** Callbacks for what the walk finds. */
export interface Observer<World> {
  /** At most once per state. */
  readonly visited: (visit: Visit<World>) => void;
  /** At most once per initial state and edge. */
  readonly found: (finding: Finding) => void;
  /** Tells which forbidden steps `visited` will request in a state. */
  readonly foresee: () => (state: number, use: (label: number) => void) => void;
  /** Gets the error that ends the walk early, and throws it again unless what was found until then counts. */
  readonly ended?: (error: unknown) => void;
}

/** Counts something once more, or so many times. */
export const tally = <Key>(counts: Map<Key, number>, key: Key, times = 1): void =>
  void counts.set(key, (counts.get(key) ?? 0) + times);
