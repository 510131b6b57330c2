import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { splitActionNames } from "../../spec/actions/actionContext.ts";
import { createStatsCollector, type TraceStats } from "../assemble/traceStats.ts";
import type { MonitoredRuns } from "./monitoredRuns.ts";
import type { RunTable, StreamRun } from "./runTable.ts";
import { thresholds } from "../../../traces/thresholds.ts";

/**
 * Returns the statistics of the monitored runs that conform. They were collected before any verdict was known, so if
 * other runs have contributed, the conforming ones are read again. In a large log, that ends as soon as they have
 * shown everything that the other runs could have added. If live checking has dropped records, only the actions of the
 * other runs are removed, and their values can hide a warning.
 */
export const statsOfConforming = (
  runs: readonly StreamRun[],
  { table, monitored }: { readonly table: RunTable; readonly monitored: MonitoredRuns },
  spec: DeclaredSpec,
): TraceStats => {
  const all = { ...monitored.stats.stats(), traces: runs.length };
  if (runs.length === table.runs.filter((run) => run.monitored !== undefined).length) return all;
  const { actions } = monitored.monitor.totalsOf(runs.flatMap((run) => run.monitored ?? []));
  const matched = Object.entries(actions).filter(([, count]) => count.matched + (count.optional ?? 0) > 0);
  const estimate = withOnlyActions(all, new Set(matched.flatMap(([action]) => splitActionNames(action))));
  if (table.journal.start > 0) return estimate;
  const isLarge = runs.reduce((sum, run) => sum + run.records, 0) > thresholds.fullStatsRecords;
  const collector = createStatsCollector();
  let steps = 0;
  for (const part of runs.flatMap(({ parts }) => parts)) {
    const { run, log } = part;
    for (const located of log.steps(
      run.records > thresholds.fullStatsRecords ? table.scan(part) : (table.recordsOf(part) ?? []),
    )) {
      collector.addLoggedEvent(located, spec.declarations);
      steps += 1;
      if (isLarge && steps % thresholds.statsSampleSteps === 0 && confirms(collector.stats(), estimate))
        return estimate;
    }
  }
  const { times, ...stats } = collector.stats();
  // The runs were read one after another, so the time went back at the start of each.
  const stepBack = Math.min(times?.stepBack ?? 0, all.times?.stepBack ?? 0);
  return { ...stats, ...(times && { times: { ...times, stepBack } }), traces: runs.length };
};

/** Returns whether a sample logs every argument and variable of the estimate, and varies each that varies there. */
const confirms = (sample: TraceStats, estimate: TraceStats): boolean =>
  (["args", "variables"] as const).every((kind) =>
    Object.entries(estimate[kind]).every(([name, { varies }]) => sample[kind][name]?.varies === varies),
  );

const withOnlyActions = (stats: TraceStats, actions: ReadonlySet<string>): TraceStats => {
  // A key is an action, or an action and a name after a dot.
  const select = <Value>(values: Readonly<Record<string, Value>>): Record<string, Value> =>
    Object.fromEntries(Object.entries(values).filter(([key]) => actions.has(key.split(".", 1).join())));
  return {
    ...stats,
    actions: select(stats.actions),
    args: select(stats.args),
    results: select(stats.results ?? {}),
  };
};
