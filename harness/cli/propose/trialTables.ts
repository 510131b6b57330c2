import { parsePatternTable, type Rows } from "../../../traces/logs/patterns/patternTable.ts";
import type { PatternTable } from "../../../traces/logs/patterns/patternTypes.ts";

export const rowsOf = ({ rows }: PatternTable): Rows =>
  Object.fromEntries(rows.map(({ pattern, action }) => [pattern, action]));

/** Returns a table with the same headers, or undefined if the rows are invalid. */
export const tryRows = ({ headers }: PatternTable, rows: Rows): PatternTable | undefined => {
  const trial = parsePatternTable(
    rows,
    headers.map(({ pattern }) => pattern),
  );
  return typeof trial === "string" ? undefined : trial;
};

export const withRows = (table: PatternTable, rows: Rows): PatternTable => tryRows(table, rows) ?? table;

/** Returns the table unchanged if the header is absent or invalid. */
export const withHeader = (table: PatternTable, header: string | undefined): PatternTable => {
  const trial = header === undefined ? table : parsePatternTable(rowsOf(table), header);
  return typeof trial === "string" ? table : trial;
};
