import type { ActionArgument } from "../../spec/actions/actionContext.ts";
import type { EvaluationError } from "../../spec/generate/evaluationError.ts";
import type { TlaValue } from "../../spec/values/value.ts";
import { changedVariables } from "../compare.ts";
import type { SpecState } from "../driver.ts";
import type { GraphLabel } from "../graph/stateGraph.ts";

/** An action with values for its arguments. */
export interface Step {
  /** Identifies the step, regardless of its disjunct and its internal choices. */
  readonly key: string;
  /** The number of the model's label, which has only the constant arguments. */
  readonly label: number;
  /** The step as reports name it. */
  readonly named: GraphLabel;
  /** The parameters of the action. A constant one is an input, even if it has too many values to be in a label. */
  readonly parameters: readonly Pick<ActionArgument, "parameter" | "constant">[];
  /** The step as the driver receives it, including the action's internal choices. */
  readonly requested: GraphLabel;
}

/** A choice from a set that is too large to list, of which a simulation tries only some values. */
export interface SampledChoice {
  /** Null for a choice of the initial predicate. */
  readonly action: string | null;
  /** The name of the bound symbol, or of the variable in `x' \in S`. */
  readonly symbol: string;
  /** The source text of the set, and its location. */
  readonly set: string;
  readonly module: string;
  readonly line: number;
  readonly column: number;
}

export interface BehaviourState {
  readonly values: SpecState;
  readonly fingerprint: number;
  /** The names of the invariants that are false, and in an initial state, of the properties that it violates. */
  readonly violated: readonly string[];
  /** The known transitions, including those that leave the constraints. A behaviour takes one of them. */
  readonly outgoing: readonly Transition[];
  /** Whether `outgoing` is complete, so that all other steps are disabled, except for the actions in `sampled`. */
  readonly isExpanded: boolean;
  /** The choices of which only some values were tried here. A missing step of their actions may be enabled. */
  readonly sampled: readonly SampledChoice[];
  /** The sampled values of the step that led here, or of Init. Absent until the behaviour has made a sampled choice. */
  readonly samples?: readonly TlaValue[] | undefined;
}

export interface Transition {
  readonly step: Step;
  readonly target: BehaviourState;
  /** The branches of the action that the step takes, as numbered by `planCoverage`. */
  readonly branches: readonly number[];
  /** Whether the transition violates the constraints. This is only computed for an open action. */
  readonly isOutside?: boolean;
  /** The properties that the step or its target violates. This is only computed if an implementation may take it. */
  readonly violated: readonly string[];
  /** If the behaviour follows a list of steps: how many of them are used up after this transition. */
  readonly progress?: number;
}

/**
 * Why a behaviour is not longer: it has the requested length, the spec enables no step, no sampled value
 * enables a step, every step that was found leaves the constraints, TLC cannot evaluate the spec, the driver cannot
 * load the state after a known deviation, the implementation differs from the spec, or the test was stopped.
 */
export type BehaviourEnd =
  "complete" | "terminal" | "sampling" | "constraint" | "error" | "deviation" | "failure" | "stopped";

/** A finite behaviour of the spec, or a part of one. */
export interface Behaviour {
  readonly start: BehaviourState;
  readonly transitions: readonly Transition[];
  readonly end: BehaviourEnd;
  /** The first error in evaluating an action in one of the states. The other actions are unaffected. */
  readonly error?: EvaluationError;
}

/** Returns the state after a number of steps, or after all of them. */
export const stateAt = ({ start, transitions }: Behaviour, position = transitions.length): BehaviourState =>
  transitions[position - 1]?.target ?? start;

export const statesOf = ({ start, transitions }: Behaviour): readonly BehaviourState[] => [
  start,
  ...transitions.map(({ target }) => target),
];

export const prefixOf = (
  behaviour: Behaviour,
  length: number,
  end: BehaviourEnd = "complete",
): Behaviour => ({
  ...behaviour,
  transitions: behaviour.transitions.slice(0, length),
  end,
});

/** Appends a part that starts in the last state, and that has its own description of that state. */
export const append = (prefix: Behaviour, part: Behaviour): Behaviour => {
  const last = prefix.transitions.at(-1);
  if (last === undefined) return part;
  return {
    start: prefix.start,
    transitions: prefix.transitions.with(-1, { ...last, target: part.start }).concat(part.transitions),
    end: part.end,
    error: prefix.error ?? part.error,
  };
};

/** A step for the generator to take. Without an action, any step with exactly these changes will do. */
export interface RequestedStep extends Partial<Pick<GraphLabel, "action" | "args">> {
  /** The new values of the variables that change. They select among the outcomes of the action. */
  readonly changes: SpecState;
  /** The values that the step's sampled choices had when it was generated. */
  readonly samples?: readonly TlaValue[] | undefined;
  /** Further values for sampled choices to try. The default is `likelySamples` of the arguments. */
  readonly suggested?: readonly TlaValue[];
}

export interface TakenStep extends RequestedStep {
  readonly action: string;
  readonly args: GraphLabel["args"];
  /** The fingerprint of the state in which the step starts. */
  readonly source: number;
}

/** Returns the steps of a behaviour. */
export const requestedSteps = (behaviour: Behaviour): readonly TakenStep[] =>
  behaviour.transitions.map(({ step: { requested }, target }, position) => {
    const before = stateAt(behaviour, position);
    const changes = changedVariables(before.values, target.values);
    const { action, args } = requested;
    return { action, args, changes, samples: target.samples, source: before.fingerprint };
  });
