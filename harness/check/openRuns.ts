import type { RunOrder, Trace } from "../../traces/format/trace.ts";
import { projectOrder } from "../../traces/ordering/editOrder.ts";
import { withEventObjects, type ListedTrace } from "../../traces/table/eventTable.ts";
import type { DeclaredSpec } from "../spec/load/declarations.ts";
import type { CheckReport, TraceReport } from "./checkReport.ts";
import type { Converters } from "./convert/converters.ts";
import type { RunInput } from "./read/run.ts";
import type { ValidationResult } from "./decide/validationResult.ts";
import type { Scope } from "./decide/decide.ts";
import type { RunSession } from "./validateTraces.ts";
import { checkRuns } from "./checkRuns.ts";
import { RunStore } from "./runStore.ts";

/** The runs that the user has named. */
export interface NamedRuns {
  readonly runs: readonly RunInput[];
  /** Absent if they are traces. */
  readonly converters?: Converters;
  /** The trace files among `runs` that are opened without `fromRun` if `check` gets no run from that function. */
  readonly plainTraces?: readonly string[];
  readonly select?: Scope["select"];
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
  {
    runs,
    converters = {},
    plainTraces = [],
    select,
    addProblems = (result) => Promise.resolve(result),
  }: NamedRuns,
  loadedSpec: DeclaredSpec,
  session: RunSession,
  scope?: Scope,
): Promise<{
  readonly spec: DeclaredSpec;
  readonly report: CheckReport;
  readonly runs: readonly OpenedRun[];
}> => {
  let spec = loadedSpec;
  const byName = new Map<string, Trace>();
  const onRead = (trace: ListedTrace, needed: DeclaredSpec): void => {
    byName.set(trace.file, withEventObjects(trace));
    if (needed !== loadedSpec) spec = needed;
  };
  const store = new RunStore(runs);
  const plan = { converters, session, search: { onRead }, addProblems, scope: { ...scope, select } };
  const { report, result } = await checkRuns(store, loadedSpec, plan);
  if (result.traces.length === 0 && plainTraces.length > 0 && session.signal?.aborted !== true) {
    const reason = result.report.errors[0]?.message ?? "fromRun returned no event";
    session.progress(`opening the trace files without fromRun, because check finds no run: ${reason}\n`);
    return openRuns({ runs: plainTraces, select, addProblems }, loadedSpec, session, scope);
  }
  // These trace files are only in tables, or had a cached verdict.
  const { traces, problems } = await store.read(
    report.traces.flatMap(({ file }) => (byName.has(file) ? [] : file)),
    spec,
  );
  for (const trace of traces) byName.set(trace.file, trace);
  const opened = report.traces.flatMap((traceReport): OpenedRun | [] => {
    const logged = byName.get(traceReport.file);
    return logged
      ? { report: traceReport, logged, trace: withEventObjects(store.reordered.get(logged.file) ?? logged) }
      : [];
  });
  return { spec, report: { ...report, errors: [...report.errors, ...problems] }, runs: opened };
};

/** Returns the happens-before relation between the events of `trace`, unless the lines of the run give their order. */
export const happensBeforeOf = ({ logged, trace }: OpenedRun): RunOrder | undefined =>
  logged.order && trace.interleaving && projectOrder(trace.interleaving.of, trace.interleaving.indexes);
