import type { TraceEvent } from "../format/traceTypes.ts";
import { isIndeterminate } from "../ordering/times.ts";
import type { LocatedEvent, Trace } from "../format/trace.ts";
import { historyInvocationLine } from "./failedOperations.ts";

/** Returns the parameter names of an action. */
export type ParametersOf = (action: string) => readonly string[];

type Mutable<Fields> = { -readonly [Field in keyof Fields]: Fields[Field] };

/** The only copy that a merge makes of an event. Its passes change the copy in place, and the merged run keeps it. */
export interface Draft extends Mutable<LocatedEvent> {
  event: Mutable<TraceEvent>;
}

export interface DraftTrace extends Trace {
  readonly events: readonly Draft[];
}

/**
 * Joins the invocation and the response of each operation, which are two lines with the same id, into one
 * event at the position of the response. An invocation without a response stays as an indeterminate
 * operation. A response with neither an action nor a state means that the operation had no effect, so it is
 * dropped. With `inheritsNode`, a response without a node gets that of its invocation, whose clock it shares.
 */
export const joinOperations = (
  trace: Trace,
  parametersOf?: ParametersOf,
  inheritsNode = false,
): DraftTrace => {
  const lines = trace.events;
  const { partners, hasInvocations } = findPartners(lines);
  const isRecorded = isFromRecorder(trace);
  const inferTime = isRecorded && hasInvocations ? createTimeInference() : undefined;
  const toDraft = (located: LocatedEvent, invocation: LocatedEvent | undefined): Draft => {
    // See copyWith.ts for why this is no spread.
    const draft: Draft = Object.assign({}, located);
    draft.event =
      isRecorded && isReadOnlyOperation(located.event)
        ? withStateAsBefore(located.event)
        : Object.assign({}, located.event);
    if (invocation === undefined) return draft;
    draft.also = [invocation.line];
    draft.isResponse = true;
    if (inheritsNode && invocation.event.node !== undefined) draft.event.node ??= invocation.event.node;
    inherit(draft.event, invocation.event, parametersOf);
    return draft;
  };
  const events: Draft[] = [];
  lines.forEach((located, index) => {
    const partner = partners[index] as number;
    const isKept = partner === NO_PARTNER || (partner < index && hasEffect(located.event));
    const draft = isKept ? toDraft(located, partner === NO_PARTNER ? undefined : lines[partner]) : undefined;
    inferTime?.(located.event, draft);
    if (draft !== undefined) events.push(draft);
  });
  return { ...trace, events };
};

const NO_PARTNER = -1;

/** Returns, for each response and each completed invocation, the index of the other. */
const findPartners = (lines: readonly LocatedEvent[]) => {
  const pendingById = new Map<string, number>();
  const partners = new Int32Array(lines.length).fill(NO_PARTNER);
  let hasResponses = false;
  for (let index = 0; index < lines.length; index += 1) {
    const { event } = lines[index] as LocatedEvent;
    const { id } = event;
    if (id === undefined) continue;
    const invocation = event.ended === undefined ? undefined : pendingById.get(id);
    if (invocation !== undefined) {
      partners[index] = invocation;
      partners[invocation] = index;
      hasResponses = true;
    }
    if (isIndeterminate(event)) pendingById.set(id, index);
    else pendingById.delete(id);
  }
  return { partners, hasInvocations: hasResponses || pendingById.size > 0 };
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
 * Creates a function that is called for each line, and gives its draft a timestamp if it has none. A recorder
 * timestamps steps only after the first operation is invoked, so a step without a timestamp happened after the
 * preceding lines and before any later invocation. `start` is a time before all others.
 */
export const createTimeInference = (start = -Infinity) => {
  let latest = start;
  return ({ at, began, ended }: TraceEvent, draft: Draft | undefined): void => {
    const time = ended ?? began ?? at;
    if (time !== undefined && time > latest) latest = time;
    if (time !== undefined || latest === -Infinity || draft === undefined) return;
    draft.hasInferredTime = true;
    draft.event.at = latest + EPSILON_MS;
  };
};

/**
 * The offset of an inferred timestamp, in milliseconds. The recorder's timestamps are at least twice as far
 * apart.
 */
const EPSILON_MS = 0.0005;
