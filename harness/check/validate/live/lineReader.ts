import { traceProblem } from "../../../../traces/format/codes.ts";
import { isObject } from "../../../../traces/format/jsonValue.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import type { FromLog, LogEvent } from "../../../../traces/logs/logEvent.ts";
import { createLogReader, isTraceStart } from "../../../../traces/logs/readLog.ts";
import type { RecordCounter } from "../../../../traces/logs/recordCounts.ts";
import { isOperation } from "../../../../traces/ordering/times.ts";
import { allOf, failure, success, type Problem, type Result } from "../../../../traces/problem.ts";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import { allWithListsAsSets } from "../../input/listsAsSets.ts";
import { mapWithoutStandIns } from "../../input/values/mapValues.ts";
import type { NewLines } from "./liveLogs.ts";
import { createOverlapFinder, type Chunk } from "./liveOrder.ts";

export type LineReader = (lines: NewLines) => Promise<Result<readonly Chunk[]>>;

/** Creates a reader that converts the new lines of one log to events. It is given the log's first lines. */
export const createLineReader = (
  { log, text: initialText }: NewLines,
  spec: LoadedSpec,
  counter?: RecordCounter,
): LineReader => {
  const fromLog = spec.declarations?.fromLog;
  const isTrace = fromLog === undefined || isTraceStart(initialText);
  const isFromRecorder = isTraceStart(initialText) && /^[^\n]*"tla-conformance\/record"/.test(initialText);
  const overlaps = createOverlapFinder();
  const seen = { seq: 0, skipsNumber: false, hasNodeSeq: false };
  const read = createLogReader({
    file: log,
    spec: spec.model.rootModule,
    fromLog: isTrace ? fromTrace : fromLog,
    counter: isTrace ? undefined : counter,
    // The run's name and constants hold for later lines too.
    earlierFiles: { runEntries: [], ids: new Set() },
    onRecord: ({ value }, events) => {
      overlaps.add(events);
      if (!isTrace || !isObject(value)) return;
      const seq = Number(value["seq"] ?? 0);
      seen.skipsNumber ||= seq !== 0 && seq !== seen.seq + 1;
      seen.hasNodeSeq ||= "nodeSeq" in value;
      seen.seq = seq;
    },
  });
  /** The number of lines that the reader has counted, and the number of lines in the file before those. */
  let countedLines = 0;
  let lineOffset = 0;
  return async ({ text, file, lineOffset: newLineOffset }) => {
    const isNewFile = newLineOffset !== lineOffset + countedLines;
    if (isNewFile) [countedLines, lineOffset] = [0, newLineOffset];
    countedLines += text.split("\n").length - 1;
    const logged = await read(text, isNewFile);
    const traces = isTrace ? logged : allWithListsAsSets(logged, spec);
    const operation = isFromRecorder && traces.ok ? findOperation(traces.value) : undefined;
    if (operation !== undefined)
      return failure(unsupportedOperationProblem(file, operation.line + lineOffset));
    if (!traces.ok) return traces;
    const isInPlace = file === log && lineOffset === 0;
    const relocate = <T extends { readonly line: number }>(item: T): T =>
      isInPlace ? item : { ...item, file, line: item.line + lineOffset };
    const overlap = overlaps.endChunk() ?? (seen.skipsNumber ? `seq skips a number in ${file}` : undefined);
    return allOf(
      traces.value.map((trace) => {
        const chunk = { ...trace, events: trace.events.map(relocate), gap: trace.gap && relocate(trace.gap) };
        const mapped = mapWithoutStandIns(chunk, spec, "--follow");
        return mapped.ok ? success({ ...mapped.value, overlap, hasNodeSeq: seen.hasNodeSeq }) : mapped;
      }),
    );
  };
};

const findOperation = (traces: readonly Trace[]) =>
  traces.flatMap(({ events }) => events).find(({ event }) => isOperation(event));

/**
 * Rejects recorded operations, because a response would arrive too late for the events between it and its
 * invocation.
 */
const unsupportedOperationProblem = (file: string, line: number): Problem => ({
  ...traceProblem(
    "TRC067",
    { file, line },
    "--follow cannot check operations recorded with begin() and end()",
  ),
  repair: "Omit --follow, and check the file again when it has grown.",
});

/** Converts a line of a trace file, so that a trace can be read like any other log. */
const fromTrace: FromLog = (record) => {
  const { format, gap, constants, ...line } = record as LogEvent &
    Readonly<Record<"format" | "gap", unknown>>;
  if (format !== undefined) return constants && { constants };
  return gap === undefined
    ? Object.fromEntries(Object.entries(line).filter(([name]) => name !== "seq" && name !== "nodeSeq"))
    : { lost: true };
};
