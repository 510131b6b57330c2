import { atEdge, edgesFrom, type GraphLabel, requestedStep, stepNumber } from "./graph/stateGraph.ts";
import type { LeafDifference } from "../spec/value.ts";
import { isSameAction } from "./compare.ts";
import {
  ACTION_PATH,
  checkStepResult,
  loadPoint,
  possibleResults,
  type EdgeOutcome,
  type ReplayEngine,
  type ReplayPoint,
  stepDifferences,
  leafToReason,
} from "./checkStep.ts";
import { pluralize } from "../text.ts";
import type { EdgeStep, StepResult, TakenStep } from "./driver.ts";
import { alternativesAfter, isAllowedInAlternative, isOpenAction, type Exchange } from "./hiddenChoices.ts";
import type { DifferenceReason } from "./replayReport.ts";

/** The result of running one edge of the state graph against the implementation. */
export interface TakenEdge<World> {
  readonly step: EdgeStep & GraphLabel;
  readonly outcome: EdgeOutcome<World>;
  /** The request and its results. If the edge was taken, only the result that took it. */
  readonly exchange: Exchange<World>;
  /**
   * Returns the point from which to continue. After a difference, this loads the spec's state, or returns
   * null if the driver cannot load states.
   */
  readonly next: () => ReplayPoint<World> | null;
}

/** Runs the step of an edge against the implementation and checks the result. */
export const takeEdge = <World>(
  engine: ReplayEngine<World>,
  { world, before, alternatives }: ReplayPoint<World>,
  edge: number,
): TakenEdge<World> => {
  const { graph, driver } = engine;
  const after = graph.stateOf(atEdge(graph.to, edge));
  const step = { ...requestedStep(graph, edge), before, after };
  const results = possibleResults(driver, world, step);
  const [first] = results;
  let outcome =
    first === undefined || isOpenAction(driver, step.action)
      ? checkOutcomes(engine, { world, step, edge }, results)
      : checkRequestedOutcome(engine, { world, step, edge }, first);
  const exchange = { request: step, results: resultsOf(outcome, results) };
  if (mayDependOnState(outcome) && isAllowedInAlternative(engine, alternatives, exchange))
    outcome = { kind: "undecided" };
  const next = (): ReplayPoint<World> | null =>
    outcome.kind === "same"
      ? {
          world: outcome.world,
          before: after,
          alternatives: alternativesAfter(engine, alternatives, edge, exchange),
        }
      : loadPoint(driver, after);
  return { step, outcome, exchange, next };
};

interface EdgeRequest<World> {
  readonly world: World;
  readonly step: EdgeStep;
  readonly edge: number;
}

const resultsOf = <World>(outcome: EdgeOutcome<World>, results: readonly StepResult<World>[]) =>
  outcome.kind === "same" && results.length > 1
    ? results.filter((result) => result.kind === "taken" && result.world === outcome.world)
    : results;

/** Returns whether an outcome is a difference that another state of the spec might not have. */
export const mayDependOnState = <World>(outcome: EdgeOutcome<World>): boolean =>
  outcome.kind === "different" &&
  outcome.reasons.every(({ kind }) => kind !== "failed" && kind !== "promise");

/**
 * Checks that the implementation produces the requested outcome. If it produces another outcome that the spec
 * allows, the report suggests `chooses`.
 */
const checkRequestedOutcome = <World>(
  engine: ReplayEngine<World>,
  { world, step, edge }: EdgeRequest<World>,
  performed: StepResult<World>,
): EdgeOutcome<World> => {
  const { graph, driver } = engine;
  const outcome = checkStepResult(driver, world, step, performed);
  if (outcome.kind !== "different" || performed.kind !== "taken") return outcome;
  const isAllowed =
    outcome.reasons.every(({ kind }) => kind === "state" || kind === "action") &&
    diffAgainstEdges(
      engine,
      edge,
      performed,
      (sibling) => stepNumber(graph, sibling) === stepNumber(graph, edge),
    ).some((leaves) => leaves.length === 0);
  if (!isAllowed) return outcome;
  const reason = `the spec also allows this outcome, but a different one was requested: if the implementation makes this choice itself, add ${step.action} to the driver's \`chooses\``;
  return { kind: "different", reasons: [...outcome.reasons, { kind: "outcome", reason }] };
};

/**
 * Returns the differences between an outcome and each selected edge that has the same source state as `edge`.
 */
const diffAgainstEdges = <World>(
  { graph, driver }: ReplayEngine<World>,
  edge: number,
  outcome: TakenStep<World>,
  isSelected: (sibling: number) => boolean,
): readonly (readonly LeafDifference[])[] => {
  const state = atEdge(graph.from, edge);
  const [before, actual] = [graph.stateOf(state), driver.project(outcome.world)];
  const requested = requestedStep(graph, edge);
  // The implementation may report different internal choices than the requested ones.
  const isRequested = isSameAction(requested, outcome);
  return [...edgesFrom(graph, state)].filter(isSelected).map((sibling) => {
    const usesSiblingChoices = !isRequested && stepNumber(graph, sibling) === stepNumber(graph, edge);
    const after = graph.stateOf(atEdge(graph.to, sibling));
    return stepDifferences(
      { ...(usesSiblingChoices ? requestedStep(graph, sibling) : requested), before, after },
      outcome,
      actual,
    );
  });
};

/**
 * Checks every possible outcome of the implementation for an edge. Each outcome must match an edge with the
 * same label or a known deviation, and the edge is covered if some outcome reaches its target. Some of the
 * outcomes may be rejections, because the spec does not force a step, but not all of them.
 */
const checkOutcomes = <World>(
  engine: ReplayEngine<World>,
  { world, step, edge }: EdgeRequest<World>,
  outcomes: readonly StepResult<World>[],
): EdgeOutcome<World> => {
  const { driver } = engine;
  const taken = outcomes.filter((outcome) => outcome.kind === "taken");
  const first = outcomes.find((outcome) => outcome.kind === "failed") ?? outcomes[0];
  if (taken.length === 0 || first?.kind === "failed")
    return checkStepResult(
      driver,
      world,
      step,
      first ?? { kind: "refused", reason: "the driver returned no outcomes" },
    );
  let result: EdgeOutcome<World> = { kind: "unobserved", results: taken };
  for (const outcome of taken) {
    const verdict = checkStepResult(driver, world, step, outcome);
    if (verdict.kind === "different") {
      const reasons = explainDisallowed(engine, edge, outcome);
      if (reasons !== null) return { kind: "different", reasons };
    } else if (result.kind === "unobserved") result = verdict;
  }
  return result;
};

/**
 * Explains why an outcome matches no edge with this source and label, or returns null if the spec may allow
 * it.
 */
const explainDisallowed = <World>(
  engine: ReplayEngine<World>,
  edge: number,
  outcome: TakenStep<World>,
): readonly DifferenceReason[] | null => {
  const { graph } = engine;
  const [state, label] = [atEdge(graph.from, edge), atEdge(graph.label, edge)];
  const candidates = diffAgainstEdges(
    engine,
    edge,
    outcome,
    (sibling) => atEdge(graph.label, sibling) === label,
  );
  const leaves = candidates.reduce((nearest, candidate) =>
    candidate.length < nearest.length ? candidate : nearest,
  );
  // The graph does not record the target of a step that leaves the model's constraint.
  const isTargetUnknown = graph.cutLabels(state).includes(label);
  if (leaves.length === 0 || (isTargetUnknown && leaves.every(({ path }) => path !== ACTION_PATH)))
    return null;
  const reason = `a possible outcome of the implementation is not among the spec's ${pluralize(candidates.length, "outcome")} for this step; differences from the closest one:`;
  return [{ kind: "outcome", reason }, ...leaves.map(leafToReason)];
};
