import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { TraceSource } from "../input/traceSource.ts";
import { findTypeMismatches } from "../input/values/typeHints.ts";
import type { SegmentResult } from "../search/segmentResult.ts";
import type { TraceOutcome } from "./traceOutcome.ts";

/** TLC fails when it compares values of different types, so this names a logged value that may be the cause. */
export const withTypeHint = (
  outcome: TraceOutcome,
  { trace, matched }: SegmentResult,
  spec: LoadedSpec,
): TraceOutcome => {
  const { report } = outcome;
  if (report.cause !== "evaluation") return outcome;
  const isComparison = /Attempted to (?:check equality|compare)/.test(report.reason ?? "");
  const mismatches = findTypeMismatches(trace, Math.max(0, matched), spec);
  const mismatch = mismatches.find(({ isMixed }) => !isMixed) ?? (isComparison ? mismatches[0] : undefined);
  if (mismatch === undefined) return outcome;
  return { ...outcome, report: { ...report, reason: `${report.reason ?? ""}; ${mismatch.hint}` } };
};

/**
 * Converts the outcome for the values that TLC saw to the outcome for the logged values. The verdict becomes
 * inconclusive if it may be due to `values` in the config file.
 */
export const toLoggedOutcome = (outcome: TraceOutcome, { mapping }: TraceSource): TraceOutcome => {
  const restored = mapping?.restore?.(outcome) ?? outcome;
  const { divergence = null, waiting: _, search, expected, ...report } = restored.report;
  const reason =
    report.verdict === "inconclusive" ? undefined : mapping?.doubt?.(outcome.report.divergence ?? null);
  if (reason === undefined) return restored;
  return {
    ...restored,
    report: {
      ...report,
      verdict: "inconclusive",
      cause: "value-mapping",
      reason: divergence
        ? `${divergence.file === undefined ? "line " : `${divergence.file}:`}${divergence.line} does not match the spec, but ${reason}`
        : `all events match the spec, but ${reason}`,
      ...(divergence && { mismatch: divergence }),
      ...(search && { search: { ...search, decidedBy: null } }),
      ...(expected && { expected: { ...expected, met: false } }),
    },
  };
};
