import path from "node:path";
import type { RecordCounts } from "../../../traces/logs/logEvent.ts";
import type { ReportSources } from "../../report/behaviour/caseBehaviour.ts";
import { checkReportsIn, type Report } from "../../report/report.ts";

// A blob has only the lines of a log that a report may show, because the others may have secrets.

/** Returns, by absolute path, the lines of the events of some runs, and those that an error or a divergence cites. */
export const listCitedLines = async (
  report: Report,
  runs: Iterable<string>,
  traceOf: ReportSources["traceOf"],
): Promise<ReadonlyMap<string, ReadonlySet<number>>> => {
  const lines = new Map<string, Set<number>>();
  const add = (file: string | undefined, line: number | undefined): void => {
    if (file === undefined || line === undefined) return;
    lines.set(file, (lines.get(file) ?? new Set<number>()).add(line));
  };
  for (const { errors, traces } of checkReportsIn(report)) {
    for (const { file, line } of errors) add(file, line);
    for (const { file, divergence } of traces) add(divergence?.file ?? file, divergence?.line);
  }
  for (const run of runs)
    for (const { file = run, line } of (await traceOf(run))?.events ?? []) add(file, line);
  const byPath = new Map<string, ReadonlySet<number>>();
  for (const [file, numbers] of lines)
    byPath.set(path.resolve(file), new Set([...(byPath.get(path.resolve(file)) ?? []), ...numbers]));
  return byPath;
};

/** Empties all other lines, so that these keep their numbers. */
export const keepLines = (content: Buffer, numbers: ReadonlySet<number> = new Set()): Buffer =>
  Buffer.from(
    content
      .toString()
      .split("\n")
      .map((line, index) => (numbers.has(index + 1) ? line : ""))
      .join("\n"),
  );

/** A warning about a record may be acknowledged. The lines that the report does quote are stored separately. */
export const withoutQuotes = (records: RecordCounts): RecordCounts =>
  records.warnings === undefined
    ? records
    : { ...records, warnings: records.warnings.map(({ source: _source, ...warning }) => warning) };
