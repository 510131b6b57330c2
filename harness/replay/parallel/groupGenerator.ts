import { sameValue } from "../../spec/values/value.ts";
import {
  allSteps,
  edgesFrom,
  atEdge,
  isExplored,
  stepNumber,
  type SearchTree,
  type StateGraph,
} from "../graph/stateGraph.ts";
import { enabledSteps, type ConcurrentGroup } from "./linearizations.ts";

/**
 * Creates a generator of random groups of concurrent steps, biased toward steps that conflict. The generator
 * returns null if the graph has no steps.
 */
export const createGroupGenerator = (
  graph: StateGraph,
  { order }: Pick<SearchTree, "order">,
  random: () => number,
): (() => ConcurrentGroup | null) => {
  const states = order.filter((state) => isExplored(graph, state) && edgesFrom(graph, state).length > 0);
  // A step with state-dependent arguments can be requested only in a state that contains them.
  const steps = allSteps(graph);
  const isConstant = (step: number): boolean => steps[step]?.chosen === undefined;
  const constantSteps = [...steps.keys()].filter(isConstant);
  const pick = <T>(items: ArrayLike<T>): T | undefined => items[Math.floor(random() * items.length)];
  const pickPartner = (state: number, edge: number): number => {
    const roll = random();
    const firstStep = stepNumber(graph, edge);
    if (roll < P_SAME) return firstStep;
    const outgoing = edgesFrom(graph, state);
    if (roll < P_SAME + P_CONFLICTING) {
      for (let tries = 0; tries < MAX_TRIES; tries += 1) {
        const candidate = pick(outgoing) ?? edge;
        if (stepNumber(graph, candidate) !== firstStep && areConflicting(graph, edge, candidate))
          return stepNumber(graph, candidate);
      }
      return firstStep;
    }
    // Pick a step that is enabled after the first one, or else any step, which may be disabled.
    const nextEdge = pick(edgesFrom(graph, atEdge(graph.to, edge)));
    const next = nextEdge === undefined ? undefined : stepNumber(graph, nextEdge);
    return roll < P_SAME + P_CONFLICTING + P_SUCCESSOR && next !== undefined && isConstant(next)
      ? next
      : (pick(constantSteps) ?? firstStep);
  };
  return () => {
    // Prefer shallow states, which take fewer steps to reach.
    const state = states[Math.floor(random() ** 2 * states.length)];
    const edge = state === undefined ? undefined : pick(edgesFrom(graph, state));
    if (state === undefined || edge === undefined) return null;
    const group = [stepNumber(graph, edge), pickPartner(state, edge)];
    if (random() < P_THIRD_STEP) group.push(pickPartner(state, edge));
    return { state, steps: group.toSorted((left, right) => left - right) };
  };
};

/**
 * The probabilities of picking the same step, a conflicting step, or a successor step. The rest is for any
 * step.
 */
const [P_SAME, P_CONFLICTING, P_SUCCESSOR] = [0.3, 0.5, 0.12];
const P_THIRD_STEP = 0.25;
const MAX_TRIES = 8;

/** Returns whether two edges from the same state change a common variable, or one disables the other. */
const areConflicting = (graph: StateGraph, left: number, right: number): boolean => {
  const before = graph.stateOf(atEdge(graph.from, left));
  const [afterLeft, afterRight] = [left, right].map((edge) => graph.stateOf(atEdge(graph.to, edge)));
  for (const [name, value] of before) {
    const [first, second] = [afterLeft?.get(name), afterRight?.get(name)];
    if (first && second && !sameValue(value, first) && !sameValue(value, second)) return true;
  }
  return disables(graph, left, right) || disables(graph, right, left);
};

const disables = (graph: StateGraph, first: number, second: number): boolean =>
  !enabledSteps(graph, atEdge(graph.to, first)).includes(stepNumber(graph, second));
