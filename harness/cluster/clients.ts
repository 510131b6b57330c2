import { mkdirSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { recordTrace, type TraceCall, type TraceRecorder } from "../../traces/recorder/record.ts";
import { createRandomFraction } from "../replay/sample.ts";
import { Ledger, type FailedCall } from "./ledger.ts";
import type { Client, ClusterNode, OperationContext } from "./options.ts";
import { Programs } from "./programs.ts";
import type { RunContext } from "./servers.ts";
import { ClusterError, optionError } from "./settings.ts";
import { callWithin, poll } from "./timeline.ts";

const FINISH_INTERVAL_MS = 200;

/** The workload of a run: functions that the clients repeat, or client programs. */
export class Clients {
  /** The directory with the traces of all clients. */
  readonly directory: string;
  readonly ledger: Ledger = new Ledger();
  readonly #context: RunContext;
  readonly #clients: readonly Client[];
  readonly #trace: TraceRecorder;
  readonly #programs: Programs[] = [];
  readonly #loops: Promise<void>[] = [];
  readonly #draws = new Map<Client, number>();
  #isStopping = false;
  #calls = 0;
  /** The values of `performance.now()` at the latest response, and at the end of the latest call that lacked one. */
  #respondedAt = -Infinity;
  #failedAt = -Infinity;

  constructor(context: RunContext, nodes: readonly ClusterNode[], spec: string) {
    this.#context = context;
    this.directory = path.join(context.workDirectory, "clients");
    mkdirSync(this.directory);
    this.#trace = recordTrace({ spec, file: path.join(this.directory, "functions.ndjson") });
    this.#clients = Array.from({ length: context.settings.clients }).flatMap((_, index) => {
      const node = nodes[index % nodes.length];
      return node === undefined ? [] : { name: `c${index + 1}`, node, nodes };
    });
  }

  /** The name of the node to which each client is assigned. */
  get nodes(): ReadonlyMap<string, string> {
    return new Map(this.#clients.map(({ name, node }) => [name, node.name]));
  }

  start(): void {
    const { settings, fail } = this.#context;
    for (const client of this.#clients) {
      if (settings.operation) this.#loops.push(this.#repeat(client).catch(fail));
      if (settings.client) this.#startProgram(client, settings.client);
    }
  }

  /** Lets the clients complete their operations, and then reads the final state. */
  async finish(): Promise<void> {
    const { settings, timeline, signal } = this.#context;
    this.#isStopping = true;
    const healedAt = performance.now();
    await Promise.all(this.#loops);
    if (settings.finish === undefined) await this.#awaitRecovery(healedAt);
    const onCrash = (text: string): void => void timeline.doubts.push(text);
    const stopAll = (): Promise<unknown> =>
      Promise.all(this.#programs.map((programs) => programs.stop(onCrash)));
    // The pending operations of a program that has to be killed are indeterminate.
    await callWithin(settings.timeout, signal, stopAll).catch(() => undefined);
    await Promise.all(this.#programs.map((programs) => programs.kill()));
    const { finish, readyTimeout: ms } = settings;
    const [client] = this.#clients;
    if (finish === undefined || client === undefined) return;
    const result = await poll(() => this.#call(client, "finish"), {
      ms,
      signal,
      interval: FINISH_INTERVAL_MS,
    });
    if (!result.ok) timeline.doubts.push(`finish did not succeed within ${ms} ms${result.reason}`);
  }

  async close(): Promise<void> {
    this.#isStopping = true;
    await Promise.all([...this.#loops, ...this.#programs.map((programs) => programs.kill())]);
    this.#trace.close();
  }

  /**
   * A cluster that has stopped responding conforms to anything. A schedule may end before the servers have had time to
   * recover, so the clients continue until an operation has a response, or they have nothing more to do.
   */
  async #awaitRecovery(healedAt: number): Promise<void> {
    const { settings, timeline, signal } = this.#context;
    const isStalled = (since: number): boolean =>
      this.#respondedAt < since && this.#failedAt > this.#respondedAt;
    // The ledger reports a run without any response.
    const isInDoubt =
      this.#respondedAt === -Infinity || timeline.doubts.length + this.ledger.findMistakes().length > 0;
    if (isInDoubt || !isStalled(healedAt)) return;
    const callAll = async (): Promise<boolean> => {
      const startedAt = performance.now();
      await Promise.allSettled(this.#clients.map((client) => this.#call(client, "operation")));
      return this.#failedAt < startedAt || !isStalled(healedAt);
    };
    const { readyTimeout: ms } = settings;
    if (!(await poll(callAll, { ms, signal, interval: FINISH_INTERVAL_MS })).ok)
      timeline.doubts.push(
        `the cluster has stalled: no operation had a response within ${ms} ms after all faults were healed`,
      );
  }

  async #repeat(client: Client): Promise<void> {
    const { settings, signal } = this.#context;
    while (!this.#isStopping) {
      // The ledger has counted the error.
      await this.#call(client, "operation").catch(() => undefined);
      await sleep(settings.pace, undefined, { signal });
    }
  }

  async #call(client: Client, hook: FailedCall["hook"]): Promise<unknown> {
    const { settings, timeline, seed, fail } = this.#context;
    const random = (): number => {
      const draws = (this.#draws.get(client) ?? 0) + 1;
      this.#draws.set(client, draws);
      return createRandomFraction(seed)(this.#clients.indexOf(client) + 1, draws);
    };
    let beganAt = performance.now();
    const emit = (event: string): void =>
      settings.clientEvents.includes(event)
        ? timeline.emit(event, client.node.name, beganAt)
        : fail(optionError(`the emitted event ${event} is not in clientEvents`));
    const { [hook]: perform } = settings;
    const pending = new Set<TraceCall>();
    // The servers need some time to recover from a fault.
    const since = performance.now() - settings.timeout;
    const ms = hook === "finish" ? settings.finishTimeout : settings.timeout;
    try {
      const result = await callWithin(ms, this.#context.signal, (signal) =>
        perform?.({
          ...client,
          trace: this.#traceFor(client, signal, pending, () => (beganAt = performance.now())),
          id: (this.#calls += 1),
          random,
          emit,
          signal,
        }),
      );
      if (pending.size > 0) this.#failedAt = performance.now();
      this.ledger.countSuccess(timeline.hadFaultSince(since));
      return result;
    } catch (error) {
      this.#failedAt = performance.now();
      const isDuringFault = timeline.hadFaultSince(since);
      this.ledger.countFailure({ hook, error, hasPendingOperation: pending.size > 0, isDuringFault });
      throw error;
    }
  }

  /** After a timeout the outcome is unknown, whatever an error handler of the user may conclude. */
  #traceFor(
    { name }: Client,
    signal: AbortSignal,
    pending: Set<TraceCall>,
    onBegin: () => void,
  ): OperationContext["trace"] {
    const { ledger } = this;
    return {
      begin: (invokedAction, invokedArgs, details) => {
        onBegin();
        const call = this.#trace.begin(invokedAction, invokedArgs, { node: details?.node ?? name });
        const known: Readonly<Record<string, unknown>> = { ...invokedArgs };
        const complete = (outcome: "responded" | "refused"): boolean => {
          if (signal.aborted || !pending.delete(call)) return false;
          if (outcome === "responded") this.#respondedAt = performance.now();
          else this.#failedAt = performance.now();
          if (invokedAction === undefined) ledger.unnamed[outcome] += 1;
          return true;
        };
        pending.add(call);
        if (invokedAction === undefined) ledger.unnamed.invoked += 1;
        return {
          end: (action, args, state) => {
            // Without an action or a result there is nothing to record.
            if ((action ?? invokedAction ?? args ?? state) === undefined || !complete("responded")) return;
            for (const [field, value] of Object.entries({ ...args, ...state }))
              ledger.noteResult(action ?? invokedAction, field, (value ?? known[field]) !== undefined);
            call.end(action, args, state);
          },
          hadNoEffect: () => (complete("refused") ? call.hadNoEffect() : undefined),
        };
      },
    };
  }

  #startProgram(client: Client, command: NonNullable<RunContext["settings"]["client"]>): void {
    const { directory, workDirectory, configDir, environment, timeline, seed, fail } = this.#context;
    const folder = path.join(this.directory, client.name);
    mkdirSync(folder);
    const programs = new Programs({
      name: `client ${client.name}`,
      workDirectory,
      directory: configDir,
      configDir,
      log: path.join(directory, `${client.name}.output`),
      environment: () => ({
        ...environment,
        CONFORMANCE_FOLDER: folder,
        CONFORMANCE_CLIENT: client.name,
        CONFORMANCE_SEED: String(seed * this.#clients.length + this.#clients.indexOf(client)),
      }),
      onLine: (line) => timeline.matchLine(line, client.node.name),
      onError: fail,
    });
    this.#programs.push(programs);
    programs.start(command(client), 0, (code, text) => {
      if (code === 0) return;
      const repair =
        "Make the client survive failed requests, and leave their operations without a response.";
      fail(new ClusterError(`client ${client.name} failed: ${text}${programs.output}`, repair));
    });
  }
}
