import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { packageFile } from "../../harness/common/files.ts";
import { runProgram } from "../../harness/tlc/program.ts";
import { withProcessUsage, type Usage } from "./processUsage.ts";
import type { Bench, Benchmark } from "./runner.ts";
import { MAX_SKEW, writeLog, type LogShape } from "./simulatedLog.ts";

interface Workload extends Partial<LogShape> {
  readonly title: string;
  readonly maxEvents?: number;
  readonly workers?: "Numbers" | "Strings";
  /** Further keys of the config file. */
  readonly config?: object;
  /** The key that converts the lines of a text, as JavaScript. */
  readonly converter?: string;
}

const uniqueString = (line: number): string => `"worker-${line.toString(16).padStart(12, "0")}"`;

const WORKLOADS: readonly Workload[] = [
  { title: "50 workers" },
  { title: "unique numbers as ids", workerOf: String },
  { title: "unique strings as ids", workerOf: uniqueString, workers: "Strings" },
  {
    title: "unique 64-bit ids, with values",
    workerOf: (line) => String(2n ** 62n + BigInt(line)),
    config: { values: { w: "id" } },
  },
  {
    title: "unique strings as ids, with values",
    workerOf: uniqueString,
    workers: "Strings",
    config: { values: { w: "id" } },
  },
  { title: "timestamps and a deadline", hasTimes: true, config: { deadlines: { IsReleased: { ms: 1e9 } } } },
  { title: "1,000 live keys that finish after 8 events", liveKeys: 1000, eventsPerKey: 8 },
  { title: "unique numbers that the spec adds, which defeat the cache", hasUniqueAmounts: true },
  { title: "one run", liveKeys: 1 },
  { title: "every second key diverges, for three causes", hasFaults: true },
  {
    title: "one run of five nodes, with skew, of at most 1,000,000 events",
    maxEvents: 1_000_000,
    liveKeys: 1,
    hosts: 5,
    config: { skew: MAX_SKEW },
  },
];

/** Measures the speed and the memory of checking large logs with many keys, for Node and the JVM together. */
export const logsBenchmark: Benchmark<"events" | "keys" | "only"> = {
  /** `only` selects one workload by its number. */
  sizes: { events: 2_000_000, keys: 100_000, only: 0 },
  run: async (bench, { events: requested, keys, only }) => {
    // This run is not measured, because the first command on a machine also builds the JVM's class archive.
    await check(bench, { title: "", events: 100, liveKeys: 10 });
    bench.print(`${requested.toLocaleString("en-US")} events, ${keys.toLocaleString("en-US")} keys`);
    for (const [index, workload] of WORKLOADS.entries()) {
      if (only !== 0 && only !== index + 1) continue;
      const events = Math.min(requested, workload.maxEvents ?? Infinity);
      const { output, usage } = await check(bench, { events, liveKeys: keys, ...workload });
      const speed = usage && Math.round(events / usage.cpuSeconds).toLocaleString("en-US");
      const figures = usage
        ? `${usage.cpuSeconds.toFixed(1)} CPU seconds, ${speed} events per CPU second, ${usage.peakMiB.toFixed(0)} MiB`
        : "CPU time and memory not measured";
      bench.print(`  ${index + 1}. ${workload.title}: ${figures}`);
      const summary = workload.hasFaults ? " in 3 groups" : ` ${events} of ${events} events matched`;
      const isExpected = output.replaceAll(",", "").includes(summary);
      bench.expect(isExpected, `${workload.title}: the report says${summary}\n${output.slice(-2000)}`);
    }
  },
};

const TEXT_CONVERTERS = {
  patterns: `patterns: {
    "{@run}: Claim by worker {w}": "Claim",
    "{@run}: Start by worker {w}": "Start",
    "{@run}: Work by worker {w}, amount {amount}": "Work",
    "{@run}: Release by worker {w}": "Release",
  }`,
  fromLog: String.raw`fromLog: (line) => {
    let match;
    if ((match = /(\S+): Claim by worker (\d+)/.exec(line))) return { run: match[1], action: "Claim", args: { w: +match[2] } };
    if ((match = /(\S+): Start by worker (\d+)/.exec(line))) return { run: match[1], action: "Start", args: { w: +match[2] } };
    if ((match = /(\S+): Work by worker (\d+), amount (\d+)/.exec(line))) return { run: match[1], action: "Work", args: { w: +match[2], amount: +match[3] } };
    if ((match = /(\S+): Release by worker (\d+)/.exec(line))) return { run: match[1], action: "Release", args: { w: +match[2] } };
  }`,
};

/**
 * A row takes about twice as long as a regular expression, and a converter has a fifth of the whole time. The row must
 * find where a quoted or bracketed value ends, read it by the spec's type, and look for the words that it ignores.
 */
const PATTERNS_LIMIT = { most: 1.4 };

/** Compares `patterns` with a `fromLog` that has a regular expression for each row. */
export const patternsBenchmark: Benchmark<"events" | "keys" | "rounds"> = {
  sizes: { events: 2_000_000, keys: 1000, rounds: 2 },
  run: async (bench, { events, keys: liveKeys, rounds }) => {
    await check(bench, { title: "", events: 100, liveKeys: 10 });
    const totals = { patterns: 0, fromLog: 0 };
    for (let round = 0; round < rounds; round += 1)
      for (const title of ["fromLog", "patterns"] as const) {
        const workload = { title, events, liveKeys, isText: true, converter: TEXT_CONVERTERS[title] };
        const { output, usage: { cpuSeconds = NaN } = {} } = await check(bench, workload);
        bench.expect(
          output.includes(` ${events} of ${events} events matched`),
          `${title}: ${output.slice(-2000)}`,
        );
        bench.print(`  ${title}: ${cpuSeconds.toFixed(1)} CPU seconds`);
        totals[title] += cpuSeconds;
      }
    bench.compare("patterns, compared with fromLog", totals.patterns / totals.fromLog, PATTERNS_LIMIT);
  },
};

const check = async (
  { directory: parent, signal }: Bench,
  workload: Workload & LogShape,
): Promise<{ readonly output: string; readonly usage: Usage | undefined }> => {
  const directory = mkdtempSync(path.join(parent, "log-"));
  const { workers = "Numbers", hasTimes = false } = workload;
  const cfg = `INIT Init\nNEXT Next\nCONSTANTS Workers <- ${workers} Nobody = Nobody\nINVARIANT Owned\n`;
  const config = { spec: packageFile("scripts", "bench", "Job.tla"), cfg: "Job.cfg", ...workload.config };
  const time = hasTimes ? ", at: Date.parse(record.time)" : "";
  const origin = workload.hosts === undefined ? "" : ", node: record.host, at: record.ms";
  const fromLog = `(record) => ({ run: record.job, action: record.event, args: record.args${time}${origin} })`;
  writeFileSync(path.join(directory, "Job.cfg"), hasTimes ? `${cfg}PROPERTY IsReleased\n` : cfg);
  writeFileSync(
    path.join(directory, "conformance.config.mjs"),
    `export default { ...${JSON.stringify(config)}, ${workload.converter ?? `fromLog: ${fromLog}`} };\n`,
  );
  writeLog(path.join(directory, "jobs.log"), workload);
  const args = [packageFile("dist", "cli.js"), "check", "jobs.log", "--no-cache", "--out-dir", "out"];
  const { result, usage } = await withProcessUsage(() =>
    runProgram({ file: process.execPath, cwd: directory, signal, args }),
  );
  rmSync(directory, { recursive: true });
  return { output: result.stderr + result.stdout, usage };
};
