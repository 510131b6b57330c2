import { Session, type Runtime } from "node:inspector";
import { inspect } from "node:util";
import { findUserLine } from "../../stacks/userFrames.ts";
import { DeferredResult } from "./deferredResults.ts";

/** The return value of a function from the config file, or the reason why it failed. */
export type CallResult<Returned> =
  { readonly ok: true; readonly value: Returned } | { readonly ok: false; readonly reason: string };

/**
 * Calls a function from the config file. If it throws, the reason includes the line of user code that threw.
 */
export const callUserFunction = <Parameters extends readonly unknown[], Returned>(
  userFunction: (...parameters: Parameters) => Returned,
  ...parameters: Parameters
): CallResult<Returned> => {
  try {
    const value = userFunction(...parameters);
    return value instanceof Promise ? { ok: false, reason: promiseReason(value) } : { ok: true, value };
  } catch (error) {
    if (error instanceof DeferredResult) throw error;
    const isError = error instanceof Error;
    const stack = isError ? error.stack : stackOfThrow(() => userFunction(...parameters));
    const text = isError ? withBigIntFix(error) : `it threw ${formatThrown(error)}`;
    return { ok: false, reason: `${text}${formatUserFrame(stack)}` };
  }
};

/** These errors have no code. */
const withBigIntFix = (error: Error): string =>
  error instanceof TypeError && /\bBigInt\b/.test(error.message)
    ? `${error.message}. An integer from 2^53 on arrives as a bigint: convert a time with Number(ts) / 1e6, and otherwise return it as it is, or use String(id) or BigInt(x)`
    : error.message;

/**
 * Explains that the function must be synchronous. A rejected promise exposes its error synchronously only
 * through `inspect`.
 */
const promiseReason = (promise: Promise<unknown>): string => {
  promise.catch(() => undefined);
  const [, error] = /^Promise \{\s*<rejected> ([^]*)\}$/.exec(inspect(promise)) ?? [];
  const thrown = error === undefined ? "" : ` It threw ${firstLine(error)}${formatUserFrame(error)}`;
  return `it returned a promise, not an event: it cannot be asynchronous.${thrown}`;
};

const firstLine = (text: string): string => text.split("\n", 1)[0]?.trim() ?? "";

const formatThrown = (value: unknown): string =>
  firstLine(inspect(value, { breakLength: Infinity, depth: 1 }));

/**
 * Returns the stack at which a function throws a non-Error value. Such a value has no stack, so the call is
 * repeated under V8's inspector.
 */
const stackOfThrow = (userFunction: () => unknown): string => {
  const session = new Session();
  const name = "tlaConformanceCall";
  let frames: readonly Runtime.CallFrame[] = [];
  try {
    session.connect();
    Object.defineProperty(globalThis, name, { value: userFunction, configurable: true });
    session.post("Runtime.enable");
    session.post("Runtime.evaluate", { expression: `${name}()`, silent: true }, (_, response) => {
      frames = response.exceptionDetails?.stackTrace?.callFrames ?? [];
    });
  } catch {
    // Another debugger may prevent this, in which case the location stays unknown.
  } finally {
    Reflect.deleteProperty(globalThis, name);
    session.disconnect();
  }
  return frames
    .map(
      ({ functionName, url, lineNumber, columnNumber }) =>
        `  at ${functionName} (${url}:${lineNumber + 1}:${columnNumber + 1})`,
    )
    .join("\n");
};

/** Formats the innermost line of the user's function. The code that called the tool is not part of it. */
const formatUserFrame = (stack = ""): string => {
  const [inner = ""] = stack.split(new RegExp(String.raw`\b${callUserFunction.name}\d*\b`));
  const at = findUserLine(inner);
  return at === undefined ? "" : ` (${at.file}:${at.line})`;
};
