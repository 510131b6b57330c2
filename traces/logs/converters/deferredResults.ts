import type { Convert } from "./convertResult.ts";

// `fromLog` is synchronous, and Node cannot handle signals while it runs. A `fromLog` that must wait for an
// external program therefore throws, and the conversion of the record goes on once the result is available.

/** Returns what `fromLog` would have returned, or throws what it would have thrown. */
type ResultThunk = () => ReturnType<Convert>;

/**
 * Thrown by `fromLog` if its result is not available yet. If the promise resolves to a string, the log cannot
 * be read and the string is the reason.
 */
export class DeferredResult extends Error {
  readonly result: Promise<ResultThunk | string>;
  constructor(result: Promise<ResultThunk | string>) {
    super("the result of fromLog is pending");
    this.result = result;
  }
}

/**
 * Passes `fromLog` to `convert`, which calls it once. If the result is deferred, `convert` runs again, with a function
 * that returns that result. Only then does this return a promise, because a log may have a million records.
 */
export const withDeferredResult = <T>(
  fromLog: Convert,
  convert: (fromLog: Convert) => T,
): T | Promise<T | string> => {
  try {
    return convert(fromLog);
  } catch (error) {
    if (!(error instanceof DeferredResult)) throw error;
    return error.result.then((result) =>
      typeof result === "string" ? result : withDeferredResult(result, convert),
    );
  }
};

let queueTail: Promise<unknown> = Promise.resolve();

/**
 * Runs file reads one at a time. `fromLog` may keep state between records, so the records of different files
 * must not be interleaved.
 */
export const runExclusively = <T>(read: () => Promise<T>): Promise<T> => {
  const result = queueTail.then(read);
  queueTail = result.catch(() => undefined);
  return result;
};
