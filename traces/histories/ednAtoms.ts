import { unreadableValue } from "./ednValues.ts";

/** Parses an EDN token that is neither a collection nor a tag. A symbol or a ratio becomes its text. */
export const parseAtom = (token: string): unknown => {
  if (token.startsWith(":")) return token.slice(1);
  if (/^[-+]?\d/.test(token)) return parseNumber(token);
  if (LITERALS.has(token)) return LITERALS.get(token);
  if (token.startsWith('"')) return parseString(token);
  if (token.startsWith('#"')) return token.slice(2, -1);
  return token.startsWith("\\") ? parseCharacter(token) : token;
};

const LITERALS = new Map<string, unknown>([
  ...Object.entries({ nil: null, true: true, false: false }),
  ...Object.entries({ "##NaN": NaN, "##Inf": Infinity, "##-Inf": -Infinity }),
  ...Object.entries({ "\\space": " ", "\\newline": "\n", "\\return": "\r", "\\tab": "\t" }),
  ...Object.entries({ "\\formfeed": "\f", "\\backspace": "\b" }),
]);

const parseNumber = (token: string): unknown => {
  const [, sign, digits] = /^([-+]?)(\d+|0[xX][\da-fA-F]+)N?$/.exec(token) ?? [];
  if (digits === undefined) return DECIMAL.test(token) ? parseDecimal(token) : token;
  if (digits.length > MAX_DIGITS) return unreadableValue(token, `it has more than ${MAX_DIGITS} digits`);
  if (/^0+[1-7][0-7]+$/.test(digits))
    return unreadableValue(token, "with a leading zero, it may be octal or decimal");
  const magnitude = Number.isSafeInteger(Number(digits)) ? Number(digits) : BigInt(digits);
  return sign === "-" && magnitude !== 0 ? -magnitude : magnitude;
};

const DECIMAL = /^[-+]?(\d+)(?:\.(\d*))?(?:[eE]([-+]?\d+))?M?$/;
const MAX_EXPONENT = 1000;
/** Converting a longer number would take seconds. */
const MAX_DIGITS = 100_000;

/** Parses a double, or a decimal of arbitrary precision, which ends in M. */
const parseDecimal = (token: string): unknown => {
  const number = Number.parseFloat(token);
  const isDouble = !token.endsWith("M");
  if (isDouble && Number.isFinite(number) && !Number.isInteger(number)) return number;
  const [exact, rounded] = [significantDigits(token), significantDigits(String(number))];
  const isExact = exact.digits === rounded.digits && exact.exponent === rounded.exponent;
  if (isExact && (isDouble || Math.abs(number) <= Number.MAX_SAFE_INTEGER)) return number;
  if (exact.exponent < 0 || exact.exponent > MAX_EXPONENT || exact.digits.length > MAX_DIGITS)
    return unreadableValue(token, `JavaScript would round it to ${number}`);
  return BigInt(`${number < 0 ? "-" : ""}${exact.digits}${"0".repeat(exact.exponent)}`);
};

/** Writes the magnitude of a decimal as `digits * 10^exponent`, without leading or trailing zeros. */
const significantDigits = (text: string): { readonly digits: string; readonly exponent: number } => {
  const [, whole = "", fraction = "", exponent = "0"] = DECIMAL.exec(text) ?? [];
  const match = /[1-9](?:\d*[1-9])?/.exec(whole + fraction);
  if (match === null) return { digits: "", exponent: 0 };
  return { digits: match[0], exponent: Number(exponent) + whole.length - match.index - match[0].length };
};

const parseCharacter = (token: string): unknown => {
  if (token.length === 2) return token.slice(1);
  const [, hexadecimal, octal] = /^\\(?:(u[\da-fA-F]{4})|o([0-7]{1,3}))$/.exec(token) ?? [];
  return unescape(hexadecimal ?? octal ?? "") ?? unreadableValue(token, "it is not a character");
};

const parseString = (token: string): unknown => {
  const unknownEscapes: string[] = [];
  const text = token.slice(1, -1).replace(/\\(u[\da-fA-F]{4}|[0-7]{1,3}|.)/g, (match, escape: string) => {
    const character = unescape(escape);
    if (character === undefined) unknownEscapes.push(match);
    return character ?? "";
  });
  const [unknown] = unknownEscapes;
  return unknown === undefined ? text : unreadableValue(token, `${unknown} is not an escape sequence`);
};

const ESCAPES: Readonly<Record<string, string>> = { t: "\t", r: "\r", n: "\n", b: "\b", f: "\f" };

/** Returns the character for the text after a backslash. */
const unescape = (escape: string): string | undefined => {
  if (/^u./.test(escape)) return String.fromCharCode(Number.parseInt(escape.slice(1), 16));
  if (/^[0-7]/.test(escape)) return String.fromCharCode(Number.parseInt(escape, 8));
  return /^\W$/.test(escape) ? escape : ESCAPES[escape];
};
