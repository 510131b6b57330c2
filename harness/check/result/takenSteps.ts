import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { CheckReport, TraceReport } from "../checkReport.ts";
import { isInitialStep } from "../input/composition.ts";

/** The name under which the events without an action are counted. */
export const UNNAMED = "(none)";

/**
 * Returns whether some event of a run takes a step. `counts` has the number of matched events for each action, without
 * state assertions and indeterminate operations. `stuttering` of the unnamed events may have changed nothing.
 */
export const takesStep = (
  counts: ReadonlyMap<string, number>,
  stuttering: number,
  spec: Pick<LoadedSpec, "shape">,
): boolean => {
  const names = [...counts].flatMap(([name, count]) => (name === UNNAMED || count === 0 ? [] : name));
  if (names.some((action) => !isInitialStep({ event: { seq: 1, action } }, spec))) return true;
  // Without an Init event, the first event may only log the initial state.
  return (counts.get(UNNAMED) ?? 0) - stuttering > (names.length === 0 ? 1 : 0);
};

/** Returns whether there are runs, and all of them conform without a step. Negative traces do not count. */
export const conformWithoutSteps = (traces: readonly TraceReport[]): boolean => {
  const positive = traces.filter(({ expected }) => expected === undefined);
  return positive.length > 0 && positive.every(({ verdict, stepless }) => verdict === "conforms" && stepless);
};

/** Makes a check inconclusive if none of its events takes a step. Call it only with the runs of all shards. */
export const requireStep = (report: CheckReport): CheckReport =>
  conformWithoutSteps(report.traces) ? withdrawPass(report, noStepProblem(report)) : report;

/** Adds an error that keeps a check from passing. The verdicts of its runs stay as they are. */
export const withdrawPass = (report: CheckReport, error: Problem): CheckReport => ({
  ...report,
  verdict: report.verdict === "conforms" ? "inconclusive" : report.verdict,
  errors: [...report.errors, error],
});

const noStepProblem = ({ traces, spec }: CheckReport): Problem => {
  const [only, other] = traces;
  const isHung = traces.some(({ unanswered }) => unanswered !== undefined);
  return {
    code: "INC066",
    ...(only !== undefined && other === undefined && { file: only.file }),
    message: `no event ${isHung ? "is known to take" : "takes"} a step of ${path.parse(spec.file).name}, so none of its actions was checked`,
    repair: isHung
      ? "Record the responses of the operations, or find out why the system gives none."
      : "Record a run that takes a step. If this run did, check the log level, and that its steps are not skipped.",
  };
};
