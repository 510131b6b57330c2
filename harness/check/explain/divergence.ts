import { groupItems } from "../../common/collections.ts";
import { inNumericOrder, sortLeaves, sortNumerically, sortValueText } from "../../common/numericOrder.ts";
import { splitActionNames, occurrencesOf } from "../../spec/actions/actionContext.ts";
import { findAssignments } from "../../spec/actions/assignments.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { canonicalText } from "../../spec/values/value.ts";
import type {
  Divergence,
  EnabledAction,
  ForbiddenAction,
  IncompletePart,
  DivergenceReason,
} from "../checkReport.ts";
import type { SegmentResult } from "../search/segmentResult.ts";
import { modelValuesIn } from "../search/waitingEvent.ts";
import { argumentsMatch, stateDifferences } from "../matcher/requiredValue.ts";
import { countDifferences, toDifference, type ValueDifference } from "../matcher/valueDifference.ts";
import { formatDifferences } from "./differenceText.ts";
import { describeOtherInstances } from "./otherInstances.ts";
import { possibleSteps } from "./possibleSteps.ts";
import { explainDomains, explainGuards, explainProperty } from "./guardReasons.ts";
import {
  ALL_PARTS,
  type DivergenceEvidence,
  type Findings,
  type StateValues,
  type Successor,
} from "./evidence.ts";
import { explainPredicates } from "./predicateReasons.ts";
import { limitReasons } from "./reasonGroups.ts";
import { operatorParameters } from "../../spec/syntax/loggableOperators.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";

/**
 * Returns the divergence of a trace that has no valid initial state. It is reported as event 0, on the header
 * line.
 */
const createInitialDivergence = ({ blockingProperties, trace }: SegmentResult): Divergence => {
  const baseFields = {
    line: 1,
    event: 0,
    action: null,
    args: {},
    frontier: [],
    frontierStates: 0,
    enabled: [],
  };
  const state = trace.start === undefined ? "every initial state" : "the first state of the log";
  if (blockingProperties.length > 0)
    return {
      ...baseFields,
      why: blockingProperties.map(toPropertyReason),
      summary: `${state} violates ${blockingProperties.join(" or ")}`,
    };
  const message = "the spec has no initial state with these constants";
  return { ...baseFields, why: [{ kind: "disabled", action: "Init", message }], summary: message };
};

/** Returns the divergence of a rejected trace from the search result alone, without running TLC again. */
export const createUnexplainedDivergence = (result: SegmentResult): Divergence => {
  const { trace, matched, blockingProperties, frontier } = result;
  const traceEvent = trace.events[matched];
  if (traceEvent === undefined) return createInitialDivergence(result);
  const { line, also, event } = traceEvent;
  const reasons = blockingProperties.map(toPropertyReason);
  return {
    line,
    also,
    event: event.seq,
    action: event.action ?? null,
    args: event.args ?? {},
    frontier: [],
    frontierStates: frontier?.count ?? 0,
    why: reasons,
    enabled: [],
    incomplete: ALL_PARTS.map((part) => ({ what: part, reason: "TLC did not produce an explanation" })),
    summary: summarize(event, reasons),
  };
};

/** The maximum number of frontier states reported per divergence. */
const MAX_FRONTIER = 8;

/**
 * Builds the divergence of a rejected trace from the findings of the evaluator. Returns null if the findings show no
 * reason, because a successor seems to match the event.
 */
export const explainDivergence = (
  { trace, matched, blockingProperties }: Pick<SegmentResult, "trace" | "matched" | "blockingProperties">,
  spec: DeclaredSpec,
  findings: Findings,
): Divergence | null => {
  const traceEvent = trace.events[matched];
  if (traceEvent === undefined) throw new Error("a fully matched trace cannot diverge");
  const variables = [...spec.model.variables.map(({ name }) => name), ...findings.definitions];
  const shape = { variables, modelValues: spec.modelValues };
  const evidence: DivergenceEvidence = { ...findings, traceEvent, blockingProperties, shape, spec };
  const hasNoAction = traceEvent.event.action === undefined;
  const isInitial = logsInitialState(evidence);
  const candidates = listCandidates(evidence);
  const reasons = hasNoAction && repeatsState(evidence) ? null : findReasons(candidates, evidence);
  if (reasons === null) return null;
  const isFirst = matched === 0 && trace.start === undefined;
  const initialStateReasons =
    isInitial || (hasNoAction && isFirst) ? explainInitialState(evidence, reasons) : null;
  if (initialStateReasons === null)
    return { ...buildDivergence(evidence, reasons), ...describeAssignments(findNearest(candidates), spec) };
  const result = buildDivergence(evidence, initialStateReasons);
  return traceEvent.checkedEvent === undefined
    ? { ...result, initial: true, summary: summarizeInitialState(initialStateReasons, "the initial state") }
    : {
        ...result,
        before: true,
        summary: summarizeInitialState(initialStateReasons, "the state before the event"),
      };
};

const isIncomplete = (part: IncompletePart["what"], { incomplete }: Findings): boolean =>
  incomplete.some(({ what }) => what === part);

const buildDivergence = (evidence: DivergenceEvidence, reasons: readonly DivergenceReason[]): Divergence => {
  const { line, also, event } = evidence.traceEvent;
  const { enabled, forbidden, isTruncated } = listEnabledSteps(evidence);
  const truncation = {
    what: "enabled",
    reason: `there are more than ${enabled.length + forbidden.length}`,
  } as const;
  const incomplete = ALL_PARTS.flatMap(
    (part) =>
      [...evidence.incomplete, ...(isTruncated ? [truncation] : [])].find(({ what }) => what === part) ?? [],
  );
  const args = event.args ?? {};
  const modelValues = modelValuesIn([{ args }, ...enabled, ...forbidden], evidence.shape);
  return {
    line,
    also,
    event: event.seq,
    action: event.action ?? null,
    args,
    frontier: evidence.frontier.slice(0, MAX_FRONTIER).map((state) => toNamedState(state, evidence)),
    frontierStates: evidence.frontier.length,
    why: limitReasons(reasons),
    enabled,
    ...(forbidden.length > 0 && { forbidden }),
    ...(incomplete.length > 0 && { incomplete }),
    ...(modelValues.length > 0 && { modelValues }),
    summary: summarize(event, reasons),
  };
};

/**
 * A candidate step for the event, with the properties it violates and its differences from the logged state.
 */
interface Candidate extends Pick<Successor, "violations" | "falsePredicate" | "branches"> {
  readonly occurrence?: Successor["occurrence"];
  readonly differences: readonly ValueDifference[];
}

const listCandidates = ({ traceEvent, shape, successors }: DivergenceEvidence): readonly Candidate[] =>
  successors.map((step) => ({ ...step, differences: stateDifferences(traceEvent.event, step, shape) }));

/** Prefers candidates that violate no property, because only those show what the spec expects. */
const findNearest = (candidates: readonly Candidate[]): Candidate | undefined =>
  candidates.toSorted(
    (left, right) =>
      Number(violatesProperty(left)) - Number(violatesProperty(right)) ||
      compareByDistance(left.differences, right.differences),
  )[0];

const describeAssignments = (
  step: Candidate | undefined,
  spec: LoadedSpec,
): Pick<Divergence, "assignments"> => {
  if (step?.occurrence === undefined || step.branches === undefined) return {};
  const differences = sortLeaves(step.differences);
  const assignments = findAssignments(
    { action: step.occurrence.name, branches: step.branches, differences },
    spec,
  );
  return assignments.length === 0 ? {} : { assignments };
};

/**
 * Returns the reasons why the event is not allowed, closest candidate first, or null if nothing rules the
 * event out.
 */
const findReasons = (
  candidates: readonly Candidate[],
  evidence: DivergenceEvidence,
): readonly DivergenceReason[] | null => {
  const { traceEvent } = evidence;
  const stateMatches = candidates.filter(({ differences }) => differences.length === 0);
  const exactMatches = stateMatches.filter(({ falsePredicate }) => falsePredicate === undefined);
  if (exactMatches.length > 0)
    return evidence.blockingProperties.length > 0 || exactMatches.every(violatesProperty)
      ? explainViolations(exactMatches, evidence)
      : null;
  // The search found a step that violates these properties, even though it is not among the candidates.
  if (evidence.blockingProperties.length > 0 && candidates.length > 0)
    return evidence.blockingProperties.map(toPropertyReason);
  if (stateMatches.length > 0)
    return explainPredicates(
      stateMatches.flatMap(({ falsePredicate }) => falsePredicate ?? []),
      evidence,
    );
  // An optional step may be skipped, which leaves the state unchanged.
  const stutterDifferences = traceEvent.optional === undefined ? [] : diffFrontier(evidence);
  const allCandidates = [
    ...candidates,
    ...stutterDifferences.map((differences) => ({ violations: [], differences })),
  ];
  const nearest = findNearest(allCandidates);
  const disabledReasons = candidates.length === 0 ? explainNoSuccessor(evidence) : [];
  if (nearest === undefined) return disabledReasons;
  const stateReasons = sortLeaves(nearest.differences).map((leaf): DivergenceReason => ({
    kind: "state",
    ...leaf,
    ...findAlternativeValues(leaf, allCandidates),
  }));
  return [
    ...disabledReasons,
    ...stateReasons,
    ...(violatesProperty(nearest) ? explainViolations([nearest], evidence) : []),
  ];
};

const compareByDistance = (left: Candidate["differences"], right: Candidate["differences"]): number =>
  left.length - right.length ||
  countDifferences(left.map(toDifference)) - countDifferences(right.map(toDifference));

/**
 * Returns the differences between each frontier state and the logged state. States without differences are
 * omitted, because they were reached by silent steps.
 */
const diffFrontier = (evidence: DivergenceEvidence): readonly Candidate["differences"][] =>
  evidence.frontier
    .map((state) => diffState(state, evidence))
    .filter((differences) => differences.length > 0);

const diffState = (state: StateValues, { traceEvent, shape }: DivergenceEvidence): Candidate["differences"] =>
  stateDifferences(traceEvent.event, { before: state, after: state }, shape);

/**
 * Returns the alternative values for a leaf, taken from the candidates that differ from the trace only in
 * that leaf.
 */
const findAlternativeValues = ({ path, expected }: ValueDifference, candidates: readonly Candidate[]) => {
  const values = candidates.flatMap((candidate) => {
    const [leaf, ...otherLeaves] = candidate.differences;
    return leaf?.path === path && otherLeaves.length === 0 && !violatesProperty(candidate)
      ? [leaf.expected]
      : [];
  });
  const alternatives = sortNumerically([...new Set(values)].filter((value) => value !== expected));
  return alternatives.length === 0 || !values.includes(expected) ? {} : { others: alternatives };
};

/**
 * Returns whether the logged state equals a frontier state. An event without an action may be such a
 * stuttering step.
 */
const repeatsState = (evidence: DivergenceEvidence): boolean =>
  evidence.frontier.some((state) => diffState(state, evidence).length === 0);

const violatesProperty = ({ violations }: Candidate): boolean => violations.length > 0;

/** Returns the properties that the candidates violate, with their false subformulas. */
const explainViolations = (
  steps: readonly Candidate[],
  evidence: DivergenceEvidence,
): readonly DivergenceReason[] => {
  const violations = steps.flatMap((step) => step.violations);
  // Sort by name, because TLC's set enumeration order depends on the other traces in the TLC run.
  const names = new Set([...evidence.blockingProperties, ...violations.map(({ name }) => name).toSorted()]);
  return [...names].flatMap((name) => {
    const falseParts = violations.flatMap((property) => (property.name === name ? property.parts : []));
    return explainProperty(name, falseParts);
  });
};

const explainNoSuccessor = (evidence: DivergenceEvidence): readonly DivergenceReason[] => {
  const violations = evidence.blockingProperties.map(toPropertyReason);
  if (violations.length > 0 && isIncomplete("successors", evidence)) return violations;
  return [...violations, ...explainDisabledAction(evidence)];
};

const toPropertyReason = (name: string): DivergenceReason => ({ kind: "law", name });

/** Returns the reasons why the action has no successor for the event's arguments. */
const explainDisabledAction = (evidence: DivergenceEvidence): readonly DivergenceReason[] => {
  const { traceEvent } = evidence;
  const action = traceEvent.event.action ?? "a step";
  const guards = explainGuards(evidence.guards, action);
  const reasons = guards.length > 0 ? guards : explainDomains(evidence);
  const hasOnlyOtherInstances = !evidence.hasInstance && evidence.otherInstances.length > 0;
  return reasons.length === 0 || (guards.length > 0 && hasOnlyOtherInstances)
    ? [{ kind: "disabled", action, message: formatDisabledMessage(action, evidence) }, ...guards]
    : reasons;
};

const formatDisabledMessage = (action: string, evidence: DivergenceEvidence): string => {
  const others = describeOtherInstances(evidence);
  if (others !== null) return `${action} has no instance with these arguments: ${others}`;
  return isIncomplete("successors", evidence)
    ? `could not determine why ${action} is not allowed`
    : `${action} has no successor in any state that matches the events before it`;
};

/** Omits operators with parameters, which are evaluated only at the logged points. */
const toNamedState = (state: StateValues, { shape: { variables }, spec }: DivergenceEvidence) =>
  Object.fromEntries(
    variables.flatMap((name, index) => {
      const value = state[index];
      const isShown = value !== undefined && operatorParameters(name, spec.model).length === 0;
      return isShown ? [[name, canonicalText(value)] as const] : [];
    }),
  );

/** Summarizes the first reason in one sentence. */
const summarize = (
  { action: step = "the step", where = {} }: TraceEvent,
  [first]: readonly DivergenceReason[],
): string => {
  if (first === undefined) return `${step} is not allowed by the spec in this state`;
  switch (first.kind) {
    case "state":
      if (first.elements) return `after ${step}, the trace's ${formatDifferences([first.elements])}`;
      return `${step} leads to ${first.path} = ${[first.expected, ...(first.others ?? [])].map(sortValueText).join(" or ")}, the trace has ${sortValueText(first.logged)}`;
    case "guard":
      if (Object.hasOwn(where, first.action) && first.action !== step)
        return `${step} does not satisfy ${first.action}: ${first.conjunct} is false`;
      return `${step} is not enabled: ${first.conjunct} is false`;
    case "law":
      return `${step} violates ${first.name}`;
    case "disabled":
    case "evaluation":
      return first.message;
  }
};

/**
 * Returns whether the event's action is not an action of the spec. Such an event logs the initial state;
 * checkNames.ts rejects any other unknown name.
 */
const logsInitialState = ({ traceEvent: { event }, spec }: DivergenceEvidence): boolean =>
  event.action !== undefined && occurrencesOf(event.action, spec.shape).length === 0;

/**
 * Explains a first event as an initial state: returns the properties that the state violates, or else its
 * differences from the closest initial state. An event without an action may be either an initial state or a
 * step, so this returns null if `reasons`, which explain the event as a step, are the closer match.
 */
const explainInitialState = (
  evidence: DivergenceEvidence,
  reasons: readonly DivergenceReason[],
): readonly DivergenceReason[] | null => {
  const violatedProperties = evidence.invalidInitialStates.flatMap(({ state, violated }) =>
    diffState(state, evidence).length === 0 ? violated : [],
  );
  if (violatedProperties.length > 0) return [...new Set(violatedProperties)].toSorted().map(toPropertyReason);
  const [nearest] = diffFrontier(evidence).toSorted(compareByDistance);
  const isCloser = reasons[0]?.kind !== "state" || (nearest?.length ?? 0) <= reasons.length;
  if (nearest === undefined || !(isCloser || logsInitialState(evidence))) return null;
  return sortLeaves(nearest).map((leaf) => ({ kind: "state", ...leaf }));
};

const summarizeInitialState = ([first]: readonly DivergenceReason[], state: string): string => {
  if (first?.kind === "law") return `${state} violates ${first.name}`;
  if (first?.kind === "state" && first.elements)
    return `in ${state}, the trace's ${formatDifferences([first.elements])}`;
  return first?.kind === "state"
    ? `${state} has ${first.path} = ${sortValueText(first.expected)}, the trace has ${sortValueText(first.logged)}`
    : `${state} does not match the spec`;
};

/** The maximum number of enabled steps listed, and likewise of steps that violate a property. */
const MAX_STEPS = 1_000;

/**
 * Returns the distinct steps that are enabled before the event. `isTruncated` is set
 * if a list was truncated.
 */
export const listEnabledSteps = (evidence: DivergenceEvidence) => {
  const allowedSteps = new Map<string, EnabledAction>();
  const violatingSteps = new Map<string, ForbiddenAction>();
  for (const { key, step, violated } of possibleSteps(evidence)) {
    const names = [...(violatingSteps.get(key)?.violates ?? []), ...violated];
    if (violated.length === 0) allowedSteps.set(key, step);
    else violatingSteps.set(key, { ...step, violates: [...new Set(names)].toSorted() });
  }
  // Keep the steps that only a property rules out, except the event's own step, which the reasons already
  // cover.
  const forbidden = [...violatingSteps].filter(
    ([key, step]) => !allowedSteps.has(key) && !isEventStep(step, evidence),
  );
  return {
    enabled: truncateSteps([...allowedSteps.values()]),
    forbidden: truncateSteps(forbidden.map(([, step]) => step)),
    isTruncated: Math.max(allowedSteps.size, forbidden.length) > MAX_STEPS,
  };
};

/** Sorts the steps of each action and keeps the first, so that an action with many instances does not hide the others. */
const truncateSteps = <Step extends EnabledAction>(steps: readonly Step[]): readonly Step[] => {
  const actions = groupItems(steps, ({ action }) => action).map((instances) =>
    inNumericOrder(instances, ({ args }) =>
      JSON.stringify(args).replaceAll(/\{"#bigint":"(-?\d+)"\}/g, "$1"),
    ),
  );
  const ranked = actions
    .flatMap((instances) => instances.map((step, rank) => ({ step, rank })))
    .toSorted((left, right) => left.rank - right.rank);
  const kept = new Set(ranked.slice(0, MAX_STEPS).map(({ step }) => step));
  return actions.flat().filter((step) => kept.has(step));
};

const isEventStep = (
  { action, args }: EnabledAction,
  { traceEvent: { event }, shape }: DivergenceEvidence,
): boolean =>
  splitActionNames(event.action ?? "").includes(action) && argumentsMatch(args, event.args ?? {}, shape);
