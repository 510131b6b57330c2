import path from "node:path";
import type { RecordRequest } from "tla-conformance";
import type { Broker, BrokerState } from "../../broker/core.ts";
import { realPlatform } from "../../cluster/tcp/platform.ts";
import { serverNames } from "../../cluster/world.ts";
import { appsOf } from "../../ledger/queues.ts";
import type { LiveCluster } from "../coreCluster.ts";
import { findPlatformViolations } from "../platformCheck.ts";
import { runProcesses } from "./runProcesses.ts";

/** A leader may then be silent for two seconds, so that a busy machine rarely causes an election. */
const SPEEDUP = 10;

/** How long each stage may take. A working cluster needs about a second. */
const STAGE_MS = 20_000;

const RETRY_MS = 1000;
const QUEUE = "orders";

/** Checks the real platform, and records three complete nodes as real processes, for `tla-conformance run`. */
export const recordRuns = async ({ folder, seed, signal, progress }: RecordRequest) => {
  const cluster = { nodes: serverNames(3), schedule: failover, usesProxies: false, speedup: SPEEDUP };
  const violations = await findPlatformViolations(realPlatform);
  const { directory, failures, ...remarks } = await runProcesses({
    ...cluster,
    folder,
    seed,
    signal,
    progress,
  });
  return { ...remarks, failures: [...violations, ...failures], tracePaths: [path.join(directory, "ledger")] };
};

const hasQueue = ({ ledger }: BrokerState): boolean => appsOf(ledger.memory.queues, QUEUE) !== undefined;

/**
 * Commits a queue, kills the leader, and restarts both ends of a connection once it has a successor. If a stage does not
 * end, the run goes on: `mustReach` decides from the traces whether it did enough.
 */
const failover = async (live: LiveCluster<Broker>): Promise<void> => {
  const all = (holds: (state: BrokerState) => boolean) => (): boolean =>
    live.states().every(({ state }) => state !== undefined && holds(state));
  const findLeader = () => live.states().find(({ state }) => state?.ledger.fsm === "LDR_HEALED")?.node;
  await live.wait(
    STAGE_MS,
    all(({ ledger }) => ledger.status === "ACTIVE"),
  );
  if (findLeader() === undefined) return;
  // Only the leader acts on the request, which is lost if the leader changes.
  for (let waited = 0; waited < STAGE_MS && !all(hasQueue)(); waited += RETRY_MS) {
    await live.play(live.states().map(({ node }) => `assign ${node} ${QUEUE} billing`));
    await live.wait(RETRY_MS, all(hasQueue));
  }
  await live.wait(STAGE_MS, () => findLeader() !== undefined);
  const leader = findLeader();
  if (leader === undefined) return;
  await live.step(`crash ${leader}`);
  await live.wait(STAGE_MS, () => (findLeader() ?? leader) !== leader);
  await live.restartDialerAndAcceptor();
};
