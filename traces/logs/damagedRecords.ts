import { isObject } from "../format/jsonValue.ts";
import { isEdnMapAt, parseEdnLine } from "../histories/edn.ts";
import { hasOnlyUndefinedValues } from "./converters/eventFields.ts";
import { isStep } from "./converters/fromLog.ts";
import { REPORTED_LOSS, type Condition, type EventForm, type LogEntry } from "./logEntry.ts";
import type { LogEvent } from "./logEvent.ts";
import {
  containsObject,
  findTruncatedObject,
  isCutRecord,
  isObjectTail,
  type LogRecord,
} from "./logRecords.ts";

// Records are truncated when a program is killed or a disk is full. Only the rest of the log shows whether such a
// record was an event, or whether a fragment that looks like an event really is one. Its entries therefore have a
// condition on the forms in which the log has events.

/** Returns the entries for a record and its events, and adds to `forms` what the record shows about the log. */
export const entriesOfRecord = (
  record: LogRecord,
  events: readonly LogEvent[],
  forms: Set<EventForm>,
  partTimes?: ReadonlyMap<object, LogRecord["printed"]>,
): readonly LogEntry[] => {
  const isTruncated = truncationReason(record) !== undefined;
  // A function written for objects finds no fields in a fragment, but may still return an action.
  const whole = isTruncated ? events.filter((event) => !hasOnlyUndefinedValues(event)) : events;
  const isEvent = whole.some(isStep);
  if (isEvent && !isTruncated) addForms(record, forms);
  const mayBeLost = (!isEvent || isTruncated) && events.every(({ lost }) => lost !== false);
  const isCut = isCutRecord(record);
  const entries = whole.map((event): LogEntry => ({
    location: { line: record.line },
    event,
    relevantIf: isTruncated && isStep(event) ? "plainText" : undefined,
    printed: partTimes?.get(event) ?? record.printed,
    isCut,
  }));
  const withLosses = whole.some(isLost) ? entries.flatMap(withReportedLoss) : entries;
  return mayBeLost ? [...gapCandidates(record, isEvent), ...withLosses] : withLosses;
};

const isLost = ({ lost }: LogEvent): boolean => lost === true;

const withReportedLoss = (entry: LogEntry): readonly LogEntry[] =>
  entry.event?.lost === true ? [{ location: entry.location, ...REPORTED_LOSS }, entry] : [entry];

/** Returns the possible gaps for a record that is not an event, or that is truncated but looks like one. */
const gapCandidates = (record: LogRecord, isEvent: boolean): readonly LogEntry[] => {
  const { line, parseError, value } = record;
  const gapCandidate = (reason: string, relevantIf?: Condition): LogEntry => ({
    location: { line },
    gapReason: `this record is incomplete: ${reason}. If it is not a step, return { lost: false } for it in fromLog`,
    relevantIf,
  });
  // NUL bytes may have replaced anything.
  if (String(value).includes("\0")) return [gapCandidate(parseError ?? "it contains NUL bytes")];
  const truncation = truncationReason(record);
  if (truncation !== undefined && isEvent) return [gapCandidate(truncation, "notPlainText")];
  if (parseError !== undefined) return [gapCandidate(parseError, "containsJson")];
  if (truncation !== undefined) return [gapCandidate(truncation, "jsonRecord")];
  const embedded = embeddedStrings(record).flatMap(([form, text]) => {
    const reason = findTruncatedObject(text);
    return reason === undefined || isEdn(text) ? [] : [gapCandidate(reason, form)];
  });
  return record.startsWithJson === true ? [...embedded, gapCandidate(TEXT_FOLLOWS, "jsonRecord")] : embedded;
};

/** Other output may have been written before the newline of a record. */
const TEXT_FOLLOWS = "other text follows its JSON on the same line";

/** Returns the reason why a text that gives no event may have been a step, if the log has JSON records. */
export const damageOf = (record: LogRecord): string | undefined =>
  truncationReason(record) ?? (record.startsWithJson && TEXT_FOLLOWS);

/**
 * Returns the reason why a text is a fragment of an object, whose start or end is missing. `{"ann"} takes 1`
 * is not a fragment.
 */
export const truncationReason = ({ value, parseError }: LogRecord): string | undefined => {
  if (typeof value !== "string") return undefined;
  if (parseError !== undefined)
    return value.includes("\0") ? parseError : findTruncatedObject(value) && parseError;
  return isObjectTail(value) && !isEdn(value) ? "its beginning is missing" : undefined;
};

/**
 * Returns whether a text is a complete EDN map. Its brackets cannot be counted as in JSON, because `\}` is a
 * character literal.
 */
const isEdn = (text: string): boolean => isEdnMapAt(text, 0) && parseEdnLine(text, 0).end !== undefined;

const addForms = (record: LogRecord, forms: Set<EventForm>): void => {
  const isJson = isObject(record.value) || Array.isArray(record.value);
  const form = isJson ? "jsonRecord" : "textLine";
  if (!forms.has(form)) forms.add(form).add(isJson ? "containsJson" : form);
  for (const [place, text] of embeddedStrings(record))
    if (containsObject(text)) forms.add("containsJson").add(place);
};

/** Returns the strings in a record that may contain an embedded object. */
const embeddedStrings = ({ value }: LogRecord): readonly (readonly [form: EventForm, text: string])[] => {
  if (typeof value === "string") return value.includes("{") ? [["embeddedInText", value]] : [];
  const strings: (readonly [EventForm, string])[] = [];
  if (!isObject(value)) return strings;
  for (const name in value) {
    const text = value[name];
    if (typeof text === "string" && text.includes("{") && /^\s*\{\s*"/.test(text))
      strings.push([`embeddedInField:${name}`, text]);
  }
  return strings;
};
