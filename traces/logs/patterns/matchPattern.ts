import { excerpt } from "../../format/jsonValue.ts";
import { TIME_TARGET, type Capture, type Pattern, type Segment } from "./parsePattern.ts";
import { LineError, matchesAt, ValueScanner, withoutPunctuation } from "./printedValues.ts";

// Each segment of a pattern takes the first place where it matches after the segment before it, and never tries a
// later one. A star is therefore as short as possible, and the number of stars does not multiply the work.

export interface TextMatch {
  readonly text: string;
  /** The part of the text that the pattern covers, apart from a star at its end. */
  readonly start: number;
  readonly end: number;
  /** The text of each placeholder. */
  readonly values: readonly string[];
}

/** Throws a `LineError` if a value would be cut. */
export type Matcher = (text: string) => TextMatch | undefined;

const DATE = String.raw`\d{4}[/-]\d\d[/-]\d\d|(?:[A-Z][a-z]{2}, )?\d\d?[ /-][A-Z][a-z]{2}[ /-]\d{4}|[A-Z][a-z]{2} {1,2}\d\d?|\d\d?[./-]\d\d?[./-]\d{2,4}`;
const ZONE_NAME = "[ECMP][SD]T|[CEW]ES?T|[BHIJK]ST|A[CEKW][SD]T|NZ[SD]T|[CEW]AT|MSK|SAST|SGT|HKT|BRT";
const ZONE = String.raw`(?:Z| ?UTC| ?GMT)?(?: ?[+-]\d\d?(?::?\d\d)?\b)?(?: (?:UTC|${ZONE_NAME})\b|\[[\w/]+\])?`;
const CLOCK = String.raw`\d\d?:\d\d:\d\d(?:[.,]\d+|:\d{3}\b)?(?: ?(?:[AP]M|[ap]m)\b)?`;

/** Also matches times that cannot be read, such as those without a year, so that they are refused instead of cut. */
export const TIMESTAMP: RegExp = new RegExp(
  String.raw`(?<!\d)(?:(?:(?:${DATE})[T :])?${CLOCK}|(?:${DATE})T\d\d:\d\d)${ZONE}`,
  "y",
);

/** The characters of words in scripts that put spaces between words. */
const WORD = String.raw`[\w\u00c0-\u06ff]`;

const literalSource = (text: string): string =>
  text.replaceAll(/[\\^$.*+?()[\]{}|]/g, "\\$&").replaceAll(/\s+/g, String.raw`(?:(?<!\s)\s+|$)`);

/** What follows a literal text. */
type Following = "value" | "star" | "end";

const endSource = (text: string, following: Following): string =>
  literalSource(text) + (following === "end" && new RegExp(`${WORD}$`).test(text) ? `(?!${WORD})` : "");

interface Attempt {
  readonly scanner: ValueScanner;
  readonly values: string[];
  start: number;
  /** A word of which a value is only the beginning. */
  cutWord?: string | undefined;
}

/** Matches at or after a position, and returns the position after the match, or -1. */
type Step = (attempt: Attempt, position: number) => number;

/** Returns the literal words of a pattern. */
export const wordsOf = ({ segments }: Pattern): readonly string[] =>
  segments
    .flatMap(({ prefix, captures }) => [prefix, ...captures.map(({ suffix }) => suffix)])
    .flatMap((text) => text.match(/\S+/g) ?? []);

export const compilePattern = (pattern: Pattern): Matcher => {
  const steps = pattern.segments.map((segment, index, { length }) =>
    compileSegment(segment, index === 0, index === length - 1 ? "end" : "star"),
  );
  const words = wordsOf(pattern);
  return (text) => {
    if (!hasInOrder(text, words)) return undefined;
    const attempt: Attempt = { scanner: new ValueScanner(text), values: [], start: 0, cutWord: undefined };
    let position = 0;
    for (const step of steps) if ((position = step(attempt, position)) < 0) return undefined;
    if (attempt.cutWord !== undefined)
      throw new LineError(
        `a value would be only a part of ${excerpt(attempt.cutWord)}; if that is intended, match the rest with {_}`,
      );
    return { text, start: attempt.start, end: position, values: attempt.values };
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
const prefixSource = (prefix: string, isFirst: boolean, following: Following): string => {
  // In `a * *`, each star needs a word.
  if (/^\s+$/.test(prefix)) return String.raw`(?<!\s)\s+(?=\S)`;
  // The star in `a * b` may be empty, so that both spaces are the same.
  if (/^\s+\S/.test(prefix)) return String.raw`(?<!\S)${endSource(prefix.trimStart(), following)}`;
  if (!isFirst || !new RegExp(`^${WORD}`).test(prefix)) return endSource(prefix, following);
  // `term=` is not the end of the key `prev.term=`.
  return `(?<!${WORD}${/^[\w.-]+=/.test(prefix) ? "[.-]?" : ""})${endSource(prefix, following)}`;
};

/** Matches what Python's logging puts before a message by default, with no space after it. */
const PYTHON_HEADER = /(?:DEBUG|INFO|WARNING|ERROR|CRITICAL):[\w.]+:/y;

const compileSegment = ({ prefix, captures }: Segment, isFirst: boolean, following: Following): Step => {
  const search = new RegExp(prefixSource(prefix, isFirst, captures.length > 0 ? "value" : following), "g");
  const steps = captures.map((capture, index) =>
    compileCapture(capture, index < captures.length - 1 ? "value" : following),
  );
  const matchCaptures: Step = (attempt, start) => {
    const count = attempt.values.length;
    let position = start;
    for (const step of steps) if ((position = step(attempt, position)) < 0) break;
    if (position < 0 && attempt.values.length > count) attempt.values.length = count;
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

/** Matches at a point or a comma that is inside a name or a number, as in `db.local` and `1,500`. */
const INNER_PUNCTUATION = /\.\w|(?<=\d),\d/y;

const compileCapture = ({ placeholder, suffix }: Capture, following: Following): Step => {
  const next = new RegExp(endSource(suffix, following), "y");
  const accept = ({ scanner, values }: Attempt, value: string, end: number): number => {
    if (value === "" || !matchesAt(next, scanner.text, end)) return -1;
    values.push(value);
    return next.lastIndex;
  };
  if (placeholder.targets.includes(TIME_TARGET))
    return (attempt, start) => {
      const { text } = attempt.scanner;
      const end = matchesAt(TIMESTAMP, text, start) ? TIMESTAMP.lastIndex : start;
      return accept(attempt, text.slice(start, end), end);
    };
  if (placeholder.isEnclosed === true)
    return (attempt, start) => {
      const end = attempt.scanner.endOfGroup(start - 1);
      return end < 0 ? -1 : accept(attempt, attempt.scanner.text.slice(start - 1, end), end - 1);
    };
  if (!/^\S/.test(suffix))
    return (attempt, start) => {
      const end = attempt.scanner.endOfValue(start);
      return accept(attempt, withoutPunctuation(attempt.scanner.text.slice(start, end)), end);
    };
  const stop = { pattern: next, first: suffix.charAt(0) };
  // A single mark may also occur inside the value, and no further text of the pattern shows which one is meant.
  const isWeak = following !== "value" && /^[.,:;]$/.test(suffix);
  return (attempt, start) => {
    const { scanner } = attempt;
    const { text } = scanner;
    const word = isWeak ? text.slice(start, scanner.endOfValue(start)) : "";
    if (isWeak && word.endsWith(suffix) && (following === "end" || suffix === "."))
      return accept(attempt, word.slice(0, -1), start + word.length - 1);
    const end = scanner.endOfValue(start, stop);
    if (text[end] !== stop.first) return -1;
    const position = accept(attempt, text.slice(start, end), end);
    if (isWeak && position >= 0 && matchesAt(INNER_PUNCTUATION, text, end)) attempt.cutWord = word;
    return position;
  };
};
