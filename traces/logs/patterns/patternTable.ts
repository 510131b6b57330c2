import { jsonText } from "../../format/jsonValue.ts";
import {
  compileAtAffixes,
  compilePattern,
  compileSkipPattern,
  hasInOrder,
  wordsOf,
  type Matcher,
  type TextMatch,
} from "./matchPattern.ts";
import { isAsserted, parsePattern, type Segment } from "./parsePattern.ts";
import type { PatternRow, PatternTable, RowMatch } from "./patternTypes.ts";
import { LineError } from "./printedValues.ts";
import { textsOf } from "./recordText.ts";
import { findUnclearColumn } from "./valueDoubts.ts";
import { findUnmatchedText } from "./unmatchedText.ts";
import { findHiddenStep, findSwallowedStep, hasLetters, resembles } from "./hiddenSteps.ts";
import { similarRowWarning } from "./skipProblems.ts";
import type { RecordDoubt } from "../converters/convertResult.ts";
import { createRepeatedPairCheck } from "./repeatedPairs.ts";

/** The action of a row that the user has yet to complete. */
export const OPEN_ACTION = "?";

const MAX_ROWS = 1000;

const NO_DOUBTS: readonly RecordDoubt[] = [];

/**
 * Returns the table, or what is wrong with it. `needsRow` says whether a record without a row would be refused. Such a
 * record is matched again at every hyphen, so `vote` takes `pre-vote` with the doubt about its unmatched words.
 */
export const parsePatternTable = (
  patterns: Readonly<Record<string, string | null>>,
  needsRow: (record: unknown) => boolean = () => false,
): PatternTable | string => {
  const entries = Object.entries(patterns);
  if (entries.length === 0 || entries.length > MAX_ROWS) return `patterns must have 1 to ${MAX_ROWS} rows`;
  const stepPatterns = entries.flatMap(([pattern, action]) => (action === null ? [] : pattern)).join("\n");
  const rows: PatternRow[] = [];
  for (const [pattern, action] of entries) {
    const parsed = parsePattern(pattern);
    if (typeof parsed === "string")
      return `the pattern ${jsonText(pattern.slice(0, 200))} is invalid: ${parsed}`;
    const words = wordsOf(parsed);
    const isChecked = action !== null || parsed.placeholders.some(({ targets }) => targets.some(isAsserted));
    // `"health": null` skips `health-check`, but `"vote": null` does not hide a step's row for `pre-vote`.
    const hidesStep = [`-${words[0] ?? ""}`, `${words.at(-1) ?? ""}-`].some((part) =>
      stepPatterns.includes(part),
    );
    let atAffixes: Matcher | undefined;
    rows.push({
      pattern,
      action,
      placeholders: parsed.placeholders,
      isChecked,
      ...(isChecked ? compilePattern(parsed) : { match: compileSkipPattern(parsed, !hidesStep) }),
      matchAtAffixes: (text) =>
        (atAffixes ??= isChecked ? compileAtAffixes(parsed) : compileSkipPattern(parsed, true))(text),
      words,
      beginsWithStar: isEmpty(parsed.segments[0]),
      endsWithStar: isEmpty(parsed.segments.at(-1)),
    });
  }
  const hasColumns = rows.some(({ matchEmptyColumns }) => matchEmptyColumns !== undefined);
  // A record is looked up to convert it, and then again to count it.
  let lastRecord: unknown;
  let lastMatch: RowMatch | undefined;
  const find = (record: unknown): RowMatch | undefined => {
    if (record === lastRecord) return lastMatch;
    const texts = textsOf(record);
    // Only `*` matches a record without a message.
    lastMatch = findRow(rows, texts.length === 0 ? [""] : texts, "match");
    if (hasColumns && (lastMatch === undefined || rows[lastMatch.index]?.pattern === "*"))
      lastMatch = findRow(rows.slice(0, lastMatch?.index), texts, "matchEmptyColumns") ?? lastMatch;
    if (lastMatch === undefined && needsRow(record)) lastMatch = findRow(rows, texts, "matchAtAffixes");
    lastRecord = record;
    return lastMatch;
  };
  return { rows, find, ...createDoubtFinders(rows, find) };
};

const createDoubtFinders = (
  rows: readonly PatternRow[],
  find: PatternTable["find"],
): Pick<PatternTable, "findSimilar" | "findDoubts"> => {
  const steps = rows.filter(({ isChecked }) => isChecked);
  const stepsBelow = rows.map((_, index) => rows.slice(index + 1).filter(({ isChecked }) => isChecked));
  const pairChecks = rows.map(createRepeatedPairCheck);
  const findSimilar: PatternTable["findSimilar"] = (record) => {
    const texts = textsOf(record);
    const similar = steps.filter((row) => texts.some((text) => resembles(text, row)));
    const inOrder = similar.find(
      (row) => hasLetters(row) && texts.some((text) => hasInOrder(text, row.words)),
    );
    const row = inOrder ?? similar[0];
    return row && similarRowWarning(row.pattern);
  };
  const findSkipDoubts = (
    record: unknown,
    row: PatternRow,
    skip: TextMatch,
    below: readonly PatternRow[],
  ) => {
    const { index = -1, match } = (below.length > 0 && findRow(below, textsOf(record), "match")) || {};
    if (match !== undefined) return below[index] && findHiddenStep(skip, below[index], match, record);
    // The counter of skipped records asks `findSimilar` about the lines of `*`.
    return row.pattern === "*" ? undefined : findSwallowedStep(row, skip, steps);
  };
  const findDoubts = (record: unknown): readonly RecordDoubt[] => {
    const { index = -1, match } = find(record) ?? {};
    const row = rows[index];
    if (row === undefined || match === undefined) return NO_DOUBTS;
    if (!row.isChecked) {
      const doubt = findSkipDoubts(record, row, match, stepsBelow[index] ?? []);
      return doubt ? [doubt] : NO_DOUBTS;
    }
    const unmatched = findUnmatchedText(row, match, record);
    const repeated = pairChecks[index]?.(match, record);
    if ((unmatched ?? repeated) === undefined && match.remarks.length === 0) return NO_DOUBTS;
    return [unmatched, repeated, findUnclearColumn(row, match)].filter((doubt) => doubt !== undefined);
  };
  return { findSimilar, findDoubts };
};

const isEmpty = (segment: Segment | undefined): boolean =>
  segment?.prefix === "" && segment.captures.length === 0;

const findRow = (
  rows: readonly PatternRow[],
  texts: readonly string[],
  matcher: "match" | "matchEmptyColumns" | "matchAtAffixes",
): RowMatch | undefined => {
  let index = 0;
  try {
    for (const row of rows) {
      for (const text of texts) {
        const match = matcher === "match" ? row.match(text) : row[matcher]?.(text);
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
