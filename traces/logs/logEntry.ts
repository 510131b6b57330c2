import type { RecordFacts } from "../format/trace.ts";
import type { Problem } from "../problem.ts";
import type { LogEvent, RelatedLines } from "./logEvent.ts";

/** An event in a log, or the reason why an event is missing at that location. */
export interface LogEntry extends RecordFacts {
  readonly location: EntryLocation;
  readonly event?: LogEvent;
  readonly gapReason?: string;
  /** Set if the gap is there because `fromLog` returned `lost`. */
  readonly isReportedLoss?: true;
  /** Set for a doubtful record. The entry counts only if the condition holds for the whole log. */
  readonly relevantIf?: Condition | undefined;
}

export const REPORTED_LOSS = {
  gapReason: "fromLog reported lost records here",
  isReportedLoss: true,
} as const;

export interface EntryLocation extends RelatedLines {
  readonly line: number;
  /** Set if the run has several logs. */
  readonly file?: string;
  readonly rank?: number;
  readonly missingPredecessor?: string;
}

/** Consecutive entries of a log, and the forms of all its records up to the last of them. */
export interface LogBatch {
  readonly entries: readonly LogEntry[];
  readonly forms: ReadonlySet<EventForm>;
}

/** A form in which events occur in the log: as objects, as lines of text, or in a string field of an object. */
export type EventForm =
  "containsJson" | "jsonRecord" | "textLine" | "embeddedInText" | `embeddedInField:${string}`;

/**
 * A form that the log must have. `plainText` holds if events occur only as plain text. Otherwise `fromLog` may have
 * mistaken the fragment of an object for a step.
 */
export type Condition = EventForm | "plainText" | "notPlainText";

export const isRelevant = (
  { relevantIf }: Pick<LogEntry, "relevantIf">,
  forms: LogBatch["forms"],
): boolean => {
  if (relevantIf === undefined) return true;
  if (relevantIf !== "plainText" && relevantIf !== "notPlainText") return forms.has(relevantIf);
  return (forms.has("textLine") && !forms.has("jsonRecord")) === (relevantIf === "plainText");
};

/**
 * Copies a string that is kept for long. In V8, a substring keeps the whole chunk that it was cut from in memory, and
 * is slow to compare. `join` returns a plain string.
 */
export const detached = (text: string): string =>
  text.length < 13 ? text : [text[0], text.slice(1)].join("");

type Located = Pick<LogEntry, "location">;

/** Reports a conflict between two records. */
export type ConflictReporter = (entry: Located, other: Located, description: string, repair: string) => void;

export const createConflictReporter =
  (log: string, problems: Problem[]): ConflictReporter =>
  ({ location: { file = log, line } }, { location: otherLocation }, description, repair) => {
    const { file: otherFile = log } = otherLocation;
    const otherText =
      otherFile === file ? `line ${otherLocation.line}` : `${otherFile}:${otherLocation.line}`;
    problems.push({ code: "CFG073", file, line, message: `${description} at ${otherText}`, repair });
  };
