import { inspect } from "node:util";
import { findUserLine } from "../../stacks/userFrames.ts";
import { DeferredResult } from "./deferredResults.ts";

/** The return value of a function from the config file, or the reason why it failed. */
export type CallResult<Returned> =
  { readonly ok: true; readonly value: Returned } | { readonly ok: false; readonly reason: string };

/**
 * Calls a function from the config file. If it throws an error, the reason includes the line of user code that threw.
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
    const reason =
      error instanceof Error
        ? withBigIntFix(error) + formatUserFrame(error.stack)
        : `it threw ${formatThrown(error)}`;
    return { ok: false, reason };
  }
};

/** These errors have no code. */
const withBigIntFix = (error: Error): string =>
  error instanceof TypeError && /\bBigInt\b/.test(error.message)
    ? `${error.message}. ${BIGINT_FIX}`
    : error.message;

export const BIGINT_FIX =
  "An integer from 2^53 on arrives as a bigint: convert a time with Number(ts) / 1e6, and otherwise return it as it is, or use String(id) or BigInt(x)";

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

/** Formats the innermost line of the user's function. The code that called the tool is not part of it. */
const formatUserFrame = (stack = ""): string => {
  const [inner = ""] = stack.split(new RegExp(String.raw`\b${callUserFunction.name}\d*\b`));
  const at = findUserLine(inner);
  return at === undefined ? "" : ` (${at.file}:${at.line})`;
};
