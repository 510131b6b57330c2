import path from "node:path";
import { setImmediate, setTimeout as pause } from "node:timers/promises";
import { workerData } from "node:worker_threads";
import type { CodeLine } from "../../../traces/stacks/sourceMaps.ts";
import { findUserLine, formatUserFrames, stackOf } from "../../../traces/stacks/userFrames.ts";
import type { Problem } from "../../../traces/problem.ts";
import { errorCode } from "../../common/files.ts";
import { loadModule } from "../../spec/load/loadModule.ts";
import { errorToString } from "../../common/text.ts";
import { runOverlapping, type PlainRace } from "../parallel/runOverlapping.ts";
import type { Channel } from "./thread.ts";

// The worker thread that runs an asynchronous driver. The engine makes one call at a time and blocks until it
// returns.

/** What the thread needs in order to load its own copy of the driver. */
export interface DriverSource {
  readonly file: string;
  /** The argument for the driver's factory function. */
  readonly spec: unknown;
}

export interface DriverCall {
  /** Echoed in the response. */
  readonly id: number;
  readonly name: string;
  readonly args: readonly unknown[];
}

export type DriverReply =
  | { readonly value: unknown }
  | { readonly error: unknown }
  /** The reason why the driver cannot run in a worker thread. This is not a bug in the implementation. */
  | { readonly threadProblem: Problem }
  /**
   * Describes an error that would have terminated a process. It can be sent at any time, between responses.
   */
  | { readonly crash: string; readonly at: CodeLine | undefined };

const { file, spec, posted, port } = workerData as DriverSource & Channel;

let threadProblem: Problem | undefined;

const reloadProblem = (reason: string): Problem => ({
  code: "DRV003",
  file,
  message: `an asynchronous driver is loaded again in a worker thread, and this second load failed: ${reason}`,
  repair: "Open ports and files in `start`, or make `stop` close whatever the module opens when it loads.",
});

// Node does not support chdir in worker threads. The problem is also stored, because the driver might catch
// the error and report it as a rejection.
process.chdir = (directory) => {
  if (path.resolve(directory) === process.cwd()) return;
  threadProblem ??= {
    code: "DRV003",
    file,
    message:
      "process.chdir was called, but an asynchronous driver runs in a worker thread, where Node does not allow it",
    repair: "Use absolute paths, or run the driver as a separate process; see docs/reference/drivers.md.",
  };
  throw new Error(threadProblem.message);
};

const load = async (): Promise<Readonly<Record<string, unknown>>> => {
  const loaded = await loadModule(file, { code: "DRV001", repair: "" });
  if (!loaded.ok) throw new Error(loaded.problems.map(({ message }) => message).join("; "));
  const instance =
    typeof loaded.value === "function" ? (loaded.value as (spec: unknown) => unknown)(spec) : loaded.value;
  return (await instance) as Readonly<Record<string, unknown>>;
};

const wakeEngine = (): void => {
  Atomics.add(posted, 0, 1);
  Atomics.notify(posted, 0);
};

let hasCrashed = false;

/**
 * Reports a crash but keeps the thread running: a crash is attributed to a step, and the engine's next call
 * may not be a step.
 */
const reportCrash = (reason: string, stack = ""): void => {
  if (hasCrashed || threadProblem !== undefined) return;
  hasCrashed = true;
  port.postMessage({
    crash: reason + formatUserFrames(stack),
    at: findUserLine(stack),
  } satisfies DriverReply);
  wakeEngine();
};

let startCount = 0;

process.on("uncaughtException", (error, origin) => {
  // A program with its own handler would survive the exception.
  if (process.listenerCount("uncaughtException") > 1) return;
  // Before the second start, the port is almost certainly held by the first copy of the module rather than
  // leaked by the implementation.
  if (startCount <= 1 && errorCode(error) === "EADDRINUSE") {
    threadProblem ??= reloadProblem(error.message);
    return;
  }
  const description =
    origin === "unhandledRejection" ? "had an unhandled rejection" : "threw an uncaught exception";
  reportCrash(`${description} at this step or shortly before it: ${errorToString(error)}`, stackOf(error));
});

// oxlint-disable-next-line no-restricted-properties -- overridden, not called: the driver's process.exit would end this thread without a report
process.exit = (code) => {
  const reason = `exited with code ${code ?? 0}`;
  reportCrash(reason);
  throw new Error(`the driver ${reason}`);
};

/** The time to wait for timers that the last steps have set. */
const SETTLE_MS = 30;

/** Waits briefly, and then for up to `maxMs` milliseconds while a timer is still pending. */
const settle = async (maxMs: number): Promise<null> => {
  const deadline = performance.now() + maxMs;
  do await pause(SETTLE_MS);
  while (!hasCrashed && performance.now() < deadline && (await hasTimer()));
  return null;
};

const hasTimer = async (): Promise<boolean> => {
  // A timer that has just fired is still listed until the next turn of the event loop.
  await setImmediate();
  return process.getActiveResourcesInfo().includes("Timeout");
};

const driver = load();
// Wake the engine even if loading failed; the first response then reports the error.
driver.then(wakeEngine, (error: unknown) => {
  threadProblem ??= reloadProblem(errorToString(error));
  wakeEngine();
});

const handleCall = async ({ name, args }: DriverCall): Promise<DriverReply> => {
  try {
    const instance = await driver;
    if (name === "start" || name === "race") startCount += 1;
    if (name === "race") return { value: await runOverlapping(instance as never, args[0] as PlainRace) };
    if (name === "settle") return { value: await settle(args[0] as number) };
    const method = instance[name] as (...args: readonly unknown[]) => unknown;
    return { value: await method.apply(instance, [...args]) };
  } catch (error) {
    return { error };
  }
};

port.on("message", (call: DriverCall) => {
  void handleCall(call).then(async (reply) => {
    // Node reports unhandled rejections only in the next turn of the event loop.
    if (call.name === "perform" || call.name === "race") await setImmediate();
    const { id } = call;
    try {
      port.postMessage({ id, ...(threadProblem === undefined ? reply : { threadProblem }) });
    } catch (error) {
      const reason = `the driver's result cannot be sent to another thread: ${String(error)}`;
      port.postMessage({ id, error: new Error(reason) });
    }
    wakeEngine();
  });
});
