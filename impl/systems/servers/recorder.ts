import { setImmediate } from "node:timers/promises";
import type { RecordRequest } from "tla-conformance";
import { traceHeaders } from "../ledger/record.ts";
import { firstViolation, type Run, writeRun } from "../runs.ts";
import type { BrokerServers } from "./brokerServers.ts";
import { CALM_QUEUE } from "./calmPeriod.ts";
import { APPS, BOUNDARIES, type Dimensions, drawDimensions, MAX_NODES, QUEUES } from "./dimensions.ts";
import { FULL_SIZE, simulateFullSize } from "./fullSize.ts";
import { simulateOverload } from "./overload.ts";
import { simulateServers } from "./simulateServers.ts";

type Spec = keyof BrokerServers["events"];

interface Recording {
  readonly failures: readonly string[];
}

/** Records the ledgers of simulated servers, and reports what the monitors have found. */
export const recordLedgers = async (request: RecordRequest): Promise<Recording> => {
  const failures = await recordSchedules("ledger", request);
  if (failures.length > 0 || request.args.length > 0) return { failures };
  for (const [name, simulate] of Object.entries(LARGE_RUNS)) {
    await setImmediate(undefined, { signal: request.signal });
    const { violations } = (await simulate(request.seed)).cluster;
    if (violations.length > 0) return { failures: firstViolation(name, violations) };
  }
  return { failures };
};

/** These have too many queues for TLC, so only monitors check them. */
const LARGE_RUNS: Readonly<Record<string, (seed: number) => Promise<BrokerServers>>> = {
  "overloaded servers": (seed) => simulateOverload(seed, false),
  "overloaded servers with repairs": (seed) => simulateOverload(seed, true),
  [`${FULL_SIZE.nodes} servers with ${FULL_SIZE.queues} queues`]: simulateFullSize,
};

/** Records the electors of the same runs. */
export const recordElectors = async (request: RecordRequest): Promise<Recording> => ({
  failures: await recordSchedules("election", request),
});

/** Records consecutive seeds up to the first violation, or only the first seed with `--random`. */
const recordSchedules = async (
  spec: Spec,
  { args, folder, seed: firstSeed, all, signal }: RecordRequest,
): Promise<readonly string[]> => {
  if (args.some((arg) => arg !== "--random"))
    throw new Error("a schedule draws its own options: use --random and --seed N");
  const count = args.length > 0 ? 1 : MAX_NODES * (all ? 16 : 2);
  for (let seed = firstSeed; seed < firstSeed + count; seed++) {
    // Other projects share this thread.
    await setImmediate(undefined, { signal });
    const { dimensions, events, cluster } = await simulateOnce(seed);
    const name = `servers-${dimensions.nodes.length}-${seed}`;
    writeRun(folder, {
      ...headerOf(dimensions, spec),
      file: `${name}.ndjson`,
      purpose: "simulated servers",
      seed,
      events: events[spec],
    });
    if (cluster.violations.length > 0)
      return firstViolation(`${name} (--random --seed ${seed})`, cluster.violations);
  }
  return [];
};

/** The runs that only one of the two projects has recorded yet. */
const sharedRuns = new Map<number, Promise<BrokerServers>>();

const simulateOnce = (seed: number): Promise<BrokerServers> => {
  const run = sharedRuns.get(seed) ?? simulateServers(drawDimensions(seed));
  if (!sharedRuns.delete(seed)) sharedRuns.set(seed, run);
  return run;
};

/** A run starts at most three terms before a boundary, and has far fewer than 50. */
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
