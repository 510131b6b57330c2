import { findClosingQuote } from "../../tlc/userPrints.ts";
import { bool, fn, int, intFromDigits, model, record, seq, set, string, type TlaValue } from "./value.ts";

/**
 * Parses a TLA+ value in the form in which TLC prints it. Throws a `ValueSyntaxError` with the offset for any
 * other text.
 */
export const parseTlaValue = (text: string): TlaValue => {
  const cursor: Cursor = { text, offset: 0 };
  const value = parseExpression(cursor);
  skipSpace(cursor);
  if (cursor.offset < text.length)
    throw new ValueSyntaxError("unexpected text after the value", cursor.offset);
  return value;
};

/** Parses a TLA+ value in the form in which TLC prints it. Returns null for any other text. */
export const tryParseTlaValue = (text: string): TlaValue | null => {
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
  /** The offset of the next character to read. */
  offset: number;
}

/** Parses `a :> b @@ c :> d`, or a single operand. */
const parseExpression = (cursor: Cursor): TlaValue => {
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

/** Parses a value or an interval `a..b`, which TLC does not expand in its output. */
const parseOperand = (cursor: Cursor): TlaValue => {
  const value = parseAtom(cursor);
  if (value.kind !== "int" || !accept(cursor, "..")) return value;
  const upper = parseAtom(cursor);
  if (upper.kind !== "int")
    throw new ValueSyntaxError("expected an integer as the upper bound of the interval", cursor.offset);
  const lower = BigInt(value.value);
  const length = Math.max(0, Number(BigInt(upper.value) - lower) + 1);
  if (length > 100_000) throw new ValueSyntaxError("interval too long", cursor.offset);
  return set(Array.from({ length }, (_, index) => int(lower + BigInt(index))));
};

const parseAtom = (cursor: Cursor): TlaValue => {
  if (accept(cursor, '"')) return string(unescapeTlaString(readRestOfString(cursor)));
  if (accept(cursor, "{")) return set(parseList(cursor, "}", parseExpression));
  if (accept(cursor, "<<")) return seq(parseList(cursor, ">>", parseExpression));
  if (accept(cursor, "["))
    return lookingAt(cursor, RECORD_START)
      ? record(parseList(cursor, "]", parseField))
      : parseSetInBrackets(cursor);
  if (accept(cursor, "(")) {
    const first = parseExpression(cursor);
    const factors = [first];
    while (accept(cursor, "\\X")) factors.push(parseOperand(cursor));
    expect(cursor, ")");
    if (factors.length === 1) return first;
    const choices = factors.map((factor) => elementsOf(factor, cursor));
    return set(cartesianProduct(choices, cursor).map(seq));
  }
  const word = parseWord(cursor);
  if (word === "SUBSET") return subsetsOf(elementsOf(parseOperand(cursor), cursor), cursor);
  if (/^-?\d+$/.test(word)) return intFromDigits(word);
  return word === "TRUE" || word === "FALSE" ? bool(word === "TRUE") : model(word);
};

// TLC does not enumerate a large set that an operator constructed. It prints `SUBSET 1..8`, `(A \X B)`,
// `[a: A]` or `[A -> B]`.

/**
 * The maximum size up to which such a set is enumerated. Explaining a divergence may parse hundreds of states
 * that contain one.
 */
const MAX_ELEMENTS = 5000;

/** Parses a set of records or a set of functions. */
const parseSetInBrackets = (cursor: Cursor): TlaValue => {
  if (lookingAt(cursor, RECORD_SET_START)) {
    const fields = parseList(cursor, "]", (fieldCursor) => parseField(fieldCursor, ":"));
    const names = fields.map(([name]) => name);
    const choices = fields.map(([, values]) => elementsOf(values, cursor));
    return set(cartesianProduct(choices, cursor).map((values) => record(zip(names, values))));
  }
  const domain = elementsOf(parseOperand(cursor), cursor);
  expect(cursor, "->");
  const range = parseOperand(cursor);
  expect(cursor, "]");
  const choices = domain.map(() => elementsOf(range, cursor));
  return set(cartesianProduct(choices, cursor).map((images) => fn(zip(domain, images))));
};

const subsetsOf = (elements: readonly TlaValue[], cursor: Cursor): TlaValue => {
  const choices = elements.map((element) => [[], [element]]);
  return set(cartesianProduct(choices, cursor).map((parts) => set(parts.flat())));
};

/** Returns the Cartesian product of the lists. */
const cartesianProduct = <T>(
  lists: readonly (readonly T[])[],
  { offset }: Cursor,
): readonly (readonly T[])[] => {
  const count = lists.reduce((size, { length }) => size * length, 1);
  if (Math.max(lists.length, count) > MAX_ELEMENTS) throw new ValueSyntaxError("set too large", offset);
  return lists.reduce<readonly (readonly T[])[]>(
    (tuples, items) => tuples.flatMap((tuple) => items.map((item) => [...tuple, item])),
    [[]],
  );
};

const elementsOf = (value: TlaValue, { offset }: Cursor): readonly TlaValue[] => {
  if (value.kind !== "set") throw new ValueSyntaxError("expected a set", offset);
  return value.elements;
};

const zip = <Key>(keys: readonly Key[], values: readonly TlaValue[]) =>
  keys.map((key, index) => [key, values[index] ?? seq([])] as const);

/**
 * Reads up to the closing quote of a string. A regular expression would overflow the stack on a long string.
 */
const readRestOfString = (cursor: Cursor): string => {
  const { text, offset } = cursor;
  const close = findClosingQuote(text, offset);
  if (close === -1) throw new ValueSyntaxError("unterminated string", offset);
  cursor.offset = close + 1;
  return text.slice(offset, close);
};

const parseList = <T>(cursor: Cursor, close: string, parseItem: (cursor: Cursor) => T): readonly T[] => {
  if (accept(cursor, close)) return [];
  const items = [parseItem(cursor)];
  while (accept(cursor, ",")) items.push(parseItem(cursor));
  expect(cursor, close);
  return items;
};

const parseField = (cursor: Cursor, separator = "|->"): readonly [string, TlaValue] => {
  const name = accept(cursor, '"') ? unescapeTlaString(readRestOfString(cursor)) : parseWord(cursor, FIELD);
  expect(cursor, separator);
  return [name, parseExpression(cursor)];
};

/** Matches a number or a name. */
const WORD = /-?\d+(?![A-Za-z_0-9])|[A-Za-z0-9_]+(?:![A-Za-z0-9_]+)*/y;

/**
 * Matches a field name. TLC prints a function over strings as a record if the strings contain only letters
 * and digits, in any script.
 */
const FIELD = /[\w!\u0080-\uFFFF]+/y;

/** These patterns match the text after the opening bracket of a record and of a set of records. */
const RECORD_START = /\s*(?:[\]"]|[\w!\u0080-\uFFFF]+\s*\|->)/y;
const RECORD_SET_START = /\s*\w+\s*:/y;

const lookingAt = ({ text, offset }: Cursor, pattern: RegExp): boolean => {
  pattern.lastIndex = offset;
  return pattern.test(text);
};

const parseWord = (cursor: Cursor, pattern = WORD): string => {
  skipSpace(cursor);
  pattern.lastIndex = cursor.offset;
  const word = pattern.exec(cursor.text)?.[0];
  if (word === undefined) throw new ValueSyntaxError("not a TLA+ value", cursor.offset);
  cursor.offset += word.length;
  return word;
};

const accept = (cursor: Cursor, symbol: string): boolean => {
  skipSpace(cursor);
  if (!cursor.text.startsWith(symbol, cursor.offset)) return false;
  cursor.offset += symbol.length;
  return true;
};

const expect = (cursor: Cursor, symbol: string): void => {
  if (!accept(cursor, symbol)) throw new ValueSyntaxError(`expected ${symbol}`, cursor.offset);
};

const skipSpace = (cursor: Cursor): void => {
  while (cursor.text.charCodeAt(cursor.offset) <= SPACE) cursor.offset += 1;
};

const SPACE = " ".charCodeAt(0);

const UNESCAPES: Readonly<Record<string, string>> = { t: "\t", n: "\n", f: "\f", r: "\r" };

/** Resolves the escape sequences in a string literal that TLC printed. */
export const unescapeTlaString = (literal: string): string =>
  literal.replace(/\\([^])/g, (_, character: string) => UNESCAPES[character] ?? character);
