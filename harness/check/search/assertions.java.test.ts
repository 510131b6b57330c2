import { describe, expect, test } from "vitest";
import { checkRuns, log, operation, SEARCHES, wrongVerdicts } from "../fixtures/runs.ts";

const module = String.raw`EXTENDS Integers, TLC
VARIABLE cash
Init == cash = 1
Check(condition) == Assert(condition, "overdrawn")
Pay(v) == cash' = cash - v /\ Check(cash' >= 0)
Earn == cash' = cash + 1
Count == (cash > 0 => \A limit \in {5, 2} : Assert(cash < limit, "too much")) /\ UNCHANGED cash
Either == (Assert(FALSE, "never") /\ cash' = 7) \/ cash' = 8
Inside == cash' = IF Check(cash > 1) THEN 1 ELSE 2
Broken == (Assert(FALSE, "never") /\ cash' = 7) \/ cash' = 1 \div (cash - 1)
Next == (\E v \in {3, 2, 1} : Pay(v)) \/ Earn \/ Count \/ Either \/ Inside \/ Broken`;

describe("an assertion of the spec", () => {
  test("is reported with its values if it rules out a step", async () => {
    const runs = {
      "conforms: another argument": [log("Pay")],
      "diverges: guard": [log("Earn", "Count")],
      "diverges: next state": [log("Pay 2")],
      "evaluation: inside a value": [log("Inside")],
      "evaluation: another error": [log("Broken")],
    };
    const reports = await checkRuns(runs, { module, reasons: "all", includeLikelyCauses: false });
    expect(wrongVerdicts(reports)).toEqual([]);
    expect(JSON.stringify(reports["diverges: guard"]?.divergence)).toContain("Assert(cash < limit");
    expect(JSON.stringify(reports["diverges: next state"]?.divergence)).toContain("overdrawn");
    expect(reports["evaluation: inside a value"]?.fault?.kind).toBe("assertion");
    expect(reports["evaluation: another error"]?.reason).not.toContain("Assert");
    expect(reports["evaluation: another error"]?.fault?.kind).toBeUndefined();
  });

  test.for(SEARCHES)("ends only its own branch in the %s", { tags: "nightly" }, async ([, options]) => {
    const runs = {
      "conforms: another disjunct": [log({ action: "Either", state: { cash: 8 } })],
      "diverges: that disjunct": [log({ action: "Either", state: { cash: 7 } })],
      "conforms: another order": [log(operation("Pay 2", 1, 3), operation("Earn", 2, 4))],
      "diverges: every order": [log(operation("Pay 3", 1, 3), operation("Earn", 2, 4))],
      "conforms: no effect": [log(operation("Pay 3", 1), operation("Count", 2, 4))],
    };
    expect(wrongVerdicts(await checkRuns(runs, { module, ...options }))).toEqual([]);
  });
});
