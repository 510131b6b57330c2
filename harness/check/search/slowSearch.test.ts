import { expect, test } from "vitest";
import { int, type TlaValue } from "../../spec/values/value.ts";
import { findLargestGrowth, distinguishingVariables } from "./slowSearch.ts";

test("finds the event after which the number of states grew by the largest factor", () => {
  expect(findLargestGrowth({ counts: [1, 1, 2, 2, 60, 300, 300, 1], events: 5 })).toBe(4);
});

test("selects only as many variables as are needed to distinguish the states, most distinctive first", () => {
  const states = [
    [0, 1, 5, 1],
    [0, 1, 6, 2],
    [0, 2, 7, 1],
    [0, 2, 7, 2],
  ].map((values): readonly TlaValue[] => values.map(int));
  expect(distinguishingVariables(states)).toEqual([2, 3]);
  expect(distinguishingVariables([])).toEqual([]);
});
