import { isDeepStrictEqual } from "node:util";
import type { Broker, BrokerState } from "../../broker/core.ts";
import { quorumControl, requestCommand } from "../../broker/simulate.ts";
import type { NodeId } from "../../cluster/core.ts";
import type { VirtualCluster } from "../../cluster/virtual/cluster.ts";
import type { ClusterState } from "../../ledger/types.ts";
import type { BrokerServers } from "./brokerServers.ts";

/** The queue that a leader must commit in a calm period, unless it has no room for another. */
export const CALM_QUEUE = "calm";

/** Time for the watchdog to fire twice, and for the election after it, so that a failure can say how a stall ends. */
const CALM_MS = 700_000;
/** A working cluster rarely needs longer. */
const USUAL_CALM_MS = 30_000;
/** A later recovery is a stall too. This is too early for BlazingMQ's watchdog to have ended one. */
const MAX_RECOVERY_MS = 120_000;
const MAX_CALM_STEPS = 20_000;
const CHECK_INTERVAL_MS = 500;

interface Request {
  readonly queue: string;
  readonly app: string;
}

/**
 * Ends all faults, and runs until a leader has committed a request and every node has caught up. Returns that leader,
 * or reports a violation. The operator restarts the nodes that a known weakness has left stuck.
 */
export const runCalmPeriod = async (servers: BrokerServers): Promise<NodeId | undefined> => {
  const { cluster, operator, waiting } = servers;
  if (cluster.violations.length > 0) return undefined;
  waiting.reset();
  cluster.recover();
  cluster.execute(quorumControl.set(0));
  const [start, maxSteps] = [cluster.scheduler.now, cluster.counts.steps + MAX_CALM_STEPS];
  const fail = (problem: string): void => {
    const headline = `the faults ended at ${start} ms, but ${problem}`;
    cluster.violations.push([headline, ...waiting.describe()].join("\n  "));
  };
  while (cluster.scheduler.now < start + CALM_MS && cluster.counts.steps < maxSteps) {
    const leader = findCommonLeader(cluster);
    const request = leader && sendRequest(servers, leader);
    await cluster.runFor(CHECK_INTERVAL_MS, Math.min(maxSteps, cluster.counts.steps + 300));
    if (cluster.violations.length > 0) return undefined;
    if (leader && request && haveCaughtUp(servers, leader.ledger.self, request)) {
      if (cluster.scheduler.now <= start + MAX_RECOVERY_MS) return leader.ledger.self;
      fail(`the cluster stalled until ${cluster.scheduler.now} ms`);
      return undefined;
    }
    if (cluster.scheduler.now > start + USUAL_CALM_MS) waiting.sample(cluster);
    operator.restartStuckNodes(cluster, statesOf(cluster));
  }
  waiting.sample(cluster);
  fail(`by ${cluster.scheduler.now} ms no leader has committed a request that reached every node`);
  return undefined;
};

export const statesOf = ({ processes }: VirtualCluster<Broker>): readonly BrokerState[] =>
  [...processes.values()].flatMap(({ latest }) => latest?.state ?? []);

const appsOf = ({ queues }: ClusterState, queue: string): string | undefined =>
  queues.find(([name]) => name === queue)?.[1].join();

/** Each request changes its queue, so that it cannot be mistaken for an earlier one. */
const sendRequest = ({ cluster, dimensions }: BrokerServers, { ledger }: BrokerState): Request => {
  const { queues } = ledger.log.state;
  const queue = (queues.length >= dimensions.limits.queues ? queues[0]?.[0] : undefined) ?? CALM_QUEUE;
  const app = appsOf(ledger.memory, queue) === "audit" ? "Audit" : "audit";
  cluster.execute(requestCommand({ kind: "assign", queue, apps: [app] }, ledger.self));
  return { queue, app };
};

/** Returns the leader, if all nodes are connected and have healed under it, and no fault is still to be detected. */
const findCommonLeader = (cluster: VirtualCluster<Broker>): BrokerState | undefined => {
  const states = statesOf(cluster);
  const leader = states.find(({ ledger }) => ledger.fsm === "LDR_HEALED");
  const { length } = cluster.nodes;
  const followsLeader = ({ ledger }: BrokerState): boolean =>
    ledger.status === "ACTIVE" && ledger.leader === leader?.ledger.self && ledger.peers.length === length - 1;
  return states.filter(followsLeader).length === length && cluster.network.isQuiet ? leader : undefined;
};

/**
 * Only the repaired protocol promises equal states and logs. In the original, a node may keep a gap or a removed queue
 * (S2, S11), and a rollover may put old records at the end of its log (S4, S10).
 */
const haveCaughtUp = (servers: BrokerServers, leader: NodeId, { queue, app }: Request): boolean => {
  const expected = servers.cluster.processes.get(leader)?.latest?.state.ledger;
  const hasCaughtUp = ({ ledger: { self, lsn, memory } }: BrokerState): boolean =>
    isDeepStrictEqual(lsn, expected?.lsn) &&
    appsOf(memory, queue) === app &&
    (!servers.dimensions.repaired ||
      [memory, servers.readBack(self).log.state].every(
        (copy) => JSON.stringify(copy) === JSON.stringify(expected?.log.state),
      ));
  return (
    findCommonLeader(servers.cluster)?.ledger.self === leader && statesOf(servers.cluster).every(hasCaughtUp)
  );
};
