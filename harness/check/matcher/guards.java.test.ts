// @module-tag nightly
import { describe, expect, test } from "vitest";
import { checkRuns, log, wrongVerdicts } from "../fixtures/runs.ts";

// Plain TLC would pass each of these guards at least 2^40 times. GuardWitnesses.tla in the corpus has the formulas that
// only look like guards.

const moduleWith = (actions: Readonly<Record<string, string>>): string => String.raw`
EXTENDS Naturals, TLC
VARIABLES x, y
Safe(d) == \E q \in 1..3 : q + d > x
AllSafe == \A d \in 1..40 : Safe(d)
Each(P(_)) == \A d \in 1..40 : P(d)
RECURSIVE SafeUpTo(_)
SafeUpTo(d) == d = 0 \/ (d > 0 /\ Safe(d) /\ SafeUpTo(d - 1))
Step == x < 1 /\ x' = x + 1 /\ y' = y
${Object.entries(actions)
  .map(([name, body]) => `${name} == ${body}`)
  .join("\n")}
Init == x = 0 /\ y = 0
GuardedInit == x = 0 /\ AllSafe /\ y = 0
Next == ${Object.keys(actions).join(" \\/ ")}`;

const GUARDED = {
  Quorums: String.raw`AllSafe /\ Step`,
  Many: String.raw`(\A d \in 1..2000 : Safe(d)) /\ Step`,
  Disjuncts: String.raw`(\A d \in 1..40 : d > x \/ d > y) /\ Step`,
  Tuples: String.raw`(\A d \in 1..40 : \E <<p, q>> \in (1..2) \X (1..2) : p + q > x) /\ Step`,
  Conditional: String.raw`(\A d \in 1..40 : y = 0 => IF d > 0 THEN Safe(d) ELSE FALSE) /\ Step`,
  Operator: String.raw`Each(Safe) /\ Step`,
  Recursive: String.raw`SafeUpTo(40) /\ Step`,
  Last: String.raw`Step /\ AllSafe`,
  Primed: String.raw`x' = x + 1 /\ (\A d \in 1..40 : \E q \in 1..3 : q + d > x') /\ Step`,
  Enabled: String.raw`ENABLED (AllSafe /\ Step) /\ x' = 1 /\ y' = y`,
};

describe("a guard with many witnesses", () => {
  test.each([{ coverage: true }, { search: "exhaustive" }] as const)(
    "is passed once with %o",
    async (options) => {
      const runs = Object.keys(GUARDED).flatMap((name) => [
        [`conforms: ${name}`, [log(name)]] as const,
        [`diverges: ${name}`, [log(name, name)]] as const,
      ]);
      const module = moduleWith(GUARDED);
      const reports = await checkRuns(Object.fromEntries(runs), {
        module,
        init: "GuardedInit",
        reasons: "all",
        ...options,
      });
      expect(wrongVerdicts(reports)).toEqual([]);
    },
  );

  test("respects a logged choice", async () => {
    const module = moduleWith({ Pick: String.raw`\E v \in 0..3 : v > x /\ AllSafe /\ x' = 1 /\ y' = y` });
    const runs = {
      "conforms: the first witness": [log("Pick 1")],
      "conforms: the last witness": [log("Pick 3")],
      "diverges: no witness": [log("Pick 0")],
    };
    expect(wrongVerdicts(await checkRuns(runs, { module, reasons: "all" }))).toEqual([]);
  });

  test("is explained by its inner condition", async () => {
    const module = moduleWith({ Close: String.raw`AllSafe /\ x' = 9 /\ y' = y` });
    const { run } = await checkRuns({ run: [log("Close", "Close")] }, { module, reasons: "all" });
    expect(JSON.stringify(run?.divergence)).toContain("q + d > x");
  });

  test("hides no evaluation error", async () => {
    const module = moduleWith({
      Inside: String.raw`(\E q \in 1..2 : <<0>>[q] = x) /\ Step`,
      After: String.raw`\E q \in 1..2 : AllSafe /\ <<0>>[q] = x /\ Step`,
    });
    const reports = await checkRuns({ inside: [log("Inside")], after: [log("After")] }, { module });
    expect(Object.values(reports).map(({ verdict }) => verdict)).toEqual(["inconclusive", "inconclusive"]);
  });

  test("is passed for each witness in an impure spec", async () => {
    const module = moduleWith({
      Store: String.raw`(\E q \in 1..3 : TLCSet(1, q + x)) /\ x' = TLCGet(1) /\ y' = y`,
    });
    const runs = { "conforms: the last witness": [log({ action: "Store", state: { x: 3 } })] };
    expect(wrongVerdicts(await checkRuns(runs, { module }))).toEqual([]);
  });
});
