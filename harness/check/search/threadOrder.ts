import type { LocatedEvent } from "../../../traces/format/trace.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { sortTopologically } from "../../../traces/ordering/runOrder.ts";
import { hasTimestamp, isOperation, loggedRangeOf } from "../../../traces/ordering/times.ts";
import {
  findTouchingOperations,
  mayHaveTouchingOperations,
} from "../../../traces/ordering/touchingOperations.ts";
import { findUntimedSteps } from "../../../traces/ordering/untimedSteps.ts";
import { groupSteps, type ExpandedStep, type Segment } from "../convert/composition.ts";
import type { SegmentResult, SwappedOperations } from "./segmentResult.ts";

/** A witness that is none if each node is one thread. */
interface ThreadOrderDoubt {
  readonly swapped: Omit<SwappedOperations, "isNeeded">;
  /** The run with the operations of each node in order. */
  readonly segment: Segment;
}

/** The last step of an event has its node and times, unless that step only checks the state. */
const eventOf = ({ event, checkedEvent }: ExpandedStep): TraceEvent => checkedEvent ?? event;

/** What leaves the events of a node unordered. The second cause includes the first. */
export const THREAD_ORDER_CAUSES = ["equal-times", "no-time"] as const;

export type ThreadOrderCause = (typeof THREAD_ORDER_CAUSES)[number];

const mayHaveCause = (events: readonly TraceEvent[], cause: ThreadOrderCause): boolean =>
  cause === "equal-times"
    ? mayHaveTouchingOperations(events)
    : events.some(isOperation) && events.some((event) => event.node !== undefined && !hasTimestamp(event));

/** Returns undefined unless a witness reorders events of one node that this cause leaves unordered. */
export const findThreadOrderDoubt = (
  { input, outcome, order }: SegmentResult,
  cause: ThreadOrderCause,
): ThreadOrderDoubt | undefined => {
  if (outcome !== "accepted" || input.order === undefined) return undefined;
  if (!mayHaveCause(input.events.map(eventOf), cause)) return undefined;
  const { processes, predecessors } = input.order;
  const events = groupSteps(input.events).map(({ steps }) => {
    const [{ file, line, rank, hasInferredTime }] = steps;
    return { file, line, rank, hasInferredTime, event: eventOf(steps.at(-1) ?? steps[0]), steps };
  });
  const untimed = cause === "no-time" ? findUntimedSteps(events) : [];
  const pairs = [...untimed, ...findTouchingOperations(events)].filter(
    ([first, second]) => predecessors[first]?.includes(second) !== true,
  );
  if (pairs.length === 0) return undefined;
  // An operation without effect comes last in every order.
  const positions = new Map(
    order.map(({ index, tookEffect }, position) => [index, tookEffect === false ? undefined : position]),
  );
  const [first, second] = (
    pairs.find(([left, right]) => (positions.get(right) ?? Infinity) < (positions.get(left) ?? -1)) ?? []
  ).map((index) => events[index]);
  if (first === undefined || second === undefined) return undefined;
  const extended = predecessors.map((direct) => [...direct]);
  for (const [left, right] of pairs) extended[right]?.push(left);
  const sorted = sortTopologically(events, { processes, predecessors: extended });
  // If the causal order contradicts that order, the log itself says that a node has several threads.
  if (sorted === undefined) return undefined;
  const locate = ({ file, line }: LocatedEvent): SwappedOperations["first"] =>
    file === undefined || file === input.file ? { line } : { file, line };
  return {
    swapped: {
      node: first.event.node ?? "",
      ...(cause === "equal-times" && { time: loggedRangeOf(first.event).latest }),
      first: locate(first),
      second: locate(second),
    },
    segment: { ...input, order: sorted.order, events: sorted.events.flatMap(({ steps }) => steps) },
  };
};
