import type { Problem } from "../../traces/problem.ts";
import { applyAcknowledgements, isAcknowledged, type Acknowledgement } from "./warnings.ts";

// A doubt is a warning that a verdict rests on a guess. Unless the user acknowledges it, that verdict is inconclusive.

/**
 * What a doubt concerns, if the stage that raises it does not attach it to a run or to the records of a log. By default,
 * that is the run or the inputs that its `files` or `file` name, or else the whole check.
 */
type DoubtScope =
  /** Every run, whichever file the doubt names. */
  | "check"
  /** Also the inputs below the directory that it names. */
  | "directory"
  /** The runs that log one of its variables. Anywhere else, TLC fails on such a step. */
  | "variables"
  /** The inputs whose times are not dates. */
  | "undated"
  /** A run without a verdict, and so only the verdict of the check. */
  | "unvalidated";

type DoubtRow = readonly [
  affects: "pass" | "divergence" | "both",
  guess: string,
  settledBy: string,
  scope?: DoubtScope,
];

// prettier-ignore
const ROWS = {
  CFG041: ["pass", "A formula that is not checked on traces holds. A state predicate under `PROPERTY` is meant only for the first state.", "A cfg for traces without that formula, or `INVARIANT`", "check"],
  CFG100: ["both", "A step without `run` continues the run above.", "`run` on every step, or `[{ run: key }, event]` at the start of each run"],
  CFG101: ["both", "No step is dropped from a record that has several.", "`compose`, a newline, or `acknowledge`"],
  CFG102: ["both", "A line whose event has only undefined values is a banner, and an undefined `action` means any action.", "`null` for a banner, and no undefined fields in a step"],
  CFG112: ["pass", "Of several systems, only the first was meant.", "`--project`", "check"],
  CFG122: ["both", "A skipped line with all the words of a pattern is not a step.", "A row for that line"],
  CFG123: ["both", "The words of a message that its row leaves unmatched do not change its meaning.", "A row for the whole message, or `*`"],
  CFG124: ["pass", "A variable or an id that a `null` row names is not meant to be read.", "`{@before.x}` or `{_}`"],
  CFG125: ["both", "A value with a mark such as `,` is one field, no value is missing, and the right value of a repeated key is read.", "A row with that text, or distinct keys"],
  CFG126: ["both", "A value such as `unknown` is an ordinary name, and not the spec's value for none.", "`null` in the log, or `fromLog`"],
  CFG127: ["both", "February had 29 days in a log without a year.", "A year in the log"],
  CFG128: ["both", "The lines are in the order of the steps, although their times or `needs` give another verdict.", "Sorting the log, `order`, or `node` with `skew`"],
  CFG129: ["both", "An unknown zone or `p.m.` does not belong to a time, and a time without a zone is UTC like the others, also when clocks are changed.", "That text in the pattern, or `fromLog`"],
  CFG130: ["both", 'A set of `"ids"` has no idle members, although the verdict changes with them.', "All members in the cfg"],
  CFG131: ["both", 'Members of the cfg that other constants name keep their meaning next to `"ids"`.', "The real ids in the cfg"],
  CFG132: ["divergence", "No line that was lost in a gap was late.", "`lateEvents`"],
  CFG140: ["pass", "The slow models that were skipped would pass, and would kill the surviving mutants.", "`--all`, or such a model that is not slow"],
  SPC054: ["pass", "A variable that an action leaves unassigned may take any value that a trace logs.", "`UNCHANGED`, or a value for the variable", "variables"],
  SPC057: ["both", "An outdated translation still means the same as its PlusCal algorithm.", "Translating again", "check"],
  SPC065: ["both", "The Toolbox's copy of a module is meant, and not the changed original.", "The original as `spec`", "check"],
  SPC096: ["both", "The part of an imported Quint file that has a syntax error does not matter.", "Correcting the error", "check"],
  TRC005: ["both", "The unread files of a directory are not input.", "File names or a pattern in place of the directory", "directory"],
  TRC019: ["divergence", "A last line without a newline is complete.", "Ending or removing the line"],
  TRC047: ["pass", "Rounding the values to their unit hides no difference.", "A spec in the unit of the log"],
  TRC065: ["both", "The names of files show which of them are one log, in which order, and that none is missing.", "`merge`, other names, or the missing files"],
  TRC070: ["both", "Logs from several directories are one run if their files are passed, and otherwise separate runs.", "`--merge` with the files, or naming each directory"],
  TRC071: ["pass", "The clocks of several logs cannot be compared, although their times give another verdict.", "`skew`"],
  TRC075: ["pass", "Of several ways to divide a test's traces into runs, the one that conforms is meant.", "`merge`, or one test for each run"],
  TRC076: ["pass", "An argument does not mean the choice with its name in a composed step or an alternative, or may mean any of several tests.", "`args` for the step, or distinct names"],
  TRC077: ["pass", "A test that expects a failure, or catches it, means the failure of its traces.", "`acknowledge`, or a narrower expectation"],
  TRC078: ["pass", "The steps after the end of a test do not matter.", "Stopping the system, or `trace.close()`"],
  TRC079: ["both", "Live checking has missed no step in a record with an error, or in a log that was truncated or whose previous file was not found.", "Rotation by renaming, or checking the finished files"],
  TRC081: ["pass", "With `--every-order`, the nodes of a file with operations share a clock.", "`acknowledge`, or one file for each node"],
  TRC082: ["pass", "Steps that the vitest plugin does not validate are checked separately, or do not matter.", "`extends: true`, or omitting the recorder's `file`"],
  VAC015: ["both", "Implausible, rounded or missing times do not change the verdict.", "The right field, in milliseconds and as precise as the deadlines"],
  VAC016: ["pass", "Times that are not dates, and too close to exceed any deadline or `skew`, are in milliseconds.", "Dates, or `acknowledge`", "undated"],
  VAC017: ["pass", "Events of one node with equal times, or without a time, may have overlapped.", "A finer clock, `at` on every step, or `after`"],
  VAC019: ["pass", "A run for which `fromRun` returns no event needs no verdict.", "Logs that can be validated, or `acknowledge`", "unvalidated"],
} as const satisfies Record<string, DoubtRow>;

export type DoubtCode = keyof typeof ROWS;

/** All doubts. Their entries in docs/reference/doubts.md are generated from this table. */
export const DOUBTS: Readonly<Record<DoubtCode, DoubtRow>> = ROWS;

export const isDoubt = (problem: Problem): problem is Problem & { readonly code: DoubtCode } =>
  problem.hint !== true && Object.hasOwn(DOUBTS, problem.code);

/** Returns undefined for a warning that is not a doubt. */
export const scopeOf = (problem: Problem): DoubtScope | "files" | undefined =>
  isDoubt(problem) ? (DOUBTS[problem.code][3] ?? "files") : undefined;

/** Returns whether a doubt withdraws a verdict. */
export const affects = (problem: Problem, verdict: "conforms" | "diverges"): boolean =>
  isDoubt(problem) && DOUBTS[problem.code][0] !== (verdict === "conforms" ? "divergence" : "pass");

/** Returns the warnings that make a verdict inconclusive. */
export const openDoubts = (
  warnings: readonly Problem[],
  acknowledge: readonly Acknowledgement[] | undefined,
): readonly Problem[] =>
  applyAcknowledgements(warnings.filter(isDoubt), acknowledge).filter((doubt) => !isAcknowledged(doubt));

/** Says what is in doubt, and gives the lines that settle or accept it. */
export const describeDoubt = (doubt: Problem): string => {
  const { file, line, message, repair = "" } = doubt;
  const place = file === undefined ? "" : `${file}${line === undefined ? "" : `:${line}`}: `;
  const acceptance = `To accept the guess, add ${acknowledgementOf([doubt])} to acknowledge in the config file, or pass --acknowledge ${doubt.code}`;
  return `${place}${message}. ${`${repair} ${acceptance}`.trimStart()}`;
};

/** Returns the entry of `acknowledge` that covers several doubts with one code. */
export const acknowledgementOf = (doubts: readonly [Problem, ...Problem[]]): string => {
  const names = [...new Set(doubts.flatMap(({ about = [] }) => about))];
  const isListed = doubts.every(({ about }) => about !== undefined);
  return `{ "code": "${doubts[0].code}",${isListed ? ` "about": ${JSON.stringify(names)},` : ""} "reason": "..." }`;
};

/** In the `reason` of a run, the description of its doubt follows this text. */
export const GUESS = "that rests on a guess";

/** Returns the open doubts as errors (INC065), for a check that has no runs to make inconclusive. */
export const doubtProblems = (
  warnings: readonly Problem[],
  acknowledge: readonly Acknowledgement[] | undefined,
): readonly Problem[] =>
  openDoubts(warnings, acknowledge)
    .filter((doubt) => scopeOf(doubt) !== "variables")
    .map((doubt) => ({
      code: "INC065",
      message: `the result rests on a guess: ${describeDoubt(doubt)}`,
    }));
