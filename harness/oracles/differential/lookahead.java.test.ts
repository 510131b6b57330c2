import { describe, expect, test } from "vitest";
import type { TraceReport } from "../../check/checkReport.ts";
import { checkRuns, type Options } from "../../check/fixtures/runs.ts";
import { generateExpressionLog, generateExpressionSpec } from "./fixtures/expressionSpec.ts";
import { createRandom } from "./fixtures/random.ts";
import { readIntegerEnv, scaledCount, TEST_SEED } from "./fixtures/seeds.ts";

const SETTINGS: readonly Options[] = [
  {},
  { cfg: "INVARIANT Small" },
  { declarations: { silent: ["Change0"], maxSilent: 1 } },
  {},
  // The lookahead must then allow any number of silent steps.
  { declarations: { silent: ["Change0"] } },
];

const isRefutedEarly = (report: TraceReport | undefined): boolean =>
  report?.verdict === "diverges" && report.search?.reductions.includes("projection") === true;

/** Returns the mean number of matched events, and the share of the runs that the lookahead has refuted. */
const compare = async (seed: number, count: number, budgets: Options = {}) => {
  const random = createRandom(seed);
  const settings = SETTINGS[seed % SETTINGS.length];
  const options = { module: generateExpressionSpec(random, seed % 2 === 1), ...settings };
  const isSilent = settings?.declarations !== undefined;
  const runs = Object.fromEntries(
    Array.from({ length: count }, (_, index) => [
      `run ${index}`,
      !isSilent && index % 5 === 0
        ? [generateExpressionLog(random, 1), generateExpressionLog(random, 1)]
        : [generateExpressionLog(random, isSilent ? 1 : random.between(2, 4))],
    ]),
  );
  const forced = await checkRuns(runs, { ...options, ...budgets, lookaheadMoves: 1 });
  // The default bound lets the states explode, so the reference has a lower one, and gives only lower bounds.
  const isUnbounded = isSilent && settings.declarations.maxSilent === undefined;
  const bounded = isUnbounded && { declarations: { silent: ["Change0"], maxSilent: 2 } };
  const exhaustive = await checkRuns(runs, { ...options, ...bounded, search: "exhaustive" });
  const names = Object.keys(runs);
  const disagreements = names.filter((name) => {
    const [actual, expected] = [forced[name], exhaustive[name]];
    if (actual === undefined || expected === undefined || expected.verdict === "inconclusive") return true;
    if (isUnbounded) return actual.verdict === "diverges" && actual.matched < expected.matched;
    const mayMatchFewer = actual.search?.reductions.includes("read-only") === true;
    return actual.verdict !== expected.verdict || (actual.matched !== expected.matched && !mayMatchFewer);
  });
  const describeRun = (name: string): string =>
    JSON.stringify([
      runs[name],
      ...[forced[name], exhaustive[name]].map((r) => [r?.verdict, r?.matched, r?.reason]),
    ]);
  expect(disagreements.map(describeRun), options.module).toEqual([]);
  expect(names.filter((name) => isRefutedEarly(exhaustive[name]))).toEqual([]);
  return {
    matched: names.reduce((sum, name) => sum + (forced[name]?.matched ?? 0), 0) / count,
    refuted: names.filter((name) => isRefutedEarly(forced[name])).length / count,
  };
};

describe("with the lookahead before each move, the search finds the longest path of the exhaustive search", () => {
  test("on one spec", async () => {
    const { matched, refuted } = await compare(3, 60);
    expect(matched).toBeGreaterThan(1.5);
    expect(refuted).toBeGreaterThan(0.3);
  });

  test.for([3, 5, 6, 9])("with reduced budgets, on the spec of seed %i", { tags: "slow" }, async (seed) => {
    const usual = await compare(seed, 60);
    const reduced = await compare(seed, 60, { sweepWork: 1 });
    expect(reduced.refuted).toBeGreaterThan(0.3);
    expect(reduced.refuted).toBeLessThan(usual.refuted);
  });

  const first = readIntegerEnv("DIFFERENTIAL_SEED") ?? TEST_SEED;
  const seeds = Array.from(
    { length: readIntegerEnv("LOOKAHEAD_SPECS") ?? scaledCount(50) },
    (_, index) => first + index,
  );
  test.for(seeds)("on the spec of seed %i", { tags: "nightly", timeout: 300_000 }, async (seed) => {
    expect((await compare(seed, 200)).refuted).toBeGreaterThan(0);
  });
});
