// Every field of a string is undefined, so a function for objects can make a step of a line of text without reading it,
// and no other event need show that a value is missing. Such functions have too many forms to recognize. A step from
// text must therefore declare each unknown value, by omitting its key, unless one of our parsers has read the line.

import { excerpt } from "../../format/jsonValue.ts";
import type { Problem } from "../../problem.ts";
import type { LogLine, ReturnedEvent } from "../logEvent.ts";
import { containsObject } from "../logRecords.ts";
import { parsedFormats } from "../parsedFormats.ts";
import { fieldsOfPartial } from "../partialValues.ts";
import { isPartOfStep } from "./fromLog.ts";

export interface TextLine extends LogLine {
  readonly text: string;
}

/** Matches the start of an object as JSON, Python or Node print it, also inside a quoted string. A set has no colon. */
const PRINTED_OBJECT = /\{\s*(?:\\*["'][^"']*["']|[A-Za-z_]\w*)\s*:/;

/**
 * Returns the record of the latest call of a converter if it is a line of text, unless a parser has found fields during
 * that call. The pairs next to an object do not count, because `parseLogfmt` does not read the object.
 */
export const unparsedLine = (record: unknown, { file, line }: LogLine): TextLine | undefined =>
  typeof record !== "string" || parsedFormats.json || (parsedFormats.logfmt && !hasObject(record))
    ? undefined
    : { file, line, text: record };

export const hasObject = (text: string): boolean => text.includes("{") && PRINTED_OBJECT.test(text);

const SECTIONS = ["args", "state", "before"] as const;

/** Returns CFG102 if an event from such a line is a step that lacks a value. */
export const checkStepFromText = (
  event: ReturnedEvent,
  { file, line, text }: TextLine,
): Problem | undefined => {
  const undefinedName = findUndefined(event);
  const name = undefinedName ?? (hasObject(text) ? findEmptySection(event) : undefined);
  if (name === undefined || !isPartOfStep(event)) return undefined;
  return {
    code: "CFG102",
    file,
    line,
    message: `${excerpt(name)} is ${undefinedName === undefined ? "empty" : "undefined"} in a step from a line of text`,
    repair: `${parsingAdvice(text)} If the line has no such value, omit the key ${excerpt(name)}.`,
  };
};

export const parsingAdvice = (text: string): string => {
  const advice = "fromLog receives this line as a string, so it must parse it";
  if (!hasObject(text)) return `${advice}, in JavaScript with parseLogfmt(line) or a regular expression.`;
  return containsObject(text)
    ? `${advice}, in JavaScript with parseExactJson(line.slice(line.indexOf("{"), line.lastIndexOf("}") + 1)).`
    : `${advice}, including the part in braces.`;
};

const findUndefined = (event: ReturnedEvent): string | undefined => {
  for (const section of SECTIONS) {
    const values = event[section];
    if (values === undefined && section in event) return section;
    for (const name in values) if (hasUndefined(values[name])) return name;
  }
  return undefined;
};

/** JSON has no `undefined`, so the step of a program that has found no value is only empty. */
const findEmptySection = (event: ReturnedEvent): string | undefined =>
  SECTIONS.every((section) => Object.keys(event[section] ?? {}).length === 0)
    ? SECTIONS.find((section) => section in event)
    : undefined;

/** A value may contain itself, so each part is visited once. */
const hasUndefined = (value: unknown): boolean => {
  if (typeof value !== "object" || value === null) return value === undefined;
  const parts = new Set<unknown>([value]);
  for (const part of parts)
    if (typeof part === "object" && part !== null) for (const inner of partsOf(part)) parts.add(inner);
  return parts.has(undefined);
};

const partsOf = (value: object): Iterable<unknown> => {
  if (value instanceof Set || value instanceof Map) return value;
  return "#at" in value ? [fieldsOfPartial(value)] : Object.values(value as Record<string, unknown>);
};
