import { jsonText } from "../../format/jsonValue.ts";
import { compilePattern, hasInOrder, wordsOf } from "./matchPattern.ts";
import { parsePattern, type Segment } from "./parsePattern.ts";
import type { Doubt, PatternRow, PatternTable, RowMatch } from "./patternTypes.ts";
import { LineError } from "./printedValues.ts";
import { textsOf } from "./recordText.ts";
import { findUnmatchedText } from "./unmatchedText.ts";

/** The action of a row that the user has yet to complete. */
export const OPEN_ACTION = "?";

const MAX_ROWS = 1000;

/** Returns the table, or what is wrong with it. */
export const parsePatternTable = (
  patterns: Readonly<Record<string, string | null>>,
): PatternTable | string => {
  const entries = Object.entries(patterns);
  if (entries.length === 0 || entries.length > MAX_ROWS) return `patterns must have 1 to ${MAX_ROWS} rows`;
  const rows: PatternRow[] = [];
  for (const [pattern, action] of entries) {
    const parsed = parsePattern(pattern);
    if (typeof parsed === "string")
      return `the pattern ${jsonText(pattern.slice(0, 200))} is invalid: ${parsed}`;
    rows.push({
      pattern,
      action,
      placeholders: parsed.placeholders,
      match: compilePattern(parsed),
      words: wordsOf(parsed),
      beginsWithStar: isEmpty(parsed.segments[0]),
      endsWithStar: isEmpty(parsed.segments.at(-1)),
    });
  }
  // A record is looked up to convert it, and then again to count it.
  let lastRecord: unknown;
  let lastMatch: RowMatch | undefined;
  const find = (record: unknown): RowMatch | undefined => {
    if (record === lastRecord) return lastMatch;
    const texts = textsOf(record);
    // Only `*` matches a record without a message.
    lastMatch = findRow(rows, texts.length === 0 ? [""] : texts);
    lastRecord = record;
    return lastMatch;
  };
  const steps = rows.filter(({ action, words }) => action !== null && /\p{L}/u.test(words.join("")));
  const findSimilar = (record: unknown): PatternRow | undefined => {
    const texts = textsOf(record);
    return steps.find(({ words }) => texts.some((text) => hasInOrder(text, words)));
  };
  const findDoubts = (record: unknown): readonly Doubt[] => {
    const { index = -1, match } = find(record) ?? {};
    const row = rows[index];
    const doubt = row && match && row.action !== null ? findUnmatchedText(row, match, record) : undefined;
    return doubt === undefined ? [] : [doubt];
  };
  return { rows, find, findSimilar, findDoubts };
};

const isEmpty = (segment: Segment | undefined): boolean =>
  segment?.prefix === "" && segment.captures.length === 0;

const findRow = (rows: readonly PatternRow[], texts: readonly string[]): RowMatch | undefined => {
  let index = 0;
  try {
    for (const row of rows) {
      for (const text of texts) {
        const match = row.match(text);
        if (match !== undefined) return { index, values: match.values, match };
      }
      index += 1;
    }
    return undefined;
  } catch (error) {
    if (error instanceof LineError) return { index, values: error };
    throw error;
  }
};
