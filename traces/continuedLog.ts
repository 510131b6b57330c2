import type { FromLog } from "./logEvent.ts";
import { logRecords } from "./logRecords.ts";
import { atEndOfLog, takeOpenCalls } from "./openCalls.ts";
import { allOf, success, type Result } from "./problem.ts";
import { readLog, readLogText, type EarlierFiles } from "./readLog.ts";
import type { Trace } from "./trace.ts";

/** Reads the files of one log, the earliest first. Only one of them must have events. Problems: those of `readLog`. */
export const readRotatedLog = async (
  files: readonly string[],
  { spec, fromLog }: { readonly spec: string; readonly fromLog: FromLog },
): Promise<Result<readonly Trace[]>> => {
  const log = files.at(-1) ?? "";
  const { next } = createContinuedLog(log, await lastWritten(files));
  const before: EarlierFiles = { ids: new Set(), named: [] };
  const read: Result<readonly Trace[]>[] = [];
  for (const file of files) read.push(await readLog(file, { spec, fromLog: next(fromLog), before }));
  const eventful = read.filter((one) => one.ok || one.problems.some(({ code }) => code !== "CFG074"));
  const all = allOf(eventful.length > 0 ? eventful : read);
  if (!all.ok) return all;
  const traces = all.value.flat();
  // Only beside `app.log` do the names `app.1.log` and `app.2.log` say in which order they come.
  const ends = [...new Map(traces.map((trace) => [trace.run, trace])).values()].flatMap(
    ({ file, header, run }) => (file === log ? [] : { file: log, header, run, events: [] }),
  );
  return success([...traces, ...ends]);
};

/** Right after a rotation, the latest file is empty. */
const lastWritten = async (files: readonly string[]): Promise<string | undefined> => {
  for (const file of files.toReversed()) {
    const text = await readLogText(file);
    if (!text.ok || logRecords(text.value).next().done !== true) return file;
  }
  return undefined;
};

/**
 * `fromLog` for the files of a log that was rotated, which are read one after the other: it gets the name of the log, and
 * the records of all files so far. Call `next` for each file. `last` is the last one that has records.
 */
export const createContinuedLog = (log: string, last = log) => {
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
      if (latest === undefined && place.file === last)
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
