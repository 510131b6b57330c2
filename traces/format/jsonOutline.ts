import { endOfString } from "./jsonValue.ts";

/**
 * What one pass over a JSON text finds without allocating. It rules out, for almost every line of a trace, the
 * problems that `scanJson` and `roundedNumerals` look for at several times the cost.
 */
export interface JsonOutline {
  /** The nesting depth of objects and arrays, which is 0 for a scalar. */
  readonly depth: number;
  /** The number of keys in all objects. The parsed value has fewer if and only if some object repeats a key. */
  readonly keys: number;
  /** If false, `JSON.parse` keeps the digits of every number. */
  readonly mayBeRounded: boolean;
}

const QUOTE = 0x22;
const POINT = 0x2e;
const ZERO = 0x30;
const NINE = 0x39;
const COLON = 0x3a;
const UPPER_E = 0x45;
const LOWER_E = 0x65;
const OPEN_ARRAY = 0x5b;
const CLOSE_ARRAY = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;

/**
 * The numbers near x are at most x / 2^52 apart. If the digits of a numeral, without its point, form an integer below
 * 2^52, that is less than one unit of its last digit, so the nearest number prints with the same digits. This covers
 * microseconds since 1970, whether they are written as an integer, as milliseconds or as seconds.
 */
const MAX_EXACT_DIGITS = 2 ** 52;

export const outlineJson = (text: string): JsonOutline => {
  let depth = 0;
  let maxDepth = 0;
  let keys = 0;
  let mayBeRounded = false;
  /** The digits of the current numeral so far, or -1 outside numerals. */
  let digits = -1;
  for (let index = 0; index < text.length; index++) {
    const character = text.charCodeAt(index);
    if (character >= ZERO && character <= NINE) {
      digits = 10 * Math.max(0, digits) + (character - ZERO);
      // Zeros that begin a fraction count as well, because too many of them make the number underflow.
      if (digits === 0) digits = Number(text.charCodeAt(index + 1) === ZERO);
      mayBeRounded ||= digits >= MAX_EXACT_DIGITS;
      continue;
    }
    if (character === POINT) continue;
    if (character === QUOTE) {
      index = endOfString(text, index);
      if (index < 0) break;
    } else if (character === COLON) keys++;
    else if (character === OPEN_ARRAY || character === OPEN_OBJECT) maxDepth = Math.max(maxDepth, ++depth);
    else if (character === CLOSE_ARRAY || character === CLOSE_OBJECT) depth--;
    else if (character === LOWER_E || character === UPPER_E) mayBeRounded ||= digits >= 0;
    digits = -1;
  }
  return { depth: maxDepth, keys, mayBeRounded };
};

/** Counts the keys of all objects in a parsed value, down to a depth. It is recursive. */
export const countKeys = (value: unknown, depth = Infinity): number => {
  if (typeof value !== "object" || value === null || depth === 0) return 0;
  let count = 0;
  if (Array.isArray(value)) for (const item of value) count += countKeys(item, depth - 1);
  else for (const name in value) count += 1 + countKeys(value[name as keyof object], depth - 1);
  return count;
};
