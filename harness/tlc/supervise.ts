import type { Readable } from "node:stream";
import { killGroup } from "./killGroup.ts";
import { onShutdown } from "./shutdown.ts";

/** The reason why this tool stopped a child process. */
export type StopReason = "timeout" | "aborted";

export interface ChildLimits {
  readonly timeoutSeconds?: number;
  readonly signal?: AbortSignal;
}

/**
 * How a child process ended: with an exit status or a signal, or with a `failure` if it could not be started.
 */
export interface ChildExit {
  readonly status: number | null;
  readonly signal?: string;
  readonly failure?: string;
  readonly stopped?: StopReason;
}

/** A running program. It may be a separate process, a run in a resident JVM, or cached output. */
export interface Child {
  readonly stdout: Readable;
  readonly stderr: Readable;
  /** Writes to the standard input, if the child was started with one. */
  readonly write?: (text: string) => void;
  readonly stop: (reason: StopReason) => void;
  /**
   * Ends the child immediately and reports status 0. Use it when the child has finished its work but is slow
   * to exit.
   */
  readonly finishEarly: () => void;
  readonly ended: Promise<ChildExit>;
}

/** How long a child may take to exit after SIGTERM before it receives SIGKILL. */
const GRACE_MILLISECONDS = 2000;

/** The maximum delay of `setTimeout`. A longer timer would fire immediately. */
export const MAX_TIMER_MILLISECONDS = 0x7fffffff;

/** Kills a process group on timeout, on abort or when this process exits, until `exited` resolves. */
export const supervise = (
  pid: number | undefined,
  exited: Promise<ChildExit>,
  { timeoutSeconds, signal }: ChildLimits,
): Pick<Child, "stop" | "ended"> => {
  const timers: NodeJS.Timeout[] = [];
  let stopReason: StopReason | undefined;
  let hasExited = false;
  const stop = (reason: StopReason): void => {
    if (stopReason !== undefined || hasExited) return;
    stopReason = reason;
    killGroup(pid, "SIGTERM");
    timers.push(setTimeout(() => killGroup(pid, "SIGKILL"), GRACE_MILLISECONDS));
  };
  const abort = (): void => stop("aborted");
  if (timeoutSeconds !== undefined)
    timers.push(setTimeout(() => stop("timeout"), Math.min(timeoutSeconds * 1000, MAX_TIMER_MILLISECONDS)));
  signal?.addEventListener("abort", abort);
  if (signal?.aborted === true) abort();
  const unregister = onShutdown({
    destroy: () => killGroup(pid, "SIGKILL"),
    interrupt: abort,
    leftover: pid,
  });
  const ended = exited.then((exit): ChildExit => {
    hasExited = true;
    timers.forEach((timer) => clearTimeout(timer));
    signal?.removeEventListener("abort", abort);
    unregister();
    return { ...exit, stopped: stopReason };
  });
  return { stop, ended };
};
