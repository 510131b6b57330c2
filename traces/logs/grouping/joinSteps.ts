import { excerpt } from "../../format/jsonValue.ts";
import { exactTimesOf, TIME_FIELDS, withExactTimes, type ExactTimes } from "../../ordering/exactTimes.ts";
import { formatValue, isEqualValue } from "../eventValues.ts";
import type { ConflictReporter, LogEntry } from "../logEntry.ts";
import type { LogEvent } from "../logEvent.ts";

/** Like ids, the names of steps are compared by their text. */
export const stepNameOf = ({ event }: LogEntry): string | undefined => event?.step?.toString();

/** Combines the records with the same `step` into one event, at the position of the first record. */
export const joinSteps = (
  entries: readonly LogEntry[],
  reportConflict: ConflictReporter,
): readonly LogEntry[] => {
  const events: LogEntry[] = [];
  const indexes = new Map<string, number>();
  for (const entry of entries) {
    const step = stepNameOf(entry);
    const index = step === undefined ? -1 : (indexes.get(step) ?? -1);
    const first = events[index];
    if (first === undefined) {
      if (step !== undefined) indexes.set(step, events.length);
      events.push(entry);
      continue;
    }
    const isSameFile = entry.location.file === first.location.file;
    const also = isSameFile ? [...(first.location.also ?? []), entry.location.line] : first.location.also;
    events[index] = {
      location: { ...first.location, also },
      log: first.log,
      printed: first.printed,
      fallsAbove: first.fallsAbove,
      isCut: entry.isCut === true || (first.isCut ?? entry.isCut),
      neededPosition: first.neededPosition,
      event: withExactTimes(combineRecords(first, entry, reportConflict), combineExactTimes(first, entry)),
    };
  }
  return events;
};

/**
 * Combines two records of one step. The action and values of an operation's response override those of its
 * invocation. The timestamp comes from the first record. All other fields must agree.
 */
const combineRecords = (
  entry: LogEntry,
  otherEntry: LogEntry,
  reportConflict: ConflictReporter,
): LogEvent => {
  const [{ event: first = {} }, { event: last = {} }] = [entry, otherEntry];
  const isResponseLast = first.ended === undefined && last.ended !== undefined;
  // A log may have its newest line first.
  const isResponseFirst = first.ended !== undefined && last.ended === undefined && last.began !== undefined;
  const reconcile = (description: string, left: unknown, right: unknown, responseWins: boolean): unknown => {
    if (left === undefined || right === undefined || isEqualValue(left, right)) return left ?? right;
    if (responseWins && isResponseLast) return right;
    if (responseWins && isResponseFirst) return left;
    const conflict = `${description} is ${formatValue(right)} here, but ${formatValue(left)}`;
    reportConflict(
      otherEntry,
      entry,
      `step ${excerpt(first.step)} has conflicting records: ${conflict}`,
      responseWins ? RESPONSE_FIX : UNIQUE_STEP_FIX,
    );
    return left;
  };
  const combineValues = (key: "args" | "state" | "before" | "where") => {
    const [left, right] = [first[key], last[key]];
    if (left === undefined || right === undefined) return {};
    const names = Object.keys({ ...left, ...right });
    return {
      [key]: Object.fromEntries(
        names.map((name) => [name, reconcile(`${key}.${name}`, left[name], right[name], key !== "before")]),
      ),
    };
  };
  const combineIds = (key: "sent" | "after") =>
    first[key] && last[key] && { [key]: [...new Set<LogEvent["id"]>([...first[key], ...last[key]])] };
  // The later record may pick one of the first record's alternative actions.
  const picksAlternative = first.action?.split("|").some((name) => name.trim() === last.action);
  const definedFields = (event: object) =>
    Object.fromEntries(Object.entries(event).filter(([, value]) => value !== undefined));
  return {
    ...last,
    ...definedFields(first),
    ...definedFields(
      Object.fromEntries(MUST_AGREE.map((key) => [key, reconcile(key, first[key], last[key], false)])),
    ),
    ...definedFields({
      action: picksAlternative ? last.action : reconcile("action", first.action, last.action, true),
    }),
    ...combineValues("args"),
    ...combineValues("state"),
    ...combineValues("before"),
    ...combineValues("where"),
    ...combineSilentRules(first, last),
    ...combineIds("sent"),
    ...combineIds("after"),
  };
};

const combineSilentRules = ({ silent: left }: LogEvent, { silent: right }: LogEvent): LogEvent | undefined =>
  left &&
  right && { silent: [...left, ...right.filter((rule) => !left.some((other) => isEqualValue(rule, other)))] };

const combineExactTimes = (
  { event: first = {} }: LogEntry,
  { event: last = {} }: LogEntry,
): ExactTimes | undefined =>
  (exactTimesOf(first) ?? exactTimesOf(last)) &&
  Object.fromEntries(
    TIME_FIELDS.map((field) => [field, exactTimesOf(first[field] === undefined ? last : first)?.[field]]),
  );

const MUST_AGREE = ["node", "received", "began", "ended", "late"] as const;

const UNIQUE_STEP_FIX = "Give each step a unique name, or return this field for only one of the records.";
const RESPONSE_FIX =
  "If one of the records is the response of an operation, return `ended` with it. Otherwise return this field for only one of them, or give each step a unique name.";
