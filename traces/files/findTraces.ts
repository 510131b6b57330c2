import { realpathSync } from "node:fs";
import { stat, readdir } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { groupBy } from "../groupBy.ts";
import { traceProblem } from "../format/codes.ts";
import { success, type Problem, type Result, failure } from "../problem.ts";
import { readTextPrefix, systemProblem } from "./regularFile.ts";
import { withoutCopies } from "./logCopies.ts";
import { selectJepsenHistories } from "./jepsenStore.ts";
import { parseLogParts } from "./rotatedLogs.ts";
import { isTraceStart } from "./fileStart.ts";

/**
 * Expands paths to trace files, in order and without duplicates. A file is used whatever its name. A
 * directory expands to the sorted `*.ndjson` files below it, or else to its logs, or else to its ITF files. The
 * directory of a Jepsen test has one log, its history. Problems: TRC001, TRC002, TRC005.
 */
export const findTraces = async (paths: readonly string[]): Promise<Result<readonly string[]>> => {
  if (paths.length === 0) return failure(traceProblem("TRC005", {}, "expected a path, found none"));
  const problems: Problem[] = [];
  const files: string[] = [];
  for (const path of paths) {
    const traces = await expandPath(path);
    if (!traces.ok) problems.push(...traces.problems);
    else for (const file of traces.value) files.push(file);
  }
  if (problems.length > 0) return failure(...problems);
  const distinctFiles = withoutAliases(files);
  // Only rotation leaves copies among the files that a user names.
  const hasLogs = distinctFiles.some((file) => !file.endsWith(".ndjson"));
  const hasRotation = hasLogs && parseLogParts(distinctFiles).some(({ key }) => key.length > 0);
  return success(hasRotation ? await withoutCopies(distinctFiles) : distinctFiles);
};

/** Keeps the first path of each file. Its directory may have several names, such as Jepsen's `store/latest`. */
const withoutAliases = (files: readonly string[]): readonly string[] => {
  const directories = new Set(files.map((file) => dirname(file)));
  const realPaths = new Map([...directories].map((directory) => [directory, realDirectory(directory)]));
  const aliases = groupBy(files, (file) => join(realPaths.get(dirname(file)) ?? "", basename(file)));
  return [...aliases.values()].flatMap((paths) => paths.slice(0, 1));
};

const realDirectory = (directory: string): string => {
  try {
    return realpathSync(directory);
  } catch {
    // The reader reports why the file is inaccessible.
    return resolve(directory);
  }
};

const expandPath = async (path: string): Promise<Result<readonly string[]>> => {
  try {
    if (!(await stat(path)).isDirectory()) return success([path]);
    const files = await listFiles(path);
    const traces = files.filter((file) => file.endsWith(".ndjson"));
    if (traces.length > 0) return success(traces);
    const logs = await selectJepsenHistories(files, await selectLogs(files));
    if (!logs.ok || logs.value.length > 0) return logs;
    const itfFiles = files.filter((file) => file.endsWith(".itf.json"));
    if (itfFiles.length > 0) return success(itfFiles);
    const message =
      "expected *.ndjson, *.log, *.jsonl, *.edn or *.itf.json files in the directory, found none";
    return failure(traceProblem("TRC005", { file: path }, message));
  } catch (error) {
    return failure(systemProblem(path, error));
  }
};

/**
 * Selects the logs and their rotated files, without duplicates. Earlier incarnations of a trace are excluded,
 * because its header determines which belong to it.
 */
const selectLogs = async (files: readonly string[]): Promise<readonly string[]> => {
  const logs: string[] = [];
  for (const { file, log } of parseLogParts(files))
    if (
      LOG_EXTENSION.test(file) ||
      (LOG_EXTENSION.test(log) && !isTraceStart((await readTextPrefix(file)) ?? ""))
    )
      logs.push(file);
  return withoutCopies(logs);
};

/** Matches the files that are read from a directory without traces. */
export const LOG_EXTENSION = /\.(log|jsonl|edn)$/;

/** The file that a check writes to its run directory, which is not a trace. */
const VERDICTS_FILE = "verdicts.ndjson";

/**
 * Lists all files below a directory. Symbolic links to directories are not followed, because they may form
 * cycles. Node's recursive `readdir` follows them in some versions.
 */
export const listFiles = async (directory: string): Promise<readonly string[]> => {
  const [directories, files]: [string[], string[]] = [[directory], []];
  // Directories are added during the iteration.
  for (const parent of directories)
    for (const entry of await readdir(parent, { withFileTypes: true }))
      if (entry.isDirectory()) directories.push(join(parent, entry.name));
      else if (entry.name !== VERDICTS_FILE) files.push(join(parent, entry.name));
  return files.sort();
};
