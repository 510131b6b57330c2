import { takeEntryNotes, type EntryNote } from "../../histories/entryNotes.ts";
import type { ReturnedEvent, LogPlace } from "../logEvent.ts";
import { callConverter } from "./converter.ts";
import type { Convert, RecordDoubt } from "./convertResult.ts";
import type { LogRecord } from "../logRecords.ts";
import { describeValue, hasFields } from "./eventFields.ts";
import { toId } from "../eventIds.ts";

/** The result of one call of `fromLog`. */
export interface Conversion {
  readonly events: readonly ReturnedEvent[];
  /** Set if `fromLog` returned an array. */
  readonly results?: Results | undefined;
  /** The entries that a history reader found in the record. */
  readonly notes: readonly EntryNote[];
  readonly doubts?: readonly RecordDoubt[] | undefined;
}

/** The elements of the array that `fromLog` returned, with undefined for each that is not an event. */
export type Results = readonly (ReturnedEvent | undefined)[];

/** Converts a record with `fromLog`. Returns an error message on failure. */
export const convertRecord = (
  record: LogRecord,
  fromLog: Convert,
  place: LogPlace,
  snapshot: (events: unknown) => unknown,
): Conversion | string => {
  const result = callConverter(fromLog, record, place, snapshot);
  const notes = takeEntryNotes(place.earlier);
  const conversion =
    typeof result === "string" ? result : toConversion(record.value, result.returned, notes, result.doubts);
  // A damaged record may be a gap instead.
  return typeof conversion === "string" && record.parseError !== undefined
    ? { events: [], notes: [] }
    : conversion;
};

const toConversion = (
  value: unknown,
  returned: unknown,
  notes: Conversion["notes"],
  doubts: Conversion["doubts"],
): Conversion | string => {
  if (hasFields(returned)) return { events: [toEvent(returned, value)], notes, doubts, results: undefined };
  const items = Array.isArray(returned) ? (returned as readonly unknown[]) : [returned];
  const invalidValue = items.find(
    (item) => item && !hasFields(item) && !(Array.isArray(item) && item.length === 0),
  );
  if (invalidValue !== undefined)
    return `fromLog returned ${describeValue(invalidValue)}, not an event such as { action: "Acquire" }`;
  const results = items.map((item) => (hasFields(item) ? toEvent(item, value) : undefined));
  const events = results.filter((event) => event !== undefined);
  return { events, notes, doubts, results: Array.isArray(returned) ? results : undefined };
};

/** A record that has nothing but the logged variables has no message whose lookup could have failed. */
const toEvent = (returned: ReturnedEvent, record: unknown): ReturnedEvent => {
  const event = normalizeEvent(returned);
  if (!isFailedLookup(event) || !hasFields(record)) return event;
  const { action: _, ...withoutAction } = event;
  // A variable whose own lookup has failed is not logged.
  const logged = new Set(
    Object.entries(event.state ?? {}).flatMap(([name, value]) => (value === undefined ? [] : name)),
  );
  return Object.keys(record).every((name) => logged.has(name)) ? withoutAction : event;
};

/**
 * Removes null fields, which Go and Python write for missing values. A null action is kept, because it indicates a
 * failed name lookup. A null run becomes undefined, which shows that the record lacks its key. For the same reason, a
 * null `args`, `state` or `before` of an action becomes empty. An id that is an object becomes its text.
 */
export const normalizeEvent = <Event extends ReturnedEvent>(event: Event): Event =>
  needsNormalizing(event)
    ? (Object.fromEntries(
        Object.entries(event)
          .filter(([name, value]) => value !== null || keepsNull(name, event))
          .map(([name, value]: [string, unknown]) => {
            if (name === "after" && Array.isArray(value)) return [name, value.map(toId)];
            if (isSection(name)) return [name, value === null ? {} : value];
            return [name, isIdField(name) ? toId(value ?? undefined) : value];
          }),
      ) as unknown as Event)
    : event;

const keepsNull = (name: string, { action }: ReturnedEvent): boolean =>
  name === "action" || name === "run" || (isSection(name) && typeof action === "string");

const isSection = (name: string): boolean => name === "args" || name === "state" || name === "before";

const isIdField = (name: string): boolean =>
  name === "run" || name === "step" || name === "id" || name === "needs";

const needsNormalizing = (event: object): boolean => {
  for (const name in event) {
    const value = (event as Record<string, unknown>)[name];
    if (typeof value === "object" && (value === null || name === "after" || isIdField(name))) return true;
  }
  return false;
};

/**
 * Returns whether an event is a step of the spec. Arguments without an action belong to an action that the
 * spec does not have.
 */
export const isStep = ({ action, args, state, before }: ReturnedEvent): boolean =>
  action !== undefined || (args === undefined && (hasValue(before) || hasValue(state)));

/** Returns whether an event is a step of any action, although its function has tried to name one. */
export const isFailedLookup = (event: ReturnedEvent): boolean =>
  "action" in event && event.action === undefined && event.args === undefined && hasValue(event.state);

/**
 * Returns whether an event contributes to a trace. An `id`, `needs` or `run` alone does not count, and neither
 * does an action that a lookup failed to find, because `fromLog` often returns those for every record.
 */
export const isMapped = (event: ReturnedEvent): boolean =>
  isPartOfStep(event) || event.lost === true || (!("action" in event) && event.constants !== undefined);

/** Returns whether an event only shows that time has passed. It belongs to no run. */
export const hasOnlyTime = (event: ReturnedEvent | undefined): boolean =>
  event?.at !== undefined &&
  event.action === undefined &&
  Object.keys(event).length === ("node" in event ? 2 : 1);

/** Returns whether an event is a step, or one of several records of a step. */
export const isPartOfStep = (event: ReturnedEvent): boolean => {
  if (isStep(event)) return true;
  const { step, args, state, before, where, began, ended, sent, received } = event;
  return (
    step !== undefined &&
    ((began ?? ended ?? sent ?? received) !== undefined || [args, state, before, where].some(hasValue))
  );
};

const hasValue = (fields: object | undefined): boolean =>
  Object.values(fields ?? {}).some((value) => value !== undefined);

export type SortKey = readonly (number | bigint)[];

/** Returns the sort key of an event. */
export const sortKeyOf = ({ order = [] }: ReturnedEvent): SortKey =>
  Array.isArray(order) ? (order as SortKey) : [order as number];
