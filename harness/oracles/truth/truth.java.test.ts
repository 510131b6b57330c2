import { expect, test } from "vitest";
import { readIntegerEnv, TEST_SEED } from "../differential/fixtures/seeds.ts";
import { runTruth } from "./fixtures/runTruth.ts";

const seed = readIntegerEnv("TRUTH_SEED") ?? TEST_SEED;

test(`long (seed ${seed})`, { tags: "nightly", timeout: 7_200_000 }, async () => {
  const runs = readIntegerEnv("TRUTH_RUNS") ?? 20_000;
  const { summary, failures } = await runTruth({ seed, runs, size: 60, liveChecks: 0, only: readIntegerEnv("TRUTH_CHECK") });
  console.log(summary);
  expect(failures.length).toBe(0);
});
