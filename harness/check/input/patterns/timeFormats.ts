// Rewrites the times of logs in the form 2026-01-31 23:59:59.

import type { DateOrder } from "../../../../traces/logs/patterns/parsePattern.ts";
import { LineError } from "../../../../traces/logs/patterns/printedValues.ts";
import { MONTHS } from "../values/quantities.ts";

/** The year that is given to a date without one. */
export const LEAP_YEAR = 2000;

type Day = readonly [year: string | undefined, month: number, day: number];

const MAX_LENGTH = 100;

const PARTS =
  /^(?<date>.+?)[-_T :](?<clock>\d\d?:\d\d?:\d\d?|\d\d\.\d\d\.\d\d|\d{6})(?:[.,](?<fraction>\d+)|:(?<ms>\d{1,3}))?(?: ?(?<half>[ap])m)?(?<zone>\D.*?)??(?: (?<year>\d{4}))?$/i;

const pad = (part: number | string, length = 2): string => String(part).padStart(length, "0");

/** Returns undefined for an unknown form. Throws a `LineError` if the order of day and month is unknown. */
export const toStandardTime = (
  text: string,
  order: DateOrder | undefined,
): { readonly text: string; readonly hasYear: boolean } | undefined => {
  const parts = text.length > MAX_LENGTH ? undefined : PARTS.exec(text)?.groups;
  const { date = "", clock = "", fraction, ms = "", half, zone = "", year: lastYear } = parts ?? {};
  const [year = lastYear, month = 0, day = 0] = readDate(date, order) ?? [];
  const [hour = 0, ...rest] = (clock.match(/\d\d?/g) ?? []).map(Number);
  const fullYear = year?.length === 2 ? (year < "69" ? "20" : "19") + year : (year ?? LEAP_YEAR);
  const exists = new Date(Date.UTC(Number(fullYear), month - 1, day)).getUTCMonth() === month - 1;
  if (!exists || (half !== undefined && hour > 12)) return undefined;
  const hours = half === undefined ? hour : (hour % 12) + (half.toLowerCase() === "p" ? 12 : 0);
  const time = [hours, ...rest].map((part) => pad(part)).join(":");
  return {
    text: `${fullYear}-${pad(month)}-${pad(day)} ${time}.${fraction ?? pad(ms, 3)}${zone}`,
    hasYear: year !== undefined,
  };
};

/** The forms that show the order by themselves. A letter before the date is the level of glog. */
const CLEAR_DATES = [
  /^(?:[a-z]{3} )?(?<month>[a-z]{3}) +(?<day>\d\d?)(?:,? (?<year>\d{4}))?$/i,
  /^(?:[a-z]{3}, )?(?<day>\d\d?)[ /-](?<month>[a-z]{3})[ /-](?<year>\d{4})$/i,
  /^(?<year>(?:19|20)\d\d)[./-]?(?<month>[01]\d)[./-]?(?<day>\d\d)$/,
  /^[IWEF](?<year>\d{4})?(?<month>\d\d)(?<day>\d\d)$/,
];

const NUMBERS = /^(\d\d?)[./-](\d\d?)(?:[./-](\d\d|\d{4}))?$/;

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
