import type { TraceReport } from "../check/checkReport.ts";
import type { DisplayedRun } from "./behaviour/behaviour.ts";
import type { ReportSources } from "./behaviour/caseBehaviour.ts";
import type { Cases } from "./cases/case.ts";
import type { Report } from "./report.ts";

/** The input of every reporter. */
export interface ReportInput {
  readonly cases: Cases;
  /** The command's JSON report. */
  readonly json: Report;
  readonly sources: ReportSources;
  /** Computes the spec's states along a trace with TLC. Returns null if they cannot be determined. */
  readonly specStates?: ((trace: TraceReport) => Promise<DisplayedRun | null>) | undefined;
}
