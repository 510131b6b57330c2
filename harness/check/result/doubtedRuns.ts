import type { Problem } from "../../../traces/problem.ts";
import { groupBy } from "../../../traces/groupBy.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import { isAcceptableError } from "../../common/acceptableErrors.ts";
import { describeDoubt, GUESS, isDoubt } from "../../common/doubts.ts";
import { openWarnings, uncheckedPartProblems } from "../../common/warnings.ts";
import { collectWarnings, inputOf, WHOLE_CHECK, type Target, type WarningSources } from "./checkWarnings.ts";
import type { TraceOutcome, ValidatedTrace } from "./traceOutcome.ts";
import { decideTraceVerdict, NO_SEARCH } from "./traceVerdict.ts";
import { affects, scopeOf } from "./warningScope.ts";
import type { TraceReport } from "../checkReport.ts";
import type { InconclusiveReason } from "../search/segmentResult.ts";

declare const IS_FINAL: unique symbol;

/** A run whose verdict no doubt can withdraw any more. Only this file creates one, and outputs accept no other. */
export type FinalTrace = ValidatedTrace & { readonly [IS_FINAL]: true };

export type FinalResult = Readonly<Record<"traces" | "totals", readonly FinalTrace[]>>;

const decideRuns = memoizeByIdentity(
  (result: WarningSources): FinalResult & { readonly faults: ReadonlySet<Problem> } => {
    const { spec, traces, totals = [] } = result;
    const open = collectWarnings(result).flatMap(({ problem, scope }) =>
      scope.length === 0 || openWarnings([problem], spec.acknowledge).length === 0
        ? []
        : scope.map((target) => ({ target, problem })),
    );
    const faults = new Set<Problem>();
    const byTarget = groupBy(open, ({ target }) => target);
    const decide = (trace: ValidatedTrace): ValidatedTrace => {
      const { verdict } = trace.outcome.report;
      if (verdict === "inconclusive") return trace;
      const find = (isKind: (problem: Problem) => boolean): Problem | undefined => {
        const findFor = (target: Target): Problem | undefined =>
          byTarget.get(target)?.find(({ problem }) => isKind(problem) && affects(problem, verdict))?.problem;
        return findFor(trace) ?? findFor(inputOf(trace)) ?? findFor(WHOLE_CHECK);
      };
      const fault = find(isAcceptableError);
      const problem = fault ?? find(isDoubt);
      if (problem === undefined) return trace;
      if (fault !== undefined) faults.add(fault);
      const reason = fault
        ? { cause: "error" as const, reason: `${fault.message} (${fault.code})` }
        : { cause: "doubt" as const, doubt: problem.code, reason: `${GUESS}: ${describeDoubt(problem)}` };
      return { ...trace, outcome: toInconclusive(trace.file, trace.outcome, reason) };
    };
    const decideAll = (runs: readonly ValidatedTrace[]) =>
      (open.length === 0 ? runs : runs.map(decide)) as FinalTrace[];
    return { traces: decideAll(traces), totals: decideAll(totals), faults };
  },
);

/** Withholds each verdict that an open doubt or error affects. Cached verdicts and shard results precede this step. */
export const finalVerdicts = (result: WarningSources): FinalResult => decideRuns(result);

/**
 * Returns the warnings that are errors, because they have withheld a verdict. They remain warnings next to a
 * divergence, whose exit code they must not replace. A longer run of another shard may settle the unit of times.
 */
export const faultsOf = (result: WarningSources, isPartial = false): readonly Problem[] => {
  const { traces, faults } = decideRuns(result);
  if (traces.some(({ outcome }) => outcome.report.verdict === "diverges" && !outcome.expected)) return [];
  const codes = new Set(
    [...faults].flatMap((fault) => (isPartial && scopeOf(fault) === "undated" ? [] : fault.code)),
  );
  const listed = collectWarnings(result).flatMap(({ problem, isRepeated }) =>
    !isRepeated && codes.has(problem.code) && isAcceptableError(problem) ? problem : [],
  );
  return openWarnings(listed, result.spec.acknowledge);
};

/**
 * A check does not pass if a run was not validated (VAC019), or if a doubt concerns input that has no verdict. A partial
 * result, such as that of a shard, also has the doubts about files that it has left out on purpose.
 */
export const unvalidatedRunProblems = (result: WarningSources, isPartial = false): readonly Problem[] =>
  uncheckedPartProblems(
    collectWarnings(result).flatMap(({ problem, scope, isSummary = false }) => {
      const hasNoRun = !isPartial && scope.length === 0 && !isSummary;
      return problem.code === "VAC019" || (hasNoRun && isDoubt(problem) && affects(problem, "conforms"))
        ? problem
        : [];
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
  dependsOnOrder: undefined,
};

export const addDoubt = (outcome: TraceOutcome, doubt: Problem): TraceOutcome => ({
  ...outcome,
  doubts: [...(outcome.doubts ?? []), doubt],
});
