import { realpathSync, statSync } from "node:fs";
import path from "node:path";
import { excerpt } from "../../../traces/format/jsonValue.ts";
import type { Problem } from "../../../traces/problem.ts";
import { tryOrNull } from "../../common/files.ts";
import { joinNames } from "../../common/text.ts";
import type { TraceReport } from "../checkReport.ts";
import { inputNameOf, nameInInput, runName, type FileGroup } from "../read/run.ts";
import type { ValidatedTrace } from "./traceOutcome.ts";
import type { ValidationResult } from "./validationResult.ts";

/** An entry of `mustReject` in the config file. It does for a log what `expect` in the header does for a trace. */
export interface NegativeRun {
  /** The absolute path of the log that has the rejected line. */
  readonly file: string;
  readonly line: number;
  /** The name of the run, if the log contains several. */
  readonly run?: string;
  readonly reason?: string;
}

/**
 * Marks the runs that `mustReject` names as negative traces. It is applied to finished verdicts, so the cached ones
 * do not depend on it. An entry for a file outside `runs` only has to exist.
 */
export const withNegativeRuns = (
  result: ValidationResult,
  entries: readonly NegativeRun[],
  runs: readonly (string | FileGroup)[],
): ValidationResult => {
  const marked = new Map<ValidatedTrace, ValidatedTrace>();
  const runByFile = new Map(
    runs.flatMap((run) =>
      (typeof run === "string" ? [run] : run.files).map((file) => [canonicalPath(file), run]),
    ),
  );
  const mark = (entry: NegativeRun): readonly Problem[] => {
    const run = runByFile.get(canonicalPath(entry.file));
    if (run === undefined) return [];
    const baseName = runName(run);
    const traces = result.traces.filter((trace) => inputNameOf(trace) === baseName);
    // If there are errors, one of them has probably prevented the verdict.
    if (traces.length === 0)
      return result.report.errors.length > 0 ? [] : [entryProblem(entry, "it has no events to validate")];
    const [trace, ...others] = traces.filter(
      ({ file }) => entry.run === undefined || file === nameInInput(baseName, entry.run),
    );
    const names = joinNames(traces.map(({ file }) => excerpt(file.slice(baseName.length + 2, -1))));
    if (trace === undefined) return [entryProblem(entry, `it has no run named ${excerpt(entry.run)}`)];
    if (others.length > 0)
      return [entryProblem(entry, `it has several runs, and \`run\` must name one of ${names}`)];
    if (marked.has(trace)) return [entryProblem(entry, "another entry names the same run")];
    marked.set(trace, withExpectation(trace, entry));
    return [];
  };
  const problems = [...missingLogProblems(entries), ...entries.flatMap(mark)];
  return {
    ...result,
    traces: result.traces.map((trace) => marked.get(trace) ?? trace),
    report: { ...result.report, errors: [...result.report.errors, ...problems] },
  };
};

export const missingLogProblems = (entries: readonly NegativeRun[]): readonly Problem[] =>
  entries.flatMap((entry) => {
    const stats = tryOrNull(() => statSync(entry.file));
    if (stats === null) return entryProblem(entry, "there is no such file");
    if (stats.isDirectory()) return directoryProblem(entry);
    return stats.isFile() ? [] : entryProblem(entry, "it is not a regular file");
  });

const directoryProblem = ({ file, line }: NegativeRun): Problem => ({
  code: "CFG096",
  file: path.relative("", file),
  message: `mustReject names a directory, so it does not say which log has line ${line}`,
  repair: "In `file`, name the log that has the line. If the logs are merged, it stands for their whole run.",
});

const entryProblem = ({ file }: NegativeRun, reason: string): Problem => ({
  code: "CFG096",
  file: path.relative("", file),
  message: `mustReject names this log, but ${reason}`,
  repair: "Correct or remove the entry in the config file. Its path is relative to the config file.",
});

const canonicalPath = (file: string): string => tryOrNull(() => realpathSync(file)) ?? path.resolve(file);

const withExpectation = (trace: ValidatedTrace, entry: NegativeRun): ValidatedTrace => {
  const { file: name, outcome } = trace;
  const { line, reason: mistake = "listed in mustReject" } = entry;
  const met = rejectedEvents(outcome.report).some(
    (event) =>
      [event.line, ...(event.also ?? [])].includes(line) &&
      canonicalPath(event.file ?? name) === canonicalPath(entry.file),
  );
  const expected = { file: path.relative("", entry.file), line, mistake, met };
  return { ...trace, outcome: { ...outcome, expected: true, report: { ...outcome.report, expected } } };
};

/**
 * Returns the events at which a run is rejected. If events are concurrent, several may contradict each other, and a
 * heuristic chooses which of them the report blames, so all of them count.
 */
const rejectedEvents = ({
  divergence,
  waiting = [],
  broken = [],
}: Omit<TraceReport, "file">): readonly { line: number; file?: string; also?: readonly number[] }[] =>
  divergence === undefined
    ? []
    : [
        divergence,
        ...broken,
        ...(divergence.anomaly?.operations.filter(({ conflicts }) => conflicts) ??
          waiting.filter(({ after }) => after === undefined)),
      ];
