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

export const earliestOf = ({ at, began, ended }: TraceEvent): number =>
  began ?? (ended === undefined ? at : undefined) ?? -Infinity;

/** Returns the end of an event's range as if its times were exact. */
export const loggedEndOf = ({ at, began, ended }: TraceEvent): number =>
  ended ?? (began === undefined ? at : undefined) ?? Infinity;

export const latestOf = (event: TraceEvent): number => loggedEndOf(event) + extentOf(event);

/** Returns the range of an event as if its times were exact. */
export const loggedRangeOf = (event: TraceEvent): TimeRange => ({
  earliest: earliestOf(event),
  latest: loggedEndOf(event),
});

export const rangeOf = (event: TraceEvent): TimeRange => ({
  earliest: earliestOf(event),
  latest: latestOf(event),
});

/** A symbol is copied with the event, but is neither validated nor written. */
const STEP_RANGE = Symbol("step range");

type RangedEvent = TraceEvent & { readonly [STEP_RANGE]?: TimeRange };

/** Sets the range that orders an event, if its step need not have happened at its timestamp. */
export const withStepRange = (event: TraceEvent, range: TimeRange): RangedEvent => ({
  ...event,
  [STEP_RANGE]: range,
});

/** Like `withStepRange`, but changes the event. */
export const setStepRange = (event: TraceEvent, range: TimeRange): void => {
  (event as { [STEP_RANGE]?: TimeRange })[STEP_RANGE] = range;
};

/** Returns the times between which the step of an event happened. */
export const stepRangeOf = (event: RangedEvent): TimeRange => event[STEP_RANGE] ?? rangeOf(event);

export const hasTimestamp = (event: TraceEvent): boolean => event.at !== undefined || isOperation(event);

/**
 * Returns whether an event belongs to a node and is ordered by a timestamp instead of `nodeSeq`. A node may write
 * several logs of such events concurrently, with one clock.
 */
export const isTimedBy = (event: TraceEvent, node: string | undefined): boolean =>
  node !== undefined && event.node === node && event.nodeSeq === undefined && hasTimestamp(event);

/**
 * Returns whether the events come from several nodes and all have vector clocks, which then define their
 * order.
 */
export const usesVectorClocks = (events: readonly Pick<TraceEvent, "node" | "clock">[]): boolean =>
  events.every(({ node, clock }) => node !== undefined && clock !== undefined) &&
  events.some(({ node }) => node !== events[0]?.node);

/** The ranges of many events, by their indexes. Both ends are NaN if an event has no range. */
export class Ranges {
  readonly earliest: Float64Array;
  readonly latest: Float64Array;

  constructor(length: number) {
    this.earliest = new Float64Array(length).fill(NaN);
    this.latest = new Float64Array(length).fill(NaN);
  }

  has(index: number): boolean {
    return !Number.isNaN(this.latest[index] ?? NaN);
  }

  at(index: number): TimeRange | undefined {
    return this.has(index) ? { earliest: this.startAt(index), latest: this.endAt(index) } : undefined;
  }

  startAt(index: number): number {
    return this.earliest[index] as number;
  }

  endAt(index: number): number {
    return this.latest[index] as number;
  }

  set(index: number, earliest: number, latest: number): void {
    this.earliest[index] = earliest;
    this.latest[index] = latest;
  }

  /** Stores `stepRangeOf(event)`. */
  setToStep(index: number, event: RangedEvent): void {
    const range = event[STEP_RANGE];
    this.set(index, range?.earliest ?? earliestOf(event), range?.latest ?? latestOf(event));
  }

  copy(): Ranges {
    const copy = new Ranges(this.latest.length);
    copy.earliest.set(this.earliest);
    copy.latest.set(this.latest);
    return copy;
  }

  /**
   * Makes the ranges of the events of one process monotonic. If several threads wrote the log, a few timestamps may go
   * backward. An event without a timestamp happened between its neighbors.
   */
  makeMonotonic(process: readonly number[]): void {
    const { earliest, latest } = this;
    // Each finite end becomes the highest so far, and each finite start the lowest from there on.
    let highestEnd = -Infinity;
    for (let position = 0; position < process.length; position += 1) {
      const index = process[position] as number;
      const end = latest[index] as number;
      latest[index] = end < Infinity ? (highestEnd = Math.max(highestEnd, end)) : Infinity;
    }
    // An unknown end is that of the next event, and an unknown start that of the previous one.
    let nextEnd = Infinity;
    let lowestStart = Infinity;
    for (let position = process.length - 1; position >= 0; position -= 1) {
      const index = process[position] as number;
      const start = earliest[index] as number;
      latest[index] = nextEnd = Math.min(nextEnd, latest[index] as number);
      earliest[index] = start > -Infinity ? (lowestStart = Math.min(lowestStart, start)) : -Infinity;
    }
    for (let position = 1; position < process.length; position += 1) {
      const index = process[position] as number;
      earliest[index] = Math.max(
        earliest[process[position - 1] as number] as number,
        earliest[index] as number,
      );
    }
  }
}

/** Sorts indexes by their values in a column. The sort is stable. */
export const sortedBy = (indexes: readonly number[], column: Float64Array): number[] =>
  indexes.toSorted((left, right) => {
    const first = column[left] as number;
    const second = column[right] as number;
    return first < second ? -1 : first > second ? 1 : 0;
  });

/** Counts the indexes whose value in a column is less than `bound`. They must be sorted by that value. */
export const countBelow = (indexes: readonly number[], column: Float64Array, bound: number): number => {
  let low = 0;
  for (let high = indexes.length; low < high;) {
    const middle = (low + high) >> 1;
    if ((column[indexes[middle] as number] as number) < bound) low = middle + 1;
    else high = middle;
  }
  return low;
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
