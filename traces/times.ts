import type { TraceEvent } from "./schema.ts";
import type { LocatedEvent } from "./trace.ts";

/** Between when and when an event happened, by the clock of its file; infinite where that is unknown. */
export interface Range {
  readonly earliest: number;
  readonly latest: number;
}

/** Whether an event is a call that somebody made and waited for: its step lies between its beginning and its end. */
export const isOperation = ({ began, ended }: TraceEvent): boolean =>
  began !== undefined || ended !== undefined;

export const hasCalls = (events: readonly LocatedEvent[]): boolean =>
  events.some(({ event }) => isOperation(event));

/** Whether nobody heard the answer to a call. It may have happened later, or never. */
export const isOpen = ({ began, ended }: TraceEvent): boolean => began !== undefined && ended === undefined;

export const rangeOf = (event: TraceEvent): Range =>
  isOperation(event)
    ? { earliest: event.began ?? -Infinity, latest: event.ended ?? Infinity }
    : { earliest: event.at ?? -Infinity, latest: event.at ?? Infinity };

export const hasTime = (event: TraceEvent): boolean => event.at !== undefined || isOperation(event);

export const hasTimes = (events: readonly LocatedEvent[]): boolean =>
  events.length === 0 || events.some(({ event }) => hasTime(event));

/** Whether a log of one node has times instead of numbers: a node may write several at once, by one clock. */
export const isTimedLog = (events: readonly LocatedEvent[], node: string | undefined): boolean =>
  node !== undefined &&
  events.every(({ event }) => event.node === node && event.nodeSeq === undefined && hasTime(event));

/** Whether vector clocks say all that is known about the order of several nodes. */
export const hasClocks = (events: readonly Pick<TraceEvent, "node" | "clock">[]): boolean =>
  new Set(events.map(({ node }) => node)).size > 1 &&
  events.every(({ node, clock }) => node !== undefined && clock !== undefined);

/**
 * The same for the events of one process, in order. Several threads may have written its log, so that a few lines have an
 * earlier time than the one before. One without a time happened between its neighbours.
 */
export const rangesOf = (events: readonly TraceEvent[]): readonly Range[] => {
  const ranges = events.map(rangeOf);
  const ends = rising(ranges.map(({ latest }) => latest));
  const begins = rising(ranges.map(({ earliest }) => -earliest).toReversed()).toReversed();
  return ranges.map((_, index) => ({
    earliest: -(begins[index] ?? Infinity),
    latest: ends[index] ?? Infinity,
  }));
};

/**
 * For each range how many of some others had ended when it began, by clocks that are at most `skew` apart. Both are in
 * order.
 */
export const endedBefore = (
  ranges: readonly Range[],
  others: readonly Range[],
  skew = 0,
): readonly number[] => {
  let count = 0;
  return ranges.map(({ earliest }) => {
    while ((others[count]?.latest ?? Infinity) + skew < earliest) count += 1;
    return count;
  });
};

/** Each number, or a higher one before it; where it is infinite, that of the next one. */
const rising = (numbers: readonly number[]): readonly number[] => {
  let highest = -Infinity;
  const raised = numbers.map((one) => (one === Infinity ? one : (highest = Math.max(highest, one))));
  let next = Infinity;
  return raised
    .toReversed()
    .map((one) => (next = Math.min(next, one)))
    .toReversed();
};

/** Infinite numbers have no difference. */
export const compare = <T extends number | bigint | string>(left: T, right: T): number =>
  left < right ? -1 : left > right ? 1 : 0;
