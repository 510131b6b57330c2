import { expect, test } from "vitest";
import { childValues } from "../../../spec/values/value.ts";
import { parseTlaValue } from "../../../spec/values/valueParser.ts";
import { higherMembers, idleMembers } from "./idleMembers.ts";

test.each([
  [["a2"], "{a1, a2, a3}", ["a1", "a3"]],
  [["x", "y"], "{a1, a2, a3}", ["a1"]],
  [["x", "y", "z"], "{a1, a2, a3}", []],
  [["x", "y", "z"], "{a1, a2}", []],
  [[], "{1, 2}", [1, 2]],
  [[2], "{a1, a2, a3}", [3, 4]],
  [["idle-1"], "{1, 2}", ["idle-2"]],
  [["x"], undefined, ["idle-1", "idle-2"]],
])("the ids %j are filled up to %s with %j", (ids, inCfg, expected) => {
  const members = inCfg === undefined ? undefined : childValues(parseTlaValue(inCfg));
  expect(idleMembers(ids, members, ["1"])).toEqual(expected);
});

test("nodes count as members if the ids name one of them", () => {
  const inCfg = childValues(parseTlaValue("{a1}"));
  expect(idleMembers(["x"], inCfg, [], ["x", "y", "z"])).toHaveLength(2);
  expect(idleMembers(["x"], inCfg, [], ["y", "z"])).toEqual([]);
});

test.each([
  [
    [101, 7],
    [102, 103],
  ],
  [[1], undefined],
  [["x"], undefined],
])("the members above %j are %j", (ids, expected) => {
  expect(higherMembers(ids, childValues(parseTlaValue("{1, 2}")), 2)).toEqual(expected);
});
