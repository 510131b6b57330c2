// A time without a zone may be local, and most local clocks jump by an hour twice a year.

import type { TimeRange } from "../../ordering/times.ts";
import { DAY, HOUR, LEAP_YEAR, YEAR } from "./parseTime.ts";
import type { Calendar } from "./printedTime.ts";

/** One zone for each local time at which clocks are changed. */
const ZONES = [
  ..."London Berlin Athens Chisinau".split(" ").map((city) => `Europe/${city}`),
  ..."New_York Havana Santiago Nuuk".split(" ").map((city) => `America/${city}`),
  ..."Australia/Sydney Pacific/Auckland Asia/Jerusalem Asia/Beirut Africa/Cairo Atlantic/Azores".split(" "),
];

/** A time without a year may be from any of these. Together they have every calendar that differs after February. */
const YEARS = [2022, 2023, 2024, 2025, 2026, 2027, 2028, 2029];

/** The local times from `start` up to an hour later are skipped, or else occur twice. */
interface ClockChange {
  readonly zone: string;
  readonly start: number;
  readonly isSkipped: boolean;
}

const formats = new Map<string, Intl.DateTimeFormat>();

const offsetAt = (timeZone: string, instant: number): number => {
  const format =
    formats.get(timeZone) ?? new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName: "longOffset" });
  formats.set(timeZone, format);
  const [, hours = 0] = /GMT([+-]\d+)/.exec(format.format(instant)) ?? [];
  return Number(hours) * HOUR;
};

/** Finds the change in each half of a year by bisection. */
const findChanges = (year: number): readonly ClockChange[] =>
  ZONES.flatMap((zone) =>
    [0, 6].flatMap((month) => {
      let [low, high] = [Date.UTC(year, month) / HOUR, Date.UTC(year, month + 6) / HOUR];
      const [before, after] = [offsetAt(zone, low * HOUR), offsetAt(zone, high * HOUR)];
      if (before === after) return [];
      while (high - low > 1) {
        const middle = Math.floor((low + high) / 2);
        if (offsetAt(zone, middle * HOUR) === before) low = middle;
        else high = middle;
      }
      return { zone, start: high * HOUR + Math.min(before, after), isSkipped: before < after };
    }),
  );

const changesByYear = new Map<number, readonly ClockChange[]>();

const changesIn = (year: number): readonly ClockChange[] => {
  if (!changesByYear.has(year)) changesByYear.set(year, findChanges(year));
  return changesByYear.get(year) ?? [];
};

/** Clocks are changed only in these months, counted from 0, so other runs need no table of zones. */
const MONTHS_WITH_CHANGES: ReadonlySet<number> = new Set([2, 3, 8, 9, 10]);

/** Returns the changes that may lie between the printed times of a run. */
export const clockChangesIn = (
  { earliest, latest }: TimeRange,
  { kind, date }: Calendar,
): readonly ClockChange[] => {
  if (date !== undefined)
    return date.shifts.flatMap((shift, order) =>
      clockChangesIn({ earliest: earliest + shift, latest: latest + shift }, date).map((change) => ({
        ...change,
        zone: `${change.zone} ${order}`,
        start: change.start - shift,
      })),
    );
  if (kind === "zoned" || kind === "noDate" || !(latest - earliest < 10 * YEAR)) return [];
  // The times without a year are in a calendar of leap years.
  const shift = kind === "noYear" ? YEAR * Math.floor((earliest - Date.UTC(LEAP_YEAR, 0)) / YEAR) : 0;
  const [first, last] = [new Date(earliest - shift), new Date(latest - shift)];
  if (
    latest - earliest < 28 * DAY &&
    ![first, last].some((date) => MONTHS_WITH_CHANGES.has(date.getUTCMonth()))
  )
    return [];
  const length = last.getUTCFullYear() - first.getUTCFullYear() + 1;
  const changes =
    kind === "local"
      ? Array.from({ length }, (_, index) => changesIn(first.getUTCFullYear() + index)).flat()
      : YEARS.flatMap((year) =>
          changesIn(year).map(({ zone, start, isSkipped }) => ({
            zone: `${zone} ${year}`,
            start: new Date(start).setUTCFullYear(LEAP_YEAR) + shift,
            isSkipped,
          })),
        );
  return changes.filter(({ start, isSkipped }) =>
    isSkipped ? earliest < start && start + HOUR <= latest : earliest < start + HOUR && start <= latest,
  );
};

/** Returns the range of a local time on a clock that is not changed. */
export const withoutChanges = (range: TimeRange, changes: readonly ClockChange[]): TimeRange => {
  const shiftOf = (time: number, repeatedFrom: number): number =>
    changes.reduce(
      (sum, { start, isSkipped }) =>
        isSkipped ? sum - (time >= start + HOUR ? HOUR : 0) : sum + (time >= start + repeatedFrom ? HOUR : 0),
      0,
    );
  return {
    earliest: range.earliest + shiftOf(range.earliest, HOUR),
    latest: range.latest + shiftOf(range.latest, 0),
  };
};

/** Returns the range of a time that was converted from its zone, which leaves only a repeated hour open. */
export const inEitherOccurrence = (range: TimeRange, changes: readonly ClockChange[]): TimeRange =>
  changes.some(({ start, isSkipped }) => !isSkipped && start <= range.latest && range.earliest < start + HOUR)
    ? { earliest: range.earliest - HOUR, latest: range.latest + HOUR }
    : range;

/**
 * Returns a range that includes the result of `withoutChanges`, on whichever side of each change the time lies. The side
 * is unknown for a time that the config file does not read, because it is placed relative to another line.
 */
export const onEitherSide = ({ earliest, latest }: TimeRange, changes: readonly ClockChange[]): TimeRange => {
  const skipped = changes.filter(({ isSkipped }) => isSkipped).length;
  return { earliest: earliest - skipped * HOUR, latest: latest + (changes.length - skipped) * HOUR };
};
