import { expect, test } from "vitest";
import { checkRuns } from "../fixtures/runs.ts";
import { toolchain } from "../fixtures/validate.ts";

const options = { skip: !toolchain.ok, tags: ["nightly"] };

const moduleWith = (init: string): string => String.raw`EXTENDS Naturals
VARIABLES count, fate, copy
Init == ${init}
Step == count' = count + 1 /\ UNCHANGED <<fate, copy>>
Next == Step`;

const step = { action: "Step" };

test.each([
  String.raw`count = 0 /\ fate \in [1..40 -> BOOLEAN] /\ copy = fate`,
  String.raw`fate \in SUBSET (1..40) /\ count = 0 /\ copy = 0`,
  String.raw`count = 0 /\ fate \in Nat /\ copy = 0`,
])("names the variable that has too many initial values in %s", options, async (init) => {
  const { run } = await checkRuns({ run: [[step]] }, { module: moduleWith(init) });
  expect(run).toMatchObject({ verdict: "inconclusive", cause: "evaluation" });
  expect(run?.reason).toContain("Init allows too many values for fate. Give");
});

test("accepts a large set in Init that only tests the type of a value", options, async () => {
  const init = String.raw`count = 0 /\ copy = 0 /\ fate = [i \in 1..40 |-> TRUE] /\ fate \in [1..40 -> BOOLEAN]`;
  const { run } = await checkRuns({ run: [[step]] }, { module: moduleWith(init) });
  expect(run?.verdict).toBe("conforms");
});
