import { distance } from "fastest-levenshtein";
import type { RawLine } from "../files/lineSplitter.ts";
import type { Problem } from "../problem.ts";
import jsonSchema from "../trace.schema.json" with { type: "json" };
import { traceProblem } from "./codes.ts";
import { initCommandFor, toArgument } from "./initCommand.ts";
import { TRACE_FORMAT } from "./itf.ts";
import { isObject } from "./jsonValue.ts";
import { quoteSource } from "./sourceLine.ts";

// Tells a trace with mistakes from a file in another format, such as the log of an application. Both are rejected, so
// this only selects the errors: each mistake in the trace, or one error for the whole file.

const { TraceHeader, TraceEvent, TraceGap } = jsonSchema.$defs;
const FIELDS = [TraceHeader, TraceEvent, TraceGap].flatMap(({ properties }) => Object.keys(properties));

/** The fields that say something about the spec. Others, such as `id` and `node`, are common in any log. */
const TYPICAL_FIELDS = ["format", "spec", "action", "args", "state", "before", "gap"];

const isSpellingOf = (key: string, field: string): boolean =>
  key === field ||
  (field.length > 3 &&
    Math.abs(key.length - field.length) < 2 &&
    distance(key.toLowerCase(), field) <= (field.length > 5 ? 2 : 1));

/** Returns whether a JSON value is probably meant as a header, an event or a gap. */
export const resemblesTraceValue = (value: unknown): boolean => {
  if (!isObject(value)) return false;
  const keys = Object.keys(value);
  const countOf = (fields: readonly string[]): number =>
    keys.filter((key) => fields.some((field) => isSpellingOf(key, field))).length;
  return (
    value["format"] === TRACE_FORMAT || (countOf(TYPICAL_FIELDS) > 0 && 2 * countOf(FIELDS) >= keys.length)
  );
};

const TRACE_TEXT = new RegExp(`^\\s*\\{\\s*["']?(?:seq|action|state)\\b|"format"\\s*:\\s*"${TRACE_FORMAT}"`);

/** Like `resemblesTraceValue`, for a line that cannot be parsed, such as one of a pretty-printed trace. */
export const resemblesTraceText = ({ bytes }: Pick<RawLine, "bytes">): boolean =>
  TRACE_TEXT.test(bytes.toString("utf8", 0, 200));

export const foreignFileProblem = (
  file: string,
  message = "this is not a trace: it starts with neither a header nor events",
): Problem => ({
  ...traceProblem("TRC020", { file }, message),
  repair: `If it is a log, generate patterns or a fromLog that reads it: ${initCommandFor(file)}`,
});

/** The number of bytes that show what a JSON document contains. */
export const DOCUMENT_START_BYTES = 2000;

/** Returns whether the first line of a file opens an array of objects, or an object that has several lines. */
export const opensJsonDocument = ({ bytes }: Pick<RawLine, "bytes">): boolean =>
  /^\s*(?:\[\s*(?:\{\s*(?:"|$)|$)|\{\s*$)/.test(bytes.toString("utf8", 0, DOCUMENT_START_BYTES));

const TRACE_KEY = new RegExp(`"(?:seq|action|state)"\\s*:|"${TRACE_FORMAT}"`);

/** Returns the keys that lead to an array of events, as in `{"run": {"events": [...]}}`, joined by points. */
const findEventsPath = (start: string): string | undefined => {
  const open: string[] = [];
  let key = "";
  for (const [token, name] of start
    .slice(0, start.search(TRACE_KEY))
    .matchAll(/"((?:[^"\\]|\\.)*)"|[[\]{}]/g)) {
    if (name !== undefined) key = name;
    else if (token === "{" || token === "[") open.push(open.at(-1)?.endsWith("[") ? token : key + token);
    else open.pop();
  }
  const path = open
    .slice(1, open.findIndex((part) => part.endsWith("[")) + 1)
    .map((part) => part.slice(0, -1));
  return path.length > 0 && path.every((name) => /^[a-z_]\w*$/i.test(name)) ? path.join(".") : undefined;
};

/** Returns the only problem of a file that `opensJsonDocument`. `start` is its text from the line `line` on. */
export const jsonDocumentProblem = (file: string, line: number, start: string): Problem => {
  const isArray = start.trimStart().startsWith("[");
  const source = quoteSource(start);
  if (!TRACE_KEY.test(start))
    return isArray
      ? {
          ...foreignFileProblem(file, "this is not a trace: it is a JSON array of other records"),
          line,
          source,
        }
      : foreignFileProblem(file);
  const key = findEventsPath(start);
  const [layout, filter] = isArray
    ? ["this file is one JSON array", ".[]"]
    : key === undefined
      ? ["this file has JSON objects that span several lines", "."]
      : [`the events of this file are in the JSON array "${key}"`, `.${key}[]`];
  const argument = toArgument(file);
  return {
    ...traceProblem("TRC020", { file, line }, `${layout}, but a trace has one JSON object on each line`),
    source,
    repair: `Convert it, and check the result: jq -c "${filter}" ${argument} > ${argument.replace(/\.\w+$/, "")}.lines.ndjson`,
  };
};
