import type { Problem } from "../../../traces/problem.ts";
import { isAcknowledged } from "../../common/warnings.ts";
import type { LocatedProblem } from "./findSources.ts";

// The code that finds a problem rarely has the text of its line, so commands add it before they report the problem.

/**
 * Gives each problem that has a file and a line its `source`, if that line can be quoted. `since` is a value of
 * `Date.now()` from before the files were read, because a line of a file that has changed may not be the one at fault.
 * `tracesSince` takes its place for all files but specs and cfgs.
 */
export const quoteLines = async (
  problems: readonly Problem[],
  since: number,
  tracesSince = since,
): Promise<readonly Problem[]> => {
  const located = problems.filter(
    (problem): problem is LocatedProblem =>
      problem.file !== undefined &&
      problem.line !== undefined &&
      problem.source === undefined &&
      !isAcknowledged(problem),
  );
  if (located.length === 0) return problems;
  const sources = await (
    await import("./findSources.ts")
  ).findSources(located, { specs: since, traces: tracesSince });
  return problems.map((problem) => {
    const source = sources.get(problem);
    return source === undefined ? problem : { ...problem, source };
  });
};

/** Applies `quoteLines` to the errors and warnings of a report. */
export const quoteReport = async <Report extends Record<"errors" | "warnings", readonly Problem[]>>(
  report: Report,
  since: number,
  tracesSince = since,
): Promise<Report> => {
  const problems = await quoteLines([...report.errors, ...report.warnings], since, tracesSince);
  const errorCount = report.errors.length;
  return { ...report, errors: problems.slice(0, errorCount), warnings: problems.slice(errorCount) };
};
