import { groupBy } from "../groupBy.ts";
import { isInitialEvent } from "../ordering/processes.ts";
import { isPartOfStep, sortKeyOf, type SortKey } from "./converters/fromLog.ts";
import { stepNameOf } from "./grouping/joinSteps.ts";
import type { ConflictReporter, LogEntry } from "./logEntry.ts";
import { compareKeys } from "./grouping/sortEntries.ts";

// A new file of a rotated log may follow a restart, after which the names of steps and the counters in `order` start
// again. But a log is also rotated while its program runs, between the records of one step or between unsorted lines.

type Part = readonly LogEntry[];

/** Takes the entries of a run by file, oldest first, and moves those that belong with an earlier file to it. */
export const joinContinuedFiles = (
  files: readonly Part[],
  reportConflict: ConflictReporter,
): readonly Part[] => {
  const parts: { entries: LogEntry[]; range: Range | undefined }[] = [];
  /** The records of the latest step with each name, and the entries that they are among. */
  const steps = new Map<
    string | undefined,
    { readonly records: Part; readonly owner: (typeof parts)[number] }
  >();
  for (const file of files) {
    const range = rangeOf(file);
    const previous = parts.at(-1);
    const isJoined = previous !== undefined && isSortedTogether(previous.range, range, reportConflict);
    const part = isJoined ? previous : { entries: [], range };
    if (isJoined) part.range = rangeOf([part.range, range].flatMap((ends) => ends ?? []));
    else parts.push(part);
    for (const [name, records] of groupBy(file, stepNameOf)) {
      const earlier = steps.get(name);
      const isContinued =
        name !== undefined && earlier !== undefined && continuesStep(earlier.records, records);
      steps.set(
        name,
        isContinued ? { ...earlier, records: [...earlier.records, ...records] } : { records, owner: part },
      );
    }
    for (const entry of file) steps.get(stepNameOf(entry))?.owner.entries.push(entry);
  }
  return parts.map(({ entries }) => entries).filter((entries) => entries.length > 0);
};

/** Records continue a step if one side is no event by itself, or if they are the response to its invocation. */
const continuesStep = (earlier: Part, later: Part): boolean => {
  const has = (part: Part, field: "action" | "began" | "ended"): boolean =>
    part.some(({ event }) => event?.[field] !== undefined);
  if (has(earlier, "began")) return !has(later, "began") && !has(earlier, "ended");
  return !has(earlier, "action") || !has(later, "action");
};

/** The steps with the lowest and the highest sort key. */
type Range = readonly [first: LogEntry, last: LogEntry];

const keyOf = ({ event = {} }: LogEntry): SortKey => sortKeyOf(event);

const compareEntries = (left: LogEntry, right: LogEntry): number => compareKeys(keyOf(left), keyOf(right));

const rangeOf = (entries: Part): Range | undefined => {
  const sorted = entries
    .filter((entry) => entry.event !== undefined && isPartOfStep(entry.event) && keyOf(entry).length > 0)
    .sort(compareEntries);
  const [first, last] = [sorted[0], sorted.at(-1)];
  return first && last && [first, last];
};

/** In any unit, the time since 1970 is above this number. A counter that starts again is below it. */
export const MIN_TIME = 1e9;

const isSortedTogether = (
  earlier: Range | undefined,
  later: Range | undefined,
  reportConflict: ConflictReporter,
): boolean => {
  if (earlier === undefined || later === undefined || compareEntries(earlier[1], later[0]) <= 0) return false;
  const isAfterStart = compareEntries(earlier[0], later[0]) < 0;
  // The clock may have been set back during a restart.
  if (isAfterStart && isInitialEvent(later[0].event ?? {})) return false;
  if ([earlier[0], later[0]].every((entry) => (keyOf(entry)[0] ?? 0) >= MIN_TIME)) return true;
  if (isAfterStart)
    reportConflict(
      later[0],
      earlier[1],
      "it is unknown whether the program was restarted, or order puts this event before the one",
      "Without a restart, concatenate the files. Otherwise begin order with the time at which the program started.",
    );
  return false;
};
