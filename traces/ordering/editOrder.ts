import type { RunOrder } from "../format/trace.ts";
import { processIndexes, programOrderPredecessors } from "./runOrder.ts";

/**
 * Returns the happens-before relation of an edited run. `sources` has, for each event, the index of the original event
 * whose place it takes, or undefined for a new event. Events that an omitted event has ordered stay ordered, and a
 * constraint that contradicts the new sequence is dropped.
 */
export const projectOrder = (order: RunOrder, sources: readonly (number | undefined)[]): RunOrder => {
  const oldProcessOf = processIndexes(order.processes);
  const processOf = sources.map((source) => oldProcessOf[source ?? -1] ?? order.processes.length);
  const previousOf = programOrderPredecessors(order.processes);
  const newIndexOf = new Map(sources.map((source, index) => [source, index]));
  /** For each original event, its latest remaining predecessor in each process. */
  const pasts: (readonly number[])[] = [];
  for (const [source, direct] of order.predecessors.entries()) {
    const past = [...direct, previousOf.get(source) ?? []]
      .flat()
      .flatMap((earlier) => newIndexOf.get(earlier) ?? pasts[earlier] ?? [])
      .toSorted((left, right) => left - right);
    pasts.push([...new Map(past.map((index) => [processOf[index], index])).values()]);
  }
  const processes = Array.from({ length: order.processes.length + 1 }, (): number[] => []);
  for (const [index, process] of processOf.entries()) processes[process]?.push(index);
  return {
    processes: processes.filter(({ length }) => length > 0),
    predecessors: sources.map((source, index) =>
      (pasts[source ?? -1] ?? []).filter(
        (earlier) => earlier < index && processOf[earlier] !== processOf[index],
      ),
    ),
  };
};

/** Returns the relation of a run in which all events of `first` happen before those of `second`. */
export const concatOrders = (first: RunOrder, second: RunOrder): RunOrder => {
  const shift = (indexes: readonly number[]): number[] =>
    indexes.map((index) => index + first.predecessors.length);
  const ends = first.processes.flatMap((process) => process.slice(-1));
  const starts = new Set(second.processes.map(([index]) => index));
  return {
    processes: [...first.processes, ...second.processes.map(shift)],
    predecessors: [
      ...first.predecessors,
      ...second.predecessors.map((direct, index) => [...(starts.has(index) ? ends : []), ...shift(direct)]),
    ],
  };
};

export const indexRange = (from: number, to: number): readonly number[] => {
  const indexes: number[] = [];
  for (let index = from; index < to; index += 1) indexes.push(index);
  return indexes;
};

/** Returns the relation of a run with one process. */
export const sequentialOrder = (length: number): RunOrder => ({
  processes: length === 0 ? [] : [indexRange(0, length)],
  predecessors: Array.from({ length }, () => []),
});

/** Requires the first events to happen in their listed order, and before all others. */
export const withFixedPrefix = (order: RunOrder, length: number): RunOrder =>
  concatOrders(sequentialOrder(length), projectOrder(order, indexRange(length, order.predecessors.length)));
