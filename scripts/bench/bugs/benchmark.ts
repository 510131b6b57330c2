import { parseArgs } from "node:util";
import { median, type Bench, type Benchmark } from "../runner.ts";
import type { Finding } from "./search.ts";
import { NO_BUG, SUITES, type Suite } from "./suites.ts";

/** Measures how many seeded bugs are found in a given CPU time. main.ts describes the arguments. */
export const bugsBenchmark = (args: readonly string[]): Benchmark => {
  if (process.platform !== "linux") throw new Error("this benchmark reads CPU times from Linux's /proc");
  const text = { type: "string" } as const;
  const options = { system: text, bugs: text, seeds: text, budget: text, depth: text };
  const { system = "", bugs, seeds, budget, depth } = parseArgs({ args: [...args], options }).values;
  const names = bugs?.split(",");
  const suites = SUITES.filter(({ name }) => name.startsWith(system)).map((suite): Suite => ({
    name: suite.name,
    seeds: seeds?.split(",").map(positiveInteger) ?? suite.seeds,
    budget: budget === undefined ? suite.budget : positiveInteger(budget),
    subjects: suite.subjects.filter(({ bug }) => names?.includes(bug) ?? true),
  }));
  if (suites.length === 0) throw new Error(`the systems are ${SUITES.map(({ name }) => name).join(", ")}`);
  const selected = new Set(suites.flatMap(({ subjects }) => subjects.map(({ bug }) => bug)));
  const unknown = names?.find((name) => !selected.has(name));
  if (unknown !== undefined) throw new Error(`unknown bug: ${unknown}`);
  return {
    sizes: {},
    run: async (bench) => {
      for (const suite of suites) if (suite.subjects.length > 0) await runSuite(bench, suite, depth);
    },
  };
};

const positiveInteger = (text: string): number => {
  if (!/^[1-9]\d*$/u.test(text)) throw new Error(`not a positive integer: ${text}`);
  return Number(text);
};

const runSuite = async (
  { directory, signal, print, compare, expect }: Bench,
  { name, seeds, budget, subjects }: Suite,
  depth: string | undefined,
): Promise<void> => {
  print(`${name}: CPU time until the first failure, with seeds ${seeds.join(", ")} and ${budget} s each`);
  const times: number[] = [];
  const lengthRatios: number[] = [];
  for (const { bug, description, shortest, prepare } of subjects) {
    const search = await prepare(directory);
    const findings: (Finding | null)[] = [];
    for (const seed of bug === NO_BUG ? seeds.slice(0, 1) : seeds) {
      findings.push(await search({ directory, signal, seed, budget, depth }));
      signal.throwIfAborted();
    }
    const label = description === undefined ? bug : `${bug} (${description})`;
    const known = shortest === undefined ? [] : [`shortest known: ${shortest} steps`];
    print(`  ${label}: ${[...findings.map(findingText), ...known].join(" | ")}`);
    if (bug === NO_BUG) expect(findings[0] === null, `${name}: the unchanged implementation diverges`);
    else times.push(majorityTime(findings));
    for (const finding of findings)
      if (finding?.shrunk !== undefined && shortest !== undefined)
        lengthRatios.push(finding.shrunk.steps / shortest);
  }
  for (const limit of times.length === 0 ? [] : [budget / 4, budget / 2, budget]) {
    const count = times.filter((time) => time <= limit).length;
    print(`  found within ${limit} s with most seeds: ${count} of ${times.length}`);
  }
  if (lengthRatios.length === 0) return;
  compare("median path length against the shortest known", median(lengthRatios));
  compare("worst path length against the shortest known", Math.max(...lengthRatios));
};

/** Returns the CPU time within which more than half of the searches succeeded. */
const majorityTime = (findings: readonly (Finding | null)[]): number => {
  const times = findings.flatMap((finding) => finding?.cpuSeconds ?? []);
  return times.toSorted((left, right) => left - right)[findings.length >> 1] ?? Infinity;
};

const findingText = (finding: Finding | null): string => {
  if (finding === null) return "no failure";
  const { cpuSeconds, behaviour, shrunk } = finding;
  const time = `${cpuSeconds.toFixed(1)} s${behaviour === undefined ? "" : ` (behaviour ${behaviour})`}`;
  return shrunk === undefined
    ? time
    : `${time}, shrunk to ${shrunk.steps} steps in ${shrunk.cpuSeconds.toFixed(1)} s`;
};
