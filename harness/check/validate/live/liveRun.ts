import type { Problem } from "../../../../traces/problem.ts";
import type { TraceHeader } from "../../../../traces/format/traceTypes.ts";
import { hasOperations, isIndeterminate } from "../../../../traces/ordering/times.ts";
import type { LocatedEvent, Trace } from "../../../../traces/format/trace.ts";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import { pluralize } from "../../../text.ts";
import type { TlcSession } from "../../../tlc/job.ts";
import { countCompleteEvents } from "../../input/composition.ts";
import type { SegmentResult } from "../../search/segmentResult.ts";
import { runName } from "../../input/mergedRuns.ts";
import { checkRun, startEvents, startWarnings } from "../../input/loggedStart.ts";
import { hasLateEvents } from "../../../../traces/ordering/lateEvents.ts";
import {
  createCostMeter,
  createReportMetadata,
  summarizeSpec,
  type ValidationResult,
} from "../../result/validationResult.ts";
import {
  createTraceAccumulator,
  type ValidatedTrace,
  type TraceAccumulator,
} from "../../result/traceOutcome.ts";
import { createStatsCollector } from "../../input/traceStats.ts";
import { validateLiveSegment, idsOf, type LiveSegment } from "./liveSegment.ts";
import { createPendingEvents } from "./pendingEvents.ts";

interface MatchedSegment extends LiveSegment {
  readonly segmentResult: SegmentResult;
}

/** The number of matched events that are kept in case they must be reordered. */
const WINDOW_EVENTS = 1000;

/**
 * The milliseconds after which an unmatched event counts as a divergence. Until then, an event that it
 * depends on may still appear in another log.
 */
export const GRACE_PERIOD_MS = 5000;

/** The number of ids kept for messages that may be received later. */
const MAX_IDS = 100_000;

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
  const runState = createRunState(spec, () => lossReason() ?? window.inconclusiveReason());
  const window: ReturnType<typeof createWindow> = createWindow(runState.accumulator);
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
    chunks: readonly Trace[],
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

  const buildResult = (otherProblems: readonly Problem[]): ValidationResult => ({
    spec: summarizeSpec(spec),
    traces: window.segments.length === 0 ? [] : [runState.outcome(window.segments)],
    report: createReportMetadata(
      { warnings: startWarnings(runState.start, spec), errors: [...otherProblems, ...problems] },
      spec,
      meteredSession,
    ),
  });
  return { validate, result: buildResult };
};

/**
 * Validates the pending events. If they do not match, retries together with the recent events, in any
 * interleaving.
 */
const validatePending = async (
  chunks: readonly Trace[],
  {
    runState,
    window,
  }: { runState: ReturnType<typeof createRunState>; window: ReturnType<typeof createWindow> },
  spec: LoadedSpec,
  session: Parameters<typeof validateLiveSegment>[3],
) => {
  const validateSegment = async (segment: LiveSegment, options: typeof session) => {
    const result = await validateLiveSegment(segment, { ...runState, ...window }, spec, options);
    runState.run.gap = result.gap;
    return { segment, ...result };
  };
  const { newOnly, withWindow } = window.segmentsFor(chunks);
  const isConcurrent =
    runState.headers.size > 1 ||
    runState.start.length > 1 ||
    withWindow.chunks.some(({ events }) => hasOperations(events) || hasLateEvents(events));
  if (withWindow.chunks.length <= newOnly.chunks.length || !isConcurrent)
    return validateSegment(newOnly, session);
  const result = await validateSegment(newOnly, { ...session, reasons: "conforms" });
  return result.segmentResult?.outcome === "accepted" ? result : validateSegment(withWindow, session);
};

const countMatchedEvents = ({ trace, matched }: SegmentResult): number =>
  countCompleteEvents(trace.events.slice(0, Math.max(0, matched)));

/** Creates a sliding window that holds the most recent matched events and the ids of earlier ones. */
const createWindow = (accumulator: TraceAccumulator) => {
  const segments: MatchedSegment[] = [];
  const ids = new Set<string>();
  let hasEvictedIndeterminate = false;
  const commit = (segment: MatchedSegment): void => {
    segments.push(segment);
    for (const { events } of segment.chunks)
      for (const { event } of events) for (const id of idsOf(event)) ids.add(id);
    for (const id of ids) {
      if (ids.size <= MAX_IDS) break;
      ids.delete(id);
    }
    while (segments.length > 1 && segment.eventOffset - (segments[1]?.eventOffset ?? 0) > WINDOW_EVENTS)
      for (const { segmentResult, chunks } of segments.splice(0, 1)) {
        accumulator.add(segmentResult);
        hasEvictedIndeterminate ||= chunks.some(({ events }) =>
          events.some(({ event }) => isIndeterminate(event)),
        );
      }
  };
  /**
   * Returns two segments for the new events: one on their own, and one together with the events in the
   * window.
   */
  const segmentsFor = (
    chunks: readonly Trace[],
  ): { readonly newOnly: LiveSegment; readonly withWindow: LiveSegment } => {
    const [first, latest] = [segments[0], segments.at(-1)];
    const eventOffset =
      latest === undefined ? 0 : latest.eventOffset + countMatchedEvents(latest.segmentResult);
    const windowChunks = segments.flatMap((segment) => segment.chunks);
    return {
      newOnly: { chunks: [...chunks], start: latest?.segmentResult.finalStates, eventOffset },
      withWindow: {
        chunks: [...windowChunks, ...chunks],
        start: first?.start,
        eventOffset: first?.eventOffset ?? 0,
      },
    };
  };
  const inconclusiveReason = (): string | undefined =>
    hasEvictedIndeterminate
      ? `an indeterminate operation more than ${WINDOW_EVENTS} events earlier may explain it`
      : undefined;
  return { segments, commit, ids, segmentsFor, inconclusiveReason };
};

/** Creates the accumulated state of all logs of the run. */
const createRunState = (spec: LoadedSpec, lossReason: () => string | undefined) => {
  const headers = new Map<string, TraceHeader>();
  const start: LocatedEvent[] = [];
  const collector = createStatsCollector();
  /** A live view of the run, which the accumulator reads again on each use. */
  const run = {
    file: "",
    header: { format: "tla-trace", version: 1, spec: spec.model.rootModule } as const,
    events: 0,
    gap: undefined as Trace["gap"],
    get stats() {
      return collector.stats();
    },
    get missingLinesReason() {
      return lossReason();
    },
  };
  const accumulator = createTraceAccumulator(run, spec);
  /** Adds new events, and returns problems for names that the spec does not define. */
  const addEvents = (chunks: readonly Trace[]): readonly Problem[] => {
    for (const chunk of chunks) {
      if (!headers.has(chunk.file)) headers.set(chunk.file, chunk.header);
      start.push(...startEvents(chunk.events, spec));
      run.events += chunk.events.length;
      for (const located of chunk.events) collector.addLoggedEvent(located, spec.declarations);
    }
    return chunks.flatMap((chunk) => checkRun(chunk, spec));
  };
  /** Returns the outcome of the run. `remainingSegments` have not been added to the accumulator yet. */
  const outcome = (remainingSegments: readonly MatchedSegment[]): ValidatedTrace => {
    for (const { segmentResult } of remainingSegments) accumulator.add(segmentResult);
    return { file: runName({ files: [...headers.keys()] }), outcome: accumulator.outcome() };
  };
  /** Returns `ended` once there is a gap, because events after a gap are not validated. */
  const status = (): "matches" | "ended" => (run.gap === undefined ? "matches" : "ended");
  return { headers, start, run, accumulator, addEvents, outcome, status };
};
