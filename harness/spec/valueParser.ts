import { closingQuote } from "../tlc/userPrints.ts";
import { bool, fn, int, model, record, seq, set, string, type TlaValue } from "./value.ts";

/** Parses one TLA+ value as TLC prints it. Throws `ValueSyntaxError` with the offset on anything else. */
export const parseTlaValue = (text: string): TlaValue => {
  const cursor: Cursor = { text, at: 0 };
  const value = parseFunctionSum(cursor);
  skipSpace(cursor);
  if (cursor.at < text.length) throw new ValueSyntaxError("the value ends earlier", cursor.at);
  return value;
};

/** Parses a TLA+ value as TLC prints it; null for anything else. */
export const readTlaValue = (text: string): TlaValue | null => {
  try {
    return parseTlaValue(text);
  } catch (error) {
    if (error instanceof ValueSyntaxError) return null;
    throw error;
  }
};

export class ValueSyntaxError extends Error {
  constructor(message: string, offset: number) {
    super(`${message} at character ${offset + 1}`);
  }
}

interface Cursor {
  readonly text: string;
  /** Everything before it has been read. */
  at: number;
}

/** `a :> b @@ c :> d`; also the parts of a parenthesised function. */
const parseFunctionSum = (cursor: Cursor): TlaValue => {
  const first = parseOperand(cursor);
  if (!accept(cursor, ":>")) return first;
  const entries: [TlaValue, TlaValue][] = [[first, parseOperand(cursor)]];
  while (accept(cursor, "@@")) {
    const key = parseOperand(cursor);
    expect(cursor, ":>");
    entries.push([key, parseOperand(cursor)]);
  }
  return fn(entries);
};

/** A value, or an interval `a..b`, which TLC leaves unexpanded in its output. */
const parseOperand = (cursor: Cursor): TlaValue => {
  const value = parseAtom(cursor);
  if (value.kind !== "int" || !accept(cursor, "..")) return value;
  const upper = parseAtom(cursor);
  if (upper.kind !== "int") throw new ValueSyntaxError("interval without a number", cursor.at);
  const length = Math.max(0, upper.value - value.value + 1);
  if (length > 100_000) throw new ValueSyntaxError("interval too long", cursor.at);
  return set(Array.from({ length }, (_, index) => int(value.value + index)));
};

const parseAtom = (cursor: Cursor): TlaValue => {
  if (accept(cursor, '"')) return string(unescaped(restOfString(cursor)));
  if (accept(cursor, "{")) return set(parseList(cursor, "}", parseFunctionSum));
  if (accept(cursor, "<<")) return seq(parseList(cursor, ">>", parseFunctionSum));
  if (accept(cursor, "[")) return record(parseList(cursor, "]", parseField));
  if (accept(cursor, "(")) {
    const value = parseFunctionSum(cursor);
    expect(cursor, ")");
    return value;
  }
  const word = parseWord(cursor);
  if (/^-?\d+$/.test(word)) return int(Number(word));
  return word === "TRUE" || word === "FALSE" ? bool(word === "TRUE") : model(word);
};

/** Not by a pattern, which would exhaust the stack on a long string. */
const restOfString = (cursor: Cursor): string => {
  const { text, at } = cursor;
  const close = closingQuote(text, at);
  if (close === -1) throw new ValueSyntaxError("a string without an end", at);
  cursor.at = close + 1;
  return text.slice(at, close);
};

const parseList = <T>(cursor: Cursor, close: string, parseItem: (cursor: Cursor) => T): readonly T[] => {
  if (accept(cursor, close)) return [];
  const items = [parseItem(cursor)];
  while (accept(cursor, ",")) items.push(parseItem(cursor));
  expect(cursor, close);
  return items;
};

const parseField = (cursor: Cursor): readonly [string, TlaValue] => {
  const name = accept(cursor, '"') ? unescaped(restOfString(cursor)) : parseWord(cursor, FIELD);
  expect(cursor, "|->");
  return [name, parseFunctionSum(cursor)];
};

/** A number or a name. */
const WORD = /-?\d+(?![A-Za-z_0-9])|[A-Za-z0-9_]+(?:![A-Za-z0-9_]+)*/y;

/** TLC prints a function on strings as a record if they have only letters and digits, of whatever alphabet. */
const FIELD = /[\w!\u0080-\uFFFF]+/y;

const parseWord = (cursor: Cursor, pattern = WORD): string => {
  skipSpace(cursor);
  pattern.lastIndex = cursor.at;
  const word = pattern.exec(cursor.text)?.[0];
  if (word === undefined) throw new ValueSyntaxError("not a TLA+ value", cursor.at);
  cursor.at += word.length;
  return word;
};

const accept = (cursor: Cursor, symbol: string): boolean => {
  skipSpace(cursor);
  if (!cursor.text.startsWith(symbol, cursor.at)) return false;
  cursor.at += symbol.length;
  return true;
};

const expect = (cursor: Cursor, symbol: string): void => {
  if (!accept(cursor, symbol)) throw new ValueSyntaxError(`expected ${symbol}`, cursor.at);
};

const skipSpace = (cursor: Cursor): void => {
  while (cursor.text.charCodeAt(cursor.at) <= SPACE) cursor.at += 1;
};

const SPACE = " ".charCodeAt(0);

const UNESCAPES: Readonly<Record<string, string>> = { t: "\t", n: "\n", f: "\f", r: "\r" };

/** The text that a string literal printed by TLC stands for. */
export const unescaped = (literal: string): string =>
  literal.replace(/\\([^])/g, (_, character: string) => UNESCAPES[character] ?? character);
