// The time that a logger has printed on a record, whether or not the config file reads it.

import { isObject } from "../../format/jsonValue.ts";
import { withoutHeader } from "../patterns/lineHeader.ts";
import { LineError, matchesAt } from "../patterns/printedValues.ts";
import { DAY, parseLoggedTime, placeNear, YEAR } from "./parseTime.ts";
import { END_OF_TIME, findTime, SINCE_1970, TimeScanner, type TimeSpan } from "./timeScanner.ts";

export interface PrintedTime {
  /** The milliseconds since 1970. A time without a zone counts as UTC. */
  readonly ms: number;
  /** The milliseconds of its last digit. It is 0 for a number, whose last digits need not have been measured. */
  readonly resolution: number;
  /** A time that lacks its year or its date is right only up to whole years or days. */
  readonly kind: "zoned" | "local" | "noYear" | "noDate";
}

export const UNKNOWN_PERIODS: Readonly<Partial<Record<PrintedTime["kind"], number>>> = {
  noYear: YEAR,
  noDate: DAY,
};

const TIME_KEY =
  /^(?:[@_]*(?:realtime_|event_?|log_?)?time(?:_?stamp)?(?:_?(?:unix_?)?(?:millis|nano|ms|us|ns))?|instant|@?ts?|at|asctime|date(?:_?time)?|created(?:_?at)?)$/i;

const MESSAGE_KEY = /^(?:log|msg|message)$/i;

/** Returns where a line has the time of its logger. A field such as `expires=...` has that of something else. */
export const findLoggerTime = (line: string): TimeSpan | undefined =>
  findTime(line, ({ start, end }) => {
    const before = line.slice(Math.max(0, start - 50), start);
    const key = /([\w@]+)(?:=|"\s*:\s*)"?$/.exec(before)?.[1];
    if (key !== undefined) return TIME_KEY.test(key);
    // A time of day, and a number, are common in messages too.
    const hasDate = !/^(?:\d\d?:|1\d{9})/.test(line.slice(start, end));
    return hasDate || /^(?:\W*|\S+: )$/.test(before) || withoutHeader(line).length <= line.length - end;
  });

const LEVEL = /^(?:TRACE|DEBUG|INFO|NOTICE|WARN|WARNING|ERROR|FATAL)$/i;

/**
 * Returns whether a second record begins within a line: a time of the same layout either touches the text before it, or
 * is followed by the same word as the logger's time. A message that mentions a time has neither.
 */
const hasSecondHeader = (line: string, { start, end }: TimeSpan, beginning: string): boolean => {
  const index = line.indexOf(beginning, end);
  if (index < 0) return false;
  const rest = line.slice(index);
  const restEnd = new TimeScanner(rest).endOfTime(0);
  const [first, second] = [line.slice(end), rest.slice(restEnd)].map((text) => /^(\W+)(\w*)/.exec(text));
  if (
    !first ||
    !second ||
    first[1] !== second[1] ||
    layoutOf(line.slice(start, end)) !== layoutOf(rest.slice(0, restEnd))
  )
    return false;
  const words = [first[2] ?? "", second[2] ?? ""];
  const isGlued = /[a-z\d]$/i.test(line.slice(end, index - start));
  const hasSamePrefix = line.startsWith(line.slice(0, start), index - start);
  return (isGlued && hasSamePrefix) || words[0] === words[1] || words.every((word) => LEVEL.test(word));
};

/** Returns what the times of one logger have in common. */
export const layoutOf = (time: string): string =>
  time
    .replace(/[.,]\d+/, "")
    .replaceAll(/\d+/g, "0")
    .replaceAll(/[a-z]+/gi, "a")
    .replaceAll(/\s+/g, " ");

/** The seconds of a time, and the text around them. */
const SECONDS = /^(.*?\d:\d\d:)(\d\d)(?:[.,](\d+))?(?!:\d)(.*)$/;

/** A text up to the seconds of its time, and after them. The next line usually has the same. */
interface Minute extends PrintedTime {
  readonly head: string;
  readonly tail: string;
  readonly start: number;
  /** The first characters of the time. */
  readonly beginning: string;
}

/** Reads the printed times of the records of one log, in their order. */
export class LogClock {
  /** Whether the latest record is a line of text with a second record in it. */
  isJoined = false;
  #minute: Minute | undefined;
  #key = "";
  /** What each key of an object may have. */
  readonly #keys = new Map<string, "time" | "message" | undefined>();
  #previous: PrintedTime | undefined;
  /** The text of the latest date that could not be read. */
  #date = "";

  read(record: unknown): PrintedTime | undefined {
    this.isJoined = false;
    if (typeof record === "string") return this.#readText(record);
    if (!isObject(record)) return undefined;
    let time = this.#readField(record[this.#key]);
    if (time !== undefined) return time;
    let message: unknown;
    for (const key in record) {
      const role = this.#roleOf(key);
      if (role === "message") message ??= record[key];
      if (role !== "time" || (time = this.#readField(record[key])) === undefined) continue;
      this.#key = key;
      return time;
    }
    return typeof message === "string" && /^\W*\d/.test(message) ? this.#readText(message) : undefined;
  }

  #roleOf(key: string): "time" | "message" | undefined {
    const known = this.#keys.get(key);
    if (known !== undefined || this.#keys.has(key)) return known;
    const role = TIME_KEY.test(key) ? "time" : MESSAGE_KEY.test(key) ? "message" : undefined;
    if (this.#keys.size < MAX_KEYS) this.#keys.set(key, role);
    return role;
  }

  #readField(value: unknown): PrintedTime | undefined {
    if (typeof value === "string") return this.#readText(value);
    if (typeof value === "number" && value >= 1e12 && value < 2e12)
      return { ms: value, resolution: 0, kind: "zoned" };
    if (typeof value === "number" || typeof value === "bigint") return readNumber(String(value));
    if (!isObject(value)) return undefined;
    // MongoDB and Log4j write an object.
    const { $date: date, epochSecond: seconds, nanoOfSecond: nanoseconds = 0 } = value;
    return this.#readField(typeof seconds === "number" ? 1000 * seconds + Number(nanoseconds) / 1e6 : date);
  }

  #readText(text: string): PrintedTime | undefined {
    const known = this.#readInMinute(text);
    const span = known ? undefined : findLoggerTime(text);
    if (span === undefined) return known;
    const { start, end } = span;
    const timeText = text.slice(start, end);
    const beginning = timeText.slice(0, /^\d\d?:/.test(timeText) ? 3 : 7);
    const [, head, seconds, fraction = "", zone = ""] = SECONDS.exec(timeText) ?? [];
    const time = readNumber(timeText) ?? this.#place(head === undefined ? timeText : `${head}00${zone}`);
    this.isJoined = hasSecondHeader(text, span, beginning);
    if (time === undefined || head === undefined) return time;
    const around = { head: text.slice(0, start) + head, tail: zone };
    this.#minute = { ...time, ...around, start, beginning };
    const resolution = 1000 / 10 ** fraction.length;
    return {
      ms: time.ms + 1000 * Number(seconds) + resolution * Number(fraction),
      resolution,
      kind: time.kind,
    };
  }

  /** Reads a time that differs from the previous one only in its seconds, which is many times as fast. */
  #readInMinute(text: string): PrintedTime | undefined {
    const minute = this.#minute;
    if (minute === undefined || !text.startsWith(minute.head)) return undefined;
    let index = minute.head.length;
    const seconds = 10 * digitAt(text, index) + digitAt(text, index + 1);
    let [fraction, scale] = [0, 1];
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
    this.isJoined =
      end < text.length && hasSecondHeader(text, { start: minute.start, end }, minute.beginning);
    const resolution = 1000 / scale;
    return { ms: minute.ms + 1000 * seconds + resolution * fraction, resolution, kind: minute.kind };
  }

  /** Parses a time. One that lacks its year or its date is placed as near as possible to the previous one. */
  #place(text: string): PrintedTime | undefined {
    // The order of day and month is unknown here, but another date is a later one.
    const [, date, clock] = UNREAD_DATE.exec(text) ?? [];
    const parsed = tryParse((clock === undefined ? text : `1970-01-01 ${clock}`).replace(ZONE_NAME, ""));
    if (parsed === undefined) return undefined;
    const kind =
      clock !== undefined ? "noDate" : !parsed.hasYear ? "noYear" : parsed.hasZone ? "zoned" : "local";
    const period = UNKNOWN_PERIODS[kind];
    let ms = Number(parsed.time);
    if (period !== undefined && this.#previous?.kind === kind) {
      const previous = this.#previous.ms;
      ms = placeNear(ms, previous, period);
      if (date)
        ms = placeNear(ms, DAY * (Math.floor(previous / DAY) + (date === this.#date ? 0.5 : 1.5)) - 1, DAY);
    }
    this.#date = date ?? "";
    return (this.#previous = { ms, resolution: ms % 1000 === 0 ? 1000 : 1, kind });
  }
}

/** Bounds the memory, if the keys of the records are ids. */
const MAX_KEYS = 1000;

const UNREAD_DATE =
  /^(?:(\d\d?[./-]\d\d?(?:[./-]\d{2,4})?|\d{6})[T :] ?)?(\d\d?:\d\d:\d\d.*|(?<=^\d{6} )\d{6}.*)$/;

/** The abbreviations of zones are ambiguous, so such a time counts as local. */
const ZONE_NAME = /(?<=\d|M) (?!UTC|GMT)[A-Z]{3,4}\b|\[[\w/]+\]/;

const tryParse = (text: string): ReturnType<typeof parseLoggedTime> | undefined => {
  try {
    return parseLoggedTime(text, undefined);
  } catch (error) {
    if (error instanceof LineError) return undefined;
    throw error;
  }
};

/** Returns NaN unless the character is a digit. */
const digitAt = (text: string, index: number): number => {
  const digit = text.charCodeAt(index) - 0x30;
  return digit >= 0 && digit <= 9 ? digit : NaN;
};

const IS_SINCE_1970 = new RegExp(`^${SINCE_1970.source}$`);

/** The number of digits shows the unit. */
const readNumber = (text: string): PrintedTime | undefined =>
  IS_SINCE_1970.test(text)
    ? {
        ms: Number(`${text}e${13 - text.replace(/\..*/, "").length}`),
        resolution: text.length === 10 ? 1000 : 0,
        kind: "zoned",
      }
    : undefined;
