import { traceProblem, type ProblemList } from "../format/codes.ts";
import { compareDecimals, decimal, parseDecimal, type Decimal } from "../format/decimal.ts";
import type { LocatedEvent, Trace } from "../format/trace.ts";
import type { TraceEvent } from "../format/traceTypes.ts";
import { groupBy } from "../groupBy.ts";
import { failure, success, type Result } from "../problem.ts";

// An event's times are numbers, which round nanoseconds since 1970 to multiples of 256. Rounding never reverses two
// times, but it can make them equal, and then consecutive operations appear to overlap. An event therefore carries
// the digits of its times until the logs of its run are merged.

export const TIME_FIELDS = ["at", "began", "ended"] as const;
export type TimeField = (typeof TIME_FIELDS)[number];

export const isTimeField = (name: string): name is TimeField => TIME_FIELDS.some((field) => field === name);

/** The numeral of each time that may be rounded, or null if its digits are unknown. */
export type ExactTimes = Partial<Record<TimeField, string | null>>;

/** A symbol is copied with the event, but is neither validated nor written. */
const EXACT = Symbol("exact times");

export const exactTimesOf = (event: object): ExactTimes | undefined =>
  (event as { readonly [EXACT]?: ExactTimes })[EXACT];

export const withExactTimes = <Event extends object>(event: Event, times: ExactTimes | undefined): Event =>
  times === undefined || Object.keys(times).length === 0 ? event : { ...event, [EXACT]: times };

const numeralOf = (event: TraceEvent, field: TimeField): string =>
  exactTimesOf(event)?.[field] ?? String(event[field]);

const exactTime = (event: TraceEvent, field: TimeField): Decimal =>
  parseDecimal(numeralOf(event, field)) ?? decimal(0n);

/** Creates a check, called for each event of a file, that no operation ends before it begins. */
export const createIntervalCheck = (problems: ProblemList): ((located: LocatedEvent) => void) => {
  const invocations = new Map<string | undefined, TraceEvent>();
  return ({ line, event }) => {
    const { id, ended } = event;
    if (ended === undefined) {
      if (id !== undefined && event.began !== undefined) invocations.set(id, event);
      return;
    }
    const invocation = invocations.get(id) ?? event;
    invocations.delete(id);
    const { began = -Infinity } = invocation;
    if (began < ended) return;
    const isUnknown = exactTimesOf(invocation)?.began === null || exactTimesOf(event)?.ended === null;
    if (
      began === ended &&
      (isUnknown || compareDecimals(exactTime(invocation, "began"), exactTime(event, "ended")) <= 0)
    )
      return;
    const text = `ended: expected a time at or after began (${numeralOf(invocation, "began")}), found ${numeralOf(event, "ended")}`;
    problems.add("TRC037", text, line);
  };
};

interface Timestamp {
  readonly file: string;
  readonly line: number;
  readonly event: { -readonly [Field in keyof TraceEvent]: TraceEvent[Field] };
  readonly field: TimeField;
  readonly time: number;
}

/**
 * Gives different numbers to different times of a run, by moving the later time up to the next number. Reports
 * TRC038 if the order of two operations depends on digits that are lost.
 */
export const separateTimes = (traces: readonly Trace[]): Result<readonly Trace[]> => {
  if (!traces.some(({ events }) => events.some(({ event }) => exactTimesOf(event)))) return success(traces);
  const copies = traces.map((trace) => ({
    ...trace,
    events: trace.events.map((located) => ({ ...located, event: { ...located.event } })),
  }));
  const timestamps = copies.flatMap((trace) =>
    trace.events.flatMap(({ file = trace.file, line, event }) =>
      TIME_FIELDS.flatMap((field): readonly Timestamp[] => {
        const time = event[field];
        return time === undefined ? [] : [{ file, line, event, field, time }];
      }),
    ),
  );
  let latest = -Infinity;
  for (const [time, tied] of [...groupBy(timestamps, ({ time }) => time)].sort(
    ([left], [right]) => left - right,
  )) {
    const isKnown = tied.every(({ event, field }) => exactTimesOf(event)?.[field] !== null);
    const ambiguous = isKnown ? undefined : findAmbiguousResponse(tied);
    if (ambiguous !== undefined) {
      const text = `ended: the time ${time} is rounded, and another operation begins at the same rounded time`;
      return failure(traceProblem("TRC038", { file: ambiguous.file, line: ambiguous.line }, text));
    }
    for (const equal of isKnown && tied.length > 1 ? splitByExactTime(tied) : [tied]) {
      latest = time > latest ? time : latest + Math.abs(latest) * Number.EPSILON;
      for (const { event, field } of equal) event[field] = latest;
    }
  }
  for (const { event } of timestamps) Reflect.deleteProperty(event, EXACT);
  return success(copies);
};

const splitByExactTime = (tied: readonly Timestamp[]): Iterable<readonly Timestamp[]> =>
  groupBy(
    tied
      .map((timestamp) => ({ ...timestamp, exact: exactTime(timestamp.event, timestamp.field) }))
      .sort((left, right) => compareDecimals(left.exact, right.exact)),
    ({ exact }) => `${exact.digits}e${exact.exponent}`,
  ).values();

const findAmbiguousResponse = (tied: readonly Timestamp[]): Timestamp | undefined => {
  const invocations = tied.filter(({ field }) => field === "began");
  return tied.find(
    ({ field, event }) => field === "ended" && invocations.some((other) => other.event !== event),
  );
};
