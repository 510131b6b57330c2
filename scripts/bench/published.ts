import { readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { buildSync } from "esbuild";
import { packageFile } from "../../harness/common/files.ts";
import type { ChildRequest } from "../../harness/tlc/childProcess.ts";
import { commonJavaArguments } from "../../harness/tlc/program.ts";
import { runWithinCpuTime } from "./processUsage.ts";
import type { Bench, Benchmark } from "./runner.ts";

// The traces of Cirstea, Kuppe, Loillier and Merz (SEFM 2024). docs/performance.md says how to get them.

interface System {
  readonly name: string;
  /** The environment variable that names its checkout. */
  readonly variable: string;
  /** The names of the logged arguments, in their order. */
  readonly parameters: string;
  /** The cfg for a spec that has none. */
  readonly cfgText?: string;
  readonly constantsOf: (trace: string) => string;
}

const SYSTEMS: readonly System[] = [
  {
    name: "TwoPhase",
    variable: "TWO_PHASE",
    parameters: "r",
    constantsOf: (trace) => /\d+RM/u.exec(trace)?.[0] ?? trace,
  },
  {
    name: "KeyValueStore",
    variable: "KEY_VALUE_STORE",
    parameters: "t,k,v",
    cfgText: "SPECIFICATION Spec\nCONSTANT NoVal = NoVal\n",
    constantsOf: (trace) => (trace.includes("C-2.") ? "20-40-10" : "10-20-5"),
  },
];

interface PublishedTrace {
  readonly name: string;
  readonly system: System;
  readonly specDirectory: string;
  readonly file: string;
  readonly constantsFile: string;
  readonly expected: string;
}

const CONFIG_FILE = "conformance.config.mjs";
const PREFIX = "trace.ndjson.";

const listTraces = (system: System): readonly PublishedTrace[] => {
  const checkout = process.env[system.variable];
  if (checkout === undefined)
    throw new Error(`set ${system.variable} to a checkout of lbinria/${system.name}`);
  const directory = path.resolve(checkout, "BenchMarks");
  const files = readdirSync(directory).filter((file) => file.startsWith(PREFIX));
  return files.map((file) => ({
    name: `${system.name}/${file.slice(PREFIX.length)}`,
    system,
    specDirectory: path.resolve(checkout, "spec"),
    file: path.join(directory, file),
    constantsFile: path.join(directory, `conf.${system.constantsOf(file)}.ndjson`),
    expected: file.startsWith(`${PREFIX}BUG`) ? "diverges" : "conforms",
  }));
};

/** A command, and the verdict of each of its exit codes. */
interface Checker {
  readonly request: ChildRequest;
  readonly verdicts: Readonly<Record<number, string>>;
}

const ownChecker = (trace: PublishedTrace, directory: string): Checker => {
  const { name, parameters, cfgText } = trace.system;
  const cfg = path.join(cfgText === undefined ? trace.specDirectory : directory, `${name}.cfg`);
  if (cfgText !== undefined) writeFileSync(cfg, cfgText);
  const args = [
    ...[packageFile("dist", "cli.js"), "check", trace.file, "--out-dir", directory],
    ...["--config", path.join(directory, CONFIG_FILE)],
    ...["--no-cache", "--no-advice", "--jobs", "1"],
  ];
  const env = {
    ...process.env,
    BENCH_SPEC: path.join(trace.specDirectory, `${name}.tla`),
    BENCH_CFG: cfg,
    BENCH_CONSTANTS: trace.constantsFile,
    BENCH_PARAMETERS: parameters,
  };
  const verdicts = { 0: "conforms", 1: "diverges" };
  return { request: { file: process.execPath, args, cwd: directory, env }, verdicts };
};

/** This is the authors' command for a depth-first search. TLC exits with 10 if the postcondition is false. */
const traceSpecChecker = (trace: PublishedTrace, directory: string, classPath: string): Checker => {
  const args = [
    ...["-XX:+UseParallelGC", "-Xmx2g", "-Dtlc2.tool.queue.IStateQueue=StateDeque"],
    ...commonJavaArguments({ major: 25 }, directory),
    ...["-cp", classPath, "tlc2.TLC", "-note", "-metadir", path.join(directory, trace.name)],
    `${trace.system.name}Trace`,
  ];
  const env = { ...process.env, TRACE_PATH: trace.file, CONFIG_PATH: trace.constantsFile };
  const verdicts = { 0: "conforms", 10: "diverges" };
  return { request: { file: "java", args, cwd: trace.specDirectory, env }, verdicts };
};

interface Measurement {
  readonly verdict: string | undefined;
  /** The CPU time, or the limit if that was reached. */
  readonly seconds: number;
}

const measure = async ({ request, verdicts }: Checker, limit: number, bench: Bench): Promise<Measurement> => {
  const { run, usage } = await runWithinCpuTime({ ...request, signal: bench.signal }, limit);
  bench.signal.throwIfAborted();
  if (run.stopped !== undefined) return { verdict: undefined, seconds: limit };
  const verdict = verdicts[run.status ?? -1];
  if (verdict === undefined) throw new Error(`${request.file} gave no verdict:\n${run.stdout}${run.stderr}`);
  return { verdict, seconds: usage?.cpuSeconds ?? NaN };
};

const GOALS = { seconds: 10, undecided: 0, worstRatio: { most: 1.2 }, totalRatio: { most: 0.5 } } as const;

const formatMeasurement = ({ verdict = "no verdict", seconds }: Measurement): string =>
  `${verdict.padEnd(10)} ${seconds.toFixed(1).padStart(5)} s`;

const totalOf = (measurements: readonly Measurement[]): number =>
  measurements.reduce((sum, { seconds }) => sum + seconds, 0);

const countQuick = (measurements: readonly Measurement[]): number =>
  measurements.filter(({ verdict, seconds }) => verdict !== undefined && seconds <= GOALS.seconds).length;

const summarize = (bench: Bench, own: readonly Measurement[], theirs: readonly Measurement[]): void => {
  for (const [name, side] of Object.entries({ "tla-conformance": own, "trace specs": theirs }))
    if (side.length > 0)
      bench.print(
        `${name}: ${countQuick(side)} of ${side.length} traces decided within ${GOALS.seconds} CPU seconds, ${totalOf(side).toFixed(0)} s in total`,
      );
  bench.expect(own.length - countQuick(own) <= GOALS.undecided, "too many traces are not decided quickly");
  if (theirs.length === 0) return;
  const ratios = own.map(({ seconds }, index) => seconds / (theirs[index]?.seconds ?? NaN));
  bench.compare("the worst trace", Math.max(...ratios), GOALS.worstRatio);
  bench.compare("all traces", totalOf(own) / totalOf(theirs), GOALS.totalRatio);
};

/**
 * TRACES is a regular expression that selects traces. TRACE_SPEC_CLASSPATH has a recent TLC and the CommunityModules,
 * with which the authors' trace specs run too.
 */
export const publishedBenchmark: Benchmark<"seconds"> = {
  sizes: { seconds: 20 },
  run: async (bench, { seconds }) => {
    if (process.platform !== "linux") throw new Error("this benchmark reads CPU times from /proc");
    const { TRACES = "", TRACE_SPEC_CLASSPATH } = process.env;
    const classPath = TRACE_SPEC_CLASSPATH?.split(path.delimiter).map((jar) => path.resolve(jar));
    const traces = SYSTEMS.flatMap(listTraces).filter(({ name }) => new RegExp(TRACES, "u").test(name));
    const [first] = traces;
    if (first === undefined) throw new Error(`no trace matches ${TRACES}`);
    // Otherwise each command would spend time on compiling TypeScript.
    const entryPoints = [packageFile("scripts", "bench", "publishedConfig.ts")];
    buildSync({ entryPoints, outfile: path.join(bench.directory, CONFIG_FILE) });
    // The first two commands on a machine test the build of TLC and cache Java's class archive.
    for (let count = 0; count < 2; count++) await measure(ownChecker(first, bench.directory), seconds, bench);
    const sides: [Measurement[], Measurement[]] = [[], []];
    for (const trace of traces) {
      const checkers = [ownChecker(trace, bench.directory)];
      if (classPath) checkers.push(traceSpecChecker(trace, bench.directory, classPath.join(path.delimiter)));
      const columns = [trace.name.padEnd(26)];
      for (const [side, checker] of checkers.entries()) {
        const measurement = await measure(checker, seconds, bench);
        const { verdict = trace.expected } = measurement;
        bench.expect(verdict === trace.expected, `${trace.name} ${verdict} with ${checker.request.file}`);
        sides[side]?.push(measurement);
        columns.push(formatMeasurement(measurement));
      }
      bench.print(columns.join("  "));
    }
    summarize(bench, ...sides);
  },
};
