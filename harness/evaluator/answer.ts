import type { Problem } from "../../traces/problem.ts";
import type { EvaluationError } from "../spec/generate/evaluationError.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import { falseAssumptionProblem, toEvaluationError } from "../spec/generate/runModule.ts";
import type { TlcOutcome } from "../tlc/outcome.ts";

/** The reason why a request has no answer. */
export type Stop =
  /** TLC has rejected the spec or its constants, or the evaluator has refused one event. */
  | { readonly cause: "input"; readonly problems: readonly Problem[]; readonly isRefusal?: true }
  | { readonly cause: "evaluation"; readonly error: EvaluationError }
  | {
      readonly cause: "timeout" | "memory" | "interrupted" | "tool-failure";
      readonly reason: string;
      /** For a timeout: what to do in place of raising the limit. */
      readonly advice?: string | undefined;
    };

/** The operator `name` of an event of this kind has called the I/O operator `operator`. See EventGuard.java. */
export interface RefusedCall extends Readonly<Record<"name" | "operator", string>> {
  readonly kind: number;
  /** The number of parts that the request had sent. */
  readonly parts: number;
}

export type Answer<Value> =
  { readonly ok: true; readonly value: Value } | { readonly ok: false; readonly stop: Stop };

const CAUSES = {
  timeout: "timeout",
  outOfMemory: "memory",
  aborted: "interrupted",
  killed: "tool-failure",
  unknown: "tool-failure",
} as const;

/** Returns why the requests that were open when TLC ended have no answer. */
export const toStop = (outcome: TlcOutcome, spec: LoadedSpec): Stop => {
  switch (outcome.kind) {
    case "inputError":
      return { cause: "input", problems: outcome.problems };
    case "evaluation":
      return { cause: "evaluation", error: toEvaluationError(outcome, spec) };
    case "stopped":
      return { cause: CAUSES[outcome.stopCause], reason: outcome.message };
    case "violated":
      return outcome.violationKind === "assumption"
        ? { cause: "input", problems: [falseAssumptionProblem(outcome.message, spec.specFile)] }
        : {
            cause: "tool-failure",
            reason: `TLC stopped at a violated ${outcome.violationKind}: ${outcome.message}`,
          };
    case "finished":
      return { cause: "tool-failure", reason: "TLC ended without a result" };
  }
};
