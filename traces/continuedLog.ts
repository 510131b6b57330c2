import type { FromLog } from "./logEvent.ts";
import { atEndOfLog, takeOpenCalls } from "./openCalls.ts";

/**
 * `fromLog` for the files of a log that was rotated, which are read one after the other: it gets the name of the log, and
 * the records of all files so far. Call `next` for each file.
 */
export const createContinuedLog = (log: string) => {
  const earlier: unknown[] = [];
  let latest: { readonly line: number; readonly record: unknown } | undefined;
  const next = (fromLog: FromLog): FromLog => {
    // Nobody asks for the place.
    if (fromLog.length === 1) return fromLog;
    if (latest !== undefined) earlier.push(latest.record);
    latest = undefined;
    let known = 0;
    return (record, place) => {
      // A call may have its answer in the next file. Its line may be one of another file, too.
      if (latest === undefined && place.file === log)
        atEndOfLog(place.earlier, () =>
          takeOpenCalls(earlier).map(({ event }) => ({ line: latest?.line ?? 1, event })),
        );
      // Parts of a record come after it, with the same records before them.
      if (latest === undefined || known !== place.earlier.length) latest = { line: place.line, record };
      earlier.push(...place.earlier.slice(known));
      known = place.earlier.length;
      return fromLog(record, { ...place, file: log, earlier });
    };
  };
  return { next };
};
