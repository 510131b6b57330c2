import { Worker } from "node:worker_threads";

// Node runs a signal handler only between two turns of the event loop, so a driver, recorder, converter or config file
// that loops forever would make the process deaf. A second thread therefore listens too. If the main thread does not
// react, the watchdog kills the child processes, removes the scratch directories, and ends the process.

/** Signals within this interval count as one, because npm and the terminal may both forward the same Ctrl-C. */
export const DUPLICATE_SIGNAL_MS = 1000;

/** How long the main thread may be silent after a signal. It may be busy with the report. */
const STALL_MS = 4000;

const TICK_MS = 250;

/** The indexes of the memory that the threads share. */
const [HAS_SIGNAL, HEARTBEAT] = [0, 1];
const shared = new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT));

const BLOCKED_MESSAGE =
  "\nstopped without a report, because the command was blocked. Check your driver, recorder or config file for an infinite loop.\n";

// Node has no public interface for signals in a worker. If the internal one is missing, only the watchdog is lost.
const WATCHDOG = `
const { parentPort, workerData: shared } = require("node:worker_threads");
const { rmSync, writeSync } = require("node:fs");
const { startListeningIfSignal } = require("internal/process/signal");
const leftovers = [];
let firstSignalTime;

const attempt = (action) => {
  try { action(); } catch {}
};

// The main thread still listens, so only SIGKILL ends the process.
const end = (signal) => {
  for (const leftover of leftovers.reverse())
    attempt(() =>
      typeof leftover === "number" ? process.kill(-leftover, "SIGKILL") : rmSync(leftover, { recursive: true, maxRetries: 3 }),
    );
  if (signal !== "SIGHUP") attempt(() => writeSync(2, ${JSON.stringify(BLOCKED_MESSAGE)}));
  process.kill(process.pid, "SIGKILL");
};

// Counting ticks ignores the time for which the whole process was suspended.
const watch = (signal) => {
  firstSignalTime = performance.now();
  Atomics.store(shared, ${HAS_SIGNAL}, 1);
  let silentTicks = 0;
  setInterval(() => {
    silentTicks = Atomics.exchange(shared, ${HEARTBEAT}, 0) === 1 ? 0 : silentTicks + 1;
    if (silentTicks >= ${STALL_MS / TICK_MS}) end(signal);
  }, ${TICK_MS});
};

for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) {
  process.on(signal, () => {
    if (signal === "SIGHUP") end(signal);
    else if (firstSignalTime === undefined) watch(signal);
    // A main thread that is not blocked exits by itself.
    else if (performance.now() - firstSignalTime > ${DUPLICATE_SIGNAL_MS}) setTimeout(end, ${2 * TICK_MS}, signal);
  });
  startListeningIfSignal(signal);
}

parentPort.on("message", ({ signal, started, ended }) => {
  if (signal !== undefined && firstSignalTime === undefined) watch(signal);
  if (started !== undefined) leftovers.push(started);
  if (leftovers.includes(ended)) leftovers.splice(leftovers.lastIndexOf(ended), 1);
});
`;

let watchdog: Worker | undefined;

/** Starts the watchdog. Only a process that belongs to this tool may do so. */
export const startSignalWatchdog = (): void => {
  // The user's NODE_OPTIONS may load code, which this thread does not need.
  watchdog = new Worker(WATCHDOG, {
    eval: true,
    execArgv: ["--expose-internals"],
    env: {},
    workerData: shared,
  });
  watchdog.on("error", () => undefined).unref();
};

/** Tells the watchdog that the main thread has received a signal, and keeps showing that its event loop turns. */
export const acknowledgeSignal = (signal: NodeJS.Signals): void => {
  watchdog?.postMessage({ signal });
  sendHeartbeat();
  setInterval(
    () => [...pendingCalls].every((isListening) => isListening()) && sendHeartbeat(),
    TICK_MS,
  ).unref();
};

const pendingCalls = new Set<() => boolean>();

/**
 * Awaits the user's code, which may never finish. Until it does, or `isListening` says that it has asked for the abort
 * signal, the main thread counts as blocked.
 */
export const awaitUserCode = async <T>(
  work: T | Promise<T>,
  isListening = (): boolean => false,
): Promise<T> => {
  pendingCalls.add(isListening);
  try {
    return await work;
  } finally {
    pendingCalls.delete(isListening);
  }
};

/** Shows that the main thread is about to react to a signal, although it does not return to the event loop. */
export const sendHeartbeat = (): void => void Atomics.store(shared, HEARTBEAT, 1);

/** Returns whether work that has a signal should stop. Synchronous code can see an interrupt only in this way. */
export const isStopRequested = (signal: Pick<AbortSignal, "aborted"> | undefined): boolean =>
  signal !== undefined && (signal.aborted || Atomics.load(shared, HAS_SIGNAL) === 1);

/** Adds a process group or a directory to those that the watchdog removes, or withdraws it. */
export const tellWatchdog = (change: Partial<Record<"started" | "ended", number | string>>): void =>
  watchdog?.postMessage(change);
