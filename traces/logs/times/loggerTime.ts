// Tells the time that a logger has put in the header of a line from the times in its message.

import { withoutHeader } from "../patterns/lineHeader.ts";
import { DOCKER_TIME } from "../wrappers.ts";
import { findTime, type TimeSpan } from "./timeScanner.ts";

/** The keys of a logger's time, the surest first. The others also hold the times of what a record is about. */
export const TIME_KEYS: readonly RegExp[] = [
  /^(?:[@_]*(?:realtime_|log_?)?time(?:_?stamp)?(?:_?(?:unix_?)?(?:millis|nano|ms|us|ns))?|instant|@?ts?|asctime)$/i,
  /^(?:event_?time(?:_?stamp)?|at|date(?:_?time)?|created)$/i,
];

export const LEVELS = "TRACE|DEBUG|INFO|NOTICE|WARN|WARNING|ERROR|FATAL";

/** Matches a word of a sentence. Levels, and the names of hosts and programs with digits or dots, do not count. */
const PLAIN_WORD = new RegExp(
  String.raw`(?<=^|[\s:('"])(?!(?:${LEVELS.toLowerCase()})\b)\p{Ll}+(?=[\s:,;'"])`,
  "gu",
);

/** Returns whether the message has begun in a text. A header may have one plain word, such as the name of a user. */
const hasMessage = (text: string): boolean =>
  / \(?(?:until|at|on|since|from|to|by|before|after|is|expires):? $/.test(text) ||
  (text.match(PLAIN_WORD)?.length ?? 0) > 1;

/** Returns where a line has the time of its logger. A field such as `expires=...` has that of something else. */
export const findLoggerTime = (line: string): TimeSpan | undefined => {
  let lessSure: TimeSpan | undefined;
  const isOfLogger = (span: TimeSpan): boolean => {
    const { start, end } = span;
    const before = line.slice(Math.max(0, start - 50), start);
    const key = /([\w@]+)(?:=|["']\s*:\s*)["']?$/.exec(before)?.[1];
    if (key !== undefined) {
      const rank = TIME_KEYS.findIndex((keys) => keys.test(key));
      if (rank > 0) lessSure ??= span;
      return rank === 0;
    }
    // A time of day, and a number, are common in messages too.
    const hasDate = !/^(?:\d\d?:|1\d{9})/.test(line.slice(start, end));
    return (
      (hasDate && !hasMessage(line.slice(0, start))) ||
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

/** Matches what containerd and syslog put between their time and a program's line. */
const WRAPPER = new RegExp(
  String.raw` (?:std(?:out|err) [FP]|(?!(?:${LEVELS}|${LEVELS.toLowerCase()}) )[\w.-]+ [^\s:]+:|\S+ \S+ \S+ - -) |(?<=${DOCKER_TIME}) `,
  "y",
);

/** Returns the line that a program may have written, if the time that ends at `end` is that of its arrival. */
export const wrappedLineOf = (line: string, end: number): string | undefined => {
  WRAPPER.lastIndex = end;
  return WRAPPER.test(line) ? line.slice(WRAPPER.lastIndex) : undefined;
};
