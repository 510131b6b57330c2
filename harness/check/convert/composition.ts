import { constrainsSpec, type ItfValue } from "../../../traces/format/itf.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { isIndeterminate } from "../../../traces/ordering/times.ts";
import type { LocatedEvent, LogTime, Trace } from "../../../traces/format/trace.ts";
import type { EventPart } from "../checkReport.ts";
import { occurrencesOf, type NextShape } from "../../spec/actions/actionContext.ts";
import { NO_DECLARATIONS, type CompositionStep, type Declarations } from "../../spec/load/declarations.ts";
import { signatureOf } from "../../spec/actions/specSignature.ts";
import type { TlaValue } from "../../spec/values/value.ts";
import { toModuleEvent, type AuthoredSpec } from "./authoredForms.ts";

/**
 * An event, or one step of a composed event. The line, file and `seq` are always those of the event, and the
 * event's logged state holds after its last step.
 */
export interface ExpandedStep extends LocatedEvent {
  /** The position of this step within its composed event. */
  readonly part?: EventPart;
  /** Set if more steps of the same event follow. */
  readonly hasNextStep?: true;
  /**
   * Set if the step is optional. It may normally be skipped only before any silent step is taken;
   * `maySkipAfterSilentSteps` lifts that restriction. `isAlwaysSkipped` marks the steps of an indeterminate
   * operation that did not take effect.
   */
  readonly optional?: { readonly maySkipAfterSilentSteps: boolean; readonly isAlwaysSkipped?: boolean };
  /** Set if the event is an indeterminate operation: either all of its steps happen, or none. */
  readonly indeterminate?: true;
  /** The silent steps that may precede this step, in place of the silent actions of the config file. */
  readonly silentRules?: readonly SilentRule[] | undefined;
  /** Set if no silent step may precede this step, usually because the event logs the state before it. */
  readonly followsStateCheck?: true;
  /**
   * Set on a pseudo-step that only checks the state logged before an event. Holds that event.
   */
  readonly checkedEvent?: TraceEvent;
}

export type SilentRule = NonNullable<TraceEvent["silent"]>[number];

/** The action name of a pseudo-step that checks the state without changing it. */
export const STATE_CHECK = "(state)";

/**
 * Returns whether an event sets the initial state, which is the case if its name is not an action of the
 * spec.
 */
export const isInitialStep = (
  { event: { action } }: Pick<ExpandedStep, "event">,
  { shape }: { readonly shape: NextShape },
): boolean => action !== undefined && action !== STATE_CHECK && occurrencesOf(action, shape).length === 0;

/** Returns whether a step is a whole event that only asserts the current state. */
export const isStateAssertion = ({ checkedEvent, hasNextStep }: ExpandedStep): boolean =>
  checkedEvent !== undefined && hasNextStep !== true;

/**
 * The maximum number of repetitions of one step of a composed event. Each repetition adds a level to TLC's
 * search that includes the states of all earlier repetitions.
 */
export const MAX_REPETITIONS = 100;

/** Expands composed events into their steps, so that later stages see only actions of the spec. */
export const expandTrace = (
  trace: Trace,
  spec: AuthoredSpec,
): Omit<Trace, "events"> & { readonly events: readonly ExpandedStep[] } =>
  spec.declarations.compose.size === 0 &&
  signatureOf(spec) === null &&
  trace.events.every(
    ({ event, isOptional }) =>
      (event.before ?? event.silent ?? isOptional) === undefined && !isIndeterminate(event),
  )
    ? trace
    : { ...trace, events: trace.events.flatMap((located) => expandEvent(located, spec)) };

/** Returns the steps of an event, with the names and values of the module. No event reaches TLC in another way. */
export const expandEvent = (located: LocatedEvent, spec: AuthoredSpec): readonly ExpandedStep[] =>
  stepsAsLogged(toModuleEvent(located, spec), spec.declarations);

/** An event is a single step unless it is composed or logs the state before it. */
export const stepsAsLogged = (
  located: LocatedEvent,
  declarations: Pick<Declarations, "compose"> = NO_DECLARATIONS,
): readonly ExpandedStep[] => {
  const { event, tookEffect } = located;
  if (tookEffect === false) {
    const optional = { maySkipAfterSilentSteps: true, isAlwaysSkipped: true };
    const stateless = {
      ...located,
      event: { ...event, before: undefined, state: undefined, where: undefined },
    };
    return expandComposition(stateless, stateless.event, declarations).map((step) => ({ ...step, optional }));
  }
  const steps = stepsWithSilentRules(located, event, declarations);
  return (isIndeterminate(event) || located.isOptional === true) && tookEffect === undefined
    ? steps.map((step) => ({ ...step, indeterminate: true }))
    : steps;
};

/**
 * An event's own silent steps happen between two pseudo-steps. They are therefore part of the event, like the steps
 * of a composition, and every state that they reach is a candidate for explaining why the action is not enabled.
 */
const stepsWithSilentRules = (
  located: LocatedEvent,
  event: TraceEvent,
  declarations: Pick<Declarations, "compose">,
): readonly ExpandedStep[] => {
  const silentRules = event.silent?.filter(({ times: [, max] }) => max > 0);
  const expand = event.before === undefined && !silentRules?.length ? expandComposition : stepsWithStateCheck;
  const steps = expand(located, event, declarations);
  const [first] = steps;
  if (silentRules === undefined || first === undefined) return steps;
  if (silentRules.length === 0) return steps.with(0, { ...first, followsStateCheck: true });
  const opening = { ...first, event: { seq: event.seq, action: STATE_CHECK } };
  return [
    { ...opening, hasNextStep: true, followsStateCheck: true },
    ...steps.with(0, { ...first, silentRules }),
  ];
};

/** Returns an event that matches each step of a rule. */
export const eventOfRule = ({ action, args, state, where }: SilentRule): TraceEvent => ({
  seq: 0,
  action,
  args,
  state,
  where,
});

/** Returns the event's steps, preceded by a pseudo-step that checks its `before` state. */
const stepsWithStateCheck = (
  located: LocatedEvent,
  { before, ...event }: TraceEvent,
  declarations: Pick<Declarations, "compose">,
): readonly ExpandedStep[] => {
  const { seq } = event;
  const check: ExpandedStep = {
    ...located,
    event: { seq, action: STATE_CHECK, state: before },
    checkedEvent: { ...event, before },
  };
  const [first, ...rest] = constrainsSpec(event)
    ? expandComposition({ ...located, event }, event, declarations)
    : [];
  return first === undefined
    ? [check]
    : [{ ...check, hasNextStep: true }, { ...first, followsStateCheck: true }, ...rest];
};

const expandComposition = (
  located: LocatedEvent,
  event: TraceEvent,
  { compose }: Pick<Declarations, "compose">,
): readonly ExpandedStep[] => {
  const { action } = event;
  const steps = action === undefined ? undefined : compose.get(action);
  if (action === undefined || steps === undefined) return [located];
  const repetitions = steps.flatMap((step, index) => {
    const { times } = step;
    const part = { event: action, step: index + 1, of: steps.length, ...(times && { times }) };
    const [min, max] = times ?? [1, 1];
    // Required repetitions come last, so that the logged state is compared after a step that did happen.
    return Array.from({ length: max }, (_, repetition) => ({
      step,
      part,
      isRequired: repetition >= max - min,
    }));
  });
  const isAllOptional = repetitions.every(({ isRequired }) => !isRequired);
  const { args, state, ...rest } = event;
  return repetitions.map(({ step, part, isRequired }, index): ExpandedStep => ({
    ...located,
    part,
    ...(index < repetitions.length - 1 && { hasNextStep: true }),
    event: {
      ...rest,
      action: step.action,
      ...(args && { args: stepArgs(step, args) }),
      ...(state && index === repetitions.length - 1 && { state }),
    },
    // If all steps are optional, silent steps come before the whole event. Otherwise they come before each
    // step taken.
    ...(!isRequired && { optional: { maySkipAfterSilentSteps: isAllOptional && index === 0 } }),
  }));
};

/**
 * Maps the event's arguments to a step's parameters. A parameter without a logged argument stays
 * unconstrained.
 */
const stepArgs = (
  { args: argumentMapping = {} }: CompositionStep,
  eventArgs: Readonly<Record<string, ItfValue>>,
): Readonly<Record<string, ItfValue>> =>
  Object.fromEntries(
    Object.entries(argumentMapping).flatMap(([parameter, argumentName]) => {
      const value = Object.hasOwn(eventArgs, argumentName) ? eventArgs[argumentName] : undefined;
      return value === undefined ? [] : [[parameter, value] as const];
    }),
  );

/** Groups steps by event. Each group has the index of its first step. */
export const groupSteps = (steps: readonly ExpandedStep[]) => {
  const groups: { readonly steps: [ExpandedStep, ...ExpandedStep[]]; readonly offset: number }[] = [];
  for (const [offset, step] of steps.entries())
    if (steps[offset - 1]?.hasNextStep === true) groups.at(-1)?.steps.push(step);
    else groups.push({ steps: [step], offset });
  return groups;
};

/** Counts the events whose last step is among these steps. */
export const countCompleteEvents = (events: readonly ExpandedStep[]): number =>
  events.filter(({ hasNextStep }) => hasNextStep !== true).length;

/** Removes the repetitions of each step, because the event logs the step only once. */
export const withoutRepetitions = (steps: readonly ExpandedStep[]): readonly ExpandedStep[] =>
  steps.filter(
    ({ hasNextStep, part }, index) => hasNextStep !== true || part?.step !== steps[index + 1]?.part?.step,
  );

/**
 * Returns the argument names that a composed event accepts, or undefined if the name is not a composition.
 */
export const composedArguments = (
  action: string,
  { compose }: Pick<Declarations, "compose">,
): readonly string[] | undefined => {
  const steps = compose.get(action);
  return steps && [...new Set(steps.flatMap(({ args = {} }) => Object.values(args)))];
};

/** A contiguous part of a trace, possibly all of it, that is validated in one TLC run. */
export interface Segment extends Trace {
  readonly events: readonly ExpandedStep[];
  /**
   * The states that match the trace up to this segment, each with its values in the spec's variable order. If
   * absent, the segment starts in the spec's initial states.
   */
  readonly start?: readonly (readonly TlaValue[])[];
  /**
   * Whether the trace continues after this segment, in which case all of the segment's end states are needed.
   */
  readonly hasNextSegment?: boolean;
  /** Whether the first event must also be tried as a step from every initial state (see `mayOmitInitialStates`). */
  readonly needsAllInitialStates?: boolean;
  /** Whether nothing happens after the last segment of the trace. */
  readonly isComplete?: boolean;
  /** The time until which no logged step follows the last segment of the trace. */
  readonly endTime?: LogTime;
}

export const isSingleProcess = ({ order }: Pick<Segment, "order">): boolean =>
  (order?.processes.length ?? 1) < 2;
