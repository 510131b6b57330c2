import { matchesAt } from "../patterns/printedValues.ts";
import { findLoggerTime } from "./loggerTime.ts";
import { DateCounter } from "./numericDates.ts";
import { placeNear, tryParseLoggedTime } from "./parseTime.ts";
import { UNKNOWN_PERIODS, type PrintedTime } from "./printedTime.ts";
import { END_OF_TIME, SINCE_1970, type TimeSpan } from "./timeScanner.ts";

/** The seconds of a time, and the text around them. It does not match if a colon precedes the milliseconds. */
const SECONDS = /^(?!.*(?<!\d)\d\d?:\d\d?:\d\d?:\d)(.*?\d:\d\d:)(\d\d)(?:[.,](\d+))?(?!:\d)(.*)$/;

/** A text up to the seconds of its time, and after them. The next line usually has the same. */
interface Minute extends PrintedTime {
  readonly head: string;
  readonly tail: string;
  readonly start: number;
}

const withSeconds = (
  minute: PrintedTime,
  seconds: number,
  fraction: number,
  resolution: number,
): PrintedTime => {
  const { kind, date } = minute;
  const ms = minute.ms + 1000 * seconds + resolution * fraction;
  return date === undefined ? { ms, resolution, kind } : { ms, resolution, kind, date };
};

/** Reads the time of each line that one logger has written, in their order. */
export class LineClock {
  /** Where the latest time was found. */
  span: TimeSpan = { start: 0, end: 0 };
  #minute: Minute | undefined;
  /** The latest time of each kind, because two loggers may take turns. */
  readonly #previous: Partial<Record<PrintedTime["kind"], number>> = {};
  readonly #dates = new DateCounter();

  read(text: string): PrintedTime | undefined {
    const known = this.#readInMinute(text);
    const span = known ? undefined : findLoggerTime(text);
    if (span === undefined) return known;
    const { start, end } = span;
    const timeText = text.slice(start, end);
    const [, head, seconds, fraction = "", zone = ""] = SECONDS.exec(timeText) ?? [];
    const time = readNumber(timeText) ?? this.#place(head === undefined ? timeText : `${head}00${zone}`);
    this.span = span;
    if (time === undefined || head === undefined) return time;
    const around = { head: text.slice(0, start) + head, tail: zone };
    this.#minute = { ...time, ...around, start };
    return withSeconds(time, Number(seconds), Number(fraction), 1000 / 10 ** fraction.length);
  }

  /** Reads a time that differs from the previous one only in its seconds, which is many times as fast. */
  #readInMinute(text: string): PrintedTime | undefined {
    const minute = this.#minute;
    if (minute === undefined || !text.startsWith(minute.head)) return undefined;
    let index = minute.head.length;
    const seconds = 10 * digitAt(text, index) + digitAt(text, index + 1);
    let fraction = 0;
    let scale = 1;
    index += 2;
    if ((text[index] === "." || text[index] === ",") && digitAt(text, index + 1) >= 0)
      for (index += 1; digitAt(text, index) >= 0; index += 1, scale *= 10)
        fraction = 10 * fraction + digitAt(text, index);
    const end = index + minute.tail.length;
    const hasTail =
      text.startsWith(minute.tail, index) &&
      matchesAt(END_OF_TIME, text, index) &&
      END_OF_TIME.lastIndex === end;
    if (!(seconds < 60) || !hasTail) return undefined;
    this.span = { start: minute.start, end };
    return withSeconds(minute, seconds, fraction, 1000 / scale);
  }

  /** Parses a time. One that lacks its year or its date is placed as near as possible to the previous one. */
  #place(text: string): PrintedTime | undefined {
    const [, date, clock] = UNREAD_DATE.exec(text) ?? [];
    const parsed = tryParseLoggedTime(
      (clock === undefined ? text : `1970-01-01 ${clock}`).replace(ZONE_NAME, ""),
    );
    const day = date === undefined ? 0 : parsed && this.#dates.read(date, parsed.hasZone);
    if (parsed === undefined || day === undefined) return undefined;
    const kind =
      clock !== undefined ? "noDate" : !parsed.hasYear ? "noYear" : parsed.hasZone ? "zoned" : "local";
    const period = date === undefined ? UNKNOWN_PERIODS[kind] : undefined;
    let ms = day + Number(parsed.time);
    if (period !== undefined) ms = placeNear(ms, this.#previous[kind] ?? ms, period);
    this.#previous[kind] = ms;
    const time = { ms, resolution: ms % 1000 === 0 ? 1000 : 1, kind } as const;
    return date === undefined || this.#dates.date === undefined ? time : { ...time, date: this.#dates.date };
  }
}

const UNREAD_DATE =
  /^(?:(\d\d?[./-]\d\d?(?:[./-]\d{2,4})?|\d{6}),?[T :] ?)?(\d\d?:\d\d:\d\d.*|(?<=^\d{6} )\d{6}.*)$/;

/** The abbreviations of zones are ambiguous, so such a time counts as local. */
const ZONE_NAME = /(?<=\d|M) (?!UTC|GMT)[A-Z]{3,4}\b|\[[\w/]+\]/;

/** Returns NaN unless the character is a digit. */
const digitAt = (text: string, index: number): number => {
  const digit = text.charCodeAt(index) - 0x30;
  return digit >= 0 && digit <= 9 ? digit : NaN;
};

const IS_SINCE_1970 = new RegExp(`^${SINCE_1970.source}$`);

/** The number of digits shows the unit. */
export const readNumber = (text: string): PrintedTime | undefined =>
  IS_SINCE_1970.test(text)
    ? {
        ms: Number(`${text}e${13 - text.replace(/\..*/, "").length}`),
        resolution: text.length === 10 ? 1000 : 0,
        kind: "zoned",
      }
    : undefined;
