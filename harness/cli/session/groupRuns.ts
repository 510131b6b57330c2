import { unreadFileWarnings } from "../../../traces/files/unreadFiles.ts";
import type { Problem } from "../../../traces/problem.ts";
import type { FileGroup } from "../../check/read/run.ts";
import type { Declarations } from "../../spec/load/declarations.ts";
import type { Project } from "../config/project.ts";
import { failOn } from "./command.ts";
import { expandGlobs } from "./userFiles.ts";

/** Runs to validate. Each is the path of one file, or several logs to merge. */
export type Runs = readonly (string | FileGroup)[];

type Grouping = Pick<Declarations, "merge" | "conversion" | "acknowledge">;

/** Returns whether the files in each directory form one run. `fromRun` always needs them together. */
export const mergesLogs = ({ merge, conversion }: Grouping = {}): boolean =>
  merge === true || conversion === "fromRun";

/**
 * Groups files into runs: one per directory if the logs are merged, and otherwise one per file.
 * The code for logs is imported lazily, because traces with cached verdicts do not need it. `paths` are those that
 * the user has written.
 */
export const groupIntoRuns = async (
  files: readonly string[],
  grouping: Grouping = {},
  paths: readonly string[] = [],
): Promise<{ readonly runs: Runs; readonly warnings: readonly Problem[] }> => {
  if (mergesLogs(grouping)) {
    const { groupByDirectory } = await import("../../check/assemble/mergedRuns.ts");
    const runs = await separateSavedTraces(await groupByDirectory(files), grouping);
    return { runs, warnings: await checkMergedFiles(runs, grouping, paths) };
  }
  if (grouping.merge === false || grouping.conversion === undefined) return { runs: files, warnings: [] };
  const { requireOneLog, unreadRotationWarnings } = await importLogFiles();
  failOn(await requireOneLog(files));
  return { runs: files, warnings: await unreadRotationWarnings(files) };
};

/** A trace that was saved from a result of `fromRun` is a whole run, whichever files are next to it. */
export const separateSavedTraces = async (
  runs: readonly FileGroup[],
  { conversion }: Grouping,
): Promise<readonly FileGroup[]> => {
  if (conversion !== "fromRun") return runs;
  const { areFromRunResults } = await import("../../check/read/fileKind.ts");
  const separated: FileGroup[] = [];
  for (const run of runs) {
    const saved: string[] = [];
    for (const file of run.files) if (await areFromRunResults([file])) saved.push(file);
    const logs = run.files.filter((file) => !saved.includes(file));
    if (logs.length > 0 || saved.length === 0) separated.push({ ...run, files: logs });
    separated.push(...saved.map((file) => ({ files: [file] })));
  }
  return separated;
};

/** Returns the warnings about the files of merged runs, for the `paths` that the user has written. Fails like `requireWholeLogs`. */
export const checkMergedFiles = async (
  runs: readonly FileGroup[],
  grouping: Grouping,
  paths: readonly string[],
): Promise<readonly Problem[]> => {
  const { similarNameWarnings, findUnmergedLogs, unreadRotationWarnings } = await importLogFiles();
  const isAccepted = grouping.acknowledge?.some(({ code }) => code === "TRC070") === true;
  if (grouping.merge === true && !isAccepted) failOn(await findUnmergedLogs(runs, paths));
  const allFiles = runs.flatMap(({ files }) => files);
  // `fromRun` orders the records of all files itself.
  const mayBeMisread = grouping.conversion !== undefined && grouping.conversion !== "fromRun";
  return [
    ...(await requireWholeLogs(runs)),
    ...(mayBeMisread ? await similarNameWarnings(allFiles) : []),
    ...(await unreadRotationWarnings(allFiles, true)),
  ];
};

/** Fails if a file of a rotated log is missing, duplicated or out of order. Returns the doubts about the order. */
export const requireWholeLogs = async (runs: readonly FileGroup[]): Promise<readonly Problem[]> => {
  const { checkRotatedLogs } = await importLogFiles();
  const results = [];
  for (const { files } of runs) results.push(await checkRotatedLogs(files));
  failOn(...results.flatMap(({ errors }) => errors));
  return results.flatMap(({ warnings }) => warnings);
};

/** Warns about files that are not read, in the directories among the paths, or else among the project's `traces`. */
export const warnUnreadFiles = async (
  paths: readonly string[],
  files: readonly string[],
  { traces, converters: { fromLog } }: Project,
): Promise<readonly Problem[]> =>
  unreadFileWarnings(
    await expandGlobs(paths.length > 0 ? paths : traces),
    files,
    fromLog &&
      (async (file) =>
        (await import("../../../traces/logs/mayHaveStep.ts")).mayHaveStep(file, files, fromLog)),
  );

const importLogFiles = () => import("../../check/read/logFiles.ts");
