import type { LogEvent } from "tla-conformance";
import { broker, type Broker, type BrokerDisk, type BrokerState } from "../../broker/core.ts";
import {
  type LedgerContents,
  type LedgerFileOptions,
  openLedgerFile,
  readLedger,
} from "../../broker/ledgerFile.ts";
import { MAX_RECORDS_PER_FILE } from "../../broker/limits.ts";
import { type BrokerProgram, LEDGER_FILE, openBroker } from "../../broker/openBroker.ts";
import { createBrokerDisk } from "../../broker/simulate.ts";
import type { Core, NodeId } from "../../cluster/core.ts";
import type { NodeTransition } from "../../cluster/tcp/node.ts";
import { TOKEN, VirtualCluster, type VirtualProgram } from "../../cluster/virtual/cluster.ts";
import type { CompletedStep } from "../../cluster/virtual/process.ts";
import { diskOf } from "../../cluster/world.ts";
import { formatLsn } from "../../broker/scenario.ts";
import { appendRecord, toRecord } from "../../ledger/log.ts";
import { toQueues } from "../../ledger/queues.ts";
import type { Log } from "../../ledger/types.ts";
import { createNodeMonitor } from "../ledger/nodeMonitor.ts";
import { numbering, processEvents, processNodeValue } from "../ledger/projection.ts";
import type { Dimensions, History } from "./dimensions.ts";

/** A power failure loses the end of the ledger file, up to this size. */
const MAX_LOST_BYTES = 600;

/** Complete nodes in a virtual cluster, and their events. A node's log is reported as it is read back from the disk. */
export class BrokerServers implements VirtualProgram<Broker> {
  readonly cluster: VirtualCluster<Broker>;
  readonly dimensions: Dimensions;
  readonly events: Readonly<Record<"ledger" | "election", LogEvent[]>> = { ledger: [], election: [] };
  /** The disks of nodes that have never run. */
  readonly disks: Readonly<Record<NodeId, BrokerDisk>>;
  /** Whether the steps are recorded, and checked by the monitor of cores. Both take long if the states are large. */
  recordsSteps = true;
  readonly #open: typeof openBroker;
  readonly #monitor = createNodeMonitor((violation) => this.cluster.violations.push(violation));
  readonly #monitoredCores = new Map<NodeId, Core<Broker>>();
  readonly #lastReads = new Map<NodeId, LedgerContents & { readonly rewrites: number }>();

  constructor(
    dimensions: Dimensions,
    open = openBroker,
    initialWaits: Readonly<Record<NodeId, number>> = {},
  ) {
    const { nodes, seed, timeouts } = dimensions;
    this.dimensions = dimensions;
    this.disks = Object.fromEntries(
      nodes.map((node) => [node, { ...createBrokerDisk(dimensions, initialWaits[node]), timeouts }]),
    );
    this.#open = open;
    this.cluster = new VirtualCluster<Broker>(nodes, seed, this);
  }

  /** Starts the nodes and runs a schedule. */
  async run(schedule: (servers: BrokerServers) => Promise<void>): Promise<BrokerServers> {
    try {
      for (const [node, history] of Object.entries(this.dimensions.histories)) this.#restore(node, history);
      this.cluster.recover();
      await schedule(this);
    } catch (error) {
      // The code under test also reads and writes disks outside its processes. The events so far remain as evidence.
      this.cluster.violations.push((error instanceof Error ? error.stack : undefined) ?? String(error));
    }
    return this;
  }

  /** Writes the ledger file of a node that has not started yet. */
  #restore(node: NodeId, { lsn, votedIn, lease, queues }: History): void {
    const file = openLedgerFile(LEDGER_FILE, this.#fileOptions(node));
    const partitions = file.log.state.partitions.map(() => ({ primary: null, lease }));
    const state = { queues: toQueues(queues.map((queue) => [queue, []])), partitions };
    const { repaired } = this.dimensions;
    file.write(appendRecord(file.log, toRecord(lsn, { kind: "snapshot", state })), repaired ? votedIn : 0);
    file.close();
    const [term, sequence] = lsn;
    const args = { i: this.#numberOf(node), term, sequence, lease, queues: { "#set": queues } };
    this.events.ledger.push({ node, action: "Restore", args });
    this.events.election.push({
      node,
      action: "Restore",
      args: { i: node, term: repaired ? votedIn : term },
    });
  }

  open(node: NodeId): BrokerProgram {
    const { core, disk, persist } = this.#open(diskOf(this, node), this.#fileOptions(node));
    const { nodes, room } = this.dimensions;
    const monitored = this.#monitor(core);
    monitored.create({ self: node, nodes, peers: [] }, disk);
    this.#monitoredCores.set(node, monitored);
    return {
      core: { ...core, step: (before, input) => core.step(this.#skipAhead(before, input), input) },
      disk:
        room === undefined ? disk : { ...disk, log: { ...disk.log, records: MAX_RECORDS_PER_FILE - room } },
      persist,
    };
  }

  onStep(node: NodeId, { before, input, transition }: CompletedStep<Broker>): void {
    const log = transition && this.#checkDisk(node, transition);
    if (!this.recordsSteps) return;
    const skipped = this.#skipAhead(before, input);
    if (skipped !== before)
      this.events.ledger.push({
        node,
        action: "SkipTo",
        args: { i: this.#numberOf(node), sequence: skipped.ledger.lsn[1] },
      });
    // The monitor repeats the step, because it must not see one that a crash has interrupted.
    this.#monitoredCores.get(node)?.step(skipped, input);
    if (transition && log) this.#record(node, transition, log);
  }

  onCrash(node: NodeId): void {
    const { nodes, losesPower } = this.dimensions;
    const written = this.readBack(node);
    if (losesPower)
      diskOf(this.cluster, node).truncateSync(
        LEDGER_FILE,
        Math.max(0, written.bytes - this.cluster.random.integer(0, MAX_LOST_BYTES)),
      );
    const { log, votedIn } = this.readBack(node);
    const { elector, ledger } = broker.create(
      { self: node, nodes, peers: [] },
      { ...diskOf(this, node), log, repaired: { votedIn } },
    );
    const [i, lost] = [this.#numberOf(node), written.log.records - log.records];
    this.events.ledger.push({
      node,
      ...(lost === 0 ? { action: "Crash", args: { i } } : { action: "PowerFailure", args: { i, lost } }),
      state: { node: { "#at": [[i, processNodeValue(ledger, numbering(nodes))]] } },
    });
    this.events.election.push({
      node,
      action: "Crash",
      args: { i: node },
      state: { durableTerm: { "#at": [[node, elector.term]] } },
    });
  }

  /** Returns what a new process would read from a node's ledger file now. */
  readBack(node: NodeId): LedgerContents {
    const { rewrites } = diskOf(this.cluster, node);
    const last = this.#lastReads.get(node);
    const contents = readLedger(
      LEDGER_FILE,
      this.#fileOptions(node),
      last?.rewrites === rewrites ? last : undefined,
    );
    this.#lastReads.set(node, { ...contents, rewrites });
    return contents;
  }

  #record(node: NodeId, transition: NodeTransition<Broker>, log: Log): void {
    const { action } = transition;
    // The actions of a step are written together, after the last one.
    const ledger = action.ledger.map((result) =>
      result === action.ledger.at(-1) ? { ...result, state: { ...result.state, log } } : result,
    );
    const events = processEvents({ ...transition, action: { ...action, ledger } }, this.dimensions.nodes);
    for (const spec of ["ledger", "election"] as const)
      for (const event of events[spec]) this.events[spec].push({ ...event, node });
  }

  /** Requires that a step is on the disk, and returns the log that is there. */
  #checkDisk(node: NodeId, { action, state }: NodeTransition<Broker>): Log {
    const { log, votedIn } = this.readBack(node);
    const [written, expected] = [formatLsn(log.lsn), formatLsn(state.ledger.log.lsn)];
    if (written !== expected)
      this.cluster.report(
        node,
        `ends or sends in ${action.name} with LSN ${expected} in its log, but ${written} on its disk`,
      );
    if (this.dimensions.repaired && votedIn < state.elector.term)
      this.cluster.report(
        node,
        `ends or sends in ${action.name} with term ${state.elector.term}, but ${votedIn} on its disk`,
      );
    if (
      action.ledger.some((result) => result.action.name === "Rollover") &&
      log.records !== state.ledger.log.records
    )
      this.cluster.report(
        node,
        `has ${state.ledger.log.records} records after a rollover, but ${log.records} on its disk`,
      );
    if (diskOf(this.cluster, node).openFiles > 1) this.cluster.report(node, "leaves an old ledger file open");
    return log;
  }

  /** Each term starts with the sequence number 0, so only a skip reaches a large one. */
  #skipAhead(state: BrokerState, { event }: CompletedStep<Broker>["input"]): BrokerState {
    const { fsm, lsn } = state.ledger;
    const { sequence } = this.dimensions;
    return event.kind === "assign" && fsm === "LDR_HEALED" && lsn[1] < sequence
      ? { ...state, ledger: { ...state.ledger, lsn: [lsn[0], sequence] } }
      : state;
  }

  #numberOf(node: NodeId): number {
    return numbering(this.dimensions.nodes)(node);
  }

  #fileOptions(node: NodeId): LedgerFileOptions {
    return { cluster: TOKEN, partitions: this.dimensions.partitions, files: diskOf(this.cluster, node) };
  }
}
