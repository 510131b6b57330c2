// The LAYOUT of `{@time:LAYOUT}`. Luxon reads the date, the hour and the minute, but it cannot tell where a time ends
// within a line, and it drops the digits after the milliseconds. A regular expression therefore splits the text first.

import escapeStringRegexp from "escape-string-regexp";
import { LineError, matchesAt } from "../patterns/printedValues.ts";
import { loadLuxon } from "./loadLuxon.cjs";
import { LEAP_YEAR, MINUTE, parseSince1970, type LoggedTime } from "./parseTime.ts";

export interface TimeLayout {
  /** Returns the end of the time at `start`, or else `start`. */
  readonly endOfTime: (text: string, start: number) => number;
  /** Throws a `LineError`. */
  readonly parse: (text: string) => LoggedTime;
}

/** The power of ten that converts each unit since 1970 to milliseconds. */
export const TIME_UNITS: ReadonlyMap<string, number> = new Map(
  Object.entries({ seconds: 3, milliseconds: 0, microseconds: -3, nanoseconds: -6 }),
);

type Part =
  "year" | "month" | "day" | "weekday" | "hour" | "half" | "minute" | "second" | "fraction" | "offset";

/** A run of one letter in a layout, the text that it matches, and Luxon's name for it. */
type Field = readonly [letters: RegExp, part: Part, source: string, token?: string];

const FIELDS: readonly Field[] = [
  [/^(?:yy|uu)$/, "year", String.raw`\d\d`, "yy"],
  [/^[yu]{1,4}$/, "year", String.raw`\d{4}`, "yyyy"],
  [/^[ML]$/, "month", String.raw`\d\d?`, "M"],
  [/^[ML]{2}$/, "month", String.raw`\d\d`, "M"],
  [/^[ML]{3}$/, "month", "[A-Za-z]{3}", "MMM"],
  [/^[ML]{4}$/, "month", "[A-Za-z]{3,9}", "MMMM"],
  [/^d$/, "day", String.raw`\d\d?`, "d"],
  [/^dd$/, "day", String.raw`\d\d`, "d"],
  [/^E{1,3}$/, "weekday", "[A-Za-z]{3}"],
  [/^EEEE$/, "weekday", "[A-Za-z]{6,9}"],
  [/^H$/, "hour", String.raw`\d\d?`, "H"],
  [/^HH$/, "hour", String.raw`\d\d`, "H"],
  [/^h$/, "hour", "1[0-2]|0?[1-9]", "h"],
  [/^hh$/, "hour", "1[0-2]|0[1-9]", "h"],
  [/^a$/, "half", String.raw`[AaPp](?:[Mm]|\.[Mm]\.)`, "a"],
  [/^m$/, "minute", String.raw`\d\d?`, "m"],
  [/^mm$/, "minute", String.raw`\d\d`, "m"],
  [/^s$/, "second", String.raw`[0-5]?\d`],
  [/^ss$/, "second", String.raw`[0-5]\d`],
  [/^S{1,9}$/, "fraction", String.raw`\d{1,9}`],
  [/^(?:X{1,3}|x{1,3}|Z{1,3}|Z{5})$/, "offset", String.raw`Z|[+-](?:0\d|1[0-4])(?::?[0-5]\d)?`, "ZZ"],
];

const REQUIRED: readonly Part[] = ["month", "day", "hour", "minute"];
const MAY_BE_OPTIONAL: readonly Part[] = ["weekday", "second", "fraction", "offset"];

const TOKEN = /'(?:[^']|'')*'|([A-Za-z])\1*|\s+|[^]/g;

/** Returns the layout, or what is wrong with it. */
export const compileTimeLayout = (layout: string): TimeLayout | string => {
  const exponent = TIME_UNITS.get(layout);
  if (exponent !== undefined)
    return {
      endOfTime: toScanner(String.raw`\d+(?:\.\d+)?`),
      parse: (text) => parseSince1970(text, exponent),
    };
  const fields = new Map<Part, Field>();
  let source = "";
  let depth = 0;
  for (const { 0: token, 1: letter, index } of layout.matchAll(TOKEN)) {
    if (token === "[" || token === "]") {
      if ((depth += token === "[" ? 1 : -1) < 0) return "its ] has no partner; write ']' for a bracket";
      source += token === "[" ? "(?:" : ")?";
    } else if (token === "'") return "its ' has no partner";
    else if (letter === undefined) source += literalSource(token);
    else {
      const field = FIELDS.find(([letters]) => letters.test(token));
      if (field === undefined) return describeUnknown(token);
      const [, part, text] = field;
      if (fields.has(part)) return `it has the ${part} twice; MM is the month, and mm the minute`;
      if (depth > 0 && !MAY_BE_OPTIONAL.includes(part)) return `its ${part} cannot be optional`;
      fields.set(part, field);
      // Many loggers drop the zeros at the end of a fraction. After a colon, they may drop those at its start.
      const hasFixedLength = part === "fraction" && !/[.,]'?$/.test(layout.slice(0, index));
      source += `(${hasFixedLength ? `\\d{${token.length}}` : text})`;
    }
  }
  if (depth > 0) return "its [ has no partner; write '[' for a bracket";
  return findMissingPart(fields) ?? { endOfTime: toScanner(source), parse: toParser(layout, source, fields) };
};

/** One space stands for several, which pad a day or an hour. */
const literalSource = (token: string): string => {
  const text = token === "''" ? "'" : token.replace(/^'(.*)'$/s, "$1").replaceAll("''", "'");
  return escapeStringRegexp(text).replaceAll(/\s+/g, String.raw`\s+`);
};

const describeUnknown = (letters: string): string => {
  if (/^[zvV]/.test(letters))
    return `${letters} is the name of a zone, which may have several meanings; match it with {_}, and set timeZone`;
  if (/^[YD]/.test(letters)) return `${letters} is not supported; write ${letters.toLowerCase()}`;
  return `${letters} is no part of a time; put text in single quotes, as in 'T', or name a unit: ${[...TIME_UNITS.keys()].join(", ")}`;
};

const findMissingPart = (fields: ReadonlyMap<Part, Field>): string | undefined => {
  const missing = REQUIRED.find((part) => !fields.has(part));
  if (missing !== undefined) return `it has no ${missing}; a time needs at least MM, dd, HH and mm`;
  if (fields.has("fraction") && !fields.has("second")) return "it has a fraction (S), but no seconds (ss)";
  if ((fields.get("hour")?.[3] === "h") === fields.has("half")) return undefined;
  return "a 12-hour clock needs both h and a, and a 24-hour clock needs H without a";
};

const toScanner = (source: string): TimeLayout["endOfTime"] => {
  const time = new RegExp(String.raw`(?<!\d)(?:${source})(?!\d)`, "y");
  return (text, start) => (matchesAt(time, text, start) ? time.lastIndex : start);
};

const toParser = (layout: string, source: string, fields: ReadonlyMap<Part, Field>): TimeLayout["parse"] => {
  const whole = new RegExp(`^(?:${source})$`);
  const parts = [...fields.keys()];
  const groupOf = (part: Part): number => (fields.has(part) ? parts.indexOf(part) + 1 : -1);
  const [second, fraction, offset] = [groupOf("second"), groupOf("fraction"), groupOf("offset")];
  const ofMinute = [...fields.values()].filter(([, , , token]) => token !== undefined);
  const groups = ofMinute.map(([, part]) => groupOf(part));
  const hasYear = fields.has("year");
  // Consecutive lines mostly have the same minute.
  let [known, minute]: [readonly (string | undefined)[], number] = [[], NaN];
  return (text) => {
    const match = whole.exec(text);
    if (match === null) throw new LineError(`that is no time in the layout ${layout}`);
    if (groups.some((group) => match[group] !== known[group])) {
      minute = readMinute(ofMinute.map(([, part, , token = ""]) => [token, match[groupOf(part)]]));
      known = match;
    }
    if (Number.isNaN(minute)) throw new LineError(`no such time exists in the layout ${layout}`);
    const [seconds, digits = ""] = [match[second], match[fraction]];
    const ms = minute + 1000 * Number(seconds ?? 0) + Number(digits.slice(0, 3).padEnd(3, "0"));
    const rest = digits.slice(3).replace(/0+$/, "");
    return {
      time: rest === "" ? String(ms) : `${ms}.${rest}`,
      resolution: seconds === undefined ? MINUTE : 10 ** (3 - digits.length),
      hasYear,
      hasZone: match[offset] !== undefined,
    };
  };
};

/** Returns the milliseconds since 1970, or NaN. A time without an offset counts as UTC. */
const readMinute = (fields: readonly (readonly [token: string, text: string | undefined])[]): number => {
  const texts = new Map(fields.flatMap(([token, text]) => (text === undefined ? [] : [[token, text]])));
  if (!texts.has("yy") && !texts.has("yyyy")) texts.set("yyyy", String(LEAP_YEAR));
  const text = [...texts]
    .map(([token, value]) =>
      token === "ZZ" ? value.replace("Z", "+00").replace(/(?<=\d\d)\d\d/, ":$&") : value.replaceAll(".", ""),
    )
    .join("|");
  const options = { zone: "utc", locale: "en-US" };
  return loadLuxon()
    .DateTime.fromFormat(text, [...texts.keys()].join("|"), options)
    .toMillis();
};
