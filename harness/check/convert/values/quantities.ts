import {
  compareDecimals,
  decimal,
  formatDecimal,
  parseDecimal,
  type Decimal,
} from "../../../../traces/format/decimal.ts";
import { excerpt } from "../../../../traces/format/jsonValue.ts";
import { parseTime } from "../../../../traces/logs/times/parseTime.ts";
import { compare } from "../../../../traces/ordering/times.ts";
import { isIntegerText, type Sample } from "./loggedAtoms.ts";
import { findDisagreement, findUnknownOrder, type UnknownOrder } from "./textOrder.ts";
import { SMALL_LIMIT } from "./valueClass.ts";

/** A logged value and the number that it denotes. */
export interface Quantity extends Sample {
  readonly number: Decimal;
}

export interface Unmappable {
  readonly sample: Sample;
  readonly reason: string;
  readonly repair?: string;
}

const CONVERT =
  'Convert the values in the program or in fromLog: to numbers, to RFC 3339 times with a zone, or to hexadecimal with the prefix "0x".';

/**
 * Reads the values of a class as numbers, in ascending order. All values are read in the same way, and are refused if
 * another plausible reading would order them differently. With `allowsText`, other strings are numbered alphabetically.
 */
export const readQuantities = (
  samples: readonly Sample[],
  allowsText: boolean,
): readonly Quantity[] | Unmappable => {
  const quantities = samples.flatMap((sample) => {
    const number = parseNumber(sample.text) ?? parseTime(sample.text)?.number;
    return number === undefined ? [] : [{ ...sample, number }];
  });
  const sample =
    quantities.length < samples.length && samples.find(({ text }, index) => text !== quantities[index]?.text);
  if (sample && !allowsText) return { sample, reason: "is neither a number nor a time", repair: CONVERT };
  const result = sample ? numberTexts(samples) : (findAmbiguity(quantities, allowsText) ?? quantities);
  if (!("pair" in result)) return result.toSorted(byNumber);
  const [other, text] = result.pair;
  return {
    sample: samples.find((candidate) => candidate.text === text) as Sample,
    reason: `cannot be ordered with ${excerpt(other)}: ${result.reason}`,
    repair: CONVERT,
  };
};

const byNumber = (left: Quantity, right: Quantity): number => compareDecimals(left.number, right.number);

const parseNumber = (text: string): Decimal | undefined => {
  if (isIntegerText(text)) return parseDecimal(text) ?? { digits: BigInt(text), exponent: 0 };
  if (/^0x[\da-f]{1,128}$/i.test(text)) return decimal(BigInt(text));
  // No program writes a number with an exponent like "001e5" or "0e12", but hexadecimal looks so.
  return /^0\d*e\d+$/i.test(text) ? undefined : parseDecimal(text);
};

/** Returns the milliseconds since 1970 of a time that has a zone and no smaller digits. */
export const wholeMilliseconds = (text: string): number | undefined => {
  const time = parseTime(text);
  return time?.hasZone === true && time.number.exponent >= 0 ? Number(formatDecimal(time.number)) : undefined;
};

interface Reading {
  readonly name: string;
  readonly isPlausible: (texts: readonly string[]) => boolean;
  readonly keyOf: (text: string) => bigint;
}

const HEXADECIMAL: Reading = {
  name: "hexadecimal",
  isPlausible: (texts) => texts.every((text) => /^\d+(?:e\d+)?$/i.test(text)),
  keyOf: (text) => BigInt(`0x${text}`),
};

/** Programs write decimals with a fixed number of digits or without trailing zeros, so "1.9" with "1.10" is neither. */
const VERSIONS: Reading = {
  name: "versions",
  isPlausible: (texts) =>
    texts.every((text) => /^\d{1,4}(?:\.(?:0|[1-9]\d{0,3}))?$/.test(text)) &&
    texts.some((text) => /\.\d+0$/.test(text)),
  keyOf: (text) => BigInt(text.replace(/\.(\d+)$|$/, (_, minor: string = "") => minor.padStart(4, "0"))),
};

const findAmbiguity = (quantities: readonly Quantity[], mayBeVersions: boolean): UnknownOrder | undefined => {
  const strings = quantities.filter(({ atom }) => typeof atom === "string");
  for (const { name, isPlausible, keyOf } of mayBeVersions ? [HEXADECIMAL, VERSIONS] : [HEXADECIMAL]) {
    if (!isPlausible(strings.map(({ text }) => text))) continue;
    const pair = findDisagreement(strings, byNumber, (left, right) =>
      compare(keyOf(left.text), keyOf(right.text)),
    );
    if (pair) return { pair: [pair[0].text, pair[1].text], reason: `they may be decimal numbers or ${name}` };
  }
  const time = strings.find(({ text }) => parseTime(text) !== undefined);
  if (time === undefined) return undefined;
  const { hasZone } = parseTime(time.text) ?? {};
  for (const { text } of quantities) {
    const other = parseTime(text);
    if (other === undefined ? isTimeInAnotherUnit(Number(text)) : other.hasZone !== hasZone)
      return {
        pair: [time.text, text],
        reason: other ? "only one of them has a time zone" : "the number is not in milliseconds since 1970",
      };
  }
  return undefined;
};

/** Recognizes the seconds, microseconds and nanoseconds from 1970 to a time between 2001 and 2106. */
const isTimeInAnotherUnit = (number: number): boolean =>
  [1, 1e6, 1e9].some((perSecond) => 1e9 <= number / perSecond && number / perSecond <= 2 ** 32);

/** The numbers of texts are fractions, because only their order is known, and that they follow small numbers. */
const numberTexts = (samples: readonly Sample[]): readonly Quantity[] | UnknownOrder => {
  const texts = samples.filter(({ atom }) => typeof atom === "string");
  const numbers = samples.filter(({ atom }) => typeof atom !== "string");
  // A placeholder for "none" precedes all texts.
  const number = numbers.find(({ atom }) => atom !== 0 && atom !== -1);
  if (number !== undefined)
    return { pair: [texts[0]?.text ?? "", number.text], reason: "only one of them is a number" };
  return (
    findUnknownOrder(texts.map(({ text }) => text)) ?? [
      ...numbers.map((sample) => ({ ...sample, number: decimal(BigInt(sample.text)) })),
      ...texts
        .toSorted((left, right) => compare(left.text, right.text))
        .map((sample, index) => ({ ...sample, number: decimal(BigInt(10 * (SMALL_LIMIT + index) + 5), -1) })),
    ]
  );
};
