import { jsonText } from "../../format/jsonValue.ts";
import type { RecordDoubt } from "../converters/convertResult.ts";
import { parseHeaders, splitHeader } from "./declaredHeader.ts";
import { findPartialMatch, findSwallowedStep, unmatchedWordsProblem } from "./hiddenSteps.ts";
import { compilePattern, compileSkipPattern, isEmptySegment, wordsOf } from "./matchPattern.ts";
import { isAsserted, parsePattern } from "./parsePattern.ts";
import type { Header, Message, PatternRow, PatternTable, RowMatch } from "./patternTypes.ts";
import { LineError } from "./printedValues.ts";
import { textsOf } from "./recordText.ts";
import { createRepeatedPairCheck } from "./repeatedPairs.ts";
import { findUnreadOutcomes, unreadOutcomeError } from "./unreadFields.ts";
import { findUnclearColumn } from "./valueDoubts.ts";
import { createMessageExtent, findOuterWords } from "./wholeMessage.ts";

/** The action of a row that the user has yet to complete. */
export const OPEN_ACTION = "?";

/** The pattern that skips lines with nothing after their header. */
export const BLANK_ROW = "";

export const MAX_TABLE_ROWS = 1000;

const NO_DOUBTS: readonly RecordDoubt[] = [];

export type Rows = Readonly<Record<string, string | null>>;

/** Returns the table, or what is wrong with it. */
export const parsePatternTable = (
  patterns: Rows,
  header?: string | readonly string[],
): PatternTable | string => {
  const entries = Object.entries(patterns);
  if (entries.length === 0 || entries.length > MAX_TABLE_ROWS)
    return `patterns must have 1 to ${MAX_TABLE_ROWS} rows`;
  const headers = parseHeaders(header);
  if (typeof headers === "string") return headers;
  const rows: PatternRow[] = [];
  for (const [pattern, action] of entries) {
    const row = parseRow(pattern, action, headers);
    if (typeof row === "string") return `the pattern ${jsonText(pattern.slice(0, 200))} is invalid: ${row}`;
    rows.push(row);
  }
  const hasColumns = rows.some(({ matchEmptyColumns }) => matchEmptyColumns !== undefined);
  const messageOf = (record: unknown): Message => {
    try {
      return splitHeader(record, headers);
    } catch (error) {
      // A header whose values are unknown does not match, so the line cannot be a step that needs them.
      if (error instanceof LineError) return { texts: textsOf(record) };
      throw error;
    }
  };
  // A record is looked up to convert it, and then again to count it.
  let lastRecord: unknown;
  let lastMatch: RowMatch | undefined;
  const find = (record: unknown): RowMatch | undefined => {
    if (record === lastRecord) return lastMatch;
    const message = messageOf(record);
    lastMatch = findRow(rows, message, "match");
    if (hasColumns && (lastMatch === undefined || rows[lastMatch.index]?.pattern === "*"))
      lastMatch = findRow(rows.slice(0, lastMatch?.index), message, "matchEmptyColumns") ?? lastMatch;
    lastRecord = record;
    return lastMatch;
  };
  const table = { rows, headers, messageOf, find };
  return { ...table, findHiddenStep: createHiddenStepFinder(table), findDoubts: createDoubtFinder(table) };
};

const parseRow = (
  pattern: string,
  action: string | null,
  headers: readonly Header[],
): PatternRow | string => {
  // `findRow` tries the empty row only on blank messages.
  const parsed = parsePattern(pattern === BLANK_ROW && action === null ? "*" : pattern);
  if (typeof parsed === "string") return parsed;
  const { placeholders, segments } = parsed;
  const isChecked = action !== null || placeholders.some(({ targets }) => targets.some(isAsserted));
  const words = wordsOf(parsed);
  const fields = new Set(
    [parsed, ...headers].flatMap((part) => part.placeholders.flatMap(({ field }) => field ?? [])),
  );
  return {
    pattern,
    action,
    placeholders,
    isChecked,
    fields,
    ...(isChecked ? compilePattern(parsed) : { match: compileSkipPattern(parsed) }),
    extent: createMessageExtent(
      fields,
      headers.some(({ match }) => match !== undefined),
    ),
    words,
    // The longest word is the most likely to be absent from a line.
    lowercaseWords: /\p{L}/u.test(words.join(""))
      ? words.map((word) => word.toLowerCase()).toSorted((left, right) => right.length - left.length)
      : undefined,
    beginsWithStar: isEmptySegment(segments[0]),
    endsWithStar: isEmptySegment(segments.at(-1)),
  };
};

/** A record with only fields is not blank, because they may describe a step. Nor is logfmt with `msg=""`. */
export const isBlank = ({ texts }: Message): boolean => texts.length === 1 && texts[0]?.trim() === "";

type Finder = Pick<PatternTable, "rows" | "find" | "messageOf">;

const createHiddenStepFinder = ({ rows, find, messageOf }: Finder): PatternTable["findHiddenStep"] => {
  const stepsAbove = (index: number) => rows.slice(0, index).filter(({ isChecked }) => isChecked);
  const [steps, aboveRow] = [stepsAbove(rows.length), rows.map((_, index) => stepsAbove(index))];
  return (record, skippedBy) => {
    if (skippedBy !== undefined && !/[*{]/.test(skippedBy)) return undefined;
    const { index = -1, message: { texts } = messageOf(record) } = find(record) ?? {};
    if (skippedBy !== undefined)
      return findSwallowedStep(skippedBy, texts, { steps, above: aboveRow[index] ?? steps });
    const partial = findPartialMatch(steps, texts);
    return partial && unmatchedWordsProblem(partial);
  };
};

const createDoubtFinder = ({ rows, find }: Finder): PatternTable["findDoubts"] => {
  const pairChecks = rows.map(createRepeatedPairCheck);
  return (record) => {
    const found = find(record);
    const row = found && rows[found.index];
    if (row?.isChecked !== true || found?.match === undefined) return NO_DOUBTS;
    const { index, match, message } = found;
    const [field] = findUnreadOutcomes(row, match, record, message);
    const repeated = pairChecks[index]?.(match, record);
    if ((field ?? repeated) === undefined && match.remarks.length === 0) return NO_DOUBTS;
    const unread = field === undefined ? undefined : unreadOutcomeError(row, field);
    return [unread, repeated, findUnclearColumn(row, match)].filter((doubt) => doubt !== undefined);
  };
};

/** Only `*` matches a record without a message. */
const NO_TEXTS = [""];

const findRow = (
  rows: readonly PatternRow[],
  message: Message,
  matcher: "match" | "matchEmptyColumns",
): RowMatch | undefined => {
  const texts = message.texts.length === 0 ? NO_TEXTS : message.texts;
  let index = 0;
  try {
    for (const row of rows) {
      const mayMatch = row.pattern !== BLANK_ROW || isBlank(message);
      for (let inner = 1; mayMatch && inner <= texts.length; inner += 1) {
        const match = row[matcher]?.(texts[inner - 1] ?? "", row.extent);
        if (match !== undefined && (inner === texts.length || !findOuterWords(row, texts.slice(inner))))
          return { index, message, match };
      }
      index += 1;
    }
    return undefined;
  } catch (error) {
    if (error instanceof LineError) return { index, message, error };
    throw error;
  }
};
