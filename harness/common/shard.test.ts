import * as fc from "fast-check";
import { expect, it } from "vitest";
import { createLiveRunFilter, selectShardItems, shardOfKey, type WorkItem } from "./shard.ts";

const itemsArbitrary = fc.uniqueArray(
  fc.record({ name: fc.string(), size: fc.integer({ min: 1, max: 1000 }) }),
  {
    selector: ({ name }) => name,
    maxLength: 60,
  },
);
const totalSize = (shard: readonly WorkItem[]): number => shard.reduce((total, { size }) => total + size, 0);
const split = (items: readonly WorkItem[], shardCount: number): readonly (readonly WorkItem[])[] =>
  Array.from({ length: shardCount }, (_, index) =>
    selectShardItems(items, { index: index + 1, of: shardCount }),
  );

it("assigns each item to exactly one shard, and preserves the order", async () => {
  await fc.assert(
    fc.property(itemsArbitrary, fc.integer({ min: 1, max: 9 }), (items, shardCount) => {
      const shards = split(items, shardCount);
      expect(shards.flat().toSorted((left, right) => items.indexOf(left) - items.indexOf(right))).toEqual(
        items,
      );
      for (const shard of shards) expect(shard).toEqual(items.filter((item) => shard.includes(item)));
    }),
  );
});

it("balances the shards so that their sizes differ by at most the largest item", async () => {
  await fc.assert(
    fc.property(itemsArbitrary, fc.integer({ min: 1, max: 9 }), (items, shardCount) => {
      const loads = split(items, shardCount).map(totalSize);
      const largest = Math.max(0, ...items.map(({ size }) => size));
      expect(Math.max(...loads) - Math.min(...loads)).toBeLessThanOrEqual(largest);
    }),
  );
});

it("does not depend on the order of the items", async () => {
  const shuffledArbitrary = itemsArbitrary.chain((items) =>
    fc.tuple(fc.constant(items), fc.shuffledSubarray(items, { minLength: items.length })),
  );
  await fc.assert(
    fc.property(shuffledArbitrary, fc.integer({ min: 1, max: 9 }), ([items, shuffledItems], shardCount) => {
      const names = (shard: readonly WorkItem[]): readonly string[] => shard.map(({ name }) => name).sort();
      expect(split(shuffledItems, shardCount).map(names)).toEqual(split(items, shardCount).map(names));
    }),
  );
});

it("hashes keys as documented", () => {
  // The first eight digits that sha256sum prints for each key.
  const prefixes = { "": 0xe3b0c442, abc: 0xba7816bf, é: 0x4a99557e };
  for (const [key, prefix] of Object.entries(prefixes))
    for (const shardCount of [1, 7, 1000])
      expect(shardOfKey(key, shardCount)).toBe(1 + (prefix % shardCount));
});

it("gives each run of a followed log to exactly one shard", () => {
  const filters = [1, 2, 3].map((index) => createLiveRunFilter({ index, of: 3 }));
  for (const name of [undefined, "", "a", "b", "c", "d"])
    expect(filters.filter((ownsRun) => ownsRun(name, "-"))).toHaveLength(1);
});
