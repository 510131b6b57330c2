import type { Convert } from "./convertResult.ts";

// `fromLog` is synchronous, and Node cannot handle signals while it runs. A `fromLog` that must wait for an
// external program therefore throws, and the record is converted again once the result is available.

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

/** How a call of `fromLog` has ended. */
type Outcome = { readonly value: ReturnType<Convert> } | { readonly error: unknown };

/**
 * Reruns `convert` until all results are available. `convert` must make the same calls each time, and each
 * call reaches `fromLog` only once. Returns a promise only if a result was deferred, because a log may have a
 * million records.
 */
export const withDeferredResults = <T>(
  fromLog: Convert,
  convert: (fromLog: Convert) => T,
  outcomes: Outcome[] = [],
): T | Promise<T | string> => {
  let callCount = 0;
  try {
    return convert((record, position) => {
      const outcome = (outcomes[callCount++] ??= outcomeOf(fromLog, record, position));
      if ("error" in outcome) throw outcome.error;
      return outcome.value;
    });
  } catch (error) {
    if (!(error instanceof DeferredResult)) throw error;
    return error.result.then((result) =>
      typeof result === "string"
        ? result
        : withDeferredResults(fromLog, convert, outcomes.with(callCount - 1, outcomeOf(result))),
    );
  }
};

const outcomeOf = <Arguments extends readonly unknown[]>(
  call: (...args: Arguments) => ReturnType<Convert>,
  ...args: Arguments
): Outcome => {
  try {
    return { value: call(...args) };
  } catch (error) {
    return { error };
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
