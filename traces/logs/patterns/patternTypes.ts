import type { Problem } from "../../problem.ts";
import type { Matcher, TextMatch } from "./matchPattern.ts";
import type { Placeholder } from "./parsePattern.ts";
import type { LineError } from "./printedValues.ts";
import type { RecordDoubt } from "../converters/convertResult.ts";

export interface PatternRow {
  readonly pattern: string;
  /** Null if the lines are not steps. */
  readonly action: string | null;
  /** Whether its lines give events: steps or state assertions. */
  readonly isChecked: boolean;
  readonly placeholders: readonly Placeholder[];
  readonly match: Matcher;
  readonly matchEmptyColumns?: Matcher | undefined;
  /** Also matches at the hyphens at which `match` does not. */
  readonly matchAtAffixes: Matcher;
  readonly words: readonly string[];
  readonly beginsWithStar: boolean;
  readonly endsWithStar: boolean;
}

export interface RowMatch {
  readonly index: number;
  /** The text of each placeholder that matches text, or why these are unknown. */
  readonly values: readonly string[] | LineError;
  /** Absent after an error. */
  readonly match?: TextMatch;
}

/** The `patterns` of a config file. The table finds the row of a record, and knows nothing of the spec. */
export interface PatternTable {
  readonly rows: readonly PatternRow[];
  /** Returns the first row that matches a record. */
  readonly find: (record: unknown) => RowMatch | undefined;
  /** Returns CFG122 if a record has all the words of a checked row. */
  readonly findSimilar: (record: unknown) => Problem | undefined;
  /** Returns the doubts about the row that `find` returns. */
  readonly findDoubts: (record: unknown) => readonly RecordDoubt[];
}
