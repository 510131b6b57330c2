import { isItfFile, isItfStart, isTraceStart, readHeader } from "../../../traces/files/fileStart.ts";
import { readTextPrefix } from "../../../traces/files/regularFile.ts";
import { success, type Result, failure } from "../../../traces/problem.ts";
import { isTlcDumpStart, tlcDumpProblem } from "../../../traces/logs/itf/tlcDump.ts";

export type FileKind = "trace" | "itf" | "log";

/** Returns the kind that a file has whatever the config file says. */
const declaredKind = (file: string, start: string): "trace" | "itf" | undefined =>
  isTraceStart(start) ? "trace" : isItfFile(file) ? "itf" : undefined;

/**
 * Decides how a file is read, whatever its size and whoever reads it. The records of a log may happen to be valid
 * events, so only a header rules out `fromLog`. `start` is the start of a growing log.
 */
export const classifyFile = async (
  file: string,
  hasConverter = false,
  start?: string,
): Promise<Result<FileKind>> => {
  if (file.endsWith(".ndjson") && !hasConverter) return success("trace");
  // The reader of traces reports why a file is unreadable.
  const text = start ?? (await readTextPrefix(file));
  if (text === undefined) return success("trace");
  const declared = declaredKind(file, text);
  if (declared !== undefined) return success(declared);
  if (hasConverter) return success("log");
  return isTlcDumpStart(text) ? failure(tlcDumpProblem(file)) : success(isItfStart(text) ? "itf" : "trace");
};

export type FileKinds = readonly (readonly [file: string, kind: Result<FileKind>])[];

export const classifyFiles = async (files: readonly string[], hasConverter = false): Promise<FileKinds> => {
  const kinds: FileKinds[number][] = [];
  for (const file of files) kinds.push([file, await classifyFile(file, hasConverter)]);
  return kinds;
};

/**
 * Returns whether `classifyFile` would give all files to a converter, if there is one. Unreadable files
 * are reported later, by the reader.
 */
export const areLogs = async (files: readonly string[]): Promise<boolean> => {
  for (const file of files)
    if (declaredKind(file, (await readTextPrefix(file)) ?? "") !== undefined) return false;
  return true;
};

/** The `producer` of the traces that `fromRun` returns, and so of those that `debug`, `mutate` and `shrink` save. */
export const FROM_RUN_PRODUCER = "tla-conformance/fromRun";

export const areFromRunResults = async (files: readonly string[]): Promise<boolean> => {
  for (const file of files) if ((await readHeader(file))?.producer?.name !== FROM_RUN_PRODUCER) return false;
  return files.length > 0;
};
