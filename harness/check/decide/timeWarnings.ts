import type { Problem } from "../../../traces/problem.ts";
import type { Declarations } from "../../spec/load/declarations.ts";
import { pluralize } from "../../common/text.ts";
import { durationOf, hasDates, isDateIn, type TimeStats } from "../assemble/timeStats.ts";
import type { ValidatedTrace } from "./traceOutcome.ts";

// A time is only a number, so a wrong unit or a wrong field cannot be ruled out when a log is read. These warnings
// report times that are implausible, if the verdict depends on them.

/** The settings that are compared with timestamps, in milliseconds. */
export interface TimeSettings {
  /** The shortest deadline. */
  readonly deadline?: number | undefined;
  readonly skew?: number | undefined;
}

export const timeSettingsOf = ({ deadlines = {}, skew }: Partial<Declarations> = {}): TimeSettings => ({
  deadline: Object.values(deadlines)
    .flatMap(({ ms }) => ms ?? [])
    .toSorted((left, right) => left - right)[0],
  skew,
});

type Finding = Pick<Problem, "message" | "repair">;

/** Returns one warning for each kind of implausible time, with the first trace that has it. */
export const timeWarnings = (
  traces: readonly ValidatedTrace[],
  settings: TimeSettings = {},
): readonly Problem[] => {
  const timed = traces
    .flatMap(({ file, outcome: { facts, report } }) =>
      facts.times ? { file, times: facts.times, conforms: report.verdict === "conforms" } : [],
    )
    .toSorted((left, right) => (left.file < right.file ? -1 : 1));
  // These can also cause a divergence.
  const ofAnyVerdict = [findWrongUnit, findMixedUnits];
  const findings = [...ofAnyVerdict, findEqualTimes, findMissingTimes, findStepBack].map((find) =>
    timed.flatMap(({ file, times, conforms }) => {
      const skew = times.isDistributed ? settings.skew : undefined;
      const finding =
        conforms || ofAnyVerdict.includes(find) ? find(times, { ...settings, skew }) : undefined;
      return finding === undefined ? [] : { file, ...finding };
    }),
  );
  const warnings = findings.flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const suffix = others.length === 0 ? "" : ` (likewise in ${pluralize(others.length, "other trace")})`;
    return { code: "VAC015", ...first, message: first.message + suffix };
  });
  const implausible = new Set(findings.flat().map(({ file }) => file));
  const plausible = timed.filter(({ file, conforms }) => conforms && !implausible.has(file));
  // Only a date shows its unit, so a long run with dates says nothing about the unit of the others.
  const undated = plausible.filter(({ times }) => !hasDates(times));
  const spans = (undated.length > 0 ? undated : plausible).map(({ times }) => durationOf(times));
  const advice = undated.length === 0 && { hint: true as const, repair: "Record a longer run." };
  const shortRuns = warnShortRuns(spans, settings).map((warning) => ({ ...warning, ...advice }));
  const distributed = undated.flatMap(({ times }) => (times.isDistributed ? durationOf(times) : []));
  return [...warnings, ...shortRuns, ...warnRunsWithinSkew(distributed, settings)];
};

/** Returns the conforming runs to which VAC016 applies. Of the runs of a large log, only the longest keeps its times. */
export const runsOfUnknownUnit = (traces: readonly ValidatedTrace[]): readonly ValidatedTrace[] =>
  traces.filter(
    ({ outcome: { facts, report } }) =>
      report.verdict === "conforms" && facts.times && !hasDates(facts.times),
  );

const UNITS = { seconds: 1e3, microseconds: 1e-3, nanoseconds: 1e-6 };

const usesDurations = ({ late }: TimeStats, { deadline, skew = 0 }: TimeSettings): boolean =>
  deadline !== undefined || skew > 0 || late > 0;

const CONVERT = "Convert the times to milliseconds";

const findWrongUnit = (times: TimeStats, settings: TimeSettings): Finding | undefined => {
  const { unlikely, min, max, operations } = times;
  // A skew of 0 suits any unit, provided that all logs use the same.
  const isMixed = settings.skew !== undefined && max > 100 * min;
  if (unlikely !== undefined && (usesDurations(times, settings) || isMixed)) {
    const [unit] = Object.entries(UNITS).find(([, length]) => isDateIn(length, unlikely)) ?? [];
    return {
      message: `the time ${unlikely} ${unit === undefined ? "is too large to be in milliseconds" : `looks like ${unit} since 1970`}`,
      repair:
        operations.count > 0 ? `${CONVERT}, or to nanoseconds for :time in a Jepsen history.` : `${CONVERT}.`,
    };
  }
  // fromHistory divides :time by a million.
  const isDate = operations.count > 0 && (isDateIn(1e6, min) || isDateIn(1e9, min));
  return isDate && max - min <= (settings.deadline ?? -1) && max - min < min / 1000
    ? {
        message: `the times, such as ${min}, look like dates that were divided by a million`,
        repair: "Convert :time in a Jepsen history to nanoseconds.",
      }
    : undefined;
};

const findMixedUnits = (times: TimeStats, settings: TimeSettings): Finding | undefined => {
  const { hasMixedUnits, operations, min, max } = times;
  const isMixed =
    (hasMixedUnits === true && operations.count > 0) ||
    (settings.skew !== undefined && isDateIn(1, max) && max > 100 * min);
  if (!isMixed || findWrongUnit(times, settings) !== undefined) return undefined;
  return {
    message: `the times, from ${min} to ${max}, seem to be in different units or from different kinds of clock`,
    repair: "Take all times from the same kind of clock, and convert them alike.",
  };
};

/** Times count as equal if they are less than this many milliseconds apart on average, as fromHistory separates equal times. */
const MIN_INTERVAL = 1e-4;

const findEqualTimes = (times: TimeStats, settings: TimeSettings): Finding | undefined => {
  const { count, min, max, operations } = times;
  const interval = Math.max(MIN_INTERVAL, 4 * max * Number.EPSILON);
  const areEqual = usesDurations(times, settings)
    ? max - min < count * interval
    : max === min && (operations.count > 1 || settings.skew !== undefined);
  // A run may well be shorter than a second. If a deadline is too, the run gets a second reading.
  if (count < 2 || !areEqual || times.isRounded === true) return undefined;
  return {
    message: `all ${count} events with a time have ${max === min ? "" : "almost "}the same time, ${min}, so their times constrain nothing`,
    repair: "Check the field and the unit of the times, and that the clock is read for each event.",
  };
};

const findMissingTimes = (
  { count, untimedLog, operations }: TimeStats,
  { skew }: TimeSettings,
): Finding | undefined => {
  const repair = "Check the names of the fields that the times are taken from.";
  if (skew !== undefined && untimedLog !== undefined)
    return {
      message: `skew is set, but no event of ${untimedLog} has a time, so its events may happen at any time`,
      repair,
    };
  if (operations.count < 2 || Math.min(operations.began, operations.ended) > 0) return undefined;
  if (operations.began === 0)
    return {
      message: "no operation has began, so each may take effect at any time before its response",
      repair,
    };
  const message = "no operation has a response (ended), so none of them has to take effect";
  // Without times, no field can have been misread.
  return count > 0 ? { message, repair } : { message, repair: "Record a run in which the system responds." };
};

const findStepBack = ({ stepBack }: TimeStats, { deadline = Infinity }: TimeSettings): Finding | undefined =>
  stepBack > deadline
    ? {
        message: `the time goes back by ${formatMilliseconds(stepBack)} within a log, which can hide a missed deadline of ${formatMilliseconds(deadline)}`,
        repair: "Take the times from a clock that does not restart, and include the date in a time of day.",
      }
    : undefined;

/** Seconds since the start of a run look like milliseconds. If the times are dates, the caller makes this a hint. */
const warnShortRuns = (spans: readonly number[], { deadline }: TimeSettings): readonly Problem[] => {
  const longest = spans.reduce((left, right) => Math.max(left, right), -Infinity);
  if (deadline === undefined || spans.length === 0 || longest > deadline) return [];
  return [
    {
      code: "VAC016",
      message: `no event could miss the deadline of ${formatMilliseconds(deadline)}, because the longest conforming run lasts ${formatMilliseconds(longest)}`,
      repair: "Give the times as milliseconds since 1970, which shows their unit.",
    },
  ];
};

const warnRunsWithinSkew = (spans: readonly number[], { skew = 0 }: TimeSettings): readonly Problem[] =>
  skew === 0 || spans.length === 0 || spans.some((span) => span > skew)
    ? []
    : [
        {
          code: "VAC016",
          message: `the times order no events of different nodes, because no conforming run is longer than the skew of ${formatMilliseconds(skew)}`,
          repair: "Give the times as milliseconds since 1970, which shows their unit.",
        },
      ];

const formatMilliseconds = (duration: number): string => `${Number(duration.toFixed(3))} ms`;
