import { copyWith } from "../../../traces/copyWith.ts";
import { traceProblem } from "../../../traces/format/codes.ts";
import type { LocatedEvent } from "../../../traces/format/trace.ts";
import { forEachEvent, withEventObjects, type ListedTrace } from "../../../traces/table/eventTable.ts";
import { isTotalOrder } from "../../../traces/ordering/runOrder.ts";
import type { Problem } from "../../../traces/problem.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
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
import type { RunFinding } from "./validateSources.ts";

export interface RunReports {
  readonly traces: readonly ValidatedTrace[];
  readonly reordered: ReadonlyMap<string, ListedTrace>;
  readonly runWarnings: readonly Problem[];
}

/** Adds to the verdicts what depends on how the logs were grouped and merged. It changes no verdict. */
export const completeRunReports = async (
  searched: readonly RunFinding[],
  spec: DeclaredSpec,
  session: MeteredSession,
): Promise<RunReports> => {
  const decided = await withViolatedProperties(searched, spec, session);
  const describe = createRunDescriber(spec);
  const traces: ValidatedTrace[] = [];
  const reordered = new Map<string, ListedTrace>();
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
  decided: readonly RunFinding[],
  { declarations }: DeclaredSpec,
  { everyOrder }: MeteredSession,
): Promise<readonly Problem[]> => {
  const diverging = decided.filter(isDiverging);
  const merged = decided.flatMap(({ trace, logs, outcome }) =>
    trace && logs ? { trace, logs, outcome } : [],
  );
  const allFiles = [...new Set(merged.map(({ logs }) => logs))].flatMap(({ files }) => files);
  const comparesTimes = declarations.skew !== undefined || declarations.isSkewUnknown === true;
  const ofSeveralFiles = merged
    .filter(({ trace }) => hasSeveralFiles(trace))
    .map(({ trace: listed, outcome }) => {
      const trace = withEventObjects(listed);
      return {
        rotation: ambiguousRotationWarnings(trace, allFiles),
        times: comparesTimes ? [] : unusedTimestampWarnings(trace, outcome.report, allFiles),
      };
    });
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
    ...ofSeveralFiles.flatMap(({ rotation }) => rotation),
    ...ofSeveralFiles.flatMap(({ times }) => times),
  ];
};

const hasSeveralFiles = ({ file: run, events }: ListedTrace): boolean => {
  const files = new Set<string>();
  forEachEvent(events, ({ file = run }) => files.add(file));
  return files.size > 1;
};

/** Creates a function that returns a run's files and timeline. */
const createRunDescriber = (spec: DeclaredSpec) => {
  // The named runs of the same logs have the same paths.
  const pathsOfNamed = new Map<FileGroup, readonly string[] | undefined>();
  return async ({ file, story }: ListedTrace, logs: FileGroup): Promise<Partial<TraceReport>> => {
    const isNamed = file !== runName(logs);
    const paths = (isNamed ? pathsOfNamed.get(logs) : undefined) ?? (await pathsForRun(file, logs, spec));
    if (isNamed) pathsOfNamed.set(logs, paths);
    return { ...(paths && { files: paths.toSorted() }), story };
  };
};

/** Returns the run with its events renumbered in the order that the search found. They are derived on demand, and each slice reads all of them. */
const reorderTrace = (
  { file, header, gap, events, order: of }: ListedTrace,
  order: readonly OrderedEvent[],
): ListedTrace => {
  const indexes = order.map(({ index }) => index);
  const effects = new Map<number, boolean>();
  for (const { index, tookEffect } of order) if (tookEffect !== undefined) effects.set(index, tookEffect);
  const slice = (from = 0, to?: number): readonly LocatedEvent[] => {
    const logged = events.slice();
    return indexes.slice(from, to).map((index, offset) => {
      const [located, tookEffect] = [logged[index] as LocatedEvent, effects.get(index)];
      const event = copyWith(located.event, { seq: from + offset + 1 });
      if (event.late !== undefined) Reflect.deleteProperty(event, "late");
      return copyWith(located, tookEffect === undefined ? { event } : { tookEffect, event });
    });
  };
  return {
    file,
    header,
    gap,
    interleaving: of && { of, indexes },
    events: { length: indexes.length, slice },
  };
};
