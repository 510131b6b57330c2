import { Session, type Runtime } from "node:inspector";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { inspect } from "node:util";
import { LateAnswer } from "./lateAnswers.ts";

/** What a function of the project file returned, or why it did not. */
export type Called<Returned> =
  { readonly ok: true; readonly value: Returned } | { readonly ok: false; readonly reason: string };

/** Calls a function of the project file. What it throws is reported with the line of the project that threw it. */
export const callProject = <Parameters extends readonly unknown[], Returned>(
  call: (...parameters: Parameters) => Returned,
  ...parameters: Parameters
): Called<Returned> => {
  try {
    const value = call(...parameters);
    return value instanceof Promise ? { ok: false, reason: promiseReason(value) } : { ok: true, value };
  } catch (error) {
    if (error instanceof LateAnswer) throw error;
    const isError = error instanceof Error;
    const stack = isError ? error.stack : stackOfThrow(() => call(...parameters));
    const text = isError ? error.message : `it threw ${shown(error)}`;
    return { ok: false, reason: `${text}${placeIn(stack)}` };
  }
};

/** A promise that has failed shows the error, but only as text. */
const promiseReason = (promise: Promise<unknown>): string => {
  promise.catch(() => undefined);
  const [, error] = /^Promise \{\s*<rejected> ([^]*)\}$/.exec(inspect(promise)) ?? [];
  const thrown = error === undefined ? "" : ` It threw ${firstLine(error)}${placeIn(error)}`;
  return `it returned a promise, not an event: it cannot be asynchronous.${thrown}`;
};

const firstLine = (text: string): string => text.split("\n", 1)[0]?.trim() ?? "";

const shown = (value: unknown): string => firstLine(inspect(value, { breakLength: Infinity, depth: 1 }));

/** Where a function throws what is no Error, and so has no stack: V8 tells its debugger. */
const stackOfThrow = (call: () => unknown): string => {
  const session = new Session();
  const name = "tlaConformanceCall";
  let frames: readonly Runtime.CallFrame[] = [];
  try {
    session.connect();
    Object.defineProperty(globalThis, name, { value: call, configurable: true });
    session.post("Runtime.enable");
    session.post("Runtime.evaluate", { expression: `${name}()`, silent: true }, (_, answer) => {
      frames = answer.exceptionDetails?.stackTrace?.callFrames ?? [];
    });
  } catch {
    // Another debugger may not allow it: then the place is unknown.
  } finally {
    Reflect.deleteProperty(globalThis, name);
    session.disconnect();
  }
  return frames
    .map(({ functionName, url, lineNumber }) => `  at ${functionName} (${url}:${lineNumber + 1}:1)`)
    .join("\n");
};

const FRAME = /^\s+at (?:.*\()?(?:async )?((?:file:\/\/)?(?:\/|[A-Za-z]:[\\/]).*?):(\d+)(?::\d+)?\)?$/;

/** The innermost line that belongs neither to Node, nor to a package, nor to us. */
const placeIn = (stack = ""): string => {
  for (const frame of stack.split("\n")) {
    if (/\bcallProject\d*\b/.test(frame)) return "";
    const [, file = "", line = ""] = FRAME.exec(frame) ?? [];
    if (file === "" || /[\\/]node_modules[\\/]/.test(file)) continue;
    const local = file.startsWith("file:") ? fileURLToPath(file) : file;
    return ` (${path.relative("", local).replaceAll(path.sep, "/")}:${line})`;
  }
  return "";
};
