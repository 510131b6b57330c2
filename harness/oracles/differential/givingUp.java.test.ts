import { describe, expect, test } from "vitest";
import type { TraceReport } from "../../check/checkReport.ts";
import { checkRuns, type Options } from "../../check/fixtures/runs.ts";
import { withTempDir } from "../../check/fixtures/validate.ts";
import { CLOCK_SPEC, generateClockRun, longestMatch, type ClockSettings } from "./fixtures/clockSpec.ts";
import { compareSpec, writeFiles, type Rewrite } from "./fixtures/compare.ts";
import { MODULE_NAME } from "./fixtures/generateSpec.ts";
import {
  OBSTACLE_FILES,
  OBSTACLES,
  SHARED_MODULE,
  withObstacle,
  type Obstacle,
} from "./fixtures/obstacles.ts";
import { createRandom, itemAt } from "./fixtures/random.ts";
import { readIntegerEnv, TEST_SEED } from "./fixtures/seeds.ts";

const SEED = readIntegerEnv("DIFFERENTIAL_SEED") ?? TEST_SEED;

interface Comparison {
  readonly label: string;
  readonly expected: string;
  readonly report: TraceReport;
}

/** A run may become inconclusive, but both verdicts must still occur. */
const expectNoOpposite = (comparisons: readonly Comparison[], { isImpure }: Obstacle): void => {
  const decided = comparisons.filter(({ report }) => report.verdict !== "inconclusive");
  const wrong = decided.filter(({ report, expected }) => report.verdict !== expected);
  expect(wrong.map(({ label, report }) => `${report.verdict}: ${label}`)).toEqual([]);
  expect(new Set(decided.map(({ expected }) => expected))).toEqual(
    new Set(isImpure ? ["conforms"] : ["conforms", "diverges"]),
  );
};

const compareClockRuns = (
  obstacle: Obstacle,
  settings: ClockSettings,
  { seed, count, ...options }: Options & { readonly seed: number; readonly count: number },
): Promise<readonly Comparison[]> =>
  withTempDir(async (library) => {
    writeFiles(library, OBSTACLE_FILES);
    const runs = Array.from({ length: count }, (_, index) =>
      generateClockRun(createRandom(seed, index), settings),
    );
    const cfg = settings.invariant === undefined ? "" : `INVARIANT ${settings.invariant}`;
    const reports = await checkRuns(Object.fromEntries(runs.entries()), {
      ...options,
      ...withObstacle({ module: CLOCK_SPEC, cfg }, obstacle),
      libraries: [library],
      declarations: { silent: settings.silent },
    });
    return runs.map((logs, index) => ({
      label: JSON.stringify({ seed, settings, options, logs }),
      expected: longestMatch(logs, settings) === logs.flat().length ? "conforms" : "diverges",
      report: itemAt(Object.values(reports), index),
    }));
  });

const CLOCK_VARIANTS: readonly (readonly [ClockSettings, Options])[] = [
  [{ silent: ["Tick"] }, {}],
  [
    { silent: ["Tick", "Expire"], invariant: "Paced" },
    { lookaheadMoves: 1, firstPassBudget: 1 },
  ],
  [{ silent: ["Wait"], invariant: "Unlucky" }, { segmentEvents: 1 }],
  [{ silent: ["Local"] }, { lookaheadMoves: 1 }],
];

describe("no verdict turns into its opposite if the analyses give up", () => {
  test("on a few runs with a silent clock", async () => {
    const settings: ClockSettings = { silent: ["Wait"], invariant: "Unlucky" };
    const options = { seed: 1, count: 20, lookaheadMoves: 1 };
    expectNoOpposite(await compareClockRuns(SHARED_MODULE, settings, options), SHARED_MODULE);
  });

  describe.each(OBSTACLES)(`on $name (DIFFERENTIAL_SEED=${SEED})`, { tags: "nightly" }, (obstacle) => {
    test("with silent clocks", async () => {
      const comparisons: Comparison[] = [];
      for (const [settings, options] of CLOCK_VARIANTS)
        comparisons.push(
          ...(await compareClockRuns(obstacle, settings, { ...options, seed: SEED, count: 100 })),
        );
      expectNoOpposite(comparisons, obstacle);
    });

    test("with a generated spec", async () => {
      const seed = SEED + OBSTACLES.indexOf(obstacle);
      const rewrite: Rewrite = ({ files }) => {
        const [tla, config] = [`${MODULE_NAME}.tla`, `${MODULE_NAME}.cfg`];
        const { module, cfg } = withObstacle(
          { module: files[tla] ?? "", cfg: files[config] ?? "" },
          obstacle,
        );
        return { ...OBSTACLE_FILES, [tla]: module, [config]: cfg };
      };
      const { runs } = await compareSpec({ seed, runs: 100, explainedRuns: 0, isCached: false, rewrite });
      const comparisons = runs.flatMap(({ run, settings, reports }) =>
        [...reports]
          .filter(([search]) => search !== "every order")
          .map(([search, report]) => ({
            label: JSON.stringify({ search, settings, files: run.files }),
            expected: run.expected.verdict,
            report,
          })),
      );
      expectNoOpposite(comparisons, obstacle);
    }, 300_000);
  });
});
