// Finds the times in a line, for `{@time}` and for the printed time of every record. It also finds times that cannot be
// read, so that they are refused instead of cut.

import { matchesAt } from "../patterns/printedValues.ts";

const MONTH = "(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)";
const DATE = [
  String.raw`\d{4}[./-]\d\d[./-]\d\d`,
  String.raw`(?:[A-Z][a-z]{2}, )?\d\d?[ /-][A-Z][a-z]{2}[ /-]\d{4}`,
  String.raw`[A-Z][a-z]{2} {1,2}\d\d?(?:,? \d{4})?`,
  String.raw`\d\d?[./-]\d\d?[./-]\d{2,4}(?:,(?= ))?|\d\d[./-]\d\d`,
  String.raw`[IWEF](?:\d\d){2,4}|(?:19|20)\d{6}`,
].join("|");
export const ZONE_NAME = "[ECMP][SD]T|[CEW]ES?T|[BHIJK]ST|A[CEKW][SD]T|NZ[SD]T|[CEW]AT|MSK|SAST|SGT|HKT|BRT";
/** A number that is the offset of no zone is a field, such as a process id. */
const OFFSET = String.raw`(?!-[1-9]\d*-)[+-](?:\d\d?:\d\d|(?:0?\d|1[0-4])(?:00|30|45)?)\b`;
const ZONE = String.raw`(?:Z| ?UTC| ?GMT)?(?: ?${OFFSET})?(?: (?:UTC|${ZONE_NAME})\b|\[[\w/]+\])?`;
/** Java puts a narrow no-break space before `PM`. */
const HALF_OF_DAY = String.raw`(?:[ \u00a0\u202f]?(?:[AP]M|[ap]m)\b)?`;
const CLOCK = String.raw`\d\d?:\d\d:\d\d(?:[.,]\d+|:\d{3}\b)?${HALF_OF_DAY}`;
/** An hour of one digit may be padded with a space. */
const BEFORE_CLOCK = String.raw`(?:[T :]| {2}(?=\d:))`;

export const TIMESTAMP: RegExp = new RegExp(
  String.raw`(?<!\d)(?:(?:(?:(?:${DATE})${BEFORE_CLOCK}|\d\d[A-Z]{3}\d{4}_)?${CLOCK}|(?:${DATE})T\d\d:\d\d)${ZONE}` +
    String.raw`|(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun) ${MONTH} {1,2}\d\d?${BEFORE_CLOCK}${CLOCK}${ZONE}(?: (?:19|20)\d\d\b)?)`,
  "y",
);

/** Matches all that may belong to a time after its seconds and their fraction. */
export const END_OF_TIME: RegExp = new RegExp(
  String.raw`(?::\d{3}\b)?${HALF_OF_DAY}${ZONE}(?: (?:19|20)\d\d\b)?`,
  "y",
);

/** An id or the name of a file may have these forms too. */
const COMPACT_TIME = new RegExp(
  String.raw`(?<!\d)(?:\d{4}-?\d\d-?\d\d[-_T ]\d\d?[:.]\d\d?[:.]\d\d?(?:[.,:]\d+)?|(?:\d\d)?\d{6}[ T]\d{6}(?:[.,]\d+)?)(?!\d)${ZONE}`,
  "y",
);

/** Seconds, milliseconds, microseconds or nanoseconds from 1970 to a time between 2001 and 2033. */
export const SINCE_1970: RegExp = /(?<![\w.])1\d{9}(?:\d{3}){0,3}(?:\.\d+)?(?!\w|\.\d)/;
const NUMBER = /(?<!\d)1\d{9}(?:\d{3}){0,3}(?:\.\d+)?(?!\w)/y;

const TIME_WITH_YEAR = /(?:\d{4}[/-]\d\d[/-]\d\d|[A-Z][a-z]{2}[ /-]\d{4}|\d[A-Z]{3}\d{4})[T :_] ?\d\d?:\d\d/;
const SYSLOG_TIME = new RegExp(String.raw`${MONTH} {1,2}\d\d? \d\d:\d\d`);
const ANY_COMPACT_TIME = new RegExp(COMPACT_TIME.source);

const weakFormOf = (text: string): RegExp | null => {
  if (TIME_WITH_YEAR.test(text)) return null;
  if (ANY_COMPACT_TIME.test(text)) return COMPACT_TIME;
  return SYSLOG_TIME.test(text) ? null : NUMBER;
};

/** Finds the times of one line. A form that may be something else counts only if the line has no clearer one. */
export class TimeScanner {
  readonly #text: string;
  #weakForm: RegExp | null | undefined;

  constructor(text: string) {
    this.#text = text;
  }

  /** Returns the end of the time at `start`, or else `start`. */
  endOfTime(start: number): number {
    const text = this.#text;
    if (matchesAt(TIMESTAMP, text, start)) return TIMESTAMP.lastIndex;
    if (this.#weakForm === undefined) this.#weakForm = weakFormOf(text);
    return this.#weakForm !== null && matchesAt(this.#weakForm, text, start)
      ? this.#weakForm.lastIndex
      : start;
  }
}

const ANY_TIME = new RegExp(`${TIMESTAMP.source}|${COMPACT_TIME.source}|${SINCE_1970.source}`, "g");

/** Every time has one of these, and they are found much faster. */
const PART_OF_TIME = /\d(?::\d|\.\d\d?\.\d|\d{5})/;

/** Bounds the work for one line. */
const MAX_SEARCHED_LENGTH = 1000;

export interface TimeSpan {
  readonly start: number;
  readonly end: number;
}

/** Returns the first time in a line that is accepted. */
export const findTime = (
  line: string,
  accepts: (span: TimeSpan) => boolean = () => true,
): TimeSpan | undefined => {
  const text = line.slice(0, MAX_SEARCHED_LENGTH);
  if (!PART_OF_TIME.test(text)) return undefined;
  const scanner = new TimeScanner(text);
  for (const { 0: time, index: start } of text.matchAll(ANY_TIME)) {
    // A long number, and one under a key, count even if the line has another date.
    const isNumber = /^\d{13}/.test(time) || (/^\d{10}/.test(time) && /[=:"]/.test(text.charAt(start - 1)));
    const end = isNumber ? start + time.length : scanner.endOfTime(start);
    if (end > start && accepts({ start, end })) return { start, end };
  }
  return undefined;
};
