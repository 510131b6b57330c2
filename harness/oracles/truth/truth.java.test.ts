import { expect, test } from "vitest";
import { runsSlowTests } from "../../../traces/fixtures/nightly.ts";
import { readIntegerEnv, scaledCount, TEST_SEED } from "../differential/fixtures/seeds.ts";
import { OCCASIONS } from "./fixtures/calendar.ts";
import { FORMATS } from "./fixtures/formats.ts";
import { DISTURBANCES } from "./fixtures/generateBatch.ts";
import { runTruth, type Options } from "./fixtures/runTruth.ts";
import { SCHEMES } from "./fixtures/schemes.ts";
import { shareOf } from "./fixtures/summary.ts";
import { SYSTEMS } from "./fixtures/systems.ts";
import { DECLARATIONS, INVENTED } from "./fixtures/setup.ts";

const QUICK_FEATURES = [
  ...DISTURBANCES,
  ...Object.keys(SCHEMES),
  ...OCCASIONS,
  ...["patterns", "fromLog", "fromRun", "fromHistory", "whole", "streamed", "followed", "sharded"],
  ...["one process", "collector", "merged", "directories", "Docker", "CRI", INVENTED, "no detectors"],
  ...DECLARATIONS.map((name) => `without ${name}`),
];

const ALL_FEATURES = [...QUICK_FEATURES, ...Object.keys({ ...FORMATS, ...SYSTEMS }), "followed files"];

/** Most runs are disturbed or have an incomplete config file, so a doubt is often the right answer. */
const MIN_DEFINITE_SHARE = 0.3;

const QUICK_RUNS = 90;

const expectTruth = async (options: Options, features: readonly string[]): Promise<void> => {
  const { tallies, streamed, failures, summary } = await runTruth(options);
  // The shares of doubts and refusals are of interest after a pass too.
  console.log(summary);
  expect(failures.length, "kinds of failure, which the summary lists").toBe(0);
  if (options.runs >= QUICK_RUNS && options.only === undefined)
    expect(shareOf(tallies, "conforms", "diverges")).toBeGreaterThan(MIN_DEFINITE_SHARE);
  if (features.length === 0) return;
  const seen = new Set(tallies.flatMap((tally) => tally.features));
  expect(features.filter((feature) => !seen.has(feature))).toEqual([]);
  expect(streamed).toBeGreaterThan(0);
};

// So few runs include every feature only with some seeds.
test("quick: logs get the verdicts of the executions that wrote them", () =>
  expectTruth(
    { seed: 57, runs: runsSlowTests ? 175 : QUICK_RUNS, size: 12, liveChecks: 0 },
    runsSlowTests ? QUICK_FEATURES : [],
  ));

const seed = readIntegerEnv("TRUTH_SEED") ?? TEST_SEED;
const runs = readIntegerEnv("TRUTH_RUNS") ?? scaledCount(20_000);
const only = process.env["TRUTH_CHECK"]?.split(",").map(Number);
if (only?.some((index) => !Number.isInteger(index) || index < 1))
  throw new Error("TRUTH_CHECK must list the numbers of checks, as in 7,29");

test(`long: so do ${runs} more (seed ${seed})`, { tags: "nightly", timeout: 7_200_000 }, () =>
  expectTruth(
    { seed, runs, size: 30, liveChecks: Math.ceil(runs / 7000), only },
    runs >= 10_000 && only === undefined ? ALL_FEATURES : [],
  ),
);
