import { appendFileSync, copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { createInterface } from "node:readline";
import { Client } from "@modelcontextprotocol/client";
import { StdioClientTransport } from "@modelcontextprotocol/client/stdio";
import type { CheckReport } from "../../harness/check/checkReport.ts";
import { packageFile } from "../../harness/common/files.ts";
import { startChild } from "../../harness/tlc/childProcess.ts";
import { noStatisticsOption, runProgram } from "../../harness/tlc/program.ts";
import { findToolchain, type Toolchain } from "../../harness/tlc/toolchain.ts";
import { encodeEvent, encodeHeader } from "../../traces/format/encode.ts";
import { depotEvents, writeDepotTrace } from "./depot.ts";
import { ETCD_CONFIG, downloadEtcdSpec, writeEtcdFiles } from "./etcd.ts";
import { median, timeCommand, type Bench, type Benchmark } from "./runner.ts";

/**
 * Measures interactive latency: a first check, a check after saving a file, and checks of logs that leave
 * much unspecified.
 */
export const latencyBenchmark: Benchmark<"rounds" | "participants" | "lines"> = {
  sizes: { rounds: 7, participants: 16, lines: 1000 },
  run: async (bench, { rounds, participants, lines }) => {
    const toolchainResult = await findToolchain({ env: process.env });
    if (!toolchainResult.ok) throw new Error(toolchainResult.problems[0]?.message ?? "TLC was not found");
    const plainTlcSeconds = await measureFirstChecks(bench, toolchainResult.value, rounds);
    const env = { ...process.env, XDG_CACHE_HOME: path.join(bench.directory, "cache") };
    const saveOptions = {
      env: { ...env, TLA2TOOLS_JAR: toolchainResult.value.jar.path },
      rounds,
      plainTlcSeconds,
    };
    await measureAfterSave(bench, "check --watch", { ...saveOptions, open: openWatchSession });
    await measureAfterSave(bench, "repeated MCP check", { ...saveOptions, open: openMcpSession });
    await measureUnloggedSteps(bench);
    await measureNamesOnly(bench, toolchainResult.value, participants);
    await measureEtcdLog(bench, toolchainResult.value, lines);
  },
};

const CLI = packageFile("dist", "cli.js");
const example = (name: string): string => packageFile("docs", "example", name);

const timeSeconds = async (work: () => Promise<unknown>): Promise<number> => {
  const started = performance.now();
  await work();
  return (performance.now() - started) / 1000;
};

/** Times TLC as users normally run it. Throws unless the output contains `expectedOutput`. */
const timePlainTlc = (
  { directory, signal }: Bench,
  { java, jar }: Toolchain,
  module: string,
  expectedOutput = "",
): Promise<number> =>
  timeSeconds(async () => {
    const options = ["-deadlock", "-metadir", path.join(directory, `states-${performance.now()}`)];
    const args = [
      "-XX:+UseParallelGC",
      "-Xmx2048m",
      noStatisticsOption(),
      "-cp",
      jar.path,
      "tlc2.TLC",
      ...options,
      module,
    ];
    const { status, stdout } = await runProgram({ file: java.path, args, cwd: directory, signal });
    if (status !== 0 || !stdout.includes(expectedOutput)) throw new Error(`TLC failed: ${stdout}`);
  });

const check = (bench: Bench, name: string, args: readonly string[]) =>
  timeCommand<CheckReport>(bench, name, { args: ["check", "--no-cache", ...args], key: "traces" });

/** Measures checks with an empty cache. Returns the time of plain TLC in seconds. */
const measureFirstChecks = async (bench: Bench, toolchain: Toolchain, rounds: number): Promise<number> => {
  const timeCheck = async (name: string, verdict: string): Promise<number> => {
    const { report, seconds } = await check(bench, name, [
      ...[example(`${name}.ndjson`), "--config", example("conformance.config.json")],
    ]);
    bench.expect(report.verdict === verdict, `${name}.ndjson ${verdict}`);
    return seconds;
  };
  const times: Record<"alone" | "good" | "bad", number>[] = [];
  for (let round = 0; round < rounds; round++) {
    const plainTlcSeconds = await timePlainTlc(bench, toolchain, example("Lock.tla"));
    times.push({
      alone: plainTlcSeconds,
      good: await timeCheck("good", "conforms"),
      bad: await timeCheck("broken", "diverges"),
    });
  }
  const plainTlcSeconds = median(times.map((round) => round.alone));
  bench.print(
    `the lock example from the docs, empty cache; plain TLC checks its spec in ${plainTlcSeconds.toFixed(2)} s`,
  );
  bench.compare("a conforming trace", median(times.map((round) => round.good / round.alone)), { most: 1.1 });
  bench.compare(
    "a diverging trace, with explanation",
    median(times.map((round) => round.bad / round.alone)),
    {
      most: 1.6,
    },
  );
  return plainTlcSeconds;
};

/** A long-running command. `checkAfter` saves a file and resolves to the text of the next report. */
interface Session {
  readonly checkAfter: (save: () => void, onProgress: (text: string) => void) => Promise<string>;
  readonly close: () => Promise<unknown>;
}

type Environment = Record<string, string>;

export const openWatchSession = async (cwd: string, env: Environment): Promise<Session> => {
  const child = startChild({
    file: process.execPath,
    args: [CLI, "check", "run.ndjson", "--watch"],
    cwd,
    env,
  });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const progress = createInterface({ input: child.stderr });
  const nextVerdict = async (): Promise<string> => {
    for (let line = await lines.next(); line.done !== true; line = await lines.next())
      if (line.value.startsWith("1 trace: ")) return line.value;
    throw new Error("check --watch has exited");
  };
  await nextVerdict();
  return {
    checkAfter: (save, onProgress) => {
      progress.removeAllListeners("line").on("line", onProgress);
      save();
      return nextVerdict();
    },
    close: () => (child.stop("aborted"), child.stdout.resume(), child.ended),
  };
};

const openMcpSession = async (cwd: string, env: Environment): Promise<Session> => {
  const client = new Client({ name: "bench", version: "1" });
  await client.connect(
    new StdioClientTransport({ command: process.execPath, args: [CLI, "mcp"], cwd, env, stderr: "ignore" }),
  );
  const request = { name: "check", arguments: { paths: ["run.ndjson"] } };
  const checkAfter: Session["checkAfter"] = async (save, onProgress) => {
    save();
    const { content } = await client.callTool(request, {
      onprogress: ({ message = "" }) => onProgress(message),
    });
    return JSON.stringify(content);
  };
  await client.callTool(request);
  return { checkAfter, close: () => client.close() };
};

interface SaveOptions {
  readonly open: typeof openWatchSession;
  readonly env: Environment;
  readonly rounds: number;
  readonly plainTlcSeconds: number;
}

/**
 * Measures the time from saving a file to the verdict. Every saved file is different, so no result is cached.
 */
export const timeSaves = async (
  bench: Bench,
  name: string,
  { open, env, rounds }: Omit<SaveOptions, "plainTlcSeconds">,
): Promise<readonly SaveTime[]> => {
  const directory = path.join(bench.directory, name.replaceAll(/\W/g, ""));
  const pathOf = (file: string): string => path.join(directory, file);
  mkdirSync(directory);
  for (const file of ["Lock.tla", "Lock.cfg", "conformance.config.json"])
    copyFileSync(example(file), pathOf(file));
  copyFileSync(example("good.ndjson"), pathOf("run.ndjson"));
  const { checkAfter, close } = await open(directory, env);
  const saves = {
    "the spec": () => appendFileSync(pathOf("Lock.tla"), `\\* ${performance.now()}\n`),
    "a conforming trace": (round: number) =>
      writeFileSync(pathOf("run.ndjson"), extendedTrace("good", round)),
    "a diverging trace": (round: number) =>
      writeFileSync(pathOf("run.ndjson"), extendedTrace("broken", round)),
  };
  const times: SaveTime[] = [];
  for (const [label, save] of Object.entries(saves)) {
    const [verdicts, reports]: [number[], number[]] = [[], []];
    for (let round = 1; round <= rounds; round++) {
      const { text, verdict, report } = await timeCheckAfterSave(checkAfter, () => save(round));
      bench.expect(
        text.includes(label === "a diverging trace" ? "1 diverge" : "1 conform"),
        `${label}: ${text}`,
      );
      verdicts.push(verdict);
      reports.push(report);
    }
    times.push({ label, verdict: median(verdicts), report: median(reports) });
  }
  await close();
  return times;
};

/** The median seconds from saving one kind of file to the verdict, and to the full report. */
interface SaveTime {
  readonly label: string;
  readonly verdict: number;
  readonly report: number;
}

const measureAfterSave = async (bench: Bench, name: string, options: SaveOptions): Promise<void> => {
  bench.print(`${name}: time from saving a file to the verdict, relative to plain TLC`);
  const compare = (label: string, seconds: number, most: number): void =>
    bench.compare(`${label}, ${seconds.toFixed(2)} s`, seconds / options.plainTlcSeconds, { most });
  for (const { label, verdict, report } of await timeSaves(bench, name, options)) {
    compare(label, verdict, label === "the spec" ? 0.5 : 0.2);
    if (label === "a diverging trace") compare("with explanation", report, 0.5);
  }
};

/**
 * Measures the seconds until the verdict and until the full report. A progress message names the diverging
 * line before the explanation is ready.
 */
const timeCheckAfterSave = async (checkAfter: Session["checkAfter"], save: () => void) => {
  // Users do not save files faster than this.
  await new Promise((resolve) => setTimeout(resolve, 300));
  const started = performance.now();
  const seconds = (): number => (performance.now() - started) / 1000;
  let verdictSeconds: number | undefined;
  const text = await checkAfter(save, (line) => {
    if (/:\d+ does not \w+ the spec/u.test(line)) verdictSeconds ??= seconds();
  });
  return { text, verdict: verdictSeconds ?? seconds(), report: seconds() };
};

/** Returns an example trace, preceded by the given number of Acquire and Release pairs. */
const extendedTrace = (name: string, times: number): string => {
  const [header = "", ...lines] = readFileSync(example(`${name}.ndjson`), "utf8")
    .trim()
    .split("\n");
  const before = Array.from({ length: 2 * times }, (_, index) => ({
    action: index % 2 === 0 ? "Acquire" : "Release",
    args: { c: "c1" },
  }));
  const events = [...before, ...lines.map((line) => JSON.parse(line) as object)];
  return [header, ...events.map((event, index) => JSON.stringify({ ...event, seq: index + 1 })), ""].join(
    "\n",
  );
};

/**
 * Compares two ways to handle the unlogged action `Lock`: as a silent action, and as an optional step before
 * the two actions that need it.
 */
const measureUnloggedSteps = async (bench: Bench): Promise<void> => {
  const couriers = ["ann", "bob", "cyd", "dan", "eve"];
  const loggedEvents = [
    ...depotEvents({ events: 10_000, couriers, logsCompleteState: false, seed: 1 }),
  ].filter(({ action }) => action !== "Lock");
  const secondsWith = async (name: string, settings: object, rename: (action: string) => string) => {
    const directory = path.join(bench.directory, name);
    const [trace, config] = [path.join(directory, "run.ndjson"), path.join(directory, "project.json")];
    const events = loggedEvents.map((event, index) => ({
      ...event,
      seq: index + 1,
      action: rename(event.action ?? ""),
    }));
    writeDepotTrace(trace, couriers, events);
    const [spec, cfg] = ["tla", "cfg"].map((end) => packageFile("scripts", "bench", `Depot.${end}`));
    writeFileSync(config, JSON.stringify({ spec, cfg, ...settings }));
    const { report, seconds } = await check(bench, name, [trace, "--config", config]);
    bench.expect(report.verdict === "conforms", `the log conforms with ${name}`);
    return seconds;
  };
  const afterLock = (action: string) => [
    { action: "Lock", args: { c: "c" }, times: [0, 1] },
    { action, args: { c: "c" } },
  ];
  const compose = { LockAndTake: afterLock("Take"), LockAndUnlock: afterLock("Unlock") };
  const composeSeconds = await secondsWith("compose", { compose }, (action) =>
    `LockAnd${action}` in compose ? `LockAnd${action}` : action,
  );
  const silentSeconds = await secondsWith("silent", { silent: ["Lock"] }, (action) => action);
  bench.print(
    `${loggedEvents.length} events with one unlogged action: ${composeSeconds.toFixed(1)} s with compose`,
  );
  bench.compare("with silent", silentSeconds / composeSeconds, { most: 2 });
};

/**
 * Measures a log with action names but no arguments. It ends with an abort after the commit, so rejecting it
 * requires exploring all of its states.
 */
const measureNamesOnly = async (bench: Bench, toolchain: Toolchain, participants: number): Promise<void> => {
  const perParticipant = (action: string): readonly string[] =>
    Array.from({ length: participants }, () => action);
  const names = [
    ...perParticipant("Prepare"),
    ...perParticipant("Hear"),
    "DecideCommit",
    ...perParticipant("LearnCommit"),
    "DecideAbort",
  ];
  const write = (name: string, text: string): string => {
    writeFileSync(path.join(bench.directory, name), text);
    return path.join(bench.directory, name);
  };
  const constant = `CONSTANT Participant = {${perParticipant("p")
    .map((name, index) => `"${name}${index}"`)
    .join(", ")}}`;
  const spec = write("Commit.tla", readFileSync(packageFile("scripts", "bench", "Commit.tla"), "utf8"));
  const cfg = write("Commit.cfg", `SPECIFICATION Spec\n${constant}\n`);
  const header = encodeHeader({ format: "tla-trace", version: 1, spec: "Commit" });
  const events = names.map((action, index) => encodeEvent({ seq: index + 1, action }));
  const trace = write("names.ndjson", [header, ...events, ""].join("\n"));
  const { report, seconds } = await check(bench, "names", [trace, "--spec", spec, "--cfg", cfg]);
  bench.expect(report.traces[0]?.divergence?.event === names.length, "the abort is rejected");
  write("CommitTrace.cfg", `INIT TraceInit\nNEXT TraceNext\nINVARIANT NotAccepted\n${constant}\n`);
  const traceSpecSeconds = await timePlainTlc(bench, toolchain, write("CommitTrace.tla", traceSpec(names)));
  bench.print(
    `two-phase commit, ${participants} participants, action names only: a hand-written trace spec rejects the trace in ${traceSpecSeconds.toFixed(1)} s`,
  );
  bench.compare("rejected, with explanation", seconds / traceSpecSeconds, { most: 1 });
};

/** Measures the log published by etcd's Raft library. Both sides check all invariants of its spec. */
const measureEtcdLog = async (bench: Bench, toolchain: Toolchain, lines: number): Promise<void> => {
  const publishedDirectory = await downloadEtcdSpec();
  if (publishedDirectory === null) {
    bench.print("etcd's published log: skipped, because Go is required to download it");
    return;
  }
  const { log, traceSpec } = writeEtcdFiles(publishedDirectory, path.join(bench.directory, "etcd"), lines);
  const { report, seconds } = await check(bench, "etcd", [log, "--config", ETCD_CONFIG]);
  bench.expect(report.verdict === "conforms", "etcd's published log conforms");
  const traceSpecSeconds = await timePlainTlc(bench, toolchain, traceSpec, '"Progress %:", 100');
  bench.print(
    `${lines} lines of etcd's published log: its own trace spec accepts them in ${traceSpecSeconds.toFixed(1)} s`,
  );
  bench.compare(`check, ${seconds.toFixed(1)} s`, seconds / traceSpecSeconds, { most: 0.25 });
};

const traceSpec = (names: readonly string[]): string => String.raw`---- MODULE CommitTrace ----
EXTENDS Commit, Naturals, Sequences
VARIABLE l
Trace == <<${names.map((name) => `"${name}"`).join(", ")}>>
TraceInit == Init /\ l = 1
IsEvent(name) == l <= Len(Trace) /\ Trace[l] = name /\ l' = l + 1
TraceNext == \/ IsEvent("DecideCommit") /\ DecideCommit
             \/ IsEvent("DecideAbort") /\ DecideAbort
             \/ IsEvent("Prepare") /\ \E p \in Participant : Prepare(p)
             \/ IsEvent("Hear") /\ \E p \in Participant : Hear(p)
             \/ IsEvent("LearnCommit") /\ \E p \in Participant : LearnCommit(p)
\* Violated when the whole trace has been matched.
NotAccepted == l <= Len(Trace)
====
`;
