import { isDeepStrictEqual } from "node:util";
import type { Broker, BrokerState } from "../../broker/core.ts";
import { quorumControl, requestCommand } from "../../broker/simulate.ts";
import type { NodeId } from "../../cluster/core.ts";
import type { VirtualCluster } from "../../cluster/virtual/cluster.ts";
import { formatLsn } from "../../broker/scenario.ts";
import type { ClusterState } from "../../ledger/types.ts";
import type { BrokerServers } from "./brokerServers.ts";

/** The queue that a leader must commit in a calm period. Its app changes with each attempt. */
export const CALM_QUEUE = "calm";

/** Time for the watchdog to fire twice, and for the election after it. */
const CALM_MS = 700_000;
const MAX_CALM_STEPS = 20_000;
const CHECK_INTERVAL_MS = 500;

/**
 * Ends all faults, and runs until a leader has committed a request and every node has caught up. Returns that leader,
 * or reports a violation.
 */
export const runCalmPeriod = async (servers: BrokerServers): Promise<NodeId | undefined> => {
  const { cluster, dimensions } = servers;
  if (cluster.violations.length > 0) return undefined;
  cluster.recover();
  cluster.execute(quorumControl.set(0));
  const [deadline, maxSteps] = [cluster.scheduler.now + CALM_MS, cluster.counts.steps + MAX_CALM_STEPS];
  while (
    cluster.violations.length === 0 &&
    cluster.scheduler.now < deadline &&
    cluster.counts.steps < maxSteps
  ) {
    const leader = findCommonLeader(cluster);
    const app = leader && appOf(leader.ledger.memory) === "audit" ? "billing" : "audit";
    if (leader)
      cluster.execute(requestCommand({ kind: "assign", queue: CALM_QUEUE, apps: [app] }, leader.ledger.self));
    await cluster.runFor(CHECK_INTERVAL_MS, Math.min(maxSteps, cluster.counts.steps + 300));
    if (leader && haveCaughtUp(servers, leader.ledger.self, app)) return leader.ledger.self;
    for (const node of findKnownDeadlocks(statesOf(cluster), dimensions.repaired)) {
      cluster.kill(node);
      cluster.recover();
    }
  }
  const states = cluster.nodes.map((node) => describeNode(cluster, node));
  cluster.violations.push(
    `without faults, no leader commits a request that reaches every node: ${states.join("; ")}`,
  );
  return undefined;
};

export const statesOf = ({ processes }: VirtualCluster<Broker>): readonly BrokerState[] =>
  [...processes.values()].flatMap(({ latest }) => latest?.state ?? []);

const appOf = ({ queues }: ClusterState): string | undefined =>
  queues.find(([name]) => name === CALM_QUEUE)?.[1][0];

/** Returns the leader, if all nodes are connected and have healed under it, and no fault is still to be detected. */
const findCommonLeader = (cluster: VirtualCluster<Broker>): BrokerState | undefined => {
  const states = statesOf(cluster);
  const leader = states.find(({ ledger }) => ledger.fsm === "LDR_HEALED");
  const { length } = cluster.nodes;
  const followsLeader = ({ ledger }: BrokerState): boolean =>
    ledger.status === "ACTIVE" && ledger.leader === leader?.ledger.self && ledger.peers.length === length - 1;
  return states.filter(followsLeader).length === length && cluster.network.isQuiet ? leader : undefined;
};

/** Only the repaired protocol promises equal states. In the original, a node may keep a gap or a removed queue (S2, S11). */
const haveCaughtUp = (servers: BrokerServers, leader: NodeId, app: string): boolean => {
  const expected = servers.readBack(leader).log;
  const hasCaughtUp = ({ ledger: { self, memory } }: BrokerState): boolean => {
    const { lsn, state } = servers.readBack(self).log;
    return (
      isDeepStrictEqual(lsn, expected.lsn) &&
      [memory, state].every(
        (copy) =>
          appOf(copy) === app &&
          (!servers.dimensions.repaired || JSON.stringify(copy) === JSON.stringify(expected.state)),
      )
    );
  };
  return (
    findCommonLeader(servers.cluster)?.ledger.self === leader && statesOf(servers.cluster).every(hasCaughtUp)
  );
};

/**
 * Returns the nodes that an operator must restart, because the specs show that the protocol never recovers from their
 * state (docs/blazingmq/findings.md). Trace validation still decides whether a node was allowed to get there.
 */
const findKnownDeadlocks = (states: readonly BrokerState[], repaired: boolean): readonly NodeId[] => {
  const leaders = states.filter(({ elector }) => elector.role === "Leader");
  const hasRivalOfSameTerm = (state: BrokerState): boolean =>
    leaders.includes(state) &&
    leaders.some((rival) => rival !== state && rival.elector.term === state.elector.term);
  // S1: the state machine has not noticed that one leader has directly replaced another.
  const hasMissedSwitch = ({ ledger }: BrokerState): boolean =>
    !repaired && ledger.status === "PASSIVE" && ledger.fsm.endsWith("_HEALED");
  return states
    .filter((state) => hasRivalOfSameTerm(state) || hasMissedSwitch(state))
    .map(({ ledger }) => ledger.self);
};

const describeNode = ({ processes }: VirtualCluster<Broker>, node: NodeId): string => {
  const state = processes.get(node)?.latest?.state;
  if (state === undefined) return `${node} has no process`;
  const { elector, ledger } = state;
  return `${node} is ${elector.role} in term ${elector.term} and ${ledger.fsm}, with LSN ${formatLsn(ledger.log.lsn)} and ${ledger.peers.length} connections`;
};
