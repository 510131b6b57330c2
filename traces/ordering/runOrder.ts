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

/** Creates a function that returns whether an event happens after the one that is listed before it. */
export const createNeighborCheck = ({ processes, predecessors }: RunOrder): ((index: number) => boolean) => {
  const processOf = processIndexes(processes);
  return (index) =>
    processOf[index] === processOf[index - 1] || predecessors[index]?.includes(index - 1) === true;
};

/** Returns whether the happens-before relation is a total order. */
export const isTotalOrder = (order: RunOrder): boolean => {
  const followsPrevious = createNeighborCheck(order);
  return order.predecessors.every((_, index) => index === 0 || followsPrevious(index));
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

export type OrderedRun = Pick<Trace, "events"> & { readonly order: RunOrder };

/** The events of a trace without a relation are one process. */
export const orderOf = ({ events, order }: Pick<Trace, "events" | "order">): RunOrder =>
  order ?? { processes: [[...events.keys()]], predecessors: events.map(() => NO_PREDECESSORS) };

const NO_PREDECESSORS: readonly number[] = [];

/** Returns the direct predecessors of each event, including the one in its own process. */
export const allPredecessors = ({ processes, predecessors }: RunOrder): readonly (readonly number[])[] => {
  const previous = programOrderPredecessors(processes);
  return predecessors.map((direct, index) => [...direct, previous.get(index) ?? []].flat());
};

/** Returns the events and all that happen before them. */
export const pastOf = (
  indexes: readonly number[],
  predecessors: readonly (readonly number[])[],
): Set<number> => {
  const past = new Set(indexes);
  // The set grows during the iteration.
  for (const index of past) for (const earlier of predecessors[index] ?? []) past.add(earlier);
  return past;
};

/** Returns the event and all that happen after it. Every event has a higher index than its predecessors. */
export const futureOf = (
  first: number,
  predecessors: readonly (readonly number[])[],
): ReadonlySet<number> => {
  const future = new Set([first]);
  for (let index = first + 1; index < predecessors.length; index += 1)
    if (predecessors[index]?.some((earlier) => future.has(earlier)) === true) future.add(index);
  return future;
};

/** Keeps a set of events. Between processes, an order that only a removed event has implied is lost. */
export const restrictTo = ({ events, order }: OrderedRun, kept: ReadonlySet<number>): OrderedRun => {
  const newIndexes = new Map(
    [...events.keys()].filter((index) => kept.has(index)).map((old, index) => [old, index]),
  );
  const renumber = (indexes: readonly number[]): number[] =>
    indexes.flatMap((index) => newIndexes.get(index) ?? []);
  return {
    events: events
      .filter((_, index) => kept.has(index))
      .map((located, index) => ({ ...located, event: { ...located.event, seq: index + 1 } })),
    order: {
      processes: order.processes.map(renumber).filter((indexes) => indexes.length > 0),
      predecessors: order.predecessors.filter((_, index) => kept.has(index)).map(renumber),
    },
  };
};
