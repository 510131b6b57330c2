import { expect, test } from "vitest";
import { int } from "../../spec/values/value.ts";
import type { StateList } from "../driver.ts";
import { Lookahead } from "./lookahead.ts";

const listOf = (states: number): StateList => ({ states, stateOf: (state) => new Map([["n", int(state)]]) });

test("a call that is used often gets each state once, in few batches", () => {
  const [lookahead, list] = [new Lookahead(), listOf(5000)];
  lookahead.expect(list);
  const batches = Array.from({ length: 4 }, () => {
    for (let use = 0; use < 50; use += 1) lookahead.countUse("Size");
    return lookahead.take("Size");
  });
  expect(batches.flat()).toEqual(Array.from({ length: 5000 }, (_, state) => list.stateOf(state)));
});

test("a call that is used once gets few states, whatever other calls have earned", () => {
  const lookahead = new Lookahead();
  lookahead.expect(listOf(5000));
  for (let use = 0; use < 100; use += 1) lookahead.countUse("Size");
  lookahead.countUse("Has 7");
  expect(lookahead.take("Has 7")).toHaveLength(64);
  expect(lookahead.take("Has 7")).toEqual([]);
});

test("many calls share one batch", () => {
  const lookahead = new Lookahead();
  lookahead.expect(listOf(5000));
  lookahead.countUse("Has 7");
  expect(lookahead.take("Has 7", 1000)).toHaveLength(2);
});

test("new states are taken from their start", () => {
  const lookahead = new Lookahead();
  lookahead.countUse("Size");
  expect(lookahead.take("Size")).toEqual([]);
  for (const length of [10, 3]) {
    lookahead.expect(listOf(length));
    expect(lookahead.take("Size")).toHaveLength(length);
  }
});
