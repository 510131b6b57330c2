import { expect, test } from "vitest";
import { fromItf, classifyModelValues, fn, int, model, record, sameValue, string } from "./value.ts";

const MODEL_VALUES = classifyModelValues(new Set(["n1", "n2", "vote", "term"]), [
  "Init == x = [vote |-> n1, other |-> 1]",
  "Next == m.term > 0",
]);

test("decodes an object whose keys are all model values as a function", () => {
  expect(fromItf({ n1: 1, n2: "n1" }, MODEL_VALUES)).toEqual(
    fn([
      [model("n1"), int(1)],
      [model("n2"), model("n1")],
    ]),
  );
});

test("decodes any other object as a record, even if a field has the name of a model value", () => {
  expect(fromItf({ n1: 1, x: 2 }, MODEL_VALUES).kind).toBe("record");
  expect(fromItf({ vote: 1, term: 2 }, MODEL_VALUES).kind).toBe("record");
  expect(fromItf({}, MODEL_VALUES)).toEqual(record([]));
});

test("a name that the spec uses as both a model value and a string equals either", () => {
  const ambiguous = fromItf("n1", classifyModelValues(new Set(["n1"]), ['Init == x = "n1"']));
  expect([model("n1"), string("n1"), string("n2")].map((value) => sameValue(ambiguous, value))).toEqual([
    true,
    true,
    false,
  ]);
  expect(sameValue(string("n1"), ambiguous)).toBe(true);
  expect(sameValue(string("n1"), fromItf("n1", MODEL_VALUES))).toBe(false);
});
