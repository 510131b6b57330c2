import { traceProblem } from "../format/codes.ts";
import type { LocatedEvent, RunOrder, Trace } from "../format/trace.ts";
import { failure, success, type Problem, type Result } from "../problem.ts";
import { sortTopologically } from "./runOrder.ts";
import { compare, hasTimestamp, monotonicRanges, type TimeRange } from "./times.ts";

interface TimedEvent extends TimeRange {
  readonly index: number;
  readonly process: number;
}

/** Two events that were merged in the opposite order of their times. */
interface Reversal {
  readonly cause: number;
  readonly effect: number;
  readonly distance: number;
}

/**
 * Adds the ordering implied by timestamps, assuming that clocks differ by at most `skew` milliseconds: events
 * further apart than that keep their time order. An event without a timestamp keeps its position among the
 * neighboring lines. Reports TRC066 if the timestamps contradict the rest of the order.
 */
export const addTimestampOrder = (trace: Trace, skew: number): Result<Trace> => {
  const { events, order } = trace;
  if (order === undefined) return success(trace);
  const predecessors = [...order.predecessors];
  let widest: Reversal | undefined;
  for (const [event, earlier] of directPredecessors(timedEventsOf(events, order), skew)) {
    predecessors[event.index] = (predecessors[event.index] ?? []).concat(earlier.map(({ index }) => index));
    for (const { index, latest } of earlier) {
      const distance = event.earliest - latest;
      if (index > event.index && distance > (widest?.distance ?? 0))
        widest = { cause: event.index, effect: index, distance };
    }
  }
  if (widest === undefined) return success({ ...trace, order: { ...order, predecessors } });
  // An operation is merged at its response, but may have sent a message long before. Only a cycle is a
  // contradiction.
  const sorted = sortTopologically(events, { ...order, predecessors });
  return sorted === undefined ? failure(skewProblem(trace, widest, skew)) : success({ ...trace, ...sorted });
};

const timedEventsOf = (events: readonly LocatedEvent[], { processes }: RunOrder): readonly TimedEvent[] =>
  processes.flatMap((indexes, process) =>
    monotonicRanges(
      indexes.map((index) => {
        const { event, hasInferredTime } = events[index] as LocatedEvent;
        return hasInferredTime ? { seq: event.seq } : event;
      }),
    ).map(({ earliest, latest }, position) => ({ earliest, latest, process, index: indexes[position] ?? 0 })),
  );

/**
 * Yields each event with those of other processes that ended more than `skew` before it started. One that precedes
 * another of them is left out, so the cost depends on the processes that are active at a time, and not on all.
 */
export function* directPredecessors(
  events: readonly TimedEvent[],
  skew: number,
): Generator<readonly [TimedEvent, readonly TimedEvent[]]> {
  // The sort is stable, so the events of each process stay in their order.
  const byEnd = events.toSorted((left, right) => compare(left.latest, right.latest));
  let lastEnded: readonly TimedEvent[] = [];
  let endedCount = 0;
  for (const event of events.toSorted((left, right) => compare(left.earliest, right.earliest))) {
    while ((byEnd[endedCount]?.latest ?? Infinity) + skew < event.earliest) {
      const ended = byEnd[endedCount++] as TimedEvent;
      lastEnded = [
        ...lastEnded.filter(
          ({ process, latest }) => process !== ended.process && latest + skew >= ended.earliest,
        ),
        ended,
      ];
    }
    yield [event, lastEnded.filter(({ process }) => process !== event.process)];
  }
}

const skewProblem = (trace: Trace, reversal: Reversal, skew: number): Problem => {
  const { file, events } = trace;
  const [cause, effect] = [events[reversal.cause] as LocatedEvent, events[reversal.effect] as LocatedEvent];
  const observedSkew = Math.ceil(reversal.distance);
  const fixed = findFixedLine(events, cause, effect);
  const source = fixed === undefined ? "the messages" : "the order of the lines";
  const text = `at: expected a clock skew of at most ${skew} ms, found ${observedSkew}: according to ${source}, this event happens after ${cause.file ?? file}:${cause.line}`;
  return {
    ...traceProblem("TRC066", { file: effect.file ?? file, line: effect.line }, text),
    repair:
      fixed === undefined
        ? `Set skew to ${observedSkew} or more.`
        : `Give the event at ${fixed.file ?? file}:${fixed.line} both node and at. Without them, it follows all lines above it, and precedes all below. If that order is right, set skew to ${observedSkew} or more.`,
  };
};

/** Returns a line that keeps two events of a log in the order of their lines, because it lacks a node or a time. */
const findFixedLine = (
  events: readonly LocatedEvent[],
  above: LocatedEvent,
  below: LocatedEvent,
): LocatedEvent | undefined =>
  events.find(
    ({ file, line, event }) =>
      file === above.file &&
      file === below.file &&
      line >= above.line &&
      line <= below.line &&
      (event.node === undefined || !hasTimestamp(event)),
  );
