// A program that is killed within a line, and then restarted, appends its next record to that line.

import { detached } from "../logEntry.ts";
import { CutHeaders } from "./cutHeaders.ts";
import { layoutOf, LEVELS } from "./loggerTime.ts";
import { findTime, TimeScanner, type TimeSpan } from "./timeScanner.ts";

const LEVEL = new RegExp(`^(?:${LEVELS})$`, "i");

/** Matches the end of the hours with the minutes and seconds, or the last ten digits of a number. */
const CLOCK = /\d:\d\d:\d\d(?!:\d\d\b)|\d{10}(?!\d)/g;

/** No date is longer. */
const MAX_DATE_LENGTH = 40;

/** A restart begins like the log itself, so its first lines show enough. */
const SAMPLED_LINES = 1000;

/** Matches the separator after a time, and the next word. */
const AFTER_TIME = /^(\W+)(\w*)/;

/** Matches a message of logfmt that breaks off, so that the opening quote of the next message closes it. */
const CUT_MESSAGE = /(?<!\S)(msg|message|event)="(?:[^"\\]|\\.)*\1="[^\s,;]/;

/** Notices a second record within the lines of one logger. */
export class JoinedLines {
  /** The words that have followed the logger's time. */
  readonly #firstWords = new Set<string>();
  #lines = 0;
  readonly #headers = new CutHeaders();

  /** Returns whether a second record begins within a line. `time` is where the line has the time of its logger. */
  check(line: string, time: TimeSpan | undefined): boolean {
    return (
      this.#headers.check(line, time) ||
      (time === undefined ? CUT_MESSAGE.test(line) : this.#followsMessage(line, time))
    );
  }

  #followsMessage(line: string, first: TimeSpan): boolean {
    const { start, end } = first;
    if (this.#lines++ < SAMPLED_LINES)
      this.#firstWords.add(detached(AFTER_TIME.exec(line.slice(end))?.[2] ?? ""));
    CLOCK.lastIndex = end;
    const other = CLOCK.exec(line);
    if (other === null) return false;
    const isSecond = (second: TimeSpan): boolean => isHeaderLike(line, [first, second], this.#firstWords);
    const from = Math.max(end, other.index - MAX_DATE_LENGTH);
    if (findTime(line.slice(from), (span) => isSecond({ start: from + span.start, end: from + span.end })))
      return true;
    // No time is found directly after a digit, and no number after a letter. Its clock then shows where it begins.
    const expected = other.index - line.slice(start, end).search(CLOCK);
    const hiding = other[0].includes(":") ? /\d/ : /\w/;
    // After the name of a month, the day and the hour may each have another number of digits.
    return [0, -1, 1, -2, 2].some((shift) => {
      const index = expected + shift;
      if (!hiding.test(line.charAt(index - 1)) || (shift !== 0 && !/[A-Z]/.test(line.charAt(index))))
        return false;
      return isSecond({ start: index, end: index + new TimeScanner(line.slice(index)).endOfTime(0) });
    });
  }
}

const shapeOf = (text: string): string => text.replaceAll(/\d+/g, "0");

/**
 * The time of a second header has the same layout. It either touches the text before it, or is followed by a word that
 * can follow a header. A time that a message mentions has neither, and a line that it quotes follows a mark such as `:`.
 */
const isHeaderLike = (
  line: string,
  [first, second]: readonly [TimeSpan, TimeSpan],
  firstWords: ReadonlySet<string>,
): boolean => {
  const [time, other] = [first, second].map(({ start, end }) => layoutOf(line.slice(start, end)));
  const isOtherNumber = time === "0" && first.end - first.start !== second.end - second.start;
  const [after, otherAfter] = [first, second].map(({ end }) => AFTER_TIME.exec(line.slice(end)));
  if (time !== other || isOtherNumber || !after || !otherAfter || after[1] !== otherAfter[1]) return false;
  const prefix = line.slice(0, first.start);
  const before = line.slice(first.end, second.start);
  const hasPrefix = shapeOf(before).endsWith(shapeOf(prefix));
  const message = hasPrefix
    ? shapeOf(before).slice(0, shapeOf(before).length - shapeOf(prefix).length)
    : before;
  if (hasPrefix && (/[a-z\d]$/i.test(message) || /^\d.*\w/.test(prefix))) return true;
  const [word, otherWord] = [after[2] ?? "", otherAfter[2] ?? ""];
  const isSameKind =
    shapeOf(word) === shapeOf(otherWord) ||
    (hasPrefix && otherWord !== "" && firstWords.has(otherWord)) ||
    (LEVEL.test(word) && LEVEL.test(otherWord));
  return isSameKind && !/[:>|] $/.test(message);
};
