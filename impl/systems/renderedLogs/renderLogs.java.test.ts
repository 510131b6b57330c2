// @module-tag slow
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { runBrokerScenario } from "../../broker/scenario.ts";
import { check, type CheckReport } from "tla-conformance";
import { simulateRealisticRun } from "./fixtures/realisticRun.ts";
import { renderBrokerLogs } from "./renderLogs.ts";

const root = mkdtempSync(path.join(os.tmpdir(), "broker-logs-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

/** Validates a log directory as an operator would, and returns the verdict for each spec. */
const validateLogs = async (directory: string): Promise<Readonly<Record<string, string>>> => {
  const report = await check(directory, { project: "broker", outDir: path.join(root, "runs") });
  const { checks } = report as CheckReport & {
    readonly checks: readonly (CheckReport & { readonly name: string })[];
  };
  return Object.fromEntries(
    checks.map(({ name, traces }) => [name, traces.map(({ verdict }) => verdict).join()]),
  );
};

const CONFORMS = { "broker/election": "conforms", "broker/state": "conforms" };

/**
 * Other seeds expose weaknesses of the protocol, such as a removed queue that reappears, which the specs
 * report as violations.
 */
const RUNS = [
  ...[1, 5, 7].map((seed) => ({ nodes: 3, seed, steps: 120 })),
  ...[1, 2].map((seed) => ({ nodes: 5, seed, steps: 100 })),
];

/**
 * S1 leads term 1, and already leads term 3 when its first heartbeats finally reach S2. S2, by then a leader
 * itself, steps down twice, and S3 receives cessions from both nodes.
 */
const OLD_LEADER = `
nodes 3
delay 1..1
wait S1 1000
run 2000
quorum S2 1
disconnect S1 S2 noticed in 1..1
delay S1>S2 3500..3500
at 4000 delay S1>S2 1..1
at 6000 delay S2>S1 3000..3000
run 7600
expect S1 role Leader term 3
`;

describe("the logs of a simulated cluster", () => {
  const expectRunConforms = async (options: (typeof RUNS)[number]): Promise<void> => {
    const directory = path.join(root, `${options.nodes}-${options.seed}`);
    mkdirSync(directory);
    for (const [node, log] of renderBrokerLogs(simulateRealisticRun(options)))
      writeFileSync(path.join(directory, `${node}.log`), log);
    expect(await validateLogs(directory)).toEqual(CONFORMS);
  };
  const title = "conform to both specs: $nodes nodes, seed $seed";
  test.each(RUNS.slice(0, 1))(title, expectRunConforms);
  test.each(RUNS.slice(1))(title, { tags: "nightly" }, expectRunConforms);

  test(
    "conform when brokers receive stale messages or messages that they do not log",
    { tags: "nightly" },
    async () => {
      const directory = path.join(root, "late");
      mkdirSync(directory);
      const run = runBrokerScenario({ text: OLD_LEADER, file: "late" });
      if (!run.ok) throw new Error(JSON.stringify(run.problems));
      const logs = renderBrokerLogs(run.value.transitions);
      for (const [node, log] of logs) writeFileSync(path.join(directory, `${node}.log`), log);
      const allLogs = [...logs.values()].join("");
      expect(allLogs).toContain("with stale term [1] from node [1]. Current term [3]");
      expect(allLogs).toContain("received LEADERSHIP_CESSION with term [3] from node [2]");
      expect((await validateLogs(directory))["broker/election"]).toBe("conforms");
    },
  );

  // This test uses a single node, because with several nodes TLC tries every interleaving before it rejects
  // the run.
  test("diverge if a candidate skips a term", async () => {
    const run = runBrokerScenario({ text: "nodes 1\nrun 20000\nexpect S1 role Leader\n", file: "one" });
    if (!run.ok) throw new Error(JSON.stringify(run.problems));
    const log = renderBrokerLogs(run.value.transitions).get("S1") ?? "";
    const verdicts = [];
    for (const [index, text] of [
      log,
      log.replace(/(new state: CANDIDATE, .* new term:) 1/, "$1 2"),
    ].entries()) {
      const directory = path.join(root, `one-${index}`);
      mkdirSync(directory);
      writeFileSync(path.join(directory, "node1.log"), text);
      verdicts.push(await validateLogs(directory));
    }
    expect(verdicts).toEqual([CONFORMS, { ...CONFORMS, "broker/election": "diverges" }]);
  });
});
