import type { Trace } from "../../format/trace.ts";
import { groupBy } from "../../groupBy.ts";
import { allOf, failure, success, type Problem, type Result } from "../../problem.ts";
import { joinContinuedFiles } from "../continuedFiles.ts";
import type { LineMap } from "../lineMap.ts";
import { createConflictReporter, type LogEntry } from "../logEntry.ts";
import { arrangeRun, buildTrace, collectConstants, type LogContext } from "./logRuns.ts";
import type { RunEntries } from "./runAssigner.ts";

export interface RunContext extends Omit<LogContext, "ids"> {
  readonly spec: string;
  readonly lines: LineMap;
}

/**
 * Builds the traces of a run, one for each file of its log in which it has steps. A new file may mean that the program
 * has restarted, so each is sorted on its own, and may begin with `Init`, unless it is known to continue the previous one.
 */
export const buildRunTraces = (
  { name, lossBefore, entries }: RunEntries,
  { lines, ...context }: RunContext,
): Result<readonly Trace[]> => {
  const log = { ...context, ids: new Set<string>() };
  const problems: Problem[] = [];
  const report = createConflictReporter(log.file, problems);
  const locate = (entry: LogEntry): LogEntry => ({
    ...entry,
    log: log.file,
    location: lines.locate(entry.location),
  });
  const parts = lines.isIdentity
    ? [entries]
    : joinContinuedFiles(
        [...groupBy(entries, ({ location }) => lines.spanOf(location.line)).values()].map((part) =>
          part.map(locate),
        ),
        report,
      );
  const sharedConstants = parts.length > 1 ? collectConstants(parts.flat(), report) : undefined;
  if (problems.length > 0) return failure(...problems);
  const buildPart = (part: readonly LogEntry[], index: number): Result<readonly Trace[]> => {
    for (const { event } of parts[index - 1] ?? [])
      if (event?.id !== undefined) log.ids.add(String(event.id));
    const run = arrangeRun({ name, lossBefore, entries: part }, log);
    return run.ok
      ? buildTrace({ ...run.value, constants: sharedConstants ?? run.value.constants }, log)
      : run;
  };
  const traces = allOf(parts.map(buildPart));
  return traces.ok ? success(traces.value.flat()) : traces;
};
