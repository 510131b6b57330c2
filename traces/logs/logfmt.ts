import { parseExactJson } from "../format/exactJson.ts";
import { isObject } from "../format/jsonValue.ts";

// oxlint-disable-next-line typescript/no-explicit-any -- Like the result of JSON.parse, only the caller knows its type.
type Fields = Record<string, any>;

/** Matches a pair, or else a quoted text or a word, so that nothing inside them starts a pair. */
const TOKEN = /([^\s="]+)=(?:"((?:[^"\\]|\\.)*)"|(\S*))|"(?:[^"\\]|\\.)*"|\S+/g;

const WORDS: ReadonlyMap<string, boolean | null> = new Map([
  ["true", true],
  ["True", true],
  ["false", false],
  ["False", false],
  ...["null", "nil", "<nil>"].map((word) => [word, null] as const),
]);

/**
 * Returns the `key=value` pairs of a line, and ignores any other text. Integers, `true`, `false`, `null` and `<nil>`
 * get their types unless they are quoted; all other values are strings. A key such as `state.term` gives a nested
 * object, unless `state` has a value of its own. Of equal keys, the last one counts.
 */
export const parseLogfmt = (line: unknown): Fields => {
  const pairs = new Map<string, unknown>();
  for (const [, key, quoted, word = ""] of typeof line === "string" ? line.matchAll(TOKEN) : [])
    if (key !== undefined) pairs.set(key, quoted === undefined ? parseWord(word) : unescape(quoted));
  const fields: Fields = {};
  for (const [key, value] of pairs) {
    const names = key.split(".", MAX_DEPTH + 1);
    const isNested =
      names.length <= MAX_DEPTH &&
      names.every((name, index) => name !== "" && !pairs.has(names.slice(0, index).join(".")));
    setAt(fields, isNested ? names : [key], value);
  }
  return fields;
};

const MAX_DEPTH = 8;

const parseWord = (word: string): unknown => {
  if (/^(?:0|-?[1-9]\d*)$/.test(word)) return parseExactJson(word);
  return WORDS.has(word) ? WORDS.get(word) : word;
};

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", '"': '"', "\\": "\\" };

const unescape = (text: string): string =>
  text.replaceAll(/\\(?:u([\da-fA-F]{4})|(.))/g, (escape, code: string | undefined, character: string) =>
    code === undefined ? (ESCAPES[character] ?? escape) : String.fromCharCode(Number.parseInt(code, 16)),
  );

/** Defines own properties, so that a key such as `__proto__` is data like any other. */
const setAt = (target: object, [name = "", ...rest]: readonly string[], value: unknown): void => {
  const existing: unknown = Object.getOwnPropertyDescriptor(target, name)?.value;
  const child = isObject(existing) ? existing : {};
  if (rest.length > 0) setAt(child, rest, value);
  const descriptor = { enumerable: true, writable: true, configurable: true };
  Object.defineProperty(target, name, { ...descriptor, value: rest.length > 0 ? child : value });
};
