import * as fc from "fast-check";
import { expect, test } from "vitest";
import { minimize } from "./minimize.ts";

type Predicate = (items: readonly number[]) => boolean;

const minimizeWith = async (items: readonly number[], predicate: Predicate, maxItems = 100) => {
  let rounds = 0;
  const result = await minimize(items, {
    maxItems,
    oneByOne: false,
    shouldStop: () => false,
    test: (candidates) => {
      rounds += 1;
      return Promise.resolve(candidates.map(predicate));
    },
  });
  return { ...result, rounds };
};

const without = (items: readonly number[], index: number): readonly number[] => items.toSpliced(index, 1);

const containsAll =
  (required: readonly number[]): Predicate =>
  (items) =>
    required.every((item) => items.includes(item));
const sumsToAtLeast =
  (sum: number): Predicate =>
  (items) =>
    items.reduce((total, item) => total + item, 0) >= sum;
const hasLengthModulo =
  ([modulus, remainder]: readonly [number, number]): Predicate =>
  (items) =>
    items.length % modulus === remainder % modulus;

test("returns a 1-minimal subsequence that satisfies the predicate, for any predicate", async () => {
  const predicates: fc.Arbitrary<Predicate> = fc.oneof(
    fc.uniqueArray(fc.nat(20)).map(containsAll),
    fc.nat(30).map(sumsToAtLeast),
    // This predicate is not monotone: it can hold for a list but not for a longer list.
    fc.tuple(fc.integer({ min: 2, max: 4 }), fc.nat(3)).map(hasLengthModulo),
  );
  await fc.assert(
    fc.property(
      fc.uniqueArray(fc.nat(20)),
      predicates,
      fc.integer({ min: 1, max: 200 }),
      async (items, predicate, maxItems) => {
        fc.pre(predicate(items));
        const { items: minimal, isMinimal } = await minimizeWith(items, predicate, maxItems);
        expect(isMinimal).toBe(true);
        expect(predicate(minimal)).toBe(true);
        expect(minimal.filter((_, index) => predicate(without(minimal, index)))).toEqual([]);
        expect(items.filter((item) => minimal.includes(item))).toEqual(minimal);
      },
    ),
  );
});

test("finds two required items among a thousand in a few rounds", async () => {
  const items = Array.from({ length: 1000 }, (_, index) => index);
  const containsBoth: Predicate = (candidate) => candidate.includes(13) && candidate.includes(777);
  const { items: minimal, rounds } = await minimizeWith(items, containsBoth, 40_000);
  expect(minimal).toEqual([13, 777]);
  expect(rounds).toBeLessThan(40);
});

test("tests the combination of removals that succeeded individually", async () => {
  const containsEither: Predicate = (candidate) => candidate.includes(1) || candidate.includes(2);
  const { items } = await minimizeWith([1, 2], containsEither);
  expect(items).toHaveLength(1);
});

test("one by one, combines ever more removals, and stops at the first failure", async () => {
  const sizes: number[] = [];
  const reduced: number[] = [];
  const items = Array.from({ length: 16 }, (_, index) => index);
  await minimize(items, {
    maxItems: 1000,
    oneByOne: true,
    shouldStop: () => false,
    onReduced: ({ length }) => reduced.push(length),
    test: (candidates) => {
      sizes.push(...candidates.map(({ length }) => length));
      return Promise.resolve(candidates.map(({ length }) => length >= 14));
    },
  });
  expect([Math.min(...sizes), reduced]).toEqual([12, [14]]);
});

test("does not report a result as minimal if verdicts are unknown", async () => {
  const result = await minimize([1, 2], {
    maxItems: 100,
    oneByOne: false,
    shouldStop: () => false,
    test: (candidates) => Promise.resolve(candidates.map(() => null)),
  });
  expect(result).toEqual({ items: [1, 2], isMinimal: false });
});

test("returns the current result when stopped", async () => {
  let rounds = 0;
  const { items, isMinimal } = await minimize([1, 2, 3, 4], {
    maxItems: 100,
    oneByOne: false,
    shouldStop: () => rounds > 0,
    test: (candidates) => {
      rounds += 1;
      return Promise.resolve(candidates.map((candidate) => candidate.includes(4)));
    },
  });
  expect(isMinimal).toBe(false);
  expect(items).toEqual([3, 4]);
});
