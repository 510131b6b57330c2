// Matches one placeholder of a pattern, and the literal text after it.

import { excerpt } from "../../format/jsonValue.ts";
import { isUnchecked, TIME_TARGET, type Capture } from "./parsePattern.ts";
import { matchesAt, ValueScanner, withoutPunctuation } from "./printedValues.ts";
import { clearLengthOf } from "../times/secondMeanings.ts";
import { TimeScanner } from "../times/timeScanner.ts";

/** What is unusual about a value. */
export type Remark =
  /** It begins with the mark that should end it, so its column is empty. */
  | { readonly kind: "shifted" }
  /** It follows several tabs, which may align it or enclose an empty column. */
  | { readonly kind: "afterTabs" }
  | { readonly kind: "error" | "doubt"; readonly text: string };

export interface Attempt {
  readonly scanner: ValueScanner;
  readonly values: string[];
  /** The position of each value. */
  readonly starts: number[];
  readonly remarks: Remark[];
  start: number;
  times: TimeScanner | undefined;
  /** How a time is matched whose end may be something else. */
  unclearTime: "whole" | "short" | undefined;
}

/** Matches at or after a position, and returns the position after the match, or -1. */
export type Step = (attempt: Attempt, position: number) => number;

/** What follows a literal text. */
export type Following = "value" | "star" | "end";

export interface CaptureContext {
  /** The literal text before the placeholder. */
  readonly prefix: string;
  readonly following: Following;
  readonly allowsEmpty: boolean;
  /** Returns the sticky expression for a literal text after the placeholder. */
  readonly compileSuffix: (suffix: string) => RegExp;
}

/** No value begins with one of these marks. */
const COLUMN_MARK = /^[|,;\t]$/;

const marksAround = (prefix: string, suffix: string): readonly [before: string, after: string] => [
  prefix.replaceAll(" ", "").slice(-1),
  suffix.replaceAll(" ", "").charAt(0),
];

/** Returns whether a value is between two equal marks, or between a mark and an end of the pattern. */
export const isColumn = (prefix: string, suffix: string): boolean => {
  const [before, after] = marksAround(prefix, suffix);
  if (before === after) return /[^\p{L}\p{N}"']/u.test(after);
  return (prefix === "" && COLUMN_MARK.test(after)) || (suffix === "" && COLUMN_MARK.test(prefix.slice(-1)));
};

export const compileCapture = (capture: Capture, context: CaptureContext): Step => {
  const { placeholder, suffix } = capture;
  const { prefix, allowsEmpty, compileSuffix } = context;
  const matchValue = compileValue(capture, context);
  const [before, after] = marksAround(prefix, suffix);
  if (placeholder.isEnclosed === true || !(isColumn(prefix, suffix) || COLUMN_MARK.test(after)))
    return matchValue;
  const next = compileSuffix(suffix.replace(/^ +/, ""));
  const mark = after || before;
  return (attempt, start) => {
    const { text } = attempt.scanner;
    if ((text[start] ?? mark) !== mark || !matchesAt(next, text, start)) return matchValue(attempt, start);
    if (mark === "-" && /\d/.test(text.charAt(start + 1)))
      attempt.remarks.push({
        kind: "doubt",
        text: "takes a hyphen for a minus sign, although it may end an empty column",
      });
    else if (allowsEmpty) {
      attempt.values.push("");
      attempt.starts.push(start);
      return next.lastIndex;
    } else attempt.remarks.push({ kind: "shifted" });
    return matchValue(attempt, start);
  };
};

/** Matches at a point or a comma that is inside a name or a number, as in `db.local` and `1,500`. */
const INNER_PUNCTUATION = /\.\w|(?<=\d),\d/y;

const AFTER_TABS = /(?<=\t *\t)/y;

/** Matches the text after a value, and adds the value to the attempt. Returns the position after that text, or -1. */
type Accept = (attempt: Attempt, value: string, start: number, end: number) => number;

const compileValue = (capture: Capture, context: CaptureContext): Step => {
  const { placeholder, suffix } = capture;
  const next = context.compileSuffix(suffix);
  const accept: Accept = (attempt, value, start, end) => {
    const { text } = attempt.scanner;
    if (value === "" || !matchesAt(next, text, end)) return -1;
    attempt.values.push(value);
    attempt.starts.push(start);
    if (text[start - 1] === "\t" && !context.allowsEmpty && matchesAt(AFTER_TABS, text, start))
      attempt.remarks.push({ kind: "afterTabs" });
    return next.lastIndex;
  };
  if (placeholder.targets.includes(TIME_TARGET))
    return (attempt, start) => {
      const { text } = attempt.scanner;
      const end =
        placeholder.timeLayout?.endOfTime(text, start) ??
        (attempt.times ??= new TimeScanner(text)).endOfTime(start);
      const time = text.slice(start, end);
      const clear = placeholder.timeLayout ? end : start + clearLengthOf(time, text.charAt(end));
      if (clear < end) attempt.unclearTime ??= "whole";
      return accept(attempt, time, start, attempt.unclearTime === "short" ? clear : end);
    };
  if (placeholder.isEnclosed === true)
    return (attempt, start) => {
      const end = attempt.scanner.endOfGroup(start - 1);
      return end < 0 ? -1 : accept(attempt, attempt.scanner.text.slice(start - 1, end), start - 1, end - 1);
    };
  return compileWord(capture, context, accept);
};

const compileWord = (capture: Capture, context: CaptureContext, accept: Accept): Step => {
  const { suffix } = capture;
  const { following, compileSuffix } = context;
  const firstFieldOf = compileFirstField(capture, context);
  const acceptWord: Accept = (attempt, word, start, end) => {
    const position = accept(attempt, word, start, end);
    if (position < 0 || !FIELD_MARK.test(word)) return position;
    const value = firstFieldOf(attempt.scanner.text.slice(start, end));
    if (value.length >= word.length) return position;
    attempt.values[attempt.values.length - 1] = value;
    if (suffix === "") return start + value.length;
    if (following !== "star" || suffix.trim() !== "")
      attempt.remarks.push({
        kind: "doubt",
        text: `passes over ${excerpt(word.slice(value.length))} after a value`,
      });
    return position;
  };
  if (!/^\S/.test(suffix))
    return (attempt, start) => {
      const end = attempt.scanner.endOfValue(start);
      return acceptWord(attempt, withoutPunctuation(attempt.scanner.text.slice(start, end)), start, end);
    };
  const stop = { pattern: compileSuffix(suffix), first: suffix.charAt(0) };
  // A single mark may also occur inside the value, and no further text of the pattern shows which one is meant.
  const isWeak = following !== "value" && /^[.,:;]$/.test(suffix);
  return (attempt, start) => {
    const { scanner } = attempt;
    const { text } = scanner;
    const word = isWeak ? text.slice(start, scanner.endOfValue(start)) : "";
    if (isWeak && word.endsWith(suffix) && (following === "end" || suffix === "."))
      return acceptWord(attempt, word.slice(0, -1), start, start + word.length - 1);
    const end = scanner.endOfValue(start, stop);
    if (text[end] !== stop.first) return -1;
    const position = acceptWord(attempt, text.slice(start, end), start, end);
    if (
      isWeak &&
      position >= 0 &&
      !context.prefix.endsWith(suffix) &&
      matchesAt(INNER_PUNCTUATION, text, end)
    )
      attempt.remarks.push({
        kind: "error",
        text: `a value would be only a part of ${excerpt(word)}; if that is intended, match the rest with {_}`,
      });
    return position;
  };
};

const FIELD_MARK = /[,;|&]/;

/** Returns a function that ends a word at the next field, as in `17,attempt=1`, or at the next column. */
const compileFirstField = (
  { placeholder, suffix }: Capture,
  { prefix }: CaptureContext,
): ((word: string) => string) => {
  if (isUnchecked(placeholder)) return (word) => word;
  const sign = /: ?$/.test(prefix) ? "[=:]" : "=";
  const isLastPair = /[=:] ?$/.test(prefix) && suffix.trim() === "";
  const nextField = new RegExp(String.raw`${FIELD_MARK.source}["']?[\p{L}_][\p{L}\w.-]*["']?(${sign})`, "uy");
  const mark = prefix.slice(-1);
  const isLastColumn = COLUMN_MARK.test(mark) && ["", mark].includes(suffix.trim());
  const nextColumn = isLastColumn ? new RegExp(`[${mark}]`, "y") : undefined;
  return (word) => {
    const [first = ""] = new ValueScanner(word).split(nextColumn ?? nextField);
    // Anything but a number or an id with digits may contain the mark, unless the pattern shows where it ends.
    const isId = /\d/.test(first) && !first.includes("/");
    if (nextColumn !== undefined) return isId || suffix !== "" ? first : word;
    nextField.lastIndex = first.length;
    // `cn=ann,ou=sales` and `text/html;charset=utf8` are single values.
    if (first.includes(nextField.exec(word)?.[1] ?? "")) return word;
    return isId || (isLastPair && !first.includes("/")) ? first : word;
  };
};
