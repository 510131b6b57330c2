import { expect, test } from "vitest";
import { loadFixtureSpec, withTempDir } from "../../fixtures/validate.ts";
import { findCheckedArguments, findStoredArguments } from "./checkedArguments.ts";

test("finds the arguments that an action compares with the state, or stores in it", async () => {
  const spec = await withTempDir((directory) => loadFixtureSpec("Results", directory));
  const groups = spec.shape.occurrences.map((action) => [
    action.name,
    findCheckedArguments(action, spec.model),
  ]);
  expect(Object.fromEntries(groups)).toEqual({
    Read: [["v"]],
    Indirect: [["v"]],
    Holds: [["n"]],
    Increment: [["v"]],
    Assigned: [["v"]],
    Guarded: [["v"]],
    Passed: [["v"]],
    TryLock: [["ok"], ["ok"]],
    Sum: [["a", "b"]],
    Write: [],
    Add: [],
    Ignore: [],
    Max: [],
    Next: [],
  });
  const storing = spec.shape.occurrences.filter((action) =>
    findStoredArguments(action, spec.model)["v"]?.includes("x"),
  );
  expect(storing.map(({ name }) => name)).toEqual(["Write", "Add", "Max"]);
});
