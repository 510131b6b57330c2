import type { Problem } from "../../problem.ts";
import { detached } from "../logEntry.ts";
import type { PatternTable } from "./patternTypes.ts";

/** A record on which suggested rows are tried. */
export interface SampledLine {
  readonly record: unknown;
  /** The `doubtKey` of its CFG122 or CFG123. */
  readonly doubt: string | undefined;
}

/** Identifies a doubt, whichever line has raised it. */
export const doubtKey = ({ code, about, message }: Pick<Problem, "code" | "about" | "message">): string =>
  `${code} ${about?.[0] ?? message}`;

/** For each row, the sample has this many lines with a doubt, and as many without. */
export const MAX_LINES_OF_ROW = 1000;

const MAX_LINES = 50_000;

const MAX_LINE_LENGTH = 4000;

/** Returns a table that behaves alike, and adds to `lines` the first records that it is asked about. */
export const withSample = (table: PatternTable, lines: SampledLine[]): PatternTable => {
  const rowCounts = new Uint32Array(2 * table.rows.length);
  const similarCounts = new Map<string, number>();
  const add = (record: unknown, doubt: string | undefined): void => {
    if (lines.length >= MAX_LINES) return;
    if (typeof record !== "string") lines.push({ record, doubt });
    else if (record.length <= MAX_LINE_LENGTH) lines.push({ record: detached(record), doubt });
  };
  return {
    ...table,
    findDoubts: (record) => {
      const doubts = table.findDoubts(record);
      const index = table.find(record)?.index ?? 0;
      const isInDoubt = doubts[0]?.code === "CFG123";
      const slot = 2 * index + Number(isInDoubt);
      const count = rowCounts[slot] ?? 0;
      const pattern = table.rows[index]?.pattern ?? "";
      // A new row may take any line of `*`, and `findSimilar` sees those that are in doubt.
      if (count === MAX_LINES_OF_ROW || pattern === "*") return doubts;
      rowCounts[slot] = count + 1;
      add(record, isInDoubt ? doubtKey({ code: "CFG123", about: [pattern], message: "" }) : undefined);
      return doubts;
    },
    findSimilar: (record) => {
      const warning = table.findSimilar(record);
      if (warning === undefined) return undefined;
      const key = doubtKey(warning);
      const count = similarCounts.get(key) ?? 0;
      similarCounts.set(key, count + 1);
      if (count < MAX_LINES_OF_ROW) add(record, key);
      return warning;
    },
  };
};
