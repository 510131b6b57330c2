import * as fc from "fast-check";
import { expect, test } from "vitest";
import { sortLeaves, sortNumerically, sortValueText } from "./numericOrder.ts";
import {
  canonicalText,
  fn,
  int,
  model,
  record,
  seq,
  set,
  string,
  type TlaValue,
} from "../spec/values/value.ts";
import { parseTlaValue } from "../spec/values/valueParser.ts";

test.each([
  "-10 -9.5 -9.25 -9 -1 0 1.25 1.5 2 10",
  "9007199254740992 9007199254740993 10000000000000000000",
  "a n1 n2 n2a n10 o1",
  "node-2 node-10",
  "v1.9 v1.10",
  "10.0.0.9 10.0.0.10",
])("sorts %s", (text) => {
  expect(sortNumerically(text.split(" ").toReversed()).join(" ")).toBe(text);
});

test("sorts integers of any size by their value", async () => {
  await fc.assert(
    fc.property(fc.array(fc.bigInt()), (numbers) => {
      expect(sortNumerically(numbers)).toEqual(numbers.toSorted((left, right) => Number(left - right)));
    }),
  );
});

test.each([
  ["{-1, -2, 10, 9}", "{-2, -1, 9, 10}"],
  ['{"n10", "n2"}', '{"n2", "n10"}'],
  ["(n10 :> {10, 9} @@ n2 :> {})", "(n2 :> {} @@ n10 :> {9, 10})"],
  ["[n10 |-> 1, n2 |-> 2, ...]", "[n2 |-> 2, n10 |-> 1, ...]"],
  ["{[id |-> 10, to |-> a], [id |-> 9, to |-> b]}", "{[id |-> 9, to |-> b], [id |-> 10, to |-> a]}"],
  ["{<<1, 10>>, <<1, 9>>}", "{<<1, 9>>, <<1, 10>>}"],
  ["Add(s = {10, 9}, n = 1)", "Add(s = {9, 10}, n = 1)"],
  ["{ n10,\n  n2 }", "{ n2,\n  n10 }"],
  ["<<{10, 9}, {10, 9... (20 characters)", "<<{9, 10}, {10, 9... (20 characters)"],
])("shows %s as %s", (text, sorted) => {
  expect(sortValueText(text)).toBe(sorted);
});

test.each([
  "<<10, 9>>",
  '"{10, 9}"',
  '"\\"{10, 9}"',
  "[to |-> 10, from |-> 9]",
  "{x + y : y \\in 1..10, x \\in 1..9}",
  '{"b": 10, "a": 9}',
  "f[10, 9]",
  `${"{".repeat(1000)}10, 9${"}".repeat(1000)}`,
])("keeps the order of a sequence, a string or a formula (%#)", (text) => {
  expect(sortValueText(text)).toBe(text);
});

test("a sorted text denotes the same value", async () => {
  const name = fc.constantFrom("n2", "n10", "a");
  const { value } = fc.letrec<{ value: TlaValue }>((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.integer({ min: -20, max: 20 }).map(int),
      name.map(model),
      fc.string({ unit: fc.constantFrom(...'{}<>,"\\@ 10'.split("")) }).map(string),
      fc.array(tie("value"), { maxLength: 3 }).map(set),
      fc.array(tie("value"), { maxLength: 3 }).map(seq),
      fc.array(fc.tuple(name, tie("value")), { maxLength: 3 }).map(record),
      fc.array(fc.tuple(tie("value"), tie("value")), { maxLength: 3 }).map(fn),
    ),
  }));
  await fc.assert(
    fc.property(value.map(canonicalText), (text) => {
      expect(canonicalText(parseTlaValue(sortValueText(text)))).toBe(text);
    }),
  );
});

test("sorts the leaves of each variable", () => {
  const leaves = ["z[10]", "z[9]", "a.n10", "a.n2"].map((path) => ({ path }));
  expect(sortLeaves(leaves).map(({ path }) => path)).toEqual(["z[9]", "z[10]", "a.n2", "a.n10"]);
});
