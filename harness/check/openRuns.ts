import type { RunOrder, Trace } from "../../traces/format/trace.ts";
import { projectOrder } from "../../traces/ordering/editOrder.ts";
import type { RunFilter } from "../shard.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import type { CheckReport, TraceReport } from "./checkReport.ts";
import type { Run } from "./input/run.ts";
import { readRuns } from "./input/runReader.ts";
import { buildCheckReport, type ValidationResult } from "./result/validationResult.ts";
import { validateTraces, type RunSession } from "./validateTraces.ts";

/** The runs that the user has named. */
export interface RunInput {
  readonly runs: readonly Run[];
  /** Selects among the runs of a log. */
  readonly ownsRun?: RunFilter | undefined;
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
  { runs, ownsRun, addProblems }: RunInput,
  loadedSpec: LoadedSpec,
  session: RunSession,
): Promise<{
  readonly spec: LoadedSpec;
  readonly report: CheckReport;
  readonly runs: readonly OpenedRun[];
}> => {
  const { spec, traces, problems } = await readRuns(runs, loadedSpec, ownsRun);
  // Only a trace file can have a cached verdict.
  const files = new Set(session.verdicts && spec === loadedSpec ? runs : []);
  const { reordered, ...validation } = await validateTraces(
    traces.map((trace) => (!trace.order && !trace.records && files.has(trace.file) ? trace.file : trace)),
    spec,
    session,
  );
  const errors = [...problems, ...validation.report.errors];
  const result = { ...validation, report: { ...validation.report, errors } };
  const report = buildCheckReport((await addProblems?.(result)) ?? result);
  const byName = new Map(traces.map((trace) => [trace.file, trace]));
  const opened = report.traces.flatMap((traceReport): OpenedRun | [] => {
    const logged = byName.get(traceReport.file);
    return logged ? { report: traceReport, logged, trace: reordered.get(logged.file) ?? logged } : [];
  });
  return { spec, report, runs: opened };
};

/** Returns the happens-before relation between the events of `trace`, unless the lines of the run give their order. */
export const happensBeforeOf = ({ logged, trace }: OpenedRun): RunOrder | undefined =>
  logged.order && trace.interleaving && projectOrder(trace.interleaving.of, trace.interleaving.indexes);
