import type { CheckReport } from "../../../../check/checkReport.ts";
import { EXIT_CODES } from "../../../../common/verdict.ts";
import type { CommandResult } from "../../../session/options.ts";
import { withCallSites } from "./callSites.ts";
import { inRecordedOrder, writeJointTrace } from "./jointTrace.ts";
import type { TraceGroup } from "./readings.ts";
import type { TestTrace } from "./testTrace.ts";
import type { WarmProject } from "./warmProjects.ts";

export interface RunResult extends Pick<CommandResult, "traceOf"> {
  readonly passed: boolean;
  readonly report: CheckReport;
  readonly firstTrace: TestTrace;
  /** The file that was written for this run. The caller removes it unless a failure refers to it. */
  readonly jointFile: string | undefined;
}

/** Validates traces as one run. */
export const validateRun = async (
  traces: readonly TestTrace[],
  order: TraceGroup["order"],
  project: WarmProject,
): Promise<RunResult> => {
  const [firstTrace] = traces;
  if (firstTrace === undefined) throw new Error("expected a run to have a trace");
  const { spec } = project.opened;
  const joint =
    traces.length > 1 && order === "recorded"
      ? await writeJointTrace(firstTrace, inRecordedOrder(traces, spec), spec)
      : undefined;
  const jointFile = joint?.file;
  const files = jointFile === undefined ? traces.map(({ file }) => file) : [jointFile];
  const result = await project.check(files);
  const report = withCallSites(result.json, traces, joint);
  await project.options.onResult?.({ ...result, json: report });
  const { exitCode, traceOf } = result;
  return { passed: exitCode === EXIT_CODES.conforms, report, traceOf, firstTrace, jointFile };
};
