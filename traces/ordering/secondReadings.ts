// A verdict rests on one reading of a run's records: their lines are complete and in order, and their times exact. If
// the records themselves contradict that, the run has a second reading. The verdict stands if that reading confirms it.

import type { LocatedEvent, Trace } from "../format/trace.ts";
import { groupBy } from "../groupBy.ts";
import { earlierTimesOf } from "../histories/failedOperations.ts";
import { isFromRecorder } from "../histories/operations.ts";
import { clockChangesIn, withoutChanges } from "../logs/times/clockChanges.ts";
import type { Problem } from "../problem.ts";
import { withoutCutLines } from "./cutEvents.ts";
import { mergeTraces } from "./merge.ts";
import { isReadFrom, logsOf, rangesOf, TimeWatch } from "./printedTimes.ts";
import {
  CLOCK_CHANGE,
  CUT_LINE,
  FALLING_TIMES,
  IMPRECISE_TIMES,
  LATER_NEED,
  POSITIONS,
  UNCOMPARED_CLOCKS,
  UNREAD_TIMES,
  type TimeUse,
} from "./readingDoubts.ts";
import type { Mismatch } from "./readingWatch.ts";
import { findFall, findUnprovenOrder, reorderByTimes, type TimedRun } from "./reorderByTimes.ts";
import { isTotalOrder } from "./runOrder.ts";
import { hasOperations, hasTimestamp, stepRangeOf, withStepRange, type TimeRange } from "./times.ts";

export interface SecondReading {
  /** The doubt, unless the reading confirms the verdict. */
  readonly doubt: Problem;
  /** Returns undefined if the reading cannot be searched. */
  readonly build: () => Trace | undefined;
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
  const logs = logsOf(run);
  const timed = { run, logs, ranges: rangesOf(run, logs), skew: use.skew };
  const isStrict = "witness" in first;
  const readings = [
    ...(isStrict ? againstWitness(timed, first.witness) : againstRefutation(timed, use)),
    ...byNeeds(timed, isStrict),
    ...byHistoryTimes(timed, isStrict),
    ...(isStrict ? [] : byCutLines(timed, first)),
  ];
  if (run === logged) return readings;
  // A run that starts at a logged state is validated only in the order of its lines.
  const asLogged = (trace: Trace | undefined): Trace | undefined =>
    trace?.order === undefined && trace
      ? { ...logged, afterLeadingGap: { events: trace.events, gap: trace.gap } }
      : undefined;
  return readings.map(({ doubt, build }) => ({ doubt, build: () => asLogged(build()) }));
};

const hasFacts = ({ event, printed, isCut, neededPosition }: LocatedEvent): boolean =>
  hasTimestamp(event) || (printed ?? isCut ?? neededPosition) !== undefined;

const readingAt = (
  { file: name, events }: Trace,
  index: number,
  doubt: Problem,
  build: SecondReading["build"],
): SecondReading => {
  const { file = name, line } = events[index] ?? {};
  return { doubt: { ...doubt, file, line }, build };
};

/** `--strict` has always failed on this doubt for the operations of a recorder. */
const uncomparedClocks = (run: Trace): Problem =>
  isFromRecorder(run) && hasOperations(run.events)
    ? { ...UNCOMPARED_CLOCKS, advisory: undefined }
    : UNCOMPARED_CLOCKS;

/** A witness that the times do not contradict is a witness in their order too. */
const againstWitness = (timed: TimedRun, witness: readonly number[]): readonly SecondReading[] => {
  const { run, ranges, skew } = timed;
  const watch = new TimeWatch();
  const isEarly = (index: number): boolean => {
    const range = ranges[index];
    return watch.add(range && { earliest: range.earliest, latest: range.latest + (skew ?? 0) });
  };
  const fall = findFall(timed);
  const index = fall ?? witness.find(isEarly);
  if (index === undefined) return [];
  const doubt =
    fall !== undefined ? FALLING_TIMES : skew === undefined ? uncomparedClocks(run) : UNREAD_TIMES;
  return [readingAt(run, index, doubt, () => reorderByTimes(timed, true))];
};

/** A refutation holds for the times if they prove every order and every duration that the search has assumed. */
const againstRefutation = (timed: TimedRun, { skew, hasDeadlines }: TimeUse): readonly SecondReading[] => {
  const { run, ranges } = timed;
  const read = (index: number | undefined, doubt: Problem, other = ranges): readonly SecondReading[] =>
    index === undefined || index < 0
      ? []
      : [
          readingAt(run, index, doubt, () =>
            reorderByTimes({ ...timed, run: withRanges(run, other), ranges: other }, false),
          ),
        ];
  const isCoarse = ({ event }: LocatedEvent, index: number): boolean =>
    hasTimestamp(event) && (ranges[index]?.latest ?? -Infinity) >= stepRangeOf(event).latest + 1;
  const imprecise = findUnprovenOrder(timed) ?? (hasDeadlines ? run.events.findIndex(isCoarse) : undefined);
  const hasPositions = run.events.some(({ isUntimed }) => isUntimed);
  const [fall] = read(findFall(timed), FALLING_TIMES);
  const comparesTimes = hasDeadlines || (skew !== undefined && run.order !== undefined);
  return [
    ...(fall ? [fall] : read(imprecise, hasPositions ? POSITIONS : IMPRECISE_TIMES)),
    ...(comparesTimes ? inLocalZones(timed) : []).flatMap((local) =>
      read(
        local.findIndex((range, index) => range?.latest !== ranges[index]?.latest),
        CLOCK_CHANGE,
        local,
      ),
    ),
  ];
};

/** Makes the deadlines use the ranges too. */
const withRanges = (run: Trace, ranges: TimedRun["ranges"]): Trace => ({
  ...run,
  events: run.events.map((located, index) => {
    const range = hasTimestamp(located.event) ? ranges[index] : undefined;
    return range === undefined ? located : { ...located, event: withStepRange(located.event, range) };
  }),
});

/** Returns the ranges for each zone whose clocks are changed during the run, if its times have been read as UTC. */
const inLocalZones = ({ run: { events }, ranges }: TimedRun): readonly TimedRun["ranges"][] => {
  const timeOf = ({ event: { at, began, ended } }: LocatedEvent): number => ended ?? began ?? at ?? NaN;
  // The converter may have added a constant offset.
  const offsets = events.map((located) => timeOf(located) - (located.printed?.ms ?? NaN));
  const firstOffset = offsets.find((offset) => !Number.isNaN(offset)) ?? NaN;
  const isConstant = !offsets.some((offset) => Math.abs(offset - firstOffset) >= 1);
  const localTimes = events.map((located, index) => {
    const { printed } = located;
    const isRead = isConstant ? !Number.isNaN(offsets[index]) : isReadFrom(timeOf(located), printed);
    return isRead && printed?.kind !== "zoned" ? printed : undefined;
  });
  const times = localTimes.filter((time) => time !== undefined).toSorted((left, right) => left.ms - right.ms);
  const [first, last] = [times[0], times.at(-1)];
  const changes = first && last ? clockChangesIn({ earliest: first.ms, latest: last.ms }, first.kind) : [];
  const byZone = [...groupBy(changes, ({ zone }) => zone).values()];
  const distinct = new Map(
    byZone.map((ofZone) => [ofZone.map(({ start, isSkipped }) => `${start} ${isSkipped}`).join(), ofZone]),
  );
  return [...distinct.values()].map((ofZone) =>
    ranges.map((range, index): TimeRange | undefined => {
      const offset = offsets[index] ?? NaN;
      return range === undefined || localTimes[index] === undefined
        ? range
        : withoutChanges(
            range,
            ofZone.map((change) => ({ ...change, start: change.start + offset })),
          );
    }),
  );
};

/** The positions by `needs` are the times of a clock that only their own log has. */
const byNeeds = (timed: TimedRun, isStrict: boolean): readonly SecondReading[] => {
  const { run, logs } = timed;
  const numbered = new Set(
    run.events.flatMap(({ neededPosition }, index) => (neededPosition === undefined ? [] : logs[index])),
  );
  return [...numbered].flatMap((log) => {
    const ranges = run.events.map(({ neededPosition: position }, index) =>
      position === undefined || logs[index] !== log ? undefined : { earliest: position, latest: position },
    );
    const byPosition = { run, logs, ranges, skew: undefined };
    const fall = findFall(byPosition);
    return fall === undefined
      ? []
      : readingAt(run, fall, LATER_NEED, () => reorderByTimes(byPosition, isStrict));
  });
};

/** `fromHistory` moves a time that goes back to that of the line above. The logged times are bounds too. */
const byHistoryTimes = ({ run, logs, skew }: TimedRun, isStrict: boolean): readonly SecondReading[] => {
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
  const build = (): Trace | undefined => {
    const byLog = groupBy([...run.events.keys()], (position) => logs[position] ?? "");
    const traces = [...byLog].map(([file, indexes]) => ({
      file,
      header: run.header,
      events: indexes.map((position) => asLogged(run.events[position] as LocatedEvent)),
    }));
    const merged = mergeTraces(traces, skew);
    return merged.ok ? { ...run, ...merged.value, gap: run.gap } : undefined;
  };
  const repair = "Sort the entries by their time, or write one file for each client, and set skew.";
  return [readingAt(run, index, { ...FALLING_TIMES, repair }, build)];
};

/** A refutation is independent of the cut lines if it holds for the events that precede all of them. */
const byCutLines = ({ run, logs }: TimedRun, { seq, isAtStep }: Mismatch): readonly SecondReading[] => {
  const { place, certain, build } = withoutCutLines(run, logs) ?? {};
  if (place === undefined || certain === undefined || build === undefined) return [];
  const isSequential = isAtStep && (run.order === undefined || isTotalOrder(run.order));
  if (isSequential && seq <= certain) return [];
  return [
    { doubt: { ...CUT_LINE, ...place }, build: isSequential || certain === 0 ? () => undefined : build },
  ];
};
