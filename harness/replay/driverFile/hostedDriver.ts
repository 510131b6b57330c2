import { CrashError, DriverError, DriverTimeoutError } from "./driverContext.ts";
import type { DriverReply, DriverCall, DriverSource } from "./driverHost.ts";
import { GRACE_MS, watchInterrupts, type Interrupts } from "./interrupts.ts";
import type { PlainRace, PlainRuns } from "../parallel/runOverlapping.ts";
import { DEFAULT_TIMEOUT, startThread } from "./thread.ts";
import type { StatefulDriver } from "./userDriver.ts";

/**
 * The timeout for loading the module in the thread. It is generous because the module may open connections,
 * and it has already loaded successfully once.
 */
const LOAD_TIMEOUT_MS = 60_000;

/** The maximum time to wait for timers that the last steps have set. */
const LATE_FAILURE_MS = 1000;

export type HostedDriver = ReturnType<typeof hostDriver>;

/**
 * Runs an asynchronous driver in a worker thread. The engine is synchronous because it takes millions of
 * steps, so the main thread blocks until the driver responds. A driver that times out is terminated.
 */
export const hostDriver = (driver: StatefulDriver, source: DriverSource, signal?: AbortSignal) => {
  const interrupts = watchInterrupts(signal);
  const timeout = driver.timeout ?? DEFAULT_TIMEOUT;
  const open = () => openThread(source, driver.stop === undefined ? null : timeout, interrupts);
  let thread = open();
  let hasCrashed = false;
  /** Whether the check for a late failure has run since the last call. */
  let isSettled = false;
  const call = (name: string, ...args: readonly unknown[]): never => callWithin(timeout, name, ...args);
  const callWithin = (timeoutMs: number, name: string, ...args: readonly unknown[]): never => {
    if (thread.hasEnded()) {
      // After the thread has ended, only a call that resets the system can continue.
      if (!RESET_CALLS.has(name)) return undefined as never;
      interrupts.throwIfAborted(0);
      thread = open();
    }
    isSettled = name === "settle";
    try {
      return thread.invoke({ name, args }, timeoutMs) as never;
    } catch (error) {
      hasCrashed ||= error instanceof CrashError;
      throw error;
    }
  };
  const lateFailure = (maxMs = LATE_FAILURE_MS): string | null =>
    catchFailure(() => callWithin(timeout + maxMs, "settle", maxMs));
  return {
    end: (): Promise<void> => {
      return thread.end();
    },
    restart: (): void => thread.shutDown(),
    lateFailure,
    hasCrashed: (): boolean => hasCrashed,
    /** Runs concurrent steps. */
    race: (race: Omit<PlainRace, "timeout">): PlainRuns => {
      // Allow one timeout for each prefix step, the calls before and after the prefix, and the concurrent
      // steps.
      const calls = race.prefix.length + 4;
      return callWithin(race.milliseconds + calls * timeout, "race", { ...race, timeout });
    },
    /** A synchronous proxy for the driver. Its functions throw whatever the driver rejects with. */
    driver: {
      kind: "stateful",
      start: (state) => call("start", state),
      perform: (step) => call("perform", step),
      project: () => call("project"),
      load: driver.load && ((state) => call("load", state)),
      stop: () => {
        // A driver that has crashed before may crash again.
        if (interrupts.hasAborted() || hasCrashed) thread.shutDown();
        const failure = isSettled ? null : lateFailure();
        if (failure !== null) throw new CrashError(failure);
        if (driver.stop !== undefined) call("stop");
      },
    } satisfies StatefulDriver,
  };
};

/** Runs a call and describes the crash or timeout that occurred, or returns null if there was none. */
const catchFailure = (call: () => unknown): string | null => {
  try {
    call();
    return null;
  } catch (error) {
    if (error instanceof DriverTimeoutError) return `did not respond ${error.message}`;
    if (error instanceof CrashError) return error.message;
    throw error;
  }
};

const RESET_CALLS: ReadonlySet<string> = new Set(["start", "load", "race"]);

/**
 * The calls to which a crash is attributed. A crash during any other call is deferred to the next of these.
 */
const STEP_CALLS: ReadonlySet<string> = new Set(["perform", "race", "settle"]);

/**
 * Starts one incarnation of the driver. `stopTimeout` is in milliseconds, or null if the driver has no
 * `stop`.
 */
const openThread = (source: DriverSource, stopTimeout: number | null, interrupts: Interrupts) => {
  const { port, worker, posted, receive } = startThread("driverHost", source);
  Atomics.wait(posted, 0, 0, LOAD_TIMEOUT_MS);
  let hasEnded = false;
  let lastId = 0;
  let crash: CrashError | null = null;
  const end = async (): Promise<void> => {
    hasEnded = true;
    await worker.terminate();
  };
  /** Calls the driver's `stop`, ignores the result, and terminates the thread. */
  const shutDown = (): void => {
    if (!hasEnded && stopTimeout !== null) {
      const id = (lastId += 1);
      port.postMessage({ id, name: "stop", args: [] });
      const timeoutMs =
        crash !== null || interrupts.hasAborted() ? Math.min(stopTimeout, GRACE_MS) : stopTimeout;
      for (let reply = receive(timeoutMs); reply !== undefined; reply = receive(timeoutMs))
        if ((reply as NumberedReply).id === id) break;
    }
    void end();
  };
  const invoke = (request: Omit<DriverCall, "id">, timeoutMs: number): unknown => {
    interrupts.throwIfAborted(0);
    port.postMessage({ id: (lastId += 1), ...request });
    for (;;) {
      if (crash !== null && STEP_CALLS.has(request.name)) {
        shutDown();
        throw crash;
      }
      const reply = receive(timeoutMs, interrupts.throwIfAborted) as DriverReply | undefined;
      if (reply === undefined) {
        // The driver is blocked, so it would not respond to `stop` either.
        void end();
        throw crash ?? new DriverTimeoutError(`within ${timeoutMs / 1000} s`);
      }
      if ("threadProblem" in reply) {
        shutDown();
        throw new DriverError(reply.threadProblem);
      }
      if ("error" in reply) throw reply.error;
      if ("value" in reply) return reply.value;
      crash = new CrashError(reply.crash, reply.at);
    }
  };
  return { invoke, end, shutDown, hasEnded: () => hasEnded };
};

/** A reply with its call ID. The reply to an abandoned call may arrive first. */
type NumberedReply = Partial<Pick<DriverCall, "id">>;
