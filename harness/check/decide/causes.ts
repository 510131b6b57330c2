import { groupItems } from "../../common/collections.ts";
import type { CauseReport, RunCounts, TraceReport } from "../checkReport.ts";
import { causeKey } from "./causeKey.ts";
import type { TraceOutcome } from "./traceOutcome.ts";

/** Up to this number of runs that do not conform, each has a full explanation. */
export const FEW_FAILURES = 20;

interface Failure {
  readonly file: string;
  readonly outcome: Pick<TraceOutcome, "report" | "causeKey">;
}

/**
 * Groups the runs that do not conform by their cause, most frequent first. The example of a cause is the explained
 * run that fails earliest. A negative trace is never grouped with another.
 */
export const listCauses = (
  traces: readonly Failure[],
  literals?: readonly string[],
): readonly CauseReport[] => {
  const failures = traces.filter(({ outcome }) => outcome.report.verdict !== "conforms");
  const isMany = failures.filter(({ outcome }) => !outcome.report.expected).length > FEW_FAILURES;
  const options = { isMany, literals: literals && new Set(literals) };
  const keyOf = (failure: Failure): string | Failure => {
    const { report, causeKey: storedKey } = failure.outcome;
    if (report.expected !== undefined) return failure;
    return (isMany ? storedKey : undefined) ?? causeKey(report, options) ?? failure;
  };
  return groupItems(failures, keyOf)
    .map((group): CauseReport => {
      group.sort((left, right) => left.outcome.report.matched - right.outcome.report.matched);
      const example = group.find(({ outcome }) => outcome.report.abridged !== true) ?? group[0];
      const { verdict, divergence, reason = "" } = example.outcome.report;
      const others = group.flatMap((run) => (run === example ? [] : run.file));
      return {
        verdict,
        summary: divergence?.summary ?? reason,
        count: group.length,
        example: example.file,
        others,
      };
    })
    .sort((left, right) => rank(left) - rank(right) || right.count - left.count);
};

const rank = ({ verdict }: CauseReport): number => (verdict === "diverges" ? 0 : 1);

export const countRuns = (traces: readonly TraceReport[]): RunCounts => {
  const counts = { traces: traces.length, conforms: 0, diverges: 0, inconclusive: 0, events: 0, matched: 0 };
  for (const { verdict, events, matched } of traces) {
    counts[verdict] += 1;
    counts.events += events;
    counts.matched += matched;
  }
  return counts;
};
