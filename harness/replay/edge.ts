import { atEdge, edgesFrom, requestedStep, stepNumber } from "./graph/stateGraph.ts";
import type { LeafDifference } from "../spec/values/value.ts";
import { isSameAction } from "./compare.ts";
import {
  ACTION_PATH,
  checkStepResult,
  possibleResults,
  type EdgeOutcome,
  type ReplayEngine,
  type ReplayPoint,
  stepDifferences,
  leafToReason,
} from "./checkStep.ts";
import { pluralize } from "../common/text.ts";
import type { EdgeStep, SpecState, StepResult, TakenStep } from "./driver.ts";
import { isAllowedInAlternative, isOpenAction, type Exchange } from "./hiddenChoices.ts";
import { edgeStep } from "./predictRequests.ts";
import type { DifferenceReason } from "./replayReport.ts";

/** The result of running one edge of the state graph against the implementation. */
export interface CheckedEdge<World> {
  /** The requested edge, or the one that the implementation chose instead. */
  readonly edge: number;
  readonly after: SpecState;
  readonly outcome: EdgeOutcome<World>;
  /** The request and its results. If the edge was taken, only the result that took it. */
  readonly exchange: Exchange<World>;
}

/** Decides whether the implementation may take `edge` instead of an edge with the same label and this outcome. */
export type DiversionRule = (edge: number, outcome: EdgeOutcome<unknown>) => boolean;

/** Runs the step of an edge against the implementation and checks the result. */
export const checkEdge = <World>(
  engine: ReplayEngine<World>,
  { world, before, alternatives }: Omit<ReplayPoint<World>, "state" | "trail">,
  edge: number,
  mayDivert?: DiversionRule,
): CheckedEdge<World> => {
  const { graph, driver } = engine;
  const step = edgeStep(graph, edge, before);
  const request = { world, step, edge };
  const results = possibleResults(driver, world, step);
  const [first] = results;
  const outcome =
    first === undefined || isOpenAction(driver, step.action)
      ? checkOutcomes(engine, request, results)
      : checkRequestedOutcome(engine, request, first);
  const exchange = { request: step, results: resultsOf(outcome, results) };
  const checked = { edge, after: step.after, outcome, exchange };
  if (outcome.kind === "same") return checked;
  const diversion = mayDivert && findDiversion(engine, request, checked, mayDivert);
  if (diversion !== undefined) return diversion;
  return mayDependOnState(outcome) && isAllowedInAlternative(engine, alternatives, exchange)
    ? { ...checked, outcome: { kind: "undecided" } }
    : checked;
};

/** Returns another edge with the same source and label that explains a result of the requested edge. */
const findDiversion = <World>(
  engine: ReplayEngine<World>,
  { world, step: request, edge: requested }: EdgeRequest<World>,
  { outcome: original, exchange: { results } }: CheckedEdge<World>,
  mayDivert: DiversionRule,
): CheckedEdge<World> | undefined => {
  const { graph, driver } = engine;
  // One allowed result does not make up for another that the spec does not allow.
  if (original.kind === "different" && results.length > 1) return undefined;
  const siblings = [...edgesFrom(graph, atEdge(graph.from, requested))].filter(
    (edge) => edge !== requested && graph.label[edge] === graph.label[requested] && mayDivert(edge, original),
  );
  const candidates = results
    .filter((result) => result.kind === "taken")
    .flatMap((result) =>
      siblings.map((edge) => {
        const step = edgeStep(graph, edge, request.before);
        // A driver that only confirms the request does not say which arguments the implementation chose.
        const isConfirmation = isSameAction(request, result);
        const performed = isConfirmation ? { ...result, args: step.args } : result;
        const outcome = checkStepResult(driver, world, step, performed);
        const isReported = isSameAction(step, result);
        // Without `chooses`, the effect of other arguments may just as well be a bug. An implementation that
        // does choose them also takes the edge when it is requested.
        const isDoubtful =
          isConfirmation &&
          !isOpenAction(driver, step.action) &&
          stepNumber(graph, edge) !== stepNumber(graph, requested);
        if (isDoubtful && outcome.kind !== "different")
          return { ...checkEdge(engine, { world, before: request.before }, edge), isReported };
        return { edge, after: step.after, outcome, exchange: { request, results: [result] }, isReported };
      }),
    );
  const matching = candidates.filter(({ outcome }) => outcome.kind === "same" || isViolation(outcome));
  return (
    matching.find(({ isReported }) => isReported) ??
    matching[0] ??
    candidates.find(({ outcome }) => outcome.kind === "excused" && original.kind === "different")
  );
};

/** Returns whether a step matches the spec, but violates one of the driver's own properties. */
const isViolation = <World>(outcome: EdgeOutcome<World>): boolean =>
  outcome.kind === "different" && outcome.reasons.every(({ kind }) => kind === "promise");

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
  outcome.reasons.every(({ kind }) => kind !== "failed" && kind !== "promise" && kind !== "property");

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
  return [{ kind: "outcome", reason }, ...leaves.map((leaf) => leafToReason(leaf, outcome))];
};
