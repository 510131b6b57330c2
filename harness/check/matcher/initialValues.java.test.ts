import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { checkRuns, loadTestSpec, traceText } from "../fixtures/runs.ts";
import { createTestSession, validateRunsToReport, withTempDir } from "../fixtures/validate.ts";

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
])("names the variable that has too many initial values in %s", { tags: "nightly" }, async (init) => {
  const { run } = await checkRuns({ run: [[step]] }, { module: moduleWith(init) });
  expect(run).toMatchObject({ verdict: "inconclusive", cause: "evaluation" });
  expect(run?.reason).toContain("Init allows too many values for fate. Give");
});

test("accepts a large set in Init that only tests the type of a value", { tags: "nightly" }, async () => {
  const init = String.raw`count = 0 /\ copy = 0 /\ fate = [i \in 1..40 |-> TRUE] /\ fate \in [1..40 -> BOOLEAN]`;
  const { run } = await checkRuns({ run: [[step]] }, { module: moduleWith(init) });
  expect(run?.verdict).toBe("conforms");
});

test.each([
  [0, false],
  [1, true],
])("a logged start with count = %i is reported as assumed: %s", { tags: "nightly" }, (count, isAssumed) =>
  withTempDir(async (root) => {
    const module = moduleWith(String.raw`count = 0 /\ fate \in [1..40 -> BOOLEAN] /\ copy = 0`);
    const spec = await loadTestSpec(root, { module, declarations: { start: "logged" } });
    const file = path.join(root, "run.ndjson");
    const fate = Array.from({ length: 40 }, (_, index) => index % 7 === 0);
    writeFileSync(file, traceText([{ action: "Init", state: { count, fate } }, step], "Own"));
    const { verdict, warnings } = await validateRunsToReport(
      [file],
      spec,
      createTestSession(path.join(root, "out")),
    );
    expect([verdict, warnings.some(({ code }) => code === "CFG087")]).toEqual(["conforms", isAssumed]);
  }),
);
