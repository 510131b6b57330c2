import type { EdgeStep, SystemRequest } from "./driver.ts";
import { atEdge, type StateGraph, labelOf, requestedStep } from "./graph/stateGraph.ts";
import type { Move, PathSource } from "./testPath.ts";

/** Returns the requests for some disabled steps of a state. */
export const disabledRequests = (
  graph: StateGraph,
  state: number,
  labels: readonly number[],
): readonly SystemRequest[] => {
  if (labels.length === 0) return [];
  const before = graph.stateOf(state);
  return labels.map((label) => ({ step: { ...labelOf(graph, label), before } }));
};

/** Returns the step of an edge as the driver receives it. */
export const edgeStep = (
  graph: StateGraph,
  edge: number,
  before = graph.stateOf(atEdge(graph.from, edge)),
): EdgeStep => {
  const { action, args, chosen, own } = requestedStep(graph, edge);
  return { action, args, chosen, own, before, after: graph.stateOf(atEdge(graph.to, edge)) };
};

/** A position on a path. `move` is what remains of its move, and is absent if the path has yet to start. */
interface PathPosition {
  readonly state: number;
  readonly index: number;
  readonly move?: Move | undefined;
}

/** Generates the rest of a path, assuming that the implementation takes every step as requested. */
export function* plannedMoves(
  graph: StateGraph,
  source: PathSource,
  { state, index, move = source(state, index) }: PathPosition,
): Generator<Move & { readonly state: number }> {
  for (;;) {
    yield { ...move, state };
    if (move.edge === undefined) return;
    state = atEdge(graph.to, move.edge);
    index = move.nextIndex ?? index + 1;
    move = source(state, index);
  }
}

export function* plannedRequests(
  graph: StateGraph,
  source: PathSource,
  position: PathPosition,
): Generator<SystemRequest> {
  if (position.move === undefined) yield { start: graph.stateOf(position.state) };
  for (const { state, disabled = [], edge } of plannedMoves(graph, source, position)) {
    yield* disabledRequests(graph, state, disabled);
    if (edge !== undefined) yield { step: edgeStep(graph, edge) };
  }
}

/** The requests after a known deviation or another outcome are wasted, so only this many are sent ahead. */
const MAX_PREDICTED = 32;

/** Predicts the next few requests of a path. */
export function* predictNextRequests(planned: Iterable<SystemRequest>): Generator<SystemRequest> {
  let count = 0;
  for (const request of planned) {
    yield request;
    count += 1;
    if (count === MAX_PREDICTED) return;
  }
}
