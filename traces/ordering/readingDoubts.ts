// The doubts that remain if a second reading of a run does not confirm its verdict.

import { traceProblem } from "../format/codes.ts";
import type { Problem } from "../problem.ts";

/** What the config file compares with the times. */
export interface TimeUse {
  readonly skew: number | undefined;
  readonly hasDeadlines: boolean;
}

const doubtOf = (code: string, message: string, repair: string): Problem => ({
  code,
  message,
  repair,
  advisory: true,
});

export const FALLING_TIMES: Problem = doubtOf(
  "CFG128",
  "the time goes backwards at this line, but the steps are validated in the order of the lines",
  "If the newest line is first, reverse the log (tac FILE), or return the time as order from fromLog. If the lines are from several nodes, give each its node, and set skew.",
);

export const NEWEST_FIRST: Problem = {
  ...FALLING_TIMES,
  message: "the times of this log mostly go backwards, so steps with equal times may be reversed too",
};

export const LATER_NEED: Problem = doubtOf(
  "CFG128",
  "this record is needed by one above it, but the steps are validated in the order of the lines",
  "Return the id as order from fromLog.",
);

export const UNREAD_TIMES: Problem = doubtOf(
  "VAC015",
  "this line was matched after one with a later time, because some events lack the time of their line",
  "Read the time of every step, with {@time} or as at.",
);

export const IMPRECISE_TIMES: Problem = doubtOf(
  "VAC015",
  "the divergence takes the times to be more precise than they are printed",
  "Log the milliseconds too, or add the resolution of the times to skew and to the deadlines.",
);

export const POSITIONS: Problem = doubtOf(
  "VAC015",
  "the entries of this history have no time, so skew compares their positions with those of other logs",
  "Give each entry its time, or write the whole history to one file.",
);

export const CLOCK_CHANGE: Problem = doubtOf(
  "CFG129",
  "the times have no zone, and local clocks are changed by an hour during this run",
  "Log the zone, or add it in fromLog.",
);

export const CUT_LINE: Problem = {
  ...traceProblem("TRC019", {}, "this line does not end with a newline and may be truncated"),
  repair: "If the program stopped while writing this line, remove the line. Otherwise end it with a newline.",
};

export const CUT_WITHIN_RUN: Problem = {
  ...CUT_LINE,
  code: "CFG128",
  message: "this line has no newline, and the times above it go backwards, so any run may lack a step",
  advisory: true,
};

export const PARTIAL_EVENT: Problem = {
  ...CUT_LINE,
  code: "CFG125",
  message:
    "this line has no newline and lacks a value, so its event may stand for a step that never happened",
  advisory: true,
};

export const SHARED_LINE: Problem = doubtOf(
  "CFG128",
  "this line has several records, so their times cannot be compared with the order of the events of fromRun",
  "Return the time of each record as at, or write one record per line.",
);

export const LATE_LOSS: Problem = doubtOf(
  "CFG132",
  "the lines above this gap are not in the order of their times, so a lost step may precede them",
  "Sort the log by its times, or add lateEvents: true to the config file.",
);

export const CONTINUED_LINE: Problem = doubtOf(
  "TRC065",
  "this line was joined with the first line of the next file, which may be the banner of a restart instead",
  "If the line continues in the next file, concatenate the files. Otherwise remove the line.",
);

export const UNCOMPARED_CLOCKS: Problem = doubtOf(
  "TRC071",
  "this line was matched after one with a later time, because the clocks of the logs were not compared",
  "Read the time with {@time} or return it as at, and set skew to the maximum difference of the clocks in milliseconds.",
);
