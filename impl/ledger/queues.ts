import type { Queue, Queues } from "./types.ts";

// Every change copies the list of queues. A sorted array is copied as one block of memory, whereas an object with
// thousands of keys is rebuilt key by key.

/** Sorts queues by name. Of two queues with the same name, the later one is kept. */
export const toQueues = (queues: readonly Queue[]): Queues =>
  [...new Map(queues)].sort(([left], [right]) => (left < right ? -1 : 1));

export const namesOf = (queues: Queues): readonly string[] => queues.map(([name]) => name);

/** Returns the apps of a queue, or undefined if there is no such queue. */
export const appsOf = (queues: Queues, name: string): readonly string[] | undefined => {
  const queue = queues[positionOf(queues, name)];
  return queue?.[0] === name ? queue[1] : undefined;
};

/** Adds a queue, or replaces its apps. */
export const withQueue = (queues: Queues, name: string, apps: readonly string[]): Queues => {
  const index = positionOf(queues, name);
  return queues.toSpliced(index, queues[index]?.[0] === name ? 1 : 0, [name, apps]);
};

export const withoutQueue = (queues: Queues, name: string): Queues => {
  const index = positionOf(queues, name);
  return queues[index]?.[0] === name ? queues.toSpliced(index, 1) : queues;
};

/** Returns the number of queues that are sorted before a name. */
const positionOf = (queues: Queues, name: string): number => {
  let [low, high] = [0, queues.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((queues[middle]?.[0] ?? name) < name) low = middle + 1;
    else high = middle;
  }
  return low;
};
