import type { Broker } from "../../broker/core.ts";
import type { openBroker } from "../../broker/openBroker.ts";
import { quorumControl, requestCommand } from "../../broker/simulate.ts";
import type { NodeId } from "../../cluster/core.ts";
import { drawForce, drawQuorum } from "../../cluster/quorums.ts";
import { drawSchedule } from "../../cluster/randomSchedule.ts";
import type { ScriptCommand, ScriptEntry } from "../../cluster/script.ts";
import { connectStrangers, VISIT_MS } from "../../cluster/virtual/strangers.ts";
import { peersOf } from "../../cluster/world.ts";
import { BrokerServers } from "./brokerServers.ts";
import { runCalmPeriod } from "./calmPeriod.ts";
import { APPS, type Dimensions } from "./dimensions.ts";

const FAULTS_MS = 60_000;
const HEARTBEAT_PERIOD_MS = 2000;
const REQUEST_INTERVAL_MS = 3000;

/**
 * Runs one schedule: random faults, and then the crash of a busy leader whose followers lag. A calm period follows each.
 * Tests pass a faulty `open`.
 */
export const simulateServers = (dimensions: Dimensions, open?: typeof openBroker): Promise<BrokerServers> => {
  const { nodes, seed } = dimensions;
  const steps = (FAULTS_MS / HEARTBEAT_PERIOD_MS) * nodes.length;
  const { delays, initialWaits, script } = drawSchedule({ nodes, seed, steps, faults: true }, [
    drawQuorum(quorumControl),
    drawForce(quorumControl),
  ]);
  return new BrokerServers(dimensions, open, initialWaits).run(async (servers) => {
    const { cluster } = servers;
    cluster.network.delays = delays;
    await cluster.play(
      [...script, ...drawRequests(servers, FAULTS_MS / REQUEST_INTERVAL_MS, FAULTS_MS)],
      FAULTS_MS,
      3 * steps,
    );
    const leader = await runCalmPeriod(servers);
    if (leader === undefined) return;
    await visitWithStrangers(servers);
    await crashBusyLeader(servers, leader);
    await runCalmPeriod(servers);
  });
};

/** Queue requests go to every node, but only an active leader acts on them. Clients repeat some requests. */
const drawRequests = (
  { cluster: { random, nodes }, dimensions }: BrokerServers,
  count: number,
  ms: number,
): readonly ScriptEntry<Broker>[] => {
  const drawRequest = (): ScriptCommand<Broker> => {
    if (random.oneIn(5)) return requestCommand({ kind: "rollover" }, random.oneOf(nodes));
    const queue = random.oneOf(dimensions.queues);
    const apps = Array.from({ length: random.integer(0, 3) }, () => random.oneOf(APPS));
    return requestCommand(random.oneIn(4) ? { kind: "unassign", queue } : { kind: "assign", queue, apps });
  };
  const entries = Array.from({ length: count }, () => ({
    at: random.integer(0, ms - 1),
    command: drawRequest(),
  }));
  return [...entries, ...entries.filter(() => random.oneIn(4))];
};

/** A short phase ends early if it takes this many steps, which only a fault of the code can cause. */
const stepLimit = ({ cluster }: BrokerServers): number => cluster.counts.steps + 2000;

const visitWithStrangers = async (servers: BrokerServers): Promise<void> => {
  const { cluster } = servers;
  const visits = cluster.nodes.map((node) => ({
    node,
    violations: connectStrangers(cluster.network, cluster.portOf(node)),
  }));
  await cluster.runFor(VISIT_MS, stepLimit(servers));
  for (const { node, violations } of visits)
    for (const violation of violations()) cluster.report(node, violation);
};

const crashBusyLeader = async (servers: BrokerServers, leader: NodeId): Promise<void> => {
  const { cluster, dimensions } = servers;
  const { random } = cluster;
  for (const to of peersOf(cluster, leader)) {
    const lag = random.integer(1, dimensions.maxLagMs);
    cluster.execute({ kind: "delay", link: { from: leader, to }, range: { min: lag, max: lag } });
  }
  await cluster.play(drawRequests(servers, 6, dimensions.maxLagMs), dimensions.maxLagMs, stepLimit(servers));
  cluster.killInWrite(leader);
  if (random.oneIn(3)) cluster.execute(requestCommand({ kind: "rollover" }, leader));
  await cluster.play(drawRequests(servers, 3, 10), random.integer(3500, 8000), stepLimit(servers));
};
