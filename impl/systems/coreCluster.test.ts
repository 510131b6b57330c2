import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, expect, test } from "vitest";
import type { Counter } from "../cluster/fixtures/counter.ts";
import { serverNames } from "../cluster/world.ts";
import { CAN_CUT_LINKS, type LiveCluster, nodeProgram, runCoreCluster } from "./coreCluster.ts";

const folder = mkdtempSync(path.join(tmpdir(), "core-cluster-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const expectValues = async (live: LiveCluster<Counter>, expected: readonly unknown[]): Promise<void> => {
  const values = (): readonly unknown[] => live.states().map(({ state }) => state?.value);
  await live.wait(20_000, () => values().join() === expected.join());
  expect(values()).toEqual(expected);
};

test.runIf(CAN_CUT_LINKS)(
  "counters in real processes converge after a crash, a pause and a cut",
  { tags: "nightly", timeout: 120_000 },
  async () => {
    const schedule = async (live: LiveCluster<Counter>): Promise<void> => {
      await live.step("add S1 2");
      await expectValues(live, [2, 2, 2]);
      await live.play(["crash S1", "add S1 100", "isolate S3", "pause S2", "add S3 3", "restart S1"]);
      // S1 has recovered its value, and has ignored the request that it received while it was down.
      await live.play(["resume S2", 1500]);
      await expectValues(live, [2, 2, 5]);
      await live.step("heal");
      await expectValues(live, [5, 5, 5]);
      await live.step("crash S2");
      await expectValues(live, [5, undefined, 5]);
    };
    const run = await runCoreCluster<Counter>(
      {
        nodes: serverNames(3),
        program: nodeProgram(import.meta.url, "../cluster/fixtures/counterNode"),
        configOf: () => ({}),
        requests: { add: ([by]) => ({ kind: "add", by: Number(by) }) },
        usesProxies: true,
        schedule,
      },
      { folder, seed: 1, signal: new AbortController().signal, progress: () => undefined },
    );
    expect(run.inconclusive).toEqual([]);
  },
);

test.skipIf(process.platform === "win32")(
  "a run fails if the nodes do not agree after a dialer and an acceptor have restarted",
  { tags: "nightly", timeout: 300_000 },
  async () => {
    const run = await runCoreCluster<Counter>(
      {
        nodes: serverNames(3),
        program: nodeProgram(import.meta.url, "../cluster/fixtures/counterNode"),
        configOf: () => ({}),
        usesProxies: false,
        schedule: (live) => live.restartDialerAndAcceptor(),
        recovery: {
          findDisagreement: () => "they never agree",
          findWeaknesses: () => [],
          undoRequests: () => [],
          describe: ({ value }) => `value ${value}`,
        },
      },
      {
        folder: path.join(folder, "stuck"),
        seed: 1,
        signal: new AbortController().signal,
        progress: () => undefined,
      },
    );
    expect(run.failures).toEqual([
      expect.stringMatching(
        /they never agree\n {2}S1: incarnation 2, .*\n {2}S2: incarnation 1, .*\n {2}S3: incarnation 2, /u,
      ),
    ]);
  },
);
