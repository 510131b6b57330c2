import { traceProblem } from "../../../traces/format/codes.ts";
import type { Problem } from "../../../traces/problem.ts";
import { groupRotatedFiles } from "../../../traces/files/rotatedLogs.ts";
import { isFromRecorder } from "../../../traces/histories/operations.ts";
import { isOperation, rangeOf, stepRangeOf, type TimeRange } from "../../../traces/ordering/times.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import type { TraceReport } from "../checkReport.ts";
import { findEarlierIncarnations, type MergedRun } from "../input/mergedRuns.ts";
import type { OrderedEvent } from "../search/segmentResult.ts";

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
export const mergedRestartWarnings = ({ files }: MergedRun): readonly Problem[] =>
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
 * Warns that timestamps are not compared across logs without `skew`, so an operation may be linearized before
 * one in another log that returned long before.
 */
export const unusedTimestampWarnings = (
  { file: run, header, events }: Trace,
  report: Pick<TraceReport, "verdict" | "cause"> | undefined,
  allFiles?: readonly string[],
): readonly Problem[] => {
  const length = countLogsWithOperations({ file: run, events }, allFiles);
  const message = `the timestamps of operations in ${length} logs were not compared, so operations from different logs may be linearized in any order`;
  if (length < 2) return [];
  const warning = traceProblem("TRC071", { file: run }, message);
  if (isFromRecorder({ header }) || ["timeout", "memory"].includes(report?.cause ?? "")) return [warning];
  // Recorders add timestamps automatically, whereas a user who adds them by hand may know that the clocks are
  // not comparable, or may want sequential consistency. Comparing them could only refute a pass.
  return report?.verdict === "conforms" ? [{ ...warning, advisory: true }] : [];
};

const countLogsWithOperations = (
  { file: run, events }: Pick<Trace, "file" | "events">,
  allFiles: readonly string[] | undefined,
): number => {
  const files = new Set(events.flatMap(({ file = run, event }) => (isOperation(event) ? [file] : [])));
  return groupRotatedFiles([...files], undefined, allFiles).logs.length;
};

/** Warns if the steps of several logs have matched, without `skew`, in an order that their times contradict. */
export const contradictedTimeWarnings = (
  { file: run, events }: Trace,
  order: readonly OrderedEvent[] = [],
  allFiles?: readonly string[],
): readonly Problem[] => {
  // `unusedTimestampWarnings` covers the operations of several logs.
  if (countLogsWithOperations({ file: run, events }, allFiles) > 1) return [];
  const latestByLog = new Map<string, number>();
  for (const { index } of order) {
    const { file = run, line, event, hasInferredTime, isUntimed } = events[index] ?? {};
    if (event === undefined || hasInferredTime || isUntimed) continue;
    const range = stepRangeOf(event);
    for (const [other, latest] of latestByLog) {
      if (other === file || latest <= range.latest) continue;
      const message = `${file}:${line ?? 0} was matched after a line of ${other} that has a later time, because the clocks of the logs were not compared`;
      return [{ ...traceProblem("TRC071", { file: run }, message), advisory: true }];
    }
    latestByLog.set(file, Math.max(range.earliest, latestByLog.get(file) ?? -Infinity));
  }
  return [];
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
      `${files.join(", ")} are validated as logs of separate processes, in any interleaving; it is unclear whether they are one rotated log`,
    ),
    repair:
      "If they are one rotated log, name the earlier files app.log.2 and app.log.1 and the latest app.log, or return a timestamp (at) with each event.",
  }));
};
