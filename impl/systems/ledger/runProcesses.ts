import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { LogEvent } from "tla-conformance";
import { type Broker, LEDGER_TIMEOUTS_MS } from "../../broker/core.ts";
import { createBrokerDisk } from "../../broker/simulate.ts";
import { configFor, defaultConfig } from "../../elector/create.ts";
import {
  type CoreCluster,
  type CoreRun,
  nodeProgram,
  type RunContext,
  runCoreCluster,
} from "../coreCluster.ts";
import { quorumRequest, scaleTimers } from "../election/runProcesses.ts";
import { traceHeaders } from "./record.ts";
import { brokerRecovery } from "./recoveryRules.ts";
import type { BrokerProcessConfig } from "./tcpNode.ts";

export interface ProcessesOptions
  extends RunContext, Pick<CoreCluster<Broker>, "nodes" | "schedule" | "usesProxies"> {
  /** Whether to run the ledger with all bug fixes applied. */
  readonly repaired?: boolean;
  /** The factor by which timers run faster than in BlazingMQ. */
  readonly speedup: number;
}

/** The verbs of a schedule that are requests to a broker. Only the leader acts on a request about a queue. */
const REQUESTS: CoreCluster<Broker>["requests"] = {
  quorum: quorumRequest,
  assign: ([queue = "", ...apps]) => ({ kind: "assign", queue, apps }),
  unassign: ([queue = ""]) => ({ kind: "unassign", queue }),
  rollover: () => ({ kind: "rollover" }),
};

/**
 * Runs brokers as processes over TCP on 127.0.0.1, which must recover in the end. Returns the directory with the broker logs (in `brokers`) and
 * the traces for each spec (in `ledger` and `election`).
 */
export const runProcesses = async (
  options: ProcessesOptions,
): Promise<Omit<CoreRun, "traces"> & { readonly directory: string }> => {
  const { nodes, seed, speedup, repaired = false } = options;
  const disk = {
    ...createBrokerDisk({ nodes, repaired }),
    // The processes start together, so they need not wait long for an existing leader.
    config: scaleTimers(configFor(nodes.length, { ...defaultConfig, initialWaitTimeoutMs: 3000 }), speedup),
    timeouts: {
      REQUEST: LEDGER_TIMEOUTS_MS.REQUEST / speedup,
      WATCHDOG: LEDGER_TIMEOUTS_MS.WATCHDOG / speedup,
    },
  };
  const config: BrokerProcessConfig = { disk, purpose: `broker processes over TCP, seed ${seed}` };
  const program = nodeProgram(import.meta.url, "tcpNode");
  const { traces, ...remarks } = await runCoreCluster<Broker>(
    { ...options, program, configOf: () => config, requests: REQUESTS, recovery: brokerRecovery(repaired) },
    options,
  );
  const [directory] = traces;
  if (directory === undefined) throw new Error(remarks.inconclusive.join("\n"));
  // A node that cannot start writes no trace.
  mkdirSync(path.join(directory, "ledger"), { recursive: true });
  completeTraces(path.join(directory, "ledger"), options);
  return { directory, ...remarks };
};

/**
 * Adds what a process cannot record: the queues that an operator has assigned since its header was written, and its own
 * end. With `Crash` as a silent action instead, a refutation would try it before every event.
 */
export const completeTraces = (
  directory: string,
  options: Pick<ProcessesOptions, "nodes" | "repaired">,
): void => {
  const traces = readdirSync(directory).map((name) => {
    const file = path.join(directory, name);
    // The last line is either empty or was truncated when the process was killed, before any peer saw that step.
    const [header, ...steps] = readFileSync(file, "utf8").split("\n").slice(0, -1);
    return { file, header, steps, events: steps.map((step) => JSON.parse(step) as LogEvent) };
  });
  const { constants } = traceHeaders(
    options,
    traces.flatMap(({ events }) => events),
  ).ledger;
  for (const { file, header, steps, events } of traces) {
    if (header === undefined) continue;
    const updatedHeader = JSON.stringify({ ...(JSON.parse(header) as object), constants });
    const seq = steps.length + 1;
    // A process may have ended before its first step.
    const crash = events
      .slice(0, 1)
      .map(({ node, args }) => JSON.stringify({ seq, node, nodeSeq: seq, action: "Crash", args }));
    writeFileSync(file, [updatedHeader, ...steps, ...crash, ""].join("\n"));
  }
};
