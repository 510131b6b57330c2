// A bare `{@time}` is refused if its line can be read in two ways. Only a layout says where the time ends.

import { LineError } from "../patterns/printedValues.ts";
import type { DateOrder } from "./parseTime.ts";
import { ZONE_NAME } from "./timeScanner.ts";

/** Most abbreviations of zones end with T or Z, as a few words do that often follow a time. */
const OTHER_ZONE =
  "(?!GET|PUT|POST|SET|INIT|TEST|SENT|WAIT|EXIT|HOST|PORT|OUT|NOT|CRIT)[A-Z]{2,3}[TZ]|WIB|WITA";

const NAMED_ZONE = new RegExp(
  String.raw`^\s?[([]?(${ZONE_NAME}|${OTHER_ZONE}|(?:Africa|America|Asia|Atlantic|Australia|Europe|Pacific|US)/\w+|(?:[A-Z][a-z]+ ){1,3}Time)\b`,
);

const TRAILING_NAME = new RegExp(String.raw`(?<![+-]\d\d:?\d\d) (?:${ZONE_NAME})\b`);

const IS_NO_OFFSET = "may be a zone, which only an offset or timeZone can give";

const ENCLOSED_OFFSET = /^(\s?[([](?:UTC|GMT)?)([+-]\d\d?(?::?\d\d)?)\b/;

/** Matches an offset without its minutes. It is clear only as `+01` or `-05`, directly after the time. */
const SHORT_OFFSET = /(?<=[\dMm])(?: [+-]\d{1,3}|[+-]\d(?:\d\d)?|-1\d)$/;

/** Matches a number after a comma that another comma follows, or that has an unusual length for a fraction. */
const COLUMN = /(?<=:\d\d),(?:\d+(?=,)|(?!(?:\d{3})+\b)\d+)/;

/** Returns the length of a time without the end that may be something else. `next` is the character after it. */
export const clearLengthOf = (time: string, next: string): number => {
  const [column] = COLUMN.exec(time + next) ?? [];
  const unclear = column !== undefined && time.endsWith(column) ? column : SHORT_OFFSET.exec(time)?.[0];
  return time.length - (unclear?.length ?? 0);
};

/**
 * Throws a `LineError` that names the layouts to choose from. `rest` is the line after the time. A word that `pattern`
 * spells out is declared to be text.
 */
export const requireOneMeaning = (time: string, rest: string, pattern: string, order?: DateOrder): void => {
  const refuse = (reason: string, ...texts: readonly (readonly [time: string, suffix?: string])[]): never => {
    const choices = texts.map(([text, suffix = ""]) => `{@time:${layoutOf(text, order)}${suffix}}`);
    throw new LineError(`${reason}; write ${choices.join(" or ")}`);
  };
  if (time.endsWith("Z") || /^[\d.]+$/.test(time)) return;
  const clear = time.slice(0, clearLengthOf(time, rest.charAt(0)));
  const unclear = time.slice(clear.length).trim();
  if (unclear.startsWith(",")) refuse(`${unclear.slice(1)} may be a fraction or a column`, [time], [clear]);
  if (unclear !== "") refuse(`${unclear} may be a zone or a number`, [time], [clear]);
  const [half] = /^\s?[AaPp]\.[Mm]\./.exec(rest) ?? [];
  if (half !== undefined) refuse(`${half.trim()} may belong to it`, [time + half], [time]);
  const [name] = TRAILING_NAME.exec(time) ?? [];
  if (name !== undefined) refuse(`${name.trim()} ${IS_NO_OFFSET}`, [time]);
  if (/(?:UTC|GMT|[+-]\d\d:?\d\d)$/.test(time)) return;
  const [, opening, enclosed] = ENCLOSED_OFFSET.exec(rest) ?? /^()(-1[0-2](?:00)?)-/.exec(rest) ?? [];
  if (enclosed !== undefined && !pattern.includes(enclosed))
    refuse(`${enclosed} may be its zone`, [time, opening ? `'${opening}'XXX` : "XXX"], [time]);
  const [, zone] = NAMED_ZONE.exec(rest) ?? [];
  if (zone !== undefined && !pattern.includes(zone)) refuse(`${zone} ${IS_NO_OFFSET}`, [time]);
};

/** Splits a time into its date, hour, separator, seconds, point, fraction, half of the day and the rest. */
const PARTS = [String.raw`(.*?)(?<!\d)(\d\d?)(:)`, String.raw`([\d-]{6,10}[-_T ])(\d\d?)(\.?)`].map(
  (start) => new RegExp(String.raw`^${start}\d\d?(\3\d\d?)?(?:([.,:])(\d+))?(\s?[AaPp]\.?[Mm]\.?)?(.*)$`),
);

/** Returns the layout of a text that a bare `{@time}` has matched. */
const layoutOf = (time: string, order?: DateOrder): string => {
  const [, date = "", hour = "", colon, seconds, point = "", fraction = "", half, rest = ""] =
    PARTS[0]?.exec(time) ?? PARTS[1]?.exec(time) ?? [];
  const hours = half === undefined ? (hour.length === 1 ? "H" : "HH") : "h";
  const clock = `${hours}${colon}mm${seconds === undefined ? "" : `${colon}ss`}${point}${"S".repeat(fraction.length)}`;
  const end = rest.replace(/Z|[+-][\d:]+|\d{4}|[A-Z]+/g, (text) =>
    /^[Z+-]/.test(text) ? "XXX" : /\d/.test(text) ? "yyyy" : `'${text}'`,
  );
  return dateLayoutOf(date, order) + clock + (half?.replace(/\S+/, "a") ?? "") + end;
};

const NUMBERS = { dmy: ["dd", "MM", "yy"], mdy: ["MM", "dd", "yy"], ymd: ["yy", "MM", "dd"] } as const;

const dateLayoutOf = (date: string, order: DateOrder | undefined): string => {
  const isDayFirst = /^\D*\d{4}/.test(date) ? false : Number.parseInt(date, 10) > 12;
  const hasName = /[a-z]{3}/i.test(date);
  const numbers: string[] = hasName ? ["d"] : [...NUMBERS[order ?? (isDayFirst ? "dmy" : "mdy")]];
  const hasLevel = /^[IWEF]\d/.test(date);
  return date.replaceAll(/\d+|[a-z]+| +/gi, (text) => {
    if (/^ /.test(text)) return " ";
    if (/^[a-z]{3}$/i.test(text)) return /Mon|Tue|Wed|Thu|Fri|Sat|Sun/.test(text) ? "EEE" : "MMM";
    if (/^\D/.test(text)) return hasLevel ? "['I']['W']['E']['F']" : `'${text}'`;
    if (text.length === 8) return "yyyyMMdd";
    if (text.length === 6) return NUMBERS[order ?? "ymd"].join("");
    if (text.length === 4) return hasLevel ? "MMdd" : "yyyy";
    return (numbers.shift() ?? "").slice(0, text.length);
  });
};
