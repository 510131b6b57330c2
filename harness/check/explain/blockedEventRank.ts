import { isOperation, stepRangeOf } from "../../../traces/ordering/times.ts";
import type { DivergenceReason } from "../checkReport.ts";
import type { SegmentResult } from "../search/segmentResult.ts";

// One wrong event blocks its own process, and soon the processes that wait for its effects. It happens before those
// events, so timestamps point to it even if they are not trusted to order the run. The rank only selects the event that
// the report explains first, and never affects a verdict.

/** The next event of a process, and why it does not match. */
export interface RankedEvent {
  readonly result: Pick<SegmentResult, "trace" | "matched">;
  readonly reasons: readonly DivergenceReason[];
}

/**
 * Sorts the blocked events of a run, the most likely cause first: an event that only a property rules out, then the
 * earliest event if all have timestamps, and then the event that comes closest to matching.
 */
export const rankBlockedEvents = <Event extends RankedEvent>(events: readonly Event[]): readonly Event[] => {
  const hasTimes = events.every((event) => Number.isFinite(earliestTimeOf(event)));
  return events.toSorted((left, right) => {
    const [leftDistance, rightDistance] = [mismatchDistance(left.reasons), mismatchDistance(right.reasons)];
    return (
      Math.sign(leftDistance) - Math.sign(rightDistance) ||
      (hasTimes ? earliestTimeOf(left) - earliestTimeOf(right) : 0) ||
      leftDistance - rightDistance
    );
  });
};

/** The pending operations of a history overlap, so their times say nothing about their order. */
const earliestTimeOf = ({ result: { trace, matched } }: RankedEvent): number => {
  const step = trace.events[matched];
  const event = step?.checkedEvent ?? step?.event;
  return event === undefined || isOperation(event) || step?.hasInferredTime
    ? NaN
    : stepRangeOf(event).earliest;
};

/**
 * Returns how far an event is from being allowed. The distance is 0 if only a property rules the event out,
 * the number of differing values if the state does not match, and maximal if the action is not enabled.
 */
export const mismatchDistance = (reasons: readonly DivergenceReason[]): number => {
  if (reasons.length > 0 && reasons.every(({ kind }) => kind === "law")) return 0;
  return reasons.length > 0 && reasons.every(({ kind }) => kind === "state")
    ? reasons.length
    : Number.MAX_SAFE_INTEGER;
};
