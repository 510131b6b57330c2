// Writes the rows that may settle a doubt about a line. rowAdvice.ts tries them before any is suggested.

import { isWord, messageIn, OUTCOME, patternOf, tokenize, type Token } from "./lineTokens.ts";
import type { TextMatch } from "./matchPattern.ts";
import { isDenial } from "./outcomeWords.ts";
import { isUnchecked, TIME_TARGET } from "./parsePattern.ts";
import type { PatternRow } from "./patternTypes.ts";
import { textsOf } from "./recordText.ts";
import type { Unmatched } from "./unmatchedText.ts";

/** What the other lines of the logs show. */
export interface Evidence {
  /** Whether some row reads this text as a value. */
  readonly isValue: (text: string) => boolean;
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

const tokensOf = (text: string, { isValue }: Evidence): readonly Token[] =>
  tokenize(text, () => false).map((token) =>
    isWord(token) && isValue(token.text) && !OUTCOME.test(token.text) ? { ...token, isValue: true } : token,
  );

/** Returns the row for a skipped line. */
export const skipCandidate = (record: unknown, evidence: Evidence): Candidate => ({
  skip: patternOf(tokensOf(messageIn(textsOf(record)[0] ?? ""), evidence)),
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
  const isOpen = (`${before} ${after}`.match(/\p{Lu}?\p{Ll}+|\p{Lu}+/gu) ?? []).some(mayDeny);
  return isOpen ? { check, skip: extend(withoutTargets(text)), isOpen } : { check };
};

const mayDeny = (word: string): boolean => isDenial(word) || /^(?:cannot|false|pre|would)$/i.test(word);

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
