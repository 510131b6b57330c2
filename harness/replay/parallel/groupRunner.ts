import { isSameAction, isUnchanged, matchesState } from "../compare.ts";
import { withoutFurtherChoices } from "../furtherChoices.ts";
import type { SpecStep, SystemResponse } from "../driver.ts";
import {
  requestedStep,
  edgesFrom,
  atEdge,
  internalChoiceArgs,
  labelOf,
  stepNumber,
  type StateGraph,
} from "../graph/stateGraph.ts";
import { edgeStep } from "../predictRequests.ts";
import { lastState, type TestPath } from "../testPath.ts";
import type { ConcurrentPath } from "./concurrentPath.ts";
import {
  createLinearizabilityChecker,
  createSuccessorFunction,
  edgesOfStep,
  type Exemptions,
} from "./linearizations.ts";
import type { Race, RaceOutcome, Racer } from "./race.ts";
import { findViolatingPath, type ViolatingPath } from "./violatingPath.ts";

/** A state graph, and a system that can run concurrent steps. */
export interface RaceEngine {
  readonly graph: StateGraph;
  readonly exemptions: Exemptions;
  /**
   * The driver's known deviations. If there are any, failures that also occur sequentially are not reported.
   */
  readonly deviations: readonly unknown[];
  readonly racer: Racer;
}

/** An outcome that no linearization explains. */
export interface RaceViolation {
  /** The failing group. It has a single step if the system crashed during a sequential step. */
  readonly group: ConcurrentPath;
  /**
   * The state in which the steps started. A nondeterministic implementation may not reach the intended state.
   */
  readonly state: number;
  readonly outcome: RaceOutcome;
  readonly runs: number;
}

/** Runs that match the spec, but only in orders that violate a property. */
export interface PropertyRuns extends ViolatingPath {
  readonly group: ConcurrentPath;
  readonly runs: number;
}

/**
 * Returns the reason why a step of the group was rejected, or null if it was taken or its result is unknown.
 */
export const rejectionAt = ({ outcome }: RaceViolation, index: number): string | null => {
  const response = outcome.kind === "crashed" ? undefined : outcome.responses[index];
  return response?.kind === "refused" ? response.reason : null;
};

/** Creates a function that runs a group of concurrent steps and checks each outcome for linearizability. */
export const createGroupRunner = ({ graph, exemptions, racer }: RaceEngine) => {
  const { statesAfter } = createLinearizabilityChecker(graph, exemptions);
  return (group: ConcurrentPath, milliseconds: number) => {
    const requested = requestedEdges(graph, group);
    const { outcomes, canOverlap, knowsChoices } = racer(toRace(graph, group, requested), milliseconds);
    const choices = new Map(
      [...requested].map(([step, edge]) => {
        const all = internalChoiceArgs(graph, edge);
        return [step, knowsChoices === true ? all : withoutFurtherChoices(all)];
      }),
    );
    const { checkLinearizable } = createLinearizabilityChecker(graph, exemptions, choices);
    const successors = createSuccessorFunction(graph, exemptions, choices);
    const prefix = group.edges.map((edge) => stepNumber(graph, edge));
    /**
     * `open` counts runs with a step whose target is unknown, and `astray` those that missed the starting
     * state.
     */
    const counts = { runs: 0, open: 0, astray: 0 };
    const violations: RaceViolation[] = [];
    const propertyRuns: PropertyRuns[] = [];
    /** The variables that the driver reported. */
    let compared: readonly string[] = [];
    for (const { outcome, runs } of outcomes) {
      counts.runs += runs;
      if (outcome.kind === "crashed") {
        const step = prefix[outcome.prefixIndex ?? -1];
        const edges = group.edges.slice(0, outcome.prefixIndex);
        const failedGroup = step === undefined ? group : { ...group, edges, steps: [step] };
        violations.push({ group: failedGroup, state: lastState(graph, failedGroup), outcome, runs });
        continue;
      }
      const { prefixResponses, before, observed } = outcome;
      compared = [...observed.keys()];
      const violating = findViolatingPath(graph, successors, group, outcome);
      if (violating !== undefined) {
        propertyRuns.push({ ...violating, group, runs });
        continue;
      }
      const afterPrefix = statesAfter([group.start], prefix, prefixResponses);
      const startStates = afterPrefix.states.filter((state) => matchesState(graph.stateOf(state), before));
      const [state] = startStates;
      if (state === undefined) {
        counts[afterPrefix.isUnknown ? "open" : "astray"] += runs;
        continue;
      }
      const result = checkLinearizable(startStates, group.steps, outcome);
      if (result === "inconclusive") counts.open += runs;
      if (result === "notLinearizable") violations.push({ group, state, outcome, runs });
    }
    return { ...counts, violations, propertyRuns, canOverlap, compared };
  };
};

/**
 * Returns, for each step of a group, the edge whose internal choices the driver receives. A step that is enabled only
 * after another step gets the choices that it would have there.
 */
const requestedEdges = (graph: StateGraph, group: ConcurrentPath): ReadonlyMap<number, number> => {
  const state = lastState(graph, group);
  const groupEdges = [...edgesFrom(graph, state)].filter((edge) =>
    group.steps.includes(stepNumber(graph, edge)),
  );
  const nearbyStates = [state, ...groupEdges.map((edge) => atEdge(graph.to, edge))];
  return new Map(
    group.steps.flatMap((step) => {
      const [edge] = nearbyStates.flatMap((from) => edgesOfStep(graph, from, step));
      return edge === undefined ? [] : [[step, edge] as const];
    }),
  );
};

const toRace = (graph: StateGraph, group: ConcurrentPath, requested: ReadonlyMap<number, number>): Race => {
  const state = lastState(graph, group);
  const concurrent = group.steps.map((step) => {
    const edge = requested.get(step);
    const { args, own } = edge === undefined ? labelOf(graph, step) : requestedStep(graph, edge);
    return { ...stepInState(graph, state, step).request, args, own };
  });
  return {
    start: graph.stateOf(group.start),
    prefix: group.edges.map((edge) => edgeStep(graph, edge)),
    concurrent,
  };
};

/** Returns the request for a step in a state, and the state that the step leads to on its own. */
const stepInState = (
  graph: StateGraph,
  state: number,
  step: number,
): { readonly request: SpecStep; readonly target: number } => {
  const [edge] = edgesOfStep(graph, state, step);
  return edge === undefined
    ? { request: { ...labelOf(graph, step), before: graph.stateOf(state) }, target: state }
    : { request: edgeStep(graph, edge), target: atEdge(graph.to, edge) };
};

/**
 * Returns whether running the steps sequentially in the given order produces the same outcome. If so, the
 * failure is not a race, and `replay` finds it without --parallel. If one of the steps crashes, returns that
 * crash instead.
 */
export const reproducesSequentially = (
  { graph, racer }: RaceEngine,
  { group, state: from, outcome }: RaceViolation,
  order: readonly number[],
): boolean | RaceViolation => {
  const sequence: SpecStep[] = group.edges.map((edge) => edgeStep(graph, edge));
  /** For each step of `sequence`, a group with only that step and the edges before it. */
  const singleSteps: ConcurrentPath[] = group.edges.map((edge, index) => ({
    ...group,
    edges: group.edges.slice(0, index),
    steps: [stepNumber(graph, edge)],
  }));
  let state = from;
  let edges = group.edges;
  for (const step of order.map((index) => group.steps[index] ?? -1)) {
    const { request, target } = stepInState(graph, state, step);
    sequence.push(request);
    singleSteps.push({ ...group, edges, steps: [step] });
    [state, edges] = [target, [...edges, ...edgesOfStep(graph, state, step).slice(0, 1)]];
  }
  const { outcomes } = racer({ start: graph.stateOf(group.start), prefix: sequence, concurrent: [] }, 0);
  const first = outcomes[0]?.outcome;
  const failedGroup = first?.kind === "crashed" ? singleSteps.at(first.prefixIndex ?? -1) : undefined;
  if (first !== undefined && failedGroup !== undefined)
    return { group: failedGroup, state: lastState(graph, failedGroup), outcome: first, runs: 1 };
  if (outcome.kind === "crashed") return false;
  return outcomes.some(({ outcome: sequential }) => {
    if (sequential.kind === "crashed" || !isUnchanged(sequential.observed, outcome.observed)) return false;
    const responses = sequential.prefixResponses.slice(group.edges.length);
    return order.every((index, position) => isSameResponse(outcome.responses[index], responses[position]));
  });
};

const isSameResponse = (left: SystemResponse | undefined, right: SystemResponse | undefined): boolean =>
  left?.kind === "taken" && right?.kind === "taken" ? isSameAction(left, right) : left?.kind === right?.kind;

/**
 * Converts a sequential order to a path for `replay`. The path ends at the first disabled step that was not
 * rejected.
 */
export const toSequentialPath = (
  graph: StateGraph,
  violation: RaceViolation,
  order: readonly number[],
): TestPath => {
  const { start, steps } = violation.group;
  const edges = [...violation.group.edges];
  for (const index of order) {
    const step = steps[index] ?? -1;
    const [edge] = edgesOfStep(graph, lastState(graph, { start, edges }), step);
    if (edge !== undefined) edges.push(edge);
    else if (rejectionAt(violation, index) === null) return { start, edges, disabledStep: step };
  }
  return { start, edges, disabledStep: null };
};
