import { writeFileSync } from "node:fs";
import path from "node:path";
import type { CheckReport } from "../../harness/check/checkReport.ts";
import { packageFile } from "../../harness/common/files.ts";
import { latencyBenchmark } from "./latency.ts";
import { depotEvents, mutateEvents, writeDepotTrace, withWrongValue, type DepotRun } from "./depot.ts";
import { writeRelay, type RelayRun } from "./relay.ts";
import { timeCommand, type Bench, type Benchmark, type Timed } from "./runner.ts";

/**
 * Measures trace validation: interactive latency (latency.ts), one TLC run for all traces versus one per
 * trace, explaining mutated traces, the cost per event in short and long traces, memory use, and merged logs
 * versus the same events in their true order.
 */
export const checkBenchmark: Benchmark<"rounds" | "participants" | "lines" | "traces" | "events" | "mib"> = {
  /**
   * `traces` is the number of short traces, `events` the length of the longest trace, and `mib` the total
   * size of the traces that are checked at once.
   */
  sizes: { ...latencyBenchmark.sizes, traces: 1000, events: 100_000, mib: 64 },
  run: async (bench, { traces, events, mib, ...sizes }) => {
    await latencyBenchmark.run(bench, sizes);
    await measureShortTraces(bench, traces);
    await measureMutatedTraces(bench);
    await measureLongTraces(bench, events);
    await measureLateDivergence(bench);
    await measureMemory(bench, mib);
    for (const [processes, eventsPerProcess] of [
      [3, 1000],
      [5, 2000],
      [9, 300],
    ] as const)
      await measureMergedLogs(bench, processes, eventsPerProcess);
  },
};

type TimedCheck = Timed<CheckReport>;

const SPEC = path.join("scripts", "bench", "Depot");

const timeCheck = (bench: Bench, name: string, traces: string): Promise<TimedCheck> =>
  timeCommand<CheckReport>(bench, name, {
    args: ["check", "--spec", `${SPEC}.tla`, "--cfg", `${SPEC}.cfg`, "--no-cache", traces],
    key: "traces",
  });

/** Returns the fastest of several runs, since other load on the machine can only slow a run down. */
const fastest = async (times: number, run: (index: number) => Promise<TimedCheck>): Promise<TimedCheck> => {
  let best = await run(0);
  for (let index = 1; index < times; index++) {
    const next = await run(index);
    if (next.seconds < best.seconds) best = next;
  }
  return best;
};

const THREE_COURIERS = ["ann", "bob", "cyd"];
const FIVE_COURIERS = [...THREE_COURIERS, "dan", "eve"];

const countVerdicts = ({ traces }: CheckReport, verdict: string): number =>
  traces.filter((trace) => trace.verdict === verdict).length;

const countMatchedEvents = ({ traces }: CheckReport): number =>
  traces.reduce((sum, { matched }) => sum + matched, 0);

/** Times a nearly empty check, to measure the cost that all checks share: SANY and one TLC start. */
const startUpSeconds = async (bench: Bench): Promise<number> => {
  const file = path.join(bench.directory, "tiny", "0.ndjson");
  writeDepotTrace(
    file,
    THREE_COURIERS,
    depotEvents({ events: 1, couriers: THREE_COURIERS, logsCompleteState: false, seed: 0 }),
  );
  const { seconds } = await fastest(4, (index) => timeCheck(bench, `tiny-${index}`, file));
  bench.print(`one trace of one event: ${seconds.toFixed(2)} s, nearly all of it SANY and TLC start-up`);
  return seconds;
};

/** Returns the parameters of a run of 30 to 40 events. */
const shortRun = (index: number): DepotRun => ({
  events: 30 + (index % 11),
  couriers: THREE_COURIERS,
  logsCompleteState: false,
  seed: index,
});

const shortFile = (directory: string, index: number): string =>
  path.join(directory, `${String(index).padStart(4, "0")}.ndjson`);

/** The number of traces that are also checked individually, as a sample. */
const SAMPLE_SIZE = 6;

const measureShortTraces = async (bench: Bench, traces: number): Promise<void> => {
  const startUp = await startUpSeconds(bench);
  const directory = path.join(bench.directory, "short");
  for (let index = 0; index < traces; index++)
    writeDepotTrace(shortFile(directory, index), THREE_COURIERS, depotEvents(shortRun(index)));
  const { report, seconds } = await fastest(3, (index) => timeCheck(bench, `short-${index}`, directory));
  const files = report.traces.map(({ file }) => file);
  const sample = files.filter((_, index) => index % Math.ceil(files.length / SAMPLE_SIZE) === 0);
  let sampleSeconds = 0;
  for (const [index, file] of sample.entries())
    sampleSeconds += (await timeCheck(bench, `single-${index}`, file)).seconds;
  const secondsPerTrace = sampleSeconds / sample.length;
  const netSeconds = Math.max(0.001, seconds - startUp);
  bench.print(
    `${files.length} traces, ${countMatchedEvents(report)} events: ${seconds.toFixed(2)} s in ${report.tlc.runs} TLC runs; ` +
      `after start-up ${Math.round(files.length / netSeconds)} traces/s, ${Math.round(countMatchedEvents(report) / netSeconds)} events/s`,
  );
  bench.expect(countVerdicts(report, "conforms") === files.length, "all short traces conform");
  const ratio = (secondsPerTrace * files.length) / seconds;
  bench.compare("one command per trace", ratio, files.length < 1000 ? undefined : { least: 300 });
};

const measureMutatedTraces = async (bench: Bench): Promise<void> => {
  const directory = path.join(bench.directory, "wrong");
  for (let index = 0; index < 420; index++)
    writeDepotTrace(
      shortFile(directory, index),
      THREE_COURIERS,
      mutateEvents([...depotEvents(shortRun(index))], 3 + (index % 25), index),
    );
  const { report, seconds } = await timeCheck(bench, "wrong", directory);
  const diverging = report.traces.filter(({ verdict }) => verdict === "diverges");
  const explained = diverging.filter(({ divergence }) => (divergence?.why.length ?? 0) > 0);
  bench.print(
    `${diverging.length} mutated traces explained (of ${report.traces.length}; the others conform): ` +
      `${seconds.toFixed(2)} s in ${report.tlc.runs} TLC runs`,
  );
  bench.expect(
    explained.length === diverging.length && diverging.length > 250,
    "every mutated trace that diverges is explained",
  );
};

const measureLongTraces = async (bench: Bench, events: number): Promise<void> => {
  // Measure again, because the machine's speed may have changed in the last few minutes.
  const startUp = await startUpSeconds(bench);
  const costs: number[] = [];
  for (const length of new Set([10_000, events].filter((count) => count <= events))) {
    const file = path.join(bench.directory, "long", `${length}.ndjson`);
    writeDepotTrace(
      file,
      FIVE_COURIERS,
      depotEvents({ events: length, couriers: FIVE_COURIERS, logsCompleteState: true, seed: 1 }),
    );
    // A short trace takes little time compared to start-up, so a single run would mostly measure noise.
    const times = length < events ? 4 : 2;
    const { report, seconds, memory } = await fastest(times, (index) =>
      timeCheck(bench, `long-${length}-${index}`, file),
    );
    const cost = (Math.max(0.001, seconds - startUp) / length) * 1e6;
    costs.push(cost);
    bench.expect(countMatchedEvents(report) === length, `a trace of ${length} events conforms`);
    bench.print(
      `one trace of ${length} events, 5 couriers, complete states: ${seconds.toFixed(2)} s in ${report.tlc.runs} TLC runs, ` +
        `${cost.toFixed(0)} us per event after start-up; peak memory without TLC ${memory.toFixed(0)} MiB`,
    );
  }
  const [first = NaN] = costs;
  bench.compare("cost per event, longest trace relative to shortest", (costs.at(-1) ?? NaN) / first, {
    most: 1.5,
  });
};

const LATE_EVENTS = 20_000;

/** Measures a late divergence, whose explanation should start near the end of the trace. */
const measureLateDivergence = async (bench: Bench): Promise<void> => {
  const events = [
    ...depotEvents({ events: LATE_EVENTS, couriers: FIVE_COURIERS, logsCompleteState: true, seed: 1 }),
  ];
  const wrongSeq = LATE_EVENTS - 20;
  const [conformingFile, divergingFile] = ["sound", "wrong"].map((name) =>
    path.join(bench.directory, "late", `${name}.ndjson`),
  );
  if (conformingFile === undefined || divergingFile === undefined) return;
  writeDepotTrace(conformingFile, FIVE_COURIERS, events);
  writeDepotTrace(
    divergingFile,
    FIVE_COURIERS,
    events.map((event) => (event.seq === wrongSeq ? withWrongValue(event) : event)),
  );
  const baseline = await timeCheck(bench, "late-sound", conformingFile);
  const { report, seconds } = await timeCheck(bench, "late-wrong", divergingFile);
  const event = report.traces[0]?.divergence?.event;
  bench.print(
    `one trace of ${LATE_EVENTS} events that diverges at event ${event ?? "none"}: ${seconds.toFixed(2)} s ` +
      `in ${report.tlc.runs} TLC runs`,
  );
  bench.expect(event === wrongSeq, "a late divergence is found");
  bench.compare("a late divergence, relative to the same trace without it", seconds / baseline.seconds, {
    most: 2,
  });
};

const MAX_MEMORY_MIB = 300;

const measureMemory = async (bench: Bench, mib: number): Promise<void> => {
  const directory = path.join(bench.directory, "much");
  for (let index = 0; index < mib; index++)
    writeDepotTrace(
      path.join(directory, `${index}.ndjson`),
      FIVE_COURIERS,
      depotEvents({ events: 6_100, couriers: FIVE_COURIERS, logsCompleteState: true, seed: index }),
    );
  const { report, seconds, memory } = await timeCheck(bench, "much", directory);
  bench.print(
    `about ${mib} MiB of traces (${countMatchedEvents(report)} events in ${report.traces.length} files): ${seconds.toFixed(1)} s ` +
      `in ${report.tlc.runs} TLC runs; peak memory without TLC ${memory.toFixed(0)} MiB`,
  );
  bench.expect(countVerdicts(report, "conforms") === report.traces.length, "all traces conform");
  bench.expect(memory < MAX_MEMORY_MIB, `less than ${MAX_MEMORY_MIB} MiB: ${memory.toFixed(0)}`);
};

/** The clock skew, in events. The processes also share a key without exchanging messages about it. */
const SKEW_EVENTS = 10;

const measureMergedLogs = async (bench: Bench, processes: number, events: number): Promise<void> => {
  const check = async (name: string, run: Omit<RelayRun, "processes" | "events">, input: string) => {
    const directory = path.join(bench.directory, `relay-${processes}-${name}`);
    writeRelay(directory, { processes, events, ...run });
    const config = path.join(directory, "project.json");
    const [spec, cfg] = ["tla", "cfg"].map((end) => packageFile("scripts", "bench", `Relay.${end}`));
    writeFileSync(config, JSON.stringify({ spec, cfg, skew: SKEW_EVENTS }));
    return timeCommand<CheckReport>(bench, `relay-${processes}-${name}`, {
      args: ["check", "--merge", path.join(directory, input), "--config", config, "--no-cache"],
      key: "traces",
    });
  };
  const exactRun = { skewMs: 0, hasWrongValue: false };
  const ordered = await check("whole", exactRun, "whole.ndjson");
  const merged = await check("merged", exactRun, "apart");
  const skewed = await check("skewed", { ...exactRun, skewMs: SKEW_EVENTS }, "apart");
  const diverging = await check("wrong", { skewMs: SKEW_EVENTS, hasWrongValue: true }, "apart");
  const verdicts = [ordered, merged, skewed, diverging].map(({ report }) => report.traces[0]?.verdict);
  bench.print(
    `${processes} processes with ${events} events each: ${ordered.seconds.toFixed(1)} s in their true order, ` +
      `${diverging.seconds.toFixed(1)} s to reject a wrong event`,
  );
  bench.expect(
    verdicts.join() === "conforms,conforms,conforms,diverges",
    `${processes} processes: ${verdicts.join()}`,
  );
  bench.compare("merged by timestamp", merged.seconds / ordered.seconds, { most: 1.5 });
  bench.compare("with a clock skew of ten events", skewed.seconds / ordered.seconds, { most: 5 });
};
