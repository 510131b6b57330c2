import type { LocatedEvent, RunOrder } from "../format/trace.ts";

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
