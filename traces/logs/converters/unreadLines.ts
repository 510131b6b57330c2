// Every field of a string is undefined, so a function for objects makes a step of a line of text without reading it. No
// other event need show that a value is missing, but the function returns the same for an empty object.

import { isDeepStrictEqual } from "node:util";
import type { Problem } from "../../problem.ts";
import type { LogPlace } from "../logEvent.ts";
import { callUserFunction } from "./callUserFunction.ts";
import type { LogConverter } from "./converter.ts";
import type { Convert } from "./convertResult.ts";
import { withDeferredResult } from "./deferredResults.ts";

/** A line of text that has given a step. */
export interface ConvertedLine {
  readonly text: string;
  readonly place: LogPlace;
  /** What the converter has returned for it. */
  readonly results: readonly object[];
  /** Converts it again, with another function. */
  readonly convertWith: (convert: Convert, place: LogPlace) => readonly object[] | undefined;
}

/**
 * Returns CFG102 if the results are incomplete and do not depend on the line, or the problem of `loadCopy`. A function
 * for objects treats all lines alike, so one line that is read settles the question for its log.
 */
export const checkLineIsRead = async (
  { loadCopy }: LogConverter,
  { text, place, results, convertWith }: ConvertedLine,
): Promise<Problem | undefined> => {
  if (results.some((result) => isSpreadFrom(text, result))) return UNREAD_LINE;
  if (loadCopy === undefined || !hasUndefined(results)) return undefined;
  const copy = await loadCopy();
  if (!copy.ok) return copy.problems[0];
  const forEmptyObject = await withDeferredResult(
    (_, copyPlace) => copy.value({}, copyPlace),
    (convert) => convertWith(convert, { ...place, earlier: [] }),
  );
  // A record for `fromRun` may have getters.
  const isSame = callUserFunction(isDeepStrictEqual, results, forEmptyObject);
  return isSame.ok && isSame.value ? UNREAD_LINE : undefined;
};

/** `{ ...record }` has the characters of a string as its fields. */
const isSpreadFrom = (text: string, result: object): boolean =>
  text.length > 1 &&
  Reflect.get(result, 0) === text[0] &&
  Reflect.get(result, text.length - 1) === text.at(-1);

/** A record for `fromRun` may contain itself, so each part is visited once. */
const hasUndefined = (results: readonly object[]): boolean => {
  const parts = new Set<unknown>(results);
  for (const part of parts)
    if (typeof part === "object" && part !== null) for (const inner of partsOf(part)) parts.add(inner);
  return parts.has(undefined);
};

/** Skips getters, and includes symbols, under which `withFields` keeps its undefined fields. */
const partsOf = (value: object): Iterable<unknown> =>
  value instanceof Set || value instanceof Map
    ? value
    : Reflect.ownKeys(value).flatMap((key): unknown[] => {
        const field = Object.getOwnPropertyDescriptor(value, key) ?? {};
        return "value" in field ? [field.value] : [];
      });

const UNREAD_LINE: Problem = {
  code: "CFG102",
  message: "fromLog receives this line as a string, and reads no field of it, so its step lacks values",
  repair:
    'Read the fields with parseExactJson(line.slice(line.indexOf("{"), line.lastIndexOf("}") + 1)), or with parseLogfmt(line). Return null if the line is not a step, and omit the key of an unknown value.',
};
