import { isItfFile, isItfStart, isTraceStart } from "../../../traces/files/fileStart.ts";
import { readTextPrefix } from "../../../traces/files/regularFile.ts";
import type { LogConverter } from "../../../traces/logs/logEvent.ts";
import { success, type Result, failure } from "../../../traces/problem.ts";
import { isTlcDumpStart, tlcDumpProblem } from "../../../traces/logs/tlcDump.ts";
import { NO_DECLARATIONS } from "../../spec/actions/actionContext.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";

/** How a file is read: as a trace, as ITF, or as a log with this converter. */
export type FileKind = "trace" | "itf" | LogConverter;

type Spec = Pick<LoadedSpec, "declarations">;

/**
 * Decides how a file is read, whatever its size and whoever reads it. The records of a log may happen to be valid
 * events, so only a header rules out `fromLog`. `start` is the start of a growing log.
 */
export const classifyFile = async (
  file: string,
  { declarations: { fromLog, findFromLog } = NO_DECLARATIONS }: Spec,
  start?: string,
): Promise<Result<FileKind>> => {
  if (file.endsWith(".ndjson") && (fromLog ?? findFromLog) === undefined) return success("trace");
  // The reader of traces reports why a file is unreadable.
  const text = start ?? (await readTextPrefix(file));
  if (text === undefined || isTraceStart(text)) return success("trace");
  if (isItfFile(file)) return success("itf");
  const converter = (await findFromLog?.()) ?? success(fromLog);
  if (!converter.ok) return converter;
  if (converter.value !== undefined) return success(converter.value);
  return isTlcDumpStart(text) ? failure(tlcDumpProblem(file)) : success(isItfStart(text) ? "itf" : "trace");
};

/** Returns the converter of files that are all logs. If it cannot be loaded, `classifyFile` reports why. */
export const converterOf = async (
  files: readonly string[],
  spec: Spec,
): Promise<LogConverter | undefined> => {
  let converter: LogConverter | undefined;
  for (const file of files) {
    const kind = await classifyFile(file, spec);
    if (!kind.ok || typeof kind.value === "string") return undefined;
    converter = kind.value;
  }
  return converter;
};
