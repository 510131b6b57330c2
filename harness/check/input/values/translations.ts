import {
  compareDecimals,
  decimal,
  divideDecimals,
  formatDecimal,
  parseDecimal,
  type Decimal,
} from "../../../../traces/format/decimal.ts";
import { DECIMAL, isInt32 } from "../../../../traces/format/itf.ts";
import { excerpt } from "../../../../traces/format/jsonValue.ts";
import { compare } from "../../../../traces/ordering/times.ts";
import { groupItems } from "../../../collections.ts";
import { fitsTlc, type Atom, type Site } from "./loggedAtoms.ts";
import { MIN_STAND_IN, type StandIns } from "./standIns.ts";
import type { Use, ValueClass } from "./valueClass.ts";

/** A distinct value of a class, and the first place where it is logged. */
export interface Sample {
  readonly atom: Atom;
  readonly text: string;
  readonly site: Site;
}

/** What TLC sees in place of the values of one class, and the conditions under which that changes no verdict. */
export interface Translation {
  /** The replacement for each value, by its text. */
  readonly replacements: ReadonlyMap<string, number | string>;
  /** The uses whose results would differ for the replacements. */
  readonly unsafeUses: readonly Use[];
  /** Returns whether a number in the spec compares with the replacements as it does with the originals. */
  readonly isSafeLiteral?: (literal: number) => boolean;
  /** The first value that was rounded. */
  readonly rounded?: Sample | undefined;
}

export interface Unmappable {
  readonly sample: Sample;
  readonly reason: string;
}

export const translate = (
  rule: string,
  samples: readonly Sample[],
  valueClass: ValueClass,
  standIns: StandIns,
): Translation | Unmappable => {
  if (rule === "id") return translateIds(samples, valueClass, standIns);
  const numbers = samples.flatMap((sample) => {
    const number = parseQuantity(sample.text);
    return number === undefined ? [] : [{ ...sample, number }];
  });
  const sample =
    numbers.length < samples.length && samples.find(({ text }) => parseQuantity(text) === undefined);
  if (sample)
    return rule === "order"
      ? rankTexts(samples, sample, standIns)
      : { sample, reason: "is neither a number nor an RFC 3339 time" };
  const sorted = numbers.sort((left, right) => compareDecimals(left.number, right.number));
  return rule === "order"
    ? rankNumbers(sorted, standIns)
    : shiftNumbers(sorted, parseDecimal(rule.slice("offset/".length)) ?? decimal(1n), standIns);
};

interface NumericSample extends Sample {
  readonly number: Decimal;
}

const TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:?\d\d)?$/;

/** Parses a decimal or hexadecimal number, or a time as milliseconds since 1970. */
const parseQuantity = (text: string): Decimal | undefined => {
  if (/^0x[\da-f]{1,128}$/i.test(text)) return decimal(BigInt(text));
  const [, day, time, fraction = "", zone = "Z"] = TIME.exec(text) ?? [];
  if (day === undefined || time === undefined) return parseDecimal(text);
  const milliseconds = Date.parse(`${day}T${time}${zone}`);
  return Number.isNaN(milliseconds)
    ? undefined
    : decimal(BigInt(milliseconds) * 1_000_000n + BigInt(fraction.padEnd(9, "0")), -6);
};

const isSmall = (number: number): boolean => Math.abs(number) < MIN_STAND_IN;

const unchanged = (entries: readonly (readonly [string, number | string])[]): Translation => ({
  replacements: new Map(entries),
  unsafeUses: [],
});

/** Ids become strings or integers, whichever the spec expects. */
const translateIds = (samples: readonly Sample[], { facts }: ValueClass, standIns: StandIns): Translation => {
  const { uses, literals } = facts;
  const isNumeric = uses.has("number") || uses.has("order") || uses.has("distance");
  if (uses.has("string") && !isNumeric)
    return unchanged(
      samples.flatMap(({ atom, text }) =>
        typeof atom !== "string" && literals.has(Number(text)) ? [] : [[text, text]],
      ),
    );
  const ids = samples.filter(({ atom }) => typeof atom !== "string" || (isNumeric && !uses.has("string")));
  if (ids.every(({ atom }) => typeof atom !== "string" && fitsTlc(atom)))
    return unchanged(ids.map(({ text }) => [text, Number(text)]));
  const replacementOf = ({ atom, text }: Sample): number =>
    DECIMAL.test(text) && isSmall(Number(text))
      ? Number(text)
      : standIns.nextRank(atom, Number(text) < 0 ? -1 : 1);
  return {
    replacements: new Map(ids.map((id) => [id.text, replacementOf(id)])),
    unsafeUses: ["other", "distance", "order"],
    isSafeLiteral: isSmall,
  };
};

/** Alphabetical order is unambiguous only for texts of one length, such as ULIDs: "r10" would precede "r9". */
const rankTexts = (
  samples: readonly Sample[],
  example: Sample,
  standIns: StandIns,
): Translation | Unmappable => {
  const sample = samples.find(
    ({ atom, text }) => typeof atom !== "string" || text.length !== example.text.length,
  );
  if (sample !== undefined)
    return {
      sample,
      reason: `cannot be ordered with ${excerpt(example.text)}: the values must all be numbers, times, or strings of one length`,
    };
  const sorted = samples.toSorted((left, right) => compare(left.text, right.text));
  return {
    replacements: new Map(sorted.map(({ atom, text }) => [text, standIns.nextRank(atom, 1)])),
    unsafeUses: ["other", "distance"],
    isSafeLiteral: isSmall,
  };
};

const toNumber = ({ number }: NumericSample): number => Number(formatDecimal(number));

/** The integers around 0 keep their values, up to the nearest fraction on each side. The rest is ranked. */
const rankNumbers = (sorted: readonly NumericSample[], standIns: StandIns): Translation => {
  const fractions = sorted.filter(({ number }) => number.exponent < 0).map(toNumber);
  if (fractions.length === 0 && sorted.map(toNumber).every(isInt32))
    return unchanged(sorted.map((sample) => [sample.text, toNumber(sample)]));
  const low = fractions.findLast((fraction) => fraction <= 0) ?? -Infinity;
  const high = fractions.find((fraction) => fraction >= 0) ?? Infinity;
  const isKept = (number: number): boolean => isSmall(number) && low < number && number < high;
  const isNegative = ({ number }: NumericSample): boolean => number.digits < 0n;
  const outward = [...sorted.filter(isNegative).reverse(), ...sorted.filter((sample) => !isNegative(sample))];
  const replacements = groupItems(outward, ({ number }) => formatDecimal(number)).flatMap((equal) => {
    const [first] = equal;
    const number = toNumber(first);
    const replacement = isKept(number) ? number : standIns.nextRank(first.atom, isNegative(first) ? -1 : 1);
    return equal.map(({ text }) => [text, replacement] as const);
  });
  return {
    replacements: new Map(replacements),
    unsafeUses: ["other", "distance", ...(fractions.some(isSmall) ? ["computed" as const] : [])],
    isSafeLiteral: isKept,
  };
};

/** Such a value is not shifted. Adding such a distance to it still gives less than any stand-in. */
const isNearZero = (number: number): boolean => Math.abs(number) < MIN_STAND_IN / 2;

const shiftNumbers = (
  sorted: readonly NumericSample[],
  unit: Decimal,
  standIns: StandIns,
): Translation | Unmappable => {
  const scaled = sorted.map((sample) => ({ ...sample, ...divideDecimals(sample.number, unit) }));
  const rounded = scaled.find(({ isExact }) => !isExact);
  const replacements = new Map(scaled.map(({ text, quotient }) => [text, Number(quotient)]));
  const far = scaled.filter(({ quotient }) => !isNearZero(Number(quotient)));
  const [first, last] = [far[0], far.at(-1)];
  if (first === undefined || last === undefined || [...replacements.values()].every(isInt32))
    return { replacements, unsafeUses: [], rounded };
  const shift = standIns.reserveOffset(first.quotient, last.quotient, unit);
  if (shift === undefined)
    return {
      sample: last,
      reason: `is ${last.quotient - first.quotient} units after ${first.text}, and at most ${standIns.maxSpan} fit: use a larger unit, as in "offset/1e6"`,
    };
  for (const equal of groupItems(far, ({ quotient }) => quotient))
    for (const { atom, text, quotient } of equal) {
      replacements.set(text, Number(quotient - shift));
      if (equal.length === 1) standIns.remember(Number(quotient - shift), atom);
    }
  return { replacements, unsafeUses: ["other"], isSafeLiteral: isNearZero, rounded };
};
