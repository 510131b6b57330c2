import type { LocatedEvent } from "../format/trace.ts";
import type { TraceEvent } from "../format/traceTypes.ts";
import { groupBy } from "../groupBy.ts";
import { compare, earliestOf, isOperation, loggedEndOf, loggedRangeOf } from "./times.ts";

// Operations with equal times count as overlapping, even if they have the same node, which may have several threads. If
// the node is one thread, they happened one after the other. A log does not say which is the case.

/** The indexes of two events of one node, which happened in this order if the node is one thread. */
export type EventPair = readonly [first: number, second: number];

/** A cheap test that rules out most histories. It is true if `findTouchingOperations` can find a pair. */
export const mayHaveTouchingOperations = (events: readonly TraceEvent[]): boolean => {
  if (!events.some(isOperation) || events.every(({ node }) => node === undefined)) return false;
  const endsByNode = new Map<string | undefined, Set<number>>();
  for (const event of events) {
    const ends = endsByNode.get(event.node) ?? new Set();
    endsByNode.set(event.node, ends.add(loggedEndOf(event)));
  }
  return events.some((event) => endsByNode.get(event.node)?.has(earliestOf(event)) === true);
};

/**
 * Returns the pairs of consecutive events that would be ordered if their node were one thread, and that only their
 * equal times leave unordered. A node with operations that really overlap is not one thread, and has no such pairs.
 */
export const findTouchingOperations = (events: readonly LocatedEvent[]): readonly EventPair[] => {
  const timed = events.flatMap((located, index): TimedEvent | readonly never[] => {
    const { event } = located;
    const { earliest, latest } = loggedRangeOf(event);
    if (event.node === undefined || earliest === -Infinity || located.hasInferredTime || event.late)
      return [];
    return { located, index, earliest, latest, isOperation: isOperation(event) };
  });
  return [...groupBy(timed, ({ located }) => located.event.node).values()].flatMap(pairsOfNode);
};

interface TimedEvent {
  readonly located: LocatedEvent;
  readonly index: number;
  readonly earliest: number;
  readonly latest: number;
  readonly isOperation: boolean;
}

/** Events without a duration are in the order of their log. */
const compareEvents = (left: TimedEvent, right: TimedEvent): number =>
  compare(left.earliest, right.earliest) ||
  compare(left.latest, right.latest) ||
  compare(left.located.file ?? "", right.located.file ?? "") ||
  compare(left.located.rank ?? 0, right.located.rank ?? 0) ||
  left.located.line - right.located.line;

const pairsOfNode = (events: readonly TimedEvent[]): readonly EventPair[] => {
  const pairs: EventPair[] = [];
  const lastEndingAt = new Map<number, TimedEvent>();
  let lastResponse = -Infinity;
  for (const current of events.toSorted(compareEvents)) {
    if (current.isOperation && current.earliest < lastResponse) return [];
    const previous = lastEndingAt.get(current.earliest);
    if (previous !== undefined && (previous.isOperation || current.isOperation))
      pairs.push([previous.index, current.index]);
    // An indeterminate operation may take effect after its thread has gone on.
    if (current.latest === Infinity) continue;
    lastEndingAt.set(current.latest, current);
    if (current.isOperation) lastResponse = current.latest;
  }
  return pairs;
};
