// Versions 1.3.0 and 1.4.0 stored these doubts next to a verdict, which they withheld only when the blobs were merged.
// Such input is now refused, or read without that guess.
import type { Problem } from "../../traces/problem.ts";
import { collectWarnings, inputOf, WHOLE_CHECK, type Target } from "../check/decide/checkWarnings.ts";
import { toInconclusive, type ValidatedTrace } from "../check/decide/traceOutcome.ts";
import type { ValidationResult } from "../check/decide/validationResult.ts";
import { GUESS } from "../common/doubts.ts";
import { openWarnings } from "../common/warnings.ts";

export const isRetiredDoubt = ({ code, hint }: Problem): boolean =>
  hint !== true && /^(?:CFG(?:098|10[012]|12[234])|TRC070)$/.test(code);

const storedWarningsOf = ({ outcome }: ValidatedTrace): readonly Problem[] => {
  const { facts, doubts = [] } = outcome as Partial<typeof outcome>;
  return [...(facts?.records?.warnings ?? []), ...doubts];
};

/** Withholds each verdict that such a doubt affects, unless it is acknowledged. */
export const applyRetiredDoubts = (result: ValidationResult): ValidationResult => {
  const { traces, totals, report, spec } = result;
  if (![...report.warnings, ...traces.flatMap(storedWarningsOf)].some(isRetiredDoubt)) return result;
  const doubts = new Map<Target, Problem>();
  for (const { problem, scope, isRepeated } of collectWarnings(result)) {
    if (!isRetiredDoubt(problem) || openWarnings([problem], spec.acknowledge).length === 0) continue;
    const unscoped = isRepeated === true ? [] : [WHOLE_CHECK];
    for (const target of scope.length > 0 ? scope : (unscoped as Target[])) doubts.set(target, problem);
  }
  const decide = (trace: ValidatedTrace): ValidatedTrace => {
    const doubt = doubts.get(trace) ?? doubts.get(inputOf(trace)) ?? doubts.get(WHOLE_CHECK);
    if (doubt === undefined || trace.outcome.report.verdict === "inconclusive") return trace;
    const reason = `${GUESS}: ${doubt.message}. Check the logs again.`;
    return {
      ...trace,
      outcome: toInconclusive(trace.file, trace.outcome, { cause: "doubt", doubt: doubt.code, reason }),
    };
  };
  return { ...result, traces: traces.map(decide), ...(totals && { totals: totals.map(decide) }) };
};
