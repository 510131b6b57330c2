import { isObject } from "../../traces/format/jsonValue.ts";
import { findUserLine, stackOf } from "../../traces/stacks/userFrames.ts";

/**
 * What an exception of a client says about its cause:
 * - `mistake`: no fault explains it, such as a misspelled name.
 * - `assertion`: the client has found something that it did not expect.
 * - `garbled`: a mistake, unless a fault has cut a response short.
 * - `lost`: a response did not arrive in time, or its connection broke.
 * - `other`: any other error, such as a server's refusal.
 */
export type ErrorKind = (typeof BY_PRECEDENCE)[number];

const BY_PRECEDENCE = ["mistake", "assertion", "garbled", "lost", "other"] as const;

const MISTAKES = /^(?:Reference|Type|Range|Syntax|Eval|URI)Error$/u;
/** The messages of the TypeErrors by which `fetch` reports that a request or its body failed. */
const FETCH_FAILURES = /^(?:fetch failed|terminated)$/u;
/** The errors of `JSON.parse` and of a Buffer whose input ends too early. */
const GARBLED = /^SyntaxError: .*JSON|ERR_OUT_OF_RANGE|ERR_BUFFER_OUT_OF_BOUNDS/su;
const LOST = /^(?:Timeout|Abort)Error:|ETIMEDOUT|ECONNRESET|EPIPE|UND_ERR_(?:SOCKET|\w+_TIMEOUT)/u;

/** Returns the most suspicious kind among an error and the errors that it wraps, and the error that has this kind. */
export const classifyError = (error: unknown): { readonly kind: ErrorKind; readonly culprit: unknown } => {
  const errors = new Set([error]);
  // The loop also visits the errors that it adds.
  for (const next of errors) for (const wrapped of wrappedErrors(next)) errors.add(wrapped);
  for (const kind of BY_PRECEDENCE)
    for (const culprit of errors) if (kindOf(culprit) === kind) return { kind, culprit };
  return { kind: "other", culprit: error };
};

/** An error of another realm, such as a test's sandbox, is no instance of Error. */
const isError = (value: unknown): value is Error & Readonly<Record<string, unknown>> =>
  isObject(value) && typeof value["name"] === "string" && typeof value["message"] === "string";

/** A cause that is no error, such as a response, is only further information. */
const wrappedErrors = (error: unknown): readonly unknown[] =>
  isError(error) ? [error.cause, error["errors"]].flat().filter(isError) : [];

const kindOf = (error: unknown): ErrorKind => {
  // Some libraries reject with a plain object or a string when a request fails.
  if (!isError(error)) return "garbled";
  const { name, message, code } = error;
  const text = `${name}: ${message} ${typeof code === "string" ? code : ""}`;
  if (name === "AssertionError") return "assertion";
  if (!MISTAKES.test(name)) return LOST.test(text) ? "lost" : "other";
  if (name === "TypeError" && FETCH_FAILURES.test(message)) return "other";
  return GARBLED.test(text) ? "garbled" : "mistake";
};

/** Returns the innermost place in the user's code at which an error was thrown, as ` at FILE:LINE`, or else nothing. */
export const describePlace = (error: unknown): string => {
  const at = findUserLine(stackOf(error));
  return at === undefined ? "" : ` at ${at.file}:${at.line}`;
};
