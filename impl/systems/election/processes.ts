import path from "node:path";
import { parseArgs } from "node:util";
import type { RecordRequest } from "tla-conformance";
import type { Election } from "../../election/core.ts";
import { readScenario, parseIntegerOption } from "../arguments.ts";
import { CAN_CUT_LINKS, type CoreRun, type LiveCluster } from "../coreCluster.ts";
import { MAX_NODES, MAX_STEPS, parseChoiceOption, seedOverride } from "./requests.ts";
import { type ProcessesRequest, runProcesses } from "./runProcesses.ts";

/** The number of concurrent runs. Runs take real time but mostly wait, so several can share the machine. */
const CONCURRENT_RUNS = 3;

/**
 * Records runs of real processes: the run given on the command line, or a default set for
 * `tla-conformance run`. Each node writes a trace, and the traces of one run share a directory.
 */
export const recordRuns = async ({
  args,
  folder,
  seed,
  all,
  ...context
}: RecordRequest): Promise<Omit<CoreRun, "traces"> & { readonly tracePaths: readonly string[] }> => {
  const requests = args.length > 0 ? [readArgs(args, seed)] : defaultRequests(all, seed);
  const runs: CoreRun[] = [];
  while (runs.length < requests.length) {
    const batch = requests.slice(runs.length, runs.length + CONCURRENT_RUNS).map((request, index) =>
      runProcesses(request, {
        ...context,
        folder: args.length > 0 ? folder : path.join(folder, `cluster-${runs.length + index + 1}`),
      }),
    );
    runs.push(...(await Promise.all(batch)));
  }
  return {
    tracePaths: runs.flatMap(({ traces }) => traces),
    notes: runs.flatMap(({ notes }) => notes),
    failures: runs.flatMap(({ failures }) => failures),
    clusterRuns: runs.flatMap(({ clusterRuns = [] }, index) =>
      clusterRuns.map((run) => ({ ...run, isRandom: requests[index]?.kind === "random" })),
    ),
    inconclusive: runs.flatMap(({ inconclusive }) => inconclusive),
  };
};

/**
 * Sets one node's quorum to the majority that it already needs. Then deposes one leader with a partition, and the
 * next one with a crash while its messages are delayed.
 */
const LEADER_FAULTS = [
  "await elected; quorum S1 2; run 100",
  `${CAN_CUT_LINKS ? "isolate" : "pause"} leader; await elected; heal`,
  ...(CAN_CUT_LINKS ? ["delay leader 20..120"] : []),
  "run 300; crash leader; await elected",
].join("; ");

const disturbLeaders = async (live: LiveCluster<Election>): Promise<void> => {
  await live.step(LEADER_FAULTS);
  await live.restartDialerAndAcceptor();
};

/** Returns one run with faults that aim at the leader and, with `all`, random runs of four seconds. */
const defaultRequests = (all: boolean, seed: number): readonly ProcessesRequest[] => [
  { kind: "schedule", nodes: 3, seed, schedule: disturbLeaders, memory: "durable" },
  ...(all ? [3, 3, 3, 5, 5] : []).map((nodes, index): ProcessesRequest => ({
    kind: "random",
    nodes,
    seed: seed + index,
    ms: 4000,
    steps: 20_000,
    faults: true,
    memory: "durable",
  })),
];

const OPTIONS = {
  scenario: { type: "string" },
  schedule: { type: "string" },
  nodes: { type: "string" },
  steps: { type: "string" },
  faults: { type: "boolean" },
  "term-memory": { type: "string" },
  duration: { type: "string" },
} as const;

const MAX_DURATION_MS = 600_000;

/**
 * Parses `--scenario FILE` or `[--nodes N] [--duration MS] [--faults] [--term-memory KIND]`. Both forms
 * accept `--steps N`. The third form is `--schedule STEPS|FILE [--nodes N] [--term-memory KIND]`. Throws on
 * invalid arguments.
 */
export const readArgs = (args: readonly string[], seed: number): ProcessesRequest => {
  const { scenario, steps, ...runOptions } = parseArgs({ args: [...args], options: OPTIONS }).values;
  const maxSteps = parseIntegerOption("--steps", steps ?? "20000", MAX_STEPS);
  if (scenario !== undefined)
    return {
      kind: "scenario",
      ...readScenario(scenario, runOptions),
      seed: seedOverride(seed),
      steps: maxSteps,
    };
  const { schedule, nodes = "3", "term-memory": memory = "durable", faults, duration } = runOptions;
  const cluster = {
    nodes: parseIntegerOption("--nodes", nodes, MAX_NODES),
    seed,
    memory: parseChoiceOption("--term-memory", memory, ["durable", "volatile"] as const),
  };
  if (schedule !== undefined) {
    if ((steps ?? faults ?? duration) !== undefined)
      throw new Error("--steps, --faults and --duration cannot be used with --schedule");
    return { kind: "schedule", ...cluster, schedule };
  }
  // A run with a step limit should not be cut short by the time limit.
  const defaultDuration = steps === undefined ? "5000" : `${MAX_DURATION_MS}`;
  const ms = parseIntegerOption("--duration", duration ?? defaultDuration, MAX_DURATION_MS);
  return { kind: "random", ...cluster, ms, steps: maxSteps, faults: faults ?? false };
};
