import type { Readable } from "node:stream";
import { killGroup } from "./killGroup.ts";
import { onShutdown } from "./shutdown.ts";

/** Why we stopped a child. */
export type StopReason = "timeout" | "aborted";

export interface ChildLimits {
  readonly timeoutSeconds?: number;
  readonly signal?: AbortSignal;
}

/** How a child ended: exit status or signal; `failure` when it could not be started at all. */
export interface ChildEnd {
  readonly status: number | null;
  readonly signal?: string;
  readonly failure?: string;
  readonly stopped?: StopReason;
}

/** A run of a program: in a process of its own, in a resident Java, or read from the cache. */
export interface Child {
  readonly stdout: Readable;
  readonly stderr: Readable;
  readonly stop: (reason: StopReason) => void;
  /** It has done its work, and only takes its time to exit: ends it now, with status 0. */
  readonly conclude: () => void;
  readonly ended: Promise<ChildEnd>;
}

/** How long a child may take to exit before it is killed. */
const GRACE_MILLISECONDS = 2000;

/** Longer ones would fire at once. */
const LONGEST_TIMER = 0x7fffffff;

/** Until `over` resolves, ends a process group on time-out, on abort, and when this process exits. */
export const supervise = (
  pid: number | undefined,
  over: Promise<ChildEnd>,
  { timeoutSeconds, signal }: ChildLimits,
): Pick<Child, "stop" | "ended"> => {
  const timers: NodeJS.Timeout[] = [];
  let stopped: StopReason | undefined;
  let isOver = false;
  const stop = (reason: StopReason): void => {
    if (stopped !== undefined || isOver) return;
    stopped = reason;
    killGroup(pid, "SIGTERM");
    timers.push(setTimeout(() => killGroup(pid, "SIGKILL"), GRACE_MILLISECONDS));
  };
  const abort = (): void => stop("aborted");
  if (timeoutSeconds !== undefined)
    timers.push(setTimeout(() => stop("timeout"), Math.min(timeoutSeconds * 1000, LONGEST_TIMER)));
  signal?.addEventListener("abort", abort);
  if (signal?.aborted === true) abort();
  const unregister = onShutdown({ destroy: () => killGroup(pid, "SIGKILL"), interrupt: abort });
  const ended = over.then((end): ChildEnd => {
    isOver = true;
    timers.forEach((timer) => clearTimeout(timer));
    signal?.removeEventListener("abort", abort);
    unregister();
    return { ...end, stopped };
  });
  return { stop, ended };
};
