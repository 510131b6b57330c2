import { isUtf8 } from "node:buffer";
import { parseExactJson } from "../format/exactJson.ts";
import { isObject, QUOTED } from "../format/jsonValue.ts";
import { ValueScanner } from "./patterns/printedValues.ts";
import { parsedFormats } from "./parsedFormats.ts";
import { watchedField, type RepeatedKey } from "./repeatedKeys.ts";

// oxlint-disable-next-line typescript/no-explicit-any -- Like the result of JSON.parse, only the caller knows its type.
type Fields = Record<string, any>;

/**
 * Matches a pair, or else a quoted text or a word, so that nothing inside them starts a pair.
 * The lookahead ends a quoted key at its first closing quote.
 */
const TOKEN = new RegExp(String.raw`([^\s="]+|(?=(${QUOTED}))\2)=(?:(${QUOTED})|(\S*))|${QUOTED}|\S+`, "g");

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
 * object, unless `state` has a value of its own. Of equal keys, the last one counts. If their values
 * differ, reading that key in `fromLog` or `fromRun` is a doubt (CFG125).
 *
 * With `printed`, values may also be written as Python and Rust print them: `'a b'` is a string, `None` is null,
 * `Some(x)` is `x`, a value in brackets is read whole, as a string, and the pairs inside `span{a=1}` count too.
 */
export const parseLogfmt = (line: unknown, options?: { readonly printed?: boolean } | number): Fields => {
  // `lines.map(parseLogfmt)` passes an index.
  const isPrinted = typeof options === "object" && options.printed === true;
  return toFields(
    typeof line === "string" ? line : "",
    isPrinted ? visitPrintedPairs : visitPlainPairs,
    true,
  );
};

/** For `patterns`, whose rows say which keys they read. */
export const parsePrintedFields = (line: string): Fields => toFields(line, visitPrintedPairs, false);

const toFields = (line: string, visitPairs: typeof visitPlainPairs, isWatched: boolean): Fields => {
  const pairs = new Map<string, unknown>();
  let repeats: Map<string, RepeatedKey> | undefined;
  visitPairs(line, (key, value) => {
    const previous = pairs.get(key);
    if (isWatched && previous !== undefined && previous !== value)
      (repeats ??= new Map()).set(key, { key, values: [previous, value] });
    pairs.set(key, value);
  });
  if (isWatched && pairs.size > 0) parsedFormats.logfmt = true;
  const fields: Fields = {};
  for (const [key, value] of pairs) {
    const names = key.split(".", MAX_DEPTH + 1);
    const isNested =
      names.length <= MAX_DEPTH &&
      names.every(
        (name, index) => name !== "" && (index === 0 || !pairs.has(names.slice(0, index).join("."))),
      );
    setAt(fields, isNested ? names : [key], value, repeats?.get(key));
  }
  return fields;
};

const MAX_DEPTH = 8;

const visitPlainPairs = (line: string, visit: (key: string, value: unknown) => void): void => {
  for (const [, key, quotedKey, quoted, word = ""] of line.matchAll(TOKEN))
    if (key !== undefined)
      visit(
        quotedKey === undefined ? key : unquote(key),
        quoted === undefined ? parseWord(word) : unquote(quoted),
      );
};

/** `start` is the position of the value, and `words` the number of words before it that are not pairs. */
export const visitPrintedPairs = (
  line: string,
  visit: (key: string, value: unknown, start: number, words: number) => void,
): void => {
  const scanner = new ValueScanner(line);
  const token = new RegExp(String.raw`(${QUOTED}|[^\s="([{]+)(=?)`, "g");
  let words = 0;
  for (let match = token.exec(line); match !== null; match = token.exec(line)) {
    const [, key = "", sign] = match;
    if (sign === "" && key !== ",") words += 1;
    if (sign === "") continue;
    const start = token.lastIndex;
    const value = line.slice(start, scanner.endOfValue(start, { pattern: /, /y, first: "," }));
    token.lastIndex += value.length;
    visit(key.startsWith('"') ? unquote(key) : key, parsePrinted(value), start, words);
  }
};

const parsePrinted = (text: string): unknown => {
  const value = /^Some\((.*)\)$/s.exec(text)?.[1] ?? text;
  if (/^(["']).*\1$/s.test(value)) return unquote(value);
  return value === "None" ? null : parseWord(value);
};

const parseWord = (word: string): unknown => {
  if (/^(?:0|-?[1-9]\d*)$/.test(word)) return parseExactJson(word);
  return WORDS.has(word) ? WORDS.get(word) : word;
};

const ESCAPES: Readonly<Record<string, string>> = {
  ...{ 0: "\0", a: "\x07", b: "\b", f: "\f", n: "\n", r: "\r", t: "\t", v: "\v" },
  ...{ '"': '"', "'": "'", "/": "/", "\\": "\\" },
};

/** Matches the escapes of Go, Rust and JSON: the bytes of one character, a code point, or a single character. */
const ESCAPE =
  /(\\x[c-fC-F][\da-fA-F](?:\\x[89abAB][\da-fA-F]){1,3})|\\(x[0-7][\da-fA-F]|u[\da-fA-F]{4}|U[\da-fA-F]{8}|u\{[\da-fA-F]{1,6}\})|\\./g;

/** An escape that is no character stays as it is, because a replacement character would make different values equal. */
export const unquote = (quoted: string): string =>
  quoted.slice(1, -1).replaceAll(ESCAPE, (escape, bytes?: string, code?: string) => {
    if (bytes !== undefined) {
      const buffer = Buffer.from(bytes.replaceAll("\\x", ""), "hex");
      return isUtf8(buffer) ? buffer.toString() : escape;
    }
    if (code === undefined) return ESCAPES[escape.charAt(1)] ?? escape;
    const point = Number.parseInt(code.slice(code.endsWith("}") ? 2 : 1), 16);
    return point <= 0x10ffff ? String.fromCodePoint(point) : escape;
  });

/** Defines own properties, so that a key such as `__proto__` is data like any other. */
const setAt = (
  target: object,
  [name = "", ...rest]: readonly string[],
  value: unknown,
  repeated: RepeatedKey | undefined,
): void => {
  const existing: unknown = Object.getOwnPropertyDescriptor(target, name)?.value;
  const child = isObject(existing) ? existing : {};
  if (rest.length > 0) setAt(child, rest, value, repeated);
  const data = {
    enumerable: true,
    writable: true,
    configurable: true,
    value: rest.length > 0 ? child : value,
  };
  const watched = repeated && rest.length === 0 && watchedField(name, value, repeated);
  Object.defineProperty(target, name, watched ? { enumerable: true, configurable: true, ...watched } : data);
};
