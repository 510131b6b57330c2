import { traceProblem } from "../format/codes.ts";
import { failure, success, type Problem, type Result } from "../problem.ts";
import { countEndedBefore, monotonicRanges } from "./times.ts";
import type { LocatedEvent, RunOrder, Trace } from "../format/trace.ts";

/** Maps each event to its predecessor in program order. */
export const programOrderPredecessors = (
  processes: RunOrder["processes"],
): ReadonlyMap<number, number | undefined> =>
  new Map(
    processes.flatMap((sequence) =>
      sequence.map((eventIndex, position) => [eventIndex, sequence[position - 1]] as const),
    ),
  );

/** Maps each event to the index of its process. */
export const processIndexes = (processes: RunOrder["processes"]): ArrayLike<number> => {
  const indexes = new Int32Array(processes.reduce((sum, sequence) => sum + sequence.length, 0));
  for (const [processIndex, sequence] of processes.entries())
    for (const eventIndex of sequence) indexes[eventIndex] = processIndex;
  return indexes;
};

/** Returns whether the happens-before relation is a total order. */
export const isTotalOrder = ({ processes, predecessors }: RunOrder): boolean => {
  const processOf = processIndexes(processes);
  return predecessors.every(
    (direct, index) => index === 0 || processOf[index] === processOf[index - 1] || direct.includes(index - 1),
  );
};

/**
 * Adds the ordering implied by timestamps, assuming that clocks differ by at most `skew` milliseconds: events
 * further apart than that keep their time order. An event without a timestamp keeps its position among the
 * neighboring lines. Reports TRC066 if the timestamps contradict the order of the messages.
 */
export const addTimestampOrder = (trace: Trace, skew: number): Result<Trace> => {
  const { file, events, order } = trace;
  if (order === undefined) return success(trace);
  const processes = order.processes.map((sequence) => ({
    indexes: sequence,
    ranges: monotonicRanges(
      sequence
        .flatMap((eventIndex) => events[eventIndex] ?? [])
        .map(({ event, hasInferredTime }) => (hasInferredTime ? { seq: event.seq } : event)),
    ),
  }));
  const predecessors = order.predecessors.map((direct) => [...direct]);
  /**
   * The problem for the first event that was merged before an event that had already ended when it started.
   */
  let problem: Problem | undefined;
  for (const current of processes)
    for (const peer of processes) {
      if (peer === current) continue;
      for (const [index, count] of countEndedBefore(current.ranges, peer.ranges, skew).entries()) {
        const [eventIndex = 0, last = -1] = [current.indexes[index], peer.indexes[count - 1]];
        if (last >= 0) predecessors[eventIndex]?.push(last);
        if (last <= eventIndex || problem !== undefined) continue;
        const [cause, effect] = [events[eventIndex], events[last]];
        const [began = 0, ended = 0] = [current.ranges[index]?.earliest, peer.ranges[count - 1]?.latest];
        const observedSkew = Math.ceil(began - ended);
        const causeLocation = `${cause?.file ?? file}:${cause?.line ?? 0}`;
        const text = `at: expected a clock skew of at most ${skew} ms, found ${observedSkew}: according to the messages, this event happens after ${causeLocation}`;
        problem = {
          ...traceProblem("TRC066", { file: effect?.file ?? file, line: effect?.line ?? 0 }, text),
          repair: `Set skew to ${observedSkew} or more.`,
        };
      }
    }
  if (problem === undefined) return success({ ...trace, order: { ...order, predecessors } });
  // An operation is merged at its response, but may have sent a message long before. Only a cycle is a
  // contradiction.
  const sorted = sortTopologically(events, { ...order, predecessors });
  return sorted === undefined ? failure(problem) : success({ ...trace, ...sorted });
};

/**
 * Sorts the events topologically and renumbers them. Of the events that may come next, the one with the lowest rank
 * does. Returns undefined if there is a cycle.
 */
export const sortTopologically = <Located extends LocatedEvent>(
  events: readonly Located[],
  { processes, predecessors }: RunOrder,
  rankOf = (eventIndex: number): number => eventIndex,
): { readonly events: readonly Located[]; readonly order: RunOrder } | undefined => {
  const newIndexes = new Map<number, number>();
  const remaining = processes.map((sequence) => sequence.toReversed());
  const isReady = (eventIndex = -1): boolean =>
    predecessors[eventIndex]?.every((oldIndex) => newIndexes.has(oldIndex)) === true;
  while (newIndexes.size < events.length) {
    const ready = remaining.filter((sequence) => isReady(sequence.at(-1)));
    const next = ready
      .toSorted((left, right) => rankOf(left.at(-1) ?? 0) - rankOf(right.at(-1) ?? 0))[0]
      ?.pop();
    if (next === undefined) return undefined;
    newIndexes.set(next, newIndexes.size);
  }
  const renumber = (indexes: readonly number[] = []): number[] =>
    indexes.map((oldIndex) => newIndexes.get(oldIndex) ?? 0);
  return {
    events: [...newIndexes].flatMap(([oldIndex, eventIndex]) => {
      const located = events[oldIndex];
      return located === undefined ? [] : { ...located, event: { ...located.event, seq: eventIndex + 1 } };
    }),
    order: {
      processes: processes.map(renumber),
      predecessors: [...newIndexes.keys()].map((oldIndex) => renumber(predecessors[oldIndex])),
    },
  };
};
