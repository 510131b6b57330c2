import { expect, test } from "vitest";
import { int } from "../../spec/values/value.ts";
import type { StateList } from "../driver.ts";
import { ExpectedStates } from "./expectedStates.ts";

const listOf = (states: number): StateList => ({ states, stateOf: (state) => new Map([["n", int(state)]]) });

test("a call that is used often gets each state once, in few batches", () => {
  const [expected, list] = [new ExpectedStates(), listOf(5000)];
  expected.expect(list);
  const batches = Array.from({ length: 4 }, () => {
    for (let use = 0; use < 50; use += 1) expected.countUse("Size");
    return expected.take("Size");
  });
  expect(batches.flat()).toEqual(Array.from({ length: 5000 }, (_, state) => list.stateOf(state)));
});

test("a call that is used once gets few states, whatever other calls have earned", () => {
  const expected = new ExpectedStates();
  expected.expect(listOf(5000));
  for (let use = 0; use < 100; use += 1) expected.countUse("Size");
  expected.countUse("Has 7");
  expect(expected.take("Has 7")).toHaveLength(64);
  expect(expected.take("Has 7")).toEqual([]);
});

test("many calls share one batch", () => {
  const expected = new ExpectedStates();
  expected.expect(listOf(5000));
  expected.countUse("Has 7");
  expect(expected.take("Has 7", 1000)).toHaveLength(2);
});

test("new states are taken from their start", () => {
  const expected = new ExpectedStates();
  expected.countUse("Size");
  expect(expected.take("Size")).toEqual([]);
  for (const length of [10, 3]) {
    expected.expect(listOf(length));
    expect(expected.take("Size")).toHaveLength(length);
  }
});
