import type { Broker, BrokerState } from "../../broker/core.ts";
import type { NodeId } from "../../cluster/core.ts";
import type { VirtualCluster } from "../../cluster/virtual/cluster.ts";
import type { CompletedStep } from "../../cluster/virtual/coreObserver.ts";
import { findWeaknesses, type Weakness } from "../ledger/knownWeaknesses.ts";
import type { Dimensions } from "./dimensions.ts";

export interface Restart {
  /** The seed of the schedule. */
  readonly seed: number;
  readonly node: NodeId;
  readonly kind: Weakness["kind"];
  /** Whether no leader was serving clients. */
  readonly isOutage: boolean;
}

/** Restarts the nodes that a known weakness of the protocol has left stuck, and lists every such restart. */
export class Operator {
  readonly restarts: Restart[] = [];
  readonly #dimensions: Dimensions;
  /** For each node that has rejected the latest snapshot of its leader, the term of that leader. */
  readonly #rejectedTerms = new Map<NodeId, number>();

  constructor(dimensions: Dimensions) {
    this.#dimensions = dimensions;
  }

  noteStep(node: NodeId, { before: { ledger }, input: { event }, tasks }: CompletedStep<Broker>): void {
    if (event.kind !== "message" || event.message.kind !== "Snapshot" || event.from !== ledger.leader) return;
    if (tasks.messages.some(({ message }) => message.kind === "Ack")) this.#rejectedTerms.delete(node);
    else this.#rejectedTerms.set(node, ledger.term);
  }

  /** `states` are those of all running nodes. */
  restartStuckNodes(cluster: VirtualCluster<Broker>, states: readonly BrokerState[]): void {
    const { seed, repaired } = this.#dimensions;
    const isOutage = !states.some(
      ({ ledger }) => ledger.leader === ledger.self && ledger.status === "ACTIVE",
    );
    const hasRejected = (node: NodeId): boolean =>
      states.some(({ ledger }) => ledger.self === node && ledger.term === this.#rejectedTerms.get(node));
    for (const { node, kind, isDeadlock } of findWeaknesses(states, repaired)) {
      // Newer leases alone are no deadlock: the leader may be replaced before its snapshot arrives.
      if (!isDeadlock || (kind === "olderLeases" && !hasRejected(node))) continue;
      this.restarts.push({ seed, node, kind, isOutage });
      cluster.kill(node);
      cluster.recover();
    }
  }
}

const STUCK_NODES: Readonly<Record<Exclude<Weakness["kind"], "otherQueues">, string>> = {
  olderLeases: "followers that had rejected a snapshot",
  loweredQuorum: "leaders that waited for LSNs after their quorum was lowered",
  passive: "nodes that stayed passive",
  twoLeaders: "leaders of the same term",
};

/** Returns a line for each known weakness that needed restarts. */
export const describeRestarts = (restarts: readonly Restart[]): readonly string[] =>
  Object.entries(STUCK_NODES).flatMap(([kind, nodes]) => {
    const matching = restarts.filter((restart) => restart.kind === kind);
    if (matching.length === 0) return [];
    const seeds = [...new Set(matching.map(({ seed }) => seed))].sort((left, right) => left - right);
    const outages = matching.filter(({ isOutage }) => isOutage).length;
    const details = [
      ...(outages > 0 ? [`${outages} while no leader served clients`] : []),
      `${seeds.length === 1 ? "seed" : "seeds"} ${seeds.join(", ")}`,
    ];
    return `restarts of ${nodes}, a known weakness: ${matching.length} (${details.join("; ")})`;
  });
