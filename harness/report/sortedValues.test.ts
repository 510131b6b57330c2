import { expect, test } from "vitest";
import { displayWith, originalOf } from "./display.ts";

test("a displayed report has its values, differences and steps in numeric order", () => {
  const failure = (set: string, keys: readonly string[]) => ({
    path: [`Add(s = ${set})`],
    counterexample: [{ action: "Add", args: { s: set }, state: { path: set } }],
    why: keys.map((key) => ({ path: `f[${key}]`, expected: set, logged: "{}", sets: { missing: keys } })),
  });
  const stored = failure("{10, 9}", ["10", "9"]);
  expect(displayWith(stored, undefined)).toEqual(failure("{9, 10}", ["9", "10"]));
  expect(originalOf(displayWith(stored, undefined))).toBe(stored);
});

test.each([
  { seq: 1, args: { text: "{10, 9}" } },
  { path: "Add(s = {10, 9})", command: "replay --path 'Add(s = {10, 9})'" },
  { conjunct: "x \\in {10, 9}", summary: "x \\in {10, 9} is false" },
  { path: "queue", missing: ["10", "9"], extra: [], firstIndex: 1 },
  { kind: "failed", reason: "expected {10, 9}" },
])("%j stays as it is", (part) => {
  expect(displayWith(part, undefined)).toBe(part);
});
