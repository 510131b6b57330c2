import type { Problem } from "../../../traces/problem.ts";
import type { MergedRun } from "../../check/input/mergedRuns.ts";
import type { Declarations } from "../../spec/actionContext.ts";

/** Runs to validate. Each is the path of one file, or several logs to merge. */
export type Runs = readonly (string | MergedRun)[];

type Grouping = Pick<Declarations, "merge" | "fromLog" | "findFromLog" | "fromRun">;

/** Returns whether the files in each directory form one run. `fromRun` always needs them together. */
export const mergesLogs = ({ merge, fromRun }: Grouping = {}): boolean =>
  merge === true || fromRun !== undefined;

export const mayHaveLogs = (files: readonly string[], { fromLog, findFromLog }: Grouping): boolean =>
  fromLog !== undefined || (findFromLog !== undefined && files.some((file) => !file.endsWith(".ndjson")));

/**
 * Groups files into runs: one per directory if the logs are merged, and otherwise one per log with its rotated files.
 * The code for logs is imported lazily, because traces with cached verdicts do not need it.
 */
export const groupIntoRuns = async (
  files: readonly string[],
  grouping: Grouping = {},
): Promise<{ readonly runs: Runs; readonly warnings: readonly Problem[] }> => {
  if (mergesLogs(grouping)) {
    const { groupByDirectory } = await import("../../check/input/mergedRuns.ts");
    const runs = await groupByDirectory(files);
    return {
      runs,
      warnings: await findUnreadFiles(
        runs.flatMap((run) => run.files),
        true,
      ),
    };
  }
  if (grouping.merge === false || !mayHaveLogs(files, grouping)) return { runs: files, warnings: [] };
  const { groupRotatedLogs } = await import("../../check/input/logFiles.ts");
  const { runs, warnings } = await groupRotatedLogs(files);
  return { runs, warnings: [...warnings, ...(await findUnreadFiles(files, false))] };
};

/** Warns about the rotated files and earlier incarnations that are not among the files. */
export const findUnreadFiles = async (
  files: readonly string[],
  isMerged: boolean,
): Promise<readonly Problem[]> =>
  (await import("../../check/input/logFiles.ts")).unreadRotationWarnings(files, isMerged);
