import { traceProblem } from "../../../traces/format/codes.ts";
import type { Problem } from "../../../traces/problem.ts";
import { groupRotatedFiles } from "../../../traces/files/rotatedLogs.ts";
import { isOperation, rangeOf, type TimeRange } from "../../../traces/ordering/times.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import type { TraceReport } from "../checkReport.ts";
import { findEarlierIncarnations } from "../assemble/mergedRuns.ts";
import type { FileGroup } from "../read/run.ts";

// The files of a restarted program do not show whether they belong to one run. If they do not match the spec,
// a warning (TRC065) explains how they were grouped and how to change that.

/** Warns about diverging files that were validated without their earlier incarnations. */
export const unmergedRestartWarnings = async (files: readonly string[]): Promise<readonly Problem[]> => {
  const warnings: Problem[] = [];
  for (const file of files) {
    const restartCount = (await findEarlierIncarnations(file)).length;
    if (restartCount === 0) continue;
    const message = `this file was recorded after ${restartCount === 1 ? "a restart" : `${restartCount} restarts`}, but is validated as a separate run`;
    warnings.push({
      ...traceProblem("TRC065", { file }, message),
      repair:
        "If the program resumed from saved state, add --merge to validate all its incarnations as one run.",
      hint: true,
    });
  }
  return warnings;
};

/** Warns about a diverging run that combines several incarnations or rotated files. */
export const mergedRestartWarnings = ({ files }: FileGroup): readonly Problem[] =>
  groupRotatedFiles(files).logs.flatMap((log) => {
    const [file = "", ...earlier] = log.toReversed();
    if (earlier.length === 0) return [];
    const message = `${log.length} incarnations of this program, or parts of its log, are validated as one run: ${log.join(", ")}`;
    return {
      ...traceProblem("TRC065", { file }, message),
      repair:
        "If they are separate runs, remove the earlier files. If they were rotated by copying and truncating (logrotate's copytruncate), lines may be missing between them.",
      hint: true,
    };
  });

/**
 * Warns that the operations of different logs may be linearized in any order without `skew`, if that has made the search
 * too slow, or if they have no times against which a pass could be checked.
 */
export const unusedTimestampWarnings = (
  { file: run, events }: Trace,
  report: Pick<TraceReport, "verdict" | "cause"> | undefined,
  allFiles?: readonly string[],
): readonly Problem[] => {
  const isSlow = ["timeout", "memory"].includes(report?.cause ?? "");
  if (!isSlow && !(report?.verdict === "conforms" && events.some(({ isUntimed }) => isUntimed))) return [];
  const files = new Set(events.flatMap(({ file = run, event }) => (isOperation(event) ? [file] : [])));
  const { length } = groupRotatedFiles([...files], undefined, allFiles).logs;
  const message = `the timestamps of operations in ${length} logs were not compared, so operations from different logs may be linearized in any order`;
  return length < 2 ? [] : [traceProblem("TRC071", { file: run }, message)];
};

/** Warns about files that may be either one rotated log, whose order would be known, or separate logs. */
export const ambiguousRotationWarnings = (
  { file: run, events }: Trace,
  allFiles: readonly string[],
): readonly Problem[] => {
  const times = new Map<string, TimeRange>();
  for (const { file = run, event } of events) {
    const { earliest, latest } = times.get(file) ?? { earliest: Infinity, latest: -Infinity };
    const range = rangeOf(event);
    times.set(file, {
      earliest: Math.min(earliest, range.earliest),
      latest: Math.max(latest, range.latest),
    });
  }
  const timeRangeOf = (file: string): TimeRange | undefined => {
    const range = times.get(file);
    return range !== undefined && Number.isFinite(range.latest - range.earliest) ? range : undefined;
  };
  return groupRotatedFiles([...times.keys()], timeRangeOf, allFiles).ambiguous.map((files) => ({
    ...traceProblem(
      "TRC065",
      { file: files.at(-1) ?? run },
      `${files.join(", ")} are validated as logs of separate processes, but may be one rotated log`,
    ),
    repair: "If they are one log, name them app.log.2, app.log.1 and app.log, from the oldest to the newest.",
  }));
};
