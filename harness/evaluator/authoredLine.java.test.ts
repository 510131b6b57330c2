// @module-tag nightly
import { describe, expect, test } from "vitest";
import { checkRuns, log } from "../check/fixtures/runs.ts";

/** The header of the module is line 1. */
const MODULE = String.raw`EXTENDS Naturals
VARIABLE x
RECURSIVE Fib(_)
Fib(n) == IF n < 2 THEN n ELSE Fib(n - 1) + Fib(n - 2)
Init == x = 0
Up == x' = x + 1
Deep == x' = Fib(60 + x)
Next == Up \/ Deep
Slow == /\ x \in Nat
        /\ x = 1 => \A a, b, c \in 1..10000 : a + b + c > x`;

describe("a timeout", () => {
  test.each([
    ["a recursive operator", "Deep", 5],
    ["a conjunct of an invariant", "Up", 11],
  ])("names the line of %s", async (_, action, line) => {
    const { run } = await checkRuns(
      { run: [log(action)] },
      { module: MODULE, cfg: "INVARIANT Slow", timeoutSeconds: 8 },
    );
    expect(run?.cause).toBe("timeout");
    expect(run?.reason).toMatch(new RegExp(`while evaluating .*Own\\.tla:${line}\\b`, "u"));
    expect(run?.reason).toMatch(
      action === "Up" ? /; the invariant Slow takes [^;]*$/u : /; set a longer --timeout$/u,
    );
  });

  test.each([
    ["a constant definition", "Sum == Fib(60)\nSmall == x < Sum", /Sum \(.*Own\.tla:12\)/u],
    ["an assumption", "Small == x < 9\nASSUME Fib(60) > 0", /an ASSUME \(.*Own\.tla:13\)/u],
  ])("names %s that keeps TLC from loading the spec", async (kind, lines, formula) => {
    const { run } = await checkRuns(
      { run: [log("Up")] },
      { module: `${MODULE}\n${lines}`, cfg: "INVARIANT Small", timeoutSeconds: 8 },
    );
    expect(run).toMatchObject({ cause: "timeout", reason: expect.stringMatching(formula) as string });
    expect(run?.reason?.includes("the invariant Small takes")).toBe(kind === "a constant definition");
  });
});
