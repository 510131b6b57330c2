// A record without an event may be a step that its row does not match. Finding that only refuses a record, or explains
// a refusal: a record that is skipped has always been allowed by the config file.
import { excerpt, jsonText } from "../../format/jsonValue.ts";
import type { Problem } from "../../problem.ts";
import { ANYWHERE, hasInOrder } from "./matchPattern.ts";
import type { PartialMatch, PatternRow } from "./patternTypes.ts";
import { LineError } from "./printedValues.ts";
import { findOuterWords } from "./wholeMessage.ts";

/** Returns the first of the rows that matches somewhere in the texts of a record. */
export const findPartialMatch = (
  rows: readonly PatternRow[],
  texts: readonly string[],
): PartialMatch | undefined => {
  for (const row of rows)
    for (const [index, text] of texts.entries()) {
      const match = matchAnywhere(row, text);
      if (match === undefined) continue;
      const before = row.beginsWithStar ? "" : row.extent.wordsBefore(text.slice(0, match.start));
      const after = row.endsWithStar ? "" : row.extent.wordsAfter(text.slice(match.end));
      const outer = before + after === "" ? findOuterWords(row, texts.slice(index + 1)) : undefined;
      return { row, match, before, after, ...outer, isOutside: outer !== undefined };
    }
  return undefined;
};

const matchAnywhere = (row: PatternRow, text: string) => {
  try {
    return row.match(text, ANYWHERE);
  } catch (error) {
    if (error instanceof LineError) return undefined;
    throw error;
  }
};

/** Returns the first row whose words a text has in any order and case, or whose column marks it has. */
export const findSimilarRow = (
  rows: readonly PatternRow[],
  texts: readonly string[],
): PatternRow | undefined => {
  const lowercase = texts.map((text) => text.toLowerCase());
  return rows.find(({ words, lowercaseWords }) =>
    lowercaseWords
      ? lowercase.some((text) => lowercaseWords.every((word) => text.includes(word)))
      : words.some((word) => /[,;|]/.test(word)) && texts.some((text) => hasInOrder(text, words)),
  );
};

export const unmatchedWordsProblem = ({ row, before, after }: PartialMatch): Problem => {
  const words = [before, after].flatMap((part) => (part.trim() === "" ? [] : excerpt(part.trim())));
  return {
    code: "CFG123",
    message: `the pattern ${jsonText(row.pattern)} does not match the whole message`,
    repair: `Add a row that also has ${words.join(" and ")}, with null if such lines are not steps. If that text belongs to the logger, declare it in header.`,
  };
};

/**
 * Returns CFG122 if a pattern with `*` or `{_}` skips a record that is like a step. The pattern must spell out the words of the
 * step, or precede its row and have another word of the message. `above` are the checked rows before it.
 */
export const findSwallowedStep = (
  skippedBy: string,
  texts: readonly string[],
  { above, steps }: Readonly<Record<"above" | "steps", readonly PatternRow[]>>,
): Problem | undefined => {
  const isUnnamed = (step: PatternRow): boolean => !step.lowercaseWords || !hasInOrder(skippedBy, step.words);
  const similar = findSimilarRow(steps, texts) === undefined ? [] : steps.filter(isUnnamed);
  const words =
    similar.length === 0 ? [] : (skippedBy.replaceAll(/\{[^{}]*\}/g, " ").match(/[^\s*]+/g) ?? []);
  const isVague = ({ pattern, extent }: PatternRow): boolean =>
    hasInOrder(pattern, words) || !texts.some((text) => hasInOrder(extent.wordsBefore(text), words));
  const row =
    findPartialMatch(above.filter(isUnnamed), texts)?.row ?? findSimilarRow(similar.filter(isVague), texts);
  return (
    row && {
      code: "CFG122",
      message: `${jsonText(skippedBy)} skips this line, although it has all the words of the pattern ${jsonText(row.pattern)}`,
      repair: "Above that, add a row with the words of this line, and with null if such lines are not steps.",
    }
  );
};
