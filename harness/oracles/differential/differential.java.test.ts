import { describe, expect, test } from "vitest";
import {
  compareSpec,
  mayMatchFewerEvents,
  type ComparedRun,
  type ComparisonOptions,
} from "./fixtures/compare.ts";
import { reproductionCommand, reportFailures } from "./fixtures/failures.ts";
import { readIntegerEnv, scaledCount, TEST_SEED } from "./fixtures/seeds.ts";
import { RUN_FEATURES } from "./fixtures/generateRuns.ts";

const REDUCTIONS = ["read-only", "symmetry", "subsumption", "partial-order", "partitioning", "relaxation"];

/**
 * Returns the coverage counters that a run increments for its features and for the reductions that it used.
 */
const coverageKeys = ({ run, reports }: ComparedRun): readonly string[] => {
  const isInconclusive = [...reports].some(
    ([search, { verdict }]) => search !== "every order" && verdict === "inconclusive",
  );
  const outcomes = ["runs", run.expected.verdict, ...(isInconclusive ? ["inconclusive"] : [])];
  const keys = run.features.flatMap((feature) => outcomes.map((outcome) => `${feature}: ${outcome}`));
  const everyOrder = reports.get("every order")?.verdict;
  if (everyOrder !== undefined)
    keys.push("every order: runs", `every order: ${run.expected.verdict}, then ${everyOrder}`);
  const report = reports.get("firstPassBudget 1");
  if (report?.verdict !== "diverges") return keys;
  const labels = [
    "runs",
    ...(report.search?.reductions ?? []),
    ...(mayMatchFewerEvents(report) ? ["may match fewer events"] : []),
    ...(report.matched < run.expected.matched ? ["matches fewer events"] : []),
  ];
  return [...keys, ...labels.map((label) => `refuted: ${label}`)];
};

/**
 * Creates helpers that compare the searches with the oracle on generated specs and track the coverage of the
 * runs.
 */
const createSuite = () => {
  const counts = new Map<string, number>();
  const count = (key: string): number => counts.get(key) ?? 0;
  /** Returns a description of the disagreements, or an empty string. */
  const describeFailures = async (comparison: ComparisonOptions): Promise<string> => {
    const comparisonResult = await compareSpec(comparison).catch((cause: unknown) => {
      throw new Error(`To repeat the test:\n${reproductionCommand(comparison.seed, comparison.runs)}`, {
        cause,
      });
    });
    for (const comparedRun of comparisonResult.runs) {
      // Properties and silent steps can disable reductions, which would hide bugs in those reductions.
      const allowsReductions =
        comparisonResult.spec.properties.length === 0 && comparedRun.settings.silent.length === 0;
      const races = allowsReductions ? new Set(comparedRun.run.raceTraits) : [];
      for (const key of [...coverageKeys(comparedRun), ...races]) counts.set(key, count(key) + 1);
    }
    return reportFailures(comparisonResult);
  };
  const compare = async (comparison: ComparisonOptions): Promise<void> => {
    const failures = await describeFailures(comparison);
    if (failures !== "") expect.fail(failures);
  };
  const share = (group: string, outcome: string): number =>
    count(`${group}: ${outcome}`) / count(`${group}: runs`);
  const expectBothVerdicts = (features: readonly string[], minShare: number): void => {
    for (const feature of features)
      for (const verdict of ["conforms", "diverges"])
        expect.soft(share(feature, verdict), `${feature}: ${verdict}`).toBeGreaterThan(minShare);
    expect(share("unbounded silent steps", "inconclusive")).toBeLessThan(0.4);
  };
  const expectEachReduction = (): void => {
    for (const reduction of REDUCTIONS)
      expect.soft(share("refuted", reduction), reduction).toBeGreaterThan(0.03);
  };
  const expectEveryOrderMatters = (): void => {
    expect(count("every order: runs")).toBeGreaterThanOrEqual(60);
    for (const outcome of ["conforms, then conforms", "conforms, then diverges"])
      expect.soft(share("every order", outcome), outcome).toBeGreaterThan(0.05);
    expect(share("every order", "conforms, then inconclusive")).toBeLessThan(0.2);
  };
  const formatSummary = (group: string, outcomes: readonly string[]): string =>
    `${group}: ${outcomes.map((outcome) => `${outcome} ${count(`${group}: ${outcome}`)}`).join(", ")}`;
  return {
    compare,
    count,
    expectBothVerdicts,
    expectEachReduction,
    expectEveryOrderMatters,
    summaryOf: formatSummary,
  };
};

describe("the searches agree with a brute-force oracle", () => {
  describe("on a few specs", () => {
    const { compare, count, expectBothVerdicts, expectEachReduction, expectEveryOrderMatters } =
      createSuite();
    // After changing the generator, choose seeds for which the coverage tests below pass again. Prefer specs
    // with one initial state: with several, a trial may end early, and the next ordering heuristic then hides
    // an incorrect refutation.
    const seeds = [45738, 5260];

    test.each(seeds)("seed %i", (seed) =>
      compare({ seed, runs: 190, explainedRuns: seed === seeds[0] ? 4 : 0, isCached: true }),
    );

    test("each run feature occurs in both conforming and diverging runs", () =>
      expectBothVerdicts(RUN_FEATURES, 0.08));

    test("each reduction is used in some refutations", expectEachReduction);

    test("--every-order accepts some conforming runs and rejects others", expectEveryOrderMatters);

    test.each([
      "bounded increment at a key and bounded increment at a key",
      "read-only and write through an alias",
      "read-only and write by a constant operator",
      "read-only and write by an overridden definition",
    ])("some runs conform in only one order of two steps: %s", (traits) => {
      expect(count(traits)).toBeGreaterThanOrEqual(3);
    });
  });

  describe("on many specs", { tags: "nightly" }, () => {
    const {
      compare,
      expectBothVerdicts,
      expectEachReduction,
      expectEveryOrderMatters,
      summaryOf: formatSummary,
    } = createSuite();
    const RUNS_PER_SPEC = 400;
    const total = readIntegerEnv("DIFFERENTIAL_RUNS") ?? scaledCount(100_000);
    const firstSeed = readIntegerEnv("DIFFERENTIAL_SEED") ?? TEST_SEED;
    const specs = Array.from({ length: Math.ceil(total / RUNS_PER_SPEC) }, (_, index) => ({
      seed: firstSeed + index,
      runs: Math.min(RUNS_PER_SPEC, total - index * RUNS_PER_SPEC),
      explainedRuns: index % 5 === 0 ? 12 : 0,
      isCached: false,
    }));

    test.each(specs)("seed $seed", compare, 300_000);

    test.skipIf(specs.length < 10)(
      "each run feature has a sufficient share of both verdicts",
      async ({ annotate }) => {
        const features = [...RUN_FEATURES, "long logs"];
        await annotate(
          features
            .map((feature) => formatSummary(feature, ["conforms", "diverges", "inconclusive"]))
            .join("\n"),
        );
        expectBothVerdicts(specs.length < 200 ? RUN_FEATURES : features, 0.15);
      },
    );

    test.skipIf(specs.length < 10)(
      "--every-order accepts many conforming runs and rejects others",
      expectEveryOrderMatters,
    );

    test.skipIf(specs.length < 10)("each reduction is used in many refutations", async ({ annotate }) => {
      await annotate(
        formatSummary("refuted", ["runs", ...REDUCTIONS, "may match fewer events", "matches fewer events"]),
      );
      expectEachReduction();
    });
  });
});
