import type { RunOrder } from "../../traces/format/trace.ts";
import { toSequentialTrace } from "../../traces/ordering/sequentialTrace.ts";
import { hasOperations } from "../../traces/ordering/times.ts";
import { failure, success, type Result } from "../../traces/problem.ts";
import type { CheckReport, TraceReport } from "../check/checkReport.ts";
import type { ValidatedPart } from "../check/assemble/leadIn.ts";
import { encodeForSaving } from "../check/storedTrace.ts";
import type { DeclaredSpec } from "../spec/load/declarations.ts";

export interface TraceWithReport {
  readonly trace: ValidatedPart;
  readonly report: TraceReport;
  /** For a merged run, the happens-before relation between the events of `trace`. */
  readonly order?: RunOrder | undefined;
  /** Set if the user has chosen an order. The times of an operation may then differ from the logged ones. */
  readonly isReordered?: boolean | undefined;
  /** Set if the user has chosen an order or placed an event, so that the verdict is only about such orders. */
  readonly isOrderFixed?: boolean | undefined;
}

/** Returns the first form of a run whose file has the verdict of the run, with the report for that file. */
export const findStoredForm = async (
  run: TraceWithReport,
  spec: DeclaredSpec,
  validate: (text: string) => Promise<CheckReport>,
): Promise<Result<TraceWithReport & { readonly text: string }>> => {
  let reason = "one file cannot express the orders that its logs allow";
  for (const trace of listForms(run, spec)) {
    const text = encodeForSaving(trace, spec);
    const { traces, errors } = await validate(text);
    const [report] = traces;
    if (report?.verdict === run.report.verdict) return success({ trace, report, text });
    reason = report
      ? `its verdict would change from "${run.report.verdict}" to "${report.verdict}"`
      : (errors[0]?.message ?? "it was not validated");
  }
  const message = `this run cannot be saved as one trace: ${reason}`;
  return failure({ code: "USE063", message, repair: "Keep its logs instead." });
};

/**
 * Lists the forms in which a run may be saved, the preferred one first. One file cannot hold every happens-before
 * relation, but it can hold the order that is shown. For example, a run merged from `a.log` and `b.log` has only that
 * sequential form. A history from one file is first tried as it is, so that its operations still overlap.
 */
const listForms = (
  { trace, report, order, isReordered = false }: TraceWithReport,
  { declarations }: DeclaredSpec,
): readonly ValidatedPart[] => {
  if (order === undefined) return [trace];
  const sequential = toSequentialTrace(trace, declarations.skew);
  const isInconclusive = report.verdict === "inconclusive";
  if (trace.events.some(({ file = trace.file }) => file !== trace.file))
    return isInconclusive ? [] : [sequential];
  if (isReordered) return [sequential];
  return isInconclusive || hasOperations(trace.events) ? [trace, sequential] : [sequential, trace];
};
