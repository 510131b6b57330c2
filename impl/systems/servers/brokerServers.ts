import type { LogEvent } from "tla-conformance";
import { broker, type Broker, type BrokerDisk, type BrokerState } from "../../broker/core.ts";
import { type LedgerContents, openLedgerFile } from "../../broker/ledgerFile.ts";
import { type BrokerProgram, LEDGER_FILE, openBroker } from "../../broker/openBroker.ts";
import { createBrokerDisk } from "../../broker/simulate.ts";
import type { Core, NodeId } from "../../cluster/core.ts";
import type { NodeTransition } from "../../cluster/tcp/node.ts";
import { type Crash, VirtualCluster, type VirtualProgram } from "../../cluster/virtual/cluster.ts";
import type { CompletedStep } from "../../cluster/virtual/coreObserver.ts";
import type { VirtualDisk } from "../../cluster/virtual/disk.ts";
import { TOKEN } from "../../cluster/virtual/tampering.ts";
import { describeError } from "../../cluster/virtual/violations.ts";
import { diskOf, valueOf } from "../../cluster/world.ts";
import { configFor } from "../../elector/create.ts";
import { appendRecord, toRecord } from "../../ledger/log.ts";
import type { Log } from "../../ledger/types.ts";
import { createNodeMonitor } from "../ledger/nodeMonitor.ts";
import { numbering, processEvents, processNodeValue } from "../ledger/projection.ts";
import { withAdmissionMonitor } from "./admissionMonitor.ts";
import { DecoderMonitor } from "./decoderMonitor.ts";
import type { Dimensions, History } from "./dimensions.ts";
import { type LedgerHost, LedgerMonitor } from "./ledgerMonitor.ts";
import { Operator } from "./operator.ts";
import { WaitingNodes } from "./waitingNodes.ts";

/** The specs know only 50 terms of a run. A cluster that never recovers has more, and its trace ends there. */
const MAX_RECORDED_TERMS = 45;

/** Complete nodes in a virtual cluster, and their events. A node's log is reported as it is read back from the disk. */
export class BrokerServers implements VirtualProgram<Broker> {
  readonly cluster: VirtualCluster<Broker>;
  readonly dimensions: Dimensions;
  /** The disks of nodes that have never run. */
  readonly disks: Readonly<Record<NodeId, BrokerDisk>>;
  readonly waiting = new WaitingNodes();
  readonly operator: Operator;
  /** Whether the steps are recorded, and checked by the monitors of cores. Both take long if the states are large. */
  recordsSteps = true;
  /** Each returns its events. Most runs are only monitored, and never need them. */
  readonly #recorded: (() => Partial<Events>)[] = [];
  readonly #open: typeof openBroker;
  readonly #monitor = createNodeMonitor((violation) =>
    this.cluster.violations.push(`at ${this.cluster.scheduler.now} ms, ${violation}`),
  );
  readonly #monitoredCores = new Map<NodeId, Core<Broker>>();
  readonly #decoders = new DecoderMonitor();
  readonly #ledgers: Readonly<Record<NodeId, LedgerMonitor>>;

  constructor(
    dimensions: Dimensions,
    open = openBroker,
    initialWaits: Readonly<Record<NodeId, number>> = {},
  ) {
    const { nodes, seed, timeouts, limits, elector, serverLimits, repaired } = dimensions;
    const byNode = <Value>(valueOf: (node: NodeId) => Value): Record<NodeId, Value> =>
      Object.fromEntries(nodes.map((node) => [node, valueOf(node)]));
    this.dimensions = dimensions;
    this.disks = byNode((node) => {
      const disk = createBrokerDisk(dimensions, initialWaits[node]);
      return { ...disk, config: configFor(nodes.length, { ...disk.config, ...elector }), timeouts, limits };
    });
    this.operator = new Operator(dimensions);
    this.#open = open;
    this.cluster = new VirtualCluster<Broker>(nodes, seed, this, serverLimits);
    const monitorOf = (node: NodeId): LedgerMonitor =>
      new LedgerMonitor({
        options: this.#fileOptions(diskOf(this.cluster, node)),
        persistsVotes: repaired,
        open: () => this.openOn(node, diskOf(this.cluster, node)),
        report: (violation) => this.cluster.report(node, violation),
      });
    this.#ledgers = byNode(monitorOf);
  }

  /** Returns the trace of each spec. */
  events(): Events {
    const parts = this.#recorded.map((eventsOf) => eventsOf());
    return {
      ledger: parts.flatMap(({ ledger = [] }) => ledger),
      election: parts.flatMap(({ election = [] }) => election),
    };
  }

  /** Returns what has happened that no branch of the code shows. It guides the choice of the corpus. */
  situations(): readonly string[] {
    const { disks, network } = this.cluster;
    const mode = this.dimensions.flushes ? "with flushes" : "without flushes";
    const onDisks = Object.values(disks).flatMap(({ situations }) =>
      [...situations].map((text) => `${text} ${mode}`),
    );
    return [...new Set([...onDisks, ...network.situations, ...this.#decoders.checkedPlaces])];
  }

  /** Writes the disks of the nodes, and runs a schedule, which must start them. */
  async run(schedule: (servers: BrokerServers) => Promise<void>): Promise<BrokerServers> {
    try {
      for (const [node, history] of Object.entries(this.dimensions.histories)) this.#restore(node, history);
      await schedule(this);
    } catch (error) {
      // The code under test also reads and writes disks outside its processes. The events so far remain as evidence.
      this.cluster.violations.push(describeError(error));
    }
    return this;
  }

  /** Starts the program of a node on any disk, without monitors. */
  openOn(node: NodeId, files: VirtualDisk): BrokerProgram {
    const { cluster, flushes } = this.#fileOptions(files);
    return this.#open(diskOf(this, node), { cluster, flushes, files });
  }

  open(node: NodeId): BrokerProgram {
    const { core, disk, persist } = this.openOn(node, diskOf(this.cluster, node));
    const { nodes, limits } = this.dimensions;
    valueOf(this.#ledgers, node).noteOpen(disk);
    const monitored = this.#monitor(core);
    // The settings must not come from the code under test.
    monitored.create(
      { self: node, nodes, peers: [] },
      { ...diskOf(this, node), log: disk.log, repaired: disk.repaired },
    );
    this.#monitoredCores.set(node, monitored);
    const step: Core<Broker>["step"] = (before, input) => core.step(this.#skipAhead(before, input), input);
    const report = (violation: string): void => this.cluster.report(node, violation);
    return { core: withAdmissionMonitor({ ...core, step }, limits, report), disk, persist };
  }

  onStep(node: NodeId, step: CompletedStep<Broker>): void {
    this.#noteStep(node, step, step.transition && valueOf(this.#ledgers, node).noteStep(step.transition));
  }

  onCrash(node: NodeId, { hasBegun, interrupted }: Crash<Broker>): void {
    const { nodes, losesPower, flushes } = this.dimensions;
    const monitor = valueOf(this.#ledgers, node);
    // In the spec, a node without a process loses no records.
    const mayLosePower = (losesPower || flushes) && (hasBegun || !monitor.hasUnsyncedSteps);
    const { log, votedIn, hasInterruptedStep, lost } = monitor.noteCrash(
      interrupted?.transition,
      mayLosePower && !this.cluster.random.oneIn(3),
    );
    if (interrupted && hasInterruptedStep) this.#noteStep(node, interrupted, log);
    if (!hasBegun || !this.recordsSteps) return;
    const { elector, ledger } = broker.create(
      { self: node, nodes, peers: [] },
      { ...diskOf(this, node), log, repaired: { votedIn } },
    );
    const i = this.#numberOf(node);
    const crash =
      lost === 0 ? { action: "Crash", args: { i } } : { action: "PowerFailure", args: { i, lost } };
    this.#recorded.push(() => ({
      ledger: [
        { node, ...crash, state: { node: { "#at": [[i, processNodeValue(ledger, numbering(nodes))]] } } },
      ],
      election: [
        {
          node,
          action: "Crash",
          args: { i: node },
          state: { durableTerm: { "#at": [[node, elector.term]] } },
        },
      ],
    }));
  }

  /** Returns what a new process would read from a node's ledger file now. */
  readBack(node: NodeId): LedgerContents {
    return valueOf(this.#ledgers, node).readBack();
  }

  /** Writes the ledger file of a node that has not started yet. */
  #restore(node: NodeId, { lsn, votedIn, lease, queues }: History): void {
    const file = openLedgerFile(LEDGER_FILE, {
      ...this.#fileOptions(diskOf(this.cluster, node)),
      flushes: true,
    });
    const partitions = file.log.state.partitions.map(() => ({ primary: null, lease }));
    const state = { queues: queues.toSorted().map((queue) => [queue, []] as const), partitions };
    const { repaired } = this.dimensions;
    file.write(appendRecord(file.log, toRecord(lsn, { kind: "snapshot", state })), repaired ? votedIn : 0);
    file.close();
    valueOf(this.#ledgers, node).noteRestore();
    const [term, sequence] = lsn;
    const args = { i: this.#numberOf(node), term, sequence, lease, queues: { "#set": queues } };
    this.#recorded.push(() => ({
      ledger: [{ node, action: "Restore", args }],
      election: [{ node, action: "Restore", args: { i: node, term: repaired ? votedIn : term } }],
    }));
  }

  /** `log` is on the disk after the step, unless the step had no action. */
  #noteStep(node: NodeId, step: CompletedStep<Broker>, log: Log | undefined): void {
    const { before, input, transition } = step;
    const { event } = input;
    // The elector and the ledger share a node's timers, and a branch in one does not show the state of the other.
    const last = transition?.action.ledger.at(-1);
    if (step.tasks.cancelledTimers.length > 0 && last)
      this.cluster.network.situations.add(`${before.ledger.fsm}: ${last.action.name} to ${last.state.fsm}`);
    this.waiting.noteStep(node, step, this.cluster.scheduler.now);
    this.operator.noteStep(node, step);
    const { votedIn = 0 } = this.dimensions.histories[node] ?? {};
    if ((transition?.state.elector.term ?? 0) > votedIn + MAX_RECORDED_TERMS) this.recordsSteps = false;
    const core = this.#monitoredCores.get(node);
    if (!this.recordsSteps || core === undefined) return;
    const skipped = this.#skipAhead(before, input);
    if (skipped !== before) {
      const args = { i: this.#numberOf(node), sequence: skipped.ledger.lsn[1] };
      this.#recorded.push(() => ({ ledger: [{ node, action: "SkipTo", args }] }));
    }
    // The monitor repeats the step, because it must not see one that a crash has undone.
    core.step(skipped, input);
    if (transition && log) this.#recorded.push(() => this.#eventsOf(node, transition, log));
    if (event.kind === "message")
      for (const violation of this.#decoders.violations(event.message, core.decode))
        this.cluster.report(node, violation);
  }

  #eventsOf(node: NodeId, transition: NodeTransition<Broker>, log: Log): Events {
    const { action } = transition;
    // The actions of a step are written together, after the last one.
    const results = action.ledger.map((result) =>
      result === action.ledger.at(-1) ? { ...result, state: { ...result.state, log } } : result,
    );
    const { ledger, election } = processEvents(
      { ...transition, action: { ...action, ledger: results } },
      this.dimensions.nodes,
    );
    const withNode = (event: LogEvent): LogEvent => ({ ...event, node });
    return { ledger: ledger.map(withNode), election: election.map(withNode) };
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

  #fileOptions(files: VirtualDisk): LedgerHost["options"] {
    const { partitions, flushes } = this.dimensions;
    return { cluster: TOKEN, partitions, flushes, files };
  }
}

export type Events = Readonly<Record<"ledger" | "election", readonly LogEvent[]>>;
