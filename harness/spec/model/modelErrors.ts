import { distinctProblems } from "../../../traces/problem.ts";
import { specErrors } from "../../common/acceptableErrors.ts";
import { applyAcknowledgements, type Acknowledgement } from "../../common/warnings.ts";
import type { ModelReport } from "./modelReport.ts";

/** Reports the faults of a spec as errors, such as an outdated PlusCal translation. */
export const withSpecErrors = (report: ModelReport, acknowledge: readonly Acknowledgement[]): ModelReport => {
  const problems = distinctProblems(specErrors(report.warnings, acknowledge));
  return {
    ...report,
    verdict: problems.length > 0 && report.verdict === "conforms" ? "inconclusive" : report.verdict,
    errors: [...report.errors, ...problems],
    warnings: applyAcknowledgements(
      report.warnings.filter((warning) => specErrors([warning], acknowledge).length === 0),
      acknowledge,
    ),
  };
};
