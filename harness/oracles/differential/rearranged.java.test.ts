import path from "node:path";
import { describe, expect, test } from "vitest";
import { withTempDir } from "../../check/fixtures/validate.ts";
import { createOperatorContext } from "../../check/mutate/generateMutants.ts";
import { openGraph } from "../../replay/graph/graph.ts";
import { withActionNames, type ActionNames } from "../../spec/actions/actionNames.ts";
import { planCoverage } from "../../spec/actions/coveragePlan.ts";
import { actionsOfSpec, specNames } from "../../spec/types/specNames.ts";
import { compareSpec, loadGeneratedSpec, type Rewrite } from "./fixtures/compare.ts";
import { generateSpec, MODULE_NAME, type GeneratedSpec } from "./fixtures/generateSpec.ts";
import { createRandom } from "./fixtures/random.ts";
import { NEXT_FORMS, rearrange, REWRITES, type NextForm } from "./fixtures/rearrange.ts";
import { readIntegerEnv, scaledCount, TEST_SEED } from "./fixtures/seeds.ts";

const MODULE = `${MODULE_NAME}.tla`;

const rearranged = (spec: GeneratedSpec, form?: NextForm) =>
  rearrange(spec.files[MODULE] ?? "", spec, createRandom(spec.seed, 1), form);

const namingOf = (seed: number): ActionNames => createRandom(seed, 3).pick(["inner", "outer"]);

const rewrite: Rewrite = (spec) => ({ [MODULE]: rearranged(spec).module });

const expectSameVerdicts = async (seed: number, runs: number, isCached: boolean): Promise<void> => {
  const options = { seed, runs, explainedRuns: isCached ? 0 : 4, isCached };
  const compared = await compareSpec({ ...options, rewrite, actionNames: namingOf(seed) });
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
    const options = {
      seed,
      runs: 60,
      explainedRuns: 0,
      isCached: false,
      avoids: name,
      actionNames: namingOf(seed),
    };
    const { runs } = await compareSpec({ ...options, ...change });
    return runs.map(({ reports }) => reports.get("default")?.verdict);
  };
  expect(await verdictsWith({ rewrite }), `${name} in ${rearranged(spec).module}`).toEqual(
    await verdictsWith({}),
  );
};

/** Returns the size of the graph, and the names of the actions wherever they are listed. */
const describeActions = (seed: number, form?: NextForm) =>
  withTempDir(async (directory) => {
    const change = form && ((spec: GeneratedSpec) => ({ [MODULE]: rearranged(spec, form).module }));
    const { loaded, session } = await loadGeneratedSpec(seed, directory, false, change);
    const spec = withActionNames(loaded, namingOf(seed));
    const opened = await openGraph(spec, { ...session, runDir: path.join(directory, "graph") }, {});
    if (!opened.ok) throw new Error(JSON.stringify(opened.problems));
    const { graph } = opened.value;
    const names = new Set(graph.labels.map(({ action }) => action));
    const counted = new Set(planCoverage(spec).actions.map(({ name }) => name));
    expect(counted).toEqual(new Set(actionsOfSpec(spec).keys()));
    expect(counted).toEqual(new Set(createOperatorContext([], spec).actions.keys()));
    expect([...names].filter((name) => !counted.has(name))).toEqual([]);
    // An anonymous action is named after its place.
    const isNamed = (name: string): boolean => !name.includes("@");
    return {
      size: { states: graph.states, edges: graph.edges },
      names: [names, counted, specNames(spec).actions.keys()].map((list) =>
        [...list].filter(isNamed).toSorted(),
      ),
    };
  });

const expectSameActions = async (seed: number): Promise<void> => {
  const form = createRandom(seed, 4).pick(NEXT_FORMS.filter((other) => other !== "keep Next"));
  const { size } = await describeActions(seed);
  expect(size.edges).toBeGreaterThan(0);
  const plain = await describeActions(seed, "keep Next");
  const { module } = rearranged(generateSpec(seed), form);
  expect(plain.size, module).toEqual(size);
  const changed = await describeActions(seed, form);
  expect(changed.size, module).toEqual(size);
  // In a formula without a named relation, `Leave == guard /\ Close` counts as a wrapper. Stored graphs depend on that.
  if (form !== "inline Next") expect(changed.names, module).toEqual(plain.names);
};

describe("a spec that is rewritten without changing its meaning", () => {
  // This spec has outer names, an extended relation, and actions that are only UNCHANGED.
  const QUICK_SEED = 5275;

  test("keeps its verdicts", () => expectSameVerdicts(QUICK_SEED, 40, true));

  const first = readIntegerEnv("DIFFERENTIAL_SEED") ?? TEST_SEED;
  const length = Math.ceil((readIntegerEnv("DIFFERENTIAL_RUNS") ?? scaledCount(3000)) / 100);
  const seeds = Array.from({ length }, (_, index) => first + index);

  describe("with many seeds", { tags: "nightly" }, () => {
    test.each(seeds)("keeps its verdicts (seed %i)", (seed) => expectSameVerdicts(seed, 100, false), 300_000);

    test.each(seeds)("keeps its transitions and their names (seed %i)", expectSameActions);

    test.each(seeds.slice(0, 10))("keeps its evidence for an action (seed %i)", expectSameEvidence, 300_000);

    test.skipIf(length < 20)("has had every rewrite", () => {
      const used = new Set(seeds.flatMap((seed) => rearranged(generateSpec(seed)).rewrites));
      expect(REWRITES.filter((name) => !used.has(name))).toEqual([]);
    });
  });
});
