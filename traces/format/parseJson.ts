import { endOfString } from "./jsonValue.ts";

// In some versions of Node 24 and later, `JSON.parse` can return a wrong key: after it has read {"a":0,"\\":0}, it
// returns the same keys for {"a":0,"\n":0} (https://github.com/nodejs/node/issues/63785). V8 compares the undecoded
// text of a key with the key that it expects, so only keys with escapes are affected. This module spells such keys
// without escapes before V8 reads them, and restores them afterwards.

// The global function is replaced while a function of the config file runs (exactCallbacks.ts).
const { parse } = JSON;

type Reviver = Parameters<typeof parse>[1];
type Container = Record<string, unknown>;

/**
 * Like `JSON.parse`, for text whose keys may be data, such as the values of a state. It rounds large integers, so read
 * a user's JSON with `parseExactJson`. A reviver gets the original key and value, but in its `this`, a key with a
 * quote, a backslash or a control character is spelled differently.
 */
export const parseJson = (text: string, reviver?: Reviver): unknown => {
  const keys = findEscapedKeys(text);
  if (keys.length === 0) return parse(text, reviver);
  // This only checks the syntax: an error must quote the original text, and respelling can make invalid text valid.
  parse(text);
  // The mark is random, so that no key in the text contains it.
  const mark = crypto.randomUUID();
  let marked = "";
  let copiedTo = 0;
  for (const [start, end] of keys) {
    marked += `${text.slice(copiedTo, start)}"${markKey(parse(text.slice(start, end)) as string, mark)}"`;
    copiedTo = end;
  }
  marked += text.slice(copiedTo);
  if (reviver === undefined) return restoreAllKeys(parse(marked), mark);
  return parse(marked, function (this: unknown, key: string, value: unknown, ...context: []): unknown {
    return reviver.call(this, restoreKey(key, mark), restoreKeys(value, mark), ...context);
  });
};

const COLON = /[ \t\r\n]*:/y;

/** Returns the range of each key that has an escape, with its quotes. Valid JSON has backslashes only in strings. */
const findEscapedKeys = (text: string): readonly (readonly [start: number, end: number])[] => {
  const keys: (readonly [number, number])[] = [];
  for (let escape = text.indexOf("\\"); escape >= 0;) {
    const end = endOfString(text, escape) + 1;
    if (end === 0) break;
    COLON.lastIndex = end;
    if (COLON.test(text)) keys.push([text.lastIndexOf('"', escape), end]);
    escape = text.indexOf("\\", end);
  }
  return keys;
};

/** Spells a key without escapes. Equal keys get equal spellings, so a repeated key still replaces the earlier one. */
const markKey = (key: string, mark: string): string =>
  key.replaceAll(/["\\]|[^ -\u{10ffff}]/gu, (character) => `${mark}${character.charCodeAt(0)}${mark}`);

const restoreKey = (key: string, mark: string): string =>
  key
    .split(mark)
    .map((part, index) => (index % 2 === 0 ? part : String.fromCharCode(Number(part))))
    .join("");

/** Restores the keys of one object, in their order. */
const restoreKeys = (value: unknown, mark: string): unknown =>
  typeof value === "object" && value !== null && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).map(([key, part]) => [restoreKey(key, mark), part]))
    : value;

/** It is iterative, so deep nesting cannot overflow the stack. */
const restoreAllKeys = (value: unknown, mark: string): unknown => {
  const root = { value };
  const containers: Container[] = [root];
  for (const container of containers)
    for (const [key, part] of Object.entries(container))
      if (typeof part === "object" && part !== null)
        containers.push((container[key] = restoreKeys(part, mark)) as Container);
  return root.value;
};
