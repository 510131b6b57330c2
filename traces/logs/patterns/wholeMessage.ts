// A row must match the whole message, because only the user knows whether a further word changes its meaning, as
// `rejected` does. This file says which text around a match is no part of the message.
import { QUOTED } from "../../format/jsonValue.ts";
import { findEmbeddedJson } from "../recordKinds.ts";
import { LOGGER_PAIR, MAX_HEADER_LENGTH, TRAILING_LOGGER, withoutHeader } from "./lineHeader.ts";
import type { MessageExtent, PatternRow } from "./patternTypes.ts";
import { hasLogfmtMessage } from "./recordText.ts";

/** A symbol such as ✗ counts as a word, and so does a sign directly before the match, or alone at the end. */
const WORD = /[\p{L}\p{N}\p{So}]/u;
const SIGN = /(?<!\S)[-+!~]$/;

const PAIR = new RegExp(
  String.raw`(?<![^\s,;])(?:${LOGGER_PAIR}|([\w.@-]+)=(?:${QUOTED}|'[^']*'|\[[^[\]]*\]|[^\s,;]*))`,
  "g",
);

/** Without `hasHeader`, which says that the declared header has been removed, the usual layouts apply. */
export const createMessageExtent = (fields: ReadonlySet<string>, hasHeader: boolean): MessageExtent => {
  /** Ignores the pairs that a logger adds, or that the row reads as fields. */
  const hasWords = (text: string): boolean =>
    WORD.test(
      text.includes("=")
        ? text.replaceAll(PAIR, (pair, key?: string) => (key === undefined || fields.has(key) ? "" : pair))
        : text,
    );
  const wordsBefore = (text: string): string => {
    const rest = hasHeader ? text : withoutHeader(text);
    if (rest === "") return rest;
    return hasWords(rest.replace(/(?<!\S)(?:msg|message|event)=["']?$/, "")) || SIGN.test(rest) ? rest : "";
  };
  const wordsAfter = (text: string): string => {
    const rest = (findEmbeddedJson(text)?.[0] ?? text).replace(TRAILING_LOGGER, "").trimEnd();
    return hasWords(rest) || /\s[-+!?]$/.test(rest) ? rest : "";
  };
  return {
    wordsBefore,
    wordsAfter,
    maxStart: MAX_HEADER_LENGTH,
    isStart: (text, start) => start === 0 || wordsBefore(text.slice(0, start)) === "",
    isEnd: (text, end) => end === text.length || wordsAfter(text.slice(end)) === "",
  };
};

/**
 * Returns the words in the lines around a message: before its JSON, as in `dropped {"msg":"vote"}`, or among the pairs of
 * logfmt, as in `level=info msg="vote" rejected`.
 */
export const findOuterWords = (
  { extent, beginsWithStar, endsWithStar }: PatternRow,
  lines: readonly string[],
): { readonly before: string; readonly after: string } | undefined => {
  for (const line of lines) {
    const before = beginsWithStar ? "" : extent.wordsBefore(findEmbeddedJson(line)?.[0] ?? "");
    const after = endsWithStar || !hasLogfmtMessage(line) ? "" : withoutPairs(line);
    if (before !== "" || WORD.test(after)) return { before, after };
  }
  return undefined;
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
