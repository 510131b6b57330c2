import { mkdtemp } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import type { Problem } from "../../traces/problem.ts";
import { errorToString } from "../common/text.ts";
import { removeTemporary, removeTemporarySync } from "./removeTemporary.ts";
import { tempVariable } from "../common/files.ts";
import { watchLeftover } from "./leftovers.ts";

/**
 * A cleanup hook that runs when this process ends, so that no orphaned JVM or scratch directory is left
 * behind.
 */
export interface ShutdownHook {
  /**
   * Performs the final cleanup. It must be synchronous, and may be called when there is nothing left to clean
   * up.
   */
  readonly destroy: () => void;
  /**
   * Requests a graceful stop. It is called if another listener, such as the CLI, decides how the process
   * ends.
   */
  readonly interrupt?: () => void;
  /** The process group or the directory that `destroy` removes, in case this thread is blocked or killed. */
  readonly leftover?: number | string | undefined;
}

const SIGNALS: readonly NodeJS.Signals[] = ["SIGINT", "SIGTERM", "SIGHUP"];

const hooks = new Set<ShutdownHook>();

/**
 * Registers a hook and returns a function that unregisters it. Signal handlers are installed only while there
 * are hooks.
 */
export const onShutdown = (hook: ShutdownHook): (() => void) => {
  if (hooks.size === 0) install();
  hooks.add(hook);
  const unwatch = watchLeftover(hook.leftover);
  return () => {
    unwatch();
    if (hooks.delete(hook) && hooks.size === 0) uninstall();
  };
};

/**
 * Runs work that must complete even after a signal that another listener handles. Child processes are not
 * interrupted in the meantime, but they still end with this process.
 */
export const withoutInterrupts = async <T>(work: () => Promise<T>): Promise<T> => {
  uninterruptibleCount += 1;
  try {
    return await work();
  } finally {
    uninterruptibleCount -= 1;
  }
};

let uninterruptibleCount = 0;

const backgroundTasks: Promise<unknown>[] = [];

/**
 * Registers background work that speeds up later commands. If a command abandoned it, the next command would
 * have to start over.
 */
export const finishBeforeExit = (work: Promise<unknown>): void => void backgroundTasks.push(work);

/** Waits for the registered background work. A command calls this before it prints its result. */
export const awaitBackgroundTasks = (): Promise<unknown> => Promise.allSettled(backgroundTasks);

const install = (): void => {
  process.on("exit", destroyAll);
  for (const signal of SIGNALS) process.on(signal, onSignal);
};

const uninstall = (): void => {
  process.off("exit", destroyAll);
  for (const signal of SIGNALS) process.off(signal, onSignal);
};

/**
 * Runs the hooks in reverse order, because a process that runs in a scratch directory must end before the
 * directory is removed.
 */
const destroyAll = (): void => {
  for (const hook of [...hooks].reverse()) hook.destroy();
};

/**
 * Handles a signal. Listening to a signal disables its default action, so if there is no other listener, this
 * handler ends the process.
 */
const onSignal = (signal: NodeJS.Signals): void => {
  if (process.listenerCount(signal) > 1) {
    if (uninterruptibleCount === 0) for (const hook of [...hooks].reverse()) hook.interrupt?.();
    return;
  }
  destroyAll();
  uninstall();
  process.kill(process.pid, signal);
};

/**
 * Calls a function with a new directory inside the system's temporary directory, and always removes the
 * directory afterward.
 */
export const withScratch = async <T>(use: (directory: string) => Promise<T>): Promise<T> => {
  const directory = await mkdtemp(path.join(os.tmpdir(), "tla-conformance-"));
  const unregister = onShutdown({ destroy: () => removeTemporarySync(directory), leftover: directory });
  try {
    return await use(directory);
  } finally {
    await removeTemporary(directory);
    unregister();
  }
};

/**
 * Returns a problem if no scratch directory can be created. Without this check, every Java installation would
 * appear broken.
 */
export const scratchProblem = async (): Promise<Problem | undefined> => {
  try {
    await withScratch(() => Promise.resolve());
    return undefined;
  } catch (error) {
    return {
      code: "TLC003",
      file: os.tmpdir(),
      message: `the temporary directory cannot be used: ${errorToString(error)}`,
      repair: `Set ${tempVariable()} to an existing, writable directory.`,
    };
  }
};
