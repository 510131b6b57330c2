import { findPartialMatch } from "../../../traces/logs/patterns/hiddenSteps.ts";
import type { TextMatch } from "../../../traces/logs/patterns/matchPattern.ts";
import { isUnchecked, TIME_TARGET, withoutUnchecked } from "../../../traces/logs/patterns/parsePattern.ts";
import type { PatternRow, PatternTable } from "../../../traces/logs/patterns/patternTypes.ts";
import { stemsOf } from "../../common/words.ts";

export type Side = "before" | "after";

/** What the other lines of the logs, and the spec, show. */
export interface Evidence {
  /** Whether some row reads this text as a value. */
  readonly isValue: (text: string) => boolean;
  /** Whether some row has this word. */
  readonly isDeclared: (word: string) => boolean;
  /** Whether some line shows that this value has no further word on that side. */
  readonly isWhole: (value: string, side: Side) => boolean;
  /** Whether a message has a word from the name of an action that no row takes. */
  readonly namesUnmappedAction: (message: string) => boolean;
}

export const collectEvidence = (
  table: PatternTable,
  records: readonly unknown[],
  unmappedActions: readonly string[],
): Evidence => {
  const steps = table.rows.filter(({ isChecked }) => isChecked);
  const values = new Set<string>();
  const whole = { before: new Set<string>(), after: new Set<string>() };
  for (const record of records) {
    const { index = -1, match } = table.find(record) ?? {};
    const row = table.rows[index];
    const found =
      row && match
        ? { row, match, before: "", after: "" }
        : findPartialMatch(steps, table.messageOf(record).texts);
    for (const value of found?.row.isChecked === true
      ? withoutUnchecked(found.row.placeholders, found.match.values)
      : []) {
      values.add(value);
      for (const side of ["before", "after"] as const)
        if (found && (found[side] === "" || valueAtEdge(found.row, found.match, side) !== value))
          whole[side].add(value);
    }
  }
  const words = new Set(
    table.rows.flatMap(
      (row) =>
        row.words
          .join(" ")
          .toLowerCase()
          .match(/[\p{L}\d]+/gu) ?? [],
    ),
  );
  const actionStems = new Set(unmappedActions.flatMap(stemsOf).filter((stem) => /^\p{L}{2}/u.test(stem)));
  return {
    namesUnmappedAction: (message) => stemsOf(message).some((stem) => actionStems.has(stem)),
    isValue: (text) => values.has(text),
    isDeclared: (word) => words.has(word.toLowerCase()),
    isWhole: (value, side) => whole[side].has(value),
  };
};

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
