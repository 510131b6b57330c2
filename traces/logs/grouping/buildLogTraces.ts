import type { Trace } from "../../format/trace.ts";
import { allOf, failure, success, type Result } from "../../problem.ts";
import type { LogEntry } from "../logEntry.ts";
import type { LogReader } from "../logReader.ts";
import { buildRunTraces } from "./buildRunTraces.ts";
import { assignRuns } from "./runAssigner.ts";

/**
 * Builds one trace for each run and file of a log, from all entries that its reader has returned. Reports the problems of
 * a trace with the log's line numbers, and CFG074 if the log has no event.
 */
export const buildLogTraces = (
  entries: readonly LogEntry[],
  reader: LogReader,
  { file, spec }: { readonly file: string; readonly spec: string },
): Result<readonly Trace[]> => {
  const { lines, forms, counter, cutLines } = reader;
  const { runs, problems, unassignedLoss } = assignRuns({ entries, forms }, { file, lines });
  const context = { ...reader.context, spec, file, lines };
  const traces = allOf(runs.map((run) => buildRunTraces(run, context)));
  if (!traces.ok || problems.length > 0) return failure(...problems, ...(traces.ok ? [] : traces.problems));
  const ofLog = { ...(unassignedLoss && { unassignedLoss }), ...(cutLines.length > 0 && { cutLines }) };
  const endOf = reader.endWatch?.endOf;
  const all = traces.value
    .flat()
    .map((trace) => ({ ...trace, ...ofLog, ...(endOf && { logEnd: endOf(trace.run), logEnds: [endOf] }) }));
  const result = all.length === 0 ? reader.withoutSteps(spec) : success(all);
  return result.ok ? success(counter.attachTo(result.value)) : result;
};
