import type { EndOfRun, RecordFacts } from "../../format/trace.ts";
import { groupBy } from "../../groupBy.ts";
import { LogEndWatch } from "../logEnd.ts";
import type { LogEntry } from "../logEntry.ts";
import type { LogLine, ReturnedEvent } from "../logEvent.ts";

/** A record of a log that `fromRun` converts. */
export interface RecordTime extends LogLine, Pick<RecordFacts, "printed" | "isCut"> {
  /** Set if `fromLog` has returned only a time. `fromRun` may change times, so this one proves nothing. */
  readonly at: ReturnedEvent["at"];
}

/** Finds out how long each log goes on, from the events of `fromRun` that cite its records. */
export const logEndsOf = (
  logs: readonly (readonly RecordTime[])[],
  entries: readonly LogEntry[],
  mayBeLate: () => boolean | undefined,
): readonly EndOfRun[] => {
  if (logs.length === 0) return [];
  const byLine = groupBy(entries, ({ location: { file, line } }) => `${file}:${line}`);
  const hasUnnamedLoss = entries.some(({ event }) => event?.lost === true && event.run === undefined);
  return logs.map((records) => {
    // Each node counts as a log of its own.
    const watch = new LogEndWatch(new Set(), mayBeLate, true);
    // `fromRun` may put a loss anywhere among the events.
    if (hasUnnamedLoss) watch.addLoss();
    for (const { file, line, printed, isCut, at } of records) {
      const events = (byLine.get(`${file}:${line}`) ?? []).flatMap(({ event }) => event ?? []);
      if (isCut !== undefined) watch.addLoss();
      watch.add({ events, printed }, { file, line });
      if (events.length === 0 && Number.isFinite(Number(at))) watch.addUnread({ file, line, at: Number(at) });
    }
    return watch.endOf;
  });
};
