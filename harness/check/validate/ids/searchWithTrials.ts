import path from "node:path";
import type { Trace } from "../../../../traces/format/trace.ts";
import { groupBy } from "../../../../traces/groupBy.ts";
import { withEvaluatorPool } from "../../../evaluator/pool.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { toTraceSource } from "../../input/traceSource.ts";
import type { MeteredSession } from "../session.ts";
import { validateSources, type DecidedTrace } from "../validateSources.ts";
import { findCfgMembers } from "./cfgMembers.ts";
import { reviewIdSets, type IdTrial, type Report } from "./idDoubts.ts";
import { largestSizes, type SetSizes } from "./idleMembers.ts";

/** Like `validateSources`, but also finds out whether the verdicts depend on `"ids"`. */
export const searchWithTrials: typeof validateSources = (sources, spec, options, onDecided) =>
  withEvaluatorPool(options, async (session) => {
    const members = await findCfgMembers(spec, session);
    const waiting: { readonly decided: DecidedTrace; readonly trials: readonly IdTrial[] }[] = [];
    const review = (decided: DecidedTrace, trace: Trace | undefined, sizes?: SetSizes): void => {
      const { outcome, trials } =
        trace === undefined || decided.outcome.report.verdict === "inconclusive"
          ? { ...decided, trials: [] }
          : reviewIdSets(trace, decided.outcome, { members, sizes }, spec);
      if (trials.length === 0) onDecided({ ...decided, outcome });
      else waiting.push({ decided: { ...decided, outcome }, trials });
    };
    // The other runs of the same logs may show that a set is larger than in the cfg.
    const named: (readonly [DecidedTrace, Trace])[] = [];
    const problems = await validateSources(sources, spec, session, (decided, withIdSets) => {
      if (withIdSets === undefined || decided.position === undefined) review(decided, withIdSets);
      else named.push([decided, withIdSets]);
    });
    for (const runs of groupBy(named, ([{ run }]) => run).values()) {
      const sizes = largestSizes(runs.flatMap(([, { idSets = [] }]) => idSets));
      for (const [decided, trace] of runs) review(decided, trace, sizes);
    }
    const traces = waiting.flatMap(({ trials }) => trials.map(({ trace }) => trace));
    const reports = await searchTrials(traces, spec, session);
    for (const { decided, trials } of waiting) {
      const outcome = trials.reduce((current, { trace, withDoubt }) => {
        const [{ verdict }, trial] = [current.report, reports.get(trace)];
        return verdict === "inconclusive" || trial?.verdict === verdict ? current : withDoubt(current, trial);
      }, decided.outcome);
      onDecided({ ...decided, outcome });
    }
    return problems;
  });

const MIN_TRIAL_SECONDS = 30;

/** A trial has no report if its sets are refused, for example by an ASSUME. */
const searchTrials = async (
  traces: readonly Trace[],
  spec: LoadedSpec,
  session: MeteredSession,
): Promise<ReadonlyMap<unknown, Report>> => {
  const reports = new Map<unknown, Report>();
  const entries = traces.flatMap((run) => {
    const source = toTraceSource(run, spec);
    return source.ok ? [[source.value, { run }] as const] : [];
  });
  if (entries.length === 0) return reports;
  // Silent steps of the added members can make a trial far slower than the check itself.
  const limitSeconds = MIN_TRIAL_SECONDS + (3 * (performance.now() - session.meter.started)) / 1000;
  const trialSession: MeteredSession = {
    ...session,
    reasons: "none",
    includeLikelyCauses: false,
    coverage: false,
    counter: undefined,
    onWitness: undefined,
    timeoutSeconds: Math.min(session.timeoutSeconds ?? Infinity, Math.ceil(limitSeconds)),
    runDir: path.join(session.runDir, "larger-sets"),
  };
  const bytes = entries.reduce((sum, [source]) => sum + source.bytes, 0);
  await validateSources({ entries, bytes }, spec, trialSession, ({ run, outcome }) =>
    reports.set(run, outcome.report),
  );
  return reports;
};
