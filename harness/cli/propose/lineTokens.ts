import { findValues, type IsDeclared } from "../../../traces/logs/lineShape.ts";
import { findEmbeddedJson } from "../../../traces/logs/recordKinds.ts";
import { TIMESTAMP } from "../../../traces/logs/times/timeScanner.ts";
import { TRAILING_LOGGER, withoutHeader } from "../../../traces/logs/patterns/lineHeader.ts";
import { escapePattern } from "../../../traces/logs/patterns/parsePattern.ts";
import { matchesAt, ValueScanner, withoutPunctuation } from "../../../traces/logs/patterns/printedValues.ts";

/** A word, a punctuation mark or a value of a message. */
export interface Token {
  readonly text: string;
  readonly isValue: boolean;
  readonly followsSpace: boolean;
}

/** Only this many characters at the start of a message are read. */
const MAX_LENGTH = 1000;

/** Returns the message of a line, without what the logger adds, and without JSON after it. `hasHeader` says that a declared header is gone. */
export const messageIn = (line: string, hasHeader = false): string => {
  const whole = (findEmbeddedJson(line)?.[0] ?? line).trim();
  const text = hasHeader ? whole : withoutHeader(whole);
  return text.length > MAX_LENGTH
    ? text.slice(0, Math.max(0, text.lastIndexOf(" ", MAX_LENGTH)))
    : text.replace(TRAILING_LOGGER, "");
};

/**
 * Matches a word, a number, a path or an address, such as `can't`, `-1,024.5`, `raft::Node`, `C:/logs/a.log` or
 * `10.0.0.1:8080`. In `pid:12`, it matches only the key `pid`, and in `done.`, it leaves out the period.
 */
const WORD =
  /(?:(?<![^\s=:])-(?=\d))?[\p{L}\p{N}_/\\](?:(?:[.@%+-]*|::|(?<=\d),(?=\d)|:(?=[/\\])|(?<!(?:^|[\s(,[{])(?:\p{L}\.)?\p{L}+):(?=\d)|'(?=[st]\b))[\p{L}\p{N}_/\\])*/uy;

const GROUP_START = /["'{[]|<\w/y;

/** Matches a word that may tell what happened, unless it is a key. */
export const OUTCOME: RegExp =
  /(?<![\p{L}/])(?:\p{L}{2,}(?:ed|ing)|up|down|on|off|in|out|to|from|ok|yes|no|not|never|is|was|has|won|lost|true|false|success|fail|failure|err|error|timeout)(?![\p{L}/]|["']?[=:])/iu;

/** Matches a number, an id, a path, an address or a list. Anything else may be a word such as "rejected". */
const VALUE = /^\P{L}*$|[\d\\@,]|(?<!\p{L})\/|\/.*[/.]|^[a-f]{8,}$/u;

/** Matches two words in a row, as in `[PUB news 5]` or `"stale term 2"`. */
const PHRASE = /(?<![\p{L}\d])\p{L}+ [\p{L}\d]/u;

/** Splits a text into tokens. `isName` recognizes the words that only look like values, such as `Phase1a`. */
export const tokenize = (text: string, isName: (text: string) => boolean): readonly Token[] => {
  const scanner = new ValueScanner(text);
  const endOfWhole = (start: number): number => {
    if (/\w=$/.test(text.slice(Math.max(0, start - 2), start))) {
      const end = scanner.endOfValue(start, { pattern: /[,;]\w+=/y, first: "," });
      return start + withoutPunctuation(text.slice(start, end)).length;
    }
    const isGroup = matchesAt(GROUP_START, text, start) && !/\w/.test(text.charAt(start - 1));
    return isGroup ? Math.max(start, scanner.endOfGroup(start)) : start;
  };
  const readAt = (start: number): readonly [word: string, isValue: boolean] => {
    const whole = text.slice(start, endOfWhole(start));
    if (whole !== "" && !OUTCOME.test(whole) && !PHRASE.test(whole)) return [whole, VALUE.test(whole)];
    if (!matchesAt(WORD, text, start)) return [text.charAt(start), false];
    const word = text.slice(start, WORD.lastIndex);
    return [word, VALUE.test(word)];
  };
  const tokens: Token[] = [];
  // The names of days and months in a time are values too.
  let endOfTime = 0;
  for (let start = 0; start < text.length; start += 1) {
    if (/\s/.test(text.charAt(start))) continue;
    if (start >= endOfTime && matchesAt(TIMESTAMP, text, start)) endOfTime = TIMESTAMP.lastIndex;
    const [word, looksLikeValue] = readAt(start);
    const token = {
      text: word,
      isValue: (looksLikeValue && !isName(word)) || (start < endOfTime && /\w/.test(word)),
      followsSpace: tokens.length > 0 && /\s/.test(text.charAt(start - 1)),
    };
    const joined = token.isValue && !token.followsSpace && tokens.at(-1)?.isValue ? tokens.pop() : undefined;
    tokens.push(joined ? { ...joined, text: joined.text + word } : token);
    start += word.length - 1;
  }
  return tokens;
};

export const isWord = (token: Token | undefined): boolean =>
  token?.isValue === false && /\p{L}/u.test(token.text);

/** Turns into values all words that the shape of a line does not show. */
export const withoutUnknownWords = (tokens: readonly Token[], isDeclared: IsDeclared): readonly Token[] => {
  const values = findValues(
    tokens.map(({ text, followsSpace }) => (followsSpace ? " " : "") + text).join(""),
    isDeclared,
  );
  const shape: Token[] = [];
  let end = 0;
  for (const token of tokens) {
    const start = end + Number(token.followsSpace);
    end = start + token.text.length;
    const overlaps = values.some(([from, to]) => from < end && start < to);
    // Punctuation next to a number, as in `#1`, has no word to hide.
    const isHidden = ([from, to]: (typeof values)[number]): boolean => from < start && end < to;
    const isValue = token.isValue || (overlaps && (/\p{L}/u.test(token.text) || values.some(isHidden)));
    const joined = isValue && !token.followsSpace && shape.at(-1)?.isValue ? shape.pop() : undefined;
    shape.push(joined ? { ...joined, text: joined.text + token.text } : { ...token, isValue });
  }
  return shape;
};

export const patternParts = (tokens: readonly Token[]): readonly string[] =>
  tokens.map(
    ({ text, isValue, followsSpace }) => (followsSpace ? " " : "") + (isValue ? "{_}" : escapePattern(text)),
  );

/** Returns a pattern for the whole text. It has no `*`, which would also match a further word such as "not". */
export const patternOf = (tokens: readonly Token[]): string => patternParts(tokens).join("");
