// Writes the rows that may describe a line, the best first. proposeRows.ts tries them before any is proposed.
import { isObject } from "../../../traces/format/jsonValue.ts";
import { findSimilarRow } from "../../../traces/logs/patterns/hiddenSteps.ts";
import { isDenial, isOutcomeField, isOutcomeValue } from "../../../traces/logs/patterns/outcomeWords.ts";
import { OPEN_ACTION } from "../../../traces/logs/patterns/patternTable.ts";
import type { PartialMatch, PatternRow, PatternTable } from "../../../traces/logs/patterns/patternTypes.ts";
import { fieldSourcesOf } from "../../../traces/logs/patterns/recordText.ts";
import { valueAtEdge, type Evidence, type Side } from "./evidence.ts";
import {
  isWord,
  messageIn,
  OUTCOME,
  patternOf,
  patternParts,
  tokenize,
  withoutUnknownWords,
  type Token,
} from "./lineTokens.ts";
import { escapePattern } from "../../../traces/logs/patterns/parsePattern.ts";

export interface Candidate {
  readonly pattern: string;
  /** It is `OPEN_ACTION` if the line may be a step or not, so that only the user can choose. */
  readonly action: string | null;
}

/** A longer text around a match is not spelled out. */
const MAX_LENGTH = 300;

interface ReadToken extends Token {
  /** Set for a value that may say whether the step succeeded, as in `rc=0` and `-> 409`. It is spelled out. */
  readonly isOutcome?: true;
}

const tokensOf = (text: string, { isValue }: Evidence): readonly ReadToken[] =>
  tokenize(text, () => false).map((token, index, tokens) => {
    const isMasked = token.isValue || (isWord(token) && isValue(token.text) && !OUTCOME.test(token.text));
    return isMasked && mayBeResult(token, tokens.slice(Math.max(0, index - 3), index))
      ? { ...token, isValue: false, isOutcome: true }
      : { ...token, isValue: isMasked };
  });

const RESULT_KEY =
  /^(?:rc|rv|ret(?:val|urn(?:ed|s)?)?|exit|code|http|response|(?:exit|ret(?:urn)?|resp(?:onse)?)_?code)$/i;

const mayBeResult = ({ text }: Token, previous: readonly Token[]): boolean => {
  const before = previous.map((token) => (token.followsSpace ? " " : "") + token.text).join("");
  const [, key = ""] = /(\w+)["']? ?[=:(]?$/.exec(before) ?? [];
  const isCode = /^-?\d{1,3}$/.test(text);
  return (
    isOutcomeField(key) ||
    isOutcomeValue(key, text) ||
    isOutcomeField(text.replace(/.*\//, "")) ||
    (isCode && (RESULT_KEY.test(key) || /(?:[-=]>| =)$/.test(before)))
  );
};

/** Returns the rows for a line that no row matches. They are meant for the config file, so they have only its shape. */
export const skipCandidates = (
  record: unknown,
  texts: readonly string[],
  { rows, headers }: PatternTable,
  evidence: Evidence,
): readonly Candidate[] => {
  const line = texts.find((text) => text !== "") ?? "";
  const hasHeader = headers.some(({ match }) => match !== undefined);
  const message = messageIn(line, hasHeader) || line.trim();
  const tokens = shapeWithWord(tokensOf(message, evidence), evidence);
  const values = fieldSourcesOf(record, texts)
    .filter(isObject)
    .flatMap((fields) => Object.values(fields));
  const isOpen = [message, ...values].some(
    (text) => typeof text === "string" && evidence.namesUnmappedAction(text),
  );
  const action = isOpen || mayBeStep(message, rows) ? OPEN_ACTION : null;
  // A value may end elsewhere for a pattern than for the tokens, and a long message is not read to its end.
  const starred = patternParts(tokens)
    .join("")
    .replaceAll(/\{_\}(?:[^\p{L}{]*\{_\})*/gu, "*");
  const fallbacks = tokens.some(isWord) ? [starred, `${starred.replace(/\s*\*$/, "")} *`] : [];
  const words = message
    .split(/\s+/)
    .map((word, index) => (index === 0 && /^\W+$/.test(word) ? escapePattern(word) : "{_}"));
  const patterns = [patternOf(tokens), ...fallbacks, words.join(" ")].filter(isSpecific);
  return [...withTimeOfSteps(patterns, rows), ...patterns].map((pattern) => ({ pattern, action }));
};

/** A row of placeholders and separators would also skip a step that has been reworded. */
const isSpecific = (pattern: string): boolean => /[^\s*:.,]/.test(pattern.replaceAll("{_}", ""));

/** A shape has only common English words. If there are none, it keeps the first word of several, which is seldom a secret. */
const shapeWithWord = (tokens: readonly Token[], { isDeclared }: Evidence): readonly Token[] => {
  const shape = withoutUnknownWords(tokens, isDeclared);
  const first = tokens.findIndex(isWord);
  if (shape.some(isWord) || first < 0 || tokens.length < 2) return shape;
  return [...tokens.slice(0, first + 1), ...withoutUnknownWords(tokens.slice(first + 1), () => false)];
};

/** If the rows of steps begin with their time, a row for another line reads it too, so that deadlines can pass. */
const withTimeOfSteps = (patterns: readonly string[], rows: readonly PatternRow[]): readonly string[] => {
  const [time] = rows.flatMap(
    ({ pattern }) => /^[*[]?\{@(?:time|seconds|ms)\b[^{}]*\}\]?/.exec(pattern) ?? [],
  );
  if (time === undefined) return [];
  const [pattern] = patterns;
  if (pattern === undefined) return [];
  const bare = pattern.replace(/^(?:\{_\} )+/, "");
  return [0, 1, 2, 3].map((words) => `${time} ${"{_} ".repeat(words)}${bare}`);
};

const lettersOf = (text: string): readonly string[] =>
  text.toLowerCase().match(/(?<![\p{L}\d])\p{L}{2,}(?![\p{L}\d])/gu) ?? [];

/** Returns whether a message has the words of a step, or all but one, and does not plainly deny it. */
const mayBeStep = (message: string, rows: readonly PatternRow[]): boolean => {
  const steps = rows.filter(({ isChecked }) => isChecked);
  const words = lettersOf(message);
  const isReworded = (row: PatternRow): boolean => {
    const own = lettersOf(row.words.join(" "));
    const missing = own.filter((word) => !words.includes(word)).length;
    return own.length > 2 && missing === 1 && words.length <= own.length + row.placeholders.length;
  };
  return !words.some(mayDeny) && (findSimilarRow(steps, [message]) !== undefined || steps.some(isReworded));
};

/** Splits off the placeholders at the end of a pattern that match no text, such as `{c=client}`. */
const splitFields = (pattern: string): readonly [text: string, fields: string] => {
  const [, text = "", fields = ""] = /^(.*?)((?:\s*\{[^{}=]*=[^{}]*\}(?!\}))*)$/s.exec(pattern.trim()) ?? [];
  return [text, fields];
};

/** Returns the rows for a line of which a row matches only a part. */
export const extendedCandidates = (partial: PartialMatch, evidence: Evidence): readonly Candidate[] => {
  const { row, match, before, after, isOutside } = partial;
  const [text, fields] = splitFields(row.pattern);
  const starred = { pattern: `${before && "* "}${text}${after && " *"}${fields}`, action: OPEN_ACTION };
  if (isOutside || Math.max(before.length, after.length) > MAX_LENGTH) return [starred];
  const [head, tail] = [tokensOf(before, evidence), tokensOf(after, evidence)];
  const [headGap, tailGap] = [/\s$/.test(before) ? " " : "", /^\s/.test(after) ? " " : ""];
  const isOpen =
    isNamePart(valueAtEdge(row, match, "before"), "before", headGap ? head.at(-1) : undefined, evidence) ||
    isNamePart(valueAtEdge(row, match, "after"), "after", tailGap ? tail[0] : undefined, evidence) ||
    [...head, ...tail].some(({ isOutcome }) => isOutcome) ||
    ALARM.test(match.text) ||
    evidence.namesUnmappedAction(`${before} ${after}`) ||
    (`${before} ${after}`.match(/\p{Lu}?\p{Ll}+|\p{Lu}+/gu) ?? []).some(mayDeny);
  // A mark that ends a sentence is no part of the value before it, but the match includes it.
  const [mark = ""] = /[,;:.]$/.exec(match.text.slice(0, match.end)) ?? [];
  const ending = tail.length > 0 && text.endsWith("}") && !match.values.at(-1)?.endsWith(mark) ? mark : "";
  const pattern = patternOf(head) + headGap + text + ending + tailGap + patternOf(tail) + fields;
  return [{ pattern, action: isOpen ? OPEN_ACTION : row.action }, starred];
};

/** A level or a symbol that may report a failure. */
const ALARM = /\b(?:WARN(?:ING)?|ERROR|FATAL|SEVERE|CRITICAL)\b|[✗✘❌⚠⛔]/u;

const mayDeny = (word: string): boolean => isDenial(word) || /^(?:cannot|dry|false|pre|would)$/i.test(word);

/** In `web-1 worker-4` and `Ann Smith`, a row for the second word would make different names equal. */
const isNamePart = (
  value: string | undefined,
  side: Side,
  neighbor: Token | undefined,
  evidence: Evidence,
): boolean => {
  if (value === undefined || neighbor === undefined || /^\d+$/.test(value)) return false;
  const isName = neighbor.isValue
    ? /^[\p{L}\p{N}]/u.test(neighbor.text)
    : [value, neighbor.text].every((word) => /^\p{Lu}\p{Ll}/u.test(word));
  return isName && !evidence.isWhole(value, side);
};
