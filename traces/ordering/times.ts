import type { TraceEvent } from "../format/traceTypes.ts";
import type { LocatedEvent } from "../format/trace.ts";

/**
 * The interval in which an event happened, according to the clock of its file. An unknown bound is infinite.
 */
export interface TimeRange {
  readonly earliest: number;
  readonly latest: number;
}

/** Returns whether an event is an operation, whose step happens between its invocation and its response. */
export const isOperation = ({ began, ended }: TraceEvent): boolean =>
  began !== undefined || ended !== undefined;

export const hasOperations = (events: readonly LocatedEvent[]): boolean =>
  events.some(({ event }) => isOperation(event));

/** Returns whether an operation has no response. It may have taken effect at any later time, or never. */
export const isIndeterminate = ({ began, ended }: TraceEvent): boolean =>
  began !== undefined && ended === undefined;

/** How far the range of a time extends beyond its number. That of an operation extends beyond its response. */
export interface TimeWidth {
  /** The milliseconds of its last digit. */
  readonly resolution: number;
  /** It exceeds the resolution if the time is in a repeated hour, and may be in either occurrence. */
  readonly ms: number;
}

/** The key of an event's `TimeWidth`. Without one, its times are exact. */
export const TIME_WIDTH: unique symbol = Symbol("time width");

export const timeWidthOf = (event: object): TimeWidth | undefined =>
  (event as { readonly [TIME_WIDTH]?: TimeWidth })[TIME_WIDTH];

/** The width of a whole number, which says less than a pattern does: the clock may have had only whole seconds. */
export const WHOLE_NUMBER: TimeWidth = { resolution: 1, ms: 1 };

export const declaredWidthOf = (event: object): TimeWidth | undefined => {
  const width = timeWidthOf(event);
  return width === WHOLE_NUMBER ? undefined : width;
};

export const withTimeWidth = <Event extends object>(event: Event, width: TimeWidth | undefined): Event =>
  width === undefined ? event : Object.assign({}, event, { [TIME_WIDTH]: width });

export const isInRepeatedHour = (event: object): boolean => {
  const width = timeWidthOf(event);
  return width !== undefined && width.ms > width.resolution;
};

/** A time stands for all times that its logger prints alike. The end of that range is excluded, by a microsecond. */
export const widthOf = (resolution: number): number => Math.max(0, resolution - 0.001);

/** Returns the distance from the time of an event to the end of its range. */
export const extentOf = (event: object): number => widthOf(timeWidthOf(event)?.ms ?? 0);

/** Returns the range of an event as if its times were exact. */
export const loggedRangeOf = (event: TraceEvent): TimeRange =>
  isOperation(event)
    ? { earliest: event.began ?? -Infinity, latest: event.ended ?? Infinity }
    : { earliest: event.at ?? -Infinity, latest: event.at ?? Infinity };

export const rangeOf = (event: TraceEvent): TimeRange => {
  const range = loggedRangeOf(event);
  const extent = extentOf(event);
  return extent === 0 ? range : { earliest: range.earliest, latest: range.latest + extent };
};

/** A symbol is copied with the event, but is neither validated nor written. */
const STEP_RANGE = Symbol("step range");

type RangedEvent = TraceEvent & { readonly [STEP_RANGE]?: TimeRange };

/** Sets the range that orders an event, if its step need not have happened at its timestamp. */
export const withStepRange = (event: TraceEvent, range: TimeRange): RangedEvent => ({
  ...event,
  [STEP_RANGE]: range,
});

/** Returns the times between which the step of an event happened. */
export const stepRangeOf = (event: RangedEvent): TimeRange => event[STEP_RANGE] ?? rangeOf(event);

export const hasRanks = (events: readonly LocatedEvent[]): boolean =>
  events.some(({ rank }) => rank !== undefined);

export const hasTimestamp = (event: TraceEvent): boolean => event.at !== undefined || isOperation(event);

export const hasAnyTimestamp = (events: readonly LocatedEvent[]): boolean =>
  events.length === 0 || events.some(({ event }) => hasTimestamp(event));

/**
 * Returns whether a log belongs to one node and is ordered by timestamps instead of `nodeSeq`. A node may
 * write several such logs concurrently, with one clock.
 */
export const isTimedLog = (events: readonly LocatedEvent[], node: string | undefined): boolean =>
  node !== undefined &&
  events.every(({ event }) => event.node === node && event.nodeSeq === undefined && hasTimestamp(event));

/**
 * Returns whether the events come from several nodes and all have vector clocks, which then define their
 * order.
 */
export const usesVectorClocks = (events: readonly Pick<TraceEvent, "node" | "clock">[]): boolean =>
  new Set(events.map(({ node }) => node)).size > 1 &&
  events.every(({ node, clock }) => node !== undefined && clock !== undefined);

/**
 * Returns monotonic time ranges for the events of one process. If several threads wrote the log, a few
 * timestamps may go backward. An event without a timestamp happened between its neighbors.
 */
export const monotonicRanges = (events: readonly TraceEvent[]): readonly TimeRange[] =>
  monotonic(events.map(stepRangeOf));

export const monotonic = (logged: readonly TimeRange[]): readonly TimeRange[] => {
  // Each finite end becomes the highest so far, and each finite start the lowest from there on.
  let [highestEnd, lowestStart] = [-Infinity, Infinity];
  const ranges = logged.map(({ earliest, latest }) => ({
    earliest,
    latest: latest === Infinity ? latest : (highestEnd = Math.max(highestEnd, latest)),
  }));
  // An unknown end is that of the next event, and an unknown start that of the previous one.
  let [nextEnd, previousStart] = [Infinity, -Infinity];
  for (const range of ranges.toReversed()) {
    range.latest = nextEnd = Math.min(nextEnd, range.latest);
    if (range.earliest !== -Infinity) range.earliest = lowestStart = Math.min(lowestStart, range.earliest);
  }
  for (const range of ranges) range.earliest = previousStart = Math.max(previousStart, range.earliest);
  return ranges;
};

/**
 * For each range, counts the ranges in `others` that ended before it started. Both lists must be sorted.
 */
export const countEndedBefore = (
  ranges: readonly TimeRange[],
  others: readonly TimeRange[],
): readonly number[] => {
  // An indeterminate operation is a process of its own, so there may be many short lists that begin late.
  const start = ranges[0]?.earliest ?? -Infinity;
  let count = countWhile(others, ({ latest }) => latest < start);
  return ranges.map(({ earliest }) => {
    while ((others[count]?.latest ?? Infinity) < earliest) count += 1;
    return count;
  });
};

/** Returns the length of the prefix in which a condition holds. It must hold nowhere else. */
export const countWhile = <Item>(items: readonly Item[], holds: (item: Item) => boolean): number => {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (holds(items[middle] as Item)) low = middle + 1;
    else high = middle;
  }
  return low;
};

/** Compares without subtracting, because the difference of two infinities is NaN. */
export const compare = <T extends number | bigint | string>(left: T, right: T): number =>
  left < right ? -1 : left > right ? 1 : 0;
