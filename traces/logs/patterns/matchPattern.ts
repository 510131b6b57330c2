import escapeStringRegexp from "escape-string-regexp";
import {
  compileCapture,
  isColumn,
  type Attempt,
  type Following,
  type Remark,
  type Step,
} from "./matchValue.ts";
import { isUnchecked, TIME_TARGET, type Pattern, type Segment } from "./parsePattern.ts";
import { LineError, matchesAt, ValueScanner } from "./printedValues.ts";

// Each segment of a pattern takes the first place where it matches after the segment before it, and never tries a
// later one. A star is therefore as short as possible, and the number of stars does not multiply the work. Only the
// ends of a pattern move on, to reach the ends of the message, and only if no star gets longer before a checked value.

export interface TextMatch {
  readonly text: string;
  /** The part of the text that the pattern covers, apart from a star at its end. */
  readonly start: number;
  readonly end: number;
  /** The text of each placeholder. */
  readonly values: readonly string[];
  /** The position of each value. */
  readonly starts: readonly number[];
  readonly remarks: readonly Remark[];
}

/** Where a match may begin and end. */
export interface Extent {
  readonly maxStart: number;
  readonly isStart: (text: string, start: number) => boolean;
  readonly isEnd: (text: string, end: number) => boolean;
}

export const ANYWHERE: Extent = { maxStart: Infinity, isStart: () => true, isEnd: () => true };

/** Throws a `LineError` if a value would be cut, or if its column is empty. */
export type Matcher = (text: string, extent: Extent) => TextMatch | undefined;

/** The characters of words in scripts that put spaces between words. */
const WORD = String.raw`[\w\u00c0-\u06ff]`;

interface Options {
  /** Whether a column may be empty. Each tab of the pattern then matches exactly one tab. */
  readonly allowsEmpty: boolean;
}

const literalSource = (text: string, { allowsEmpty }: Options): string =>
  escapeStringRegexp(text).replaceAll(/\s+/g, (space) =>
    allowsEmpty && space.includes("\t") ? `(?:${space}|$)` : String.raw`(?:(?<!\s)\s+|$)`,
  );

const endSource = (text: string, following: Following, options: Options): string => {
  const source = literalSource(text, options);
  if (following !== "end" || !new RegExp(`${WORD}$`).test(text)) return source;
  return `${source}(?!${WORD})`;
};

/** Returns the literal words of a pattern. */
export const wordsOf = ({ segments }: Pattern): readonly string[] =>
  segments
    .flatMap(({ prefix, captures }) => [prefix, ...captures.map(({ suffix }) => suffix)])
    .flatMap((text) => text.match(/\S+/g) ?? []);

/** Compiles a pattern whose values are not read. */
export const compileSkipPattern = (pattern: Pattern): Matcher => compile(pattern, { allowsEmpty: false });

/** `matchEmptyColumns` is for lines that no row matches otherwise, because a later row may spell out the empty column. */
export const compilePattern = (
  pattern: Pattern,
): { readonly match: Matcher; readonly matchEmptyColumns: Matcher | undefined } => {
  const matchFull = compile(pattern, { allowsEmpty: false });
  const matchColumns = compile(pattern, { allowsEmpty: true });
  const columns = pattern.segments.flatMap(({ prefix, captures }) =>
    captures.filter(({ suffix }, index) => isColumn(captures[index - 1]?.suffix ?? prefix, suffix)),
  );
  const hasTabs = pattern.segments.some(({ prefix, captures }) =>
    [prefix, ...captures.map(({ suffix }) => suffix)].join("").includes("\t"),
  );
  const findEmpty = ({ values }: TextMatch) =>
    pattern.placeholders.find((placeholder, index) => values[index] === "" && !isUnchecked(placeholder));
  // Several tabs enclose an empty column if the row allows one there, and the line has columns to spare. Otherwise they
  // may align a value, which is a doubt.
  const readsAsColumns = ({ remarks, text, end }: TextMatch, extent: Extent): boolean => {
    if (remarks.some(({ kind }) => kind === "shifted")) return true;
    if (!hasTabs || !remarks.some(({ kind }) => kind === "afterTabs")) return false;
    const match = matchColumns(text, extent);
    if (match === undefined || findEmpty(match) !== undefined) return false;
    return text.trimEnd().includes("\t", end - 1) || match.end === end;
  };
  return {
    match: (text, extent) => {
      const full = matchFull(text, extent);
      if (full === undefined || (full.remarks.length === 0 && !full.values.includes(""))) return full;
      const match = readsAsColumns(full, extent) ? matchColumns(text, extent) : full;
      if (match === undefined) throw new LineError("an empty column would move the later values");
      const empty = findEmpty(match);
      if (empty !== undefined) throw new LineError(`{${empty.targets.join(", ")}} is empty`);
      return match;
    },
    matchEmptyColumns: columns.some(({ placeholder }) => isUnchecked(placeholder))
      ? (text, extent) => {
          const match = matchColumns(text, extent);
          return match && findEmpty(match) === undefined ? match : undefined;
        }
      : undefined,
  };
};

const compile = (pattern: Pattern, options: Options): Matcher => {
  const steps = pattern.segments.map((segment, index, { length }) =>
    compileSegment(segment, index === 0, index === length - 1 ? "end" : "star", options),
  );
  const words = wordsOf(pattern);
  const match = (text: string, extent: Extent, unclearTime?: "short"): TextMatch | undefined => {
    const scanner = new ValueScanner(text);
    const attempt: Attempt = {
      scanner,
      values: [],
      starts: [],
      remarks: [],
      start: 0,
      times: undefined,
      unclearTime,
    };
    let end = 0;
    // A row that matches with either end of an unclear time takes the line, which is then refused with both layouts.
    for (const step of steps)
      if ((end = step(attempt, end, extent)) < 0)
        return attempt.unclearTime === "whole" ? match(text, extent, "short") : undefined;
    const { start, values, starts, remarks } = attempt;
    for (const remark of remarks) if (remark.kind === "error") throw new LineError(remark.text);
    return { text, start, end, values, starts, remarks };
  };
  // The longest word is the most likely to tell the rows of a table apart.
  const longest = words.reduce((best, word) => (word.length > best.length ? word : best), "");
  return (text, extent) =>
    text.includes(longest) && hasInOrder(text, words) ? match(text, extent) : undefined;
};

/** Rules out most lines quickly. */
export const hasInOrder = (text: string, words: readonly string[]): boolean => {
  let position = 0;
  for (const word of words) {
    const index = text.indexOf(word, position);
    if (index < 0) return false;
    position = index + word.length;
  }
  return true;
};

/** Returns the expression for the text with which a segment begins. */
const prefixSource = (prefix: string, isFirst: boolean, following: Following, options: Options): string => {
  // In `a * *`, each star needs a word.
  if (/^\s+$/.test(prefix)) return String.raw`(?<!\s)\s+(?=\S)`;
  // The star in `a * b` may be empty, so that both spaces are the same.
  if (/^\s+\S/.test(prefix)) return String.raw`(?<!\S)${endSource(prefix.trimStart(), following, options)}`;
  if (!isFirst || !new RegExp(`^${WORD}`).test(prefix)) return endSource(prefix, following, options);
  // `term=` is not the end of the key `prev.term=`.
  return `(?<!${WORD}${/^[\w.-]+=/.test(prefix) ? "[.-]?" : ""})${endSource(prefix, following, options)}`;
};

/** Matches what Python's logging puts before a message by default, with no space after it. */
const PYTHON_HEADER = /(?:DEBUG|INFO|WARNING|ERROR|CRITICAL):[\w.]+:/y;

/** Bounds the work for a line in which the end of a pattern matches at many places. */
const MAX_ENDS = 100;

/** Returns whether a segment is the empty one before the first star of a pattern, or after its last. */
export const isEmptySegment = (segment: Segment | undefined): boolean =>
  segment?.prefix === "" && segment.captures.length === 0;

const compileSegment = (
  segment: Segment,
  isFirst: boolean,
  following: Following,
  options: Options,
): ((attempt: Attempt, from: number, extent: Extent) => number) => {
  const { prefix, captures } = segment;
  if (isEmptySegment(segment)) return (_, from) => from;
  const maxEnds = isFirst || captures.every(({ placeholder }) => isUnchecked(placeholder)) ? MAX_ENDS : 1;
  const search = new RegExp(
    prefixSource(prefix, isFirst, captures.length > 0 ? "value" : following, options),
    "g",
  );
  const steps = captures.map((capture, index) => {
    const next = index < captures.length - 1 ? "value" : following;
    return compileCapture(capture, {
      prefix: captures[index - 1]?.suffix ?? prefix,
      following: next,
      allowsEmpty: options.allowsEmpty,
      compileSuffix: (suffix) => new RegExp(endSource(suffix, next, options), "y"),
    });
  });
  const matchCaptures: Step = (attempt, start) => {
    let position = start;
    for (const step of steps) if ((position = step(attempt, position)) < 0) break;
    return position;
  };
  const startsWithValue = prefix === "";
  const findFirstEnd = compileFirstEnd(segment, following, options);
  return (attempt, from, { maxStart, isStart, isEnd }) => {
    const { scanner, values, starts, remarks } = attempt;
    const { text } = scanner;
    const count = values.length;
    const remarkCount = remarks.length;
    let endsLeft = maxEnds;
    const firstEnd = findFirstEnd && maxStart > 0 ? findFirstEnd(text, from) : 0;
    for (let position = scanner.skipPlainWords(from, firstEnd); endsLeft > 0;) {
      search.lastIndex = position;
      const start = startsWithValue ? afterPythonHeader(text, position) : search.exec(text)?.index;
      if (start === undefined || (isFirst && start > maxStart)) break;
      const end = matchCaptures(attempt, startsWithValue ? start : search.lastIndex);
      if (end >= 0 && (!isFirst || isStart(text, start))) {
        if (isFirst) attempt.start = start;
        if (following !== "end" || isEnd(text, end)) return end;
        endsLeft -= 1;
      }
      if (values.length > count) values.length = starts.length = count;
      if (remarks.length > remarkCount) remarks.length = remarkCount;
      position = startsWithValue
        ? scanner.skipPlainWords(scanner.nextWordStart(position), firstEnd)
        : start + 1;
    }
    return -1;
  };
};

/**
 * A segment that begins with a value is tried at every word, but that value must end where the text after it matches.
 * Returns a function that finds the first such place. A time may span words, and an empty column needs none.
 */
const compileFirstEnd = (
  { prefix, captures: [first, second] }: Segment,
  following: Following,
  options: Options,
): ((text: string, from: number) => number) | undefined => {
  if (prefix !== "" || !first || first.placeholder.targets.includes(TIME_TARGET) || options.allowsEmpty)
    return undefined;
  const suffix = new RegExp(endSource(first.suffix, second ? "value" : following, options), "g");
  return (text, from) => {
    suffix.lastIndex = from;
    return suffix.exec(text)?.index ?? text.length;
  };
};

/** Returns where a value can begin in the word at a position, or undefined at the end of the text. */
const afterPythonHeader = (text: string, position: number): number | undefined => {
  if (position >= text.length) return undefined;
  const isCapital = text.charAt(position) >= "A" && text.charAt(position) <= "Z";
  return isCapital && matchesAt(PYTHON_HEADER, text, position) ? PYTHON_HEADER.lastIndex : position;
};
