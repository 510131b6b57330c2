import * as fc from "fast-check";
import { expect, test } from "vitest";
import { drawInteger, drawMany, drawOne, createPrng } from "./prng.ts";

const rollDice = (seed: number, count: number) =>
  drawMany(createPrng(seed), count, (random) => drawInteger(random, { min: 1, max: 6 })).value;

test("a seed produces the same fixed sequence on every machine", () => {
  expect(rollDice(7, 12)).toEqual(rollDice(7, 12));
  expect(rollDice(7, 12)).toEqual([3, 5, 5, 3, 6, 4, 6, 4, 3, 4, 3, 2]);
});

test("adjacent seeds and seeds beyond 32 bits produce different sequences", () => {
  const sequences = [1, 2, 3, 2 ** 32 + 1, 2 ** 40 + 1].map((seed) => rollDice(seed, 20).join(""));
  expect(new Set(sequences).size).toBe(sequences.length);
});

test("drawn integers stay in their range and include both bounds", async () => {
  await fc.assert(
    fc.property(
      fc.maxSafeInteger(),
      fc.integer({ min: -50, max: 50 }),
      fc.nat({ max: 100 }),
      (seed, min, width) => {
        const { value } = drawInteger(createPrng(seed), { min, max: min + width });
        expect(value).toBeGreaterThanOrEqual(min);
        expect(value).toBeLessThanOrEqual(min + width);
      },
    ),
  );
  expect(new Set(rollDice(1, 200))).toEqual(new Set([1, 2, 3, 4, 5, 6]));
});

test("drawn integers are roughly uniform", () => {
  const rolls = rollDice(3, 6000);
  for (const face of [1, 2, 3, 4, 5, 6]) {
    const count = rolls.filter((roll) => roll === face).length;
    expect(count).toBeGreaterThan(850);
    expect(count).toBeLessThan(1150);
  }
});

test("drawing from an empty list throws", () => {
  expect(() => drawOne(createPrng(1), [])).toThrow("empty list");
});
