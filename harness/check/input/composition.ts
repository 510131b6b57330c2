import { saysSomething, type ItfValue } from "../../../traces/itf.ts";
import type { TraceEvent } from "../../../traces/schema.ts";
import { isOpen } from "../../../traces/times.ts";
import type { LocatedEvent, Trace } from "../../../traces/trace.ts";
import type { EventPart } from "../checkReport.ts";
import {
  NOTHING_DECLARED,
  occurrencesOf,
  type CompositionStep,
  type Declarations,
  type NextShape,
} from "../../spec/actionContext.ts";
import type { TlaValue } from "../../spec/value.ts";

/**
 * An event, or one step of a composed event. Line, file and `seq` are always those of the event; its logged state holds
 * after the last step.
 */
export interface ComposedEvent extends LocatedEvent {
  readonly part?: EventPart;
  /** Further steps of the same event follow. */
  readonly goesOn?: true;
  /** The step is optional; `afterSilent`: even after silent steps; `isLeftOut`: it does not happen. */
  readonly optional?: { readonly afterSilent: boolean; readonly isLeftOut?: boolean };
  /** The event is an operation without a response: either all of its steps happen, or none. */
  readonly indeterminate?: true;
  /** The event has logged the state before this step, so no silent step comes in between. */
  readonly isDirect?: true;
  /** Not a step: it only compares the state before the event, which logs this. */
  readonly checks?: Pick<TraceEvent, "action" | "args">;
}

/** In the place of an action of the spec: the state stays as it is. */
export const CHECK = "(state)";

/** An event that names no action of the spec gives the initial state. */
export const isInitialStep = (
  { event: { action } }: Pick<ComposedEvent, "event">,
  { shape }: { readonly shape: NextShape },
): boolean => action !== undefined && action !== CHECK && occurrencesOf(action, shape).length === 0;

/**
 * How often one step of an event may happen. Each time is a level of TLC's search, with the states of all earlier ones.
 */
export const MAX_TIMES = 100;

/** Expands composed events into their steps; all later code only sees actions of the spec. */
export const expandTrace = (
  trace: Trace,
  { compose }: Pick<Declarations, "compose"> = NOTHING_DECLARED,
): Omit<Trace, "events"> & { readonly events: readonly ComposedEvent[] } =>
  compose.size === 0 && trace.events.every(({ event }) => event.before === undefined && !isOpen(event))
    ? trace
    : { ...trace, events: trace.events.flatMap((located) => expandEvent(located, { compose })) };

/** The steps of one event: the event itself, unless it logs the state before it, or a composition has its name. */
export const expandEvent = (
  located: LocatedEvent,
  declared: Pick<Declarations, "compose"> = NOTHING_DECLARED,
): readonly ComposedEvent[] => {
  // Of a long trace each look at an event reads its line again.
  const { event, happened } = located;
  if (happened === false) {
    const optional = { afterSilent: true, isLeftOut: true };
    const nothing = { ...located, event: { ...event, before: undefined, state: undefined } };
    return stepsOf(nothing, nothing.event, declared).map((step) => ({ ...step, optional }));
  }
  const steps =
    event.before === undefined ? stepsOf(located, event, declared) : withCheck(located, event, declared);
  return isOpen(event) && happened === undefined
    ? steps.map((step) => ({ ...step, indeterminate: true }))
    : steps;
};

/** The first step compares the state that the event logs before it. */
const withCheck = (
  located: LocatedEvent,
  { before, ...event }: TraceEvent,
  declared: Pick<Declarations, "compose">,
): readonly ComposedEvent[] => {
  const { seq, action, args } = event;
  const check = { ...located, event: { seq, action: CHECK, state: before }, checks: { action, args } };
  const [first, ...others] = saysSomething(event) ? stepsOf({ ...located, event }, event, declared) : [];
  return first === undefined
    ? [check]
    : [{ ...check, goesOn: true }, { ...first, isDirect: true }, ...others];
};

const stepsOf = (
  located: LocatedEvent,
  event: TraceEvent,
  { compose }: Pick<Declarations, "compose">,
): readonly ComposedEvent[] => {
  const { action } = event;
  const steps = action === undefined ? undefined : compose.get(action);
  if (action === undefined || steps === undefined) return [located];
  const all = steps.flatMap((step, index) => {
    const { times } = step;
    const part = { event: action, step: index + 1, of: steps.length, ...(times && { times }) };
    const [least, most] = times ?? [1, 1];
    // Required steps come last, so that the logged state is compared with a step that did happen.
    return Array.from({ length: most }, (_, time) => ({ step, part, mustHappen: time >= most - least }));
  });
  const mayBeNothing = all.every(({ mustHappen }) => !mustHappen);
  const { args, state, ...rest } = event;
  return all.map(({ step, part, mustHappen }, index) => ({
    ...located,
    part,
    ...(index < all.length - 1 && { goesOn: true }),
    event: {
      ...rest,
      action: step.action,
      ...(args && { args: stepArgs(step, args) }),
      ...(state && index === all.length - 1 && { state }),
    },
    // Silent steps come before an event that may have no steps, otherwise before each step that happens.
    ...(!mustHappen && { optional: { afterSilent: mayBeNothing && index === 0 } }),
  }));
};

/** An argument that the event does not give stays open. */
const stepArgs = (
  { args: sources = {} }: CompositionStep,
  given: Readonly<Record<string, ItfValue>>,
): Readonly<Record<string, ItfValue>> =>
  Object.fromEntries(
    Object.entries(sources).flatMap(([parameter, source]) => {
      const value = Object.hasOwn(given, source) ? given[source] : undefined;
      return value === undefined ? [] : [[parameter, value] as const];
    }),
  );

/** The steps of each event, and the index of the first of them. */
export const groupSteps = (steps: readonly ComposedEvent[]) => {
  const groups: { readonly steps: [ComposedEvent, ...ComposedEvent[]]; readonly offset: number }[] = [];
  for (const [offset, step] of steps.entries())
    if (steps[offset - 1]?.goesOn === true) groups.at(-1)?.steps.push(step);
    else groups.push({ steps: [step], offset });
  return groups;
};

/** How many events of the trace end among these steps: each counts at its last step. */
export const countWhole = (events: readonly ComposedEvent[]): number =>
  events.filter(({ goesOn }) => goesOn !== true).length;

/** Each step of an event once, however often it may happen: the event logs it only once. */
export const eachStepOnce = (steps: readonly ComposedEvent[]): readonly ComposedEvent[] =>
  steps.filter(({ goesOn, part }, index) => goesOn !== true || part?.step !== steps[index + 1]?.part?.step);

/** Arguments that events of a declared name may give; undefined if the name is not a composition. */
export const composedArguments = (
  action: string,
  { compose }: Pick<Declarations, "compose">,
): readonly string[] | undefined => {
  const steps = compose.get(action);
  return steps && [...new Set(steps.flatMap(({ args = {} }) => Object.values(args)))];
};

/** A piece of a trace that one TLC run follows; a whole trace is one, too. */
export interface Segment extends Trace {
  readonly events: readonly ComposedEvent[];
  /**
   * The piece begins in one of these states, which match everything before; values are in the order of the spec's
   * variables. Absent: the spec's initial states.
   */
  readonly start?: readonly (readonly TlaValue[])[];
  /** The trace continues after the piece: all states at its end are needed. */
  readonly more?: boolean;
}
