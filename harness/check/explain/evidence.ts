import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import type { TlaValue } from "../../spec/values/value.ts";
import type { DivergenceReason, IncompletePart } from "../checkReport.ts";
import type { ExpandedStep } from "../convert/composition.ts";
import type { StateShape } from "../matcher/requiredValue.ts";
import type { State } from "../search/states.ts";
import type { SpecStep } from "../search/steps.ts";
import type { Binding } from "./actionTargets.ts";

/** The values of the variables, and then those of the logged definitions. A value may be undefined, or too large. */
export type StateValues = readonly (TlaValue | undefined)[];

/** A false part of a formula, with the values that make it false. */
export interface FalsePart {
  readonly condition: Omit<Extract<DivergenceReason, { kind: "guard" }>, "kind" | "action" | "held">;
  /** Whether the formula in the source is true but must be false, like the condition of another branch. */
  readonly isNegated: boolean;
  /** Whether the formula is about a step, so that both states are relevant. */
  readonly isStepLevel: boolean;
  /** The number of conjuncts of the same instance that held before this one. */
  readonly held: number;
}

/** A domain in Next that is empty or does not contain the event's argument. */
export interface MissingArgument extends Pick<Binding, "symbol" | "parameter"> {
  readonly domain: FalsePart["condition"];
  readonly set: string;
  readonly isEmpty: boolean;
}

/** A property or a predicate that is false of a step. Its parts may be unknown. */
export interface FalseFormula {
  readonly name: string;
  readonly parts: readonly FalsePart[];
}

/** A step of the event's action with the event's arguments. */
export interface Successor extends Omit<SpecStep, "state"> {
  readonly before: StateValues;
  readonly after: StateValues;
  /** The numbers of the branches that the step takes (coveragePlan.ts), if they are known. */
  readonly branches?: readonly number[] | undefined;
  readonly violations: readonly FalseFormula[];
  /** The first predicate in the event's `where` that is false. */
  readonly falsePredicate?: FalseFormula | undefined;
}

/** What the evaluator has found out about an event that does not match. */
export interface Findings {
  readonly definitions: readonly string[];
  /** The states in which the search may try the event. `frontier` has those that differ in their values. */
  readonly states: readonly State[];
  readonly frontier: readonly StateValues[];
  /** Whether one more silent step than allowed would have reached new states. Also true if that is unknown. */
  readonly boundReached: boolean;
  readonly successors: readonly Successor[];
  /** If there is no successor: the false guards in each state, and why no instance has the event's arguments. */
  readonly guards: readonly (readonly FalsePart[])[];
  readonly missingArguments: readonly MissingArgument[];
  readonly otherInstances: readonly Readonly<Record<string, string>>[];
  /** If this is not set, the false guards belong to instances whose arguments are undefined. */
  readonly hasInstance: boolean;
  /** The initial states that violate properties. */
  readonly invalidInitialStates: readonly (Pick<SpecStep, "violated"> & { readonly state: StateValues })[];
  /** The steps of all actions, if they were requested. */
  readonly enabled: readonly Omit<SpecStep, "state">[];
  readonly incomplete: readonly IncompletePart[];
  /** Whether TLC could not evaluate the event's action. */
  readonly hasFailed: boolean;
}

/** All information about the first unmatched event of a trace. */
export interface DivergenceEvidence extends Findings {
  readonly traceEvent: ExpandedStep;
  readonly blockingProperties: readonly string[];
  readonly shape: StateShape;
  readonly spec: DeclaredSpec;
}

export const ALL_PARTS: readonly IncompletePart["what"][] = ["states", "guards", "successors", "enabled"];

/** Returns the findings for an event that the evaluator has not examined. */
export const noFindings = (reason: string): Findings => ({
  definitions: [],
  states: [],
  frontier: [],
  boundReached: true,
  successors: [],
  guards: [],
  missingArguments: [],
  otherInstances: [],
  hasInstance: false,
  invalidInitialStates: [],
  enabled: [],
  incomplete: ALL_PARTS.map((what) => ({ what, reason })),
  hasFailed: false,
});
