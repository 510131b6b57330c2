import { inspect } from "node:util";
import { traceProblem } from "../format/codes.ts";
import type { Problem } from "../problem.ts";
import { isCutRecord, type LogRecord } from "./logRecords.ts";

// What a reader must assume about a log, because only the config file can say. Each warning names the line that says
// it.

export const UNDECLARED_LATE: Problem = {
  code: "CFG099",
  message: "this event has late, but the config file does not declare lateEvents",
  repair: "Add lateEvents: true to the config file.",
  advisory: true,
};

export const DROPPED_RECORD: Problem = {
  ...traceProblem("TRC079", {}, "this record has an error and names no run, so any run may lack a step"),
  repair: "Correct the error, and check the log again.",
};

const SPLIT_LINE: Problem = {
  ...traceProblem(
    "TRC065",
    {},
    "a step may be lost at this line, because a file of this log ends without a newline",
  ),
  repair:
    "Concatenate the files if the line continues in the next one, and otherwise end the file with a newline.",
};

const LOST_CHARACTER: Problem = {
  ...traceProblem("TRC065", {}, "Docker has cut this line within a character, which is lost"),
  repair: "Restore the character in place of U+FFFD, or use Docker's logging driver local, which keeps it.",
};

const showsLostCharacter = (events: Reading["events"]): boolean =>
  inspect(events, { depth: null, maxArrayLength: null, maxStringLength: null }).includes("\ufffd");

const JOINED_LINES: Problem = {
  code: "TRC065",
  message: "a second record seems to begin within this line, so a step may be dropped",
  repair: "Put a newline before the second timestamp.",
};

/** What the converter has made of a record. */
interface Reading {
  readonly events: readonly { readonly run?: unknown }[];
  /** Whether `patterns` have read it. Unlike a function, they use no text that the events do not show. */
  readonly hasPatterns?: boolean;
}

/** Returns the doubt about a record whose line may be a part of a step, or several. */
export const doubtOfFlaw = ({ flaw }: LogRecord, { events, hasPatterns }: Reading): Problem | undefined => {
  if (flaw === "replaced")
    return (hasPatterns ? showsLostCharacter(events) : events.length > 0) ? LOST_CHARACTER : undefined;
  if (flaw === "joined") return events.length < 2 ? JOINED_LINES : undefined;
  if (flaw === "split") return mayLoseStep(events) ? SPLIT_LINE : undefined;
  // If a continued line ends with the banner of a restart instead, its first part may be a step.
  return events.length === 0 && (flaw === "rest" || flaw === "continued") ? SPLIT_LINE : undefined;
};

/** Returns whether a cut line may be the step of a run that has none of its events. The name of a run may be cut too. */
export const mayLoseStep = (events: Reading["events"]): boolean =>
  events.length === 0 || events.some(({ run }) => run !== undefined);

/** An error in a line without a newline may only be due to its missing end. */
export const withCutLineAdvice = (problem: Problem, record: LogRecord): Problem =>
  isCutRecord(record) === true
    ? {
        ...problem,
        repair:
          `This line has no newline, so it may be truncated; if so, remove it. ${problem.repair ?? ""}`.trimEnd(),
      }
    : problem;
