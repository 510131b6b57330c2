import { describe, expect, test } from "vitest";
import { runsSlowTests } from "../../../traces/fixtures/nightly.ts";
import { readIntegerEnv, TEST_SEED } from "../differential/fixtures/seeds.ts";
import { FEATURES } from "./fixtures/features.ts";
import { RELATIONS } from "./fixtures/relations.ts";
import { ALL_FEATURES } from "./fixtures/roundTrip/style.ts";
import { createSuite, pairsOf } from "./fixtures/suite.ts";

/** The relations that cost only one or two TLC runs, and live checking. */
const QUICK_RELATIONS = [
  "renamed files",
  "lines replaced by a gap",
  "exhaustive",
  "streamed",
  "followed",
  "large numbers and the lowest thresholds",
];

/** The seeds that a release must pass. Add each seed that fails in the scheduled workflow. */
const FIXED_SEEDS = [
  20_817_004, // exhaustive searches of over a million moves
  20_817_006, // a gap in a log whose first event has no node
  20_817_034, // an event without a node after a gap
  20_817_045, // late lines together with references between logs
  20_817_000,
];

/** The same for the round-trip tests. */
const FIXED_ROUND_TRIP_SEEDS = [20_817_001];

describe("the verdict on a run does not depend on how it is checked", () => {
  test("on one spec", async () => {
    const { checkSpec, counts, exceptions } = createSuite();
    const selects = (relation: string): boolean => QUICK_RELATIONS.includes(relation);
    const size = runsSlowTests ? 100 : 40;
    expect((await checkSpec({ seed: 7, runs: size, sampleSize: 1, selects, logs: size })).join("\n\n")).toBe(
      "",
    );
    const covered = [
      ...QUICK_RELATIONS,
      ...(runsSlowTests ? ALL_FEATURES : []),
      "conforms",
      "diverges",
      "inconclusive",
    ];
    expect(covered.filter((key) => !counts.has(key))).toEqual([]);
    expect(exceptions.describe("frequent")).toEqual([]);
  });

  describe("on many specs", { tags: "nightly" }, () => {
    const RUNS_PER_SPEC = 500;
    const { checkSpec, counts, exceptions } = createSuite();
    const firstSeed = readIntegerEnv("METAMORPHIC_SEED") ?? readIntegerEnv("TEST_SEED");
    const runs = readIntegerEnv("METAMORPHIC_RUNS");
    const isFixed = firstSeed === undefined && runs === undefined;
    const length = isFixed ? FIXED_SEEDS.length : Math.ceil((runs ?? 5000) / RUNS_PER_SPEC);
    const chosenSeeds = Array.from({ length }, (_, index) => (firstSeed ?? TEST_SEED) + index);

    test.each(isFixed ? FIXED_SEEDS : chosenSeeds)(
      "seed %i",
      async (seed) => {
        expect((await checkSpec({ seed, runs: RUNS_PER_SPEC, sampleSize: 4 })).join("\n\n")).toBe("");
      },
      // Most seeds take two minutes. With unbounded silent steps, the exhaustive searches can take much longer.
      1_800_000,
    );

    test("the relations seldom need their exceptions", async ({ annotate }) => {
      await annotate(exceptions.describe("all").join("\n"));
      expect(exceptions.describe("frequent")).toEqual([]);
    });

    test.skipIf(length < 25)(
      "every relation, and every pair of features, is exercised",
      async ({ annotate }) => {
        await annotate([...counts].map(([key, count]) => `${key}: ${count}`).join("\n"));
        const names = Object.keys(FEATURES);
        const required = [
          ...Object.keys(RELATIONS),
          ...pairsOf(names),
          ...names.flatMap((name) => [
            `${name}: diverges`,
            `${name}: ${name === "gap" ? "inconclusive" : "conforms"}`,
          ]),
        ];
        expect(required.filter((key) => (counts.get(key) ?? 0) < 5)).toEqual([]);
      },
    );
  });
});

describe("logs are read back as they were written", { tags: "nightly" }, () => {
  const LOGS_PER_SPEC = 2000;
  const firstSeed = readIntegerEnv("METAMORPHIC_SEED") ?? readIntegerEnv("TEST_SEED");
  const logs = readIntegerEnv("METAMORPHIC_LOGS");
  const length = Math.ceil((logs ?? 10_000) / LOGS_PER_SPEC);
  const chosenSeeds = Array.from({ length }, (_, index) => (firstSeed ?? TEST_SEED) + index);

  test.each(firstSeed === undefined && logs === undefined ? FIXED_ROUND_TRIP_SEEDS : chosenSeeds)(
    "seed %i",
    async (seed) => {
      const options = { seed, runs: 100, sampleSize: 0, selects: () => false, logs: LOGS_PER_SPEC / 2 };
      expect((await createSuite().checkSpec(options)).join("\n\n")).toBe("");
    },
    600_000,
  );
});
