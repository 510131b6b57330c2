// A date such as 03/04/2026 does not show the order of its numbers. The distance between two dates of one logger usually
// does not depend on that, because only one order makes them close.

import { DAY, placeNear, tryParseLoggedTime, YEAR, type DateOrder } from "./parseTime.ts";
import type { NumericDate } from "./printedTime.ts";

const ORDERS: readonly DateOrder[] = ["dmy", "mdy", "ymd"];

/** Returns the time at which the date begins in each order, or undefined if it exists in none. */
const readNumericDate = (text: string, hasZone: boolean): NumericDate | undefined => {
  const readings = ORDERS.map((order) => tryParseLoggedTime(`${text} 00:00:00`, order));
  const reading = readings.find((other) => other !== undefined);
  const kind = reading?.hasYear === false ? "noYear" : hasZone ? "zoned" : "local";
  const separator = /\D/.exec(text)?.[0];
  return reading && { kind, shifts: readings.map((other) => Number(other?.time)), separator };
};

/**
 * Returns what must be added to a time with the date `to`, so that it can be compared with times of the date `from`.
 * `distance` is its present distance from such a time. Of equally close readings, the later one counts.
 */
export const shiftBetween = (from: NumericDate, to: NumericDate, distance: number): number | undefined => {
  const lacksYear = from.kind === "noYear" || to.kind === "noYear";
  const startsIn = (order: number): readonly number[] =>
    from.separator === to.separator ? from.shifts.slice(order, order + 1) : from.shifts;
  const [shift] = to.shifts
    .flatMap((end, order) => startsIn(order).map((start) => end - start))
    .map((candidate) => (lacksYear ? placeNear(candidate, -distance, YEAR) : candidate))
    .filter((candidate) => !Number.isNaN(candidate))
    .toSorted((left, right) => Math.abs(left + distance) - Math.abs(right + distance) || right - left);
  return shift;
};

/** Follows the dates of one logger. The first is the day 0. */
export class DateCounter {
  /** The latest date, with the shifts from its day. */
  date: NumericDate | undefined;
  #text = "";
  #start = 0;

  /** Returns the milliseconds from the first date to this one, or undefined if it does not exist. */
  read(text: string, hasZone: boolean): number | undefined {
    if (text === this.#text) return this.#start;
    const date = readNumericDate(text, hasZone);
    if (date === undefined) return undefined;
    if (this.date !== undefined)
      this.#start = shiftBetween(this.date, date, -this.#start) ?? this.#start + DAY;
    this.#text = text;
    this.date = { ...date, shifts: date.shifts.map((shift) => shift - this.#start) };
    return this.#start;
  }
}
