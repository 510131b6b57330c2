import { isStopRequested, sendHeartbeat } from "../../tlc/signalWatchdog.ts";
import { ReplayAborted } from "../driver.ts";

/**
 * The time allowed after an interrupt for one response, and for all responses that the report still needs.
 */
const [RESPONSE_GRACE_MS, TOTAL_GRACE_MS] = [300, 3000];

export type Interrupts = ReturnType<typeof watchInterrupts>;

/**
 * Detects interrupts while the engine is blocked on a driver. Without a signal, the wait cannot be
 * interrupted.
 */
export const watchInterrupts = (signal: AbortSignal | undefined) => {
  let interruptedAt: number | undefined;
  let hasAborted = false;
  return {
    /** Throws ReplayAborted once the grace period after an interrupt has expired, and on every later call. */
    throwIfAborted: (waitedMs: number): void => {
      if (!isStopRequested(signal)) return;
      sendHeartbeat();
      interruptedAt ??= performance.now();
      hasAborted ||= waitedMs >= RESPONSE_GRACE_MS || performance.now() - interruptedAt > TOTAL_GRACE_MS;
      if (hasAborted) throw new ReplayAborted("stopped on request while waiting for the implementation");
    },
    /** Returns whether a wait was aborted, in which case the system may still be executing that step. */
    hasAborted: (): boolean => hasAborted,
  };
};

/** The time that a system gets to stop after an aborted wait. */
export const GRACE_MS = 1000;
