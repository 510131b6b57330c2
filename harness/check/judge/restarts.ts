import { traceProblem } from "../../../traces/codes.ts";
import type { Problem } from "../../../traces/problem.ts";
import { rotatedLogs } from "../../../traces/rotatedLogs.ts";
import { isOperation, rangeOf, type Range } from "../../../traces/times.ts";
import type { Trace } from "../../../traces/trace.ts";
import { earlierStarts, type MergedRun } from "../input/mergedRuns.ts";

// Whether files of a program that was restarted belong together, nobody can see in them: where they do not fit the spec,
// a warning (TRC065) says how they were read, and how to have them read otherwise.

/** For files that do not fit, and were judged alone. */
export const restartsBefore = async (files: readonly string[]): Promise<readonly Problem[]> => {
  const restarts: Problem[] = [];
  for (const file of files) {
    const earlier = (await earlierStarts(file)).length;
    if (earlier === 0) continue;
    const message = `this is what a program did after ${earlier === 1 ? "a restart" : `${earlier} restarts`}, judged as a run of its own`;
    restarts.push({
      ...traceProblem("TRC065", { file }, message),
      repair: "If it went on with what it had saved, judge all its starts as one run: add --merge.",
    });
  }
  return restarts;
};

/** For a run of several logs that does not fit. */
export const restartsIn = ({ files }: MergedRun): readonly Problem[] =>
  rotatedLogs(files).logs.flatMap((log) => {
    const [file = "", ...earlier] = log.toReversed();
    if (earlier.length === 0) return [];
    const message = `${log.length} starts of this program, or parts of its log, are judged as one run: ${log.join(", ")}`;
    return {
      ...traceProblem("TRC065", { file }, message),
      repair:
        "If each was a run of its own, remove the earlier files. If they were copied and emptied (logrotate's copytruncate), lines may be missing between them.",
    };
  });

/** Without `skew`, a call may come before one of another log that had ended long before. */
export const unusedTimes = ({ file: run, events }: Trace): readonly Problem[] => {
  const files = new Set(events.flatMap(({ file = run, event }) => (isOperation(event) ? [file] : [])));
  const { length } = rotatedLogs([...files]).logs;
  const message = `the times of calls in ${length} logs were not compared: any of them may have come first`;
  return length < 2 ? [] : [traceProblem("TRC071", { file: run }, message)];
};

/** Nothing says whether some files are one log, whose order would be known. */
export const unclearLogs = ({ file: run, events }: Trace): readonly Problem[] => {
  const times = new Map<string, Range>();
  for (const { file = run, event } of events) {
    const { earliest, latest } = times.get(file) ?? { earliest: Infinity, latest: -Infinity };
    const range = rangeOf(event);
    times.set(file, {
      earliest: Math.min(earliest, range.earliest),
      latest: Math.max(latest, range.latest),
    });
  }
  const timesIn = (file: string): Range | undefined => {
    const range = times.get(file);
    return range !== undefined && Number.isFinite(range.latest - range.earliest) ? range : undefined;
  };
  return rotatedLogs([...times.keys()], timesIn).unclear.map((files) => ({
    ...traceProblem(
      "TRC065",
      { file: files.at(-1) ?? run },
      `${files.join(", ")} are judged as logs of several processes, in any order; nothing says whether they are one log`,
    ),
    repair:
      "If they are one log that was rotated, call the earlier ones app.log.2 and app.log.1 and the last one app.log, or return the times of the events (at).",
  }));
};
