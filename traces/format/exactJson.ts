import { compareDecimals, formatDecimal, parseDecimal } from "./decimal.ts";
import { MAX_DIGITS, type ItfValue } from "./itf.ts";
import { parseJson, parseWithNumerals } from "./parseJson.ts";

/** Returns the value that stands for a numeral which a JavaScript number cannot hold. */
export type NumeralReader = (numeral: string) => unknown;

/**
 * Parses JSON that comes from a user; a lint rule keeps `JSON.parse` away from it. An integer from 2^53 on
 * becomes a bigint. By default, a fraction with too many digits is still rounded: `roundedNumerals`
 * finds those. Throws on invalid JSON.
 */
export const parseExactJson = (
  text: string,
  readNumeral: NumeralReader = toBigIntOrNumber,
  mayBeRounded = hasLongNumeral(text),
): unknown =>
  mayBeRounded
    ? parseWithNumerals(text, (numeral) => (isRounded(numeral) ? readNumeral(numeral) : Number(numeral)))
    : parseJson(text);

/** Parses JSON for a converter. An event needs a large integer as a bigint, even if a number holds it, as for `1e18`. */
export const parseRecordJson = (text: string): unknown =>
  MANY_DIGITS.test(text) || LARGE_OR_TINY_NUMBER.test(text)
    ? parseWithNumerals(text, readRecordNumeral)
    : parseJson(text);

const LARGE_OR_TINY_NUMBER = /\d[eE](?:\+?|-\d\d)\d+\s*(?:[,}\]]|$)/;

const readRecordNumeral = (numeral: string): bigint | number => {
  const number = Number(numeral);
  return Math.abs(number) > Number.MAX_SAFE_INTEGER || isRounded(numeral)
    ? toBigIntOrNumber(numeral)
    : number;
};

/** A fraction that is too small for a number becomes the smallest one, because it must not pass for a logged 0. */
export const toBigIntOrNumber = (numeral: string): bigint | number => {
  if (/^-?\d+$/.test(numeral) && numeral.length <= MAX_DIGITS) return BigInt(numeral);
  const [exact, number] = [parseDecimal(numeral), Number(numeral)];
  if (exact !== undefined && exact.exponent >= 0 && Number.isFinite(number))
    return BigInt(formatDecimal(exact));
  return number === 0 && isRounded(numeral) ? Math.sign(1 / number) * Number.MIN_VALUE : number;
};

/** Reads a numeral in an ITF value. An integer keeps its digits, and a fraction is rounded. */
export const toRoundedItfNumber = (numeral: string): ItfValue => {
  const number = toBigIntOrNumber(numeral);
  return typeof number === "bigint" ? { "#bigint": String(number) } : number;
};

/** Reads a numeral in a value of the trace format. Throws if it is a fraction that would be rounded. */
export const toItfNumber = (numeral: string): ItfValue => {
  const number = toRoundedItfNumber(numeral);
  if (Number.isFinite(number)) throw new InexactFraction(numeral);
  return number;
};

export class InexactFraction extends Error {
  constructor(numeral: string) {
    super(`expected a fraction of at most 15 digits and at least 1e-307, found ${numeral.slice(0, 60)}`);
  }
}

/** Returns the numerals in any text, also inside strings, that are long enough to be at risk of rounding. */
export const longNumerals = (text: string): readonly string[] => {
  if (text === latest.text) return latest.numerals;
  if (!hasLongNumeral(text)) return NO_NUMERALS;
  latest = { text, numerals: (text.match(NUMERAL) ?? []).filter(hasLongNumeral) };
  return latest.numerals;
};

const NO_NUMERALS: readonly string[] = [];

/** Each time and each event of a record asks for the numerals of the same text. */
let latest: { readonly text: string; readonly numerals: readonly string[] } = { text: "", numerals: [] };

const hasLongNumeral = (text: string): boolean => MANY_DIGITS.test(text) || TINY_EXPONENT.test(text);

/** V8 searches ten times as fast for this pattern if it has neither a quantifier nor an alternative. */
const MANY_DIGITS = new RegExp(String.raw`\d${String.raw`[\d.]`.repeat(15)}`);
const TINY_EXPONENT = /\d[eE]-0*(?:[3-9]|[12]\d)\d\d+(?![\w-])/;
/** The lookahead keeps parts of a UUID, such as `4e-412f`, from being read as an exponent. */
export const NUMERAL: RegExp = /(?:(?<!\w)-)?\d+(?:\.\d+)?(?:[eE][+-]?\d+(?![\w-]))?/g;

export const roundedNumerals = (text: string): readonly string[] => longNumerals(text).filter(isRounded);

/** A floating-point number that a program printed, in the shortest form or with more digits, is not rounded. */
export const isRounded = (numeral: string): boolean => {
  if (numeral.length < 16 && !/[eE]/.test(numeral)) return false;
  // A number prints with at most 17 significant digits.
  if (/^-?[1-9]\d{16}0*[1-9]\d*$/.test(numeral)) return true;
  const number = Number(numeral);
  if (/^-?\d+$/.test(numeral)) return !Number.isSafeInteger(number);
  if (String(number) === numeral) return false;
  const exact = parseDecimal(numeral);
  if (exact === undefined) return !/^-?[0.]+(?:[eE]|$)/.test(numeral);
  const precision = Math.min(100, String(exact.digits).replace("-", "").length);
  const printed = parseDecimal(exact.exponent < 0 ? number.toPrecision(precision) : String(number));
  return printed === undefined || compareDecimals(exact, printed) !== 0;
};

/** Holds a numeral that `stringifyExactJson` writes as it is. */
export class RawNumeral {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}

type Replacer = (this: unknown, key: string, value: unknown) => unknown;

/** Like `JSON.stringify`, but writes a bigint as a JSON number. */
export const stringifyExactJson = (value: unknown, replacer?: Replacer, space?: string | number): string => {
  let mark: string | undefined;
  function markNumerals(this: unknown, key: string, original: unknown): unknown {
    const part = replacer === undefined ? original : replacer.call(this, key, original);
    if (typeof part !== "bigint" && !(part instanceof RawNumeral)) return part;
    // The mark is random, so that no string in the value starts with it.
    return `${(mark ??= crypto.randomUUID())}${typeof part === "bigint" ? part : part.text}`;
  }
  const text = JSON.stringify(value, markNumerals, space);
  if (mark === undefined) return text;
  const [start = "", ...rest] = text.split(`"${mark}`);
  return start + rest.map((part) => part.replace('"', "")).join("");
};
