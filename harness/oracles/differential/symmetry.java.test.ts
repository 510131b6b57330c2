import { expect, test } from "vitest";
import { isNightly } from "../../../traces/fixtures/nightly.ts";
import type { TraceReport } from "../../check/checkReport.ts";
import { checkRuns, type Log, type Options, type Runs } from "../../check/fixtures/runs.ts";
import { createRandom, type Random } from "./fixtures/random.ts";
import { readIntegerEnv, TEST_SEED } from "./fixtures/seeds.ts";
import { COMPONENTS, generateSymmetricSpec, TEMPORAL_PROPERTY } from "./fixtures/symmetricSpec.ts";

const SEED = readIntegerEnv("DIFFERENTIAL_SEED") ?? TEST_SEED;
const NIGHTLY = { tags: "nightly", timeout: 600_000 };
const ALL = Object.keys(COMPONENTS);
const SYMMETRIC = ALL.filter((name) => COMPONENTS[name]?.isSymmetric);

const usesSymmetry = (report: TraceReport | undefined): boolean =>
  report?.search?.reductions.includes("symmetry") === true;

interface Variant {
  readonly runsPerComponent: number;
  readonly options?: Options;
  readonly property?: string;
  readonly toLogs?: (log: Log, random: Random) => readonly Log[];
}

/** Expects the verdicts of the exhaustive search, and returns the components whose runs have used the reduction. */
const compare = async (
  names: readonly string[],
  random: Random,
  variant: Variant,
): Promise<ReadonlySet<string>> => {
  const { runsPerComponent, property, toLogs = (log) => [log] } = variant;
  const spec = generateSymmetricSpec(
    names.flatMap((name) => COMPONENTS[name] ?? []),
    random,
    property,
  );
  const runs: Runs = Object.fromEntries(
    names.flatMap((name, number) =>
      Array.from({ length: runsPerComponent }, (_, index) => [
        `${name}: ${index}`,
        toLogs(spec.randomLog(number), random),
      ]),
    ),
  );
  const options = { ...spec.options, symmetryNodes: 1, ...variant.options };
  const reduced = await checkRuns(runs, options);
  const exhaustive = await checkRuns(runs, { ...options, search: "exhaustive" });
  const runsWith = (isListed: (name: string) => boolean): readonly string[] =>
    Object.keys(runs).filter(isListed);
  const differs = (name: string): boolean =>
    exhaustive[name]?.cause !== "silent-bound" &&
    (reduced[name]?.verdict !== exhaustive[name]?.verdict ||
      (variant.toLogs === undefined && reduced[name]?.matched !== exhaustive[name]?.matched));
  expect(
    runsWith(differs).map((name) => `${name} ${reduced[name]?.verdict} ${JSON.stringify(runs[name])}`),
  ).toEqual([]);
  expect(runsWith((name) => usesSymmetry(exhaustive[name]))).toEqual([]);
  const causes = Object.values(exhaustive).flatMap(({ verdict, cause, reason }) =>
    verdict === "inconclusive" && cause !== "silent-bound" ? [reason] : [],
  );
  expect(causes).toEqual([]);
  return new Set(runsWith((name) => usesSymmetry(reduced[name])).map((name) => name.replace(/: \d+$/, "")));
};

test(`only interchangeable names are permuted (DIFFERENTIAL_SEED=${SEED})`, async () => {
  // Some members of these components remain interchangeable.
  const reducible = [...(isNightly ? SYMMETRIC : ["a function"]), "a literal", "a late argument"];
  const names = isNightly ? ALL : [...reducible, "ToString", "a sequence"];
  const reduced = await compare(names, createRandom(SEED), { runsPerComponent: isNightly ? 30 : 8 });
  expect(reducible.filter((name) => !reduced.has(name))).toEqual([]);
}, 300_000);

test.for([1, 2, 3])(
  "random components keep their verdicts with symmetryNodes %i",
  NIGHTLY,
  async (stream) => {
    const random = createRandom(SEED, stream);
    await compare(random.shuffled(ALL).slice(0, 9), random, {
      runsPerComponent: 30,
      options: { symmetryNodes: stream },
    });
  },
);

test("histories keep their verdicts", NIGHTLY, async () => {
  const toLogs = (log: Log, random: Random): readonly Log[] => [
    log.map((line, index) => ({
      ...line,
      began: 2 * index,
      ...(random.chance(0.8) && { ended: 2 * index + random.between(1, 4) }),
    })),
  ];
  const names = [...SYMMETRIC, "a subset", "an invariant", "a late argument"];
  await compare(names, createRandom(SEED, 4), {
    runsPerComponent: 30,
    toLogs,
    options: { firstPassBudget: 1 },
  });
});

test.for([{}, { maxSilent: 1 }])("silent steps keep the verdicts with %o", NIGHTLY, async (bound) => {
  const options = { declarations: { silent: ["Mark0"], ...bound }, symmetryNodes: 4 };
  const reduced = await compare(["a function"], createRandom(SEED, 5), { runsPerComponent: 100, options });
  expect([...reduced]).toEqual(["a function"]);
});

test("a temporal property turns the reduction off", NIGHTLY, async () => {
  const variant = { runsPerComponent: 30, property: TEMPORAL_PROPERTY };
  expect([...(await compare(["a function"], createRandom(SEED, 6), variant))]).toEqual([]);
});

test("a name that only a later segment mentions is not permuted", NIGHTLY, async () => {
  await compare(["a late argument", "a function"], createRandom(SEED, 7), {
    runsPerComponent: 20,
    options: { segmentEvents: 2 },
  });
});
