import { formatDecimal, type Decimal, decimal } from "../../../../traces/format/decimal.ts";
import { MAX_INTEGER } from "../../../../traces/format/itf.ts";
import type { Atom } from "./loggedAtoms.ts";

/**
 * TLC sees a mapped value as a stand-in of at least this magnitude. Smaller integers keep their values, so a stand-in
 * compares with them, and with literals such as 0, in the same way as its original.
 */
export const MIN_STAND_IN = 1_000_000_000;

/** Matches a number in a text that may be a stand-in. */
export const STAND_IN: RegExp = /(?<!\w|\d\.)-?[12]\d{9}(?!\w|\.\d)/g;

/** The stand-ins of a run. */
export interface StandIns {
  /** Returns a stand-in whose magnitude exceeds that of all earlier ones. */
  readonly nextRank: (original: Atom, sign: number) => number;
  /**
   * Reserves stand-ins for the multiples of `unit` from `min` to `max`, and returns the amount to subtract from
   * them. Returns undefined if they are more than `maxSpan` apart. If there is room, the amount is a multiple of the
   * `periods`.
   */
  readonly reserveOffset: (
    min: bigint,
    max: bigint,
    unit: Decimal,
    periods: readonly number[],
  ) => bigint | undefined;
  readonly maxSpan: number;
  readonly remember: (standIn: number, original: Atom) => void;
  /** Returns undefined for a number that is not a stand-in. */
  readonly originalOf: (standIn: number) => Atom | undefined;
}

/**
 * Creates stand-ins for at most `ranks` ranks and `offsets` offsets. Each has one original, so that it can be
 * recognized anywhere in a report. `taken` are the numbers that occur in the run with their own meaning.
 */
export const createStandIns = (ranks: number, offsets: number, taken: ReadonlySet<number>): StandIns => {
  const originals = new Map<number, Atom>();
  const ranges: { readonly middle: number; readonly shift: bigint; readonly unit: Decimal }[] = [];
  const firstOffset = MIN_STAND_IN + ranks + taken.size + 1;
  const width = Math.floor((MAX_INTEGER - firstOffset) / Math.max(1, offsets));
  // The rest of a range is room for the values that the spec computes.
  const maxSpan = Math.floor(MIN_STAND_IN / Math.max(1, offsets));
  let lastRank = MIN_STAND_IN;
  return {
    maxSpan,
    nextRank: (original, sign) => {
      do lastRank += 1;
      while (taken.has(sign * lastRank));
      originals.set(sign * lastRank, original);
      return sign * lastRank;
    },
    reserveOffset: (min, max, unit, periods) => {
      if (max - min > maxSpan) return undefined;
      const middle = (min < 0n ? -1 : 1) * Math.floor(firstOffset + (ranges.length + 0.5) * width);
      const centered = (min + max) / 2n - BigInt(middle);
      const room = (width - Number(max - min)) / 4;
      const period = periods.reduce((common, next) => {
        const multiple = leastCommonMultiple(common, next);
        return multiple < room ? multiple : common;
      }, 1);
      // The stand-ins move towards 0, so that they overflow no sooner.
      const step = BigInt(Math.sign(middle) * period);
      const shift = centered + ((step - (centered % step)) % step);
      ranges.push({ middle, shift, unit });
      return shift;
    },
    remember: (standIn, original) => void originals.set(standIn, original),
    originalOf: (standIn) => {
      const range = ranges.find(({ middle }) => Math.abs(standIn - middle) < width / 2);
      if (originals.has(standIn) || range === undefined || taken.has(standIn)) return originals.get(standIn);
      const { digits, exponent } = range.unit;
      return toAtom(decimal((BigInt(standIn) + range.shift) * digits, exponent));
    },
  };
};

export const greatestCommonDivisor = (left: number, right: number): number =>
  right > 0 ? greatestCommonDivisor(right, left % right) : left;

export const leastCommonMultiple = (left: number, right: number): number =>
  (left / greatestCommonDivisor(left, right)) * right;

export const toAtom = (number: Decimal): Atom => {
  const text = formatDecimal(number);
  if (String(Number(text)) === text && Math.abs(Number(text)) <= Number.MAX_SAFE_INTEGER) return Number(text);
  return number.exponent < 0 ? text : { "#bigint": text };
};
