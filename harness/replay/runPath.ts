import { once } from "../common/collections.ts";
import { checkDisabledStep, type NegativeOutcome } from "./checkDisabledStep.ts";
import {
  checkInitialState,
  loadPoint,
  type EdgeOutcome,
  type ReplayEngine,
  type ReplayPoint,
} from "./checkStep.ts";
import type { SystemRequest } from "./driver.ts";
import { checkEdge, type DiversionRule } from "./edge.ts";
import { atEdge, labelOf } from "./graph/stateGraph.ts";
import { alternativesAfter, type Exchange } from "./hiddenChoices.ts";
import { plannedRequests } from "./predictRequests.ts";
import type { Finding, Move, PathSource } from "./testPath.ts";
import { edgeViolations, violationReasons } from "./violations.ts";

// The runner of model-based testing. Every mode supplies paths, and counts or reports the checked steps.

export interface RunOptions {
  /** Whether to continue from the spec's state after any step, provided that the driver can load it. */
  readonly continuesAfterFailure?: boolean;
  /** The edges along which the path may continue if the implementation chooses their outcome (default: none). */
  readonly mayDivert?: DiversionRule;
  /** Returns the requests to send ahead, given those that the path plans from this move on (default: none). */
  readonly predict?: (planned: Iterable<SystemRequest>, index: number) => Iterable<SystemRequest>;
}

/** A step and the implementation's response. It has failed if it has reasons. */
export type CheckedStep<World> = Finding & {
  /** The point before the step. For an initial state, it has the world in which the implementation started. */
  readonly from: ReplayPoint<World>;
  /** Returns the point after the step. Unless the step matched, this loads the spec's state or returns null. */
  readonly next: () => ReplayPoint<World> | null;
} & (
    | { readonly kind: "initial" }
    | {
        readonly kind: "edge";
        readonly edge: number;
        readonly outcome: EdgeOutcome<World>;
        readonly exchange: Exchange<World>;
        /** Whether the implementation chose this edge instead of the requested one. */
        readonly isDiverted: boolean;
      }
    | {
        readonly kind: "disabled";
        readonly disabledStep: number;
        readonly outcomes: readonly NegativeOutcome[];
        readonly exchange: Exchange<World>;
      }
  );

/**
 * Runs a path from an initial state or from a point, and yields each step before it makes the next request. By
 * default, the path ends at the first step that fails or is inconclusive.
 */
export function* runPath<World>(
  engine: ReplayEngine<World>,
  start: number | ReplayPoint<World>,
  source: PathSource,
  { continuesAfterFailure = false, mayDivert, predict }: RunOptions = {},
): Generator<CheckedStep<World>, void> {
  const { graph, driver } = engine;
  const announce = (state: number, index: number, move?: Move): void =>
    predict &&
    driver.prefetch?.(() => predict(plannedRequests(graph, source, { state, index, move }), index));
  const pointAfter = (step: CheckedStep<World>): ReplayPoint<World> | null =>
    continuesAfterFailure || (step.reasons.length === 0 && !isInconclusive(step)) ? step.next() : null;
  let point = typeof start === "number" ? null : start;
  if (typeof start === "number") {
    announce(start, 0);
    const step = startPath(engine, start);
    yield step;
    point = pointAfter(step);
  }
  for (let index = 0; point !== null;) {
    const move = source(point.state, index);
    const { disabled = [], edge, nextIndex = index + 1 } = move;
    for (const [done, label] of disabled.entries()) {
      announce(point.state, index, { ...move, disabled: disabled.slice(done) });
      const step: CheckedStep<World> = testDisabledStep(engine, point, label);
      yield step;
      point = pointAfter(step);
      if (point === null) return;
    }
    if (edge === undefined) return;
    announce(point.state, index, { edge, nextIndex });
    const step = takeEdge(engine, point, edge, mayDivert);
    yield step;
    point = pointAfter(step);
    index = nextIndex;
  }
}

export const outcomesOf = <World>(
  step: CheckedStep<World>,
): readonly (EdgeOutcome<World> | NegativeOutcome)[] =>
  step.kind === "initial" ? [] : step.kind === "edge" ? [step.outcome] : step.outcomes;

/** Returns whether a step has not failed, but leaves it unknown in which state the implementation is. */
export const isInconclusive = <World>(step: CheckedStep<World>): boolean =>
  step.kind === "edge"
    ? step.outcome.kind === "unobserved" || step.outcome.kind === "undecided"
    : step.kind === "disabled" && step.outcomes.some(({ kind }) => kind === "undecided");

/** Starts the implementation in an initial state, and compares the states. */
export const startPath = <World>(engine: ReplayEngine<World>, state: number): CheckedStep<World> => {
  const before = engine.graph.stateOf(state);
  const from = { state, trail: state, before, world: engine.driver.initial(before) };
  const differences = checkInitialState(engine.driver, from.world, before);
  const reasons =
    differences.length > 0 ? differences : violationReasons(engine.graph.violations?.initially(state));
  const next = once(() => (differences.length === 0 ? from : loadPoint(engine, state, state)));
  return { kind: "initial", state, trail: state, edge: null, disabledStep: null, reasons, from, next };
};

/** Runs a negative test. Worlds are immutable, so the point stays valid whatever the implementation does. */
export const testDisabledStep = <World>(
  engine: ReplayEngine<World>,
  from: ReplayPoint<World>,
  disabledStep: number,
): Extract<CheckedStep<World>, { kind: "disabled" }> => {
  const { state, trail } = from;
  const { outcomes, exchange } = checkDisabledStep(engine, from, disabledStep);
  const reasons = outcomes.filter((outcome) => outcome.kind === "forbidden").map(({ why }) => why);
  if (reasons.length > 0) engine.driver.onVerdict?.(labelOf(engine.graph, disabledStep).action, "mismatched");
  const next = (): ReplayPoint<World> => ({ ...from, trail: { previous: trail, rejected: disabledStep } });
  return {
    kind: "disabled",
    state,
    trail,
    edge: null,
    disabledStep,
    reasons,
    from,
    next,
    outcomes,
    exchange,
  };
};

const takeEdge = <World>(
  engine: ReplayEngine<World>,
  from: ReplayPoint<World>,
  requested: number,
  mayDivert: DiversionRule | undefined,
): CheckedStep<World> => {
  const { edge, after, outcome: matched, exchange } = checkEdge(engine, from, requested, mayDivert);
  if (matched.kind !== "unobserved" && matched.kind !== "undecided")
    engine.driver.onVerdict?.(exchange.request.action, matched.kind === "same" ? "matched" : "mismatched");
  const violations = matched.kind === "same" ? edgeViolations(engine.graph, edge) : [];
  const outcome: EdgeOutcome<World> =
    violations.length > 0 ? { kind: "different", reasons: violations } : matched;
  const state = atEdge(engine.graph.to, edge);
  const isDiverted = edge !== requested;
  const trail = { previous: from.trail, edge };
  const next = once(() => {
    if (matched.kind !== "same") return loadPoint(engine, state, trail);
    const alternatives = alternativesAfter(engine, from.alternatives, { edge, isDiverted }, exchange);
    return { state, trail, before: after, world: matched.world, alternatives };
  });
  return {
    kind: "edge",
    state: from.state,
    trail,
    edge,
    disabledStep: null,
    reasons: outcome.kind === "different" ? outcome.reasons : [],
    from,
    next,
    outcome,
    exchange,
    isDiverted,
  };
};
