import type { AdviceSession } from "../../../check/advice/withAdvice.ts";
import type { ConfigAdvice } from "../../../check/checkReport.ts";
import type { ValidationResult } from "../../../check/result/validationResult.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import type { Session } from "../../session/session.ts";
import { hashFiles } from "../../session/shardPlan.ts";
import type { RunStore } from "../../../check/runStore.ts";

/** Adds advice to runs that do not match, for `check` and `run`. Call it after `markNegativeRuns`. */
export const addAdvice = async (
  result: ValidationResult,
  runs: RunStore,
  spec: LoadedSpec,
  session: Session,
): Promise<ValidationResult> => {
  if (session.advice === false) return result;
  if (result.traces.every(({ outcome }) => outcome.expected || outcome.report.verdict === "conforms"))
    return result;
  const { withAdvice } = await import("../../../check/advice/withAdvice.ts");
  // As with verdicts, only trace files are cached, because a key cannot cover `fromLog`.
  const findEntry: AdviceSession["findEntry"] = async ({ file, outcome }, unlogged) =>
    runs.inputs.includes(file) && outcome.facts.records === undefined
      ? session.cache?.result<ConfigAdvice | null>(spec, "advice", await hashFiles([file]), unlogged)
      : undefined;
  return withAdvice(result, spec, { ...session, runs, findEntry });
};
