import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { packageFile, packageRoot } from "../../harness/common/files.ts";
import { runProgram } from "../../harness/tlc/program.ts";
import { drawInteger, drawMany, createPrng } from "../../impl/cluster/prng.ts";

/**
 * A benchmark. It measures both sides of each comparison in the same run, because a machine's speed varies
 * over time.
 */
export interface Benchmark<Size extends string = string> {
  /** The command-line options, with their defaults. */
  readonly sizes: Readonly<Record<Size, number>>;
  readonly run: (bench: Bench, sizes: Readonly<Record<Size, number>>) => void | Promise<void>;
}

export interface Bench {
  /** A temporary directory that is removed at the end. */
  readonly directory: string;
  readonly signal: AbortSignal;
  readonly print: (text: string) => void;
  /** Prints the ratio between two measurements, and records a failure if it is outside the limit. */
  readonly compare: (label: string, ratio: number, limit?: Limit) => void;
  /** Records a failure unless the condition holds. */
  readonly expect: (condition: boolean, text: string) => void;
}

/** A bound on a ratio. NaN violates every limit. */
export type Limit = { readonly most: number } | { readonly least: number };

/** Runs a benchmark and returns a description of each failed expectation. */
export const runBenchmark = async (
  { sizes, run }: Benchmark,
  args: readonly string[],
  print: Bench["print"],
): Promise<readonly string[]> => {
  const options = Object.fromEntries(Object.keys(sizes).map((name) => [name, { type: "string" }] as const));
  const { values } = parseArgs({ args: [...args], options });
  const requestedSizes = Object.fromEntries(
    Object.entries(sizes).map(([name, defaultSize]) => [name, Number(values[name] ?? defaultSize)] as const),
  );
  const directory = mkdtempSync(path.join(os.tmpdir(), "conf-bench-"));
  const controller = new AbortController();
  const abort = (): void => controller.abort();
  process.on("SIGINT", abort);
  const failures: string[] = [];
  const expect = (condition: boolean, text: string): void => {
    if (!condition) failures.push(text);
  };
  const compare: Bench["compare"] = (label, ratio, limit) => {
    print(`  ${label}: ${ratio.toFixed(2)} times${limit === undefined ? "" : ` (${limitText(limit)})`}`);
    if (limit !== undefined)
      expect(isWithin(ratio, limit), `${label}: ${ratio.toFixed(3)}, ${limitText(limit)}`);
  };
  try {
    await run({ directory, signal: controller.signal, print, compare, expect }, requestedSizes);
    return failures;
  } finally {
    process.off("SIGINT", abort);
    rmSync(directory, { recursive: true, force: true });
  }
};

const isWithin = (ratio: number, limit: Limit): boolean =>
  "most" in limit ? ratio <= limit.most : ratio >= limit.least;

const limitText = (limit: Limit): string =>
  "most" in limit ? `at most ${limit.most}` : `at least ${limit.least}`;

/** One of several implementations of the same work. */
export interface Variant {
  readonly name: string;
  /** Does one chunk of the work and returns the number of steps. */
  readonly run: () => number;
  /** The maximum cost, as a multiple of the first variant's cost. */
  readonly limit?: number;
}

export interface Rounds {
  /** The number of rounds that are discarded while the JIT compiler warms up. */
  readonly warmUp: number;
  readonly counted: number;
  /** The seed for the order of the variants. */
  readonly seed: number;
}

/** Measures the variants side by side and compares each with the first. */
export const compareVariants = (
  { print, compare }: Bench,
  title: string,
  variants: readonly Variant[],
  rounds: Rounds,
): void => {
  print(title);
  for (const { name, limit, stepsPerSecond, ratio } of measure(variants, rounds)) {
    const speed = Math.round(stepsPerSecond).toLocaleString("en-US");
    compare(`${name}, ${speed} steps/s`, ratio, limit === undefined ? undefined : { most: limit });
  }
};

interface Measurement extends Variant {
  /** The median over all rounds. */
  readonly stepsPerSecond: number;
  /** The median over all rounds of the cost per step relative to the first variant in the same round. */
  readonly ratio: number;
}

/**
 * Runs small chunks of each variant in turn, so that other load on the machine affects all variants alike.
 * Each round uses a different order, because a chunk may pay for collecting the previous chunk's garbage.
 */
export const measure = (
  variants: readonly Variant[],
  { warmUp, counted, seed }: Rounds,
): readonly Measurement[] => {
  const orders = shuffles(variants.length, seed, warmUp + counted);
  const rounds = orders.map((order) => runRound(variants, order)).slice(warmUp);
  return variants.map((variant, index) => {
    const costs = rounds.map((roundCosts) => roundCosts[index] ?? NaN);
    const ratios = rounds.map((roundCosts) => (roundCosts[index] ?? NaN) / (roundCosts[0] ?? NaN));
    return { ...variant, stepsPerSecond: 1000 / median(costs), ratio: median(ratios) };
  });
};

/** Returns a permutation of the first `count` integers for each round. */
const shuffles = (count: number, seed: number, rounds: number): readonly (readonly number[])[] => {
  let random = createPrng(seed);
  return Array.from({ length: rounds }, () => {
    const drawn = drawMany(random, count, (current) => drawInteger(current, { min: 0, max: 2 ** 31 }));
    random = drawn.random;
    const keyed = drawn.value.map((key, index) => ({ key, index }));
    return keyed.toSorted((left, right) => left.key - right.key).map(({ index }) => index);
  });
};

/** Runs one round and returns the milliseconds per step of each variant. */
const runRound = (variants: readonly Variant[], order: readonly number[]): readonly number[] => {
  const costs: number[] = variants.map(() => NaN);
  for (const index of order) {
    const variant = variants[index];
    if (variant !== undefined) costs[index] = costOf(variant);
  }
  return costs;
};

/**
 * Times one chunk, including the collection of its young garbage. A full collection would also discard
 * compiled code.
 */
const costOf = ({ run }: Variant): number => {
  const startTime = performance.now();
  const steps = run();
  collectGarbage({ type: "minor" });
  return (performance.now() - startTime) / steps;
};

// Node exposes gc() only behind a flag, which can be set at run time for contexts that are created later.
setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as (options: { readonly type: "minor" }) => void;

/** Returns the middle value, or the mean of the two middle values. */
export const median = (values: readonly number[]): number => {
  const sorted = values.toSorted((left, right) => left - right);
  const [low, high] = [sorted[(sorted.length - 1) >> 1], sorted[sorted.length >> 1]];
  return ((low ?? NaN) + (high ?? NaN)) / 2;
};

/** The measurements of one run of the built command. */
export interface Timed<Report> {
  readonly report: Report;
  /** The wall-clock time of the command. */
  readonly seconds: number;
  /** The CPU time of the command itself, excluding TLC. */
  readonly cpuSeconds: number;
  /** The peak resident memory of the command in MiB, excluding TLC. */
  readonly memory: number;
  readonly runDirectory: string;
}

/**
 * Runs and times a command with `--json`. `key` is a field of the expected report, which distinguishes it
 * from an error report.
 */
export const timeCommand = async <Report>(
  { directory, signal }: Pick<Bench, "directory" | "signal">,
  name: string,
  {
    args,
    key,
    env = process.env,
  }: { args: readonly string[]; key: keyof Report & string; env?: NodeJS.ProcessEnv },
): Promise<Timed<Report>> => {
  const runDirectory = path.join(directory, `run-${name}`);
  const started = performance.now();
  const { stdout, stderr } = await runProgram({
    file: process.execPath,
    cwd: packageRoot(),
    signal,
    env,
    args: [...USAGE_HOOK_ARGS, packageFile("dist", "cli.js"), ...args, "--json", "--out-dir", runDirectory],
  });
  const seconds = (performance.now() - started) / 1000;
  const json: unknown = stdout === "" ? null : JSON.parse(stdout);
  const [, cpuMicroseconds, memory] = USAGE_PATTERN.exec(stderr) ?? [];
  if (typeof json !== "object" || json === null || !(key in json))
    throw new Error(`${name}: ${stdout}${stderr}`);
  // The cast is safe because the command produces this kind of report and did not report an error.
  const report = json as Report;
  return {
    report,
    seconds,
    cpuSeconds: Number(cpuMicroseconds) / 1e6,
    memory: Number(memory) / 1024,
    runDirectory,
  };
};

const USAGE_HOOK = `process.once("exit", () => {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  process.stderr.write("\\nused " + (userCPUTime + systemCPUTime) + " " + maxRSS + "\\n");
})`;
const USAGE_HOOK_ARGS = ["--import", `data:text/javascript,${encodeURIComponent(USAGE_HOOK)}`];
const USAGE_PATTERN = /^used (\d+) (\d+)$/m;
