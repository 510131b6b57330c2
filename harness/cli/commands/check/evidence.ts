import type { Problem } from "../../../../traces/problem.ts";
import type { MergedRun } from "../../../check/input/mergedRuns.ts";
import type { ValidationResult } from "../../../check/result/validationResult.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import type { Project } from "../../config/project.ts";
import type { Session } from "../../session/session.ts";

// Applies `mustReject`, `mustReach` and `acknowledge` for `check` and `run`. The code is imported lazily, because
// a fully cached check without these keys does not need it.

type Runs = readonly (string | MergedRun)[];

export const markNegativeRuns = async (
  result: ValidationResult,
  { mustReject }: Project,
  runs: Runs,
): Promise<ValidationResult> =>
  mustReject === undefined
    ? result
    : (await import("../../../check/validate/negativeRuns.ts")).withNegativeRuns(result, mustReject, runs);

/** Call it after `markNegativeRuns`, because a negative run is no evidence. */
export const addEvidence = async (
  result: ValidationResult,
  runs: Runs,
  spec: LoadedSpec,
  session: Session,
): Promise<ValidationResult> => {
  if (spec.declarations?.mustReach === undefined) return result;
  const { withEvidence } = await import("../../../check/findEvidence.ts");
  return withEvidence(result, runs, spec, {
    ...session,
    verdictsFor: (restricted) =>
      session.cache?.verdicts(restricted, { coverage: false, reasons: "conforms" }),
  });
};

/** Adds the warnings about the input, and the acknowledgements that the report applies to all its warnings. */
export const withProjectWarnings = (
  result: ValidationResult,
  { acknowledge }: Pick<Project, "acknowledge">,
  inputWarnings: readonly Problem[],
): ValidationResult => ({
  ...result,
  spec: { ...result.spec, acknowledge },
  report: { ...result.report, warnings: [...inputWarnings, ...result.report.warnings] },
});
