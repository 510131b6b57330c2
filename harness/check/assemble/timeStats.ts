import type { LocatedEvent } from "../../../traces/format/trace.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { FIRST_DATE, TimeOffset } from "../../../traces/ordering/printedTimes.ts";
import { SHORT_DEADLINE, type TimeUse } from "../../../traces/ordering/readingDoubts.ts";
import { extentOf } from "../../../traces/ordering/times.ts";
import type { Declarations } from "../../spec/load/declarations.ts";

/** A summary of the timestamps of one trace, which shows whether they may have been misread. */
export interface TimeStats {
  /** The number of events that have a time, with the range of their times. */
  readonly count: number;
  readonly min: number;
  readonly max: number;
  /** The duration of the longest run, if the events are those of several. */
  readonly longestRun?: number;
  /** The first time that is unlikely to be in milliseconds. */
  readonly unlikely?: number;
  /** Set if all times are dates or 0, but not all of one kind, as if some were in seconds or were missing. */
  readonly hasMixedUnits?: true;
  /** Set if the times of some log are those of its records, which have only whole seconds. */
  readonly isRounded?: true;
  /** The largest amount by which `at` decreases within a log. */
  readonly stepBack: number;
  /** The largest `late` in milliseconds. */
  readonly late: number;
  /** Whether the events come from several logs or nodes. */
  readonly isDistributed: boolean;
  /** One of several logs that has no times, and that no recorder wrote. */
  readonly untimedLog?: string;
  /** The number of operations, and of those that have each of the two times. Positions count if no event has a time. */
  readonly operations: { readonly count: number; readonly began: number; readonly ended: number };
}

export const timeUseOf = ({ skew, deadlines = {} }: Partial<Declarations> = {}): TimeUse => ({
  skew,
  hasDeadlines: Object.values(deadlines).some(({ ms }) => ms !== undefined),
  hasShortDeadline: Object.values(deadlines).some(({ ms = Infinity }) => ms < SHORT_DEADLINE),
});

/** Returns whether a time is a date from 2001 to 2065, in a unit of the given number of milliseconds. */
export const isDateIn = (unit: number, time: number): boolean => time * unit >= 1e12 && time * unit < 3e12;

export const durationOf = ({ longestRun, min, max }: TimeStats): number => longestRun ?? max - min;

export const hasDates = ({ min }: TimeStats): boolean => min >= FIRST_DATE && min < 3e12;

/** The lengths of seconds, milliseconds, microseconds and nanoseconds. */
const UNITS = [1e3, 1, 1e-3, 1e-6];

const OTHER_TIME = 1;

/** Returns one bit for each unit of a date, one for 0, and `OTHER_TIME`. */
const kindOfTime = (time: number): number => {
  for (let unit = 0; unit < UNITS.length; unit += 1)
    if (isDateIn(UNITS[unit] as number, time)) return 2 << unit;
  return time === 0 ? 2 << UNITS.length : OTHER_TIME;
};

/** In milliseconds, this is more than 300 years. */
const MAX_TIME = 1e13;

const isUnlikely = (time: number): boolean => time > MAX_TIME || isDateIn(1000, time);

interface LogTimes {
  /** Whether the log needs no further times. */
  isTimed: boolean;
  readonly offset: TimeOffset;
  /** The latest `at` of each node. */
  readonly latest: Map<string | undefined, { at: number }>;
}

const countOperation = (
  counts: Record<keyof TimeStats["operations"], number>,
  { began, ended }: TraceEvent,
): void => {
  counts.count += Number((began ?? ended) !== undefined);
  counts.began += Number(began !== undefined);
  counts.ended += Number(ended !== undefined);
};

/** Creates a collector for the events of a trace, which must be added in order. */
export const createTimeCollector = () => {
  const totals = { count: 0, min: Infinity, max: -Infinity, stepBack: 0, late: 0 };
  const operations = { count: 0, began: 0, ended: 0 };
  const untimedOperations = { ...operations };
  const logs = new Map<string | undefined, LogTimes>();
  let unlikely: number | undefined;
  let kinds = 0;
  let hasWideTimes = false;
  const add = (
    { file, isUntimed, hasInferredTime, printed }: Omit<LocatedEvent, "event">,
    event: TraceEvent,
  ): void => {
    const { at, began, ended, node, late } = event;
    const first = isUntimed || hasInferredTime ? undefined : (began ?? ended ?? at);
    if (first === undefined && event.action === "Init") return;
    let log = logs.get(file);
    if (log === undefined)
      logs.set(file, (log = { isTimed: false, offset: new TimeOffset(), latest: new Map() }));
    // A recorder writes times only from its first operation on.
    log.isTimed ||= first !== undefined || event.nodeSeq !== undefined;
    if (isUntimed) countOperation(untimedOperations, event);
    if (first === undefined) return;
    const last = ended ?? first;
    totals.count += 1;
    if ((kinds & OTHER_TIME) === 0) kinds |= kindOfTime(first) | kindOfTime(last);
    log.offset.add(last, printed);
    hasWideTimes ||= extentOf(event) > 1;
    totals.min = Math.min(totals.min, first);
    totals.max = Math.max(totals.max, last);
    if (typeof late === "object") totals.late = Math.max(totals.late, late.ms);
    unlikely ??= isUnlikely(first) ? first : isUnlikely(last) ? last : undefined;
    countOperation(operations, event);
    let latest = log.latest.get(node);
    if (latest === undefined) log.latest.set(node, (latest = { at: -Infinity }));
    if ((began ?? ended) !== undefined) return;
    totals.stepBack = Math.max(totals.stepBack, latest.at - first - Math.floor(extentOf(event)));
    latest.at = Math.max(latest.at, first);
  };
  const fields = (): { readonly times?: TimeStats } => {
    const lacksResponses = untimedOperations.count > 0 && untimedOperations.ended === 0;
    if (totals.count === 0 && logs.size < 2 && !lacksResponses) return {};
    const untimedLog = logs.size < 2 ? undefined : [...logs].find(([, { isTimed }]) => !isTimed)?.[0];
    const times = {
      ...totals,
      // JSON has no infinity.
      ...(totals.count === 0 && { min: 0, max: 0 }),
      ...(unlikely !== undefined && { unlikely }),
      ...((kinds & OTHER_TIME) === 0 && (kinds & (kinds - 1)) !== 0 && { hasMixedUnits: true as const }),
      ...((hasWideTimes || [...logs.values()].some(({ offset }) => offset.isRounded)) && {
        isRounded: true as const,
      }),
      ...(untimedLog !== undefined && { untimedLog }),
      isDistributed: logs.size > 1 || [...logs.values()].some(({ latest }) => latest.size > 1),
      operations: { ...(totals.count === 0 ? untimedOperations : operations) },
    };
    return { times };
  };
  return { add, fields };
};
