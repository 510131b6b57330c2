import type { Problem } from "../../traces/problem.ts";
import { acknowledgementOf, openWarnings, type Acknowledgement } from "./warnings.ts";

// A doubt is a warning that a verdict rests on a guess. Unless the user acknowledges it, that verdict is inconclusive.

type DoubtRow = readonly [
  affects: "pass" | "divergence" | "both",
  guess: string,
  settledBy: string,
  /** Set if the doubt also concerns the inputs below the directory that it names. */
  scope?: "directory",
];

// prettier-ignore
const ROWS = {
  CFG125: ["both", "No value is missing, and the right value of a repeated key is read.", "A row with that text, or distinct keys"],
  CFG126: ["both", "A value such as `unknown` is an ordinary name, and not the spec's value for none.", "`null` in the log, or `fromLog`"],
  CFG127: ["both", "February had 29 days in a log without a year.", "A year in the log"],
  CFG128: ["both", "The lines are in the order of the steps, although their times or `needs` give another verdict.", "Sorting the log, `order`, or `node` with `skew`"],
  CFG129: ["pass", "The times within a repeated hour are from the same occurrence of that hour.", "An offset in each time"],
  CFG130: ["both", 'A set of `"ids"` has no idle members, although the verdict changes with them.', "All members in the cfg"],
  TRC005: ["both", "The unread files of a directory are not input.", "File names or a pattern in place of the directory", "directory"],
  TRC019: ["divergence", "A last line without a newline is complete.", "Ending or removing the line"],
  TRC047: ["pass", "Rounding the values to their unit hides no difference.", "A spec in the unit of the log"],
  TRC065: ["both", "The names of files show which of them are one log, in which order, and that none is missing.", "`merge`, other names, or the missing files"],
  TRC071: ["pass", "The clocks of several logs cannot be compared, although their times give another verdict.", "`skew`"],
  TRC077: ["pass", "A test that expects a failure, or catches it, means the failure of its traces.", "`acknowledge`, or a narrower expectation"],
  TRC079: ["both", "Live checking has missed no step in a record with an error, or in a log that was truncated or whose previous file was not found.", "Rotation by renaming, or checking the finished files"],
  VAC015: ["both", "Implausible, rounded or missing times do not change the verdict.", "The right field, in milliseconds and as precise as the deadlines"],
  VAC017: ["pass", "Events of one node with equal times, or without a time, may have overlapped.", "A finer clock, `at` on every step, or `after`"],
} as const satisfies Record<string, DoubtRow>;

export type DoubtCode = keyof typeof ROWS;

/** All doubts. Their entries in docs/reference/doubts.md are generated from this table. */
export const DOUBTS: Readonly<Record<DoubtCode, DoubtRow>> = ROWS;

export const isDoubt = (problem: Problem): problem is Problem & { readonly code: DoubtCode } =>
  problem.hint !== true && Object.hasOwn(DOUBTS, problem.code);

/** Returns the warnings that make a verdict inconclusive. */
export const openDoubts = (
  warnings: readonly Problem[],
  acknowledge: readonly Acknowledgement[] | undefined,
): readonly Problem[] => openWarnings(warnings.filter(isDoubt), acknowledge);

/** Says what is in doubt, and gives the lines that settle or accept it. */
export const describeDoubt = (doubt: Problem): string => {
  const { file, line, message, repair = "" } = doubt;
  const place = file === undefined ? "" : `${file}${line === undefined ? "" : `:${line}`}: `;
  const acceptance = `To accept the guess, add ${acknowledgementOf([doubt])} to acknowledge in the config file, or pass --acknowledge ${doubt.code}`;
  return `${place}${message}. ${`${repair} ${acceptance}`.trimStart()}`;
};

/** In the `reason` of a run, the description of its doubt follows this text. */
export const GUESS = "that rests on a guess";
