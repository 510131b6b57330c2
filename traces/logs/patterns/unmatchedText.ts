// A pattern matches anywhere in a line, so `vote {n}` also matches `rejected vote 1`. Only the user knows whether the
// remaining words change the meaning.

import { excerpt, jsonText, QUOTED } from "../../format/jsonValue.ts";
import type { Problem } from "../../problem.ts";
import { findEmbeddedJson } from "../recordKinds.ts";
import { LOGGER_PAIR, TRAILING_LOGGER, withoutHeader } from "./lineHeader.ts";
import type { TextMatch } from "./matchPattern.ts";
import { isOutcomeField, isOutcomeValue } from "./outcomeWords.ts";
import { escapePattern } from "./parsePattern.ts";
import type { PatternRow } from "./patternTypes.ts";
import { fieldSourcesOf, hasLogfmtMessage, textsOf } from "./recordText.ts";
import type { RecordDoubt } from "../converters/convertResult.ts";

/** A symbol such as ✗ counts as a word, and so does a sign directly before the match, or alone at the end. */
const WORD = /[\p{L}\p{N}\p{So}]/u;
const SIGN = /(?<!\S)[-+!~]$/;

const PAIR = new RegExp(
  String.raw`(?<![^\s,;])(?:${LOGGER_PAIR}|([\w.@-]+)=(?:${QUOTED}|'[^']*'|\[[^[\]]*\]|[^\s,;]*))`,
  "g",
);

const readsField = ({ placeholders }: PatternRow, path: string): boolean =>
  placeholders.some(({ field }) => field === path);

/** Removes the pairs that a logger adds, or that the row reads as fields. */
const withoutKnownPairs = (text: string, row: PatternRow): string =>
  text.includes("=")
    ? text.replaceAll(PAIR, (pair, key?: string) => (key === undefined || readsField(row, key) ? "" : pair))
    : text;

const wordsBefore = (text: string, row: PatternRow): string => {
  const rest = withoutHeader(text);
  if (rest === "") return rest;
  const unknown = withoutKnownPairs(rest.replace(/(?<!\S)(?:msg|message|event)=["']?$/, ""), row);
  return WORD.test(unknown) || SIGN.test(rest) ? rest : "";
};

const wordsAfter = (text: string, row: PatternRow): string => {
  if (text === "") return text;
  const rest = (findEmbeddedJson(text)?.[0] ?? text).replace(TRAILING_LOGGER, "").trimEnd();
  return WORD.test(withoutKnownPairs(rest, row)) || /\s[-+!?]$/.test(rest) ? rest : "";
};

/** Returns CFG123 if a row leaves a part of a record unread that may deny the step. */
export const findUnmatchedText = (
  row: PatternRow,
  match: TextMatch,
  record: unknown,
): RecordDoubt | undefined => {
  const { text, start, end } = match;
  const before = row.beginsWithStar ? "" : wordsBefore(text.slice(0, start), row);
  const after = row.endsWithStar ? "" : wordsAfter(text.slice(end), row);
  if (before !== "" || after !== "")
    return { code: "CFG123", describe: () => describeWords(row, before, after) };
  if (text === record && end === text.length) return undefined;
  const prefix = row.beginsWithStar ? undefined : findWordsBeforeJson(row, text, record);
  if (prefix !== undefined) return { code: "CFG123", describe: () => describePrefix(row, prefix) };
  if (row.endsWithStar) return undefined;
  const loose = findWordsAmongPairs(text, record);
  if (loose !== undefined) return { code: "CFG123", describe: () => describeLooseWords(row, loose) };
  const field = findUnreadOutcome(row, match, record);
  return field === undefined ? undefined : { code: "CFG123", describe: () => describeField(row, field) };
};

/** For a message inside JSON, as in `dropped {"msg":"vote"}`. */
const findWordsBeforeJson = (row: PatternRow, message: string, record: unknown): string | undefined => {
  const texts = textsOf(record);
  return texts
    .slice(texts.indexOf(message) + 1)
    .map((text) => wordsBefore(findEmbeddedJson(text)?.[0] ?? "", row))
    .find((words) => words !== "");
};

/** For a message of logfmt, as in `level=info msg="vote" rejected`. */
const findWordsAmongPairs = (message: string, record: unknown): string | undefined => {
  const texts = textsOf(record);
  return texts
    .slice(texts.indexOf(message) + 1)
    .map((text) => (hasLogfmtMessage(text) ? withoutPairs(text) : ""))
    .find((words) => WORD.test(words));
};

/** Keeps a key of the message if it occurs again, because the line then has two records. */
const withoutPairs = (line: string): string => {
  const keys = new Set<string | undefined>();
  const isRepeated = (key?: string): boolean => keys.size === keys.add(key).size;
  return line
    .replaceAll(PAIR, (pair, key?: string) =>
      /^(?:msg|message|event)=/.test(pair) && isRepeated(key) ? pair : "",
    )
    .trim();
};

const MAX_FIELD_DEPTH = 16;

const isContainer = (value: unknown): value is object => typeof value === "object" && value !== null;

/** Most fields next to a message are only context, but a boolean or an error may say that the step failed. */
const findUnreadOutcome = (
  row: PatternRow,
  { text, end }: TextMatch,
  record: unknown,
): string | undefined => {
  const search = (source: unknown, prefix: string, depth: number): string | undefined => {
    if (!isContainer(source) || depth === MAX_FIELD_DEPTH) return undefined;
    for (const key in source) {
      // A duplicate key has a getter that throws.
      const value: unknown = Object.getOwnPropertyDescriptor(source, key)?.value;
      const isSecondMessage = key === "message" && "msg" in source;
      const isOutcome =
        value !== text &&
        value !== null &&
        value !== "" &&
        (isOutcomeValue(key, value) || isOutcomeField(key) || isSecondMessage);
      if ((!isOutcome && !isContainer(value)) || readsField(row, prefix + key)) continue;
      const found = isOutcome ? prefix + key : search(value, `${prefix}${key}.`, depth + 1);
      if (found !== undefined) return found;
    }
    return undefined;
  };
  const texts = textsOf(record);
  return [
    ...fieldSourcesOf(record, texts.slice(texts.indexOf(text) + 1)),
    findEmbeddedJson(text.slice(end))?.[1],
  ]
    .map((source) => search(source, "", 0))
    .find((path) => path !== undefined);
};

const MAX_SUGGESTED_LENGTH = 80;

const toLiteral = (words: string): string => escapePattern(words).replaceAll(/\s+/g, " ");

/** Words with digits differ from line to line. A `null` row keeps them, or it would skip real steps too. */
const toPattern = (words: string): string =>
  toLiteral(words).replaceAll(/(?<=[ =])[\w.-]*\d[\w-]*(?= |$)/g, "{_}");

type Wording = Pick<Problem, "message" | "repair">;

const rowText = (pattern: string, { action }: PatternRow): string =>
  `${jsonText(pattern)}: ${jsonText(action)}`;

const describeWords = (row: PatternRow, before: string, after: string): Wording => {
  const pattern = row.pattern.trim();
  const head = before.length > MAX_SUGGESTED_LENGTH ? "*" : "";
  const tail = after.length > MAX_SUGGESTED_LENGTH ? "*" : "";
  // The space before `{c=client}` would have to be in the line.
  const [, text = "", fields = ""] = /^(.*?)((?:\s*\{[^{}=]*=[^{}]*\}(?!\}))*)$/s.exec(pattern) ?? [];
  const extend = (middle: string, write: (words: string) => string): string =>
    head +
    write(before.slice(-MAX_SUGGESTED_LENGTH)) +
    middle +
    write(after.slice(0, MAX_SUGGESTED_LENGTH)) +
    tail;
  const unchecked = text.replaceAll(/\{\{|\}\}|\{[^{}]*\}/g, (token) => {
    if (token.length === 2 || token.includes("=")) return token.length === 2 ? token : "";
    return token.includes("@time") ? "{@time}" : "{_}";
  });
  const star = /\s$/.test(before) && !text.startsWith("{") ? "* " : "*";
  const starred = (before === "" ? "" : star) + text + (/^\s/.test(after) ? " *" : after && "*");
  const words = [before, after].flatMap((part) => (part === "" ? [] : excerpt(part.trim())));
  return {
    message: `the pattern ${jsonText(row.pattern)} leaves ${words.join(" and ")} unmatched, which may change the meaning of this line`,
    repair: `Above that row, add ${jsonText(extend(unchecked, toLiteral))}: null to skip such lines, or ${rowText(extend(text, toPattern) + fields, row)} to check them. If any text may be there, change the row to ${rowText(starred + fields, row)}.`,
  };
};

const describePrefix = (row: PatternRow, words: string): Wording => ({
  message: `the pattern ${jsonText(row.pattern)} leaves ${excerpt(words.trim())} unmatched, which may change the meaning of this line`,
  repair: `Above that row, add ${jsonText(`${toLiteral(words.slice(0, MAX_SUGGESTED_LENGTH))}*`)}: null to skip such lines. If any text may be there, change the row to ${rowText(`*${row.pattern}`, row)}.`,
});

const describeLooseWords = (row: PatternRow, words: string): Wording => ({
  message: `the pattern ${jsonText(row.pattern)} leaves ${excerpt(words)} unmatched, which may change the meaning of this line`,
  repair: `Above that row, add ${jsonText(toLiteral(words.slice(0, MAX_SUGGESTED_LENGTH)))}: null to skip such lines. If any text may be there, change the row to ${rowText(`${row.pattern}*`, row)}.`,
});

const describeField = (row: PatternRow, field: string): Wording => ({
  message: `the pattern ${jsonText(row.pattern)} does not read the field ${excerpt(field)}, which may say that the step failed`,
  repair: `If the field does not matter, change the row to ${rowText(`${row.pattern} {_=${field}}`, row)}. If it decides whether the record is a step, write fromLog in place of patterns.`,
});
