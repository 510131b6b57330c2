import { invocationLineOf } from "../../../traces/histories/operations.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import type { Divergence, TraceReport } from "../checkReport.ts";
import { createUnexplainedDivergence } from "../explain/divergence.ts";
import { explainUnmetObligations } from "../explain/unmetObligations.ts";
import { countCompleteEvents, isStateAssertion, type ExpandedStep } from "../convert/composition.ts";
import {
  applySilentBound,
  buildSilentReport,
  planSilentStepsOf,
  withRequiredSteps,
} from "../matcher/silentSteps.ts";
import { unnumberedStepsOf } from "../search/runEvents.ts";
import type { InconclusiveReason, SegmentResult } from "../search/segmentResult.ts";

/** The result for a segment in terms of logged events rather than spec steps. */
export interface EventLevelResult extends Pick<TraceReport, "matched" | "silent"> {
  /** The event that does not match. */
  readonly divergence: Divergence | null;
  /** Set if the bound on silent steps may be why it does not match. */
  readonly doubt?: InconclusiveReason;
}

/** Whether a refutation covers sequences of silent steps of any length, so that naming the default bound would mislead. */
const disregardsBound = ({ frontier, search: { reductions } }: SegmentResult): boolean =>
  frontier?.hasSilentSteps === true ||
  reductions.includes("projection") ||
  reductions.includes("postponement");

/**
 * Converts a segment result from spec steps to logged events. TLC matches the individual steps of composed
 * events and the silent steps between them. In the converted result, an event counts once, when its last step
 * has matched, and a divergence identifies the file and the step.
 */
export const toEventLevelResult = (result: SegmentResult, spec: DeclaredSpec): EventLevelResult => {
  const { trace, matched, outcome, silent, cycles, hitSilentBound, explanation } = result;
  // The search determines the verdict, so a failed explanation does not change it.
  const divergence =
    (result.unmet && explainUnmetObligations(result, result.unmet, spec)) ??
    explanation?.divergence ??
    (outcome === "rejected" ? createUnexplainedDivergence(result) : null);
  const steps = unnumberedStepsOf(trace);
  const plan = planSilentStepsOf([{ events: steps }], spec);
  // Only the explanation looks beyond a bound that the user specified.
  const boundReached = plan?.isExplicit === true ? explanation?.boundReached === true : hitSilentBound;
  // An event that the search left for after a gap has not been matched.
  const isLeftOut = ({ isOptional, optional }: ExpandedStep): boolean =>
    outcome === "accepted" && isOptional === true && optional?.isAlwaysSkipped === true;
  const counts = {
    matched: countCompleteEvents(steps.slice(0, Math.max(0, matched)).filter((step) => !isLeftOut(step))),
    ...(plan && {
      silent: buildSilentReport({ trace, silent, cycles }, divergence !== null && boundReached),
    }),
  };
  // There is no such event if the trace has no valid initial state.
  const step = steps[matched];
  const { file, part, checkedEvent, silentRules } = step ?? {};
  const invoked = step && invocationLineOf(step);
  const locatedDivergence = divergence && {
    ...divergence,
    ...(file !== undefined && { file }),
    ...(invoked !== undefined && { invoked }),
    ...(part && { part }),
    ...(step && isStateAssertion(step) && { assertion: true as const }),
    ...(checkedEvent && { action: checkedEvent.action ?? null, args: checkedEvent.args ?? {} }),
  };
  if (locatedDivergence === null || plan === undefined) return { ...counts, divergence: locatedDivergence };
  if (!boundReached && disregardsBound(result))
    return { ...counts, divergence: withRequiredSteps(locatedDivergence, silentRules) };
  const boundedResult = applySilentBound(withRequiredSteps(locatedDivergence, silentRules), {
    plan,
    boundReached,
  });
  return "reason" in boundedResult
    ? { ...counts, divergence: locatedDivergence, doubt: { cause: "silent-bound", ...boundedResult } }
    : { ...counts, ...boundedResult };
};
