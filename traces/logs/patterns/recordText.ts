import { isDeepStrictEqual } from "node:util";
import { isObject } from "../../format/jsonValue.ts";
import { parsePrintedFields, unquote } from "../logfmt.ts";
import { findEmbeddedJson, MESSAGE_FIELDS } from "../recordKinds.ts";
import { COLOR_CODE } from "../wrappers.ts";
import { ValueScanner, LineError } from "./printedValues.ts";

// The parts of a record that patterns can read.

/** A sentence is preferred to the name of an event, and that to a template, which lacks the values. */
const FIELDS = [
  ...new Set([
    ..."msg message MESSAGE @m @message RenderedMessage Message Msg _msg short_message textPayload".split(
      " ",
    ),
    ..."fields jsonPayload record log body Body event".split(" "),
    ...MESSAGE_FIELDS,
  ]),
];

const MAX_DEPTH = 4;

/** Returns the texts in which a pattern may match: the message, and then the line around it, if that is text too. */
export const textsOf = (record: unknown, depth = 0): readonly string[] => {
  if (depth > MAX_DEPTH) return [];
  if (typeof record === "string") {
    const inner = logfmtMessage(record) ?? findEmbeddedJson(record)?.[1];
    return inner === undefined ? [record] : [...textsOf(inner, depth + 1), record];
  }
  if (!isObject(record)) return [];
  for (const field of FIELDS) {
    const value = record[field];
    if (value === undefined || value === "") continue;
    // journald encodes colored text as bytes.
    const isBytes = field === "MESSAGE" && Array.isArray(value) && value.every(Number.isInteger);
    const message = isBytes ? Buffer.from(value as number[]).toString() : value;
    const texts = textsOf(
      typeof message === "string" ? message.replaceAll(COLOR_CODE, "") : message,
      depth + 1,
    );
    if (texts.length > 0) return texts;
  }
  return [];
};

const logfmtMessage = (line: string): string | undefined => {
  const key =
    line.includes("=") && /^\w+=/.test(line) ? /(?:^| )(?:msg|message|event)=(?=["'])/.exec(line) : null;
  if (key === null) return undefined;
  const start = key.index + key[0].length;
  const end = new ValueScanner(line).endOfGroup(start);
  return end < 0 ? undefined : unquote(line.slice(start, end));
};

export const hasLogfmtMessage = (line: string): boolean => logfmtMessage(line) !== undefined;

const fieldsIn = (text: string): unknown => findEmbeddedJson(text)?.[1] ?? parsePrintedFields(text);

/** Returns the objects that have the fields of a record: itself, and the JSON or the pairs in its texts. */
export const fieldSourcesOf = (
  record: unknown,
  texts: readonly string[] = textsOf(record),
): readonly unknown[] => [...(isObject(record) ? [record] : []), ...texts.map(fieldsIn)];

/**
 * Returns the value of a field such as `request.user`, whose points may also be part of a key. The path may lead into the
 * JSON or the pairs in a string, as `log.time` does.
 */
export const fieldOf = (source: unknown, path: string): unknown => {
  if (!isObject(source)) return undefined;
  if (Object.hasOwn(source, path)) return source[path];
  const key = Object.keys(source).find((name) => path.startsWith(`${name}.`));
  if (key === undefined) return undefined;
  const inner = source[key];
  return fieldOf(typeof inner === "string" ? fieldsIn(inner) : inner, path.slice(key.length + 1));
};

/**
 * Returns the value of a field in any layer of a record. A path that begins with a point starts at the outermost layer.
 * Throws a `LineError` if two layers have different values.
 */
export const readField = (record: unknown, sources: readonly unknown[], path: string): unknown => {
  const outermost = isObject(record) ? record : sources.at(-1);
  if (path.startsWith(".")) return fieldOf(outermost, path.slice(1));
  let found: unknown;
  for (const source of sources) {
    const value = fieldOf(source, path);
    if (found === undefined) found = value;
    else if (value !== undefined && !isDeepStrictEqual(value, found)) {
      const key = FIELDS.find((name) => fieldOf(outermost, `${name}.${path}`) !== undefined) ?? "msg";
      throw new LineError(
        `the record and the text inside it have different values for ${path}; write ${key}.${path} for the inner one, or .${path} for the outer one`,
      );
    }
  }
  return found;
};
