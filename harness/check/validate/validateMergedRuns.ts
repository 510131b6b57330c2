import { copyWith } from "../../../traces/copyWith.ts";
import { traceProblem } from "../../../traces/format/codes.ts";
import { isTotalOrder } from "../../../traces/ordering/runOrder.ts";
import { isIndeterminate } from "../../../traces/ordering/times.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { TraceReport } from "../checkReport.ts";
import {
  matchesRunName,
  pathsForRun,
  readRuns,
  runName,
  withLateOrder,
  type MergedRun,
} from "../input/mergedRuns.ts";
import { createCostMeter, isDiverging, type ValidationResult } from "../result/validationResult.ts";
import type { ValidatedTrace } from "../result/traceOutcome.ts";
import type { OrderedEvent } from "../search/segmentResult.ts";
import { validateInputs, type ValidationSession } from "./validateInputs.ts";
import { mergedRestartWarnings, ambiguousRotationWarnings, unusedTimestampWarnings } from "./runWarnings.ts";
import { withViolatedProperties } from "./violatedProperties.ts";
import { partitionResults } from "../../../traces/problem.ts";

export interface ValidatedRuns extends ValidationResult {
  /** The runs that were validated in an order other than their line order, by name. */
  readonly reordered: ReadonlyMap<string, Trace>;
}

/**
 * Merges the logs of each run and validates the runs with TLC. A run that cannot be merged is reported as
 * errors.
 */
export const validateMergedRuns = async (
  runs: readonly (MergedRun | Trace)[],
  spec: LoadedSpec,
  session: ValidationSession,
): Promise<ValidatedRuns> => {
  const unmergedRuns = runs.filter((run) => "files" in run);
  const merged = await readRuns(unmergedRuns, spec, session.ownsRun);
  const inMemory = partitionResults(
    runs.filter((run) => "events" in run).map((trace) => withLateOrder(trace, spec)),
  );
  const traces = [...inMemory.values, ...merged.traces];
  // One log can contain several runs.
  if (session.counter !== undefined) session.counter.total += merged.traces.length - unmergedRuns.length;
  const meteredSession = { ...session, meter: createCostMeter() };
  const [searchResult, runDetails] = await Promise.all([
    validateInputs(traces, spec, meteredSession),
    describeRuns(merged.traces, unmergedRuns, spec),
  ]);
  const result = await withViolatedProperties(searchResult, traces, spec, meteredSession);
  const reports = new Map(result.traces.map(({ file, outcome }) => [file, outcome.report]));
  const divergingFiles = new Set(result.traces.filter(isDiverging).map(({ file }) => file));
  const restartWarnings = unmergedRuns
    .filter((run) => divergingFiles.has(runName(run)))
    .flatMap(mergedRestartWarnings);
  const allFiles = unmergedRuns.flatMap(({ files }) => files);
  const tracesWithoutSkew = spec.declarations?.skew === undefined ? merged.traces : [];
  const partiallyOrderedTraces =
    session.everyOrder === true ? traces.filter(({ order }) => order && !isTotalOrder(order)) : [];
  const reordered = traces.flatMap((trace) => {
    const order = result.orders.get(trace);
    return order === undefined ? [] : [[trace.file, reorderTrace(trace, order)] as const];
  });
  return {
    spec: result.spec,
    reordered: new Map(reordered),
    traces: result.traces.map((trace) => ({
      ...withReportFields(trace, runDetails.get(trace.file) ?? {}),
      position: merged.positions.get(trace.file),
    })),
    report: {
      ...result.report,
      warnings: [
        ...result.report.warnings,
        ...partiallyOrderedTraces
          .filter(({ file }) => divergingFiles.has(file))
          .map(({ file }) =>
            traceProblem("TRC069", { file }, "the logs allow an interleaving that does not match the spec"),
          ),
        ...restartWarnings,
        ...merged.traces.flatMap((trace) => ambiguousRotationWarnings(trace, allFiles)),
        ...tracesWithoutSkew.flatMap((trace) =>
          unusedTimestampWarnings(trace, reports.get(trace.file), allFiles),
        ),
      ],
      errors: [...inMemory.problems, ...merged.problems, ...result.report.errors],
    },
  };
};

/** Collects each run's files, timeline and number of indeterminate operations for the report. */
const describeRuns = async (
  traces: readonly Trace[],
  unmergedRuns: readonly MergedRun[],
  spec: LoadedSpec,
) => {
  const runDetails = new Map<string, Partial<TraceReport>>();
  const pathsByRun = new Map<MergedRun, readonly string[] | undefined>();
  for (const { file, story: timeline, events } of traces) {
    const run = unmergedRuns.find((candidate) => matchesRunName(candidate, file));
    // The named runs of the same logs have the same paths.
    const isNamed = run !== undefined && file !== runName(run);
    const paths =
      run && ((isNamed ? pathsByRun.get(run) : undefined) ?? (await pathsForRun(file, run, spec)));
    if (isNamed) pathsByRun.set(run, paths);
    const files = paths?.toSorted();
    const indeterminateCount = events.filter(({ event }) => isIndeterminate(event)).length;
    runDetails.set(file, {
      ...(files && { files }),
      story: timeline,
      ...(indeterminateCount > 0 && { unanswered: indeterminateCount }),
    });
  }
  return runDetails;
};

/** Adds fields to a trace's report. */
const withReportFields = (
  { file, outcome }: ValidatedTrace,
  fields: Partial<TraceReport>,
): ValidatedTrace => ({
  file,
  outcome: { ...outcome, report: { ...outcome.report, ...fields } },
});

/** Returns the run with its events renumbered in the order that the search found. */
const reorderTrace = ({ file, header, gap, events }: Trace, order: readonly OrderedEvent[]): Trace => ({
  file,
  header,
  gap,
  events: order.flatMap(({ index, tookEffect }, position) => {
    const located = events[index];
    if (located === undefined) return [];
    const event = copyWith(located.event, { seq: position + 1 });
    if (event.late !== undefined) Reflect.deleteProperty(event, "late");
    return copyWith(located, tookEffect === undefined ? { event } : { tookEffect, event });
  }),
});
