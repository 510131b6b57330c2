import type { Problem } from "../../../traces/problem.ts";
import { groupBy } from "../../../traces/groupBy.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import { affects, describeDoubt, doubtProblems, GUESS, openDoubts, scopeOf } from "../../common/doubts.ts";
import { collectWarnings, inputOf, WHOLE_CHECK, type Target, type WarningSources } from "./checkWarnings.ts";
import type { TraceOutcome, ValidatedTrace } from "./traceOutcome.ts";
import { decideTraceVerdict, NO_SEARCH } from "./traceVerdict.ts";
import type { TraceReport } from "../checkReport.ts";
import type { InconclusiveReason } from "../search/segmentResult.ts";

declare const IS_FINAL: unique symbol;

/** A run whose verdict no doubt can withdraw any more. Only this file creates one, and outputs accept no other. */
export type FinalTrace = ValidatedTrace & { readonly [IS_FINAL]: true };

export type FinalResult = Readonly<Record<"traces" | "totals", readonly FinalTrace[]>>;

/** Makes each verdict inconclusive that an open doubt affects. Cached verdicts and shard results precede this step. */
export const finalVerdicts = memoizeByIdentity((result: WarningSources): FinalResult => {
  const { spec, traces, totals = [] } = result;
  const open = collectWarnings(result).flatMap(({ problem, scope }) =>
    openDoubts([problem], spec.acknowledge).length === 0 ? [] : scope.map((target) => ({ target, problem })),
  );
  if (open.length === 0) return { traces, totals } as FinalResult;
  const byTarget = groupBy(open, ({ target }) => target);
  const decide = (trace: ValidatedTrace): ValidatedTrace => {
    const { verdict } = trace.outcome.report;
    if (verdict === "inconclusive") return trace;
    const find = (target: Target): Problem | undefined =>
      byTarget.get(target)?.find(({ problem }) => affects(problem, verdict))?.problem;
    const doubt = find(trace) ?? find(inputOf(trace)) ?? find(WHOLE_CHECK);
    if (doubt === undefined) return trace;
    const reason = `${GUESS}: ${describeDoubt(doubt)}`;
    const outcome = toInconclusive(trace.file, trace.outcome, { cause: "doubt", doubt: doubt.code, reason });
    return { ...trace, outcome };
  };
  return { traces: traces.map(decide) as FinalTrace[], totals: totals.map(decide) as FinalTrace[] };
});

/**
 * A check does not pass if a doubt concerns input that has no verdict. A partial result, such
 * as that of a shard, also has the doubts about files that it has left out on purpose.
 */
export const unvalidatedRunProblems = (result: WarningSources, isPartial = false): readonly Problem[] =>
  doubtProblems(
    collectWarnings(result).flatMap(({ problem, scope, isSummary = false }) => {
      const isOwn = !isPartial || scopeOf(problem) === "unvalidated";
      return isOwn && scope.length === 0 && !isSummary && affects(problem, "conforms") ? problem : [];
    }),
    result.spec.acknowledge,
  );

/** Withdraws the verdict of a run. The reason follows "all events match the spec, but", or the place of the mismatch. */
export const toInconclusive = (
  file: string,
  outcome: TraceOutcome,
  doubt: InconclusiveReason & Pick<TraceReport, "doubt">,
): TraceOutcome => {
  const { divergence, expected, search = NO_SEARCH, ...report } = outcome.report;
  const finding = divergence
    ? `${divergence.file ?? file}:${divergence.line} does not match the spec`
    : "all events match the spec";
  const decided = decideTraceVerdict({
    hasWitness: report.verdict === "conforms",
    divergence,
    doubts: [{ ...doubt, reason: `${finding}, but ${doubt.reason}` }],
    search,
  });
  const unmet = expected && { expected: { ...expected, met: false } };
  return { ...outcome, causeKey: undefined, report: { ...report, ...NO_VERDICT, ...decided, ...unmet } };
};

/** Removes the details that only a conclusive verdict has. */
const NO_VERDICT = {
  waiting: undefined,
  broken: undefined,
  findings: undefined,
  assumption: undefined,
  dependsOnOrder: undefined,
};

export const addDoubt = (outcome: TraceOutcome, doubt: Problem): TraceOutcome => ({
  ...outcome,
  doubts: [...(outcome.doubts ?? []), doubt],
});
