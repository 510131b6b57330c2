import { tryOrNull } from "../../harness/common/files.ts";
import type { Case } from "./case.ts";

export interface Outcome {
  /** Undefined if a signal ended the script. */
  readonly exitCode: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
  /** Returns null if the file does not exist. */
  readonly readFile: (name: string) => string | null;
}

/** Describes each expectation of a case that its outcome does not meet. */
export const findMismatches = (
  { exit = 0, out = [], json = {}, files = {} }: Omit<Case, "run">,
  outcome: Outcome,
): readonly string[] => {
  const { exitCode, stdout, readFile } = outcome;
  const mismatches: string[] = [];
  if (exitCode !== exit)
    mismatches.push(`exit code ${exitCode ?? "none"} instead of ${exit}: ${describeErrors(outcome)}`);
  for (const pattern of out)
    if (!pattern.test(stdout)) mismatches.push(`the output does not match ${String(pattern)}`);
  for (const [file, pattern] of Object.entries(files)) {
    const text = readFile(file);
    if (text === null) mismatches.push(`${file} is missing`);
    else if (!pattern.test(text)) mismatches.push(`${file} does not match ${String(pattern)}`);
  }
  const documents = parseDocuments(stdout);
  if (documents.length === 0 && Object.keys(json).length > 0)
    return [...mismatches, "the output is not JSON"];
  for (const [keys, expected] of Object.entries(json)) {
    const actual = valueAt(documents.length > 1 ? documents : documents[0], keys);
    if (!matches(actual, expected))
      mismatches.push(`${keys} is ${JSON.stringify(actual)} instead of ${formatExpected(expected)}`);
  }
  return mismatches;
};

const parseDocuments = (text: string): readonly unknown[] =>
  tryOrNull(() => JSON.parse(`[${text.replaceAll(/\}\n(?=\{)/g, "},")}]`) as unknown[]) ?? [];

const member = (value: unknown, key: string): unknown =>
  (value as Readonly<Record<string, unknown>> | null | undefined)?.[key];

const valueAt = (value: unknown, keys: string): unknown => keys.split(".").reduce(member, value);

const matches = (actual: unknown, expected: unknown): boolean => {
  if (actual === undefined) return false;
  if (actual === null) return expected === null;
  // oxlint-disable-next-line typescript/no-base-to-string -- A pattern may also match the items of an array.
  if (expected instanceof RegExp) return expected.test(String(actual));
  if (typeof expected === "function") return actual.constructor === expected;
  if (typeof expected !== "object" || expected === null) return actual === expected;
  if (actual.constructor !== expected.constructor) return false;
  if (Array.isArray(expected) && member(actual, "length") !== expected.length) return false;
  return Object.entries(expected).every(([key, part]) => matches(member(actual, key), part));
};

const formatExpected = (expected: unknown): string =>
  JSON.stringify(expected, (_, part: unknown) => {
    if (part instanceof RegExp) return String(part);
    return typeof part === "function" ? part.name : part;
  });

/** Returns the errors in the last JSON document, or else the most informative line of text. */
const describeErrors = ({ stdout, stderr }: Outcome): string => {
  const errors = valueAt(parseDocuments(stdout).at(-1), "errors") as
    readonly { readonly code: string; readonly message: string }[] | undefined;
  if (errors?.[0] !== undefined) return errors.map(({ code, message }) => `${code} ${message}`).join("; ");
  const lines = `${stdout}\n${stderr}`.trim().split("\n");
  return (lines.find((line) => /error/i.test(line)) ?? lines.at(-1) ?? "").trim().slice(0, 300);
};
