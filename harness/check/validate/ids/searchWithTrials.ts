import type { Trace } from "../../../../traces/format/trace.ts";
import { groupBy } from "../../../../traces/groupBy.ts";
import { withEvaluatorPool } from "../../../evaluator/pool.ts";
import { searchAgain, toTrialSession, type Search } from "../searchAgain.ts";
import { validateSources, type DecidedTrace } from "../validateSources.ts";
import { findCfgMembers } from "./cfgMembers.ts";
import { reviewIdSets, type IdTrial } from "./idDoubts.ts";
import { largestSizes, type SetSizes } from "./idleMembers.ts";
import { withUnloggedIds } from "./unloggedIds.ts";

/** Like `validateSources`, but also finds out whether the verdicts depend on `"ids"`. */
export const searchWithTrials: Search = (sources, spec, options, onDecided) =>
  withEvaluatorPool(options, async (session) => {
    const members = await findCfgMembers(spec, session);
    const waiting: {
      readonly decided: DecidedTrace;
      readonly original: Trace;
      readonly trials: readonly IdTrial[];
    }[] = [];
    const review = (decided: DecidedTrace, trace: Trace | undefined, sizes?: SetSizes): void => {
      if (trace === undefined || decided.outcome.report.verdict === "inconclusive") {
        onDecided(decided);
        return;
      }
      const { outcome, trials } = reviewIdSets(trace, decided.outcome, { members, sizes }, spec);
      if (trials.length === 0) onDecided({ ...decided, outcome: withUnloggedIds(outcome, trace, spec) });
      else waiting.push({ decided: { ...decided, outcome }, original: trace, trials });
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
    // A trial has no result if its sets are refused, for example by an ASSUME.
    const { results } = await searchAgain(traces, {
      search: validateSources,
      spec,
      session: toTrialSession(session, "larger-sets"),
    });
    for (const { decided, original, trials } of waiting) {
      const outcome = trials.reduce((current, { trace, withDoubt }) => {
        const [{ verdict }, trial] = [current.report, results.get(trace)?.outcome.report];
        return verdict === "inconclusive" || trial?.verdict === verdict ? current : withDoubt(current, trial);
      }, decided.outcome);
      const { matched } = decided.outcome.report;
      const isSameWithMore = trials.every(
        ({ trace }) => results.get(trace)?.outcome.report.matched === matched,
      );
      onDecided({ ...decided, outcome: isSameWithMore ? outcome : withUnloggedIds(outcome, original, spec) });
    }
    return problems;
  });
