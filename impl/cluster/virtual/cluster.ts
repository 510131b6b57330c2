import {
  type DetectionDelay,
  type Fault,
  linksAmong,
  PROMPT_DETECTION,
} from "../../../traces/scenario/faults.ts";
import type { CoreTypes, NodeId } from "../core.ts";
import { defaultDelays, withDelay } from "../eventQueue.ts";
import { Random } from "../prng.ts";
import type { Macro, ScriptCommand, ScriptEntry } from "../script.ts";
import type { NodeRequest } from "../tcp/node.ts";
import { NodeFiles } from "../tcp/nodeFiles.ts";
import type { NodeProgram } from "../tcp/server.ts";
import { diskOf } from "../world.ts";
import { VirtualDisk } from "./disk.ts";
import { VirtualNetwork } from "./network.ts";
import { type CompletedStep, VirtualProcess } from "./process.ts";
import { Scheduler } from "./scheduler.ts";

/** The program of the nodes, and its observer. */
export interface VirtualProgram<T extends CoreTypes> {
  readonly open: (node: NodeId) => Omit<NodeProgram<T>, "sink">;
  readonly onStep: (node: NodeId, step: CompletedStep<T>) => void;
  /** Called when a process has ended, unless it had not taken a step. */
  readonly onCrash: (node: NodeId) => void;
}

/** The secret of every virtual cluster. */
export const TOKEN = "virtual";

/** How long a crash waits for a write that it can tear. */
const TEAR_WINDOW_MS = 3000;

/** Runs the servers of `../tcp` on sockets and disks in memory. The seed determines everything. */
export class VirtualCluster<T extends CoreTypes> {
  readonly nodes: readonly NodeId[];
  readonly random: Random;
  readonly scheduler = new Scheduler();
  readonly network: VirtualNetwork;
  readonly disks: Readonly<Record<NodeId, VirtualDisk>>;
  readonly processes = new Map<NodeId, VirtualProcess<T>>();
  /** The first one ends the run. */
  readonly violations: string[] = [];
  /** The numbers of steps with an action, and of processes that were killed while they changed a file. */
  readonly counts = { steps: 0, tornWrites: 0 };
  readonly #seed: number;
  readonly #program: VirtualProgram<T>;
  #starting: Promise<void>[] = [];

  constructor(nodes: readonly NodeId[], seed: number, program: VirtualProgram<T>) {
    this.nodes = nodes;
    this.#seed = seed;
    this.#program = program;
    this.random = new Random(-1 - seed);
    this.network = new VirtualNetwork(this.scheduler, this.random);
    this.disks = Object.fromEntries(nodes.map((node) => [node, new VirtualDisk(this.random)]));
  }

  portOf(node: NodeId): number {
    return 7001 + this.nodes.indexOf(node);
  }

  report(node: NodeId, violation: string): void {
    this.violations.push(`at ${this.scheduler.now} ms, ${node}: ${violation}`);
  }

  /** Advances the time. It stops early after `maxSteps` steps in total, because nodes may answer each other forever. */
  async runFor(ms: number, maxSteps: number): Promise<void> {
    const deadline = this.scheduler.now + ms;
    do {
      if (this.#starting.length > 0) await Promise.all(this.#starting.splice(0));
    } while (
      this.violations.length === 0 &&
      this.counts.steps < maxSteps &&
      this.scheduler.runNext(deadline)
    );
  }

  /** Executes the commands of a script, whose times count from now, until `ms` have passed or the steps are used up. */
  async play(script: readonly ScriptEntry<T>[], ms: number, maxSteps: number): Promise<void> {
    const start = this.scheduler.now;
    for (const { at, command } of script
      .filter((entry) => entry.at < ms)
      .sort((left, right) => left.at - right.at)) {
      await this.runFor(start + at - this.scheduler.now, maxSteps);
      if (this.violations.length > 0 || this.counts.steps >= maxSteps) return;
      this.execute(command);
    }
    await this.runFor(start + ms - this.scheduler.now, maxSteps);
  }

  /** Ends all faults, and starts the nodes that have no process. */
  recover(): void {
    this.network.delays = defaultDelays;
    this.network.heal(linksAmong(this.nodes));
    for (const node of this.nodes) {
      diskOf(this, node).changesUntilKill = Infinity;
      this.execute({ kind: "resume", node });
      this.execute({ kind: "skew", node, factor: 1 });
      this.#start(node);
    }
  }

  /** A command that is impossible now, such as the crash of a node without a process, does nothing. */
  execute(command: ScriptCommand<T>): void {
    const { network } = this;
    if (command.kind === "macro") this.#executeMacro(command);
    else if (command.kind === "request")
      for (const node of command.node === undefined ? this.nodes : [command.node])
        this.#request(node, command.request);
    else if (command.kind === "delay")
      network.delays = withDelay(network.delays, command.range, command.link);
    else if (command.kind === "heal") network.heal(command.links);
    else if (command.kind === "disconnect") network.reset(command.link, command.detectionDelay);
    else if (command.kind === "cut")
      for (const link of command.links) {
        network.cut(link);
        if (command.detectionDelay !== null) network.reset(link, command.detectionDelay);
      }
    else this.#executeOnNode(command);
  }

  #executeOnNode(command: Extract<Fault, { node: NodeId }>): void {
    const { node } = command;
    const { now } = this.scheduler;
    const process = this.processes.get(node);
    switch (command.kind) {
      case "pause":
        process?.pauseUntil(Math.max(process.pausedUntil, now + (command.forMs ?? Infinity)));
        break;
      case "resume":
        process?.pauseUntil(now);
        break;
      case "skew":
        process?.setClockRate(command.factor);
        break;
      case "crash":
        if (this.random.oneIn(2)) this.killInWrite(node);
        else this.kill(node, command.detectionDelay);
        break;
      case "restart":
        // A node may also crash while it recovers.
        if (process === undefined)
          this.#start(node, this.random.oneOf([1, 2, 3, Infinity, Infinity, Infinity]));
        break;
      case "start":
      case "stop":
        if (process === undefined && command.kind === "start") this.#start(node);
        else this.#request(node, { kind: command.kind });
    }
  }

  /** Kills a process in one of its next changes of a file, or after a few seconds. */
  killInWrite(node: NodeId): void {
    const process = this.processes.get(node);
    if (process === undefined) return;
    const disk = diskOf(this, node);
    disk.changesUntilKill = this.random.integer(1, 3);
    this.scheduler.after(TEAR_WINDOW_MS, () => {
      if (process.isAlive && disk.changesUntilKill !== Infinity) this.kill(node);
    });
  }

  kill(node: NodeId, detectionDelay: DetectionDelay = PROMPT_DETECTION): void {
    const process = this.processes.get(node);
    if (process === undefined) return;
    process.isAlive = false;
    this.processes.delete(node);
    diskOf(this, node).endProcess();
    this.network.release(process);
    if (detectionDelay !== null) this.network.announceCrash(node, detectionDelay);
    if (process.latest !== undefined) this.#program.onCrash(node);
  }

  #executeMacro({ commands }: Macro<T>): void {
    const { nodes, processes } = this;
    const states = Object.fromEntries(
      [...processes].flatMap(([node, { latest }]) => (latest ? [[node, latest.state] as const] : [])),
    );
    for (const command of commands({ nodes, states, crashed: nodes.filter((node) => !(node in states)) }))
      this.execute(command);
  }

  #request(node: NodeId, request: NodeRequest<T>): void {
    const disk = diskOf(this, node);
    disk.asOperator(() => new NodeFiles<T>(".", disk).addRequest(request));
    this.processes.get(node)?.pollAfter(0);
  }

  #start(node: NodeId, changesUntilKill = Infinity): void {
    if (this.processes.has(node)) return;
    const { nodes, network } = this;
    const disk = diskOf(this, node);
    network.announceCrash(node);
    new NodeFiles(".", disk).reset({});
    disk.changesUntilKill = changesUntilKill;
    const process = new VirtualProcess<T>(node, {
      disk,
      network,
      onViolation: (violation) => this.report(node, violation),
      onStep: (step) => {
        if (step.transition !== undefined) this.counts.steps++;
        this.#program.onStep(node, step);
      },
      onEnd: (reason) => {
        if (reason === "kill") this.counts.tornWrites++;
        this.kill(node);
        // A supervisor restarts the node.
        this.scheduler.after(this.random.integer(100, 10_000), () => this.#start(node));
      },
    });
    this.processes.set(node, process);
    const ports = Object.fromEntries(nodes.map((member) => [member, this.portOf(member)]));
    const options = {
      self: node,
      nodes,
      token: TOKEN,
      port: this.portOf(node),
      ports,
      maxEvents: Infinity,
      seed: this.#seed,
    };
    this.#starting.push(process.start(options, () => this.#program.open(node)));
  }
}
