import { Session, type Runtime } from "node:inspector";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { inspect } from "node:util";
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
    const text = isError ? error.message : `it threw ${formatThrown(error)}`;
    return { ok: false, reason: `${text}${formatUserFrame(stack)}` };
  }
};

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
    .map(({ functionName, url, lineNumber }) => `  at ${functionName} (${url}:${lineNumber + 1}:1)`)
    .join("\n");
};

const FRAME = /^\s+at (?:.*\()?(?:async )?((?:file:\/\/)?(?:\/|[A-Za-z]:[\\/]).*?):(\d+)(?::\d+)?\)?$/;

/**
 * Formats the innermost stack frame that is in user code, rather than in Node, a package or tla-conformance.
 */
const formatUserFrame = (stack = ""): string => {
  for (const frame of stack.split("\n")) {
    if (new RegExp(String.raw`\b${callUserFunction.name}\d*\b`).test(frame)) return "";
    const [, file = "", line = ""] = FRAME.exec(frame) ?? [];
    if (file === "" || /[\\/]node_modules[\\/]/.test(file)) continue;
    const local = file.startsWith("file:") ? fileURLToPath(file) : file;
    return ` (${path.relative("", local).replaceAll(path.sep, "/")}:${line})`;
  }
  return "";
};
