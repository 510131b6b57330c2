import type { LocatedEvent, Trace } from "../format/trace.ts";
import type { TraceEvent } from "../format/traceTypes.ts";
import { isLate, hasLateEvents } from "./lateEvents.ts";
import { hasOperations, isIndeterminate, isOperation, rangeOf, usesVectorClocks } from "./times.ts";
import { mayPrecedeEarlierLines } from "./unreadEvents.ts";
import { isFromRecorder, isReadOnlyOperation } from "../histories/operations.ts";

// The rules for whether the lines of one log give the order of its steps. `isTotallyOrdered` decides that for a trace
// in memory, and `ScannedOrder` for a file that is scanned. A log that is still being read needs the stricter rules for
// single events, because later lines are unknown.

/**
 * Returns whether the events are totally ordered. Equal timestamps, vector clocks, and lost or concurrent
 * operations allow several orders.
 */
export const isTotallyOrdered = ({ events, gap }: Trace): boolean =>
  (gap === undefined || !hasOperations(events)) &&
  !mayHaveLateSteps({ events, gap }) &&
  events.every(({ rank }, index) => rank === undefined || rank !== events[index - 1]?.rank) &&
  !usesVectorClocks(events.map(({ event }) => event)) &&
  !events.some(createOverlapTest());

/** Returns whether a logged or a lost step may have happened before the lines above it. */
export const mayHaveLateSteps = ({ events, gap }: Pick<Trace, "events" | "gap">): boolean =>
  hasLateEvents(events) || mayPrecedeEarlierLines(gap);

/** Finds out whether the lines of a trace file can be validated as they are, without keeping its events. */
export class ScannedOrder {
  /** Whether the events so far rule that out, whatever follows. */
  hasOverlap = false;
  #hasOperations = false;
  #hasReadOnlyOperations = false;
  readonly #overlaps = createOverlapTest();

  add(located: LocatedEvent): void {
    if (this.hasOverlap) return;
    const { event } = located;
    this.hasOverlap = this.#overlaps(located) || isLate(event);
    this.#hasOperations ||= isOperation(event);
    this.#hasReadOnlyOperations ||= isReadOnlyOperation(event);
  }

  /** A recorder logs every invocation, so its gap hides none. Only the merge converts its read-only operations. */
  isSequential({ header, gap }: Pick<Trace, "header" | "gap">): boolean {
    const needsMerge = isFromRecorder({ header })
      ? this.#hasReadOnlyOperations
      : this.#hasOperations && gap !== undefined;
    return !this.hasOverlap && !needsMerge && !mayPrecedeEarlierLines(gap);
  }
}

/**
 * Creates a stateful predicate to call on each event in turn. It returns true if operations overlap or are
 * out of time order, so that the line order does not determine the step order.
 */
export const createOverlapTest = (): ((located: LocatedEvent) => boolean) => {
  let latestTime = -Infinity;
  let latestResponseTime = -Infinity;
  return ({ event }) => {
    // An indeterminate operation may take effect after any later event.
    if (!isOperation(event) && latestTime < Infinity) {
      latestTime = Math.max(latestTime, event.at ?? latestTime);
      return (event.at ?? Infinity) < latestResponseTime;
    }
    const range = rangeOf(event);
    // Only a search can discard the state that an indeterminate operation logs.
    const overlaps =
      range.earliest <= latestTime ||
      (isIndeterminate(event) && (event.before ?? event.state ?? event.where) !== undefined);
    [latestTime, latestResponseTime] = [
      Math.max(latestTime, range.latest),
      Math.max(latestResponseTime, range.latest),
    ];
    return overlaps;
  };
};

type OrderingFields = Partial<Record<"began" | "ended" | "clock" | "after" | "received" | "late", unknown>>;

/** Returns whether merging could order an event otherwise than by its line, or could find its predecessor missing. */
export const mayReorder = ({ began, ended, clock, after, received, late = 0 }: OrderingFields): boolean =>
  (began ?? ended ?? clock ?? after ?? received) !== undefined || late !== 0;

/** Returns whether only its timestamp orders an event relative to those of the first node in its log. */
export const isTimedApart = (
  { at, node }: TraceEvent,
  firstNode: string | undefined,
  skew: number | undefined,
): boolean => skew !== undefined && at !== undefined && node !== firstNode;

/** Creates a stateful predicate for the events of a growing trace. Its steps are sequential until it returns false. */
export const createSequenceTest = (skew: number | undefined): ((event: TraceEvent) => boolean) => {
  let firstNode: string | undefined;
  return (event) => {
    firstNode ??= event.node;
    return !mayReorder(event) && !isTimedApart(event, firstNode, skew);
  };
};
