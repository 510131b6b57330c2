import { linksAmong, PROMPT_DETECTION } from "../../../traces/scenario/faults.ts";
import type { Broker } from "../../broker/core.ts";
import { MAX_UNCOMMITTED } from "../../broker/limits.ts";
import type { openBroker } from "../../broker/openBroker.ts";
import { quorumControl, requestCommand } from "../../broker/simulate.ts";
import type { NodeId } from "../../cluster/core.ts";
import type { ScriptCommand } from "../../cluster/script.ts";
import { peersOf, serverNames } from "../../cluster/world.ts";
import { BrokerServers } from "./brokerServers.ts";
import { runCalmPeriod } from "./calmPeriod.ts";
import { drawDimensions } from "./dimensions.ts";

/** With two nodes, one that has been overloaded soon leads again. */
const nodes = serverNames(2);

/** The ways in which a leader can be kept from committing. */
const STALLS: readonly ((leader: NodeId) => readonly ScriptCommand<Broker>[])[] = [
  () => [quorumControl.set(nodes.length + 1)],
  (leader) => peersOf({ nodes }, leader).map((node) => ({ kind: "pause", node })),
  () => [{ kind: "cut", links: linksAmong(nodes), detectionDelay: null }],
  () => [{ kind: "cut", links: linksAmong(nodes), detectionDelay: PROMPT_DETECTION }],
];

/** Stalls the leader in each way while it has more requests than it admits. The cluster must recover each time. */
export const simulateOverload = (
  seed: number,
  repaired: boolean,
  open?: typeof openBroker,
): Promise<BrokerServers> =>
  new BrokerServers({ ...drawDimensions(seed), nodes, repaired, histories: {}, room: undefined }, open).run(
    async (servers) => {
      const { cluster } = servers;
      servers.recordsSteps = false;
      for (const [round, stall] of [...STALLS, ...STALLS].entries()) {
        const leader = await runCalmPeriod(servers);
        if (leader === undefined) return;
        for (const command of stall(leader)) cluster.execute(command);
        for (let index = 0; index < MAX_UNCOMMITTED + 2; index++)
          cluster.execute(
            requestCommand({ kind: "assign", queue: `q${index}`, apps: [`app${round}`] }, leader),
          );
        await cluster.runFor(1000, cluster.counts.steps + 10 * MAX_UNCOMMITTED);
      }
      await runCalmPeriod(servers);
    },
  );
