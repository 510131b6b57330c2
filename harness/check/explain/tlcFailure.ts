import { firstLine } from "../../common/text.ts";
import type { Stop } from "../../evaluator/answer.ts";
import { formatEvaluationError } from "../../spec/generate/runModule.ts";

/** The reason why a request to the evaluator has no answer. */
export interface TlcFailure {
  /** The first line of the first message from SANY or TLC. */
  readonly reason: string;
  /** Whether a retry may succeed, which is the case if TLC was stopped. */
  readonly isTransient: boolean;
}

/** Summarizes why a request to the evaluator has no answer. */
export const describeStop = (stop: Stop): TlcFailure => {
  if (stop.cause === "input") return toFailure(stop.problems[0]?.message ?? "", false);
  if (stop.cause === "evaluation") return toFailure(formatEvaluationError(stop.error), false);
  return toFailure(stop.reason, true);
};

const toFailure = (message: string, isTransient: boolean): TlcFailure => {
  return { reason: firstLine(message) || "TLC did not report a reason", isTransient };
};
