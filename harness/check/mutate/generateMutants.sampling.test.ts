import * as fc from "fast-check";
import { expect, test } from "vitest";
import { createRandom, sample } from "./generateMutants.ts";

test("sample returns as many distinct items as possible, deterministically for a given seed", async () => {
  await fc.assert(
    fc.property(fc.nat(50), fc.nat(20), fc.string(), (length, count, seed) => {
      const items = Array.from({ length }, (_, index) => index);
      const selection = sample(items, count, createRandom(seed));
      expect(selection.length).toBe(Math.min(length, count));
      expect(new Set(selection).size).toBe(selection.length);
      expect(selection.every((item) => items.includes(item))).toBe(true);
      expect(sample(items, count, createRandom(seed))).toEqual(selection);
    }),
  );
});

test("sample selects every item with about the same probability", () => {
  const counts = new Map<number, number>();
  for (let seed = 0; seed < 2000; seed += 1)
    for (const item of sample([0, 1, 2, 3], 2, createRandom(String(seed))))
      counts.set(item, (counts.get(item) ?? 0) + 1);
  for (const count of counts.values()) expect(Math.abs(count - 1000)).toBeLessThan(100);
  expect(counts.size).toBe(4);
});
