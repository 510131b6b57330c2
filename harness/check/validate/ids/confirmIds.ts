import type { Trace } from "../../../../traces/format/trace.ts";
import { groupBy } from "../../../../traces/groupBy.ts";
import { searchAgain, toTrialSession, type Confirmation } from "../confirmation.ts";
import { validateSources, type DecidedTrace } from "../validateSources.ts";
import { findCfgMembers } from "./cfgMembers.ts";
import { reviewIdSets, type IdTrial } from "./idDoubts.ts";
import { largestSizes, type SetSizes } from "./idleMembers.ts";
import { withUnloggedIds } from "./unloggedIds.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import type { MeteredSession } from "../session.ts";

/** Finds out whether the findings depend on `"ids"`. */
export const confirmIds = async (spec: LoadedSpec, session: MeteredSession): Promise<Confirmation> => {
  const members = await findCfgMembers(spec, session);
  const waiting: {
    readonly decided: DecidedTrace;
    readonly original: Trace;
    readonly trials: readonly IdTrial[];
  }[] = [];
  const reviewRun = (decided: DecidedTrace, trace: Trace, sizes?: SetSizes): DecidedTrace | undefined => {
    if (decided.outcome.report.verdict === "inconclusive") return decided;
    const { outcome, trials } = reviewIdSets(trace, decided.outcome, { members, sizes }, spec);
    if (trials.length === 0) return { ...decided, outcome: withUnloggedIds(outcome, trace, spec) };
    waiting.push({ decided: { ...decided, outcome }, original: trace, trials });
    return undefined;
  };
  // The other runs of the same logs may show that a set is larger than in the cfg.
  const named: (readonly [DecidedTrace, Trace])[] = [];
  const review: Confirmation["review"] = (decided) => {
    const { logged, position } = decided;
    if (logged?.idSets === undefined) return decided;
    if (position === undefined) return reviewRun(decided, logged);
    named.push([decided, logged]);
    return undefined;
  };
  const finish: Confirmation["finish"] = async () => {
    const settled = [...groupBy(named, ([{ run }]) => run).values()].flatMap((runs) => {
      const sizes = largestSizes(runs.flatMap(([, { idSets = [] }]) => idSets));
      return runs.flatMap(([decided, trace]) => reviewRun(decided, trace, sizes) ?? []);
    });
    const traces = waiting.flatMap(({ trials }) => trials.map(({ trace }) => trace));
    // A trial has no result if its sets are refused, for example by an ASSUME.
    const { results } = await searchAgain(traces, {
      search: validateSources,
      spec,
      session: toTrialSession(session, "larger-sets"),
    });
    const tried = waiting.map(({ decided, original, trials }) => {
      const outcome = trials.reduce((current, { trace, withDoubt }) => {
        const [{ verdict }, trial] = [current.report, results.get(trace)?.outcome.report];
        return verdict === "inconclusive" || trial?.verdict === verdict ? current : withDoubt(current, trial);
      }, decided.outcome);
      const { matched } = decided.outcome.report;
      const isSameWithMore = trials.every(
        ({ trace }) => results.get(trace)?.outcome.report.matched === matched,
      );
      return { ...decided, outcome: isSameWithMore ? outcome : withUnloggedIds(outcome, original, spec) };
    });
    return { confirmed: [...settled, ...tried] };
  };
  return { review, finish };
};
