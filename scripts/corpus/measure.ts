import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { compileFunction } from "node:vm";
import { build, type BuildOptions, type Plugin } from "esbuild";
import { packageFile, packageRoot } from "../../harness/common/files.ts";
import type { Corpus } from "../../impl/systems/servers/corpus.ts";
import { listScenarios } from "../../impl/systems/repository.ts";
import { instrument, PROBES } from "./instrument.ts";
import type * as measuredRuns from "./measuredRuns.ts";
import { missingOutcomes, Probes, type Site, SLOTS } from "./probes.ts";

/** A node runs what these modules import. */
const NODE_ENTRY_POINTS = ["impl/broker/openBroker.ts", "impl/cluster/tcp/server.ts"];

/** Only real processes run this file, and the simulator replaces it. */
const REAL_PLATFORM = "impl/cluster/tcp/platform.ts";

/** The code of the default job's recorded runs, with probes. */
export interface Measurable {
  readonly runs: typeof measuredRuns;
  readonly sites: readonly Site[];
  readonly probes: Probes;
  /** The outcomes that loading the modules has reached. */
  readonly atLoad: readonly number[];
}

const options = (): BuildOptions & { write: false } => ({
  absWorkingDir: packageRoot(),
  bundle: true,
  write: false,
  format: "cjs",
  define: { "import.meta.url": JSON.stringify(import.meta.url) },
  platform: "node",
  packages: "external",
  outdir: "unused",
});

export const buildMeasurable = async (): Promise<Measurable> => {
  const { metafile } = await build({ ...options(), entryPoints: NODE_ENTRY_POINTS, metafile: true });
  const nodeFiles = Object.keys(metafile.inputs).filter((file) => file !== REAL_PLATFORM);
  const sites: Site[] = [];
  const instrumented = new Map(
    nodeFiles
      .sort()
      .map((file) => [packageFile(file), instrument(file, readFileSync(packageFile(file), "utf8"), sites)]),
  );
  const entryPoints = ["scripts/corpus/measuredRuns.ts"];
  const plugin: Plugin = {
    name: "probes",
    setup: (builder) =>
      builder.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const contents = instrumented.get(path);
        return contents === undefined ? undefined : { contents, loader: "js" };
      }),
  };
  const { outputFiles } = await build({ ...options(), entryPoints, plugins: [plugin] });
  const probes = new Probes(sites.length);
  const module = { exports: {} as typeof measuredRuns };
  const load = compileFunction(outputFiles[0]?.text ?? "", ["module", "require", PROBES]) as (
    ...args: unknown[]
  ) => void;
  load(module, createRequire(import.meta.url), probes);
  return { runs: module.exports, sites, probes, atLoad: probes.take() };
};

/** Runs what the default job records besides the corpus, and returns the outcomes that this reaches. */
export const measureFixedRuns = async ({ runs, probes }: Measurable): Promise<readonly number[]> => {
  const sources = (core: string) =>
    listScenarios("impl", core, "scenarios").map((file) => ({ file, text: readFileSync(file, "utf8") }));
  for (const source of sources("election")) runs.runScenario(source, {});
  for (const source of sources("broker")) runs.runBrokerScenario(source, {});
  await runs.simulateFullSize(1, runs.JOB_SIZE);
  return probes.take();
};

/** Returns what the recorded runs of the default job never reach in the code of a node, sorted. */
export const findUnreached = async (code: Measurable, corpus: Corpus): Promise<readonly string[]> => {
  const { runs, sites, probes } = code;
  for (const seed of [...corpus.validated, ...corpus.monitored])
    await runs.simulateServers(runs.drawDimensions(seed));
  const reached = new Set([...code.atLoad, ...probes.take(), ...(await measureFixedRuns(code))]);
  return listMissing(sites, reached).toSorted();
};

export const listMissing = (sites: readonly Site[], reached: ReadonlySet<number>): readonly string[] =>
  sites.flatMap((site, index) => {
    const outcomes = Array.from({ length: SLOTS }, (_, outcome) => reached.has(index * SLOTS + outcome));
    return missingOutcomes(site, outcomes).map((name) => `${site.name} -> ${name}`);
  });
