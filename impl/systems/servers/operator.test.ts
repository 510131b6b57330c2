import { expect, test } from "vitest";
import { PROMPT_DETECTION } from "../../../traces/scenario/faults.ts";
import { LEDGER_TIMEOUTS_MS } from "../../broker/core.ts";
import { BROKER_LIMITS } from "../../broker/limits.ts";
import { openBroker } from "../../broker/openBroker.ts";
import { quorumControl, requestCommand } from "../../broker/simulate.ts";
import type { NodeId } from "../../cluster/core.ts";
import { SERVER_LIMITS } from "../../cluster/tcp/limits.ts";
import { serverNames } from "../../cluster/world.ts";
import type { LedgerState } from "../../ledger/types.ts";
import { findWeaknesses } from "../ledger/knownWeaknesses.ts";
import { BrokerServers } from "./brokerServers.ts";
import { runCalmPeriod, statesOf } from "./calmPeriod.ts";
import { drawDimensions } from "./dimensions.ts";
import { describeRestarts, type Restart } from "./operator.ts";

/** Runs the cluster step by step, until the ledger of a node meets a condition. */
const runUntil = async (
  { cluster }: BrokerServers,
  node: NodeId,
  isMet: (ledger: LedgerState) => boolean,
): Promise<void> => {
  const deadline = cluster.scheduler.now + 60_000;
  while (!statesOf(cluster).some(({ ledger }) => ledger.self === node && isMet(ledger))) {
    expect(cluster.violations).toEqual([]);
    expect(cluster.scheduler.now, `the wait for ${node}`).toBeLessThan(deadline);
    await cluster.runFor(1000, cluster.counts.steps + 1);
  }
};

/** S2 is the first to scout. */
const createServers = (repaired: boolean): BrokerServers => {
  const dimensions = {
    ...drawDimensions(1),
    nodes: serverNames(3),
    repaired,
    losesPower: false,
    histories: {},
    limits: BROKER_LIMITS,
    serverLimits: SERVER_LIMITS,
    timeouts: LEDGER_TIMEOUTS_MS,
    elector: {},
  };
  return new BrokerServers(dimensions, openBroker, { S1: 2000, S2: 1000 });
};

/** Plays the faults of gap-older-lease.scenario, up to the step in which S2 sends its snapshot to S3. */
const electLeaderWithGap = async (repaired: boolean): Promise<BrokerServers> => {
  const servers = createServers(repaired);
  const { cluster } = servers;
  await runCalmPeriod(servers);
  // S1 leads the next term, and S2 stays the primary.
  for (const node of cluster.nodes) cluster.kill(node);
  for (const node of ["S1", "S3"]) cluster.execute({ kind: "start", node });
  await cluster.runFor(1500, Infinity);
  await runCalmPeriod(servers);
  const link = { from: "S2", to: "S1" };
  cluster.execute({ kind: "cut", links: [link], detectionDelay: PROMPT_DETECTION });
  await runUntil(servers, "S3", ({ memory }) => memory.partitions[0]?.primary === "S1");
  await runUntil(servers, "S2", ({ leader }) => leader === null);
  cluster.execute({ kind: "heal", links: [link] });
  await runUntil(servers, "S1", ({ peers }) => peers.includes("S2"));
  // The registration of S2 never arrives, so the update is not followed by a snapshot.
  cluster.execute({ kind: "cut", links: [link], detectionDelay: null });
  await runUntil(servers, "S2", ({ leader }) => leader === "S1");
  cluster.execute(requestCommand({ kind: "assign", queue: "orders", apps: [] }, "S1"));
  await cluster.runFor(100, Infinity);
  cluster.kill("S1");
  // Only S2 can win the election.
  cluster.execute(quorumControl.set(3, "S3"));
  await runUntil(servers, "S2", ({ fsm }) => fsm === "LDR_HEALING_STG3");
  return servers;
};

const restartStuckNodes = ({ cluster, operator }: BrokerServers): readonly Restart[] => {
  operator.restartStuckNodes(cluster, statesOf(cluster));
  return operator.restarts;
};

test("a follower with newer leases is restarted only after it has rejected a snapshot", async () => {
  const servers = await electLeaderWithGap(false);
  expect(findWeaknesses(statesOf(servers.cluster), false)).toMatchObject([
    { node: "S3", kind: "olderLeases" },
  ]);
  expect(restartStuckNodes(servers)).toEqual([]);
  await servers.cluster.runFor(100, Infinity);
  expect(restartStuckNodes(servers)).toEqual([{ seed: 1, node: "S3", kind: "olderLeases", isOutage: true }]);
});

test.each([
  { repaired: false, restarted: ["S3"] },
  { repaired: true, restarted: [] },
])(
  "the calm period after a gap restarts $restarted (repaired: $repaired)",
  async ({ repaired, restarted }) => {
    const servers = await electLeaderWithGap(repaired);
    await runCalmPeriod(servers);
    expect(servers.cluster.violations).toEqual([]);
    expect(servers.operator.restarts.map(({ node }) => node)).toEqual(restarted);
  },
);

test.each([false, true])(
  "a leader that missed a lowered quorum is restarted (repaired: %s)",
  async (repaired) => {
    const servers = createServers(repaired);
    const { cluster } = servers;
    cluster.recover();
    await runUntil(servers, "S2", ({ fsm }) => fsm === "LDR_HEALING_STG1");
    cluster.execute(quorumControl.set(4, "S2"));
    await cluster.runFor(5000, Infinity);
    expect(restartStuckNodes(servers)).toEqual([]);
    await runCalmPeriod(servers);
    expect(cluster.violations).toEqual([]);
    expect(servers.operator.restarts).toEqual([
      { seed: 1, node: "S2", kind: "loweredQuorum", isOutage: true },
    ]);
  },
);

test("restarts are counted for each weakness, with their outages and seeds", () => {
  const restart = { seed: 12, node: "S1", kind: "olderLeases", isOutage: false } as const;
  expect(
    describeRestarts([
      restart,
      restart,
      { ...restart, kind: "passive" },
      { ...restart, seed: 7, isOutage: true },
    ]),
  ).toEqual([
    "restarts of followers that had rejected a snapshot, a known weakness: 3 (1 while no leader served clients; seeds 7, 12)",
    "restarts of nodes that stayed passive, a known weakness: 1 (seed 12)",
  ]);
});
