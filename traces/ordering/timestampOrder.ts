import { traceProblem } from "../format/codes.ts";
import type { LocatedEvent, Trace } from "../format/trace.ts";
import { failure, success, type Problem, type Result } from "../problem.ts";
import { concatenate, PredecessorLists, processIndexes, sortTopologically } from "./runOrder.ts";
import { hasTimestamp, Ranges, sortedBy } from "./times.ts";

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
  const ranges = new Ranges(events.length);
  events.forEach(({ event, hasInferredTime }, index) => {
    if (!hasInferredTime) ranges.setToStep(index, event);
  });
  const predecessors = [...order.predecessors];
  let widest: Reversal | undefined;
  orderByTimes(order.processes, ranges, skew, (index, earlier) => {
    const direct = predecessors[index] ?? [];
    predecessors[index] = direct.length === 0 ? earlier : direct.concat(earlier);
    for (const other of earlier) {
      const distance = ranges.startAt(index) - ranges.endAt(other);
      if (other > index && distance > (widest?.distance ?? 0))
        widest = { cause: index, effect: other, distance };
    }
  });
  if (widest === undefined) return success({ ...trace, order: { ...order, predecessors } });
  // An operation is merged at its response, but may have sent a message long before. Only a cycle is a
  // contradiction.
  const sorted = sortTopologically(events, { ...order, predecessors });
  return sorted === undefined ? failure(skewProblem(trace, widest, skew)) : success({ ...trace, ...sorted });
};

/**
 * Makes the ranges of some processes monotonic, and visits each event for which events of other processes ended more
 * than `skew` before it started. One that precedes another of them is left out, so the cost depends on the processes
 * that are active at a time, and not on all.
 */
export const orderByTimes = (
  processes: readonly (readonly number[])[],
  ranges: Ranges,
  skew: number,
  visit: (index: number, earlier: readonly number[]) => void,
): void => {
  for (const process of processes) ranges.makeMonotonic(process);
  const processOf = processIndexes(processes, ranges.latest.length);
  const indexes = concatenate(processes);
  // The sort is stable, so the events of each process stay in their order.
  const byEnd = sortedBy(indexes, ranges.latest);
  const lists = new PredecessorLists();
  const lastEnded: number[] = [];
  let [lastCount, endedCount] = [0, 0];
  const addEnded = (ended: number): void => {
    let kept = 0;
    for (let position = 0; position < lastCount; position += 1) {
      const other = lastEnded[position] as number;
      if (processOf[other] !== processOf[ended] && ranges.endAt(other) + skew >= ranges.startAt(ended))
        lastEnded[kept++] = other;
    }
    lastEnded[kept] = ended;
    lastCount = kept + 1;
  };
  for (const index of sortedBy(indexes, ranges.earliest)) {
    while (
      endedCount < byEnd.length &&
      ranges.endAt(byEnd[endedCount] as number) + skew < ranges.startAt(index)
    )
      addEnded(byEnd[endedCount++] as number);
    for (let position = 0; position < lastCount; position += 1)
      if (processOf[lastEnded[position] as number] !== processOf[index])
        lists.add(lastEnded[position] as number);
    const earlier = lists.finish(processOf[index] as number);
    if (earlier.length > 0) visit(index, earlier);
  }
};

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
