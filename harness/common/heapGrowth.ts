import type { EventEmitter } from "node:events";
import { setFlagsFromString } from "node:v8";

/** The event of `process` that precedes a change of V8's flags, after which no code cache can be written. */
export const BEFORE_V8_FLAG = "tla-conformance:v8-flag";

/** Changes a flag of V8 for the rest of the process. */
export const setV8Flag = (flag: string): void => {
  (process as EventEmitter).emit(BEFORE_V8_FLAG);
  setFlagsFromString(flag);
};

/**
 * For input that is processed in parts. V8 would let the heap grow to four times the live data before it collects the
 * parts that are finished.
 */
export const limitHeapGrowth = (): void => setV8Flag("--heap-growing-percent=40");
