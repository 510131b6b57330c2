import { copyWith } from "../../../traces/copyWith.ts";
import { traceProblem } from "../../../traces/format/codes.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import { isTotalOrder } from "../../../traces/ordering/runOrder.ts";
import type { Problem } from "../../../traces/problem.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { TraceReport } from "../checkReport.ts";
import { pathsForRun } from "../assemble/mergedRuns.ts";
import { runName, type FileGroup } from "../read/run.ts";
import type { ValidatedTrace } from "../decide/traceOutcome.ts";
import { isDiverging } from "../decide/validationResult.ts";
import type { OrderedEvent } from "../search/segmentResult.ts";
import {
  ambiguousRotationWarnings,
  mergedRestartWarnings,
  unmergedRestartWarnings,
  unusedTimestampWarnings,
} from "./runWarnings.ts";
import type { MeteredSession } from "./session.ts";
import { withViolatedProperties } from "./violatedProperties.ts";
import type { DecidedTrace } from "./validateSources.ts";

export interface RunReports {
  readonly traces: readonly ValidatedTrace[];
  readonly reordered: ReadonlyMap<string, Trace>;
  readonly runWarnings: readonly Problem[];
}

/** Adds to the verdicts what depends on how the logs were grouped and merged. It changes no verdict. */
export const completeRunReports = async (
  searched: readonly DecidedTrace[],
  spec: LoadedSpec,
  session: MeteredSession,
): Promise<RunReports> => {
  const decided = await withViolatedProperties(searched, spec, session);
  const describe = createRunDescriber(spec);
  const traces: ValidatedTrace[] = [];
  const reordered = new Map<string, Trace>();
  for (const { file, outcome, trace, logs, position, order } of decided) {
    const report = trace && logs ? { ...outcome.report, ...(await describe(trace, logs)) } : outcome.report;
    const input = logs && runName(logs);
    traces.push({
      file,
      ...(input !== file && { input }),
      outcome: { ...outcome, report },
      position,
    });
    if (trace && order) reordered.set(file, reorderTrace(trace, order));
  }
  return { traces, reordered, runWarnings: await listWarnings(decided, spec, session) };
};

const listWarnings = async (
  decided: readonly DecidedTrace[],
  { declarations }: LoadedSpec,
  { everyOrder }: MeteredSession,
): Promise<readonly Problem[]> => {
  const diverging = decided.filter(isDiverging);
  const merged = decided.flatMap(({ trace, logs, outcome }) =>
    trace && logs ? { trace, logs, outcome } : [],
  );
  const allFiles = [...new Set(merged.map(({ logs }) => logs))].flatMap(({ files }) => files);
  return [
    ...(await unmergedRestartWarnings(diverging.flatMap(({ file, trace }) => (trace ? [] : file)))),
    ...diverging
      .filter(({ trace }) => everyOrder === true && trace?.order && !isTotalOrder(trace.order))
      .map(({ file }) =>
        traceProblem("TRC069", { file }, "the logs allow an interleaving that does not match the spec"),
      ),
    ...diverging.flatMap(({ file, logs }) =>
      logs && file === runName(logs) ? mergedRestartWarnings(logs) : [],
    ),
    ...merged.flatMap(({ trace }) => ambiguousRotationWarnings(trace, allFiles)),
    ...(declarations?.skew === undefined && !declarations?.isSkewUnknown ? merged : []).flatMap(
      ({ trace, outcome }) => unusedTimestampWarnings(trace, outcome.report, allFiles),
    ),
  ];
};

/** Creates a function that returns a run's files and timeline. */
const createRunDescriber = (spec: LoadedSpec) => {
  // The named runs of the same logs have the same paths.
  const pathsOfNamed = new Map<FileGroup, readonly string[] | undefined>();
  return async ({ file, story }: Trace, logs: FileGroup): Promise<Partial<TraceReport>> => {
    const isNamed = file !== runName(logs);
    const paths = (isNamed ? pathsOfNamed.get(logs) : undefined) ?? (await pathsForRun(file, logs, spec));
    if (isNamed) pathsOfNamed.set(logs, paths);
    return { ...(paths && { files: paths.toSorted() }), story };
  };
};

/** Returns the run with its events renumbered in the order that the search found. */
const reorderTrace = (
  { file, header, gap, events, order: of }: Trace,
  order: readonly OrderedEvent[],
): Trace => ({
  file,
  header,
  gap,
  interleaving: of && { of, indexes: order.map(({ index }) => index) },
  events: order.flatMap(({ index, tookEffect }, position) => {
    const located = events[index];
    if (located === undefined) return [];
    const event = copyWith(located.event, { seq: position + 1 });
    if (event.late !== undefined) Reflect.deleteProperty(event, "late");
    return copyWith(located, tookEffect === undefined ? { event } : { tookEffect, event });
  }),
});
