// @module-tag nightly
import { expect, test } from "vitest";
import type { TraceReport } from "../../check/checkReport.ts";
import { checkRuns, type Log } from "../../check/fixtures/runs.ts";
import { BASIC_PROBES, MERGING_SPEC, PROBES, randomValue } from "./fixtures/mergingSpec.ts";
import { createRandom, type Random } from "./fixtures/random.ts";
import { readIntegerEnv, TEST_SEED } from "./fixtures/seeds.ts";

const SEED = readIntegerEnv("DIFFERENTIAL_SEED") ?? TEST_SEED;
const HISTORIES_PER_PROBE = 12;

/** Returns a short history with one or two operations of the given action among basic ones. */
const randomHistory = (probe: string, random: Random): Log => {
  const basic = Array.from({ length: random.between(1, 3) }, () => random.pick(Object.keys(BASIC_PROBES)));
  return random.shuffled([...basic, probe, ...(random.chance(0.2) ? [probe] : [])]).map((action, index) => ({
    action,
    args: { v: randomValue(random), w: randomValue(random) },
    ...PROBES[action]?.logs?.(random),
    began: 2 * index,
    ...(random.chance(0.85) && { ended: 2 * index + random.between(1, 6) }),
  }));
};

const isMerged = (report: TraceReport | undefined): boolean =>
  report?.search?.reductions.includes("value-merging") === true;

test(`value merging refutes only what the exhaustive search refutes (DIFFERENTIAL_SEED=${SEED})`, async () => {
  const random = createRandom(SEED);
  const runs = Object.fromEntries(
    Object.keys(PROBES).flatMap((probe) =>
      Array.from({ length: HISTORIES_PER_PROBE }, (_, index) => [
        `${probe} ${index}`,
        [randomHistory(probe, random)],
      ]),
    ),
  );
  // Without a first pass, every history is merged before it is searched, even if it has a witness.
  const merged = await checkRuns(runs, { ...MERGING_SPEC, firstPassBudget: 0 });
  const exhaustive = await checkRuns(runs, { ...MERGING_SPEC, firstPassBudget: 0, search: "exhaustive" });
  const names = Object.keys(runs);
  const disagreements = names.filter((name) => merged[name]?.verdict !== exhaustive[name]?.verdict);
  expect(disagreements.map((name) => `${name}: ${JSON.stringify(runs[name])}`)).toEqual([]);
  expect(names.filter((name) => exhaustive[name]?.verdict === "inconclusive")).toEqual([]);
  expect(names.filter((name) => isMerged(exhaustive[name]))).toEqual([]);
  expect(names.filter((name) => isMerged(merged[name])).length / names.length).toBeGreaterThan(0.1);
  expect(names.filter((name) => merged[name]?.verdict === "conforms").length / names.length).toBeGreaterThan(
    0.3,
  );
}, 300_000);
