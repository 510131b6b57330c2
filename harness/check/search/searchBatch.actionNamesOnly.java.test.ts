import { describe, expect, test } from "vitest";
import { validateFixture } from "../fixtures/validate.ts";
import { createSeededRandom } from "../fixtures/randomWalks.ts";

/** A TypeScript model of Leaps.tla. */
const STEPS = {
  Add: (x: number) => [x + 1, x + 2, x + 3],
  Double: (x: number) => (x > 0 ? [2 * x] : []),
  Drop: (x: number) => (x >= 4 ? [x - 4] : []),
};
const isAllowed = (x: number): boolean => ![3, 5, 8].includes(x) && x < 12;

const NAMES = ["Add", "Double", "Drop"] as const;
type Name = (typeof NAMES)[number];

const matchedPrefixLength = (names: readonly Name[]): number => {
  let states = new Set([0]);
  for (const [index, name] of names.entries()) {
    states = new Set([...states].flatMap(STEPS[name]).filter(isAllowed));
    if (states.size === 0) return index;
  }
  return names.length;
};

describe("logs that contain nothing but action names", () => {
  const random = createSeededRandom(5);
  const logs = Array.from({ length: 200 }, (): readonly Name[] => [
    "Add",
    ...Array.from({ length: random.below(7) }, () => random.pick(NAMES)),
  ]);

  // Validate the traces both together and alone, because each trace must have its own TLC registers.
  test.each([logs, ...logs.slice(0, 3).map((log) => [log])])(
    "are also checked against the invariant",
    async (...batch) => {
      const traces = batch.map((names, index) => ({
        name: String(index),
        events: names.map((action) => ({ action })),
      }));
      const result = await validateFixture(traces, "Leaps");
      expect(batch.map((_, index) => result.reportFor(String(index)).matched)).toEqual(
        batch.map(matchedPrefixLength),
      );
    },
  );

  test("include many conforming and many diverging traces", () => {
    const divergingLogs = logs.filter((names) => matchedPrefixLength(names) < names.length);
    expect(divergingLogs.length).toBeGreaterThan(50);
    expect(divergingLogs.length).toBeLessThan(150);
  });
});
