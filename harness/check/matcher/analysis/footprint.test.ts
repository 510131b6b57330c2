import { expect, test } from "vitest";
import { footprintsConflict, mayOverlap, type Access } from "./footprint.ts";

const part = (entries: Readonly<Record<string, string>>) => new Map(Object.entries(entries));
const access = (mode: Access["mode"], accessedPart: Access["part"], variable = "mail"): Access => ({
  variable,
  part: accessedPart,
  mode,
});

test.each([
  ["two reads", [access("read", null), access("read", null)], false],
  ["two additions to a set", [access("add", null), access("add", null)], false],
  ["a write and a read of the same key", [access("write", "a"), access("read", "a")], true],
  ["writes to different keys of a function", [access("write", "a"), access("write", "b")], false],
  ["a write to one key and a read of the whole variable", [access("write", "a"), access("read", null)], true],
  ["writes to different variables", [access("write", null), access("write", null, "key")], false],
  [
    "messages with different recipients",
    [access("add", part({ 1: "a", 2: "c" })), access("write", part({ 1: "b" }))],
    false,
  ],
  [
    "messages that may be equal",
    [access("add", part({ 1: "a", 2: "c" })), access("write", part({ 1: "a" }))],
    true,
  ],
] as const)("determines whether two accesses conflict: %s", (_, [first, second], conflicts) => {
  expect(footprintsConflict([first], [second])).toBe(conflicts);
  expect(footprintsConflict([second], [first])).toBe(conflicts);
});

test("increments of a counter conflict unless they have the same limit", () => {
  const boundedIncrement = (limit?: string) => [{ ...access("add", "a"), limit }];
  expect(footprintsConflict(boundedIncrement("< 3"), boundedIncrement("< 3"))).toBe(false);
  expect(footprintsConflict(boundedIncrement("< 3"), boundedIncrement("< 1"))).toBe(true);
  expect(footprintsConflict(boundedIncrement("< 3"), boundedIncrement())).toBe(true);
});

test("a scalar may overlap with any partially known tuple", () => {
  expect(mayOverlap(access("read", "a"), access("read", part({ 1: "b" })))).toBe(true);
});
