import { shiftBetween } from "./numericDates.ts";
import { DAY, placeNear } from "./parseTime.ts";
import { UNKNOWN_PERIODS, type NumericDate, type PrintedTime } from "./printedTime.ts";

/** A date whose order is clear has the same reading in every order. */
const dateOf = ({ kind, date }: PrintedTime): NumericDate | undefined =>
  kind === "noDate" ? date : { kind, shifts: [0, 0, 0] };

/** Returns the whole years or days by which a log must be moved, if it or another log does not show them. */
export const shiftToward = (time: PrintedTime, other: PrintedTime): number => {
  const { ms, kind } = time;
  const [from, to] = [dateOf(other), dateOf(time)];
  const isNumeric =
    (time.date ?? other.date) !== undefined && (from?.kind === "noYear") === (to?.kind === "noYear");
  const byDates = isNumeric && from && to ? shiftBetween(from, to, ms - other.ms) : undefined;
  const period =
    kind === other.kind
      ? UNKNOWN_PERIODS[kind]
      : (UNKNOWN_PERIODS[kind] ?? UNKNOWN_PERIODS[other.kind]) && DAY;
  return byDates ?? (period === undefined ? 0 : placeNear(ms, other.ms, period) - ms);
};
