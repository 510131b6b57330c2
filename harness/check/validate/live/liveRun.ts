import type { RecordCounts } from "../../../../traces/logs/logEvent.ts";
import type { Problem } from "../../../../traces/problem.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import { pluralize } from "../../../text.ts";
import type { TlcSession } from "../../../tlc/job.ts";
import type { SegmentResult } from "../../search/segmentResult.ts";
import { startWarnings } from "../../input/loggedStart.ts";
import {
  createCostMeter,
  createReportMetadata,
  summarizeSpec,
  type ValidationResult,
} from "../../result/validationResult.ts";
import type { Chunk } from "./liveOrder.ts";
import { validateLiveSegment, type LiveSegment } from "./liveSegment.ts";
import { createRunState, type RunState } from "./liveState.ts";
import { countMatchedEvents, createWindow, type LiveWindow } from "./liveWindow.ts";
import { createPendingEvents } from "./pendingEvents.ts";

/**
 * The milliseconds after which an unmatched event counts as a divergence. Until then, an event that it
 * depends on may still appear in another log.
 */
export const GRACE_PERIOD_MS = 5000;

/** The number of events beyond which the window is not searched again for an event that must come earlier. */
const MAX_REORDERED_EVENTS = 5000;

interface LiveClock {
  /** The milliseconds spent idle between polls, during which new lines could have been read and validated. */
  readonly idleMs: number;
  /**
   * The value of `idleMs` when the user stopped the check. Later events are used only to unblock earlier
   * ones.
   */
  readonly stoppedAt?: number;
}

/**
 * Creates a validator that checks a run incrementally, in bounded memory. `lossReason` returns the reason why
 * the logs may be missing lines.
 */
export const createLiveRun = (
  spec: LoadedSpec,
  session: TlcSession,
  lossReason: () => string | undefined,
) => {
  const meteredSession = { ...session, meter: createCostMeter() };
  const runState = createRunState(spec, lossReason);
  const window = createWindow(runState.accumulator, spec.declarations?.skew);
  const pending = createPendingEvents();
  const problems: Problem[] = [];
  const tryPending = (detail: "all" | "conforms") =>
    validatePending(pending.chunks, { runState, window }, spec, { ...meteredSession, reasons: detail });
  const commit = (segment: LiveSegment, segmentResult: SegmentResult): void => {
    if (segment.chunks.length > pending.chunks.length) window.segments.splice(0);
    window.commit({ ...segment, segmentResult });
    pending.clear();
    const count = segment.eventOffset + countMatchedEvents(segmentResult);
    // Scripts wait for the words "events fit" before they stop a live check, so keep them.
    session.progress(`${pluralize(count, "event")} ${count === 1 ? "fits" : "fit"} the spec so far`);
  };
  /** Returns whether all pending events match. */
  const matchPending = async (): Promise<boolean> => {
    if (pending.chunks.length === 0) return true;
    const { segment, segmentResult, problems: errors } = await tryPending("conforms");
    const isAccepted = segmentResult?.outcome === "accepted";
    if (isAccepted) commit(segment, segmentResult);
    else pending.setBlocked(segmentResult?.trace.events.slice(Math.max(0, segmentResult.matched)) ?? errors);
    return isAccepted;
  };
  /**
   * Validates new events. Returns `blocked` if some do not match yet, but events that they depend on may
   * still arrive.
   */
  const validate = async (
    chunks: readonly Chunk[],
    { idleMs, stoppedAt = Infinity }: LiveClock,
  ): Promise<"matches" | "blocked" | "ended"> => {
    problems.push(...runState.addEvents(chunks));
    if (problems.length > 0) return "ended";
    pending.add(chunks, idleMs);
    if (pending.chunks.length === 0 || (chunks.length > 0 && (await matchPending())))
      return runState.status();
    if (pending.blockedSince() > stoppedAt) {
      runState.run.events -= pending.dropBlocked();
      return (await matchPending()) ? runState.status() : "blocked";
    }
    if (idleMs - pending.blockedSince() < GRACE_PERIOD_MS) return "blocked";
    const { segment, segmentResult, problems: errors } = await tryPending("all");
    const reason = lossReason();
    if (segmentResult !== undefined) commit(segment, segmentResult);
    else if (reason === undefined || window.segments.length === 0) problems.push(...errors);
    else runState.run.gap = { line: 1, reason, skipped: 0 };
    return segmentResult?.outcome === "accepted" ? runState.status() : "ended";
  };

  const buildResult = (otherProblems: readonly Problem[], records?: RecordCounts): ValidationResult => {
    const traces = window.segments.length === 0 ? [] : [runState.outcome(window, records)];
    const warnings = traces[0]?.outcome.isStartInitial ? [] : startWarnings(runState.start, spec);
    const report = createReportMetadata(
      { warnings, errors: [...otherProblems, ...problems] },
      spec,
      meteredSession,
    );
    return { spec: summarizeSpec(spec), traces, report };
  };
  return { validate, result: buildResult };
};

/**
 * Validates the pending events. If they do not match, or must precede an event that has been matched, validates them
 * together with the recent events, in any interleaving.
 */
const validatePending = async (
  chunks: readonly Trace[],
  { runState, window }: { runState: RunState; window: LiveWindow },
  spec: LoadedSpec,
  session: Parameters<typeof validateLiveSegment>[3],
) => {
  const validateSegment = async (segment: LiveSegment, options: typeof session) => {
    const result = await validateLiveSegment(segment, { ...runState, ...window }, spec, options);
    runState.run.gap = result.gap;
    return { segment, ...result };
  };
  const { newOnly, withWindow } = window.segmentsFor(chunks);
  if (chunks.some(window.matched.isPrecededBy)) {
    if (
      newOnly.eventOffset - withWindow.eventOffset <= MAX_REORDERED_EVENTS &&
      !chunks.some(window.evicted.isPrecededBy)
    )
      return validateSegment(withWindow, session);
    runState.run.misorder ??= "a line was read long after a later step";
  }
  if (
    withWindow.chunks.length <= newOnly.chunks.length ||
    !(runState.order.hasOtherOrders() || runState.start.length > 1)
  )
    return validateSegment(newOnly, session);
  const result = await validateSegment(newOnly, { ...session, reasons: "conforms" });
  return result.segmentResult?.outcome === "accepted" ? result : validateSegment(withWindow, session);
};
