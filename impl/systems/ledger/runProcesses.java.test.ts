// @module-tag nightly
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { Broker } from "../../broker/core.ts";
import { serverNames } from "../../cluster/world.ts";
import type { LiveCluster } from "../coreCluster.ts";
import { runConformance } from "../fixtures/conformance.ts";
import { MAX_LOGGED_QUEUES } from "./projection.ts";
import { runProcesses } from "./runProcesses.ts";

const STAGE_MS = 240_000;

/** Assigns queues to real processes, kills the leader and restarts it. Returns the number of queues of each node. */
const runFailover = async (nodeCount: number, queueCount: number) => {
  const folder = mkdtempSync(path.join(tmpdir(), "ledger-processes-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  let counts: number[] = [];
  const schedule = async (live: LiveCluster<Broker>) => {
    const findLeader = () => live.states().find(({ state }) => state?.ledger.fsm === "LDR_HEALED")?.node;
    const allHave = (count: number) => () => {
      counts = live
        .states()
        .map(({ state }) =>
          state?.ledger.status === "ACTIVE"
            ? state.ledger.memory.queues.length + (state.omittedQueues ?? 0)
            : -1,
        );
      return counts.every((actual) => actual === count);
    };
    await live.wait(STAGE_MS, allHave(0));
    const leader = findLeader();
    for (let index = 0; index < queueCount; index++)
      await live.step(`assign ${leader} orders.${index} billing audit`);
    await live.wait(STAGE_MS, allHave(queueCount));
    await live.step(`crash ${leader}`);
    await live.wait(STAGE_MS, () => (findLeader() ?? leader) !== leader);
    await live.play([`restart ${leader}`]);
    await live.wait(STAGE_MS, allHave(queueCount));
  };
  const context = { folder, seed: 1, signal: new AbortController().signal, progress: () => undefined };
  const run = await runProcesses({
    ...context,
    nodes: serverNames(nodeCount),
    schedule,
    usesProxies: false,
    speedup: 2,
  });
  return { ...run, counts };
};

test("seven processes keep 10,000 queues through a failover", { timeout: 4 * STAGE_MS }, async () => {
  const { counts, inconclusive, failures } = await runFailover(7, 10_000);
  expect(counts).toEqual(Array(7).fill(10_000));
  expect([...inconclusive, ...failures]).toEqual([]);
});

test("the traces conform before and after processes log only the number of queues", async () => {
  const { directory } = await runFailover(3, MAX_LOGGED_QUEUES + 5);
  const { code, out, err } = runConformance(
    "check",
    path.join(directory, "ledger"),
    "--project",
    "ledger",
    "--merge",
  );
  expect(code, out + err).toBe(0);
});
