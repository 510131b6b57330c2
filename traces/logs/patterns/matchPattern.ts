import escapeStringRegexp from "escape-string-regexp";
import {
  compileCapture,
  isColumn,
  type Attempt,
  type Following,
  type Remark,
  type Step,
} from "./matchValue.ts";
import { HYPHEN, NO_NEGATION, NO_PREFIX, NO_SUFFIX } from "./outcomeWords.ts";
import { isUnchecked, type Pattern, type Segment } from "./parsePattern.ts";
import { LineError, matchesAt, ValueScanner } from "./printedValues.ts";

// Each segment of a pattern takes the first place where it matches after the segment before it, and never tries a
// later one. A star is therefore as short as possible, and the number of stars does not multiply the work.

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

/** Throws a `LineError` if a value would be cut, or if its column is empty. */
export type Matcher = (text: string) => TextMatch | undefined;

/** The characters of words in scripts that put spaces between words. */
const WORD = String.raw`[\w\u00c0-\u06ff]`;

const LETTER = String.raw`[A-Za-z\u00c0-\u06ff]`;

/** What a match must not follow, and what it must not precede, apart from the characters of a word. */
type Boundaries = readonly [before: string, after: string];

const AT_ANY_HYPHEN: Boundaries = ["", ""];
const AT_NO_HYPHEN: Boundaries = [`(?<!${LETTER}${HYPHEN})`, `(?!${HYPHEN}${LETTER})`];
/** `raft-node` may be a node, but `pre-vote` is no vote. */
const AT_NO_AFFIX: Boundaries = [NO_PREFIX, NO_SUFFIX];

interface Options {
  /** Whether a column may be empty. Each tab of the pattern then matches exactly one tab. */
  readonly allowsEmpty: boolean;
  readonly boundaries: Boundaries;
}

const literalSource = (text: string, { allowsEmpty }: Options): string =>
  escapeStringRegexp(text).replaceAll(/\s+/g, (space) =>
    allowsEmpty && space.includes("\t") ? `(?:${space}|$)` : String.raw`(?:(?<!\s)\s+|$)`,
  );

const endSource = (text: string, following: Following, options: Options): string => {
  const source = literalSource(text, options);
  if (following !== "end" || !new RegExp(`${WORD}$`).test(text)) return source;
  return `${source}(?!${WORD})${options.boundaries[1]}`;
};

/** Returns the literal words of a pattern. */
export const wordsOf = ({ segments }: Pattern): readonly string[] =>
  segments
    .flatMap(({ prefix, captures }) => [prefix, ...captures.map(({ suffix }) => suffix)])
    .flatMap((text) => text.match(/\S+/g) ?? []);

/** Compiles a pattern whose values are not read. */
export const compileSkipPattern = (pattern: Pattern, splitsWords: boolean): Matcher =>
  compile(pattern, { allowsEmpty: false, boundaries: splitsWords ? AT_ANY_HYPHEN : AT_NO_HYPHEN });

/** Compiles a pattern that also matches next to an affix such as that of `pre-vote`. */
export const compileAtAffixes = (pattern: Pattern): Matcher =>
  compilePattern(pattern, ["", NO_NEGATION]).match;

/** `matchEmptyColumns` is for lines that no row matches otherwise, because a later row may spell out the empty column. */
export const compilePattern = (
  pattern: Pattern,
  boundaries: Boundaries = AT_NO_AFFIX,
): { readonly match: Matcher; readonly matchEmptyColumns: Matcher | undefined } => {
  const matchFull = compile(pattern, { allowsEmpty: false, boundaries });
  const matchColumns = compile(pattern, { allowsEmpty: true, boundaries });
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
  const readsAsColumns = ({ remarks, text, end }: TextMatch): boolean => {
    if (remarks.some(({ kind }) => kind === "shifted")) return true;
    if (!hasTabs || !remarks.some(({ kind }) => kind === "afterTabs")) return false;
    const match = matchColumns(text);
    if (match === undefined || findEmpty(match) !== undefined) return false;
    return text.trimEnd().includes("\t", end - 1) || match.end === end;
  };
  return {
    match: (text) => {
      const full = matchFull(text);
      if (full === undefined || (full.remarks.length === 0 && !full.values.includes(""))) return full;
      const match = readsAsColumns(full) ? matchColumns(text) : full;
      if (match === undefined) throw new LineError("an empty column would move the later values");
      const empty = findEmpty(match);
      if (empty !== undefined) throw new LineError(`{${empty.targets.join(", ")}} is empty`);
      return match;
    },
    matchEmptyColumns: columns.some(({ placeholder }) => isUnchecked(placeholder))
      ? (text) => {
          const match = matchColumns(text);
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
  return (text) => {
    if (!hasInOrder(text, words)) return undefined;
    const scanner = new ValueScanner(text);
    const attempt: Attempt = { scanner, values: [], starts: [], remarks: [], start: 0, times: undefined };
    let end = 0;
    for (const step of steps) if ((end = step(attempt, end)) < 0) return undefined;
    const { start, values, starts, remarks } = attempt;
    for (const remark of remarks) if (remark.kind === "error") throw new LineError(remark.text);
    return { text, start, end, values, starts, remarks };
  };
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
  return `(?<!${WORD}${/^[\w.-]+=/.test(prefix) ? "[.-]?" : ""})${options.boundaries[0]}${endSource(prefix, following, options)}`;
};

/** Matches what Python's logging puts before a message by default, with no space after it. */
const PYTHON_HEADER = /(?:DEBUG|INFO|WARNING|ERROR|CRITICAL):[\w.]+:/y;

const compileSegment = (
  { prefix, captures }: Segment,
  isFirst: boolean,
  following: Following,
  options: Options,
): Step => {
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
    const { values, starts, remarks } = attempt;
    const count = values.length;
    const remarkCount = remarks.length;
    let position = start;
    for (const step of steps) if ((position = step(attempt, position)) < 0) break;
    if (position < 0 && values.length > count) values.length = starts.length = count;
    if (position < 0 && remarks.length > remarkCount) remarks.length = remarkCount;
    return position;
  };
  if (prefix === "" && captures.length > 0)
    return (attempt, from) => {
      const { scanner } = attempt;
      const { text } = scanner;
      for (let start = from; start < text.length; start = scanner.nextWordStart(start)) {
        const hasHeader =
          text.charAt(start) >= "A" && text.charAt(start) <= "Z" && matchesAt(PYTHON_HEADER, text, start);
        const valueStart = hasHeader ? PYTHON_HEADER.lastIndex : start;
        if (isFirst) attempt.start = valueStart;
        const end = matchCaptures(attempt, valueStart);
        if (end >= 0) return end;
      }
      return -1;
    };
  return (attempt, from) => {
    const { text } = attempt.scanner;
    search.lastIndex = from;
    for (let found = search.exec(text); found !== null; found = search.exec(text)) {
      if (isFirst) attempt.start = found.index;
      const end = matchCaptures(attempt, search.lastIndex);
      if (end >= 0) return end;
      search.lastIndex = found.index + 1;
    }
    return -1;
  };
};
