// Tells the time that a logger has put in the header of a line from the times in its message.

import { withoutHeader } from "../patterns/lineHeader.ts";
import { findTime, TimeScanner, type TimeSpan } from "./timeScanner.ts";

/** The keys of a logger's time, the surest first. The others also hold the times of what a record is about. */
export const TIME_KEYS: readonly RegExp[] = [
  /^(?:[@_]*(?:realtime_|log_?)?time(?:_?stamp)?(?:_?(?:unix_?)?(?:millis|nano|ms|us|ns))?|instant|@?ts?|asctime)$/i,
  /^(?:event_?time(?:_?stamp)?|at|date(?:_?time)?|created)$/i,
];

/** Matches the end of a phrase that introduces a time. */
const PHRASE =
  /(?:(?:^|[\s:])\p{Ll}+ \p{Ll}+| (?:until|at|on|since|from|to|by|before|after|is|expires)):? $/u;

/** Returns where a line has the time of its logger. A field such as `expires=...` has that of something else. */
export const findLoggerTime = (line: string): TimeSpan | undefined => {
  let lessSure: TimeSpan | undefined;
  const isOfLogger = (span: TimeSpan): boolean => {
    const { start, end } = span;
    const before = line.slice(Math.max(0, start - 50), start);
    const key = /([\w@]+)(?:=|"\s*:\s*)"?$/.exec(before)?.[1];
    if (key !== undefined) {
      const rank = TIME_KEYS.findIndex((keys) => keys.test(key));
      if (rank > 0) lessSure ??= span;
      return rank === 0;
    }
    // A time of day, and a number, are common in messages too.
    const hasDate = !/^(?:\d\d?:|1\d{9})/.test(line.slice(start, end));
    return (
      (hasDate && !PHRASE.test(before)) ||
      /^(?:\W*|\S+: )$/.test(before) ||
      withoutHeader(line).length <= line.length - end
    );
  };
  return findTime(line, isOfLogger) ?? lessSure;
};

/** Returns what the times of one logger have in common. */
export const layoutOf = (time: string): string =>
  time
    .replace(/[.,]\d+/, "")
    .replaceAll(/\d+/g, "0")
    .replaceAll(/[a-z]+/gi, "a")
    .replaceAll(/\s+/g, " ");

const LEVELS = "TRACE|DEBUG|INFO|NOTICE|WARN|WARNING|ERROR|FATAL";
const LEVEL = new RegExp(`^(?:${LEVELS})$`, "i");

/** Matches what containerd and syslog put between their time and a program's line. */
const WRAPPER = new RegExp(
  String.raw` (?:std(?:out|err) [FP]|(?!(?:${LEVELS}) )[\w.-]+ [^\s:]+:|\S+ \S+ \S+ - -) |(?<=\.\d{9}Z) `,
  "y",
);

/** Returns the line that a program may have written, if the time that ends at `end` is that of its arrival. */
export const wrappedLineOf = (line: string, end: number): string | undefined => {
  WRAPPER.lastIndex = end;
  return WRAPPER.test(line) ? line.slice(WRAPPER.lastIndex) : undefined;
};

/** Matches the end of the hours with the minutes and seconds, or the last ten digits of a number. */
const CLOCK = /\d:\d\d:\d\d(?!:\d\d\b)|\d{10}(?!\d)/g;

/** Returns whether a second record begins within a line, whose logger's time is at `first`. */
export const hasSecondHeader = (line: string, first: TimeSpan): boolean => {
  const { start, end } = first;
  CLOCK.lastIndex = end;
  const other = CLOCK.exec(line);
  if (other === null) return false;
  const isSecond = (second: TimeSpan): boolean => isHeaderLike(line, first, second);
  if (findTime(line.slice(end), (span) => isSecond({ start: end + span.start, end: end + span.end })))
    return true;
  // No time is found directly after a digit, and no number after a letter. Its clock then shows where it begins.
  const index = other.index - line.slice(start, end).search(CLOCK);
  const isHidden = (other[0].includes(":") ? /\d/ : /\w/).test(line.charAt(index - 1));
  return isHidden && isSecond({ start: index, end: index + new TimeScanner(line.slice(index)).endOfTime(0) });
};

/**
 * The time of a second header has the same layout. It either touches the text before it, or is followed by the same kind
 * of word. A time that a message mentions has neither, and a line that it quotes follows a mark such as `:`.
 */
const isHeaderLike = (line: string, first: TimeSpan, second: TimeSpan): boolean => {
  const [time, other] = [first, second].map(({ start, end }) => layoutOf(line.slice(start, end)));
  const isOtherNumber = time === "0" && first.end - first.start !== second.end - second.start;
  const [after, otherAfter] = [first, second].map(({ end }) => /^(\W+)(\w*)/.exec(line.slice(end)));
  if (time !== other || isOtherNumber || !after || !otherAfter || after[1] !== otherAfter[1]) return false;
  const prefix = line.slice(0, first.start);
  const before = line.slice(first.end, second.start);
  const shapeOf = (text: string): string => text.replaceAll(/\d+/g, "0");
  const hasPrefix = shapeOf(before).endsWith(shapeOf(prefix));
  const message = hasPrefix
    ? shapeOf(before).slice(0, shapeOf(before).length - shapeOf(prefix).length)
    : before;
  if (hasPrefix && (/[a-z\d]$/i.test(message) || /^\d.*\w/.test(prefix))) return true;
  const words = [after[2] ?? "", otherAfter[2] ?? ""];
  const isSameKind = words[0] === words[1] || words.every((word) => LEVEL.test(word));
  return isSameKind && !/[:>|] $/.test(message);
};
