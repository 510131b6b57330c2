import type { LocatedEvent } from "../format/trace.ts";
import type { TraceEvent } from "../format/traceTypes.ts";
import { groupBy } from "../groupBy.ts";
import { hasLateEvents, windowsOf } from "./lateEvents.ts";
import { findOverlap } from "./lineOrderChecks.ts";
import { hasRanks, hasTimestamp, isIndeterminate, isOperation } from "./times.ts";

// A log may be split into several processes, but two of its lines keep their order unless both have the fields that
// order them otherwise. The rule is about pairs of lines, so a line without those fields changes nothing between the
// others.

// What orders an event, as a set of bits.
const BY_TIME = 1;
const BY_CLOCK = 2;
const AS_OPERATION = 4;
/** The event has no time, and keeps its position among the operations. */
const BY_POSITION = 8;

/**
 * Returns whether two events of different processes happened in the order of their lines. Two steps did, unless both
 * have a time or both have a vector clock. For example, with `skew`:
 *
 *     1  { node: "a", at: 20 }   BY_TIME
 *     2  { node: "b", at: 10 }   BY_TIME    may precede line 1, because their times decide
 *     3  { node: "c", clock }    BY_CLOCK   follows lines 1 and 2, because a clock cannot be compared with a time
 *     4  { node: "d" }           0          follows all three
 *
 * An operation may be logged long after it took effect, so its line orders it only against a `BY_POSITION` event:
 *
 *     1  { began: 1, ended: 9 }  AS_OPERATION
 *     2  { began: 2, ended: 3 }  AS_OPERATION   may precede line 1
 *     3  { before: { n: 2 } }    BY_POSITION    follows both
 */
const keepsLineOrder = (left: number, right: number): boolean =>
  ((left | right) & AS_OPERATION) === 0
    ? (left & right & (BY_TIME | BY_CLOCK)) === 0
    : ((left | right) & BY_POSITION) !== 0;

const orderingOfStep = ({ node, at, clock }: TraceEvent, isTimed: boolean): number =>
  node === undefined ? 0 : (isTimed && at !== undefined ? BY_TIME : 0) | (clock === undefined ? 0 : BY_CLOCK);

const hasSeveralNodes = (
  steps: readonly LocatedEvent[],
  isCounted: (event: TraceEvent) => boolean,
): boolean => {
  const first = steps.find(({ event }) => isCounted(event))?.event;
  return first !== undefined && steps.some(({ event }) => event.node !== first.node && isCounted(event));
};

/** Returns whether vector clocks or, if `isTimed` is set, timestamps order two steps in place of their lines. */
export const hasSeparateNodes = (steps: readonly LocatedEvent[], isTimed: boolean): boolean =>
  [BY_TIME, BY_CLOCK].some((bit) =>
    hasSeveralNodes(steps, (event) => (orderingOfStep(event, isTimed) & bit) !== 0),
  );

/**
 * Returns whether a node's times must be compared with those of lines without a node, which another node may have
 * written. `late` and `order` say how far the lines of such a log are out of order, so they are trusted.
 */
export const hasTimesWithoutNode = (steps: readonly LocatedEvent[]): boolean =>
  hasSeveralNodes(steps, ({ at }) => at !== undefined) && !hasLateEvents(steps) && !hasRanks(steps);

/** The line of an event. Its step may precede those at the positions from `start` up to its own. */
interface LinePlace {
  readonly position: number;
  readonly start: number;
  readonly ordering: number;
}

export type LinePlaces = ReadonlyMap<LocatedEvent, LinePlace>;

/** Returns the places of a log's events, or undefined if the lines order no events of different processes. */
export const placesOf = (
  events: readonly LocatedEvent[],
  { isTimed, isSplitByNode }: { readonly isTimed: boolean; readonly isSplitByNode: boolean },
): LinePlaces | undefined => {
  const firstFixed = firstPositionAmongOperations(events);
  if (!isSplitByNode && firstFixed === events.length) return undefined;
  const orderings = events.map(({ event }, position) => {
    if (isOperation(event)) return AS_OPERATION;
    const isFixed = position >= firstFixed && !hasTimestamp(event);
    return orderingOfStep(event, isTimed) | (isFixed ? BY_POSITION : 0);
  });
  const distinct = [...new Set(orderings)];
  if (!distinct.some((left) => distinct.some((right) => keepsLineOrder(left, right)))) return undefined;
  const windows = hasLateEvents(events) || hasRanks(events) ? windowsOf(events, 0) : undefined;
  return new Map(
    events.map((located, position) => [
      located,
      { position, start: windows?.[position]?.start ?? position, ordering: orderings[position] ?? 0 },
    ]),
  );
};

/**
 * Returns the position from which events without a time keep their place among the operations. If operations overlap,
 * their lines may be in any order, and only the assertions at the end are known to follow them.
 */
const firstPositionAmongOperations = (events: readonly LocatedEvent[]): number => {
  if (events.every(({ event }) => hasTimestamp(event)) || !events.some(({ event }) => isOperation(event)))
    return events.length;
  const isAssertion = (event: TraceEvent): boolean =>
    !hasTimestamp(event) &&
    event.before !== undefined &&
    (event.action ?? event.state ?? event.where) === undefined;
  return findOverlap(events) === undefined ? 0 : events.findLastIndex(({ event }) => !isAssertion(event)) + 1;
};

/** A process of a log, whose events have consecutive indexes. */
export interface PlacedProcess {
  readonly events: readonly LocatedEvent[];
  readonly firstIndex: number;
  /** Processes with the same part are ordered among themselves in another way. */
  readonly part: number;
}

/** Yields the indexes of events that their lines order, except pairs that follow from the order of each process. */
export function* pairsInLineOrder(
  processes: readonly PlacedProcess[],
  places: LinePlaces,
): Generator<readonly [earlier: number, later: number]> {
  const groups = processes.flatMap(({ events, firstIndex, part }) => {
    const members = events.map((located, offset) => ({
      index: firstIndex + offset,
      place: places.get(located) as LinePlace,
      isIndeterminate: isIndeterminate(located.event),
    }));
    return [...groupBy(members, ({ place }) => place.ordering)].map(([ordering, group]) => ({
      part,
      ordering,
      members: group,
    }));
  });
  for (const above of groups.filter(({ members }) => !members[0].isIndeterminate))
    for (const below of groups) {
      if (above.part === below.part || !keepsLineOrder(above.ordering, below.ordering)) continue;
      let count = 0;
      for (const { index, place } of below.members) {
        const countBefore = count;
        while ((above.members[count]?.place.position ?? Infinity) < place.start) count += 1;
        const earlier = count > countBefore ? above.members[count - 1] : undefined;
        if (earlier !== undefined) yield [earlier.index, index];
      }
    }
}
