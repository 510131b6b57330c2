import { rmSync } from "node:fs";
import path from "node:path";
import { parseArgs } from "node:util";
import { check } from "../harness/cli/commands/check/check.ts";
import type { CommandContext } from "../harness/cli/session/options.ts";
import { EXIT_CODES } from "../harness/common/verdict.ts";
import { APPS, QUEUES } from "../impl/broker/simulate.ts";
import type { NodeId } from "../impl/cluster/core.ts";
import { drawInteger, drawOne, createPrng } from "../impl/cluster/prng.ts";
import { serverNames } from "../impl/cluster/world.ts";
import { CAN_CUT_LINKS, type Steps } from "../impl/systems/coreCluster.ts";
import { runProcesses as runElectors } from "../impl/systems/election/runProcesses.ts";
import { runProcesses } from "../impl/systems/ledger/runProcesses.ts";
import { randomSteps } from "../impl/systems/randomSteps.ts";

// Runs real processes that are killed, stopped and cut off at random, and validates each run against the
// spec:
//
//     npx tsx scripts/soakTcp.ts [--runs 100] [--seed 1] [--duration 6000] [--out runs/soak]
//       [--ledger | --repaired]
//
// Every fifth run has five nodes. With --ledger, the processes are complete brokers with clients and are
// validated against both specs. With --repaired, they have all bug fixes, and validation also checks that
// nothing committed is lost.

const { values } = parseArgs({
  options: {
    runs: { type: "string", default: "100" },
    seed: { type: "string", default: "1" },
    duration: { type: "string", default: "6000" },
    out: { type: "string", default: path.join("runs", "soak") },
    ledger: { type: "boolean", default: false },
    repaired: { type: "boolean", default: false },
  },
});

const [runs, firstSeed, ms] = [Number(values.runs), Number(values.seed), Number(values.duration)];

const controller = new AbortController();

const { signal } = controller;

const progress = (text: string): void => void process.stderr.write(`${text}\n`);

process.once("SIGINT", () => controller.abort());

/** Runs processes, and returns the directory with their traces. */
type Soak = (seed: number, folder: string) => Promise<string>;

const reportFailures = (seed: number, failures: readonly string[]): void => {
  for (const failure of failures) console.log(`seed ${seed}: ${failure}`);
  if (failures.length > 0) process.exitCode = EXIT_CODES.diverges;
};

const soakElectors: Soak = async (seed, folder) => {
  // In every fourth run, nodes do not persist their terms.
  const memory = seed % 4 === 0 ? "volatile" : "durable";
  const nodes = seed % 5 === 0 ? 5 : 3;
  const { traces, failures, inconclusive } = await runElectors(
    { kind: "random", nodes, seed, ms, steps: 20_000, faults: true, memory },
    { folder, signal, progress: () => undefined },
  );
  if (traces[0] === undefined || inconclusive.length > 0) throw new Error(inconclusive.join("\n"));
  reportFailures(seed, failures);
  return traces[0];
};

/** Timers are sped up so that a short run has several leaders. */
const SPEEDUP = 40;

/** Returns client requests that assign and remove queues. */
const clientLoad = (nodes: readonly NodeId[], seed: number): Steps => {
  const steps: (string | number)[] = [];
  let random = createPrng(seed + 7);
  for (let at = 0; at < ms;) {
    const gap = drawInteger(random, { min: 40, max: 200 });
    const queue = drawOne(gap.random, QUEUES);
    const verb = drawOne(queue.random, ["assign", "assign", "unassign"]);
    const apps = drawOne(verb.random, APPS);
    at += gap.value;
    random = apps.random;
    const args = verb.value === "assign" ? [queue.value, ...apps.value] : [queue.value];
    // Every node receives the request, but only an active leader acts on it.
    steps.push(gap.value, ...nodes.map((node) => [verb.value, node, ...args].join(" ")));
  }
  return steps;
};

const soakBrokers: Soak = async (seed, folder) => {
  const nodes = serverNames(seed % 5 === 0 ? 5 : 3);
  const requests = [(node: NodeId): string => `rollover ${node}`];
  const faults = randomSteps(nodes, { seed, ms, requests, cutsLinks: CAN_CUT_LINKS });
  const { directory, failures, inconclusive } = await runProcesses({
    nodes,
    seed,
    folder,
    repaired: values.repaired,
    speedup: SPEEDUP,
    usesProxies: CAN_CUT_LINKS,
    schedule: async (live) => {
      await live.step("await elected");
      await Promise.all([live.play(faults), live.play(clientLoad(nodes, seed))]);
    },
    signal,
    progress: () => undefined,
  });
  if (inconclusive.length > 0) throw new Error(inconclusive.join("\n"));
  reportFailures(seed, failures);
  return directory;
};

const usesBrokers = values.ledger || values.repaired;
const run = usesBrokers ? soakBrokers : soakElectors;

const directories: string[] = [];

for (let seed = firstSeed; seed < firstSeed + runs && !signal.aborted; seed++) {
  const directory = path.join(values.out, `processes-${seed}`);
  rmSync(directory, { recursive: true, force: true });
  try {
    directories.push(await run(seed, directory));
    progress(`seed ${seed}: recorded`);
  } catch (error) {
    console.log(`seed ${seed}: ${error instanceof Error ? error.message : String(error)}`);
  }
}

console.log(`${directories.length} of ${runs} runs recorded`);

const context: CommandContext = { env: process.env, progress, signal };

for (const project of usesBrokers ? ["ledger", "election"] : ["election"]) {
  const traces = directories.map((directory) => (usesBrokers ? path.join(directory, project) : directory));
  const options = {
    project,
    merge: true,
    ...(project === "election" && { silent: "Crash" }),
    outDir: path.join(values.out, "check"),
  };
  const verdict = await check(traces, options, context);
  console.log(verdict.text);
  process.exitCode = Math.max(Number(process.exitCode ?? 0), verdict.exitCode);
}
