import { memoize } from "../../common/collections.ts";
import { isSameAction, matchesPerformed, matchesState, projectionDifferences } from "../compare.ts";
import type { ReplayDriver, SystemResponse } from "../driver.ts";
import {
  edgesFrom,
  atEdge,
  createLabel,
  internalChoiceArgs,
  isExplored,
  labelOf,
  stepNumber,
  withoutChosenArgs,
  type GraphLabel,
  type StateGraph,
} from "../graph/stateGraph.ts";
import type { CompletedOutcome } from "./race.ts";

/** Steps that start concurrently in a state of the graph, numbered as for `labelOf`. */
export interface ConcurrentGroup {
  readonly state: number;
  readonly steps: readonly number[];
}

/** The driver's declarations of which disabled steps are harmless, and of which outcomes it picks itself. */
export type Exemptions = Pick<ReplayDriver<never>, "ignores" | "exempt" | "chooses">;

/** The internal choices that the driver received with each step, by its number. */
type RequestedChoices = ReadonlyMap<number, GraphLabel["args"]>;

/** Whether an outcome is linearizable. The result is inconclusive if the target of a step is unknown. */
type LinearizationResult = "linearizable" | "inconclusive" | "notLinearizable";

/**
 * One sequential execution of a group in the spec, in which a step that is disabled at its turn is rejected.
 */
export interface Linearization {
  /** The order of the steps, as indices into the group. */
  readonly order: readonly number[];
  readonly refused: readonly number[];
  readonly state: number;
}

/** Creates a linearizability checker for groups of concurrent steps against a state graph. */
export const createLinearizabilityChecker = (
  graph: StateGraph,
  exemptions: Exemptions,
  choices: RequestedChoices = new Map(),
) => {
  const successors = createSuccessorFunction(graph, exemptions, choices);
  /** Returns the states that can be reached by taking the steps in order with the given responses. */
  const statesAfter = (
    from: readonly number[],
    steps: readonly number[],
    responses: readonly SystemResponse[],
  ) => {
    let states = from;
    let isUnknown = false;
    for (const [index, step] of steps.entries()) {
      const response = responses[index];
      if (response === undefined) throw new Error("a step has no response");
      const targets = states.map((state) => successors(state, step, response));
      // After a step with an unknown target, any state is possible.
      if (targets.includes(null)) isUnknown = true;
      states = [...new Set(targets.flatMap((target) => target ?? []))];
    }
    return { states, isUnknown };
  };
  /** Checks whether some order of the steps leads from one of the given states to the observed state. */
  const checkLinearizable = (
    from: readonly number[],
    steps: readonly number[],
    { responses, observed }: Pick<CompletedOutcome, "responses" | "observed">,
  ): LinearizationResult => {
    let isUnknown = false;
    for (const order of permutations(steps.length)) {
      const inOrder = <T>(items: readonly T[]): readonly T[] => order.flatMap((index) => items[index] ?? []);
      const end = statesAfter(from, inOrder(steps), inOrder(responses));
      if (end.states.some((state) => matchesState(graph.stateOf(state), observed))) return "linearizable";
      isUnknown ||= end.isUnknown;
    }
    return isUnknown ? "inconclusive" : "notLinearizable";
  };
  return { statesAfter, checkLinearizable };
};

/**
 * Creates a function that returns the successors of a step with a given response, or null if they are
 * unknown.
 */
export const createSuccessorFunction =
  (graph: StateGraph, exemptions: Exemptions, choices: RequestedChoices) =>
  (state: number, step: number, response: SystemResponse): readonly number[] | null => {
    if (!isExplored(graph, state) || (response.kind === "taken" && response.deviation !== undefined))
      return null;
    const requested = labelOf(graph, step);
    const isRequested = response.kind === "refused" || isSameAction(requested, response);
    const wasPerformed = (number: number): boolean =>
      isRequested ? number === step : matchesPerformed(labelOf(graph, number), response);
    const edges = [...edgesFrom(graph, state)].filter((edge) => wasPerformed(stepNumber(graph, edge)));
    const performed = isRequested ? requested : response;
    const labelText = withoutChosenArgs(requested).text;
    const leavesGraph = graph
      .cutLabels(state)
      .some((label) => (isRequested ? labelOf(graph, label).text === labelText : wasPerformed(label)));
    if (leavesGraph) return null;
    if (response.kind === "refused") {
      // A concurrent step may have made the requested choices impossible, while others remain possible.
      const required = exemptions.chooses?.has(requested.action) === true ? undefined : choices.get(step);
      return edges.some((edge) => required === undefined || hasChoices(graph, edge, required)) ? [] : [state];
    }
    if (edges.length > 0) return edges.map((edge) => atEdge(graph.to, edge));
    // An implementation may ignore input that it cannot use.
    if (requested.chosen !== undefined || exemptions.ignores?.(performed.action, performed.args) === true)
      return [state];
    return (exemptions.exempt?.(performed.action, performed.args, graph.stateOf(state)) ?? null) === null
      ? []
      : null;
  };

const hasChoices = (graph: StateGraph, edge: number, choices: GraphLabel["args"]): boolean => {
  const made = Object.entries(internalChoiceArgs(graph, edge)).filter(([name]) => name in choices);
  return createLabel("", Object.fromEntries(made)).text === createLabel("", choices).text;
};

/** Returns the spec's results for every order of the steps. */
export const allLinearizations = (
  graph: StateGraph,
  { state, steps }: ConcurrentGroup,
): readonly Linearization[] =>
  permutations(steps.length).flatMap((order) => {
    let executions: readonly Omit<Linearization, "order">[] = [{ state, refused: [] }];
    for (const index of order)
      executions = executions.flatMap(({ state: from, refused }) => {
        const edges = edgesOfStep(graph, from, steps[index] ?? -1);
        return edges.length === 0
          ? [{ state: from, refused: [...refused, index] }]
          : edges.map((edge) => ({ state: atEdge(graph.to, edge), refused }));
      });
    return executions.map((execution) => ({ order, ...execution }));
  });

/**
 * Sorts orders by their distance from an outcome: the number of mismatched rejections plus differing leaves.
 */
export const sortByDistance = (
  graph: StateGraph,
  orders: readonly Linearization[],
  { responses, observed }: Pick<CompletedOutcome, "responses" | "observed">,
): readonly Linearization[] => {
  const distanceOf = ({ refused, state }: Linearization): number =>
    responses.filter(({ kind }, index) => (kind === "refused") !== refused.includes(index)).length +
    projectionDifferences(graph.stateOf(state), observed).length;
  return orders
    .map((order) => ({ order, distance: distanceOf(order) }))
    .sort((left, right) => left.distance - right.distance)
    .map(({ order }) => order);
};

/** Returns all permutations of the numbers from 0 to `count - 1`. */
export const permutations = memoize((count: number): readonly (readonly number[])[] => {
  if (count === 0) return [[]];
  const positions = [...Array(count).keys()];
  return permutations(count - 1).flatMap((order) =>
    positions.map((index) => order.toSpliced(index, 0, count - 1)),
  );
});

/** Returns the outgoing edges of a state that take the given step. */
export const edgesOfStep = (graph: StateGraph, state: number, step: number): readonly number[] =>
  [...edgesFrom(graph, state)].filter((edge) => stepNumber(graph, edge) === step);

/** Returns the steps that are enabled in a state. */
export const enabledSteps = (graph: StateGraph, state: number): readonly number[] => [
  ...new Set([...edgesFrom(graph, state)].map((edge) => stepNumber(graph, edge))),
];
