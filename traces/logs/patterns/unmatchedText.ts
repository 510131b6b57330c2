// A pattern matches anywhere in a line, so `vote {n}` also matches `rejected vote 1`. Only the user knows whether the
// remaining words change the meaning.

import { excerpt, jsonText, QUOTED } from "../../format/jsonValue.ts";
import type { Problem } from "../../problem.ts";
import { findEmbeddedJson } from "../recordKinds.ts";
import { LOGGER_PAIR, TRAILING_LOGGER, withoutHeader } from "./lineHeader.ts";
import type { TextMatch } from "./matchPattern.ts";
import { isOutcomeField, isOutcomeValue } from "./outcomeWords.ts";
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

/** A part of a record that a row leaves unread, and that may deny the step. */
export type Unmatched =
  /** The rest of the message. */
  | { readonly kind: "words"; readonly before: string; readonly after: string }
  /** The words before the JSON that has the message, or among the pairs of logfmt. */
  | { readonly kind: "prefix" | "loose"; readonly words: string }
  | { readonly kind: "field"; readonly fields: readonly string[] };

export const findUnmatched = (row: PatternRow, match: TextMatch, record: unknown): Unmatched | undefined => {
  const { text, start, end } = match;
  const before = row.beginsWithStar ? "" : wordsBefore(text.slice(0, start), row);
  const after = row.endsWithStar ? "" : wordsAfter(text.slice(end), row);
  if (before !== "" || after !== "") return { kind: "words", before, after };
  if (text === record && end === text.length) return undefined;
  const prefix = row.beginsWithStar ? undefined : findWordsBeforeJson(row, text, record);
  if (prefix !== undefined) return { kind: "prefix", words: prefix };
  if (row.endsWithStar) return undefined;
  const loose = findWordsAmongPairs(text, record);
  if (loose !== undefined) return { kind: "loose", words: loose };
  const fields = findUnreadOutcomes(row, match, record);
  return fields.length === 0 ? undefined : { kind: "field", fields };
};

/** Returns CFG123. Its advice is general, until rowAdvice.ts has tried a row. */
export const findUnmatchedText = (
  row: PatternRow,
  match: TextMatch,
  record: unknown,
): RecordDoubt | undefined => {
  const unmatched = findUnmatched(row, match, record);
  return unmatched && { code: "CFG123", describe: () => describe(row, unmatched) };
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

/** The number of unread fields that a suggested row may name. */
const MAX_FIELDS = 10;

const isContainer = (value: unknown): value is object => typeof value === "object" && value !== null;

/** Most fields next to a message are only context, but a boolean or an error may say that the step failed. */
const findUnreadOutcomes = (
  row: PatternRow,
  { text, end }: TextMatch,
  record: unknown,
): readonly string[] => {
  const paths: string[] = [];
  const search = (source: unknown, prefix: string, depth: number): void => {
    if (!isContainer(source) || depth === MAX_FIELD_DEPTH) return;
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
      if (!isOutcome) search(value, `${prefix}${key}.`, depth + 1);
      else if (paths.length < MAX_FIELDS && !paths.includes(prefix + key)) paths.push(prefix + key);
    }
  };
  const texts = textsOf(record);
  for (const source of fieldSourcesOf(record, texts.slice(texts.indexOf(text) + 1))) search(source, "", 0);
  search(findEmbeddedJson(text.slice(end))?.[1], "", 0);
  return paths;
};

const describe = ({ pattern }: PatternRow, unmatched: Unmatched): Pick<Problem, "message" | "repair"> => {
  if (unmatched.kind === "field")
    return {
      message: `the pattern ${jsonText(pattern)} ignores the field ${excerpt(unmatched.fields[0])}, which may say that the step failed`,
      repair: "If the field decides whether a record is a step, write fromLog in place of patterns.",
    };
  const parts = unmatched.kind === "words" ? [unmatched.before, unmatched.after] : [unmatched.words];
  const words = parts.flatMap((part) => (part === "" ? [] : excerpt(part.trim())));
  return {
    message: `the pattern ${jsonText(pattern)} ignores ${words.join(" and ")} in this line`,
    repair: "Above that row, add a row that also has these words, with null if such lines are not steps.",
  };
};
