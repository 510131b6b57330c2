import type { Problem } from "../../../../traces/problem.ts";
import type { MergedRun } from "../../../check/input/run.ts";
import { authoredName, type RelaxedSpec } from "../../../check/result/acceptedProperties.ts";
import { withFindings } from "../../../check/result/propertyViolations.ts";
import type { ValidationResult } from "../../../check/result/validationResult.ts";
import type { RunSession } from "../../../check/validateTraces.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import type { Project } from "../../config/project.ts";
import type { Session } from "../../session/session.ts";
import type { RunStore } from "../../../check/runStore.ts";

// Applies `mustReject`, `mustReach`, `findings` and accepted violations for `check` and `run`. The code is imported
// lazily, because a fully cached check without these keys does not need it.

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
  runs: RunStore,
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

export const addFindings = (
  result: ValidationResult,
  { findings }: Project,
  spec: LoadedSpec,
): ValidationResult => {
  if (findings === undefined) return result;
  const byProperty = new Map(Object.entries(findings));
  const findingsOf = (property: string) => byProperty.get(authoredName(property, spec));
  return { ...result, traces: result.traces.map((trace) => withFindings(trace, findingsOf)) };
};

/** Adds the findings for the violations that fail, and warnings for those that are accepted. */
export const addKnownWeaknesses = async (
  result: ValidationResult,
  runs: RunStore,
  { project, spec }: { readonly project: Project; readonly spec: RelaxedSpec },
  session: RunSession,
): Promise<ValidationResult> => {
  const named = addFindings(result, project, spec);
  if (spec.fullCfg === undefined) return named;
  const { withAcceptedViolations } = await import("../../../check/findAcceptedViolations.ts");
  return withAcceptedViolations(named, runs, spec, session);
};

export const withInputWarnings = (
  result: ValidationResult,
  warnings: readonly Problem[],
): ValidationResult => ({
  ...result,
  report: { ...result.report, warnings: [...warnings, ...result.report.warnings] },
});
