import { expect, test } from "vitest";
import { loadFixtureSpec, toolchain, withTempDir } from "../../fixtures/validate.ts";
import { findCheckedArguments } from "./checkedArguments.ts";

test.skipIf(!toolchain.ok)("finds the arguments that an action compares with the state", async () => {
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
});
