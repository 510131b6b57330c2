import { readRunLogs, type RunTraces } from "../../../traces/logs/converters/fromRun.ts";
import { createRunRecords, type RunRecords } from "../../../traces/logs/grouping/runRecords.ts";
import { success, type Result } from "../../../traces/problem.ts";
import { withEventTable, type ListedTrace } from "../../../traces/table/eventTable.ts";
import { needsRunRecords, type DeclaredSpec } from "../../spec/load/declarations.ts";
import { areFromRunResults, classifyFiles } from "../read/fileKind.ts";
import { finishedLogs, type LogSource } from "../read/logSource.ts";
import { isFile, type FileGroup, type ReadLogs } from "../read/run.ts";
import type { Converters } from "./converters.ts";
import { convertLogs, type OpenStream } from "./convertLogs.ts";
import type { ProgressSession } from "../read/progressMeter.ts";

export interface InputConversion<Outcome> {
  readonly spec: DeclaredSpec;
  readonly converters: Converters;
  readonly signal?: AbortSignal | undefined;
  readonly session?: ProgressSession | undefined;
  /** Whether to read on after a record of a growing log that has an error. */
  readonly keepGoing?: boolean | undefined;
  /** Returns the result of `fromRun` for logs that were read while the spec was loading. */
  readonly takePrefetched?: (input: FileGroup) => Promise<Result<RunTraces>> | undefined;
  /** Without this, logs of any size are converted to tables. */
  readonly openStream?: OpenStream<Outcome> | undefined;
}

/**
 * Converts the logs of an input, and returns their runs as tables, or the outcome of the stream that has taken them.
 * Returns undefined for an input without logs.
 */
export const convertInput = async <Outcome = never>(
  input: string | FileGroup | LogSource,
  { spec, converters, signal, session, keepGoing, takePrefetched, openStream }: InputConversion<Outcome>,
): Promise<ReadLogs | { readonly streamed: Outcome } | undefined> => {
  const { fromLog, fromRun } = converters;
  const records = needsRunRecords(spec.declarations) ? createRunRecords(converters) : undefined;
  if (!isFile(input) && "read" in input) {
    const conversion = { spec, fromLog, records, keepsGoing: keepGoing === true };
    const result = await convertLogs(input, conversion, openStream);
    if ("ok" in result) throw new Error("growing logs need a stream");
    return result;
  }
  if (fromLog === undefined) return undefined;
  const group = isFile(input) ? { files: [input] } : input;
  const common = { input: group, checkRun: fromLog.checkRun };
  if (fromRun !== undefined && !isFile(input)) {
    if (await areFromRunResults(group.files)) return undefined;
    const functions = { spec: spec.model.rootModule, fromLog, fromRun };
    const traces = await (takePrefetched?.(group) ?? readRunLogs(group.files, functions, records));
    return { ...common, logs: toTables(traces) };
  }
  const kinds = await classifyFiles(group.files, true);
  const logs = kinds.flatMap(([file, kind]) => (kind.ok && kind.value === "log" ? file : []));
  if (logs.length === 0) return undefined;
  const otherFiles = [...new Set(group.files).difference(new Set(logs))];
  // A stream would lack the events of the trace files.
  const stream = otherFiles.length === 0 ? openStream : undefined;
  const result = await convertLogs(finishedLogs(logs, signal), { spec, fromLog, records, session }, stream);
  return "ok" in result ? { ...common, otherFiles, logs: toTables(result) } : result;
};

/** A command may convert any number of logs before it searches one, so it keeps neither events as objects nor records. */
const toTables = (logs: Result<RunTraces>): Result<RunTraces<ListedTrace>> => {
  if (!logs.ok) return logs;
  const { traces, records, story } = logs.value;
  return success({
    traces: traces.map(withEventTable),
    records: records && keepSetups(new Map(traces.map(({ run }) => [run, records.setupOf(run)]))),
    story,
  });
};

/** This is a function of its own, because a closure in `toTables` would keep the records alive. */
const keepSetups = (
  setups: ReadonlyMap<string | undefined, ReturnType<RunRecords["setupOf"]>>,
): RunTraces["records"] => ({
  setupOf: (run) => setups.get(run),
});
