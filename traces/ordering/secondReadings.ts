// A verdict rests on one reading of a run's records: their lines are complete and in order, and their times exact. If
// the records themselves contradict that, the run has a second reading. The verdict stands if that reading confirms it.

import type { LocatedEvent, Trace } from "../format/trace.ts";
import { groupBy } from "../groupBy.ts";
import { earlierTimesOf } from "../histories/failedOperations.ts";
import { isFromRecorder } from "../histories/operations.ts";
import type { PrintedTime } from "../logs/times/printedTime.ts";
import type { Problem } from "../problem.ts";
import { findPartialEvent, withoutCutLines, withoutUncertainValues } from "./cutEvents.ts";
import { mergeTraces } from "./merge.ts";
import { printedEndOf, printedStartOf, TimeWatch } from "./printedTimes.ts";
import { isInitialEvent } from "./processes.ts";
import {
  CONTINUED_LINE,
  CUT_LINE,
  FALLING_TIMES,
  IMPRECISE_DEADLINE,
  IMPRECISE_TIMES,
  LATER_NEED,
  PARTIAL_EVENT,
  POSITIONS,
  REPEATED_HOUR,
  REPEATED_LINE,
  SET_SKEW,
  UNCOMPARED_CLOCKS,
  UNREAD_CLOCKS,
  UNREAD_TIMES,
  type TimeUse,
} from "./readingDoubts.ts";
import type { Mismatch } from "./readingWatch.ts";
import { findFalls, findUnprovenOrder, reorderByTimes, type TimedRun } from "./reorderByTimes.ts";
import { withoutRepeats } from "./repeatedLines.ts";
import { isTotalOrder } from "./runOrder.ts";
import {
  findDerivedOperations,
  findWholeSeconds,
  logsOf,
  rangesOf,
  stepsLeftWithoutTime,
} from "./runRanges.ts";
import {
  extentOf,
  hasOperations,
  hasTimestamp,
  isInRepeatedHour,
  Ranges,
  stepRangeOf,
  widthOf,
  withStepRange,
  withTimeWidth,
} from "./times.ts";

export interface SecondReading {
  /** The doubt, unless the reading confirms the verdict. */
  readonly doubt: Problem;
  /** Undefined if the reading cannot be searched. */
  readonly trace: Trace | undefined;
}

/** What the first validation has found: the order of a witness, which is empty for that of the lines, or a mismatch. */
export type FirstResult = { readonly witness: readonly number[] } | Mismatch;

/** Returns the other readings that the records of a run support, and that might change its verdict. */
export const secondReadingsOf = (
  logged: Trace,
  first: FirstResult,
  use: TimeUse,
): readonly SecondReading[] => {
  const { afterLeadingGap } = logged;
  const run =
    afterLeadingGap && logged.events.length === 0
      ? { ...logged, ...afterLeadingGap, order: undefined }
      : logged;
  if (!run.events.some(hasFacts) && (run.cutLines ?? []).length === 0) return [];
  const timed = toTimedRun(run, use);
  const readings =
    "witness" in first ? againstWitness(timed, first.witness, use) : againstRefutation(timed, first, use);
  if (run === logged) return readings;
  // A run that starts at a logged state is validated only in the order of its lines.
  const asLogged = (trace: Trace | undefined): Trace | undefined =>
    trace?.order === undefined && trace
      ? { ...logged, afterLeadingGap: { events: trace.events, gap: trace.gap } }
      : undefined;
  return readings.map((reading) => ({ ...reading, trace: asLogged(reading.trace) }));
};

const toTimedRun = (run: Trace, { skew }: TimeUse): TimedRun => {
  const logs = logsOf(run);
  return { run, logs, ranges: rangesOf(run, logs), skew };
};

const againstWitness = (
  timed: TimedRun,
  witness: readonly number[],
  use: TimeUse,
): readonly SecondReading[] => {
  const byTimes = byTimesOfWitness(timed, witness);
  const partial = findPartialEvent(timed.run, witness);
  const hasFall = byTimes.some(({ doubt }) => doubt.code === FALLING_TIMES.code);
  return [
    ...byRepeatedLines(timed, ({ isRepeat }) => isRepeat === true),
    ...byLongestDurations(timed, use),
    ...byTimes,
    ...privateClocksOf(timed, !hasFall).flatMap((clock) => byPrivateClock(timed, clock, true)),
    ...byHistoryTimes(timed, true),
    ...(partial === undefined ? [] : [readingAt(timed.run, partial, PARTIAL_EVENT, undefined)]),
  ];
};

/** Two flaws may together explain a mismatch that neither explains alone, so each reading builds on those before it. */
const againstRefutation = (first: TimedRun, mismatch: Mismatch, use: TimeUse): readonly SecondReading[] => {
  const stages: readonly ((timed: TimedRun) => readonly SecondReading[])[] = [
    (timed) => byHistoryTimes(timed, false),
    byRoundedOperations,
    (timed) => byTimesOfRefutation(timed, use),
    ...privateClocksOf(first, true).map((clock) => (timed: TimedRun) => byPrivateClock(timed, clock, false)),
    byContinuedLines,
    (timed) => byCutLines(timed, timed === first ? mismatch : undefined),
  ];
  const readings = [...byRepeatedLines(first, ({ isRepeat }) => isRepeat !== undefined)];
  // A run without its repeated lines is not weaker, but another run, because they may be steps after all.
  let weakest: readonly TimedRun[] = [
    first,
    ...readings.flatMap(({ trace }) => (trace ? toTimedRun(trace, use) : [])),
  ];
  for (const stage of stages)
    weakest = weakest.flatMap((timed) => {
      const added = stage(timed);
      readings.push(...added);
      const traces = added.flatMap(({ trace }) => trace ?? []);
      return traces.length === 0 ? timed : traces.map((trace) => toTimedRun(trace, use));
    });
  return readings;
};

const hasFacts = ({ event, printed, isCut, isRepeat, neededPosition }: LocatedEvent): boolean =>
  hasTimestamp(event) || (printed ?? isCut ?? isRepeat ?? neededPosition) !== undefined;

const readingAt = (
  { file: name, events }: Trace,
  index: number,
  doubt: Problem,
  trace: Trace | undefined,
): SecondReading => {
  const { file = name, line } = events[index] ?? {};
  return { doubt: { ...doubt, file, line }, trace };
};

const uncomparedClocks = (run: Trace): Problem => {
  if (isFromRecorder(run) && hasOperations(run.events)) return UNCOMPARED_CLOCKS;
  const lacksTime = run.events.some(({ event, printed }) => printed !== undefined && !hasTimestamp(event));
  return lacksTime ? UNREAD_CLOCKS : UNCOMPARED_CLOCKS;
};

/** Lines must not be sorted by their times if the clocks of their nodes may differ. */
const fallingTimes = ({ run, skew }: TimedRun): Problem =>
  skew === undefined && new Set(run.events.flatMap(({ event }) => event.node ?? [])).size > 1
    ? { ...FALLING_TIMES, repair: `Add ${SET_SKEW}.` }
    : FALLING_TIMES;

/** A witness that the times do not contradict is a witness in their order too. */
const byTimesOfWitness = (timed: TimedRun, witness: readonly number[]): readonly SecondReading[] => {
  const { run, ranges, skew } = timed;
  const watch = new TimeWatch();
  const isEarly = (index: number): boolean =>
    watch.add(ranges.startAt(index), ranges.endAt(index) + (skew ?? 0));
  const [fall] = findFalls(timed);
  const index = fall ?? witness.find(isEarly);
  if (index === undefined) return [];
  const doubt =
    fall !== undefined ? fallingTimes(timed) : skew === undefined ? uncomparedClocks(run) : UNREAD_TIMES;
  // In a repeated hour, the ranges are too wide to give the lines another order.
  const isOpen = fall !== undefined && isInRepeatedHour(run.events[fall]?.event ?? {});
  return [readingAt(run, index, doubt, isOpen ? undefined : reorderByTimes(timed, true))];
};

/** Real programs print a line twice in a row. That explains a pass far more often than a copy in place of a missing step. */
const byRepeatedLines = (
  { run }: TimedRun,
  isCopy: (located: LocatedEvent) => boolean,
): readonly SecondReading[] => {
  const index = run.events.findIndex(isCopy);
  return index < 0 ? [] : [readingAt(run, index, REPEATED_LINE, withoutRepeats(run, isCopy))];
};

/**
 * A deadline counts from the end of one range to the start of another, which is the shortest possible duration. With the
 * ends of each range swapped, it is the longest.
 */
const byLongestDurations = ({ run, logs }: TimedRun, use: TimeUse): readonly SecondReading[] => {
  if (!use.hasDeadlines) return [];
  const rounded = use.hasShortDeadline === true ? findWholeSeconds(run, logs) : new Set<number>();
  const repeated = run.events.findIndex(({ event }) => isInRepeatedHour(event));
  const coarse = run.events.findIndex(({ event }) => extentOf(event) > 1);
  const index = [repeated, coarse, ...rounded].find((candidate) => candidate >= 0);
  if (index === undefined) return [];
  const events = run.events.map((located, position) => {
    const { event } = located;
    if (!hasTimestamp(event)) return located;
    const { earliest, latest } = stepRangeOf(event);
    const extent = extentOf(event);
    const delay = rounded.has(position) ? widthOf(1000) : extent;
    return {
      ...located,
      event: withStepRange(event, { earliest: earliest + delay, latest: latest - extent }),
    };
  });
  return [readingAt(run, index, index === repeated ? REPEATED_HOUR : IMPRECISE_DEADLINE, { ...run, events })];
};

/** A refutation holds for the times if they prove every order and every duration that the search has assumed. */
const byTimesOfRefutation = (timed: TimedRun, use: TimeUse): readonly SecondReading[] => {
  const { run, ranges } = timed;
  const isCoarse = ({ event }: LocatedEvent, index: number): boolean => {
    if (!hasTimestamp(event)) return false;
    const { earliest, latest } = stepRangeOf(event);
    return ranges.endAt(index) >= latest + 1 || ranges.endAt(index) < earliest;
  };
  const imprecise =
    findUnprovenOrder(timed) ?? (use.hasDeadlines ? run.events.findIndex(isCoarse) : undefined);
  const hasPositions = run.events.some(({ isUntimed }) => isUntimed);
  const [fall] = byRanges(timed, findFalls(timed)[0], fallingTimes(timed));
  return fall ? [fall] : byRanges(timed, imprecise, hasPositions ? POSITIONS : IMPRECISE_TIMES);
};

const byRanges = (timed: TimedRun, index: number | undefined, doubt: Problem): readonly SecondReading[] => {
  if (index === undefined || index < 0) return [];
  const { run, ranges } = timed;
  return [readingAt(run, index, doubt, reorderByTimes({ ...timed, run: withRanges(run, ranges) }, false))];
};

/** Makes the deadlines use the ranges too. */
const withRanges = (run: Trace, ranges: Ranges): Trace => ({
  ...run,
  events: run.events.map((located, index) => {
    const range = hasTimestamp(located.event) ? ranges.at(index) : undefined;
    return range === undefined ? located : { ...located, event: withStepRange(located.event, range) };
  }),
});

/** A clock that orders the lines of one log, and that cannot be compared with any other. */
interface PrivateClock {
  readonly log: string;
  /** The positions by `needs`, or the printed times of one kind. */
  readonly kind: "needs" | PrintedTime["kind"];
}

/** A logger is a clock of its own if some of its times are not among the ranges of the run. */
const privateClocksOf = (
  { run, logs, ranges }: TimedRun,
  includesLoggers: boolean,
): readonly PrivateClock[] => {
  const clocks: PrivateClock[] = [];
  const kindsByLog = new Map<string, Set<PrivateClock["kind"]>>();
  const add = (log: string, kind: PrivateClock["kind"]): void => {
    const kinds = kindsByLog.get(log) ?? new Set();
    if (kinds.has(kind)) return;
    kindsByLog.set(log, kinds.add(kind));
    clocks.push({ log, kind });
  };
  run.events.forEach(({ event, printed, neededPosition }, index) => {
    if (neededPosition !== undefined) add(logs[index] ?? "", "needs");
    if (includesLoggers && printed && !hasTimestamp(event) && !ranges.has(index) && !isInitialEvent(event))
      add(logs[index] ?? "", printed.kind);
  });
  return clocks;
};

const byPrivateClock = (
  { run, logs }: TimedRun,
  { log, kind }: PrivateClock,
  isStrict: boolean,
): readonly SecondReading[] => {
  const timeless = stepsLeftWithoutTime(run.events);
  const ranges = new Ranges(run.events.length);
  run.events.forEach((located, index) => {
    const { event, printed, neededPosition: position = NaN } = located;
    if (logs[index] !== log) return;
    const isOnClock = printed?.kind === kind && !hasTimestamp(event) && !isInitialEvent(event) && !event.late;
    if (kind === "needs") ranges.set(index, position, position);
    else if (isOnClock && !timeless.has(located))
      ranges.set(index, printedStartOf(event, printed), printedEndOf(event, printed));
  });
  const onClock = { run, logs, ranges, skew: undefined };
  const [fall] = findFalls(onClock);
  const doubt = kind === "needs" ? LATER_NEED : FALLING_TIMES;
  return fall === undefined ? [] : [readingAt(run, fall, doubt, reorderByTimes(onClock, isStrict))];
};

/** `fromHistory` moves a time that goes back to that of the line above. The logged times are bounds too. */
const byHistoryTimes = (timed: TimedRun, isStrict: boolean): readonly SecondReading[] => {
  const { run } = timed;
  const index = run.events.findIndex(
    (located) => earlierTimesOf(located)?.[isStrict ? "ended" : "began"] !== undefined,
  );
  if (index < 0) return [];
  const asLogged = (located: LocatedEvent): LocatedEvent => {
    const { began = located.event.began, ended = located.event.ended } = earlierTimesOf(located) ?? {};
    return began === undefined
      ? located
      : { ...located, event: { ...located.event, began, ...(isStrict && ended !== undefined && { ended }) } };
  };
  // If the entries are out of order, a lost one may precede any of them.
  const trace = run.gap === undefined ? mergeAgain(timed, run.events.map(asLogged)) : undefined;
  const repair = "Sort the entries by their times, oldest first.";
  return [readingAt(run, index, { ...FALLING_TIMES, repair }, trace)];
};

/** If one end of an operation is a time in whole seconds, and the other follows from a duration, both may be later. */
const byRoundedOperations = (timed: TimedRun): readonly SecondReading[] => {
  const { run, logs } = timed;
  const derived = findDerivedOperations(run, logs);
  const [index] = derived;
  if (index === undefined) return [];
  const events = run.events.map((located, position) =>
    derived.has(position)
      ? { ...located, event: withTimeWidth(located.event, { resolution: 1000, ms: 1000 }) }
      : located,
  );
  return [
    readingAt(run, index, IMPRECISE_TIMES, run.gap === undefined ? mergeAgain(timed, events) : undefined),
  ];
};

/** Orders a run again, after the times of its events have changed. */
const mergeAgain = ({ run, logs, skew }: TimedRun, events: Trace["events"]): Trace | undefined => {
  const byLog = groupBy([...events.keys()], (position) => logs[position] ?? "");
  const traces = [...byLog].map(([file, indexes]) => ({
    file,
    header: run.header,
    events: indexes.map((position) => events[position] as LocatedEvent),
  }));
  const merged = mergeTraces(traces, skew);
  return merged.ok ? { ...run, ...merged.value } : undefined;
};

const byContinuedLines = ({ run }: TimedRun): readonly SecondReading[] => {
  const index = run.events.findIndex(({ isCut }) => isCut === "perhaps");
  return index < 0 ? [] : [readingAt(run, index, CONTINUED_LINE, withoutUncertainValues(run))];
};

/** A refutation is independent of the cut lines if it holds for the events that precede all of them. */
const byCutLines = (timed: TimedRun, mismatch: Mismatch | undefined): readonly SecondReading[] => {
  const { place, certain, build } = withoutCutLines(timed) ?? {};
  if (place === undefined || certain === undefined || build === undefined) return [];
  const { order } = timed.run;
  const isSequential = mismatch?.isAtStep === true && (order === undefined || isTotalOrder(order));
  if (isSequential && mismatch.seq <= certain) return [];
  return [{ doubt: { ...CUT_LINE, ...place }, trace: isSequential || certain === 0 ? undefined : build() }];
};
