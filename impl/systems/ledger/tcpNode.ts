import path from "node:path";
import { appendFileSync, mkdirSync } from "node:fs";
import type { LogEvent } from "tla-conformance";
import { recordTrace, type TraceRecorder } from "tla-conformance/record";
import { type Broker, isRepaired } from "../../broker/core.ts";
import { openBroker } from "../../broker/openBroker.ts";
import { type ProcessContext, serveNode } from "../../cluster/tcp/nodeProcess.ts";
import type { Log } from "../../ledger/types.ts";
import { brokerName } from "../renderedLogs/notation.ts";
import { type BrokerStep, createBrokerLog, createTimestamper } from "../renderedLogs/brokerLog.ts";
import { StepJournal } from "../stepJournal.ts";
import { createLogDigester } from "./logDigest.ts";
import { processEvents } from "./projection.ts";
import { traceHeaders } from "./record.ts";

// The entry point of one broker process. It runs the elector and the ledger with their sockets, and writes
// the ledger file, a trace for each spec, and the log that a BlazingMQ broker would write.

export interface BrokerProcessConfig {
  /** The disk of a node that has never run. */
  readonly disk: Broker["disk"];
  readonly purpose: string;
}

/** Returns the files that all incarnations of a node append to. */
const outputFiles = ({
  folder,
  nodes,
  self,
}: ProcessContext): Readonly<Record<"ledger" | "election" | "log", string>> => ({
  ledger: path.join(folder, "ledger", `${self}.ndjson`),
  election: path.join(folder, "election", `${self}.ndjson`),
  log: path.join(folder, "brokers", `${brokerName({ nodes }, self)}.log`),
});

const openBrokerLog = (context: ProcessContext) => {
  const { nodes, self } = context;
  const filePath = outputFiles(context).log;
  mkdirSync(path.dirname(filePath), { recursive: true });
  return createBrokerLog({
    nodes,
    self,
    nextPid: () => process.pid,
    formatTimestamp: createTimestamper(),
    write: (line) => appendFileSync(filePath, `${line}\n`),
  });
};

/** Opens a trace for each spec. A step's id combines the ids of the latest event in both traces. */
const openTraces = (context: ProcessContext, { disk, purpose }: BrokerProcessConfig) => {
  const { nodes, self } = context;
  const header = traceHeaders({ nodes, repaired: isRepaired(disk) });
  const open = (spec: keyof typeof header): TraceRecorder =>
    recordTrace({ ...header[spec], purpose, file: outputFiles(context)[spec], node: self });
  const traces = { ledger: open("ledger"), election: open("election") };
  const latest = { ledger: "", election: "" };
  return {
    record: (events: ReturnType<typeof processEvents>, received = " "): string => {
      const [ledgerStep, electionStep] = received.split(" ");
      latest.ledger = recordEvents(traces.ledger, events.ledger, ledgerStep) ?? latest.ledger;
      latest.election = recordEvents(traces.election, events.election, electionStep) ?? latest.election;
      return `${latest.ledger} ${latest.election}`;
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

await serveNode<Broker>((context) => {
  const { self, nodes, token } = context;
  // The cast is safe because runProcesses.ts wrote the config.
  const config = context.config as BrokerProcessConfig;
  const { disk } = config;
  const { core, persist, disk: recovered } = openBroker(disk, { cluster: token });
  let votedIn = recovered.repaired?.votedIn ?? 0;
  const digestOf = createLogDigester();
  const versionOf = (written: Log): string => `${votedIn} ${digestOf(written)}`;
  const journal = new StepJournal("journal", Object.values(outputFiles(context)), versionOf(recovered.log));
  const traces = openTraces(context, config);
  const log = openBrokerLog(context);
  /** The state and the message with which the next recorded step began. */
  let lastInput: Pick<BrokerStep, "before" | "message"> | undefined;
  return {
    core: {
      ...core,
      step: (state, input) => {
        const { event } = input;
        lastInput = { before: state, message: event.kind === "message" ? event.message : undefined };
        return core.step(state, input);
      },
    },
    disk: recovered,
    persist: (state) => journal.end(() => persist(state)),
    sink: (transition) => {
      const { action, state, at } = transition;
      if (isRepaired(disk)) votedIn = Math.max(votedIn, state.elector.term);
      journal.begin(versionOf(state.ledger.log));
      if (lastInput !== undefined)
        log.logStep({ ...lastInput, action, after: state, config: disk.config, at });
      const id = traces.record(processEvents(transition, nodes), transition.received);
      if (lastInput?.before.elector.role !== "Leader" && state.elector.role === "Leader")
        process.stdout.write(`${self} became leader in term ${state.elector.term}\n`);
      return id;
    },
  };
});
