import type { Trace } from "../../../../traces/format/trace.ts";

interface Location {
  readonly file?: string;
  readonly line?: number;
}

/** Creates a buffer for events that have been read but not matched yet. */
export const createPendingEvents = () => {
  const chunks: Trace[] = [];
  /** The time at which each event was read, keyed by its location. */
  const readAt = new Map<string, number>();
  /** The locations of the events that did not match in the last attempt. */
  const blocked = new Set<string>();
  const add = (newChunks: readonly Trace[], idleMs: number): void => {
    chunks.push(...newChunks);
    for (const { file, events } of newChunks)
      for (const located of events) readAt.set(keyOf({ file, ...located }), idleMs);
  };
  const setBlocked = (locations: readonly Location[]): void => {
    blocked.clear();
    for (const key of locations.map(keyOf)) if (readAt.has(key)) blocked.add(key);
    // Otherwise, the new events prevent an earlier one from matching.
    if (blocked.size === 0) for (const key of readAt.keys()) blocked.add(key);
  };
  /** Returns the time at which the earliest blocked event was read. */
  const blockedSince = (): number => {
    const times = [...(blocked.size > 0 ? blocked : readAt.keys())].map((key) => readAt.get(key) ?? 0);
    return times.reduce((first, time) => Math.min(first, time), Infinity);
  };
  /** Discards the blocked events and returns their number. */
  const dropBlocked = (): number => {
    const unblockedChunks = chunks.splice(0).map(({ events, ...chunk }) => ({
      ...chunk,
      events: events.filter((located) => !blocked.has(keyOf({ file: chunk.file, ...located }))),
    }));
    chunks.push(...unblockedChunks.filter(({ events }) => events.length > 0));
    return blocked.size;
  };
  const clear = (): void => {
    chunks.splice(0);
    readAt.clear();
    blocked.clear();
  };
  return { chunks, add, setBlocked, blockedSince, dropBlocked, clear };
};

const keyOf = ({ file = "", line = 0 }: Location): string => `${file}:${line}`;
