import { distinctProblems } from "../../../traces/problem.ts";
import { doubtProblems, withEditionAdvice, type Edition } from "../../common/edition.ts";
import { applyAcknowledgements, type Acknowledgement } from "../../common/warnings.ts";
import type { ModelReport } from "./modelReport.ts";

/** Applies the edition to the doubts about a spec, such as an outdated PlusCal translation. */
export const withModelDoubts = (
  report: ModelReport,
  edition: Edition | undefined,
  acknowledge: readonly Acknowledgement[],
): ModelReport => {
  const problems = distinctProblems(doubtProblems(report.warnings, edition));
  return {
    ...report,
    verdict: problems.length > 0 && report.verdict === "conforms" ? "inconclusive" : report.verdict,
    errors: [...report.errors, ...problems],
    warnings: applyAcknowledgements(withEditionAdvice(report.warnings, edition), acknowledge),
  };
};
