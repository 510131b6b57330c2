import type { Core, NodeId } from "../cluster/core.ts";
import { drawInteger, drawMany, type Drawn, drawOne, type Prng, createPrng } from "../cluster/prng.ts";
import { drawForce, drawQuorum, type QuorumControl } from "../cluster/quorums.ts";
import { drawSchedule, estimateHorizon, type RandomOptions } from "../cluster/randomSchedule.ts";
import type { RequestCommand, ScriptEntry } from "../cluster/script.ts";
import { startSimulation, runUntil } from "../cluster/simulation.ts";
import type { Schedule, SimulationResult } from "../cluster/eventQueue.ts";
import { noSink, type TransitionSink } from "../cluster/world.ts";
import { configFor, defaultConfig } from "../elector/create.ts";
import { emptyLog } from "../ledger/log.ts";
import type { LedgerRequest, LedgerStepFunction } from "../ledger/types.ts";
import { broker, type Broker, createBrokerCore, type BrokerDisk, selectLedgerStep } from "./core.ts";

export interface BrokerOptions extends RandomOptions {
  /** The number of partitions. Defaults to 1. */
  readonly partitions?: number;
  /** Whether crashes are power failures, which may lose unflushed records. */
  readonly losesPower?: boolean;
  /** Whether the nodes run with all protocol repairs. */
  readonly repaired?: boolean;
}

export const requestCommand = (request: LedgerRequest, node?: NodeId): RequestCommand<Broker> => ({
  kind: "request",
  request,
  ...(node === undefined ? {} : { node }),
});

export const quorumControl: QuorumControl<Broker> = {
  set: (quorum, node) => requestCommand({ kind: "setQuorum", quorum }, node),
  isLeader: ({ elector }) => elector.role === "Leader",
};

/** Generates a random schedule for a broker cluster, in which clients change queues continually. */
export const randomBrokerSchedule = (options: BrokerOptions): Schedule<Broker> => {
  const { nodes, seed, steps } = options;
  const { delays, initialWaits, script } = drawSchedule(options, [
    drawQuorum(quorumControl),
    drawForce(quorumControl),
  ]);
  const horizon = estimateHorizon({ nodes, steps });
  const clientRequests = drawMany(
    createPrng(seed + 1_000_003),
    Math.ceil(horizon / REQUEST_INTERVAL_MS),
    (random) => drawRequest(random, nodes, horizon),
  );
  return {
    nodes,
    seed,
    delays,
    disks: Object.fromEntries(nodes.map((node) => [node, createBrokerDisk(options, initialWaits[node])])),
    script: [...script, ...clientRequests.value, ...supervisorRestarts(nodes, horizon)],
    until: { steps },
  };
};

/** Creates the initial disk of a node. */
export const createBrokerDisk = (
  {
    nodes,
    partitions = 1,
    losesPower = false,
    repaired = false,
  }: Pick<BrokerOptions, "nodes" | "partitions" | "losesPower" | "repaired">,
  initialWaitTimeoutMs = defaultConfig.initialWaitTimeoutMs,
): BrokerDisk => ({
  config: configFor(nodes.length, { ...defaultConfig, initialWaitTimeoutMs }),
  log: emptyLog(partitions),
  losesPower,
  ...(repaired ? { repaired: { votedIn: 0 } } : {}),
});

const REQUEST_INTERVAL_MS = 4000;
/** The queues that random clients assign, and the sets of apps they choose from. */
export const QUEUES = ["orders", "mails", "logs"];
export const APPS = [[], ["billing"], ["audit", "billing"]];

/** Draws a random request. Queue requests go to every node, but only an active leader acts on them. */
const drawRequest = (random: Prng, nodes: readonly NodeId[], horizon: number): Drawn<ScriptEntry<Broker>> => {
  const time = drawInteger(random, { min: 0, max: horizon });
  const queue = drawOne(time.random, QUEUES);
  const apps = drawOne(queue.random, APPS);
  const kind = drawOne(apps.random, ["assign", "assign", "assign", "unassign", "rollover"] as const);
  const node = drawOne(kind.random, nodes);
  const command = {
    assign: requestCommand({ kind: "assign", queue: queue.value, apps: apps.value }),
    unassign: requestCommand({ kind: "unassign", queue: queue.value }),
    rollover: requestCommand({ kind: "rollover" }, node.value),
  }[kind.value];
  return { value: { at: time.value, command }, random: node.random };
};

/** Simulates a supervisor that periodically restarts processes that have exited. */
const supervisorRestarts = (nodes: readonly NodeId[], horizon: number): readonly ScriptEntry<Broker>[] => {
  const rounds = Math.floor(horizon / SUPERVISOR_INTERVAL_MS);
  return Array.from({ length: rounds }, (_, round) =>
    nodes.map((node) => ({
      at: (round + 1) * SUPERVISOR_INTERVAL_MS,
      command: { kind: "restart", node } as const,
    })),
  ).flat();
};

const SUPERVISOR_INTERVAL_MS = 30_000;

export interface BrokerRuntime {
  readonly step?: LedgerStepFunction;
  readonly sink?: TransitionSink<Broker>;
  /** Wraps the cores, to observe more than the sink can. */
  readonly monitor?: (core: Core<Broker>) => Core<Broker>;
}

/** The nodes always start with the reference ledger, and `step` takes over afterwards. */
export const createRuntime = (
  { disks }: Pick<Schedule<Broker>, "disks">,
  { step = selectLedgerStep(Object.values(disks)), sink = noSink, monitor = (core) => core }: BrokerRuntime,
) => ({ startingCore: monitor(broker), core: monitor(createBrokerCore(step)), sink });

/** Runs brokers in virtual time. */
export const simulateBrokers = (
  schedule: Schedule<Broker>,
  options: BrokerRuntime,
): SimulationResult<Broker> => {
  const { startingCore, ...runtime } = createRuntime(schedule, options);
  const { world, now, events, steps } = runUntil(
    startSimulation(startingCore, schedule),
    schedule.until,
    runtime,
  );
  return { world, now, events, steps };
};
