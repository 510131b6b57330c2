import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { loadFixtureSpec, withTempDir, validateFixture } from "../check/fixtures/validate.ts";
import { checkedProperties } from "./properties.ts";

const step = fc.record({
  action: fc.constantFrom("SetA", "SetB", "SetC", "Note"),
  s: fc.constantFrom(1, 2),
  v: fc.constantFrom(0, 1, 2, 3),
});
type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

/**
 * Computes without TLC how many steps satisfy the invariants of Pairs.tla, and which invariants the next step
 * violates.
 */
const expectedResult = (steps: readonly Step[]) => {
  const values = { SetA: [0, 0], SetB: [0, 0], SetC: [0, 0] };
  let notes = 1;
  for (const [matched, { action, s, v }] of steps.entries()) {
    if (action === "Note") notes = Math.max(v, 1);
    else values[action][s - 1] = v;
    const { SetA: a, SetB: b, SetC: c } = values;
    const violated = Object.entries({
      Direct: Math.max(...a) + Math.max(...b) >= 5,
      Replaced: Math.max(...a) + Math.max(...c) >= 6,
      Passed: b.includes(3) && b.includes(1),
      Noted: 2 * notes + (c[0] ?? 0) >= 8,
    }).flatMap(([name, isViolated]) => (isViolated ? [name] : []));
    if (violated.length > 0) return { matched, broken: violated };
  }
  return { matched: steps.length, broken: [] };
};

describe("invariants that are only evaluated when their variables change", () => {
  test("depend on the correct variables, including those introduced by the cfg", () =>
    withTempDir(async (directory) => {
      const properties = checkedProperties(await loadFixtureSpec("Pairs", directory));
      expect(properties.map(({ variables }) => variables)).toEqual([
        ["a", "b"],
        ["a", "c"],
        ["b"],
        ["c", "note"],
      ]);
    }));

  test("reject the first step that violates them", async () => {
    const runs = await fc.sample(fc.array(step, { minLength: 6, maxLength: 12 }), { numRuns: 100, seed: 1 });
    const traces = runs.map((steps, index) => ({
      name: String(index),
      events: steps.map(({ action, s, v }) => ({ action, args: action === "Note" ? { v } : { s, v } })),
    }));
    const result = await validateFixture(traces, "Pairs", {
      reasons: "eventOnly",
      includeLikelyCauses: false,
    });
    const actual = traces.map(({ name }) => {
      const { matched, divergence } = result.reportFor(name);
      const names = divergence?.why.map((why) => (why.kind === "law" ? why.name : why.kind));
      return { matched, broken: [...new Set(names)] };
    });
    expect(actual).toEqual(runs.map(expectedResult));
    expect(new Set(actual.map(({ broken }) => broken[0])).size).toBe(5);
  });
});
