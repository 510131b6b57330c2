// The doubts that remain if a second reading of a run does not confirm its verdict.

import { traceProblem } from "../format/codes.ts";
import type { Problem } from "../problem.ts";

/** What the config file compares with the times. */
export interface TimeUse {
  readonly skew: number | undefined;
  readonly hasDeadlines: boolean;
  readonly hasShortDeadline?: boolean;
}

/** Whole seconds measure a longer deadline with an error of less than a tenth. */
export const SHORT_DEADLINE = 10_000;

export const SET_SKEW = '"skew": 0 to the config file (the milliseconds by which the clocks may differ)';

const doubtOf = (code: string, message: string, repair: string): Problem => ({
  code,
  message,
  repair,
});

export const FALLING_TIMES: Problem = doubtOf(
  "CFG128",
  "the time goes backwards at this line",
  "Sort the lines by their times, oldest first.",
);

export const NEWEST_FIRST: Problem = {
  ...FALLING_TIMES,
  message: "the times of this log mostly go backwards, so steps with equal times may be reversed too",
  repair: "Reverse the log, as tac FILE does.",
};

export const LATER_NEED: Problem = doubtOf(
  "CFG128",
  "a record above this one needs it",
  "In fromLog, return the id of each record as order.",
);

export const UNREAD_TIMES: Problem = doubtOf(
  "VAC015",
  "this line was matched after a later one, because some events lack the time of their line",
  "Give every event the time of its line, in the field at.",
);

export const IMPRECISE_TIMES: Problem = doubtOf(
  "VAC015",
  "the divergence needs more precise times than this log prints",
  "Log the milliseconds too.",
);

export const IMPRECISE_DEADLINE: Problem = doubtOf(
  "VAC015",
  "the times of this log are rounded, so a step may have taken longer than it shows",
  "Log the milliseconds too.",
);

export const POSITIONS: Problem = doubtOf(
  "VAC015",
  "the entries of this history have no time, so skew compares their positions with those of other logs",
  "Give each entry its time.",
);

export const REPEATED_HOUR: Problem = doubtOf(
  "CFG129",
  "the clocks show this time twice, and a deadline may be met in only one of the two hours",
  "Log the zone with each time.",
);

export const REPEATED_LINE: Problem = doubtOf(
  "CFG128",
  "this line repeats an earlier one exactly, so it may have been delivered twice",
  "Remove the copies, as awk '!seen[$0]++' FILE does, or log a counter that tells the lines apart.",
);

export const CUT_LINE: Problem = {
  ...traceProblem("TRC019", {}, "this line does not end with a newline and may be truncated"),
  repair: "Remove the line if it is truncated, and otherwise end it with a newline.",
};

export const CUT_WITHIN_RUN: Problem = {
  ...CUT_LINE,
  code: "CFG128",
  message: "this line has no newline, and the times above it go backwards, so any run may lack a step",
};

export const PARTIAL_EVENT: Problem = {
  ...CUT_LINE,
  code: "CFG125",
  message:
    "this line has no newline and lacks a value, so its event may stand for a step that never happened",
};

export const SHARED_LINE: Problem = doubtOf(
  "CFG128",
  "this line has several records, so their times cannot be compared with the order of the events of fromRun",
  "In fromRun, return the time of each record as at.",
);

export const LATE_LOSS: Problem = doubtOf(
  "CFG128",
  "the lines above this gap are not in the order of their times, so a lost step may precede them",
  "Sort the lines by their times, oldest first.",
);

export const CONTINUED_LINE: Problem = doubtOf(
  "TRC065",
  "this line was joined with the first line of the next file, which may be the banner of a restart instead",
  "Concatenate the files if the line continues in the next one, and otherwise remove the line.",
);

export const UNCOMPARED_CLOCKS: Problem = doubtOf(
  "TRC071",
  "this line was matched after a later one, because the config file does not compare the clocks of the logs",
  `Add ${SET_SKEW}.`,
);

export const UNREAD_CLOCKS: Problem = doubtOf(
  "TRC071",
  "this line was matched after a later one, because the config file does not read the times of the logs",
  `Give every event the time of its line, in the field at, and add ${SET_SKEW}.`,
);
