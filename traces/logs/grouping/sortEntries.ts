import { isInitialEvent } from "../../ordering/processes.ts";
import { compare as compareNumbers, usesVectorClocks } from "../../ordering/times.ts";
import { isStep, sortKeyOf, type SortKey } from "../converters/fromLog.ts";
import { stepNameOf } from "./joinSteps.ts";
import type { ConflictReporter, LogEntry } from "../logEntry.ts";
import type { LogEvent } from "../logEvent.ts";

/**
 * Sorts entries by their `order` or their vector clocks. Lost records come first, because they may have
 * happened at any time. Vector clocks order the events of several nodes whose logs may have been
 * concatenated.
 */
export const sortEntries = (
  entries: readonly LogEntry[],
  reportConflict: ConflictReporter,
): readonly LogEntry[] => {
  const hasVectorClocks = usesVectorClocks(entries.flatMap(({ event }) => event ?? []));
  const keys = new Map(entries.map((entry) => [entry, entrySortKey(entry.event ?? {}, hasVectorClocks)]));
  if ([...keys.values()].every((key) => key.length === 0)) return entries;
  const compare = (left: LogEntry, right: LogEntry): number =>
    compareKeys(keys.get(left) ?? [], keys.get(right) ?? []);
  const ordered = entries.filter((entry) => keys.get(entry)?.length !== 0);
  const comparisons = ordered.slice(1).map((entry, index) => compare(ordered[index] ?? entry, entry));
  const isSorted = comparisons.every((comparison) => comparison <= 0);
  placeUnorderedSteps(entries, keys, isSorted, reportConflict);
  // Ties keep their line order only if the log is already sorted. In an export with the newest line first,
  // tied events may have happened in any order.
  if (hasVectorClocks || isSorted) return entries.toSorted(compare);
  const sorted = (
    comparisons.every((comparison) => comparison >= 0) ? entries.toReversed() : entries
  ).toSorted(compare);
  let rank = 0;
  const ranked = sorted.map((entry, index) => {
    if (compare(sorted[index - 1] ?? entry, entry) !== 0) rank += 1;
    return { ...entry, location: { ...entry.location, rank } };
  });
  return rank + 1 === ranked.length ? sorted : ranked;
};

/**
 * Gives a record without a key that of another record of its step. Reports any other step that sorting would move to
 * the front only because its key is missing.
 */
const placeUnorderedSteps = (
  entries: readonly LogEntry[],
  keys: Map<LogEntry, SortKey>,
  isSorted: boolean,
  reportConflict: ConflictReporter,
): void => {
  const hasKey = (entry: LogEntry): boolean => keys.get(entry)?.length !== 0;
  const firstIndex = entries.findIndex(hasKey);
  const keysOfSteps = new Map(entries.filter(hasKey).map((entry) => [stepNameOf(entry), keys.get(entry)]));
  keysOfSteps.delete(undefined);
  for (const [index, entry] of entries.entries()) {
    const { event } = entry;
    if (event === undefined || hasKey(entry)) continue;
    const key = keysOfSteps.get(stepNameOf(entry));
    // The times of an operation order it, wherever it is.
    const hasOtherOrder = isInitialEvent(event) || (event.began ?? event.ended) !== undefined;
    if (key !== undefined) keys.set(entry, key);
    else if (isStep(event) && !hasOtherOrder && (index > firstIndex || !isSorted))
      reportConflict(
        entry,
        entries[firstIndex] ?? entry,
        "this event has no order, unlike the one",
        ORDER_FIX,
      );
  }
};

const ORDER_FIX =
  "Return order with every event. If the record has no time or number, return { lost: true } for it.";

/**
 * Returns the sort key of an event. The sum of a vector clock exceeds that of every event that happens before
 * it.
 */
const entrySortKey = (event: LogEvent, hasVectorClocks: boolean): SortKey =>
  hasVectorClocks && event.clock !== undefined
    ? [Object.values(event.clock).reduce((sum, count) => sum + count, 0)]
    : sortKeyOf(event);

export const compareKeys = (left: SortKey, right: SortKey): number => {
  const index = left.findIndex((part, position) => compareNumbers(part, right[position] ?? Infinity) !== 0);
  const [leftPart, rightPart] = [left[index], right[index]];
  if (leftPart === undefined || rightPart === undefined) return left.length - right.length;
  return compareNumbers(leftPart, rightPart);
};
