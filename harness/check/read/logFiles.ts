import { readdirSync } from "node:fs";
import path from "node:path";
import { traceProblem } from "../../../traces/format/codes.ts";
import { groupBy } from "../../../traces/groupBy.ts";
import type { Problem } from "../../../traces/problem.ts";
import { uncompressedName } from "../../../traces/files/compression.ts";
import { hasInvocation } from "../../../traces/files/jepsenStore.ts";
import { withoutCopies } from "../../../traces/files/logCopies.ts";
import { parseLogParts, groupRotatedFiles } from "../../../traces/files/rotatedLogs.ts";
import { areWrittenConcurrently } from "../../../traces/files/fileTimes.ts";
import {
  checkRotatedLog,
  findMissingFiles,
  findPossibleHoles,
  type RotationProblems,
} from "../../../traces/files/rotationProblems.ts";
import { areNumberedByHand, findSimilarNames } from "../../../traces/files/similarNames.ts";
import { readTextPrefix } from "../../../traces/files/regularFile.ts";
import { tryOrNull } from "../../common/files.ts";
import { areLogs } from "./fileKind.ts";
import { listClusterLogs } from "../../../traces/files/clusterRun.ts";
import type { FileGroup } from "./run.ts";

// Log files can be ambiguous: several files may be one rotated log, or the logs of one run. These
// functions choose an interpretation and warn about it.

/**
 * Returns CFG133 if there are several logs. They may be separate runs, the logs of the nodes of one run, or the parts of
 * one log, and only `merge` says which. That also holds if their events name runs, because two logs may name the same.
 */
export const requireOneLog = async (files: readonly string[]): Promise<Problem | null> => {
  const logs: string[] = [];
  for (const file of files) if (await areLogs([file])) logs.push(file);
  if (logs.length < 2) return null;
  return {
    code: "CFG133",
    file: logs[0],
    files: logs,
    message: `the config file does not say whether these logs belong to one run: ${formatFileList(logs)}`,
    repair:
      'Set "merge" to true if they do, and to false if each is a run of its own, or pass --merge or --no-merge.',
  };
};

/**
 * Checks the logs that consist of several files, among files that are one run. Traces of the recorder need no check,
 * because their headers count the incarnations.
 */
export const checkRotatedLogs = async (files: readonly string[]): Promise<RotationProblems> => {
  const { logs, ambiguous } = groupRotatedFiles(files);
  // The timestamps of their events may yet join ambiguous files into one log.
  const doubts = ambiguous.flatMap((group) => [
    ...(group.length > 2 ? findMissingFiles(group) : []),
    ...findPossibleHoles(parseLogParts(group)),
  ]);
  const results: RotationProblems[] = [{ errors: [], warnings: doubts }];
  for (const log of logs) {
    const start = log.length === 1 ? undefined : await readTextPrefix(log.at(-1) ?? "");
    if (log.length > 1 && !RECORDER_HEADER.test(start ?? ""))
      results.push(await checkRotatedLog(log, await areLogs(log)));
  }
  return {
    errors: results.flatMap(({ errors }) => errors),
    warnings: results.flatMap(({ warnings }) => warnings),
  };
};

const RECORDER_HEADER = /^[^\n]*"tla-conformance\/record"/;

/** Warns about logs that are validated as separate processes, although their names suggest one log. */
export const similarNameWarnings = async (files: readonly string[]): Promise<readonly Problem[]> => {
  const parts = parseLogParts(files);
  const current = new Set(parts.flatMap(({ file, key }) => (key.length === 0 ? [file] : [])));
  const representatives = [...groupBy(parts, ({ log }) => log).values()].map(
    (log) => (log.find(({ file }) => current.has(file)) ?? log[0]).file,
  );
  const warnings: Problem[] = [];
  for (const { files: group, hasCurrentFile } of findSimilarNames(representatives)) {
    if (areNumberedByHand(group) || !(await areLogs(group.slice(0, 2)))) continue;
    // Jepsen does not rotate histories, and collections of them are numbered.
    if (!hasCurrentFile && (await hasInvocation(group[0] ?? ""))) continue;
    // Next to `app.log`, a file with the same times may be a copy of it.
    if (!hasCurrentFile && (await areWrittenConcurrently(group))) continue;
    const kind = new Set(group.map((file) => path.dirname(file))).size > 1 ? "runs" : "processes";
    const message = `${formatFileList(group)} are validated as separate ${kind}, but may be one rotated log whose names do not show the order`;
    warnings.push({
      ...traceProblem("TRC065", { file: group.at(-1) ?? "" }, message),
      repair:
        "Concatenate them, oldest first, if they are one log, and otherwise name them alike, such as node-1.log and node-2.log.",
      files: group,
    });
  }
  return warnings;
};

/**
 * Returns TRC070 if merging has no effect, because each directory has one log, as with `logs/*\/app.log`. Such logs may be the
 * nodes of one run. A directory that is among `paths` is declared to be a run, and so is that of a cluster.
 */
export const findUnmergedLogs = async (
  runs: readonly FileGroup[],
  paths: readonly string[],
): Promise<Problem | null> => {
  const named = new Set(paths.map((entry) => path.resolve(entry)));
  const unnamed = runs.filter(
    ({ directory, files }) =>
      directory !== undefined && !named.has(path.resolve(directory)) && listClusterLogs(files).length === 0,
  );
  if (unnamed.length < 2 || unnamed.some(({ files }) => groupRotatedFiles(files).logs.length > 1))
    return null;
  const files = unnamed.flatMap((run) => run.files);
  if (!(await areLogs(files))) return null;
  const directories = formatFileList(unnamed.map(({ directory = "" }) => directory));
  const message = `nothing is merged, because each directory is a run, and these have one log each: ${directories}`;
  return {
    ...traceProblem("TRC070", { file: files[0] }, message),
    repair: "Put the logs in one directory if they are one run, and otherwise pass the directories by name.",
    files,
  };
};

/** Returns the files whose names have no rotation suffix, which are the ones a program writes to. */
const currentFiles = (files: readonly string[]): ReadonlySet<string> =>
  new Set(parseLogParts(files).flatMap(({ file, key }) => (key.length === 0 ? [file] : [])));

const formatFileList = (files: readonly string[]): string =>
  (files.length > 4 ? [...files.slice(0, 2), `${files.length - 3} more`, files.at(-1)] : files).join(", ");

/**
 * Warns about rotated files that were not passed. For example, `*.log` misses `app.log.1`, so `app.log` would
 * be validated as if the run started there. If `isMerged` is set, it also warns about the earlier
 * incarnations of a trace.
 */
export const unreadRotationWarnings = async (
  files: readonly string[],
  isMerged = false,
): Promise<readonly Problem[]> => {
  const warnings: Problem[] = [];
  for (const [directory, group] of groupBy(files, (file) => path.dirname(file))) {
    const passedNames = new Set(group.map((file) => uncompressedName(path.basename(file))));
    const isPassed = (name: string): boolean => passedNames.has(uncompressedName(name));
    // Listing a small directory synchronously is faster than dispatching to the thread pool.
    const names = tryOrNull(() => readdirSync(directory)) ?? [];
    const current = currentFiles(names);
    for (const log of groupRotatedFiles(names).logs) {
      const name = log.at(-1) ?? "";
      const file = path.join(directory, name);
      if (log.every(isPassed) || !isPassed(name) || !current.has(name)) continue;
      if (!isMerged && !(await areLogs([file]))) continue;
      const distinct = await withoutCopies(log.map((part) => path.join(directory, part)));
      const unread = distinct.map((part) => path.basename(part)).filter((part) => !isPassed(part));
      if (unread.length === 0) continue;
      warnings.push({
        ...traceProblem(
          "TRC065",
          { file },
          `earlier files of this log are not read: ${formatFileList(unread)}`,
        ),
        repair: "Pass them too if they belong to this run, and otherwise move them to another directory.",
      });
    }
  }
  return warnings;
};

/** Warns that `check --follow` treats all its files as one run, in cases where plain `check` might not. */
export const liveMergeWarnings = (
  files: readonly string[],
  merge: boolean | undefined,
): readonly Problem[] => {
  const { logs } = groupRotatedFiles(files);
  const ambiguousGroups = merge === undefined ? logs : merge ? [] : [files];
  return ambiguousGroups
    .filter((group) => group.length > 1)
    .map((group) => ({
      ...traceProblem(
        "TRC065",
        { file: group.at(-1) ?? "" },
        `--follow checks ${formatFileList(group)} as one run`,
      ),
      repair: "Add --merge if they are one run, and otherwise pass only the logs of one run.",
    }));
};
