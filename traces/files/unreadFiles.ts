import { existsSync, realpathSync, statSync, type Stats } from "node:fs";
import path from "node:path";
import { traceProblem } from "../format/codes.ts";
import type { Problem } from "../problem.ts";
import { uncompressedName } from "./compression.ts";
import { withoutGeneratedFiles } from "./generatedDirectory.ts";
import { withoutJepsenTests } from "./jepsenStore.ts";
import { readTextPrefix } from "./regularFile.ts";
import { parseLogParts } from "./rotatedLogs.ts";
import { isClusterTimeline } from "./clusterRun.ts";
import { listFiles } from "./findTraces.ts";

/** Matches the names that say that a file is a log. */
const LOG_NAME = /\.(?:log|jsonl|edn|ndjson)(?![a-z])/iu;
/** Matches other names that logs and their archives often have, including those without an extension. */
const POSSIBLE_LOG_NAME =
  /\.(?:txt|(?:std)?(?:out|err)|output|csv|tsv|json|trace|tar|tgz|[su])(?![a-z])|^[^.]*(?:\.\d+)?$/iu;

/** Matches a time, or a record of logfmt or JSON Lines, at the start of a file with any other name. */
const LOG_START = /^(?:.{0,30}\d\d:\d\d:\d\d|\W?1\d{9}|(?:time|ts|level)=|\{".*\}\r?\n\{")/u;

const MAX_LISTED_FILES = 3;

/**
 * Warns about the files below the directories among `paths` that may be input, but are not among the files that are
 * read. Logs count only if there is a converter, because a recorded program often has a log next to its trace.
 * `mayHaveStep` decides about each file that is no trace. Problems: TRC005.
 */
export const unreadFileWarnings = async (
  paths: readonly string[],
  files: readonly string[],
  mayHaveStep: ((file: string) => Promise<boolean>) | undefined,
): Promise<readonly Problem[]> => {
  const read = new Set(files);
  const directories = paths.filter((entry) => !read.has(entry) && statOf(entry)?.isDirectory() === true);
  const warnings: Problem[] = [];
  let isCovered: ((file: string, log: string) => boolean) | undefined;
  for (const directory of directories) {
    const listed = await withoutGeneratedFiles(directory, await listFiles(directory).catch(() => []));
    if (listed.every((file) => read.has(file))) continue;
    isCovered ??= createCoverageTest(files);
    const likely: string[] = [];
    const possible: string[] = [];
    for (const { file, log } of parseLogParts(await withoutJepsenTests(listed))) {
      const name = path.relative(directory, file);
      if (read.has(file) || /(?:^|[\\/])\./u.test(name) || isCovered(file, log)) continue;
      if (isClusterTimeline(file)) continue;
      const kind = await classify(file, mayHaveStep !== undefined);
      if (kind === undefined || (kind !== "trace" && (await mayHaveStep?.(file)) === false)) continue;
      (kind === "possible" ? possible : likely).push(name);
    }
    const names = [...likely, ...possible];
    if (names.length === 0) continue;
    const rest = names.length > MAX_LISTED_FILES ? ` and ${names.length - MAX_LISTED_FILES} more` : "";
    const message = `these files of the directory are not read: ${names.slice(0, MAX_LISTED_FILES).join(", ")}${rest}`;
    warnings.push({
      ...traceProblem("TRC005", { file: directory }, message),
      repair: "Pass the files by name in place of the directory.",
    });
  }
  return warnings;
};

/**
 * Warns about the traces in a directory that have replaced an earlier one, such as that of another row of a table
 * test. It is only a hint, because every program that has run twice leaves such a file, and without `--merge` the user
 * has asked for a verdict on the latest recording.
 */
export const unreadIncarnationWarnings = (
  paths: readonly string[],
  files: readonly string[],
): readonly Problem[] => {
  const [named, read] = [new Set(paths), new Set(files)];
  const [file, ...others] = files.filter(
    (name) =>
      name.endsWith(".ndjson") && !named.has(name) && !read.has(`${name}.1`) && existsSync(`${name}.1`),
  );
  if (file === undefined) return [];
  const rest = others.length === 0 ? "" : ` and ${others.length} more`;
  const message = `earlier recordings to this file${rest} are not read, such as ${path.basename(file)}.1`;
  const repair =
    "Add --merge if the program was restarted, and otherwise move or remove the earlier recordings.";
  const warning: Problem = { ...traceProblem("TRC065", { file }, message), repair, files: [file, ...others] };
  return [{ ...warning, advisory: true, hint: true }];
};

/**
 * Creates a test for files that need no warning here: other names of what is read, and earlier parts of a log or trace
 * that is read, which have their own warning.
 */
const createCoverageTest = (files: readonly string[]): ((file: string, log: string) => boolean) => {
  const names = new Set(files.map((file) => path.normalize(uncompressedName(file))));
  const realPaths = new Set([...files, ...new Set(files.map((file) => path.dirname(file)))].map(realPathOf));
  return (file, log) =>
    names.has(uncompressedName(file)) || names.has(log) || realPaths.has(realPathOf(file));
};

const classify = async (
  file: string,
  readsLogs: boolean,
): Promise<"trace" | "likely" | "possible" | undefined> => {
  const stats = statOf(file);
  // The listing has a directory only if it is a symbolic link, which is not followed.
  if (stats?.isDirectory() === true) return "possible";
  if (stats === undefined || stats.size === 0) return undefined;
  const name = path.basename(file);
  const isLogName = LOG_NAME.test(name);
  if (!isLogName && !POSSIBLE_LOG_NAME.test(name) && uncompressedName(name) === name)
    return readsLogs && LOG_START.test((await readTextPrefix(file)) ?? "") ? "possible" : undefined;
  if (/^[^]{0,2000}"format"\s*:\s*"(?:tla-trace|ITF)"/u.test((await readTextPrefix(file)) ?? ""))
    return "trace";
  if (readsLogs && isLogName) return "likely";
  return readsLogs && !PROJECT_FILE.test(name) ? "possible" : undefined;
};

const PROJECT_FILE =
  /^(?:package(?:-lock)?\.json|.*config\.json|readme.*|licen[cs]e.*|makefile|dockerfile)$/iu;

const statOf = (file: string): Stats | undefined => {
  try {
    return statSync(file);
  } catch {
    return undefined;
  }
};

const realPathOf = (file: string): string => {
  try {
    return realpathSync.native(file);
  } catch {
    return path.resolve(file);
  }
};
