import {
  decimal,
  divideDecimals,
  formatDecimal,
  parseDecimal,
  type Decimal,
} from "../../../../traces/format/decimal.ts";
import { groupItems } from "../../../common/collections.ts";
import type { Integer } from "../../../spec/values/value.ts";
import { isIntegerText, literalOf, toAtom, type Atom, type Sample } from "./loggedAtoms.ts";
import { readQuantities, type Quantity, type Unmappable } from "./quantities.ts";
import { isSmall, numbersOf, typesOf, type Use, type ValueClass } from "./valueClass.ts";

/** What the spec sees in place of the values of one class. */
export interface Conversion {
  /** The replacement for each value, by its text. A value without one stays as it is. */
  readonly replacements: ReadonlyMap<string, Atom>;
  /** Set if some replacements are invented numbers, which only preserve equality, or also order. */
  readonly invented?: {
    /** The uses whose results would depend on which numbers were invented. */
    readonly unsafeUses: readonly Use[];
    /** Returns whether a number in the spec compares with the replacements as it does with the logged values. */
    readonly isSafeLiteral: (literal: Integer) => boolean;
  };
  /** The values that their unit does not divide, in ascending order. */
  readonly rounded?: readonly Sample[];
}

/** Returns a source of consecutive numbers that exceed the magnitudes of some integers, and all earlier numbers. */
type Inventor = (integers: readonly Integer[]) => () => bigint;

/** The invented numbers of a run are distinct and long, so that each can be recognized in a report. */
export const createInventor = (): Inventor => {
  let last = 10n ** 20n;
  return (integers) => {
    for (const integer of integers) while (last <= integer || last <= -integer) last *= 10n;
    return () => (last += 1n);
  };
};

export interface ConversionContext {
  readonly valueClass: ValueClass;
  readonly invent: Inventor;
  /** Whether ids stay strings unless the spec requires numbers. */
  readonly prefersStrings: boolean;
}

/** Returns the unit of a rule such as "offset/1e6", or undefined if the rule does not scale. */
export const unitOf = (rule: string): Decimal | undefined => {
  const unit = parseDecimal(rule.slice("offset/".length));
  return unit?.digits === 1n && unit.exponent === 0 ? undefined : unit;
};

/** Converts the distinct values of a class, which are given in the order of the log. */
export const convert = (
  rule: string,
  samples: readonly Sample[],
  context: ConversionContext,
): Conversion | Unmappable => {
  if (rule === "id") return convertIds(samples, context);
  const unit = unitOf(rule);
  if (unit === undefined && samples.every(({ text }) => isIntegerText(text)))
    return { replacements: new Map(samples.map(({ text }) => [text, toAtom(text)])) };
  const sorted = readQuantities(samples, rule === "order");
  if ("reason" in sorted) return sorted;
  return rule === "order" && !sorted.every(isWhole)
    ? rank(sorted, context)
    : scale(sorted, unit ?? decimal(1n), context.valueClass);
};

/** TLC cannot compare a string with a number, so ids get the type of the values that they meet, such as 0 for "none". */
const typeOfIds = (
  samples: readonly Sample[],
  { valueClass, prefersStrings }: ConversionContext,
): "number" | "string" | undefined => {
  const { uses } = valueClass.facts;
  const isNumeric = uses.has("number") || uses.has("order") || uses.has("distance");
  if (uses.has("string")) return isNumeric ? undefined : "string";
  if (isNumeric) return "number";
  if (uses.has("other")) return undefined;
  const meetsNumber = typesOf(valueClass).includes("number");
  if (typesOf(valueClass).includes("string")) return meetsNumber ? undefined : "string";
  if (prefersStrings && !samples.every(({ text }) => isIntegerText(text))) return undefined;
  return meetsNumber || samples.some(({ atom }) => typeof atom !== "string") ? "number" : undefined;
};

const convertIds = (samples: readonly Sample[], context: ConversionContext): Conversion => {
  const type = typeOfIds(samples, context);
  if (type === "string") {
    const { literals } = context.valueClass.facts;
    const ids = samples.filter(({ atom }) => typeof atom === "string" || !literals.has(literalOf(atom)));
    return { replacements: new Map(ids.map(({ text }) => [text, text])) };
  }
  const ids = samples.filter(({ atom }) => typeof atom !== "string" || type === "number");
  const integers = ids.flatMap(({ text }) => (isIntegerText(text) ? BigInt(text) : []));
  const nextNumber = context.invent(integers);
  const numberOf = (text: string): Atom =>
    toAtom(isIntegerText(text) ? text : `${/^-[\d.]+$/.test(text) ? "-" : ""}${nextNumber()}`);
  return {
    replacements: new Map(ids.map(({ text }) => [text, numberOf(text)])),
    ...(integers.length < ids.length && {
      invented: { unsafeUses: ["other", "distance", "order"], isSafeLiteral: isSmall },
    }),
  };
};

const isWhole = ({ number }: Quantity): boolean => number.exponent >= 0;
const isNegative = ({ number }: Quantity): boolean => number.digits < 0n;
const floorOf = ({ number }: Quantity): bigint => divideDecimals(number, decimal(1n)).quotient;

/** The integers around 0 keep their values, up to the nearest fraction on each side. The rest is numbered outward. */
const rank = (sorted: readonly Quantity[], { valueClass, invent }: ConversionContext): Conversion => {
  const fractions = sorted.filter((quantity) => !isWhole(quantity));
  const [low, high] = [fractions.findLast(isNegative), fractions.find((quantity) => !isNegative(quantity))];
  const isKept = (integer: Integer): boolean =>
    (low === undefined || floorOf(low) < integer) && (high === undefined || integer <= floorOf(high));
  const nextNumber = invent([...sorted.map(floorOf), ...numbersOf(valueClass)].filter(isKept));
  const outward = [...sorted.filter(isNegative).reverse(), ...sorted.filter((other) => !isNegative(other))];
  const entries = groupItems(outward, ({ number }) => formatDecimal(number)).flatMap((equal) => {
    const [first] = equal;
    const sign = isNegative(first) ? -1n : 1n;
    const number = isWhole(first) && isKept(floorOf(first)) ? floorOf(first) : sign * nextNumber();
    return equal.map(({ text }) => [text, toAtom(String(number))] as const);
  });
  // A length or the size of a set is small, so it only compares wrongly with a small fraction.
  const hasSmallFraction = fractions.map(floorOf).some(isSmall);
  return {
    replacements: new Map(entries),
    invented: {
      unsafeUses: ["other", "distance", ...(hasSmallFraction ? ["computed" as const] : [])],
      isSafeLiteral: isKept,
    },
  };
};

/** The extremes of the usual integer types, which programs log for "never". */
const EXTREMES = [31n, 32n, 53n, 63n, 64n].flatMap((bits) => [-(2n ** bits), 2n ** bits - 1n]);

/** Divides by the unit. A placeholder that the spec has too, such as -1 for "never", is not an amount in any unit. */
const scale = (sorted: readonly Quantity[], unit: Decimal, valueClass: ValueClass): Conversion => {
  const literals = new Set(numbersOf(valueClass).map(BigInt));
  const placeholders = [...EXTREMES, ...(sorted.filter(isNegative).length === 1 ? [-1n] : [])].filter(
    (placeholder) => literals.has(placeholder),
  );
  const scaled = sorted.map((quantity) => {
    const isPlaceholder = isWhole(quantity) && placeholders.includes(floorOf(quantity));
    return { ...quantity, ...divideDecimals(quantity.number, isPlaceholder ? decimal(1n) : unit) };
  });
  return {
    replacements: new Map(scaled.map(({ text, quotient }) => [text, toAtom(String(quotient))])),
    rounded: scaled.filter(({ isExact }) => !isExact),
  };
};
