import { isItfFile, isItfStart, isTraceStart, readHeader } from "../../../traces/files/fileStart.ts";
import { readTextPrefix } from "../../../traces/files/regularFile.ts";
import { success, type Result, failure } from "../../../traces/problem.ts";
import { isTlcDumpStart, tlcDumpProblem } from "../../../traces/logs/itf/tlcDump.ts";
import { NO_DECLARATIONS } from "../../spec/actions/actionContext.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { LogConverter } from "../../../traces/logs/converters/converter.ts";

/** How a file is read: as a trace, as ITF, or as a log with this converter. */
export type FileKind = "trace" | "itf" | LogConverter;

type Spec = Pick<LoadedSpec, "declarations">;

/** Returns the kind that a file has whatever the config file says. */
const declaredKind = (file: string, start: string): "trace" | "itf" | undefined =>
  isTraceStart(start) ? "trace" : isItfFile(file) ? "itf" : undefined;

/**
 * Decides how a file is read, whatever its size and whoever reads it. The records of a log may happen to be valid
 * events, so only a header rules out `fromLog`. `start` is the start of a growing log.
 */
export const classifyFile = async (
  file: string,
  { declarations: { fromLog } = NO_DECLARATIONS }: Spec,
  start?: string,
): Promise<Result<FileKind>> => {
  if (file.endsWith(".ndjson") && fromLog === undefined) return success("trace");
  // The reader of traces reports why a file is unreadable.
  const text = start ?? (await readTextPrefix(file));
  if (text === undefined) return success("trace");
  const declared = declaredKind(file, text);
  if (declared !== undefined) return success(declared);
  if (fromLog !== undefined) return success(fromLog);
  return isTlcDumpStart(text) ? failure(tlcDumpProblem(file)) : success(isItfStart(text) ? "itf" : "trace");
};

export type FileKinds = readonly (readonly [file: string, kind: Result<FileKind>])[];

export const classifyFiles = async (files: readonly string[], spec: Spec): Promise<FileKinds> => {
  const kinds: FileKinds[number][] = [];
  for (const file of files) kinds.push([file, await classifyFile(file, spec)]);
  return kinds;
};

/** Returns the converter of files that are all logs. */
export const converterOf = (kinds: FileKinds): LogConverter | undefined => {
  const converters = kinds.flatMap(([, kind]) =>
    kind.ok && typeof kind.value !== "string" ? kind.value : [],
  );
  return converters.length === kinds.length ? converters.at(-1) : undefined;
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
