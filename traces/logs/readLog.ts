import { readRegularFile, requireUnchanged } from "../files/regularFile.ts";
import type { Trace } from "../format/trace.ts";
import { allOf, failure, success, type Result } from "../problem.ts";
import { buildRunTraces } from "./grouping/buildRunTraces.ts";
import { runExclusively } from "./converters/deferredResults.ts";
import type { LogBatch, LogEntry } from "./logEntry.ts";
import { checkHeldEntries, LogReader, type ReaderOptions } from "./logReader.ts";
import { assignRuns } from "./grouping/runAssigner.ts";

export interface LogOptions extends Omit<ReaderOptions, "file"> {
  readonly spec: string;
}

/**
 * Reads the log of any program, or the files of a rotated log, oldest first. Returns one trace for each run and file.
 * The log may contain JSON lines, a JSON document or lines of text, and `fromLog` converts each record. Reports the
 * problems of a trace with the log's line numbers, CFG073 if `fromLog` throws, CFG074 if it returns no event, and CFG095
 * for a record that must not be skipped.
 */
export const readLog = async (
  log: string | readonly string[],
  options: LogOptions,
): Promise<Result<readonly Trace[]>> => {
  const files = [log].flat();
  const file = files.at(-1) ?? "";
  const reader = new LogReader({ ...options, file });
  const entries = await runExclusively(() => readEntries(files, reader));
  if (!entries.ok) return entries;
  const { lines, forms, counter, cutLines } = reader;
  const { runs, problems, unassignedLoss } = assignRuns({ entries: entries.value, forms }, { file, lines });
  const context = { ...reader.context, spec: options.spec, file, lines };
  const traces = allOf(runs.map((run) => buildRunTraces(run, context)));
  if (!traces.ok || problems.length > 0) return failure(...problems, ...(traces.ok ? [] : traces.problems));
  const ofLog = { ...(unassignedLoss && { unassignedLoss }), ...(cutLines.length > 0 && { cutLines }) };
  const endOf = reader.endWatch?.endOf;
  const all = traces.value
    .flat()
    .map((trace) => ({ ...trace, ...ofLog, ...(endOf && { logEnd: endOf(trace.run), logEnds: [endOf] }) }));
  const result = all.length === 0 ? reader.withoutSteps(options.spec) : success(all);
  return result.ok ? success(counter.attachTo(result.value)) : result;
};

/** Passes finished files through a reader, and ends the reader. */
const readEntries = async (
  files: readonly string[],
  reader: LogReader,
): Promise<Result<readonly LogEntry[]>> => {
  const entries: LogEntry[] = [];
  const add = (file: string, batch: Result<LogBatch>): Result<void> => {
    if (!batch.ok) return batch;
    for (const entry of batch.value.entries) entries.push(entry);
    return checkHeldEntries(file, entries);
  };
  for (const file of files) {
    const consume = async (chunks: AsyncIterable<Buffer>): Promise<Result<void>> => {
      let lineOffset: number | undefined = 0;
      for await (const text of chunks) {
        const added = add(file, await reader.push({ file, lineOffset, text }));
        if (!added.ok) return added;
        lineOffset = undefined;
      }
      return success(undefined);
    };
    const read = requireUnchanged(await readRegularFile(file, consume));
    if (!read.ok) return read;
  }
  const ended = add(files.at(-1) ?? "", await reader.end());
  return ended.ok ? success(entries) : ended;
};
