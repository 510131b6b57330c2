import {
  MISSING_FIELD,
  UNKNOWN_FIELD,
  withPath,
  type Violation,
} from "../../../traces/format/jsonSchemaValidator.ts";
import { findJsonError, type JsonSyntaxError } from "../../../traces/format/jsonValue.ts";
import { quoteSource } from "../../../traces/format/sourceLine.ts";
import { closeName, type Problem } from "../../../traces/problem.ts";
import jsonSchema from "./config.schema.json" with { type: "json" };

// The problems of a config file that is not JSON, or that violates the schema (CFG060).

const MANUAL = "docs/reference/config.md";

/** Describes the violations of the schema. `text` is that of the file, or empty if it is unknown. */
export const schemaProblem = (file: string, violations: readonly Violation[], text: string): Problem => {
  // An unknown key at the top level or in a project is reported on its own, because it is the most likely cause.
  const unknown = violations.find(
    ({ code, reversePath: keys }) =>
      code === UNKNOWN_FIELD && (keys.length === 1 || (keys.length === 3 && keys[2] === "projects")),
  );
  const first = unknown ?? violations[0];
  const key = first?.reversePath.find((part) => typeof part === "string");
  const message =
    unknown === undefined
      ? `invalid config: ${violations.map((violation) => withPath(violation, reasonFor(violation))).join("; ")}`
      : `unknown key ${JSON.stringify(key)}`;
  if (first === undefined || key === undefined)
    return { code: "CFG060", file, message, repair: MINIMAL_CONFIG };
  const location = first.code === MISSING_FIELD ? {} : locateKey(key, text);
  return { code: "CFG060", file, ...location, message, repair: fixForKey(key, first) };
};

export const MINIMAL_CONFIG: string = `Start from {"spec": "Queue.tla", "cfg": "Queue.cfg"}. ${MANUAL} lists all keys.`;

const reasonFor = ({ code, expected }: Violation): string => {
  if (code === MISSING_FIELD) return "missing";
  return code === UNKNOWN_FIELD ? "unknown key" : `expected ${expected}`;
};

const fixForKey = (key: string, { code, expected, found, reversePath }: Violation): string => {
  if (code === MISSING_FIELD) return `Complete it as ${MANUAL} describes.`;
  if (code === UNKNOWN_FIELD) {
    const similar = closeName(key, expected.split(", "));
    return similar === undefined ? `Remove it. ${MANUAL} lists all keys.` : `Did you mean ${similar}?`;
  }
  return expected === "array" && typeof found === "string" && reversePath[0] === key
    ? `Put the value in brackets: ${JSON.stringify(key)}: ["..."]`
    : `Correct the value of ${key} as ${MANUAL} describes.`;
};

/** Finds the line of a key, if its name occurs only once in the file. */
const locateKey = (key: string, text: string): Pick<Problem, "line" | "source"> => {
  if (!/^\w+$/.test(key)) return {};
  const [match, ...others] = text.matchAll(new RegExp(`(?<![\\w./-])${key}(?![\\w./-])["']?\\s*(:?)`, "g"));
  if (match?.[1] !== ":" || others.length > 0) return {};
  const { line, source } = locate(text, match.index, key);
  return { line, source };
};

export const jsonSyntaxProblem = (file: string, text: string, error: JsonSyntaxError): Problem => {
  const { index, repair } = findJsonFix(text, error.index);
  const message = `the file is not valid JSON: ${error.reason}`;
  return { code: "CFG060", file, ...locate(text, index), message, repair };
};

/** Suggests an edit only if the text is then valid up to a later position. */
const findJsonFix = (text: string, index: number): { readonly index: number; readonly repair: string } => {
  const end = text.slice(0, index).trimEnd().length;
  const isProgress = (edited: string): boolean => (findJsonError(edited)?.index ?? Infinity) > index + 2;
  if (text[end - 1] === "," && isProgress(`${text.slice(0, end - 1)} ${text.slice(end)}`))
    return { index: end - 1, repair: `Remove the comma before ${text[index] ?? "the end"}.` };
  if (isProgress(`${text.slice(0, end)},${text.slice(end)}`))
    return { index: end, repair: "Add a comma at this column." };
  const isComment = /^(?:\/[/*]|#)/.test(text.slice(index, index + 2));
  return { index, repair: isComment ? "Remove the comment." : "Correct the JSON at this column." };
};

const locate = (text: string, index: number, key?: string): Pick<Problem, "line" | "column" | "source"> => {
  const before = text.slice(0, index).split("\n");
  const source = quoteSource(withoutValues(text.split("\n")[before.length - 1] ?? "", key));
  return { line: before.length, column: (before.at(-1) ?? "").length + 1, source: source || undefined };
};

const KNOWN_KEYS: ReadonlySet<string> = new Set(
  Object.values(jsonSchema.$defs).flatMap((rule) =>
    "properties" in rule ? Object.keys(rule.properties) : [],
  ),
);

/** Matches a string, which may be unterminated, or a word. */
const TOKEN = /(["'`])((?:\\.|(?!\1).)*)(\1?)|[^\s{}[\]:,"'`]+/g;

/** Keeps only the punctuation and the known keys of a line, because any other text may be a secret. */
const withoutValues = (line: string, key: string | undefined): string =>
  line.slice(0, 2000).replaceAll(TOKEN, (token: string, quote = "", content = token, closing = "") => {
    const word = String(content);
    return word === key || KNOWN_KEYS.has(word) ? token : `${String(quote)}...${String(closing)}`;
  });
