import { mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { CheckReport } from "../../harness/check/checkReport.ts";
import { findToolchain } from "../../harness/tlc/toolchain.ts";
import { withDecrease, withLostItem, withStaleRead, withSwappedTakes } from "./historyFaults.ts";
import { buildPorcupine, NO_VERDICT } from "./porcupine.ts";
import { withProcessUsage, type Usage } from "./processUsage.ts";
import { timeCommand, type Bench, type Benchmark } from "./runner.ts";
import {
  backlogHistory,
  counterHistory,
  historyText,
  queueHistory,
  registerHistory,
  setHistory,
  storeHistory,
  withPausedConsumer,
  type Operation,
} from "./simulatedHistory.ts";

interface Workload {
  readonly title: string;
  readonly spec: string;
  readonly history: (count: number) => readonly Operation[];
  readonly verdict: "conforms" | "diverges";
  /** The length of a history that is hard because of its concurrency. The others are checked at several lengths. */
  readonly count?: number;
}

const WORKLOADS: readonly Workload[] = [
  { title: "key-value store", spec: "Store", history: storeHistory, verdict: "conforms" },
  { title: "FIFO queue", spec: "Fifo", history: queueHistory, verdict: "conforms" },
  {
    title: "key-value store with a stale read near the end",
    spec: "Store",
    history: (count) => withStaleRead(storeHistory(count), count - 20),
    verdict: "diverges",
  },
  {
    title: "queue with a paused consumer",
    spec: "Fifo",
    history: (count) => withPausedConsumer(backlogHistory(count, "Fifo")),
    verdict: "conforms",
    count: 2000,
  },
  {
    title: "queue with two items swapped",
    spec: "Fifo",
    history: (count) => withSwappedTakes(backlogHistory(count, "Fifo"), "Fifo"),
    verdict: "diverges",
    count: 500,
  },
  {
    title: "stack with two items swapped",
    spec: "Lifo",
    history: (count) => withSwappedTakes(backlogHistory(count, "Lifo"), "Lifo"),
    verdict: "diverges",
    count: 500,
  },
  {
    title: "register with a stale read",
    spec: "Store",
    history: (count) => withStaleRead(registerHistory(count)),
    verdict: "diverges",
    count: 1000,
  },
  {
    title: "set with a lost item",
    spec: "Members",
    history: (count) => withLostItem(setHistory(count)),
    verdict: "diverges",
    count: 2000,
  },
  {
    title: "counter that decreases",
    spec: "Total",
    history: (count) => withDecrease(counterHistory(count)),
    verdict: "diverges",
    count: 1000,
  },
];

/** A history this short costs little more than starting Node, SANY and TLC. */
const START_UP_OPERATIONS = 100;

/**
 * Measures the cost of linearizability checking, for Node and the JVM together, and how it grows with the
 * length of the history.
 */
export const historiesBenchmark: Benchmark<"operations" | "only" | "porcupine"> = {
  /**
   * `operations` is the shortest of the three lengths. `only` selects one workload by its number. With `porcupine`, that
   * checker also gets the longest history, and this multiple of our CPU time.
   */
  sizes: { operations: 10_000, only: 0, porcupine: 0 },
  run: async (bench, { operations, only, porcupine: timeFactor }) => {
    const porcupine = timeFactor > 0 ? await buildPorcupine(bench.directory, bench.signal) : undefined;
    // With an empty cache, the first commands would also pay for the JVM's class archive.
    const toolchain = await findToolchain({ env: process.env });
    if (toolchain.ok) await toolchain.value.classArchive?.ensureBuilt();
    await check(bench, "Store", storeHistory(START_UP_OPERATIONS));
    for (const [index, workload] of WORKLOADS.entries()) {
      if (only !== 0 && only !== index + 1) continue;
      bench.print(`${index + 1}. ${workload.title}`);
      const { count = 4 * operations } = workload;
      const cpuSeconds =
        workload.count === undefined
          ? await measureGrowth(bench, workload, operations)
          : await cpuSecondsOf(bench, workload, count);
      if (porcupine === undefined || Number.isNaN(cpuSeconds)) continue;
      const file = writeHistory(bench, workload.spec, workload.history(count));
      const { verdict, usage } = await porcupine(file, timeFactor * cpuSeconds);
      bench.print(`  Porcupine: ${verdict}; ${formatUsage(usage)}`);
      if (verdict === NO_VERDICT) continue;
      bench.expect(verdict === workload.verdict, `${workload.title}, Porcupine: ${workload.verdict}`);
      bench.compare("our CPU time relative to Porcupine", cpuSeconds / (usage?.cpuSeconds ?? NaN));
    }
  },
};

/** Returns the CPU seconds for the longest history. */
const measureGrowth = async (bench: Bench, workload: Workload, operations: number): Promise<number> => {
  const startUp = await cpuSecondsOf(bench, workload, START_UP_OPERATIONS);
  const costs: number[] = [];
  let cpuSeconds = NaN;
  for (const count of [operations, 2 * operations, 4 * operations]) {
    cpuSeconds = await cpuSecondsOf(bench, workload, count);
    costs.push((cpuSeconds - startUp) / (count - START_UP_OPERATIONS));
  }
  if (Number.isNaN(startUp)) return NaN;
  const [shortest = NaN, , longest = NaN] = costs;
  bench.compare(
    `${workload.title}, CPU time per operation after start-up, longest history relative to shortest`,
    shortest > 0 ? longest / shortest : NaN,
    { most: 1.5 },
  );
  return cpuSeconds;
};

const formatUsage = (usage: Usage | undefined): string =>
  usage === undefined
    ? "CPU time and memory not measured"
    : `${usage.cpuSeconds.toFixed(1)} CPU seconds, ${usage.peakMiB.toFixed(0)} MiB`;

const writeHistory = (bench: Bench, spec: string, operations: readonly Operation[]): string => {
  const file = path.join(mkdtempSync(path.join(bench.directory, "history-")), "history.ndjson");
  writeFileSync(file, historyText(spec, operations));
  return file;
};

/**
 * Checks one history, prints a row and asserts the verdict. Returns the CPU seconds, or NaN if they cannot be
 * measured.
 */
const cpuSecondsOf = async (bench: Bench, workload: Workload, count: number): Promise<number> => {
  const { verdict, seconds, usage } = await check(bench, workload.spec, workload.history(count));
  const size = `${count.toLocaleString("en-US")} operations`;
  bench.print(`  ${size}: ${verdict} in ${seconds.toFixed(1)} s; ${formatUsage(usage)}`);
  bench.expect(verdict === workload.verdict, `${workload.title}, ${size}: ${workload.verdict}`);
  return usage?.cpuSeconds ?? NaN;
};

const check = async (
  bench: Bench,
  spec: string,
  operations: readonly Operation[],
): Promise<{ verdict: string; seconds: number; usage: Usage | undefined }> => {
  const file = writeHistory(bench, spec, operations);
  const directory = path.dirname(file);
  const specFile = path.join("scripts", "bench", `${spec}.tla`);
  const cfgFile = path.join("scripts", "bench", "History.cfg");
  const args = ["check", "--spec", specFile, "--cfg", cfgFile, "--no-cache", file];
  const { result, usage } = await withProcessUsage(() =>
    timeCommand<CheckReport>({ ...bench, directory }, spec, { args, key: "traces" }),
  );
  return { verdict: result.report.traces[0]?.verdict ?? "no verdict", seconds: result.seconds, usage };
};
