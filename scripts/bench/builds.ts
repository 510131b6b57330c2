import path from "node:path";
import { groupItems } from "../../harness/common/collections.ts";
import { packageFile } from "../../harness/common/files.ts";
import { runProgram } from "../../harness/tlc/program.ts";
import { compareCheckouts } from "./checkouts.ts";
import { openWatchSession, timeSaves } from "./latency.ts";
import { withProcessUsage } from "./processUsage.ts";
import { median, timeCommand, type Bench, type Benchmark } from "./runner.ts";

interface Sample {
  readonly task: string;
  readonly jar: string;
  readonly seconds: number;
}

/**
 * Compares this checkout with the one in BASELINE_CHECKOUT, or else the builds of TLC in TLC_JARS, which is a list of
 * paths like PATH. The builds take turns.
 */
export const buildsBenchmark: Benchmark<"runs" | "sessions"> = {
  sizes: { runs: 1, sessions: 3 },
  run: async (bench, { runs, sessions }) => {
    const baseline = process.env["BASELINE_CHECKOUT"];
    if (baseline !== undefined) return compareCheckouts(bench, baseline, runs);
    const jars = process.env["TLC_JARS"]?.split(path.delimiter) ?? [];
    if (jars.length < 2)
      throw new Error("set TLC_JARS to the paths of at least two jars, or BASELINE_CHECKOUT");
    const samples: Sample[] = [];
    for (let round = 0; round < Math.max(runs, sessions); round++)
      for (const [index, jar] of jars.entries()) {
        const name = `round${round}jar${index}`;
        const env = await prepareCache(bench, name, jar);
        const saves =
          round < sessions ? await timeSaves(bench, name, { open: openWatchSession, env, rounds: 7 }) : [];
        for (const { label, report } of saves)
          samples.push({ task: `--watch, from saving ${label} to the report`, jar, seconds: report });
        if (round < runs)
          samples.push({
            task: "npm run conformance, CPU time",
            jar,
            seconds: await timeRun(bench, name, env),
          });
      }
    for (const group of groupItems(samples, ({ task }) => task)) compareBuilds(bench, group);
  },
};

/** Returns an environment whose cache has the class archive, but no results. */
const prepareCache = async ({ directory }: Bench, name: string, jar: string) => {
  const env = {
    ...process.env,
    TLA2TOOLS_JAR: path.resolve(jar),
    XDG_CACHE_HOME: path.join(directory, `cache-${name}`),
  };
  const args = [packageFile("dist", "cli.js"), "doctor"];
  const { status, stdout } = await runProgram({ file: process.execPath, args, cwd: directory, env });
  if (status !== 0) throw new Error(stdout);
  return env;
};

const timeRun = async (bench: Bench, name: string, env: NodeJS.ProcessEnv): Promise<number> => {
  const { result, usage } = await withProcessUsage(() =>
    timeCommand<{ verdict: string }>(bench, name, { args: ["run"], key: "verdict", env }),
  );
  bench.expect(result.report.verdict === "conforms", `${name} conforms`);
  return usage?.cpuSeconds ?? NaN;
};

const compareBuilds = (bench: Bench, samples: readonly [Sample, ...Sample[]]): void => {
  const medians = groupItems(samples, ({ jar }) => jar).map((group) => ({
    jar: group[0].jar,
    seconds: median(group.map(({ seconds }) => seconds)),
  }));
  const fastest = Math.min(...medians.map(({ seconds }) => seconds));
  bench.print(`${samples[0].task}, relative to the fastest build`);
  for (const { jar, seconds } of medians)
    bench.compare(`${jar}, ${seconds.toFixed(2)} s`, seconds / fastest, { most: 1.3 });
};
