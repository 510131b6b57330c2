import { groupBy } from "../../../traces/groupBy.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { classifyFinding } from "../decide/traceVerdict.ts";
import { NO_STATS } from "../decide/outcomeFolder.ts";
import type { TraceOutcome } from "../decide/traceOutcome.ts";
import type { MonitoredRuns } from "./monitoredRuns.ts";
import type { StreamRun } from "./runTable.ts";
import type { Decision } from "./streamResults.ts";
import type { SplitLogs, WholeRuns } from "./wholeRuns.ts";

// The monitor gives runs the same rejection if they have the same states and the same next event, up to a renaming of
// ids. That rejection is a refutation by the search (docs/maintainers/search.md), so only one of the runs has to be
// searched again, to find the cause.

interface Sources {
  readonly context: SplitLogs;
  readonly monitored: MonitoredRuns;
  readonly whole: WholeRuns;
}

/** Returns the runs whose rejection many others share, each with those others. It is the one that fails earliest. */
export const groupByRejection = (
  runs: readonly StreamRun[],
  { context, whole }: Sources,
  { declarations }: DeclaredSpec,
): Map<StreamRun, readonly StreamRun[]> => {
  const groups = new Map<StreamRun, readonly StreamRun[]>();
  // A mapping of values, a lost record or a pending operation may excuse a mismatch, which only the search can tell.
  if (declarations.values !== undefined) return groups;
  const isPlain = (run: StreamRun): boolean =>
    run.hold === undefined &&
    run.monitored?.stop === "rejected" &&
    run.name !== undefined &&
    run.steps?.[0] !== undefined &&
    !declarations.compose.has(run.steps[0].event.action ?? "") &&
    !whole.omitted.has(run) &&
    context.lossReason(run) === undefined &&
    run.parts.every((part) => part.doubts({ seq: matchedOf(run) + 1, isAtStep: true }).length === 0) &&
    run.parts.every(
      ({ log, split }) => (split.gap ?? split.lossBefore) === undefined && !log.hasPendingOperation(split),
    );
  for (const group of groupBy(runs.filter(isPlain), ({ monitored }) => monitored?.refusal).values()) {
    const [first, ...others] = group.toSorted((left, right) => matchedOf(left) - matchedOf(right));
    if (first !== undefined && others.length > thresholds.searchedRejections) groups.set(first, others);
  }
  return groups;
};

const matchedOf = ({ monitored }: StreamRun): number => monitored?.matched ?? 0;

/** Returns whether the search has rejected the event that the monitor has, for a reason that other runs can share. */
export const confirmsRejection = ({ run, outcome: { report } }: Decision): boolean => {
  const { verdict, matched, divergence } = report;
  if (verdict !== "diverges" || matched !== matchedOf(run) || divergence === undefined) return false;
  return (divergence.unmet ?? divergence.initial ?? divergence.before ?? divergence.part) === undefined;
};

/** Returns the decision for a run that shares a confirmed rejection. It has no reasons, because they name ids. */
export const toSharedDecision = (
  run: StreamRun,
  { report: { divergence, files, search, silent }, causeKey }: TraceOutcome,
  { monitored, whole }: Sources,
  inputName: string,
): Decision => {
  const [part] = run.parts;
  const [rejected] = run.steps ?? [];
  if (!part || !rejected || !run.monitored || !divergence || !search)
    throw new Error("the run shares no rejection");
  const { file, line, event } = part.log.lines.locate(rejected);
  const { actions, coverage, silentSteps } = monitored.monitor.totalsOf([run.monitored]);
  const decided = classifyFinding({
    hasWitness: false,
    divergence: {
      line,
      file,
      event: event.seq,
      action: event.action ?? null,
      args: event.args ?? {},
      frontier: [],
      frontierStates: divergence.frontierStates,
      why: [],
      enabled: [],
      ...(divergence.silent && { silent: divergence.silent }),
      summary: `${event.action ?? "the step"} is not allowed by the spec in this state`,
    },
    // `groupByRejection` admits no run with a doubt of its own, and the confirmed run had none.
    reasons: [],
    search,
  });
  const report: TraceOutcome["report"] = {
    ...decided,
    events: part.split.steps,
    matched: run.monitored.matched,
    ...(silent && { silent: { ...silent, steps: silentSteps } }),
    files,
  };
  const facts = { ...NO_STATS, records: part.log.countsOf(part.split) };
  return {
    run,
    file: whole.nameOf(run, inputName),
    outcome: {
      report,
      causeKey,
      facts,
      actions,
      coverage,
      silentSteps,
      circles: [],
      idle: false,
      expected: false,
    },
  };
};
