import { setTimeout } from "node:timers/promises";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { linksAmong, linksOf, PROMPT_DETECTION } from "../../traces/scenario/faults.ts";
import { packageFile } from "../../harness/common/files.ts";
import { LEDGER_TIMEOUTS_MS, type Broker, type BrokerState } from "../../impl/broker/core.ts";
import type { NodeId } from "../../impl/cluster/core.ts";
import type { Macro, ScriptCommand, ScriptEntry } from "../../impl/cluster/script.ts";
import { serverNames } from "../../impl/cluster/world.ts";
import type { Election, World } from "../../impl/election/core.ts";
import { simulate } from "../../impl/election/simulate.ts";
import { configFor } from "../../impl/elector/create.ts";
import { step as correctStep } from "../../impl/elector/step.ts";
import type { StepFunction } from "../../impl/elector/types.ts";
import { emptyLog } from "../../impl/ledger/log.ts";
import { everyMutant } from "../../impl/mutants/mutants.ts";
import { type LiveCluster, nodeProgram, runCoreCluster } from "../../impl/systems/coreCluster.ts";
import { scaleTimers } from "../../impl/systems/election/runProcesses.ts";
import type { Load } from "./clusterNode.ts";
import { median, type Bench, type Benchmark } from "./runner.ts";

/**
 * Measures the benefit of BlazingMQ's two additions to leader election, and of never waiting for the disk.
 * The election measurements use virtual time, so they are the same on every machine. The disk measurement
 * uses real processes and files.
 */
export const clusterBenchmark: Benchmark<"runs"> = {
  sizes: { runs: 200 },
  run: async (bench, { runs }) => {
    const seeds = Array.from({ length: runs }, (_, index) => index + 1);
    const failoverSeconds = [
      measureFailover(seeds, correctStep),
      measureFailover(seeds, mutantStep("cedes-silently")),
    ] as const;
    const disruptionRates = [
      measureDisruption(seeds, correctStep),
      measureDisruption(seeds, mutantStep("stands-without-scouting")),
    ] as const;
    const seconds = (value: number): string => `${value.toFixed(1)} s`;
    const percent = (value: number): string => `${value} %`;
    const charts: readonly Chart[] = [
      {
        title: "Time to elect a new leader when every vote is needed",
        bars: bars(["with cession notice", "without"], failoverSeconds, seconds),
      },
      {
        title: "Runs in which a rejoining node triggers an election",
        bars: bars(["with scouting", "without"], disruptionRates, percent),
      },
      await measureCommits(bench, 1),
      await measureCommits(bench, 32),
    ];
    for (const { title, bars: pair } of charts) {
      const [first, second] = pair;
      bench.print(`${title}: ${pair.map(({ label, text }) => `${text} ${label}`).join(", ")}`);
      bench.compare(`${first.label}, relative to ${second.label}`, first.value / second.value);
    }
    const [newLeader, rejoin, , commitRate] = charts;
    const plottedCharts = [newLeader, rejoin, commitRate].flatMap((chart) =>
      chart === undefined ? [] : [chart],
    );
    writeFileSync(packageFile("docs", "blazingmq", "cluster.svg"), renderSvg(plottedCharts));
    bench.print("plot: docs/blazingmq/cluster.svg");
  },
};

const mutantStep = (name: string): StepFunction => {
  const match = everyMutant.find((candidate) => candidate.name === name);
  if (match === undefined) throw new Error(`unknown mutant ${name}`);
  return match.step;
};

/** The time by which the cluster has a leader and is stable. */
const SETTLED_MS = 60_000;

/**
 * Returns the median seconds until a new leader is elected. One of five nodes is down and the leader loses
 * two of its three followers, so every remaining vote is needed.
 */
const measureFailover = (seeds: readonly number[], step: StepFunction): number => {
  const nodes = serverNames(5);
  const script = [
    {
      at: 30_000,
      command: macro(({ nodes: allNodes }, leader) => [
        {
          kind: "crash",
          node: allNodes.findLast((node) => node !== leader) ?? "",
          detectionDelay: PROMPT_DETECTION,
        },
      ]),
    },
    {
      at: SETTLED_MS,
      command: macro(({ nodes: allNodes, crashed }, leader) => {
        const followers = allNodes.filter((node) => node !== leader && !crashed.includes(node));
        return [partition(leader, followers.slice(0, 2))];
      }),
    },
  ];
  const times = seeds.map(
    (seed) => (electionTimes(nodes, { seed, step, script })[0] ?? Infinity) - SETTLED_MS,
  );
  return median(times) / 1000;
};

/**
 * Returns the percentage of runs with a new election when one follower in a three-node cluster is partitioned
 * for a minute and then rejoins.
 */
const measureDisruption = (seeds: readonly number[], step: StepFunction): number => {
  const nodes = serverNames(3);
  const links = linksAmong(nodes);
  const script = [
    {
      at: SETTLED_MS,
      command: macro(({ nodes: allNodes }, leader) => {
        const follower = allNodes.find((node) => node !== leader) ?? "";
        return [
          partition(
            follower,
            allNodes.filter((node) => node !== follower),
          ),
        ];
      }),
    },
    { at: 2 * SETTLED_MS, command: { kind: "heal", links } as const },
  ];
  const disruptedSeeds = seeds.filter((seed) => electionTimes(nodes, { seed, step, script }).length > 0);
  return (100 * disruptedSeeds.length) / seeds.length;
};

const macro = (
  commands: (
    world: Pick<World, "nodes" | "crashed" | "states">,
    leader: NodeId,
  ) => readonly ScriptCommand<Election>[],
): Macro<Election> => ({
  kind: "macro",
  name: "bench",
  node: "S1",
  commands: (world) => {
    const leader = world.nodes.find((node) => world.states[node]?.role === "Leader");
    return leader === undefined ? [] : commands(world, leader);
  },
});

const partition = (node: NodeId, peers: readonly NodeId[]): ScriptCommand<Election> => ({
  kind: "cut",
  links: peers.flatMap((peer) => linksOf([node, peer])),
  detectionDelay: PROMPT_DETECTION,
});

interface Run {
  readonly seed: number;
  readonly step: StepFunction;
  readonly script: readonly ScriptEntry<Election>[];
}

/** Returns the times at which a node became leader after the cluster had stabilized. */
const electionTimes = (nodes: readonly NodeId[], run: Run): readonly number[] => {
  const times: number[] = [];
  simulate({
    nodes,
    ...run,
    until: { ms: 240_000 },
    sink: ({ node, before, after, at }) => {
      const [oldRole, newRole] = [before.states[node]?.role, after.states[node]?.role];
      if (at > SETTLED_MS && oldRole !== "Leader" && newRole === "Leader") times.push(at);
    },
  });
  return times;
};

/** Compares the commit rate without and with fsync, with `inFlight` updates always pending. */
const measureCommits = async (bench: Bench, inFlight: number): Promise<Chart> => {
  const rates = [
    await commitsPerSecond(bench, { inFlight, flushes: false }),
    await commitsPerSecond(bench, { inFlight, flushes: true }),
  ] as const;
  return {
    title: `Commits per second, ${inFlight} ${inFlight === 1 ? "update" : "updates"} in flight`,
    bars: bars(["no fsync", "fsync per message"], rates, (rate) => rate.toFixed(0)),
  };
};

const MEASURED_MS = 3000;

/** Measures the commit rate of three processes, each with its own ledger file. */
const commitsPerSecond = async ({ directory, signal }: Bench, load: Load): Promise<number> => {
  const nodes = serverNames(3);
  let rate = 0;
  const schedule = async (cluster: LiveCluster<Broker>): Promise<void> => {
    const committed = (): number => Math.max(0, ...cluster.states().map(({ state }) => commitsOf(state)));
    await cluster.wait(60_000, () => committed() >= 10);
    const [first, startTime] = [committed(), performance.now()];
    await setTimeout(MEASURED_MS);
    rate = ((committed() - first) * 1000) / (performance.now() - startTime);
  };
  const config = scaleTimers(configFor(3));
  const disk = { config, log: emptyLog(1), losesPower: false, timeouts: LEDGER_TIMEOUTS_MS };
  const program = nodeProgram(import.meta.url, "clusterNode");
  const folder = path.join(directory, `${load.inFlight}-${load.flushes}`);
  const { inconclusive } = await runCoreCluster<Broker>(
    { nodes, program, configOf: () => ({ disk, ...load }), usesProxies: false, schedule },
    { folder, seed: 1, signal, progress: () => undefined },
  );
  if (inconclusive.length > 0) throw new Error(inconclusive.join("\n"));
  return rate;
};

/** Returns the number of committed updates. A leader uses two LSNs per update. */
const commitsOf = (state: BrokerState | undefined): number =>
  state?.ledger.fsm === "LDR_HEALED" ? state.ledger.lsn[1] / 2 : 0;

interface Bar {
  readonly label: string;
  readonly value: number;
  readonly text: string;
}

interface Chart {
  readonly title: string;
  readonly bars: readonly [Bar, Bar];
}

const bars = (
  [firstLabel, secondLabel]: readonly [string, string],
  [first, second]: readonly [number, number],
  textOf: (value: number) => string,
): Chart["bars"] => [
  { label: firstLabel, value: first, text: textOf(first) },
  { label: secondLabel, value: second, text: textOf(second) },
];

const renderSvg = (charts: readonly Chart[]): string => {
  const parts = charts.map((chart, index) => renderChart(chart, 100 * index)).join("");
  return `<svg xmlns="http://www.w3.org/2000/svg" width="560" height="285" font-family="sans-serif" font-size="13">${parts}</svg>\n`;
};

/** Renders a chart as a title above two bars. */
const renderChart = ({ title, bars: pair }: Chart, top: number): string => {
  const maxValue = Math.max(...pair.map(({ value }) => value), Number.MIN_VALUE);
  const rows = pair.map(({ label, value, text }, index) => {
    const y = top + 26 + index * 24;
    const width = Math.max(1, Math.round((value / maxValue) * 300));
    return `<text x="0" y="${y + 13}">${label}</text><rect x="170" y="${y}" width="${width}" height="17" fill="${index === 0 ? "#2a6" : "#a55"}"/><text x="${width + 178}" y="${y + 13}">${text}</text>`;
  });
  return `<text x="0" y="${top + 12}" font-weight="bold">${title}</text>${rows.join("")}`;
};
