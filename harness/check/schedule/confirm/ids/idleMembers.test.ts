import { expect, test } from "vitest";
import { childValues } from "../../../../spec/values/value.ts";
import { parseTlaValue } from "../../../../spec/values/valueParser.ts";
import { higherMembers, idleMembers, largestSizes, nodesOfLogs } from "./idleMembers.ts";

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
  expect(idleMembers(["x"], inCfg, [], { nodes: ["x", "y", "z"] })).toHaveLength(2);
  expect(idleMembers(["x"], inCfg, [], { nodes: ["y", "z"] })).toEqual([]);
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

test.each([
  [["/logs/a.log", "/logs/b.log", "/logs/b.log.1"], ["a"], ["a", "/logs/b.log"]],
  [
    ["/run1/zk1/x.log", "/run1/zk12/x.log"],
    [12, 2],
    ["/run1/zk1/x.log", "12"],
  ],
  [["/run1/n1.log", "/run1/n2.log"], [1], ["1", "/run1/n2.log"]],
  [
    ["/a/front.log", "/a/back.log"],
    ["a", "(b"],
    ["/a/front.log", "/a/back.log"],
  ],
])("the logs %j with the ids %j have the nodes %j", (files, ids, expected) => {
  expect(nodesOfLogs(files, ids).toSorted()).toEqual(expected.toSorted());
});

test.each([
  [15, 15],
  [16, undefined],
])("a run with %i ids gives the others the size %s", (length, expected) => {
  const sets = [1, length, 2].map((size) => ({ name: "Node", ids: [...Array(size).keys()] }));
  expect(largestSizes(sets).get("Node")).toBe(expected);
});
