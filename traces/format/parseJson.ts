import { endOfString } from "./jsonValue.ts";

// In some versions of Node 24 and later, `JSON.parse` can return a wrong key: after it has read {"a":0,"\\":0}, it
// returns the same keys for {"a":0,"\n":0} (https://github.com/nodejs/node/issues/63785). V8 compares the undecoded
// text of a key with the key that it expects, so only keys with escapes are affected. This module spells such keys
// without escapes before V8 reads them, and restores them afterwards.

const { parse } = JSON;

type Reviver = (this: unknown, key: string, value: unknown, context?: unknown) => unknown;
type Container = Record<string, unknown>;

/**
 * Like `JSON.parse`, for text whose keys may be data, such as the values of a state. It rounds large integers, so read
 * a user's JSON with `parseExactJson`.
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
  const value = restoreAllKeys(parse(marked), mark);
  if (reviver === undefined) return value;
  // Recent versions of Node give a reviver the source text of each primitive value, in a third argument.
  const contexts: unknown = parse(marked, (_, part: unknown, context?: unknown) =>
    isContainer(part) ? restoreKeys(part, mark) : context,
  );
  return revive({ "": value }, "", { "": contexts }, reviver);
};

/**
 * Replaces the global `JSON.parse` if it has the bug. Call it before a user's code runs: a driver that misreads the
 * replies of the implementation causes wrong verdicts. A correct `JSON.parse` is left in place.
 */
export const repairJsonParse = (): void => {
  // V8 expects a key only if no other key has followed the one before it, so the first key must be unique.
  const first = crypto.randomUUID();
  const objects = ["\\", "\n"].map((key) => JSON.parse(`{"${first}":0,${JSON.stringify(key)}:0}`) as object);
  if (objects.some((object) => "\n" in object)) return;
  JSON.parse = (text: unknown, reviver): unknown =>
    parseJson(String(text), typeof reviver === "function" ? reviver : undefined);
};

const isContainer = (value: unknown): value is Container => typeof value === "object" && value !== null;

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
  isContainer(value) && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).map(([key, part]) => [restoreKey(key, mark), part]))
    : value;

/** It is iterative, so deep nesting cannot overflow the stack. */
const restoreAllKeys = (value: unknown, mark: string): unknown => {
  const root = { value };
  const containers: Container[] = [root];
  for (const container of containers)
    for (const [key, part] of Object.entries(container))
      if (isContainer(part)) containers.push((container[key] = restoreKeys(part, mark)) as Container);
  return root.value;
};

/** Applies a reviver as `JSON.parse` does. `contexts` has the shape of `holder`, with a context for each primitive. */
const revive = (holder: Container, key: string, contexts: unknown, reviver: Reviver): unknown => {
  const value = holder[key];
  const context = isContainer(contexts) ? contexts[key] : undefined;
  if (!isContainer(value)) return reviver.call(holder, key, value, context);
  for (const name of Object.keys(value)) {
    const part = revive(value, name, context, reviver);
    if (part === undefined) Reflect.deleteProperty(value, name);
    else Reflect.set(value, name, part);
  }
  return reviver.call(holder, key, value, {});
};
