import type { Trace } from "../../../../traces/format/trace.ts";
import { countCompleteEvents } from "../../input/composition.ts";
import type { TraceAccumulator } from "../../result/traceOutcome.ts";
import type { SegmentResult } from "../../search/segmentResult.ts";
import { createOrderSummary } from "./liveOrder.ts";
import { idsOf, type LiveSegment } from "./liveSegment.ts";

interface MatchedSegment extends LiveSegment {
  readonly segmentResult: SegmentResult;
}

/** The number of matched events that are kept in case they must be reordered. */
const WINDOW_EVENTS = 1000;

/** The number of ids kept for messages that may be received later. */
const MAX_IDS = 100_000;

export const countMatchedEvents = ({ trace, matched }: SegmentResult): number =>
  countCompleteEvents(trace.events.slice(0, Math.max(0, matched)));

/** Creates a sliding window that holds the most recent matched events, and a summary of the earlier ones. */
export const createWindow = (accumulator: TraceAccumulator, skew: number | undefined) => {
  const segments: MatchedSegment[] = [];
  const ids = new Set<string>();
  const [matched, evicted] = [createOrderSummary(skew), createOrderSummary(skew)];
  const commit = (segment: MatchedSegment): void => {
    segments.push(segment);
    segment.chunks.forEach(matched.add);
    for (const { events } of segment.chunks)
      for (const { event } of events) for (const id of idsOf(event)) ids.add(id);
    for (const id of ids) {
      if (ids.size <= MAX_IDS) break;
      ids.delete(id);
    }
    while (segments.length > 1 && segment.eventOffset - (segments[1]?.eventOffset ?? 0) > WINDOW_EVENTS)
      for (const { segmentResult, chunks } of segments.splice(0, 1)) {
        accumulator.add(segmentResult);
        chunks.forEach(evicted.add);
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
  return { segments, commit, ids, segmentsFor, matched, evicted };
};

export type LiveWindow = ReturnType<typeof createWindow>;
