import type { Core, CoreEvent, CoreTypes, NodeId } from "../core.ts";
import type { NodeTransition } from "../tcp/node.ts";
import type { NodeStatus } from "../tcp/nodeFiles.ts";
import type { Platform } from "../tcp/platform.ts";
import {
  countIncarnation,
  type NodeProgram,
  openServer,
  POLL_INTERVAL_MS,
  type Server,
  type ServerOptions,
} from "../tcp/server.ts";
import { ProcessKilled, type VirtualDisk } from "./disk.ts";
import { MessageCounts } from "./messageCounts.ts";
import type { VirtualNetwork } from "./network.ts";
import type { Task } from "./scheduler.ts";
import type { SocketOwner } from "./socket.ts";
import { STRANGER } from "./strangers.ts";
import { TimerMonitor } from "./timerMonitor.ts";

/** A call of a core's step function. */
export interface CompletedStep<T extends CoreTypes> {
  readonly before: T["state"];
  readonly input: { readonly event: CoreEvent<T>; readonly now: number };
  /** What the server has recorded, unless the step had no action. */
  readonly transition?: NodeTransition<T>;
}

export interface ProcessHost<T extends CoreTypes> {
  readonly disk: VirtualDisk;
  readonly network: VirtualNetwork;
  /** Called before the step sends its first byte, or else at its end. A step that is killed in a write never happened. */
  readonly onStep: (step: CompletedStep<T>) => void;
  readonly onViolation: (violation: string) => void;
  /** Called if the process exits, or is killed in a system call. */
  readonly onEnd: (reason: "exit" | "kill") => void;
}

/** One incarnation of a node: the code of `../tcp`, on a platform in memory. */
export class VirtualProcess<T extends CoreTypes> implements SocketOwner {
  readonly node: NodeId;
  pausedUntil = 0;
  isAlive = true;
  /** The last completed step, which is absent until the server has begun. */
  latest: NodeTransition<T> | undefined;
  /** The result of the last poll. */
  status: Omit<NodeStatus<T>, "pid"> | undefined;
  readonly #host: ProcessHost<T>;
  readonly #messages = new MessageCounts();
  readonly #timers = new Set<Task>();
  #clock: { readonly since: number; readonly reading: number; readonly rate: number };
  #timerMonitor: TimerMonitor<T> | undefined;
  #server: Server<T> | undefined;
  #step: (CompletedStep<T> & { readonly hasAction: boolean }) | undefined;
  #isPollDue = false;

  constructor(node: NodeId, host: ProcessHost<T>) {
    this.node = node;
    this.#host = host;
    this.#clock = { since: host.network.scheduler.now, reading: 0, rate: 1 };
  }

  async start(
    options: Omit<ServerOptions, "platform">,
    open: () => Omit<NodeProgram<T>, "sink">,
  ): Promise<void> {
    try {
      const { core, disk, persist } = open();
      const { incarnation, minAgeMs } = countIncarnation(this.#host.disk);
      const sink = (transition: NodeTransition<T>): string => {
        this.#step &&= { ...this.#step, transition };
        return "";
      };
      const server = await openServer(
        { ...options, incarnation, platform: this.#platform() },
        { core: this.#observe(core, disk), disk, persist, sink },
      );
      const begin = (): void => {
        this.#server = server;
        server.begin();
        this.pollAfter(0);
      };
      this.#host.network.scheduler.after(minAgeMs, begin, this);
    } catch (error) {
      this.#handleError(error);
    }
  }

  run(callback: () => void): void {
    if (!this.isAlive) return;
    try {
      callback();
      this.#completeStep();
      if (this.#server?.hasEnded() === true) this.#host.onEnd("exit");
    } catch (error) {
      this.#handleError(error);
    }
  }

  beforeSend(): void {
    this.#completeStep();
  }

  onDrained(sender: SocketOwner): void {
    if (!(sender instanceof VirtualProcess) || this.#server?.hasEnded() === true) return;
    const sent = sender.#messages.byPeer.get(this.node)?.sent;
    const received = this.#messages.byPeer.get(sender.node)?.received;
    if (sent !== received)
      this.#host.onViolation(
        `has read all bytes from ${sender.node}, but has received ${received} of its ${sent} messages`,
      );
  }

  onNeedlessClose(peer: NodeId): void {
    if (this.#server !== undefined && peer !== STRANGER)
      this.#host.onViolation(`closes its connection to ${peer}, which has no fault`);
  }

  /** A real process polls all the time, and this one only while it has requests. */
  pollAfter(ms: number): void {
    if (this.#isPollDue) return;
    this.#isPollDue = true;
    const poll = (): void => {
      this.#isPollDue = false;
      // The first read may overlap the last write of the operator.
      this.#server?.poll();
      this.status = this.#server?.poll();
      if ((this.status?.waitingRequests ?? 0) > 0) this.pollAfter(POLL_INTERVAL_MS);
    };
    this.#host.network.scheduler.after(ms, poll, this);
  }

  pauseUntil(time: number): void {
    this.pausedUntil = time;
    if (time > this.#host.network.scheduler.now) this.#timerMonitor?.notePause();
  }

  setClockRate(rate: number): void {
    const { now } = this.#host.network.scheduler;
    for (const timer of this.#timers)
      if (timer.at > now) timer.at = now + Math.ceil(((timer.at - now) * this.#clock.rate) / rate);
    this.#clock = { since: now, reading: this.#now(), rate };
  }

  #now(): number {
    const { since, reading, rate } = this.#clock;
    return reading + Math.floor((this.#host.network.scheduler.now - since) * rate);
  }

  #handleError(error: unknown): void {
    if (error instanceof ProcessKilled) this.#host.onEnd("kill");
    else
      this.#host.onViolation(`throws ${(error instanceof Error ? error.stack : undefined) ?? String(error)}`);
  }

  #completeStep(): void {
    const step = this.#step;
    if (step === undefined) return;
    this.#step = undefined;
    if (step.hasAction && step.transition === undefined)
      this.#host.onViolation("does not record a step before its effects");
    this.latest = step.transition ?? this.latest;
    this.#host.onStep(step);
  }

  #observe(core: Core<T>, disk: T["disk"]): Core<T> {
    const monitor = (this.#timerMonitor = new TimerMonitor<T>((timer) => core.timer(timer, disk)));
    return {
      ...core,
      step: (before, input) => {
        this.#completeStep();
        const result = core.step(before, input);
        this.#step = { before, input, hasAction: result.action !== null };
        const tasks = core.tasks(result.output);
        this.#messages.noteStep(input.event, tasks);
        const fired = "timer" in input.event ? input.event.timer : undefined;
        if (input.now !== this.#now())
          this.#host.onViolation("does not give its core the time of its monotonic clock");
        for (const violation of monitor.violations(this.#now(), fired, tasks))
          this.#host.onViolation(violation);
        return result;
      },
    };
  }

  #platform(): Platform {
    const { disk, network } = this.#host;
    const { scheduler } = network;
    return {
      files: disk,
      now: () => this.#now(),
      machineTime: () => MACHINE_UPTIME_MS + scheduler.now,
      setTimer: (callback, ms) => {
        const fire = (): void => {
          this.#timers.delete(timer);
          callback();
        };
        // Like Node, this waits at least a millisecond.
        const timer = scheduler.after(Math.max(1, Math.ceil(ms / this.#clock.rate)), fire, this);
        this.#timers.add(timer);
        return () => {
          this.#timers.delete(timer);
          scheduler.cancel(timer);
        };
      },
      connect: (port) => network.connect(this, port),
      listen: (port, onSocket) => {
        network.ports.set(port, { owner: this, onSocket });
        return Promise.resolve({ port, close: () => network.ports.delete(port) });
      },
    };
  }
}

/** The machine's clock passes 32 bits during a run. */
const MACHINE_UPTIME_MS = 2 ** 32 - 30_000;
