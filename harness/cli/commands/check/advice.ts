import type { AdviceSession } from "../../../check/advice/withAdvice.ts";
import type { ConfigAdvice } from "../../../check/checkReport.ts";
import type { MergedRun } from "../../../check/input/mergedRuns.ts";
import type { ValidationResult } from "../../../check/result/validationResult.ts";
import { estimateBytes } from "../../../check/validateTraces.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import type { Session } from "../../session/session.ts";
import { hashFiles } from "../../session/shardPlan.ts";
import { findCheckedRun } from "../../session/checkedRuns.ts";

/** Reading larger logs into memory would take most of the time that the trials have. */
const [MAX_BYTES, MAX_EVENTS] = [32 * 1024 * 1024, 250_000];

/** Adds advice to runs that do not match, for `check` and `run`. Call it after `markNegativeRuns`. */
export const addAdvice = async (
  result: ValidationResult,
  runs: readonly (string | MergedRun)[],
  spec: LoadedSpec,
  session: Session,
): Promise<ValidationResult> => {
  if (session.advice === false) return result;
  if (result.traces.every(({ outcome }) => outcome.expected || outcome.report.verdict === "conforms"))
    return result;
  const { withAdvice } = await import("../../../check/advice/withAdvice.ts");
  // As with verdicts, only trace files are cached, because a key cannot cover `fromLog`.
  const findEntry: AdviceSession["findEntry"] = async ({ file, outcome }, unlogged) =>
    runs.includes(file) && outcome.facts.records === undefined
      ? session.cache?.result<ConfigAdvice | null>(spec, "advice", await hashFiles([file]), unlogged)
      : undefined;
  const traceOf: AdviceSession["traceOf"] = async (trace) => {
    const { inputNameOf, inputsOf } = await import("../../../check/input/mergedRuns.ts");
    const [input] = inputsOf([trace], runs);
    if (input === undefined || estimateBytes(input) > MAX_BYTES) return null;
    const traces = result.traces.filter((other) => inputNameOf(other) === inputNameOf(trace));
    const events = traces.reduce((sum, { outcome }) => sum + outcome.report.events, 0);
    return events > MAX_EVENTS ? null : findCheckedRun(trace.file, { runs, traces: result.traces }, { spec });
  };
  const findSkipped: AdviceSession["findSkipped"] = async (trace, actions) => {
    const { inputsOf } = await import("../../../check/input/mergedRuns.ts");
    const { findSkippedSteps } = await import("../../../check/advice/skippedSteps.ts");
    const [input] = inputsOf([trace], runs);
    if (input === undefined || trace.outcome.facts.records === undefined) return [];
    return findSkippedSteps(actions, typeof input === "string" ? { files: [input] } : input, spec);
  };
  return withAdvice(result, spec, { ...session, traceOf, findSkipped, findEntry });
};
