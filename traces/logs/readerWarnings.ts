import { traceProblem } from "../format/codes.ts";
import type { Problem } from "../problem.ts";
import { isCutRecord, type LogRecord } from "./logRecords.ts";

// What a reader must assume about a log, because only the config file can say. Each warning names the line that says
// it.

export const UNDECLARED_LATE: Problem = {
  code: "CFG099",
  message: "this event has late, but the config file does not declare lateEvents",
  repair:
    "Add lateEvents: true. Otherwise a log that has lost its only late lines may diverge instead of being inconclusive.",
  advisory: true,
};

export const UNNAMED_STEP: Problem = {
  code: "CFG100",
  message: "this step names no run, so it was added to the run of the step above",
  repair: "In fromLog, give every step the field run.",
};

export const UNSEEN_PARTS: Problem = {
  code: "CFG101",
  message: "fromLog returned several events for this line, so a step that it leaves out would go unnoticed",
  repair:
    'Return one event, and list its steps under compose in the config file, as in "compose": { "Both": ["First", "Second"] }.',
};

export const SKIPPED_STEP: Problem = {
  code: "CFG102",
  message:
    "this line was skipped, because fromLog returned an action whose arguments and variables are all undefined",
  repair: "In fromLog, return { action } without values if the line is a step, and otherwise null.",
};

export const FAILED_LOOKUP: Problem = {
  code: "CFG102",
  message: "fromLog returned an undefined action for this line, so the line may match any action",
  repair: "In fromLog, return the name of the action if the line is a step, and otherwise null.",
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

const JOINED_LINES: Problem = {
  code: "CFG101",
  message: "a second record seems to begin within this line, so a step may be dropped",
  repair: "Put a newline before the second timestamp.",
};

/** What the converter has made of a record. */
interface Reading {
  readonly events: readonly { readonly run?: unknown }[];
  /** Whether the config file says which records may be skipped. */
  readonly checksSkips: boolean;
}

/** Returns the doubt about a record whose line may be a part of a step, or several. */
export const doubtOfFlaw = ({ flaw }: LogRecord, { events, checksSkips }: Reading): Problem | undefined => {
  if (flaw === "joined") return events.length < 2 ? JOINED_LINES : undefined;
  if (flaw === "split") return mayLoseStep(events) ? SPLIT_LINE : undefined;
  return events.length === 0 && (flaw === "rest" || (flaw === "continued" && !checksSkips))
    ? SPLIT_LINE
    : undefined;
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
