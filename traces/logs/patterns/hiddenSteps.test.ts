import { expect, test } from "vitest";
import { parsePatternTable } from "./patternTable.ts";

const table = parsePatternTable({
  heartbeat: null,
  rejected: null,
  "vote node=self": null,
  "vote node={n}": "Vote",
  "votes={@before.votes}": null,
  "{n},{term},{_}": "Vote",
});
if (typeof table === "string") throw new Error(table);

test.each([
  ["10:00:00 [heartbeat-thread-1] INFO vote node=a", ["CFG122"]],
  ['caller=heartbeat.go:12 msg="vote node=a"', ["CFG122"]],
  ["10:00:00 [heartbeat] INFO vote node=a in 3 ms", ["CFG122"]],
  ["10:00:00 [heartbeat] INFO votes=2", ["CFG122"]],
  ["10:00:00 INFO [heartbeat] vote node=a", ["CFG122"]],
  ["10:00:00 INFO [rejected] vote node=a", []],
  ["10:00:00 INFO heartbeat", []],
  ["10:00:00 INFO rejected vote node=a", []],
  ["10:00:00 INFO vote node=self", []],
])("a null row that skips %j gives %j", (line, codes) => {
  expect(table.findDoubts(line).map(({ code }) => code)).toEqual(codes);
});

test.each([
  ["vote node=", "CFG122"],
  ["Vote node=a", "CFG122"],
  ["node=a vote", "CFG122"],
  ["a,,1", "CFG122"],
  ["no vote, yet", undefined],
])("the unmatched line %j gives %j", (line, expected) => {
  const warning = table.findSimilar(line);
  expect(warning?.code).toEqual(expected);
});

test.each([
  ["vote", "10:00:00 INFO vote node=", ["CFG122"]],
  ["vote *", "10:00:00 INFO vote node=", ["CFG122"]],
  ["INFO", "10:00:00 INFO vote node=", ["CFG122"]],
  ["{_} INFO *", "10:00:00 INFO vote node=", ["CFG122"]],
  ["vote", "10:00:00 INFO vote closed", []],
  ["vote node=", "10:00:00 INFO vote node=", []],
  ["no vote", "10:00:00 INFO no vote node=", []],
])("the row %j: null below a step's row skips %j with %j", (pattern, line, codes) => {
  const broad = parsePatternTable({ "vote node={n}": "Vote", [pattern]: null });
  if (typeof broad === "string") throw new Error(broad);
  expect([broad.find(line)?.index, broad.findDoubts(line).map(({ code }) => code)]).toEqual([1, codes]);
});
