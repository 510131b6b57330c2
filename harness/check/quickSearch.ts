import path from "node:path";
import { pluralize } from "../common/text.ts";
import type { DeclaredSpec } from "../spec/load/declarations.ts";
import { inputsOf } from "./read/run.ts";
import type { TraceOutcome } from "./decide/traceOutcome.ts";
import { isDiverging, type ValidationResult } from "./decide/validationResult.ts";
import type { RunStore } from "./runStore.ts";
import type { RunSession } from "./validateTraces.ts";

// `run` first searches without reasons, and with `--bail` only up to the first failure. These steps complete that search.

/** With `--bail`, only this many failures are explained and reported. */
const MAX_FAILURES = 3;

/**
 * Keeps only the earliest failures. Returns undefined unless runs are left out, in which case the result says nothing
 * about vacuity or `mustReach`.
 */
export const stopAtFailures = (
  result: ValidationResult,
  { inputs }: RunStore,
  isFailure: (outcome: TraceOutcome) => boolean,
): ValidationResult | undefined => {
  const failed = result.traces
    .filter(({ outcome }) => isFailure(outcome))
    .toSorted((left, right) => left.outcome.report.matched - right.outcome.report.matched);
  if (failed.length === 0) return undefined;
  const omitted = new Set(failed.slice(MAX_FAILURES));
  const traces = result.traces.filter((trace) => !omitted.has(trace));
  return omitted.size > 0 || inputsOf(traces, inputs).length < inputs.length
    ? { ...result, traces }
    : undefined;
};

/**
 * Validates the diverging runs again, this time with full explanations, unless their headers expect a divergence. The
 * logs in `mustReject` are included, because the explanation determines which concurrent events are rejected.
 */
export const explainDivergences = async (
  result: ValidationResult,
  runs: RunStore,
  spec: DeclaredSpec,
  session: RunSession,
): Promise<ValidationResult> => {
  const diverging = result.traces.filter((trace) => isDiverging(trace) && !trace.outcome.expected);
  if (diverging.length === 0) return result;
  session.progress(`explaining ${pluralize(diverging.length, "divergence")}`);
  const explained = await runs.validateAgain(diverging, spec, {
    ...session,
    runDir: path.join(session.runDir, "reasons"),
  });
  for (const [name, trace] of explained.reordered) runs.reordered.set(name, trace);
  const outcomes = new Map(explained.traces.map(({ file, outcome }) => [file, outcome]));
  const traces = result.traces.map((trace) => {
    const outcome = outcomes.get(trace.file);
    if (outcome === undefined) return trace;
    const { report, causeKey, doubts } = outcome;
    return { ...trace, outcome: { ...trace.outcome, report, causeKey, doubts } };
  });
  return { ...result, traces };
};
