import { setImmediate } from "node:timers/promises";

const YIELD_INTERVAL_MS = 4;

/**
 * Creates a function that yields to the event loop every few milliseconds. Long synchronous work would otherwise delay
 * TLC's startup, its output, progress and signal handling.
 */
export const createYielder = (): (() => Promise<void>) => {
  let lastYield = performance.now();
  return async () => {
    if (performance.now() - lastYield < YIELD_INTERVAL_MS) return;
    await setImmediate();
    lastYield = performance.now();
  };
};
