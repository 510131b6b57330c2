import { copyWith } from "../copyWith.ts";
import type { LocatedEvent, RunOrder, Trace } from "../format/trace.ts";

export const NO_PREDECESSORS: readonly number[] = [];

/** `lists.flat()`, which is several times slower for long lists. */
export const concatenate = <Item>(lists: readonly (readonly Item[])[]): readonly Item[] => {
  if (lists.length === 1) return lists[0] ?? [];
  const items: Item[] = [];
  for (const list of lists) list.forEach((item) => items.push(item));
  return items;
};

/** Builds one list of predecessors after another. Events share an empty list, and one that their process repeats. */
export class PredecessorLists {
  readonly #indexes: number[] = [];
  #length = 0;
  readonly #previous = new Map<number, readonly number[]>();

  add(index: number): void {
    this.#indexes[this.#length++] = index;
  }

  /** Returns the indexes that were added since the last call. */
  finish(process: number): readonly number[] {
    const length = this.#length;
    if (length === 0) return NO_PREDECESSORS;
    this.#length = 0;
    const previous = this.#previous.get(process);
    if (previous?.length === length) {
      let same = 0;
      while (same < length && previous[same] === this.#indexes[same]) same += 1;
      if (same === length) return previous;
    }
    const list = this.#indexes.slice(0, length);
    this.#previous.set(process, list);
    return list;
  }
}

/** Maps each event to its predecessor in program order. */
export const programOrderPredecessors = (
  processes: RunOrder["processes"],
): ReadonlyMap<number, number | undefined> => {
  const previous = new Map<number, number | undefined>();
  for (const sequence of processes)
    sequence.forEach((index, position) => previous.set(index, sequence[position - 1]));
  return previous;
};

/** Maps each event to the index of its process. */
export const processIndexes = (
  processes: RunOrder["processes"],
  length = processes.reduce((sum, sequence) => sum + sequence.length, 0),
): ArrayLike<number> => {
  const indexes = new Int32Array(length);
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
  const newIndexes = new Int32Array(events.length).fill(-1);
  const isTaken = (index: number): boolean => newIndexes[index] !== -1;
  const heads = processes.map((sequence, process) => ({
    sequence,
    process,
    taken: [] as number[],
    index: 0,
    rank: 0,
  }));
  /** The heads of the processes that have events left, with the next one last. */
  const queue: typeof heads = [];
  const enqueue = (head: (typeof heads)[number]): void => {
    if (head.taken.length === head.sequence.length) return;
    head.index = head.sequence[head.taken.length] as number;
    head.rank = rankOf(head.index);
    let position = queue.length;
    for (; position > 0; position -= 1) {
      const other = queue[position - 1] as typeof head;
      if (other.rank > head.rank || (other.rank === head.rank && other.process > head.process)) break;
      queue[position] = other;
    }
    queue[position] = head;
  };
  heads.toReversed().forEach(enqueue);
  const isReady = ({ index }: (typeof heads)[number]): boolean =>
    predecessors[index]?.every(isTaken) === true;
  const sorted = { events: [] as Located[], predecessors: [] as (readonly number[])[] };
  const lists = new PredecessorLists();
  while (sorted.events.length < events.length) {
    const position = queue.findLastIndex(isReady);
    const head = queue[position];
    if (head === undefined) return undefined;
    for (const earlier of predecessors[head.index] ?? NO_PREDECESSORS)
      lists.add(newIndexes[earlier] as number);
    head.taken.push((newIndexes[head.index] = sorted.events.length));
    sorted.events.push(renumbered(events[head.index] as Located, sorted.events.length));
    sorted.predecessors.push(lists.finish(head.process));
    queue.copyWithin(position, position + 1).pop();
    enqueue(head);
  }
  return {
    events: sorted.events,
    order: { processes: heads.map(({ taken }) => taken), predecessors: sorted.predecessors },
  };
};

/** Returns an event with the number of an index. It is copied only if it has another. */
const renumbered = <Located extends LocatedEvent>(located: Located, index: number): Located =>
  located.event.seq === index + 1
    ? located
    : Object.assign({}, located, { event: copyWith(located.event, { seq: index + 1 }) });

export type OrderedRun = Pick<Trace, "events"> & { readonly order: RunOrder };

/** The events of a trace without a relation are one process. */
export const orderOf = ({ events, order }: Pick<Trace, "events" | "order">): RunOrder =>
  order ?? { processes: [[...events.keys()]], predecessors: events.map(() => NO_PREDECESSORS) };

/** Returns the direct predecessors of each event, including the one in its own process. */
export const allPredecessors = ({ processes, predecessors }: RunOrder): readonly (readonly number[])[] => {
  const all = [...predecessors];
  for (const sequence of processes)
    sequence.forEach((index, position) => {
      if (position > 0) all[index] = (all[index] ?? NO_PREDECESSORS).concat(sequence[position - 1] as number);
    });
  return all;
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
  const newIndexes = new Int32Array(events.length).fill(-1);
  const oldIndexes = [...events.keys()].filter((index) => kept.has(index));
  oldIndexes.forEach((old, index) => (newIndexes[old] = index));
  const lists = new PredecessorLists();
  const renumber = (indexes: readonly number[] = NO_PREDECESSORS): readonly number[] => {
    for (const index of indexes) if (newIndexes[index] !== -1) lists.add(newIndexes[index] as number);
    return lists.finish(0);
  };
  return {
    events: oldIndexes.map((old, index) => renumbered(events[old] as LocatedEvent, index)),
    order: {
      processes: order.processes.map((indexes) => renumber(indexes)).filter((indexes) => indexes.length > 0),
      predecessors: oldIndexes.map((old) => renumber(order.predecessors[old])),
    },
  };
};
