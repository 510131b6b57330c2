// Writes the rows that may settle a doubt about a line. rowAdvice.ts tries them before any is suggested.

import {
  isWord,
  messageIn,
  OUTCOME,
  patternOf,
  tokenize,
  withoutUnknownWords,
  type Token,
} from "./lineTokens.ts";
import type { TextMatch } from "../../../traces/logs/patterns/matchPattern.ts";
import { isDenial, isOutcomeField, isOutcomeValue } from "../../../traces/logs/patterns/outcomeWords.ts";
import { isUnchecked, TIME_TARGET } from "../../../traces/logs/patterns/parsePattern.ts";
import type { PatternRow } from "../../../traces/logs/patterns/patternTypes.ts";
import { textsOf } from "../../../traces/logs/patterns/recordText.ts";
import type { Unmatched } from "../../../traces/logs/patterns/unmatchedText.ts";

/** What the other lines of the logs show. */
export interface Evidence {
  /** Whether some row reads this text as a value. */
  readonly isValue: (text: string) => boolean;
  /** Whether some row has this word. */
  readonly isDeclared: (word: string) => boolean;
  /** Whether some line shows that this value has no further word on that side. */
  readonly isWhole: (value: string, side: Side) => boolean;
}

export type Side = "before" | "after";

export interface Candidate {
  /** The row that checks such lines. */
  readonly check?: string;
  /** The row that skips them. */
  readonly skip?: string;
  /** Set if the line may deny the step, so that only the user can choose. */
  readonly isOpen?: boolean;
  /** Set if no row is safe, because this text may be a part of the name next to it. */
  readonly namePart?: string;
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

/** Returns the row for a skipped line. It is meant for the config file, so it has only the shape of the line. */
export const skipCandidate = (record: unknown, evidence: Evidence): Candidate => ({
  skip: patternOf(
    withoutUnknownWords(tokensOf(messageIn(textsOf(record)[0] ?? ""), evidence), evidence.isDeclared),
  ),
});

/** Splits off the placeholders at the end of a pattern that match no text, such as `{c=client}`. */
const splitFields = (pattern: string): readonly [text: string, fields: string] => {
  const [, text = "", fields = ""] = /^(.*?)((?:\s*\{[^{}=]*=[^{}]*\}(?!\}))*)$/s.exec(pattern.trim()) ?? [];
  return [text, fields];
};

const withoutTargets = (pattern: string): string =>
  pattern.replaceAll(/\{\{|\}\}|\{[^{}]*\}/g, (token) => {
    if (token.length === 2 || token.includes("=")) return token.length === 2 ? token : "";
    return token.includes(TIME_TARGET) ? `{${TIME_TARGET}}` : "{_}";
  });

/** Returns the rows for a line of which a row leaves a part unmatched. */
export const extendedCandidate = (
  row: PatternRow,
  match: TextMatch,
  unmatched: Unmatched,
  evidence: Evidence,
): Candidate => {
  const [text, fields] = splitFields(row.pattern);
  if (unmatched.kind === "field")
    return {
      check: `${row.pattern} ${unmatched.fields.map((name) => `{_=${name}}`).join(" ")}`,
      isOpen: true,
    };
  // No single text of the record has both these words and the message.
  if (unmatched.kind !== "words")
    return { check: unmatched.kind === "prefix" ? `* ${row.pattern}` : `${text} *${fields}`, isOpen: true };
  const { before, after } = unmatched;
  if (Math.max(before.length, after.length) > MAX_LENGTH) return {};
  const [head, tail] = [tokensOf(before, evidence), tokensOf(after, evidence)];
  const [headGap, tailGap] = [/\s$/.test(before) ? " " : "", /^\s/.test(after) ? " " : ""];
  const namePart =
    findNamePart(valueAtEdge(row, match, "before"), "before", headGap ? head.at(-1) : undefined, evidence) ??
    findNamePart(valueAtEdge(row, match, "after"), "after", tailGap ? tail[0] : undefined, evidence);
  if (namePart !== undefined) return { namePart };
  const extend = (middle: string): string => patternOf(head) + headGap + middle + tailGap + patternOf(tail);
  const check = extend(text) + fields;
  const isOpen =
    [...head, ...tail].some(({ isOutcome }) => isOutcome) ||
    (`${before} ${after}`.match(/\p{Lu}?\p{Ll}+|\p{Lu}+/gu) ?? []).some(mayDeny);
  return isOpen ? { check, skip: extend(withoutTargets(text)), isOpen } : { check };
};

const mayDeny = (word: string): boolean => isDenial(word) || /^(?:cannot|dry|false|pre|would)$/i.test(word);

/** Returns the value at one end of a match, if it is checked, and if no quotes or brackets delimit it. */
export const valueAtEdge = (row: PatternRow, match: TextMatch, side: Side): string | undefined => {
  const index = side === "before" ? 0 : match.values.length - 1;
  const [value = "", start = 0, placeholder] = [
    match.values[index],
    match.starts[index],
    row.placeholders[index],
  ];
  if (placeholder === undefined || isUnchecked(placeholder) || placeholder.targets.includes(TIME_TARGET))
    return undefined;
  const isAtEdge = side === "before" ? start === match.start : start + value.length === match.end;
  return isAtEdge && /^[\p{L}\p{N}]/u.test(value) ? value : undefined;
};

/** In `web-1 worker-4` and `Ann Smith`, a row for the second word would make different names equal. */
const findNamePart = (
  value: string | undefined,
  side: Side,
  neighbor: Token | undefined,
  evidence: Evidence,
): string | undefined => {
  if (value === undefined || neighbor === undefined || /^\d+$/.test(value)) return undefined;
  const isName = neighbor.isValue
    ? /^[\p{L}\p{N}]/u.test(neighbor.text)
    : [value, neighbor.text].every((word) => /^\p{Lu}\p{Ll}/u.test(word));
  return isName && !evidence.isWhole(value, side) ? neighbor.text : undefined;
};
