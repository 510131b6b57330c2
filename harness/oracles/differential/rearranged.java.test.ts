import path from "node:path";
import { describe, expect, test } from "vitest";
import { withTempDir } from "../../check/fixtures/validate.ts";
import { openGraph } from "../../replay/graph/graph.ts";
import { compareSpec, loadGeneratedSpec, type Rewrite } from "./fixtures/compare.ts";
import { generateSpec, MODULE_NAME, type GeneratedSpec } from "./fixtures/generateSpec.ts";
import { createRandom } from "./fixtures/random.ts";
import { rearrange, REWRITES } from "./fixtures/rearrange.ts";
import { readIntegerEnv, TEST_SEED } from "./fixtures/seeds.ts";

const MODULE = `${MODULE_NAME}.tla`;

const rearranged = (spec: GeneratedSpec, keepsTransitions = false) =>
  rearrange(spec.files[MODULE] ?? "", spec, createRandom(spec.seed, 1), keepsTransitions);

const rewrite: Rewrite = (spec) => ({ [MODULE]: rearranged(spec).module });

const expectSameVerdicts = async (seed: number, runs: number, isCached: boolean): Promise<void> => {
  const compared = await compareSpec({ seed, runs, explainedRuns: isCached ? 0 : 4, isCached, rewrite });
  const failures = compared.runs
    .filter(({ disagreements }) => disagreements.length > 0)
    .map(({ run: { files, expected }, settings, disagreements }) => ({
      files,
      settings,
      expected,
      disagreements,
    }));
  expect(failures.slice(0, 3), rearranged(compared.spec).module).toEqual([]);
  expect(new Set(compared.runs.map(({ run }) => run.expected.verdict)).size).toBe(2);
};

/** The evidence for `mustReach` is a divergence from the spec that avoids the action. */
const expectSameEvidence = async (seed: number): Promise<void> => {
  const spec = generateSpec(seed);
  const { name } = createRandom(seed, 2).pick(spec.actions);
  const verdictsWith = async (change: { readonly rewrite?: Rewrite }) => {
    const options = { seed, runs: 60, explainedRuns: 0, isCached: false, avoids: name };
    const { runs } = await compareSpec({ ...options, ...change });
    return runs.map(({ reports }) => reports.get("default")?.verdict);
  };
  expect(await verdictsWith({ rewrite }), `${name} in ${rearranged(spec).module}`).toEqual(
    await verdictsWith({}),
  );
};

const sizeOfGraph = (seed: number, isCached: boolean, change?: Rewrite) =>
  withTempDir(async (directory) => {
    const { loaded, session } = await loadGeneratedSpec(seed, directory, isCached, change);
    const graph = await openGraph(loaded, { ...session, runDir: path.join(directory, "graph") }, {});
    if (!graph.ok) throw new Error(JSON.stringify(graph.problems));
    const { states, edges } = graph.value.graph;
    return { states, edges };
  });

const expectSameGraph = async (seed: number, isCached: boolean): Promise<void> => {
  const original = await sizeOfGraph(seed, isCached);
  expect(original.edges).toBeGreaterThan(0);
  const { module } = rearranged(generateSpec(seed), true);
  expect(await sizeOfGraph(seed, isCached, () => ({ [MODULE]: module })), module).toEqual(original);
};

describe("a spec that is rewritten without changing its meaning", () => {
  const QUICK_SEED = 5260;

  test("keeps its verdicts", () => expectSameVerdicts(QUICK_SEED, 40, true));

  const first = readIntegerEnv("DIFFERENTIAL_SEED") ?? TEST_SEED;
  const length = Math.ceil((readIntegerEnv("DIFFERENTIAL_RUNS") ?? 3000) / 100);
  const seeds = Array.from({ length }, (_, index) => first + index);

  describe("with many seeds", { tags: "nightly" }, () => {
    test.each(seeds)("keeps its verdicts (seed %i)", (seed) => expectSameVerdicts(seed, 100, false), 300_000);

    test.each(seeds)("keeps its number of transitions (seed %i)", (seed) => expectSameGraph(seed, false));

    test.each(seeds.slice(0, 10))("keeps its evidence for an action (seed %i)", expectSameEvidence, 300_000);

    test.skipIf(length < 20)("has had every rewrite", () => {
      const used = new Set(seeds.flatMap((seed) => rearranged(generateSpec(seed)).rewrites));
      expect(REWRITES.filter((name) => !used.has(name))).toEqual([]);
    });
  });
});
