// @module-tag nightly
import { describe, expect, test } from "vitest";
import { checkRuns, loadTestSpec, type Options } from "../../check/fixtures/runs.ts";
import { createTestSession, withTempDir } from "../../check/fixtures/validate.ts";
import { Monitor } from "../../check/monitor/monitor.ts";
import { createCostMeter } from "../../check/decide/validationResult.ts";
import { withEvaluatorPool } from "../../evaluator/pool.ts";
import {
  CLOCK_SPEC,
  generateClockRun,
  longestMatch,
  type ClockEvent,
  type ClockSettings,
} from "./fixtures/clockSpec.ts";
import { createRandom, itemAt } from "./fixtures/random.ts";
import { readIntegerEnv, TEST_SEED } from "./fixtures/seeds.ts";

const SEED = readIntegerEnv("DIFFERENTIAL_SEED") ?? TEST_SEED;

const VARIANTS: Readonly<Record<string, Options>> = {
  default: {},
  "early projection": { lookaheadMoves: 1, firstPassBudget: 1, leapTicks: 3 },
  "short segments": { segmentEvents: 1 },
  "short segments with early projection": { segmentEvents: 1, lookaheadMoves: 1 },
  exhaustive: { search: "exhaustive" },
};

const optionsOf = ({ silent, invariant }: ClockSettings): Options => ({
  module: CLOCK_SPEC,
  cfg: invariant === undefined ? "" : `INVARIANT ${invariant}`,
  declarations: { silent },
});

const generateRuns = (settings: ClockSettings, count: number) =>
  Array.from({ length: count }, (_, index) => generateClockRun(createRandom(SEED, index), settings));

/** Compares the default bound on silent steps with a brute-force search that has no bound. */
const compare = async (settings: ClockSettings, count: number): Promise<void> => {
  const runs = generateRuns(settings, count);
  const longest = runs.map((logs) => longestMatch(logs, settings));
  for (const variant of Object.keys(VARIANTS)) {
    const reports = await checkRuns(Object.fromEntries(runs.entries()), {
      ...VARIANTS[variant],
      ...optionsOf(settings),
    });
    const results = Object.values(reports);
    for (const [index, { verdict, cause, matched }] of results.entries()) {
      const logs = itemAt(runs, index);
      const label = `seed ${SEED}, ${variant}: ${JSON.stringify(logs)}`;
      const conforms = longest[index] === logs.flat().length;
      // The readings limit a rising clock, so the search ends.
      const isLimited = !settings.silent.includes("Slip") && logs.flat().every(givesClock);
      if (verdict === "inconclusive" && !isLimited) expect(cause, label).toBe("silent-bound");
      else expect(verdict, label).toBe(conforms ? "conforms" : "diverges");
      if (verdict === "diverges" && logs.length === 1) expect(matched, label).toBe(longest[index]);
    }
    for (const verdict of variant === "default" ? ["conforms", "diverges"] : [])
      expect(results.filter((result) => result.verdict === verdict).length, variant).toBeGreaterThan(
        count / 50,
      );
  }
};

const givesClock = ({ action, before, state }: ClockEvent): boolean =>
  action !== "Reset" && (before?.["now"] ?? state?.["now"]) !== undefined;

/** The monitor may be unsure, but must otherwise stop at the same event. */
const compareMonitor = (settings: ClockSettings, count: number): Promise<void> =>
  withTempDir(async (directory) => {
    const spec = await loadTestSpec(directory, optionsOf(settings));
    const logs = generateRuns(settings, count).flatMap((run) => (run.length === 1 ? run : []));
    await withEvaluatorPool(
      { ...createTestSession(directory), meter: createCostMeter() },
      async (session) => {
        const monitor = new Monitor(spec, session);
        const work = logs.map((log) => ({
          run: monitor.start({ format: "tla-trace", version: 1, spec: "Own" }),
          events: log.map((event, index) => ({ line: index + 2, event: { ...event, seq: index + 1 } })),
        }));
        for (let index = 0; work.some(({ events }) => index < events.length); index += 1)
          await monitor.advance(
            work.map(({ run, events }) => ({ run, events: events.slice(index, index + 1) })),
          );
        const decided = work.filter(({ run }) => run.stop !== "unsure");
        for (const { run, events } of decided) {
          const log = events.map(({ event }) => event);
          const longest = longestMatch([log], settings);
          const expected = [longest, longest < log.length ? "rejected" : undefined];
          expect([run.matched, run.stop], JSON.stringify(log)).toEqual(expected);
        }
        expect(decided.length).toBeGreaterThan(work.length / 5);
      },
    );
  });

const SETTINGS: readonly ClockSettings[] = [
  { silent: ["Tick"] },
  { silent: ["Tick"], invariant: "Unlucky" },
  { silent: ["Tick"], invariant: "Paced" },
  { silent: ["Tick"], invariant: "Few" },
  { silent: ["Jump"], invariant: "Unlucky" },
  { silent: ["Age"] },
  { silent: ["Wait"] },
  { silent: ["Wait", "Expire"] },
  { silent: ["Tick", "Expire"], invariant: "Paced" },
  { silent: ["Tick", "Slip"] },
  { silent: ["Local"] },
];

describe("silent clocks agree with a brute-force search", () => {
  const count = readIntegerEnv("DIFFERENTIAL_RUNS") ?? 300;
  test.each(SETTINGS)("in the search: %j", (settings) => compare(settings, count));
  test.each(SETTINGS)("in the monitor: %j", (settings) => compareMonitor(settings, count));
});
