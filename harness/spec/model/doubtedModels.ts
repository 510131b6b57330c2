import { distinctProblems } from "../../../traces/problem.ts";
import { doubtProblems } from "../../common/doubts.ts";
import { applyAcknowledgements, type Acknowledgement } from "../../common/warnings.ts";
import type { ModelReport } from "./modelReport.ts";

/** Applies the doubts about a spec, such as an outdated PlusCal translation. */
export const withModelDoubts = (
  report: ModelReport,
  acknowledge: readonly Acknowledgement[],
): ModelReport => {
  const problems = distinctProblems(doubtProblems(report.warnings, acknowledge));
  return {
    ...report,
    verdict: problems.length > 0 && report.verdict === "conforms" ? "inconclusive" : report.verdict,
    errors: [...report.errors, ...problems],
    warnings: applyAcknowledgements(report.warnings, acknowledge),
  };
};
