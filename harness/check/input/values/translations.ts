import {
  compareDecimals,
  decimal,
  divideDecimals,
  formatDecimal,
  parseDecimal,
  type Decimal,
} from "../../../../traces/format/decimal.ts";
import { DECIMAL, isInt32, MAX_INTEGER, MIN_INTEGER } from "../../../../traces/format/itf.ts";
import { compare } from "../../../../traces/ordering/times.ts";
import { groupItems } from "../../../collections.ts";
import { fitsTlc, type Sample } from "./loggedAtoms.ts";
import { readQuantities, type Quantity, type Unmappable } from "./quantities.ts";
import { MIN_STAND_IN, toAtom, type StandIns } from "./standIns.ts";
import { numbersOf, typesOf, type Use, type ValueClass } from "./valueClass.ts";

/** What TLC sees in place of the values of one class, and the conditions under which that changes no verdict. */
export interface Translation {
  /** The replacement for each value, by its text. */
  readonly replacements: ReadonlyMap<string, number | string>;
  /** The uses whose results would differ for the replacements. */
  readonly unsafeUses: readonly Use[];
  /** Returns whether a number in the spec compares with the replacements as it does with the originals. */
  readonly isSafeLiteral?: (literal: number) => boolean;
  /** Whether some neighboring replacements have fewer, or more, integers between them than their originals. */
  readonly gaps?: { readonly isShortened: boolean; readonly isWidened: boolean };
  /** The amount that was subtracted from the large values of an offset. */
  readonly shift?: bigint;
  /** The values in whole units, if any of them was rounded. */
  readonly rounded?: readonly Scaled[] | undefined;
}

export interface Scaled extends Quantity {
  readonly quotient: bigint;
  /** What was rounded off, in a small fraction of the unit. */
  readonly remainder: bigint;
}

export interface TranslationContext {
  readonly valueClass: ValueClass;
  readonly standIns: StandIns;
  /** Whether the spec chooses a value that is not logged from an interval between values of the class. */
  readonly isChosen: boolean;
  /** The numbers by which the spec divides a difference of two values. */
  readonly periods: readonly number[];
  /** Whether ids stay strings unless the spec requires numbers. */
  readonly avoidsStandIns: boolean;
}

export const translate = (
  rule: string,
  samples: readonly Sample[],
  context: TranslationContext,
): Translation | Unmappable => {
  if (rule === "id") return translateIds(samples, context);
  const sorted = readQuantities(samples, rule === "order");
  if ("reason" in sorted) return sorted;
  return rule === "order"
    ? rankNumbers(sorted, context)
    : shiftNumbers(sorted, parseDecimal(rule.slice("offset/".length)) ?? decimal(1n), context);
};

const isSmall = (number: number): boolean => Math.abs(number) < MIN_STAND_IN;

const unchanged = (entries: readonly (readonly [string, number | string])[]): Translation => ({
  replacements: new Map(entries),
  unsafeUses: [],
});

/** TLC cannot compare a string with a number, so ids get the type of the values that they meet, such as 0 for "none". */
const typeOfIds = (
  samples: readonly Sample[],
  { valueClass, avoidsStandIns }: TranslationContext,
): "number" | "string" | undefined => {
  const { uses } = valueClass.facts;
  const isNumeric = uses.has("number") || uses.has("order") || uses.has("distance");
  if (uses.has("string")) return isNumeric ? undefined : "string";
  if (isNumeric) return "number";
  if (uses.has("other")) return undefined;
  const meetsNumber = typesOf(valueClass).includes("number");
  if (typesOf(valueClass).includes("string")) return meetsNumber ? undefined : "string";
  if (avoidsStandIns) return meetsNumber && samples.every(isSmallInteger) ? "number" : undefined;
  return meetsNumber || samples.some(({ atom }) => typeof atom !== "string") ? "number" : undefined;
};

const isSmallInteger = ({ text }: Sample): boolean => DECIMAL.test(text) && isSmall(Number(text));

const translateIds = (samples: readonly Sample[], context: TranslationContext): Translation => {
  const { literals } = context.valueClass.facts;
  const type = typeOfIds(samples, context);
  if (type === "string")
    return unchanged(
      samples.flatMap(({ atom, text }) =>
        typeof atom !== "string" && literals.has(Number(text)) ? [] : [[text, text]],
      ),
    );
  const ids = samples.filter(({ atom }) => typeof atom !== "string" || type === "number");
  if (ids.every((id) => (typeof id.atom === "string" ? isSmallInteger(id) : fitsTlc(id.atom))))
    return unchanged(ids.map(({ text }) => [text, Number(text)]));
  // Integers keep their order, because it determines what TLC's CHOOSE picks.
  const magnitudeOf = ({ text }: Sample): bigint => (DECIMAL.test(text) ? BigInt(text.replace("-", "")) : 0n);
  const replacementOf = (id: Sample): number =>
    isSmallInteger(id)
      ? Number(id.text)
      : context.standIns.nextRank(id.atom, /^-[\d.]+$/.test(id.text) ? -1 : 1);
  const sorted = ids.toSorted((left, right) => compare(magnitudeOf(left), magnitudeOf(right)));
  return {
    replacements: new Map(sorted.map((id) => [id.text, replacementOf(id)])),
    unsafeUses: ["other", "distance", "order"],
    isSafeLiteral: isSmall,
  };
};

type Numbered = Pick<Quantity, "number">;

const toNumber = ({ number }: Numbered): number => Number(formatDecimal(number));
const isWhole = ({ number }: Numbered): boolean => number.exponent >= 0;
const floorOf = ({ number }: Numbered): bigint => divideDecimals(number, decimal(1n)).quotient;
const byNumber = (left: Numbered, right: Numbered): number => compareDecimals(left.number, right.number);

const neighborsOf = <T>(items: readonly T[]): readonly (readonly [T, T])[] =>
  items.slice(1).map((item, index) => [items[index] ?? item, item]);

/** The integers around 0 keep their values, up to the nearest fraction on each side. The rest is ranked. */
const rankNumbers = (sorted: readonly Quantity[], context: TranslationContext): Translation => {
  const { valueClass, standIns, isChosen } = context;
  const fractions = sorted.filter((quantity) => !isWhole(quantity)).map(toNumber);
  if (fractions.length === 0 && sorted.map(toNumber).every(isInt32))
    return unchanged(sorted.map((sample) => [sample.text, toNumber(sample)]));
  const low = fractions.findLast((fraction) => fraction <= 0) ?? -Infinity;
  const high = fractions.find((fraction) => fraction >= 0) ?? Infinity;
  const isKept = (number: number): boolean => isSmall(number) && low < number && number < high;
  const isNegative = ({ number }: Numbered): boolean => number.digits < 0n;
  const all = isChosen ? [...sorted, ...fillersBetween(sorted)].sort(byNumber) : sorted;
  const outward = [...all.filter(isNegative).reverse(), ...all.filter((sample) => !isNegative(sample))];
  const ranked = groupItems(outward, ({ number }) => formatDecimal(number)).flatMap((equal) => {
    const [first] = equal;
    const number = toNumber(first);
    const replacement = isKept(number) ? number : standIns.nextRank(first.atom, isNegative(first) ? -1 : 1);
    return equal.map((quantity) => ({ ...quantity, replacement }));
  });
  const literals = numbersOf(valueClass)
    .filter(isInt32)
    .map((replacement) => ({ number: decimal(BigInt(replacement)), replacement }));
  return {
    replacements: new Map(ranked.map(({ text, replacement }) => [text, replacement])),
    unsafeUses: ["other", "distance", ...(fractions.some(isSmall) ? ["computed" as const] : [])],
    isSafeLiteral: isKept,
    ...(isChosen && { gaps: compareGaps([...ranked, ...literals].sort(byNumber)) }),
  };
};

/** TLC tries every element of an interval, so a class gets only this many fillers, or else one for each gap. */
export const MAX_FILLERS = 64;

/** Returns some of the integers between the logged ones, so that the spec can choose them. */
const fillersBetween = (sorted: readonly Quantity[]): readonly Quantity[] => {
  const gaps = neighborsOf(sorted).filter((pair) =>
    pair.every((end) => isWhole(end) && !isSmall(toNumber(end))),
  );
  const perGap = Math.max(1, Math.floor(MAX_FILLERS / gaps.length));
  return gaps.flatMap(([low, high]) =>
    Array.from({ length: Math.min(perGap, Number(floorOf(high) - floorOf(low)) - 1) }, (_, index) => {
      const number = decimal(floorOf(low) + BigInt(index + 1));
      return { ...low, atom: toAtom(number), text: formatDecimal(number), number };
    }),
  );
};

/** No search that ends can use up a gap of this size. */
const WIDE_GAP = 1_000_000;

const compareGaps = (
  sorted: readonly (Numbered & { readonly replacement: number })[],
): Translation["gaps"] => {
  const gaps = neighborsOf(sorted).map(([low, high]) => ({
    logged: Math.min(WIDE_GAP, Number(floorOf(high) - floorOf(low))),
    mapped: Math.min(WIDE_GAP, high.replacement - low.replacement),
    isKnown: isWhole(low) && isWhole(high),
  }));
  return {
    isShortened: gaps.some(({ logged, mapped, isKnown }) => mapped < (isKnown ? logged : WIDE_GAP)),
    isWidened: gaps.some(({ logged, mapped }) => mapped > Math.max(1, logged)),
  };
};

/** Such a value is not shifted. Adding such a distance to it still gives less than any stand-in. */
const isNearZero = (number: number): boolean => Math.abs(number) < MIN_STAND_IN / 2;

/** Divides by the unit. A placeholder that the spec has too, such as -1 for "never", is not an amount in any unit. */
const scale = (sorted: readonly Quantity[], unit: Decimal, { facts }: ValueClass): readonly Scaled[] => {
  const negatives = sorted.filter(({ number }) => number.digits < 0n);
  const placeholders = [MIN_INTEGER, MAX_INTEGER, ...(negatives.length === 1 ? [-1] : [])];
  const fineUnit = { ...unit, exponent: unit.exponent - 30 };
  const scaled = sorted.map((quantity) => {
    const number = toNumber(quantity);
    if (placeholders.includes(number) && facts.literals.has(number))
      return { ...quantity, quotient: BigInt(number), remainder: 0n };
    const { quotient } = divideDecimals(quantity.number, unit);
    const remainder = divideDecimals(quantity.number, fineUnit).quotient - quotient * 10n ** 30n;
    return { ...quantity, quotient, remainder };
  });
  return scaled.sort((left, right) => compare(left.quotient, right.quotient));
};

const shiftNumbers = (
  sorted: readonly Quantity[],
  unit: Decimal,
  context: TranslationContext,
): Translation | Unmappable => {
  const { valueClass, standIns, periods } = context;
  const scaled = scale(sorted, unit, valueClass);
  const rounded = scaled.some(({ remainder }) => remainder !== 0n) ? scaled : undefined;
  const replacements = new Map(scaled.map(({ text, quotient }) => [text, Number(quotient)]));
  const far = scaled.filter(({ quotient }) => !isNearZero(Number(quotient)));
  const [first, last] = [far[0], far.at(-1)];
  if (first === undefined || last === undefined || [...replacements.values()].every(isInt32))
    return { replacements, unsafeUses: [], rounded };
  const shift = standIns.reserveOffset(first.quotient, last.quotient, unit, periods);
  if (shift === undefined) {
    if (valueClass.facts.uses.has("distance")) return tooFarApart(far, [first, last], unit, standIns);
    // Ranks have no limit, and suffice for a spec that only compares the values.
    const inUnits = scaled.map((quantity) => ({ ...quantity, number: decimal(quantity.quotient) }));
    return { ...rankNumbers(inUnits, context), rounded };
  }
  for (const equal of groupItems(far, ({ quotient }) => quotient))
    for (const { atom, text, quotient } of equal) {
      replacements.set(text, Number(quotient - shift));
      if (equal.length === 1) standIns.remember(Number(quotient - shift), atom);
    }
  return { replacements, unsafeUses: ["other"], isSafeLiteral: isNearZero, shift, rounded };
};

/** A larger unit would make a placeholder fit only by rounding all other values to the same one. */
const tooFarApart = (
  far: readonly Scaled[],
  [first, last]: readonly [Scaled, Scaled],
  unit: Decimal,
  { maxSpan }: StandIns,
): Unmappable => {
  const span = last.quotient - first.quotient;
  const reason = `is ${span} units after ${first.text}, and at most ${maxSpan} fit`;
  const hasOutlier = neighborsOf(far).some(([{ quotient: low }, { quotient: high }]) =>
    low < 0n ? high > 0n || low < 2n * high : high > 2n * low && 2n * (high - low) > span,
  );
  const zeros = [3, 6, 9].find((count) => span / 10n ** BigInt(count) < maxSpan);
  if (hasOutlier || zeros === undefined)
    return {
      sample: last,
      reason,
      repair:
        'If one of the two is a placeholder, such as "never", replace it in the program or in fromLog: by a model value that the spec tests for, or by a value just outside the range of the others. Otherwise use a larger unit, or check shorter runs.',
    };
  const larger =
    unit.digits === 1n
      ? `1e${unit.exponent + zeros}`
      : formatDecimal({ ...unit, exponent: unit.exponent + zeros });
  return {
    sample: last,
    reason,
    repair: `Use a larger unit, as in "offset/${larger}", and write the distances in the spec in that unit. Or check shorter runs.`,
  };
};
