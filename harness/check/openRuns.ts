import type { RunOrder, Trace } from "../../traces/format/trace.ts";
import { projectOrder } from "../../traces/ordering/editOrder.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import type { CheckReport, TraceReport } from "./checkReport.ts";
import type { Run } from "./input/run.ts";
import { readRuns } from "./input/runReader.ts";
import { buildCheckReport, type ValidationResult } from "./result/validationResult.ts";
import { finalVerdicts } from "./result/doubtedRuns.ts";
import { writeVerdicts } from "./result/verdictsFile.ts";
import { validateRuns } from "./validate/validateRuns.ts";
import type { RunSession } from "./validateTraces.ts";

/** The runs that the user has named. */
export interface RunInput {
  readonly runs: readonly Run[];
  /** The trace files among `runs` that are opened without `fromRun` if `check` gets no run from that function. */
  readonly plainTraces?: readonly string[];
  /** Reduces the report to the run that the user has named. All runs are validated, because they share doubts. */
  readonly select?: (report: CheckReport) => CheckReport;
  /** Adds the problems that concern the choice of files. Some of them are doubts, and so affect verdicts. */
  readonly addProblems?: (result: ValidationResult) => Promise<ValidationResult>;
}

/** A validated run with its events. */
export interface OpenedRun {
  readonly report: TraceReport;
  /** The run as it was read. */
  readonly logged: Trace;
  /** The run in the order that matches, or else in the one with the longest matching prefix. Reports number it so. */
  readonly trace: Trace;
}

/** Reads runs into memory and validates them, for the commands that go on to work with their events. */
export const openRuns = async (
  { runs, plainTraces = [], select, addProblems }: RunInput,
  loadedSpec: LoadedSpec,
  session: RunSession,
): Promise<{
  readonly spec: LoadedSpec;
  readonly report: CheckReport;
  readonly runs: readonly OpenedRun[];
}> => {
  let spec = loadedSpec;
  const byName = new Map<string, Trace>();
  const onRead = (trace: Trace, needed: LoadedSpec): void => {
    byName.set(trace.file, trace);
    if (needed !== loadedSpec) spec = needed;
  };
  const { reordered, ...result } = await validateRuns(runs, loadedSpec, { ...session, onRead });
  if (result.traces.length === 0 && plainTraces.length > 0 && session.signal?.aborted !== true) {
    const reason = result.report.errors[0]?.message ?? "fromRun returned no event";
    session.progress(`opening the trace files without fromRun, because check finds no run: ${reason}\n`);
    return openRuns({ runs: plainTraces, select, addProblems }, loadedSpec, session);
  }
  const validation = (await addProblems?.(result)) ?? result;
  writeVerdicts(session.runDir, finalVerdicts(validation).traces);
  const whole = buildCheckReport(validation);
  const report = select?.(whole) ?? whole;
  // These trace files were streamed, or had a cached verdict.
  const { traces, problems } = await readRuns(
    report.traces.flatMap(({ file }) => (byName.has(file) ? [] : file)),
    spec,
  );
  for (const trace of traces) byName.set(trace.file, trace);
  const opened = report.traces.flatMap((traceReport): OpenedRun | [] => {
    const logged = byName.get(traceReport.file);
    return logged ? { report: traceReport, logged, trace: reordered.get(logged.file) ?? logged } : [];
  });
  return { spec, report: { ...report, errors: [...report.errors, ...problems] }, runs: opened };
};

/** Returns the happens-before relation between the events of `trace`, unless the lines of the run give their order. */
export const happensBeforeOf = ({ logged, trace }: OpenedRun): RunOrder | undefined =>
  logged.order && trace.interleaving && projectOrder(trace.interleaving.of, trace.interleaving.indexes);
