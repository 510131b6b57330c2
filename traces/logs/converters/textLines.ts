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

/** Returns the record of the latest call of a converter, if it is a line of text that the call has not parsed. */
export const unparsedLine = (record: unknown, { file, line }: LogLine): TextLine | undefined =>
  typeof record !== "string" || parsedFormats.json || (parsedFormats.logfmt && !containsObject(record))
    ? undefined
    : { file, line, text: record };

const SECTIONS = ["args", "state", "before"] as const;

/** Returns CFG102 if an event from such a line is a step that lacks a value. */
export const checkStepFromText = (
  event: ReturnedEvent,
  { file, line, text }: TextLine,
): Problem | undefined => {
  const name = findUndefined(event) ?? (containsObject(text) ? findEmptySection(event) : undefined);
  if (name === undefined || !isPartOfStep(event)) return undefined;
  return {
    code: "CFG102",
    file,
    line,
    message: `${excerpt(name)} has no value in this step, and fromLog receives its line as a string, which has no fields`,
    repair: `${containsObject(text) ? PARSE_JSON : PARSE_LOGFMT} If the line does not log ${excerpt(name)}, omit that key.`,
  };
};

export const PARSE_JSON =
  'If the record is a string, parse it with parseExactJson(line.slice(line.indexOf("{"), line.lastIndexOf("}") + 1)).';

const PARSE_LOGFMT =
  "Read the line with parseLogfmt or a regular expression, or return null if it is not a step.";

const findUndefined = (event: ReturnedEvent): string | undefined => {
  for (const section of SECTIONS) {
    const values = event[section];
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
