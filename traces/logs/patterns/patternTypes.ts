import type { Problem } from "../../problem.ts";
import type { RecordDoubt } from "../converters/convertResult.ts";
import type { Extent, Matcher, TextMatch } from "./matchPattern.ts";
import type { Placeholder } from "./parsePattern.ts";
import type { LineError } from "./printedValues.ts";

export interface PatternRow {
  readonly pattern: string;
  /** Null if the lines are not steps. */
  readonly action: string | null;
  /** Whether its lines give events: steps or state assertions. */
  readonly isChecked: boolean;
  readonly placeholders: readonly Placeholder[];
  readonly match: Matcher;
  readonly matchEmptyColumns?: Matcher | undefined;
  /** What a match must cover to be the whole message. */
  readonly extent: MessageExtent;
  readonly words: readonly string[];
  /** The words in lower case. Absent if none of them has a letter. */
  readonly lowercaseWords: readonly string[] | undefined;
  readonly beginsWithStar: boolean;
  readonly endsWithStar: boolean;
  /** The fields that the row or a header reads. */
  readonly fields: ReadonlySet<string>;
}

export interface MessageExtent extends Extent {
  /** Returns the part of the text before a match that belongs to the message. */
  readonly wordsBefore: (text: string) => string;
  readonly wordsAfter: (text: string) => string;
}

/** One pattern of the key `header`. */
export interface Header {
  readonly pattern: string;
  readonly placeholders: readonly Placeholder[];
  /** Absent if it reads only fields. */
  readonly match?: Matcher | undefined;
}

/** A record, divided into its header and its message. */
export interface Message {
  /** The texts in which a row may match: the message, and then the line around it, if that is text too. */
  readonly texts: readonly string[];
  /** Absent if no header is declared, or if the record has none of them. */
  readonly header?: Header | undefined;
  readonly headerMatch?: TextMatch | undefined;
}

export interface RowMatch {
  readonly index: number;
  readonly message: Message;
  /** The match, or else why its values are unknown. */
  readonly match?: TextMatch;
  readonly error?: LineError;
}

/** A checked row that matches a part of a message. */
export interface PartialMatch {
  readonly row: PatternRow;
  readonly match: TextMatch;
  /** The rest of the message. */
  readonly before: string;
  readonly after: string;
  /** Set if that text is outside the JSON or the pair of logfmt that has the message. */
  readonly isOutside: boolean;
}

/** The `patterns` and the `header` of a config file. The table finds the row of a record, and knows nothing of the spec. */
export interface PatternTable {
  readonly rows: readonly PatternRow[];
  readonly headers: readonly Header[];
  readonly messageOf: (record: unknown) => Message;
  /** Returns the first row that matches the whole message of a record. */
  readonly find: (record: unknown) => RowMatch | undefined;
  /**
   * Returns why a record without an event may be a step. `skippedBy` is the pattern that lets it be skipped, if any.
   * Problems: CFG122, CFG123.
   */
  readonly findHiddenStep: (record: unknown, skippedBy?: string) => Problem | undefined;
  /** Returns the doubts and errors about the row that `find` returns. */
  readonly findDoubts: (record: unknown) => readonly RecordDoubt[];
}
