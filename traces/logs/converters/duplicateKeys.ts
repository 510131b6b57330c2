import escapeStringRegexp from "escape-string-regexp";
import { countKeys } from "../../format/jsonOutline.ts";
import { endOfValue, scanJson } from "../../format/jsonValue.ts";

// JSON.parse silently drops one of two duplicate keys. That is usually harmless, so
// a record is rejected only if an event depends on the affected value.

/** Returns the record, with a throwing getter for each key that the text has twice with different values. */
export const guardDuplicateKeys = (value: unknown, text: string): unknown => {
  if (typeof value !== "object" || value === null || text === "") return value;
  if (countKeys(value, MAX_COUNTED_DEPTH) === countKeysAtMost(text)) return value;
  const names = scanJson(text).duplicateKeys.filter((name) => isAmbiguous(name, text));
  if (names.length === 0) return value;
  const copy = structuredClone(value);
  const parts: unknown[] = [copy];
  for (const part of parts) {
    if (typeof part !== "object" || part === null) continue;
    for (const inner of Object.values(part)) parts.push(inner);
    for (const name of names)
      if (Object.hasOwn(part, name))
        Object.defineProperty(part, name, { enumerable: true, get: () => throwDuplicateKey(name) });
  }
  return copy;
};

const MAX_COUNTED_DEPTH = 100;

/** Counts the colons after a quote or whitespace, which include those of all keys in a JSON text. */
const countKeysAtMost = (text: string): number => {
  let count = 0;
  for (let colon = text.indexOf(":"); colon >= 0; colon = text.indexOf(":", colon + 1))
    if (text.charCodeAt(colon - 1) <= QUOTE) count += 1;
  return count;
};

/** All whitespace of JSON has lower codes. */
const QUOTE = 0x22;

const isAmbiguous = (name: string, text: string): boolean => {
  const pattern = new RegExp(`${escapeStringRegexp(JSON.stringify(name))}\\s*:\\s*`, "g");
  const values = [...text.matchAll(pattern)].map(({ 0: match, index }) => {
    const start = index + match.length;
    const end = endOfValue(text, start);
    return typeof end === "number" ? text.slice(start, end) : "";
  });
  return new Set(values).size !== 1;
};

const throwDuplicateKey = (name: string): never => {
  const error = new Error(`it has the field ${JSON.stringify(name)} twice, with different values`);
  // Attribute the error to the code that read the field.
  Error.captureStackTrace(error, throwDuplicateKey);
  throw error;
};
