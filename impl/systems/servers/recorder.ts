import { setImmediate } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import type { RecordRequest } from "tla-conformance";
import { traceHeaders } from "../ledger/record.ts";
import { firstViolation, type Run, withCommand, writeRun } from "../runs.ts";
import type { BrokerServers, Events } from "./brokerServers.ts";
import { CALM_QUEUE } from "./calmPeriod.ts";
import { CORPUS } from "./corpus.ts";
import { APPS, BOUNDARIES, type Dimensions, drawDimensions, QUEUES } from "./dimensions.ts";
import { FULL_SIZE, JOB_SIZE, simulateFullSize } from "./fullSize.ts";
import { type MonitoredSchedules, repeatEarliest, runMonitoredSchedules } from "./monitoredSchedules.ts";
import { describeRestarts, type Restart } from "./operator.ts";
import { simulateServers } from "./simulateServers.ts";

type Spec = keyof Events;

interface Recording {
  readonly failures: readonly string[];
  readonly notes?: readonly string[];
}

/** What the monitors have found in some schedules, and where the operator had to help. */
interface Results {
  readonly failures: readonly string[];
  readonly restarts: readonly Restart[];
}

/** The numbers of schedules that `--all`, or else a seed other than 1, adds to the corpus. */
const SEEDED_SCHEDULES = { all: 112, otherSeed: 8 };

/** Records the ledgers of simulated servers. Reports what the monitors have found, and counts the operator's restarts. */
export const recordLedgers = async (request: RecordRequest): Promise<Recording> => {
  const { failures, restarts } = await runSchedules(request);
  return { failures, notes: describeRestarts(restarts) };
};

const runSchedules = async (request: RecordRequest): Promise<Results> => {
  const record = (seeds: readonly number[]): Promise<Results> => recordSchedules("ledger", seeds, request);
  const seeds = listValidatedSeeds(request);
  if (request.args.length > 0) return record(seeds);
  // The job's thread runs all drivers and recorders, and so decides how long the job takes.
  const next = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const worker = new Worker(new URL("monitorWorker.js", import.meta.url), { workerData: next });
  const inWorker = new Promise<MonitoredSchedules>((resolve, reject) => {
    worker.once("message", resolve).once("error", reject);
    worker.once("exit", () =>
      reject(new Error("the thread of the monitored schedules has ended without a result")),
    );
    request.signal.addEventListener("abort", () => void worker.terminate(), { once: true });
  });
  inWorker.catch(() => undefined);
  try {
    const recorded = await record(seeds);
    if (recorded.failures.length > 0) return recorded;
    const large = await checkFullSize(request);
    const monitored = [await runMonitoredSchedules(next, request.signal), await inWorker];
    const monitoredFailures = await repeatEarliest(
      monitored.map(({ failed }) => failed),
      async (seed) => (await record([seed])).failures,
      (failure) => withCommand([failure], "record --project ledger/servers"),
    );
    // A monitored schedule may also be among the recorded seeds.
    const unrecorded = monitored
      .flatMap(({ restarts }) => restarts)
      .filter(({ seed }) => !seeds.includes(seed));
    return {
      failures: [...monitoredFailures, ...large.failures],
      restarts: [...recorded.restarts, ...large.restarts, ...unrecorded],
    };
  } finally {
    await worker.terminate();
  }
};

/** Records the electors of the same runs. */
export const recordElectors = async (request: RecordRequest): Promise<Recording> => ({
  failures: (await recordSchedules("election", listValidatedSeeds(request), request)).failures,
});

const listValidatedSeeds = ({ args, seed, all }: RecordRequest): readonly number[] => {
  if (args.some((arg) => arg !== "--random"))
    throw new Error("a schedule draws its own options: use --random and --seed N");
  if (args.length > 0) return [seed];
  const length = all ? SEEDED_SCHEDULES.all : seed === 1 ? 0 : SEEDED_SCHEDULES.otherSeed;
  return [...new Set([...CORPUS.validated, ...Array.from({ length }, (_, index) => seed + index)])];
};

/** Records schedules up to the first violation. */
const recordSchedules = async (
  spec: Spec,
  seeds: readonly number[],
  { folder, signal }: RecordRequest,
): Promise<Results> => {
  const restarts: Restart[] = [];
  for (const seed of seeds) {
    // Other projects share this thread.
    await setImmediate(undefined, { signal });
    const servers = await simulateOnce(seed);
    const { dimensions, cluster, operator } = servers;
    const name = `servers-${dimensions.nodes.length}-${seed}`;
    writeRun(folder, {
      ...headerOf(dimensions, spec),
      file: `${name}.ndjson`,
      purpose: "simulated servers",
      seed,
      events: servers.events()[spec],
    });
    restarts.push(...operator.restarts);
    const failures = withCommand(
      firstViolation(name, cluster.violations),
      `record --project ${spec}/servers --random --seed ${seed}`,
    );
    if (failures.length > 0) return { failures, restarts };
  }
  return { failures: [], restarts };
};

const checkFullSize = async ({ all, seed, signal }: RecordRequest): Promise<Results> => {
  await setImmediate(undefined, { signal });
  const size = all ? FULL_SIZE : JOB_SIZE;
  const { cluster, operator } = await simulateFullSize(seed, size);
  const command = `${all ? "run --all" : "record"} --project ledger/servers --seed ${seed}`;
  const failures = firstViolation(`${size.nodes} servers with ${size.queues} queues`, cluster.violations);
  return { failures: withCommand(failures, command), restarts: operator.restarts };
};

/** The runs that only one of the two projects has recorded yet. */
const sharedRuns = new Map<number, Promise<BrokerServers>>();

const simulateOnce = (seed: number): Promise<BrokerServers> => {
  const run = sharedRuns.get(seed) ?? simulateServers(drawDimensions(seed));
  if (!sharedRuns.delete(seed)) sharedRuns.set(seed, run);
  return run;
};

/** A run starts at most three terms before a boundary, and its trace ends before it has 50. */
const TERMS = [
  ...new Set(
    [3, ...BOUNDARIES].flatMap((boundary) => Array.from({ length: 50 }, (_, index) => boundary - 3 + index)),
  ),
];

const headerOf = (dimensions: Dimensions, spec: Spec): Pick<Run, "spec" | "constants"> => {
  const { constants } = traceHeaders(dimensions)[spec];
  const sets = {
    Queue: { "#set": [...QUEUES, CALM_QUEUE] },
    App: { "#set": APPS },
    Terms: { "#set": TERMS },
  };
  return spec === "ledger"
    ? { spec: "SimulatedLedger", constants: { ...constants, ...sets } }
    : { spec: "SimulatedElection", constants };
};
