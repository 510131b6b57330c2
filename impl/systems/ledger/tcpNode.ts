import path from "node:path";
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import type { LogEvent } from "tla-conformance";
import { recordTrace, type TraceRecorder } from "tla-conformance/record";
import { broker, type Broker, createBrokerCore, isRepaired, selectLedgerStep } from "../../broker/core.ts";
import { type LedgerFile, openLedgerFile } from "../../broker/ledgerFile.ts";
import type { Core } from "../../cluster/core.ts";
import type { NodeSetup } from "../../cluster/tcp/node.ts";
import { serveNode } from "../../cluster/tcp/nodeProcess.ts";
import type { Log } from "../../ledger/types.ts";
import { brokerName } from "../broker/notation.ts";
import { type BrokerStep, createBrokerLog, createTimestamper } from "../broker/brokerLog.ts";
import { logValue, numbering, processEvents } from "./projection.ts";
import { traceHeaders } from "./record.ts";

// The entry point of one broker process. It runs the elector and the ledger with their sockets, and writes
// the ledger file, a trace for each spec, and the log that a BlazingMQ broker would write.

let file: LedgerFile | undefined;
let votedIn = 0;
let { step } = broker;
/** The state and the message with which the next recorded step began. */
let lastInput: Pick<BrokerStep, "before" | "message"> | undefined;

/** A core that initializes each process from its files. */
const core: Core<Broker> = {
  ...broker,
  step: (state, input) => {
    const { event } = input;
    lastInput = { before: state, message: event.kind === "message" ? event.message : undefined };
    return step(state, input);
  },
  create: (nodeContext, disk) =>
    broker.create(nodeContext, {
      ...disk,
      log: file?.log ?? disk.log,
      ...(disk.repaired === undefined ? {} : { repaired: { votedIn } }),
    }),
};

/** Reads the last complete line of the file in which a node with the bug fixes persists its votes. */
const readLastVote = (filePath: string): number =>
  existsSync(filePath) ? Number(readFileSync(filePath, "utf8").split("\n").at(-2) ?? 0) : 0;

serveNode(core, (setup) => {
  const { self, nodes, disk } = setup;
  const directory = path.dirname(setup.file);
  const partitions = disk.log.state.partitions.length;
  const ledger = openLedgerFile(setup.file, { cluster: setup.token, partitions });
  file = ledger;
  const votesFile = path.join(directory, `${self}.votes`);
  ({ step } = createBrokerCore(selectLedgerStep([disk])));
  const persistsVotes = isRepaired(disk);
  if (persistsVotes) votedIn = readLastVote(votesFile);
  const traces = openTraces(setup, ledger.log);
  const log = openBrokerLog(setup);
  return {
    sink: (transition) => {
      const { action, state, at } = transition;
      const { config } = disk;
      if (lastInput !== undefined)
        log.logStep({ ...lastInput, action, after: state, config, at: setup.startedAt + at });
      // The traces are written first, so that every step that is in the ledger file or visible to peers is
      // also in the trace.
      const id = traces.record(processEvents(transition, nodes), transition.received);
      ledger.write(transition.state.ledger.log);
      const { term } = transition.state.elector;
      if (persistsVotes && term > votedIn) {
        appendFileSync(votesFile, `${term}\n`);
        votedIn = term;
      }
      return id;
    },
    close: () => {
      traces.close();
      ledger.close();
    },
  };
});

/** Opens the broker log, which all incarnations of a node share. */
const openBrokerLog = ({ file: ledgerPath, nodes, self }: NodeSetup<Broker>) => {
  const directory = path.join(path.dirname(ledgerPath), "brokers");
  mkdirSync(directory, { recursive: true });
  const filePath = path.join(directory, `${brokerName({ nodes }, self)}.log`);
  return createBrokerLog({
    nodes,
    self,
    nextPid: () => process.pid,
    formatTimestamp: createTimestamper(),
    write: (line) => appendFileSync(filePath, `${line}\n`),
  });
};

/** Opens a trace for each spec. A step's id combines the ids of the latest event in both traces. */
const openTraces = ({ file: ledgerPath, nodes, self, disk, recorderData }: NodeSetup<Broker>, log: Log) => {
  const fileFor = (spec: string): string => path.join(path.dirname(ledgerPath), spec, `${self}.ndjson`);
  dropUnwrittenEvents(fileFor("ledger"), JSON.stringify(logValue(log, numbering(nodes))));
  const header = traceHeaders({ nodes, repaired: isRepaired(disk) });
  const open = (spec: keyof typeof header): TraceRecorder =>
    recordTrace({ ...header[spec], purpose: recorderData, file: fileFor(spec), node: self });
  const traces = { ledger: open("ledger"), election: open("election") };
  const latest = { ledger: "", election: "" };
  return {
    record: (events: ReturnType<typeof processEvents>, received = " "): string => {
      const [ledgerStep, electionStep] = received.split(" ");
      latest.ledger = recordEvents(traces.ledger, events.ledger, ledgerStep) ?? latest.ledger;
      latest.election = recordEvents(traces.election, events.election, electionStep) ?? latest.election;
      return `${latest.ledger} ${latest.election}`;
    },
    close: () => {
      traces.ledger.close();
      traces.election.close();
    },
  };
};

/** Records the events and returns the id of the last one, or undefined if there are none. */
const recordEvents = (
  trace: TraceRecorder,
  events: readonly LogEvent[],
  received: string | undefined,
): string | undefined =>
  events
    .map(({ action, args, state }, index) =>
      trace.step(action, args, state, { received: index === 0 ? received : undefined }),
    )
    .at(-1);

/**
 * Removes trailing events whose records are not in the ledger. The previous process may have been killed
 * after recording a step but before writing its records. Messages are sent last, so no peer saw such a step
 * and it never took effect.
 */
const dropUnwrittenEvents = (trace: string, log: string): void => {
  if (!existsSync(trace)) return;
  const lines = readFileSync(trace, "utf8").split("\n").slice(0, -1);
  const isUnwritten = (line: string | undefined): boolean =>
    line !== undefined && !line.includes(`"log":${log}`);
  const originalLength = lines.length;
  while (lines.length > 1 && isUnwritten(lines.at(-1))) lines.pop();
  if (lines.length < originalLength) writeFileSync(trace, `${lines.join("\n")}\n`);
};
