import { copyWith } from "../copyWith.ts";
import type { TraceEvent } from "../format/traceTypes.ts";
import { isIndeterminate } from "../ordering/times.ts";
import type { LocatedEvent, Trace } from "../format/trace.ts";
import { historyInvocationLine } from "./failedOperations.ts";

/** Returns the parameter names of an action. */
export type ParametersOf = (action: string) => readonly string[];

/**
 * Joins the invocation and the response of each operation, which are two lines with the same id, into one
 * event at the position of the response. An invocation without a response stays as an indeterminate
 * operation. A response with neither an action nor a state means that the operation had no effect, so it is
 * dropped.
 */
export const joinOperations = (input: Trace, parametersOf?: ParametersOf): Trace => {
  const trace = isFromRecorder(input) ? { ...input, events: input.events.map(moveStateToBefore) } : input;
  const pendingById = new Map<string, number>();
  /** For each response and each completed invocation, the index of the other. */
  const partners = new Int32Array(trace.events.length).fill(NO_PARTNER);
  trace.events.forEach(({ event }, index) => {
    const { id, ended } = event;
    if (id === undefined) return;
    const invocationIndex = ended === undefined ? undefined : pendingById.get(id);
    if (invocationIndex !== undefined) {
      partners[index] = invocationIndex;
      partners[invocationIndex] = index;
    }
    if (isIndeterminate(event)) pendingById.set(id, index);
    else pendingById.delete(id);
  });
  if (pendingById.size === 0 && partners.every((partner) => partner === NO_PARTNER)) return trace;
  const timedEvents = isFromRecorder(trace) ? withInferredTimes(trace.events) : trace.events;
  const events: LocatedEvent[] = [];
  timedEvents.forEach((located, index) => {
    const partner = partners[index] ?? NO_PARTNER;
    if (partner === NO_PARTNER) return void events.push(located);
    const invocation = partner < index ? timedEvents[partner] : undefined;
    if (invocation === undefined || !hasEffect(located.event)) return;
    const event = combineWithResponse(invocation.event, located.event, parametersOf);
    events.push(copyWith(located, { also: [invocation.line], isResponse: true, event }));
  });
  return { ...trace, events };
};

const NO_PARTNER = -1;

/** Returns the line of the invocation, if an event is at the response of an operation. */
export const invocationLineOf = (located: LocatedEvent): number | undefined =>
  located.isResponse === true ? located.also?.[0] : historyInvocationLine(located);

/**
 * Combines an invocation with its response. The response inherits omitted arguments from the invocation, if
 * its action accepts them, and omitted predicates if it has the same action. It also inherits the silent steps.
 */
const combineWithResponse = (
  { action, args = {}, began, where, silent }: TraceEvent,
  response: TraceEvent,
  parametersOf?: ParametersOf,
): TraceEvent => {
  const isAccepted = (name: string): boolean =>
    action === response.action ||
    (response.action !== undefined && parametersOf?.(response.action).includes(name) === true);
  const inheritedArgs = Object.entries(args).filter(([name]) => isAccepted(name));
  const inherited: { -readonly [Field in keyof TraceEvent]?: TraceEvent[Field] } = {};
  if (silent !== undefined) inherited.silent = response.silent ?? silent;
  if (where !== undefined && action === response.action) inherited.where = { ...where, ...response.where };
  if (began !== undefined) inherited.began = began;
  if (inheritedArgs.length > 0)
    inherited.args = Object.fromEntries(inheritedArgs.concat(Object.entries(response.args ?? {})));
  return copyWith(response, inherited);
};

/**
 * Returns whether an event is a read-only operation, which the recorder writes without an action. The state
 * that it observed must hold without any step being taken.
 */
export const isReadOnlyOperation = ({ ended, action, state }: TraceEvent): boolean =>
  ended !== undefined && action === undefined && state !== undefined;

const moveStateToBefore = (located: LocatedEvent): LocatedEvent => {
  if (!isReadOnlyOperation(located.event)) return located;
  const { state, ...event } = located.event;
  return { ...located, event: copyWith<TraceEvent>(event, { before: state }) };
};

const hasEffect = ({ action, state, before, where }: TraceEvent): boolean =>
  action !== undefined || state !== undefined || before !== undefined || where !== undefined;

/** Returns whether a trace was written by a tla-conformance recorder. */
export const isFromRecorder = ({ header }: Pick<Trace, "header">): boolean =>
  header.producer?.name === "tla-conformance/record";

/**
 * Infers timestamps for events without one. A recorder timestamps steps only after the first operation is
 * invoked, so a step without a timestamp happened after the preceding lines and before any later invocation.
 * `start` is a time before all others.
 */
export const withInferredTimes = (
  events: readonly LocatedEvent[],
  start = -Infinity,
): readonly LocatedEvent[] => {
  let latest = start;
  return events.map((located) => {
    const { event } = located;
    const time = event.ended ?? event.began ?? event.at;
    latest = Math.max(latest, time ?? latest);
    if (time !== undefined || latest === -Infinity) return located;
    return { ...located, hasInferredTime: true, event: { ...event, at: latest + EPSILON_MS } };
  });
};

/**
 * The offset of an inferred timestamp, in milliseconds. The recorder's timestamps are at least twice as far
 * apart.
 */
const EPSILON_MS = 0.0005;
