import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath, pathToFileURL } from "node:url";
import { cluster, type ClusterNode, type ClusterRecorder, type RecordRequest } from "tla-conformance";
import type { CoreTypes, NodeId } from "../cluster/core.ts";
import { isDialer } from "../cluster/tcp/handshake.ts";
import type { NodeRequest } from "../cluster/tcp/node.ts";
import { NodeFiles } from "../cluster/tcp/nodeFiles.ts";
import { awaitRecovery, CUT_SHORT, type LiveNode, POLL_INTERVAL_MS, type RecoveryRules } from "./recovery.ts";
import { RestartMonitor } from "./restartMonitor.ts";

/** Only on Linux can `cluster()` cut and delay links. */
export const CAN_CUT_LINKS = process.platform === "linux";

/** Steps in the syntax of `cluster()`, and the milliseconds to wait between them. */
export type Steps = readonly (string | number)[];

export interface CoreCluster<T extends CoreTypes> {
  readonly nodes: readonly NodeId[];
  /** The command of a program that calls `serveNode`, without its arguments. */
  readonly program: readonly string[];
  /** Returns the content of a node's config.json. */
  readonly configOf: (node: NodeId) => object;
  /** Further verbs besides `stop` and `start`. Each converts its arguments to a request. */
  readonly requests?: Readonly<Record<string, (args: readonly string[]) => T["request"]>>;
  /** Whether the schedule cuts or delays links. If not, the nodes connect directly. */
  readonly usesProxies: boolean;
  /** The steps end early once all processes together have recorded this many events. */
  readonly maxEvents?: number;
  readonly schedule: (live: LiveCluster<T>) => Promise<void>;
  /** The number of runs. Default: 1. */
  readonly runs?: number;
  /** If given, the nodes must recover at the end of each run. */
  readonly recovery?: RecoveryRules<T>;
}

export type RunContext = Pick<RecordRequest, "folder" | "seed" | "signal" | "progress">;

export interface CoreRun extends Pick<Awaited<ReturnType<ClusterRecorder>>, "clusterRuns"> {
  /** The directories to which the nodes wrote their traces, one for each run. */
  readonly traces: readonly string[];
  readonly notes: readonly string[];
  /** What the nodes have done wrong that their traces do not show. */
  readonly failures: readonly string[];
  /** The reasons why the runs cannot pass. */
  readonly inconclusive: readonly string[];
}

/** Runs one process for each node on `cluster()`, and resolves when all are gone. */
export const runCoreCluster = async <T extends CoreTypes>(
  options: CoreCluster<T>,
  context: RunContext,
): Promise<CoreRun> => {
  const { program, configOf, usesProxies, maxEvents = Infinity, schedule, runs = 1, recovery } = options;
  const { folder, seed, signal, progress } = context;
  const findings: Findings = { restarts: new RestartMonitor(), failures: [], notes: [] };
  const token = randomBytes(32).toString("hex");
  const requests: Readonly<Record<string, (args: readonly string[]) => NodeRequest<T>>> = {
    stop: () => ({ kind: "stop" }),
    start: () => ({ kind: "start" }),
    ...options.requests,
  };
  const record = cluster<"peer">({
    nodes: options.nodes,
    ports: ["peer"],
    command: (node, nodes) => {
      const files = new NodeFiles(node.dir);
      findings.restarts.noteStart(node.name, files.readStatus(), performance.now());
      files.reset(configOf(node.name));
      return [
        ...program,
        `--name=${node.name}`,
        `--port=${node.listen.peer}`,
        `--max-events=${maxEvents}`,
        ...nodes.map(({ name, listen, advertise }) => `${name}=${(usesProxies ? advertise : listen).peer}`),
      ];
    },
    // NODE_OPTIONS may come from a debugger or a test runner.
    env: () => ({ CLUSTER_TOKEN: token, NODE_OPTIONS: undefined, TSX_TSCONFIG_PATH: TSCONFIG }),
    ready: /is listening on port/u,
    events: { elected: /became leader in term/u },
    faults: usesProxies ? undefined : ["pause", "crash"],
    steps: Object.fromEntries(
      Object.entries(requests).map(([verb, toRequest]) => [
        verb,
        ({ dir }: ClusterNode<"peer">, _: unknown, args: readonly string[]) =>
          new NodeFiles<T>(dir).addRequest(toRequest(args)),
      ]),
    ),
    schedules: {
      run: (step, nodes) =>
        new LiveCluster<T>(step, nodes, { maxEvents, signal, recovery, findings }).supervise(schedule),
    },
  });
  const args = ["--schedule", "run", "--runs", String(runs)];
  return toCoreRun(await record({ folder, seed, signal, progress, args, all: false }), findings);
};

const toCoreRun = (
  result: Awaited<ReturnType<ClusterRecorder>>,
  { restarts, failures, notes }: Findings,
): CoreRun => {
  const { tracePaths: traces = [], clusterRuns = [], inconclusive = [] } = result;
  // After a doubt, `cluster()` executes no more steps, so the faults may not have ended.
  const hasHealed = inconclusive.length === 0;
  return {
    traces,
    notes: [...(result.notes ?? []), ...notes],
    clusterRuns,
    failures: [...restarts.violations, ...(hasHealed ? failures : [])],
    inconclusive,
  };
};

const START_TIMEOUT_MS = 30_000;

/** What all runs have found. */
interface Findings {
  readonly restarts: RestartMonitor;
  readonly failures: string[];
  readonly notes: string[];
}

interface LiveOptions<T extends CoreTypes> extends Pick<CoreCluster<T>, "recovery"> {
  readonly maxEvents: number;
  readonly signal: AbortSignal;
  readonly findings: Findings;
}

/** Observes and controls a running cluster. */
export class LiveCluster<T extends CoreTypes> {
  /** Called with the last state of a process whose core has exited, before the node is restarted. */
  onExit: ((node: NodeId, state: T["state"]) => void) | undefined;
  readonly #execute: (text: string) => Promise<void>;
  readonly #nodes: readonly ClusterNode[];
  readonly #options: LiveOptions<T>;
  /** The number of events that each process has reported, by process id. */
  readonly #events = new Map<number, number>();
  #lastStep: Promise<unknown> = Promise.resolve();
  #isOver = false;

  constructor(
    execute: (text: string) => Promise<void>,
    nodes: readonly ClusterNode[],
    options: LiveOptions<T>,
  ) {
    this.#execute = execute;
    this.#nodes = nodes;
    this.#options = options;
  }

  /**
   * Runs a schedule, and then requires recovery. Meanwhile it restarts each process whose core has exited, as a supervisor
   * would.
   */
  async supervise(schedule: (live: LiveCluster<T>) => Promise<void>): Promise<void> {
    const restartExited = async (): Promise<void> => {
      // The directories are deleted if the run fails before the schedule has ended.
      while (!this.#isOver && this.#nodes.every(({ dir }) => existsSync(dir))) {
        for (const { node, status } of this.states())
          if (status?.hasEnded === true) {
            this.onExit?.(node, status.state);
            await this.step(`restart ${node}`);
          }
        await sleep(POLL_INTERVAL_MS);
      }
    };
    const tasks = [schedule(this).then(() => this.#requireRecovery()), restartExited()];
    await Promise.all(tasks.map((task) => task.finally(() => (this.#isOver = true))));
  }

  /** Ends all faults, and waits until all nodes are connected and agree. */
  async #requireRecovery(): Promise<void> {
    const { recovery, findings } = this.#options;
    if (recovery === undefined) return;
    if (this.#shouldStop) {
      findings.notes.push(CUT_SHORT);
      return;
    }
    const poll = async (): Promise<boolean> => sleep(POLL_INTERVAL_MS).then(() => !this.#shouldStop);
    const cluster = { states: () => this.states(), step: (text: string) => this.step(text), poll };
    const { failure, notes } = await awaitRecovery(cluster, recovery);
    findings.notes.push(...notes);
    if (failure !== undefined) findings.failures.push(failure);
  }

  /**
   * Restarts the node that only dials and the node that only accepts. The nodes between them must be running first, so
   * that each new process has to connect to an older one.
   */
  async restartDialerAndAcceptor(): Promise<void> {
    const nodes = this.states().toSorted((left, right) => (isDialer(left.node, right.node) ? -1 : 1));
    const others = nodes.slice(1, -1);
    await this.play(others.flatMap(({ node, status }) => (status === undefined ? `restart ${node}` : [])));
    for (const { node } of nodes.filter((view) => !others.includes(view))) await this.step(`restart ${node}`);
  }

  /** Returns the latest status of each node. */
  states(): readonly LiveNode<T>[] {
    return this.#nodes.map(({ name, dir }) => {
      const last = new NodeFiles<T>(dir).readStatus();
      if (last !== undefined) {
        this.#events.set(last.pid, last.events);
        this.#options.findings.restarts.noteStatus(name, last, performance.now());
      }
      const status = last !== undefined && isRunning(last.pid) ? last : undefined;
      return { node: name, status, state: status?.state };
    });
  }

  /** Executes a step after the earlier ones, so that two restarts of a node cannot overlap. */
  step(text: string): Promise<void> {
    const step = this.#lastStep.then(() => this.#execute(text));
    this.#lastStep = step.catch(() => undefined);
    return step;
  }

  /** Executes steps until they end or the limit on events is reached. After a restart, it waits for the node. */
  async play(steps: Steps): Promise<void> {
    for (const step of steps) {
      if (this.#shouldStop) return;
      await (typeof step === "number" ? this.wait(step) : this.step(step));
      await this.wait(START_TIMEOUT_MS, () =>
        this.states().every(({ node, status }) => step !== `restart ${node}` || status !== undefined),
      );
    }
  }

  /** Waits until the time has passed, the condition holds, or the limit on events is reached. */
  async wait(ms: number, condition = (): boolean => false): Promise<void> {
    const end = performance.now() + ms;
    while (performance.now() < end && !this.#shouldStop && !condition())
      await sleep(Math.max(0, Math.min(POLL_INTERVAL_MS, end - performance.now())));
  }

  get #shouldStop(): boolean {
    const events = [...this.#events.values()].reduce((sum, count) => sum + count, 0);
    return this.#isOver || this.#options.signal.aborted || events >= this.#options.maxEvents;
  }
}

const isRunning = (pid: number): boolean => {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
};

/** Tells tsx how to resolve the package's name, because a node runs in its own directory. */
const TSCONFIG = fileURLToPath(new URL("../../tsconfig.json", import.meta.url));

/** Returns the command for a module next to `url`: the built file, or its source, which Node loads through tsx. */
export const nodeProgram = (url: string, name: string): readonly string[] => {
  if (!url.endsWith(".ts")) return [process.execPath, fileURLToPath(new URL(`${name}.js`, url))];
  const loader = pathToFileURL(createRequire(url).resolve("tsx")).href;
  return [process.execPath, "--import", loader, fileURLToPath(new URL(`${name}.ts`, url))];
};
