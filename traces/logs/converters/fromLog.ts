import escapeStringRegexp from "escape-string-regexp";
import { countKeys } from "../../format/jsonOutline.ts";
import { endOfValue, isObject, scanJson } from "../../format/jsonValue.ts";
import { takeEntryNotes, type EntryNote } from "../../histories/entryNotes.ts";
import type { ReturnedEvent, LogPlace } from "../logEvent.ts";
import { callConverter } from "./converter.ts";
import type { Convert, RecordDoubt } from "./convertResult.ts";
import { RECORD_SEPARATOR, type LogRecord } from "../logRecords.ts";
import { describeValue, hasFields, hasOnlyUndefinedValues } from "./eventFields.ts";
import { toId } from "../eventIds.ts";

/** The result of one call of `fromLog`. */
export interface Conversion {
  /** The record, or the part of it that was converted. */
  readonly value: unknown;
  readonly events: readonly ReturnedEvent[];
  /** Set if `fromLog` returned an array. */
  readonly results?: Results | undefined;
  /** The entries that a history reader found in the value. */
  readonly notes: readonly EntryNote[];
  readonly doubts?: readonly RecordDoubt[] | undefined;
}

/** The elements of the array that `fromLog` returned, with undefined for each that is not an event. */
export type Results = readonly (ReturnedEvent | undefined)[];

type Conversions = readonly Conversion[] | string;

/**
 * Converts a record with `fromLog`. If the whole record yields no step, converts its parts instead. Returns
 * an error message on failure.
 */
export const convertRecord = (
  { value, text, parts, parseError }: LogRecord,
  fromLog: Convert,
  position: LogPlace,
  snapshot: (events: unknown) => unknown,
): Conversions => {
  const convert = (part: unknown, unguarded: unknown, isLast = position.isLast): Conversions => {
    const place = isLast === position.isLast ? position : { ...position, isLast };
    const result = callConverter(fromLog, part, place, snapshot);
    const notes = takeEntryNotes(position.earlier);
    return result.ok ? toConversions(unguarded, result.value, notes, result.doubts) : result.reason;
  };
  const guarded = guardDuplicateKeys(value, text);
  const whole = convert(guarded, value);
  if (parseError !== undefined) return typeof whole === "string" ? [{ value, events: [], notes: [] }] : whole;
  // A `fromLog` that removes the separator itself expects text.
  if (typeof whole === "string" && text.startsWith(RECORD_SEPARATOR)) {
    const asText = convert(text, text);
    return typeof asText === "string" ? whole : asText;
  }
  if (parts === undefined) return whole;
  const isList = Array.isArray(value) && parts.length > 0 && parts.every(isObject);
  // A step that `fromLog` returns for any last record does not show that it understands arrays.
  if (hasStep(whole) && !(isList && position.isLast && !hasStep(convert(guarded, value, false))))
    return whole;
  const conversions: Conversion[] = [];
  for (const [index, part] of (Array.isArray(guarded) ? (guarded as unknown[]) : parts).entries()) {
    const converted = convert(part, parts[index], position.isLast && index === parts.length - 1);
    if (typeof converted === "string")
      return hasStep(conversions) || (isList && !hasStep(whole)) ? converted : whole;
    conversions.push(...converted);
  }
  if (hasStep(conversions)) return conversions;
  if (hasStep(whole)) return whole;
  if (parts.some(isObject)) return conversions;
  // An array of scalars is a single record, such as a row of a table.
  return typeof whole !== "string" && whole.some(({ events }) => events.some(isStep))
    ? whole
    : [
        {
          value,
          events: conversions.flatMap(({ events }) => events),
          notes: [],
          doubts: conversions.flatMap(({ doubts = [] }) => doubts),
        },
      ];
};

const hasStep = (conversions: Conversions): boolean =>
  typeof conversions !== "string" && conversions.some(({ events }) => events.some(isKnownStep));

/** Returns whether an event is a step that shows that `fromLog` has understood its record. */
export const isKnownStep = (event: ReturnedEvent): boolean => isStep(event) && !hasOnlyUndefinedValues(event);

const toConversions = (
  value: unknown,
  returned: unknown,
  notes: Conversion["notes"],
  doubts: Conversion["doubts"],
): Conversions => {
  if (hasFields(returned)) return [{ value, events: [toEvent(returned, value)], notes, doubts }];
  const items = Array.isArray(returned) ? (returned as readonly unknown[]) : [returned];
  const invalidValue = items.find(
    (item) => item && !hasFields(item) && !(Array.isArray(item) && item.length === 0),
  );
  if (invalidValue !== undefined)
    return `fromLog returned ${describeValue(invalidValue)}, not an event such as { action: "Acquire" }`;
  const results = items.map((item) => (hasFields(item) ? toEvent(item, value) : undefined));
  const events = results.filter((event) => event !== undefined);
  return [{ value, events, notes, doubts, results: Array.isArray(returned) ? results : undefined }];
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
 * failed name lookup. A null run becomes undefined, which shows that the record lacks its key. An id that is an object
 * becomes its text.
 */
export const normalizeEvent = <Event extends ReturnedEvent>(event: Event): Event =>
  needsNormalizing(event)
    ? (Object.fromEntries(
        Object.entries(event)
          .filter(([name, value]) => value !== null || name === "action" || name === "run")
          .map(([name, value]: [string, unknown]) => {
            if (name === "after" && Array.isArray(value)) return [name, value.map(toId)];
            return [name, isIdField(name) ? toId(value ?? undefined) : value];
          }),
      ) as unknown as Event)
    : event;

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

// JSON.parse silently drops one of two duplicate keys. That is usually harmless, so
// a record is rejected only if an event depends on the affected value.

/** Returns the record, with a throwing getter for each key that the text has twice with different values. */
export const guardDuplicateKeys = (value: unknown, text: string): unknown => {
  if (typeof value !== "object" || value === null || text === "") return value;
  if (countKeys(value, MAX_COUNTED_DEPTH) === countKeysAtMost(text)) return value;
  const names = scanJson(text).duplicateKeys.filter((name) => isAmbiguous(name, text));
  if (names.length === 0) return value;
  const copy = structuredClone(value);
  const parts: unknown[] = [copy];
  for (const part of parts) {
    if (typeof part !== "object" || part === null) continue;
    for (const inner of Object.values(part)) parts.push(inner);
    for (const name of names)
      if (Object.hasOwn(part, name))
        Object.defineProperty(part, name, { enumerable: true, get: () => throwDuplicateKey(name) });
  }
  return copy;
};

const MAX_COUNTED_DEPTH = 100;

/** Counts the colons after a quote or whitespace, which include those of all keys in a JSON text. */
const countKeysAtMost = (text: string): number => {
  let count = 0;
  for (let colon = text.indexOf(":"); colon >= 0; colon = text.indexOf(":", colon + 1))
    if (text.charCodeAt(colon - 1) <= QUOTE) count += 1;
  return count;
};

/** All whitespace of JSON has lower codes. */
const QUOTE = 0x22;

const isAmbiguous = (name: string, text: string): boolean => {
  const pattern = new RegExp(`${escapeStringRegexp(JSON.stringify(name))}\\s*:\\s*`, "g");
  const values = [...text.matchAll(pattern)].map(({ 0: match, index }) => {
    const start = index + match.length;
    const end = endOfValue(text, start);
    return typeof end === "number" ? text.slice(start, end) : "";
  });
  return new Set(values).size !== 1;
};

const throwDuplicateKey = (name: string): never => {
  const error = new Error(`it has the field ${JSON.stringify(name)} twice, with different values`);
  // Attribute the error to the code that read the field.
  Error.captureStackTrace(error, throwDuplicateKey);
  throw error;
};
