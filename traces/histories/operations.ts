import type { TraceEvent } from "../format/traceTypes.ts";
import { exactTimesOf } from "../ordering/exactTimes.ts";
import { isIndeterminate } from "../ordering/times.ts";
import type { LocatedEvent, Trace } from "../format/trace.ts";
import { EventTable, forEachEvent, type ListedTrace } from "../table/eventTable.ts";
import { historyInvocationLine } from "./failedOperations.ts";

/** Returns the parameter names of an action. */
export type ParametersOf = (action: string) => readonly string[];

type Mutable<Fields> = { -readonly [Field in keyof Fields]: Fields[Field] };

/** An event that belongs to one merge. Its passes change the event in place, and the merged run keeps it. */
export interface Draft extends Mutable<LocatedEvent> {
  event: Mutable<TraceEvent>;
}

export interface DraftTrace extends Trace {
  readonly events: readonly Draft[];
  /** Whether any line carries the digits of its times, including the lines that have given no event. */
  readonly hasExactTimes: boolean;
}

/**
 * Joins the invocation and the response of each operation, which are two lines with the same id, into one
 * event at the position of the response. An invocation without a response stays as an indeterminate
 * operation. A response with neither an action nor a state means that the operation had no effect, so it is
 * dropped. With `inheritsNode`, a response without a node gets that of its invocation, whose clock it shares.
 * Of the lines of a table, only the result and the pending invocations exist as objects at a time.
 */
export const joinOperations = (
  trace: ListedTrace,
  parametersOf?: ParametersOf,
  inheritsNode = false,
): DraftTrace => {
  const isRecorded = isFromRecorder(trace);
  const needsCopies = !(trace.events instanceof EventTable);
  /** A completed invocation leaves a hole. */
  const drafts: (Draft | undefined)[] = [];
  const pendingById = new Map<string, number>();
  const times = new InferredTimes();
  const seen = { responses: false, exactTimes: false };
  forEachEvent(trace.events, (located) => {
    const draft = needsCopies ? copyOf(located) : (located as Draft);
    if (isRecorded && isReadOnlyOperation(draft.event)) draft.event = withStateAsBefore(draft.event);
    if (isRecorded) times.add(draft);
    const { event } = draft;
    const { id } = event;
    seen.exactTimes ||= exactTimesOf(event) !== undefined;
    if (id === undefined) return void drafts.push(draft);
    if (isIndeterminate(event)) return void pendingById.set(id, drafts.push(draft) - 1);
    const position = event.ended === undefined ? undefined : pendingById.get(id);
    pendingById.delete(id);
    if (position === undefined) return void drafts.push(draft);
    const invocation = drafts[position] as Draft;
    drafts[position] = undefined;
    seen.responses = true;
    if (!hasEffect(event)) return;
    draft.also = [invocation.line];
    draft.isResponse = true;
    if (inheritsNode && invocation.event.node !== undefined) event.node ??= invocation.event.node;
    inherit(event, invocation.event, parametersOf);
    drafts.push(draft);
  });
  if (seen.responses || pendingById.size > 0) times.apply();
  return { ...trace, events: drafts.filter((draft) => draft !== undefined), hasExactTimes: seen.exactTimes };
};

/** See copyWith.ts for why this is no spread. */
const copyOf = (located: LocatedEvent): Draft => {
  const draft: Draft = Object.assign({}, located);
  draft.event = Object.assign({}, located.event);
  return draft;
};

/** Returns the line of the invocation, if an event is at the response of an operation. */
export const invocationLineOf = (located: LocatedEvent): number | undefined =>
  located.isResponse === true ? located.also?.[0] : historyInvocationLine(located);

/**
 * Adds the fields of an invocation to its response. The response inherits omitted arguments from the invocation, if
 * its action accepts them, and omitted predicates if it has the same action. It also inherits the silent steps.
 */
const inherit = (
  response: Draft["event"],
  { action, args, began, where, silent }: TraceEvent,
  parametersOf?: ParametersOf,
): void => {
  const isSameAction = action === response.action;
  if (silent !== undefined) response.silent ??= silent;
  if (where !== undefined && isSameAction) response.where = { ...where, ...response.where };
  if (began !== undefined) response.began = began;
  const accepted =
    isSameAction || args === undefined ? args : acceptedBy(response.action, args, parametersOf);
  if (accepted === undefined || isEmpty(accepted)) return;
  response.args = response.args === undefined ? accepted : { ...accepted, ...response.args };
};

type Args = NonNullable<TraceEvent["args"]>;

const acceptedBy = (action: string | undefined, args: Args, parametersOf?: ParametersOf): Args => {
  const parameters = action === undefined ? undefined : parametersOf?.(action);
  for (const name in args)
    if (parameters?.includes(name) !== true)
      return Object.fromEntries(Object.entries(args).filter(([other]) => parameters?.includes(other)));
  return args;
};

const isEmpty = (args: Args): boolean => {
  for (const _ in args) return false;
  return true;
};

/**
 * Returns whether an event is a read-only operation, which the recorder writes without an action. The state
 * that it observed must hold without any step being taken.
 */
export const isReadOnlyOperation = ({ ended, action, state }: TraceEvent): boolean =>
  ended !== undefined && action === undefined && state !== undefined;

const withStateAsBefore = ({ state, ...event }: TraceEvent): TraceEvent =>
  Object.assign({}, event, { before: state });

const hasEffect = ({ action, state, before, where }: TraceEvent): boolean =>
  action !== undefined || state !== undefined || before !== undefined || where !== undefined;

/** Returns whether a trace was written by a tla-conformance recorder. */
export const isFromRecorder = ({ header }: Pick<Trace, "header">): boolean =>
  header.producer?.name === "tla-conformance/record";

/**
 * Infers timestamps for events without one. A recorder timestamps steps only after the first operation is
 * invoked, so a step without a timestamp happened after the preceding lines and before any later invocation.
 */
export class InferredTimes {
  #latest: number;
  readonly #drafts: Draft[] = [];
  readonly #times: number[] = [];

  /** `start` is a time before all others. */
  constructor(start = -Infinity) {
    this.#latest = start;
  }

  /** Takes each line in turn. */
  add(draft: Draft): void {
    const { event } = draft;
    const time = event.ended ?? event.began ?? event.at;
    if (time !== undefined) this.#latest = Math.max(this.#latest, time);
    else if (this.#latest > -Infinity) {
      this.#drafts.push(draft);
      this.#times.push(this.#latest + EPSILON_MS);
    }
  }

  apply(): void {
    this.#drafts.forEach((draft, index) => {
      draft.hasInferredTime = true;
      draft.event.at = this.#times[index];
    });
  }
}

/**
 * The offset of an inferred timestamp, in milliseconds. The recorder's timestamps are at least twice as far
 * apart.
 */
const EPSILON_MS = 0.0005;
