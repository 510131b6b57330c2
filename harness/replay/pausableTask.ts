import { setImmediate } from "node:timers/promises";
import { ReplayAborted } from "./driver.ts";
import { isStopRequested } from "../tlc/signalWatchdog.ts";

/** A synchronous computation that yields periodically, so that it can be interrupted. */
export type PausableTask<T> = Generator<undefined, T, undefined>;

/** Runs a task without a pause. After Ctrl-C or an abort, ReplayAborted is thrown into the task at its next yield. */
export const runToCompletion = <T>(task: PausableTask<T>, signal?: Pick<AbortSignal, "aborted">): T => {
  let next = task.next();
  while (next.done !== true)
    next = isStopRequested(signal) ? task.throw(new ReplayAborted("stopped on request")) : task.next();
  return next.value;
};

/**
 * The interval between yields to the event loop: long enough to cost nothing, and short enough to feel
 * immediate.
 */
const YIELD_INTERVAL_MS = 100;

/**
 * Runs a task while letting the process handle signals. On abort, ReplayAborted is thrown into the task at
 * its next yield.
 */
export const runUntilAborted = async <T>(
  task: PausableTask<T>,
  signal: Pick<AbortSignal, "aborted">,
): Promise<T> => {
  await setImmediate();
  let lastYield = performance.now();
  // The task must be started first, or it could not catch the error.
  let next = task.next();
  while (next.done !== true) {
    if (performance.now() - lastYield > YIELD_INTERVAL_MS) {
      await setImmediate();
      lastYield = performance.now();
    }
    next = signal.aborted ? task.throw(new ReplayAborted("stopped on request")) : task.next();
  }
  return next.value;
};

/** The work of a task between two turns of the event loop, if other work shares the thread. */
const SLICE_MS = 20;

/** Other work has priority for up to this many turns, because it mostly prepares requests for which TLC is waiting. */
const PAUSE = { maxTurns: 100, idleTurns: 8, idleTurnMs: 0.05 };

/** Like `runUntilAborted`, but leaves most turns to other work. */
export const runInSlices = async <T>(
  task: PausableTask<T>,
  signal?: Pick<AbortSignal, "aborted">,
): Promise<T> => {
  const runSlice = (): IteratorResult<undefined, T> => {
    const end = performance.now() + SLICE_MS;
    let next = task.next();
    if (next.done !== true && signal?.aborted === true)
      next = task.throw(new ReplayAborted("stopped on request"));
    while (next.done !== true && performance.now() < end) next = task.next();
    return next;
  };
  for (;;) {
    await waitUntilIdle();
    const next = runSlice();
    if (next.done === true) return next.value;
  }
};

/** Waits for a few turns in a row with nothing to do. One is not enough, because a file operation takes several. */
const waitUntilIdle = async (): Promise<void> => {
  for (let turn = 0, idleTurns = 0; turn < PAUSE.maxTurns && idleTurns < PAUSE.idleTurns; turn += 1) {
    const start = performance.now();
    await setImmediate();
    idleTurns = performance.now() - start < PAUSE.idleTurnMs ? idleTurns + 1 : 0;
  }
};
