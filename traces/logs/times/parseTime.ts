// Reads the text of a time.

import { decimal, formatDecimal, parseDecimal, type Decimal } from "../../format/decimal.ts";
import { LineError } from "../patterns/printedValues.ts";

export type DateOrder = "ymd" | "dmy" | "mdy";

/** The year that is given to a date without one. */
export const LEAP_YEAR = 2000;

export const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000];

/** All zones differ by multiples of this. */
export const ZONE_STEP: number = HOUR / 4;

/** The length of every year in the calendar of the times that have none. */
export const YEAR: number = 366 * DAY;

const MONTHS = "jan feb mar apr may jun jul aug sep oct nov dec".split(" ");

/** The dates of web servers' logs, HTTP and email, such as `31/Jan/2026` and `Sat, 31 Jan 2026`. */
const NAMED_DATE = /^(?:[a-z]{3}, )?(\d\d?)[ /-]([a-z]{3})[ /-](\d{4})/i;
const TIME =
  /^(\d{4}[/-]\d\d[/-]\d\d)(?:[T :](\d\d:\d\d)(?:(:\d\d)(?:[.,](\d{1,18}))?)? ?(?:(Z|UTC|GMT)|([+-]\d\d):?(\d\d)?(?: [A-Z]{3,5})?)?)?$/i;

/** Parses a time whose form leaves no doubt, as milliseconds since 1970. */
export const parseTime = (
  text: string,
): { readonly number: Decimal; readonly resolution: number; readonly hasZone: boolean } | undefined => {
  const yearFirst = text.replace(
    NAMED_DATE,
    (_, day: string, month: string, year: string) =>
      `${year}-${pad(MONTHS.indexOf(month.toLowerCase()) + 1)}-${pad(day)}`,
  );
  const [, date, clock, seconds, fraction = "", utc, hours, minutes = "00"] = TIME.exec(yearFirst) ?? [];
  if (date === undefined) return undefined;
  const day = date.replaceAll("/", "-");
  const milliseconds = Date.parse(
    `${day}T${clock ?? "00:00"}${seconds ?? ":00"}${hours === undefined ? "Z" : `${hours}:${minutes}`}`,
  );
  // `Date` takes 30 February for a day in March.
  if (Number.isNaN(milliseconds) || new Date(day).getUTCDate() !== Number(day.slice(-2))) return undefined;
  return {
    number: decimal(BigInt(milliseconds) * 10n ** 15n + BigInt(fraction.padEnd(18, "0")), -15),
    resolution: clock === undefined ? DAY : seconds === undefined ? MINUTE : 10 ** (3 - fraction.length),
    hasZone: (utc ?? hours) !== undefined,
  };
};

export interface LoggedTime {
  /** The digits of the milliseconds since 1970. A time without a zone counts as UTC. */
  readonly time: string;
  /** The milliseconds of its last digit. */
  readonly resolution: number;
  readonly hasYear: boolean;
  readonly hasZone: boolean;
}

/** Reads a number of units of `10 ** exponent` milliseconds. Throws a `LineError`. */
export const parseSince1970 = (text: string, exponent: number): LoggedTime => {
  const number = parseDecimal(text);
  if (number === undefined) throw new LineError("that is not a number");
  const [, fraction = "", power = "0"] = /^-?\d+(?:\.(\d+))?(?:e(.+))?$/i.exec(text) ?? [];
  return {
    time: formatDecimal(decimal(number.digits, number.exponent + exponent)),
    // A logger that writes 1.8e9 has measured at least the whole units.
    resolution: 10 ** (exponent + Math.min(0, Number(power) - fraction.length)),
    hasYear: true,
    hasZone: true,
  };
};

/** Parses a time that the scanner has found. Throws a `LineError`. */
export const parseLoggedTime = (text: string, order: DateOrder | undefined): LoggedTime => {
  // The number of digits shows the unit.
  const [, smaller] = /^1\d{9}((?:\d{3}){0,3})(?:\.\d+)?$/.exec(text) ?? [];
  if (smaller !== undefined) return parseSince1970(text, 3 - smaller.length);
  const direct = parseTime(text);
  const standard = direct ? undefined : toStandardTime(text, order);
  const parsed = direct ?? (standard && parseTime(standard.text));
  if (parsed === undefined)
    throw new LineError(
      /^\d\d?:\d\d[\d:.,]*$/.test(text)
        ? "a time needs a date; log one, or add it in fromLog"
        : "a time needs a form such as 2026-01-31 23:59:59 +0100, on a day that exists; otherwise declare its layout, as in {@time:dd.MM.yyyy HH:mm:ss} or {@time:seconds}",
    );
  const { number, resolution, hasZone } = parsed;
  return { time: formatDecimal(number), resolution, hasYear: standard?.hasYear ?? true, hasZone };
};

/** Like `parseLoggedTime`, but returns undefined for a time that cannot be read. */
export const tryParseLoggedTime = (text: string, order?: DateOrder): LoggedTime | undefined => {
  try {
    return parseLoggedTime(text, order);
  } catch (error) {
    if (error instanceof LineError) return undefined;
    throw error;
  }
};

/** Moves a time by whole periods, so that it is as near as possible to another. */
export const placeNear = (time: number, other: number, period: number): number =>
  time + period * Math.round((other - time) / period);

type Day = readonly [year: string | undefined, month: number, day: number];

const MAX_LENGTH = 100;

const PARTS =
  /^(?<date>.+?)[-_T :] ?(?<clock>\d\d?:\d\d?:\d\d?|\d\d\.\d\d\.\d\d|\d{6})(?:[.,](?<fraction>\d+)|:(?<ms>\d{1,3}))?(?:\s?(?<half>[ap])m)?(?<zone>\D.*?)??(?: (?<year>\d{4}))?$/i;

const pad = (part: number | string, length = 2): string => String(part).padStart(length, "0");

/**
 * Rewrites a time in the form 2026-01-31 23:59:59. Returns undefined for an unknown form, and throws a `LineError` if
 * the order of day and month is unknown.
 */
const toStandardTime = (
  text: string,
  order: DateOrder | undefined,
): { readonly text: string; readonly hasYear: boolean } | undefined => {
  const parts = text.length > MAX_LENGTH ? undefined : PARTS.exec(text)?.groups;
  const { date = "", clock = "", fraction, ms, half, zone = "", year: lastYear } = parts ?? {};
  const [year = lastYear, month = 0, day = 0] = readDate(date, order) ?? [];
  const [hour = 0, ...rest] = (clock.match(/\d\d?/g) ?? []).map(Number);
  const fullYear = year?.length === 2 ? (year < "69" ? "20" : "19") + year : (year ?? LEAP_YEAR);
  const exists = new Date(Date.UTC(Number(fullYear), month - 1, day)).getUTCMonth() === month - 1;
  if (!exists || (half !== undefined && hour > 12)) return undefined;
  const hours = half === undefined ? hour : (hour % 12) + (half.toLowerCase() === "p" ? 12 : 0);
  const time = [hours, ...rest].map((part) => pad(part)).join(":");
  const digits = fraction ?? (ms && pad(ms, 3));
  return {
    text: `${fullYear}-${pad(month)}-${pad(day)} ${time}${digits ? `.${digits}` : ""}${zone}`,
    hasYear: year !== undefined,
  };
};

/** The forms that show the order by themselves. A letter before the date is the level of glog. */
const CLEAR_DATES = [
  /^(?:[a-z]{3} )?(?<month>[a-z]{3}) +(?<day>\d\d?)(?:,? (?<year>\d{4}))?$/i,
  /^(?:[a-z]{3}, )?(?<day>\d\d?)[ /-]?(?<month>[a-z]{3})[ /-]?(?<year>\d{4})$/i,
  /^(?<year>(?:19|20)\d\d)[./-]?(?<month>[01]\d)[./-]?(?<day>\d\d)$/,
  /^[IWEF](?<year>\d{4}|\d\d)?(?<month>\d\d)(?<day>\d\d)$/,
];

const NUMBERS = /^(\d\d?)[./-](\d\d?)(?:[./-](\d\d|\d{4}),?)?$/;

const readDate = (date: string, order: DateOrder | undefined): Day | undefined => {
  for (const form of CLEAR_DATES) {
    const { year, month, day } = form.exec(date)?.groups ?? {};
    if (month !== undefined)
      return [year, Number(month) || MONTHS.indexOf(month.toLowerCase()) + 1, Number(day)];
  }
  const [, first, second, third] = NUMBERS.exec(date) ?? /^(\d\d)(\d\d)(\d\d)$/.exec(date) ?? [];
  if (first === undefined) return undefined;
  const [left, right] = [Number(first), Number(second)];
  if (order === "ymd" && third !== undefined) return [pad(first), right, Number(third)];
  if (order === undefined && (third?.length === 2 || (left !== right && Math.max(left, right) <= 12)))
    throw new LineError(
      "the order of day and month is unknown; write {@time:ymd}, {@time:dmy} or {@time:mdy}",
    );
  return (order === undefined ? left > 12 : order === "dmy") ? [third, right, left] : [third, left, right];
};
