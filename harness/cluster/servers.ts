import { chmodSync, chownSync, mkdirSync, readdirSync } from "node:fs";
import { createServer } from "node:net";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { LOGS_DIRECTORY } from "../../traces/files/clusterRun.ts";
import type { Environment } from "../common/files.ts";
import { spawnGuarded } from "../replay/driverFile/spawnGuarded.ts";
import type { Namespace } from "./gateway.ts";
import type { Network } from "./network.ts";
import type { ClusterNode, Command } from "./options.ts";
import { listenOnFreePort } from "./ports.ts";
import { Programs } from "./programs.ts";
import { ClusterError, type Settings } from "./settings.ts";
import { callWithin, poll, type Timeline } from "./timeline.ts";

/** What the parts of a run share. */
export interface RunContext {
  readonly settings: Settings;
  readonly seed: number;
  /** The directory that is kept, and the one that is deleted. */
  readonly directory: string;
  readonly workDirectory: string;
  readonly configDir: string;
  readonly environment: Environment;
  readonly network: Network;
  readonly timeline: Timeline;
  readonly signal: AbortSignal;
  /** Aborts the run. */
  readonly fail: (error: unknown) => void;
}

export const DATA_FILE = "data.tar.gz";

const READY_INTERVAL_MS = 100;
/**
 * A private network opens a port a few milliseconds after its server. Servers that started together could all miss
 * each other in that time, which cannot happen with direct connections.
 */
const STAGGER_MS = 100;
/** Long enough for a node on a busy machine to write a line, and shorter than the usual timeouts of failure detectors. */
const DRAIN_MS = 250;

/** The nodes of a run, with their processes. */
export class Servers {
  readonly nodes: ClusterNode[] = [];
  /** The number of times that a program was started again because of `restartOn`. */
  restarts = 0;
  readonly #context: RunContext;
  readonly #programs = new Map<string, Programs>();
  /** The nodes that have logged the line in `ready`. */
  readonly #announced = new Set<string>();
  #isReady = false;

  constructor(context: RunContext) {
    this.#context = context;
  }

  /** Starts all nodes, and waits until they are ready. */
  async open(): Promise<void> {
    const { settings, signal } = this.#context;
    await this.#allocate();
    for (const node of this.nodes) await callWithin(settings.readyTimeout, signal, () => this.#setUp(node));
    for (const node of this.nodes) {
      if (settings.network === "private" && node !== this.nodes[0])
        await sleep(STAGGER_MS, undefined, { signal });
      await this.start(node);
    }
    const ready = await poll(() => callWithin(settings.timeout, signal, () => this.#checkReady()), {
      ms: settings.readyTimeout,
      signal,
      interval: READY_INTERVAL_MS,
    });
    if (!ready.ok)
      throw new ClusterError(
        `the cluster was not ready within ${settings.readyTimeout} ms${ready.reason}${[...this.#programs.values()].map(({ output }) => output).join("")}`,
        `Read the logs in ${path.join(this.#context.directory, LOGS_DIRECTORY)}. Correct command or ready, or raise readyTimeout.`,
      );
    await this.#context.network.call("synchronize");
    this.#isReady = true;
  }

  programsOf({ name }: ClusterNode): Programs {
    const programs = this.#programs.get(name);
    if (programs === undefined) throw new Error(`there is no node ${name}`);
    return programs;
  }

  async start(node: ClusterNode): Promise<void> {
    const { settings, network, signal } = this.#context;
    const programs = this.programsOf(node);
    // A program may dial at once, and would be taken for a client if the proxies did not know its marker yet.
    await network.call("setProcesses", node.name, programs.processes);
    await network.call("setUp", node.name, true);
    signal.throwIfAborted();
    const result = settings.command(node, this.nodes);
    const commands = (
      Array.isArray(result) && Array.isArray(result[0]) ? result : [result]
    ) as readonly Command[];
    for (const [index, command] of commands.entries()) this.#startProgram(node, command, index);
    await network.call("setProcesses", node.name, programs.processes);
  }

  async kill(node: ClusterNode): Promise<void> {
    await Promise.all([this.#context.network.call("setUp", node.name, false), this.programsOf(node).kill()]);
  }

  /** Lets a node shut down in its own way. */
  async stop(node: ClusterNode): Promise<void> {
    const { settings, timeline, signal } = this.#context;
    const stop = (): Promise<void> => this.programsOf(node).stop((text) => void timeline.doubts.push(text));
    await callWithin(settings.stepTimeout, signal, stop).catch(() =>
      timeline.doubts.push(
        `node ${node.name} did not exit within ${settings.stepTimeout} ms of SIGTERM; raise stepTimeout`,
      ),
    );
    await this.kill(node);
  }

  /**
   * Lets the nodes log the messages that they have sent, because a node may log a step after its send. The network
   * stops first, so that no node can receive a message whose sender is killed before it has logged the send.
   *
   * This cannot make a wrong run pass. No line is removed or excused: the logs are the complete output of a real
   * execution, in which the last messages are delayed, and they are validated like any others.
   */
  async drain(): Promise<void> {
    if (this.nodes.length < 2) return;
    await this.#context.network.call("halt");
    await sleep(DRAIN_MS);
  }

  async close(): Promise<void> {
    // A node that outlives the others would log how it misses them.
    for (const programs of this.#programs.values()) programs.signal("SIGSTOP");
    await Promise.all([...this.#programs.values()].map((programs) => programs.kill()));
  }

  /** Archives the directories of the nodes, because `check` would take their loose files for logs. Returns a note. */
  async keepData(): Promise<string> {
    const { directory, workDirectory } = this.#context;
    const archive = path.join(directory, DATA_FILE);
    const names = this.nodes.map(({ dir }) => path.basename(dir));
    if (names.length === 0) return "no node had a directory";
    const { child, kill } = spawnGuarded({
      command: ["tar", "-czf", archive, ...names],
      directory: workDirectory,
    });
    child.on("error", () => undefined).stderr.resume();
    const status = await new Promise((resolve) => void child.on("close", resolve));
    kill();
    return status === 0 ? `data in ${DATA_FILE}` : "tar could not archive the data";
  }

  async #allocate(): Promise<void> {
    const { settings, network, workDirectory } = this.#context;
    // The ports stay occupied until all are chosen.
    const reserved: ReturnType<typeof createServer>[] = [];
    try {
      const allocate = async (name: string): Promise<readonly [ClusterNode, Namespace | undefined]> => {
        const listen: Record<string, number> = {};
        for (const port of settings.ports) {
          const server = createServer();
          reserved.push(server);
          listen[port] = await listenOnFreePort(server);
        }
        const { advertise, namespace } = await network.call("addNode", name, listen);
        return [{ name, dir: path.join(workDirectory, `node-${name}`), listen, advertise }, namespace];
      };
      for (const added of await Promise.all(settings.nodes.map(allocate))) this.#addNode(...added);
    } finally {
      await Promise.all(reserved.map((server) => new Promise((resolve) => void server.close(resolve))));
    }
    if (settings.hasLinkFaults && !(await network.call("watch")))
      throw new ClusterError(
        "cutting and delaying links needs Linux's /proc/net/tcp, which this system does not provide",
        'Run the test on Linux, for example in a container, or set faults: ["pause", "crash"].',
      );
  }

  #addNode(node: ClusterNode, namespace: Namespace | undefined): void {
    const { settings, directory, workDirectory, configDir, environment, timeline, fail } = this.#context;
    const { name, dir } = node;
    const logs = path.join(directory, LOGS_DIRECTORY);
    for (const created of [dir, logs]) mkdirSync(created, { recursive: true });
    const extra = (): Environment =>
      Object.fromEntries(
        Object.entries(settings.env?.(node, this.nodes) ?? {}).map(([key, value]) => [
          key,
          value?.toString(),
        ]),
      );
    const onLine = (line: string): void => {
      if (settings.ready instanceof RegExp && line.search(settings.ready) >= 0) this.#announced.add(name);
      timeline.matchLine(line, name);
    };
    this.nodes.push(node);
    this.#programs.set(
      name,
      new Programs({
        name: `node ${name}`,
        workDirectory,
        directory: dir,
        configDir,
        log: path.join(logs, name),
        environment: () => ({ ...environment, CONFORMANCE_FOLDER: logs, ...extra() }),
        user: this.#user,
        namespace,
        onLine,
        onError: fail,
      }),
    );
  }

  get #user(): Settings["user"] {
    return process.getuid?.() === 0 ? this.#context.settings.user : undefined;
  }

  async #setUp(node: ClusterNode): Promise<void> {
    const { settings, workDirectory, signal } = this.#context;
    const commands = await settings.setup?.(node, this.nodes);
    if (this.#user !== undefined) {
      chmodSync(workDirectory, 0o711);
      for (const name of ["", ...readdirSync(node.dir, { recursive: true, encoding: "utf8" })])
        chownSync(path.join(node.dir, name), this.#user.uid, this.#user.gid);
    }
    const programs = this.programsOf(node);
    for (const command of Array.isArray(commands) ? (commands as readonly Command[]) : []) {
      signal.throwIfAborted();
      const failure = await new Promise<string | undefined>((resolve) => {
        programs.start(command, 0, (code, text) => resolve(code === 0 ? undefined : text));
      });
      if (failure !== undefined)
        throw new ClusterError(
          `the setup of node ${node.name} failed: ${failure}${programs.output}`,
          "Correct setup.",
        );
      await programs.kill();
    }
  }

  async #checkReady(): Promise<unknown> {
    const { ready } = this.#context.settings;
    if (typeof ready === "function") return ready(this.nodes);
    if (ready !== undefined) return this.#announced.size === this.nodes.length;
    for (const { name, listen } of this.nodes)
      for (const [port, number] of Object.entries(listen))
        if (!(await this.#context.network.call("isListening", name, number)))
          throw new ClusterError(`node ${name} refused a connection to its port ${port} (${number})`, "");
    return true;
  }

  #startProgram(node: ClusterNode, command: Command, index: number): void {
    const { settings, network, timeline, signal, fail } = this.#context;
    const programs = this.programsOf(node);
    const restart = async (isDue: boolean): Promise<void> => {
      if (!isDue || signal.aborted) return;
      this.restarts += 1;
      timeline.note(`${node.name}: started again`);
      this.#startProgram(node, command, index);
      await network.call("setProcesses", node.name, programs.processes);
    };
    programs.start(command, index, (code, text, awaitRestart) => {
      if (this.#isReady && code !== null && settings.restartOn.includes(code)) {
        timeline.note(`${node.name}: ${text}`);
        awaitRestart().then(restart).catch(fail);
      } else this.#reportExit(node, text);
    });
  }

  #reportExit(node: ClusterNode, text: string): void {
    const { directory, timeline, fail } = this.#context;
    const { output } = this.programsOf(node);
    if (this.#isReady) {
      timeline.note(`${node.name}: ${text}`);
      timeline.doubts.push(`node ${node.name} stopped by itself: ${text}${output}`);
      return;
    }
    const repair = /in use|EADDRINUSE/iu.test(output)
      ? "A port is in use. Add every port of the server to ports, and pass node.listen to the server."
      : `Correct command. The server must stay in the foreground. Its whole output is in ${path.join(directory, LOGS_DIRECTORY)}.`;
    fail(new ClusterError(`node ${node.name} stopped before it was ready: ${text}${output}`, repair));
  }
}
