import { createHash } from "node:crypto";

/**
 * One part of a job that is split across machines. `--shard 2/5` is the second of five, with a 1-based
 * `index`.
 */
export interface Shard {
  readonly index: number;
  /** The total number of shards. */
  readonly of: number;
}

/** The single shard of a job that is not split. */
export const SINGLE_SHARD: Shard = { index: 1, of: 1 };

export const formatShard = ({ index, of }: Shard): string => `${index}/${of}`;

/**
 * Returns the 1-based shard of a named run. The formula is documented (docs/reference/ci.md) and must never change,
 * because machines with different versions have to agree on it.
 */
export const shardOfKey = (key: string, shardCount: number): number =>
  (createHash("sha256").update(key).digest().readUInt32BE(0) % shardCount) + 1;

/**
 * Returns whether this shard checks a run. `file` is any file of the input that contains the run, as it was passed.
 * The other runs must still be read and split, because losses and record counts depend on the whole log.
 */
export type RunFilter = (name: string | undefined, file: string) => boolean;

/** Returns the filter for `--follow`, whose logs are a single input. The first shard checks an unnamed run. */
export const createLiveRunFilter =
  ({ index, of }: Shard): RunFilter =>
  (name) =>
    (name === undefined ? 1 : shardOfKey(name, of)) === index;

/** A unit of work. Its name must be unique, and the same on every machine. */
export interface WorkItem {
  readonly name: string;
  readonly size: number;
}

/**
 * Returns the items that belong to a shard, in their original order. Each item belongs to exactly one shard.
 * To balance the load, items are assigned largest first, each to the least loaded shard. The assignment does
 * not depend on the input order, so every machine computes the same one.
 */
export const selectShardItems = <Item extends WorkItem>(
  items: readonly Item[],
  shard: Shard,
): readonly Item[] => {
  const loads = Array.from({ length: shard.of }, () => 0);
  const selected = new Set<Item>();
  for (const item of items.toSorted(compareItems)) {
    const leastLoaded = loads.indexOf(Math.min(...loads));
    loads[leastLoaded] = (loads[leastLoaded] ?? 0) + item.size;
    if (leastLoaded === shard.index - 1) selected.add(item);
  }
  return items.filter((item) => selected.has(item));
};

/** Orders items largest first. Ties are broken by comparing names without regard to the machine's locale. */
const compareItems = (left: WorkItem, right: WorkItem): number =>
  right.size - left.size || (left.name < right.name ? -1 : 1);
