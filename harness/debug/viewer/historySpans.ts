import type { LocatedEvent } from "../../../traces/format/trace.ts";
import { futureOf, pastOf } from "../../../traces/ordering/runOrder.ts";
import { compare, hasTimestamp, isOperation, rangeOf } from "../../../traces/ordering/times.ts";
import type { PageRun } from "../../report/html/pageData.ts";

/** A point on the axis. At equal times, `rank` orders timeline entries, invocations, instantaneous steps and responses. */
export interface Endpoint {
  readonly time: number;
  readonly rank: number;
}

export interface Interval {
  readonly from: Endpoint;
  readonly to: Endpoint;
}

/** The place of an event on the axis of a history diagram. */
export interface Span extends Interval, Pick<LocatedEvent, "event" | "file"> {
  readonly index: number;
}

export type HappensBefore = (earlier: Span, later: Span) => boolean;

export const compareEndpoints = (left: Endpoint, right: Endpoint): number =>
  compare(left.time, right.time) || compare(left.rank, right.rank);

const isLeftOf = (left: Span, right: Span): boolean => compareEndpoints(left.to, right.from) <= 0;

/** Returns the time span of each event. An event without timestamps is placed after the events matched before it. */
export const spansByTime = (events: readonly LocatedEvent[]): readonly Span[] => {
  let now = -Infinity;
  return events.map(({ event, file }, index) => {
    const { earliest, latest } = rangeOf(event);
    now = Math.max(now, earliest);
    if (isOperation(event))
      return { event, file, index, from: { time: earliest, rank: -1 }, to: { time: latest, rank: Infinity } };
    const time = event.at ?? now;
    return { event, file, index, from: { time, rank: index }, to: { time, rank: index + 0.5 } };
  });
};

/**
 * Returns the happens-before relation between the events from index `first` on. If the run has no relation, it is
 * what the timestamps and the lines of each log show.
 */
export const createHappensBefore = (
  timed: readonly Span[],
  predecessors: PageRun["predecessors"],
  first: number,
  focus: number,
): HappensBefore => {
  if (predecessors === undefined)
    return (earlier, later) =>
      isLeftOf(timed[earlier.index] ?? earlier, timed[later.index] ?? later) &&
      (earlier.file === later.file || (hasTimestamp(earlier.event) && hasTimestamp(later.event)));
  const recent = predecessors.map((direct, index) => (index < first ? [] : direct));
  // All later events are compared with the focus, and their pasts together would take quadratic time.
  const future = futureOf(focus, predecessors);
  const pasts: ReadonlySet<number>[] = [];
  return ({ index: earlier }, { index: later }) =>
    earlier < later &&
    (earlier === focus ? future.has(later) : (pasts[later] ??= pastOf([later], recent)).has(earlier));
};

/** Returns whether no span is left of another unless it happens before it. */
export const showsOnlyOrder = (spans: readonly Span[], happensBefore: HappensBefore): boolean =>
  spans.every((left) => spans.every((right) => !isLeftOf(left, right) || happensBefore(left, right)));

/** Returns whether each span is left of all that it happens before. */
export const showsWholeOrder = (spans: readonly Span[], happensBefore: HappensBefore): boolean =>
  spans.every((left) => spans.every((right) => isLeftOf(left, right) || !happensBefore(left, right)));

/**
 * Places spans by the relation alone: each extends over the start of every span that it does not happen before.
 *
 * One axis can show the whole relation only if the pasts are nested (an interval order). Starting the spans in the
 * order of their pasts' sizes then shows it. Otherwise some ordered spans overlap, but never `focus` and another.
 */
export const spansByOrder = (
  spans: readonly Span[],
  happensBefore: HappensBefore,
  focus: Span,
): readonly Span[] => {
  const starts = spans.map((span) => {
    const past = spans.filter((other) => happensBefore(other, span));
    const shared = past.filter((other) => other === focus || happensBefore(other, focus));
    return { span, time: shared.length * spans.length + past.length };
  });
  return starts.map(({ span, time }) => {
    const end = Math.max(...starts.flatMap((other) => (happensBefore(span, other.span) ? [] : other.time)));
    return { ...span, from: { time, rank: -1 }, to: { time: end, rank: Infinity } };
  });
};
