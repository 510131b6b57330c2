import { expect, test } from "vitest";
import { diffValues, fn, int, record, seq, set, string, type TlaValue } from "../../spec/values/value.ts";
import { formatDifferences } from "../explain/differenceText.ts";
import { diffByElements, toDifference } from "./valueDifference.ts";

const all = Array.from({ length: 150 }, (_, index) => index + 1);
const most = all.filter((n) => n !== 17 && n !== 133);
const setOf = (numbers: readonly number[]): TlaValue => set(numbers.map(int));
const seqOf = (numbers: readonly number[]): TlaValue => seq(numbers.map(int));
const mapOf = (keys: readonly number[]): TlaValue => fn(keys.map((key) => [int(key), int(key * 2)]));
const bits = all.map((n) => n % 2);

test.each<readonly [string, TlaValue, TlaValue]>([
  ["x is missing 17, 133 and has extra 0", setOf(all), setOf([0, ...most])],
  ["x is missing 17, 133 (first difference at index 17)", seqOf(all), seqOf(most)],
  ["x has extra 5 (first difference at index 151)", seqOf(all), seqOf([...all, 5])],
  ["x has 17, 133 out of order (first difference at index 17)", seqOf(all), seqOf([...most, 17, 133])],
  ["x is missing 1 (first difference at index 9)", seqOf(bits), seqOf(bits.toSpliced(8, 1))],
  ["x[9] = 0 instead of 9", seqOf(all), seqOf(all.with(8, 0))],
  ["x is missing 17 :> 34, 133 :> 266", mapOf(all), mapOf(most)],
  ["x is missing 0 :> 0 and has extra 17 :> 34", mapOf([0, ...most]), mapOf([17, ...most])],
  ["x.a[1] is missing 17, 133", record([["a", seq([setOf(all)])]]), record([["a", seq([setOf(most)])]])],
  ["x = {1} instead of {1, 2}", setOf([1, 2]), setOf([1])],
  [
    "x is missing 17, 133",
    set([string("a"), ...all.map(int)]),
    set([{ kind: "model", name: "a", mayBeString: true }, ...most.map(int)]),
  ],
])("%s", (text, expected, logged) => {
  const differences = diffByElements("x", expected, logged);
  expect(formatDifferences(differences.map(toDifference))).toBe(text);
  // Shrinking identifies a failure by its first leaf, which must not depend on the size of the values.
  expect(differences[0]).toMatchObject({ ...diffValues("x", expected, logged)[0] });
});

test("keeps all elements as data, but prints only the first", () => {
  const differences = diffByElements("x", setOf(all), setOf([]));
  expect(differences[0]?.elements?.missing).toHaveLength(150);
  expect(formatDifferences(differences.map(toDifference))).toMatch(
    /^x is missing 1, 2, .* 28 and 122 more$/u,
  );
});

test("does not compare the elements of values that were logged in the wrong form", () => {
  const zeroBased = fn(all.map((n) => [int(n - 1), int(n)]));
  for (const expected of [setOf(all), zeroBased])
    expect(diffByElements("x", expected, seqOf(all))).toEqual(diffValues("x", expected, seqOf(all)));
});
