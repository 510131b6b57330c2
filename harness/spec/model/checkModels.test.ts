import { describe, expect, test } from "vitest";
import { compareWithExpectation, type ModelExpectation } from "./expectation.ts";

const STATISTICS = { generated: 10, distinct: 7, depth: 4 };

type Statistics = { readonly [Name in keyof typeof STATISTICS]: number | null };

const verdictOf = (expected: ModelExpectation, figures: Partial<Statistics> = {}) =>
  compareWithExpectation(expected, {
    outcome: { kind: "finished" },
    statistics: { ...STATISTICS, ...figures },
    wasStopped: false,
  }).verdict;

describe("the statistics of a completely explored model", () => {
  test("must equal the expected statistics", () => {
    expect(verdictOf({ figures: STATISTICS })).toBe("conforms");
    expect(verdictOf({ figures: STATISTICS }, { generated: 11 })).toBe("diverges");
    expect(verdictOf({ figures: STATISTICS }, { distinct: 6 })).toBe("diverges");
    expect(verdictOf({ figures: STATISTICS }, { depth: 3 })).toBe("diverges");
  });

  test("may have a greater depth, because multiple workers can overestimate it", () => {
    expect(verdictOf({ figures: STATISTICS }, { depth: 5 })).toBe("conforms");
    expect(verdictOf({ figures: { generated: 10, distinct: 7 } }, { depth: 1 })).toBe("conforms");
  });

  test("are not compared where TLC does not report them", () => {
    const uncounted = { generated: null, depth: null };
    expect(verdictOf({ figures: STATISTICS }, uncounted)).toBe("conforms");
    expect(verdictOf({ figures: STATISTICS }, { ...uncounted, distinct: 6 })).toBe("diverges");
  });

  test("do not make the model conform if a violation is expected", () => {
    expect(verdictOf({ violates: "Inv", figures: STATISTICS })).toBe("diverges");
  });
});

test("a counterexample that was truncated by Ctrl-C is inconclusive", () => {
  const error = { message: "Invariant Inv is violated.", locations: [], states: [] };
  const outcome = { kind: "violated", violationKind: "invariant", name: "Inv", ...error } as const;
  const verdictWhen = (wasStopped: boolean) =>
    compareWithExpectation(
      { violates: "Inv", through: ["Step"] },
      { outcome, statistics: STATISTICS, wasStopped },
    ).verdict;
  expect([verdictWhen(false), verdictWhen(true)]).toEqual(["diverges", "inconclusive"]);
});
