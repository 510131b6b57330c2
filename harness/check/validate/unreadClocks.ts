import { readTextPrefix } from "../../../traces/files/regularFile.ts";
import { groupRotatedFiles } from "../../../traces/files/rotatedLogs.ts";
import { traceProblem } from "../../../traces/format/codes.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import { parseLogRecords } from "../../../traces/logs/logRecords.ts";
import { loggerTimeOf } from "../../../traces/logs/unreadTimes.ts";
import { isTotalOrder } from "../../../traces/ordering/runOrder.ts";
import { hasTimestamp } from "../../../traces/ordering/times.ts";
import type { Problem } from "../../../traces/problem.ts";
import { memoize } from "../../common/collections.ts";

/**
 * Creates a function that warns if nothing orders the logs of a run, although their lines have times. Any interleaving
 * is then accepted, also one that these times contradict.
 */
export const createUnreadClockCheck = (): ((run: Trace) => Promise<readonly Problem[]>) => {
  const hasTimes = memoize(async (file: string) =>
    parseLogRecords((await readTextPrefix(file)) ?? "").some(
      ({ value }) => loggerTimeOf(value) !== undefined,
    ),
  );
  return async ({ file: run, events, order, records }) => {
    if (records === undefined || order === undefined || isTotalOrder(order)) return [];
    if (events.some(({ event }) => hasTimestamp(event) || (event.received ?? event.after ?? event.clock)))
      return [];
    const timed: string[] = [];
    for (const file of new Set(events.flatMap((located) => located.file ?? [])))
      if (await hasTimes(file)) timed.push(file);
    const { length } = groupRotatedFiles(timed).logs;
    if (length < 2) return [];
    const message = `${length} logs have times that the events do not have, so their steps may be interleaved in any order`;
    const repair =
      "Read the time with {@time} or return it as at, and set skew to the maximum difference of the clocks in milliseconds.";
    return [{ ...traceProblem("TRC071", { file: run }, message), repair, advisory: true }];
  };
};
