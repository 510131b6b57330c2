import { parse } from "lossless-json";
import { endOfString } from "./jsonValue.ts";

type Reviver = (key: string, value: unknown) => unknown;

/**
 * Like `JSON.parse`, for text whose keys may be data, such as the values of a state. It rounds large integers, so read
 * a user's JSON with `parseExactJson`.
 *
 * In some versions of Node 24 and later, `JSON.parse` can return a wrong key: after it has read {"a":0,"\\":0}, it
 * returns the same keys for {"a":0,"\n":0} (https://github.com/nodejs/node/issues/63785). Only keys with escapes are
 * affected, so only those texts need the slower parser.
 */
export const parseJson = (text: string, reviver?: Reviver): unknown =>
  hasEscapedKey(text) ? parseWithNumerals(text, Number, reviver) : JSON.parse(text, reviver);

/** Parses JSON without V8's parser, and passes the text of each number to `parseNumber`. */
export const parseWithNumerals = (
  text: string,
  parseNumber: (numeral: string) => unknown,
  reviver?: Reviver,
): unknown => parse(text, reviver, { parseNumber, onDuplicateKey: ({ newValue }) => newValue });

const COLON = /[ \t\r\n]*:/y;

/** Valid JSON has backslashes only in strings. */
const hasEscapedKey = (text: string): boolean => {
  for (let escape = text.indexOf("\\"); escape >= 0;) {
    const end = endOfString(text, escape) + 1;
    if (end === 0) break;
    COLON.lastIndex = end;
    if (COLON.test(text)) return true;
    escape = text.indexOf("\\", end);
  }
  return false;
};
