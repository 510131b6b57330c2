import { setMaxListeners } from "node:events";
import { UserInterrupt } from "../../tlc/userInterrupt.ts";

/**
 * The first Ctrl-C aborts the command: TLC is stopped, and the results so far are printed. A second Ctrl-C
 * exits immediately. cli.ts imports this module first, so that the handler is in place from the start.
 */
const controller = new AbortController();
// Every TLC run adds a listener, and many runs may be active at once.
setMaxListeners(0, controller.signal);
let firstSignalTime = 0;
let isForced = false;

/**
 * Signals within this interval count as one, because npm and the terminal may both forward the same Ctrl-C.
 */
const DUPLICATE_SIGNAL_MS = 1000;

const handleSignal = (signal: NodeJS.Signals): void => {
  if (!controller.signal.aborted) {
    firstSignalTime = performance.now();
    controller.abort(signal === "SIGINT" ? new UserInterrupt() : undefined);
  } else if (performance.now() - firstSignalTime > DUPLICATE_SIGNAL_MS) {
    isForced = true;
    process.exit(signal === "SIGINT" ? 130 : 143);
  }
};

// Do not use `once`: without a listener, harness/tlc would conclude that the signal is unhandled.
process.on("SIGINT", handleSignal);
process.on("SIGTERM", handleSignal);

/** Aborted on the first SIGINT or SIGTERM. */
export const interruptSignal: AbortSignal = controller.signal;

/** Returns whether the process is exiting because of a second Ctrl-C. */
export const isForcedExit = (): boolean => isForced;
