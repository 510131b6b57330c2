import { traceProblem, type ProblemList } from "../format/codes.ts";
import { compareDecimals, decimal, parseDecimal, type Decimal } from "../format/decimal.ts";
import type { LocatedEvent, Trace } from "../format/trace.ts";
import type { TraceEvent } from "../format/traceTypes.ts";
import { groupBy } from "../groupBy.ts";
import { failure, success, type Problem, type Result } from "../problem.ts";
import { sortedBy } from "./times.ts";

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

const toDecimal = (numeral: string): Decimal => parseDecimal(numeral) ?? decimal(0n);

const exactTime = (event: TraceEvent, field: TimeField): Decimal => toDecimal(numeralOf(event, field));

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

/** The times of a run. A timestamp is an index into each list. */
interface Timestamps {
  readonly events: { -readonly [Field in keyof TraceEvent]: TraceEvent[Field] }[];
  readonly fields: TimeField[];
  readonly times: number[];
  readonly numerals: (string | null | undefined)[];
}

/**
 * Gives different numbers to different times of a run, by moving the later time up to the next number. Reports
 * TRC038 if the order of two operations depends on digits that are lost.
 */
export const separateTimes = (traces: readonly Trace[]): Result<readonly Trace[]> => {
  const timestamps: Timestamps = { events: [], fields: [], times: [], numerals: [] };
  const { events, fields, times, numerals } = timestamps;
  const copyEvent = (located: LocatedEvent): LocatedEvent => {
    const { [EXACT]: exact, ...event } = located.event as TraceEvent & { readonly [EXACT]?: ExactTimes };
    for (const field of TIME_FIELDS) {
      const time = event[field];
      if (time === undefined) continue;
      events.push(event);
      fields.push(field);
      times.push(time);
      numerals.push(exact?.[field]);
    }
    return { ...located, event };
  };
  const copies = traces.map((trace) => ({ ...trace, events: trace.events.map(copyEvent) }));
  const sorted = sortedBy([...times.keys()], Float64Array.from(times));
  let latest = -Infinity;
  for (let start = 0, end = 1; start < sorted.length; start = end++) {
    const time = times[sorted[start] as number] as number;
    while (end < sorted.length && times[sorted[end] as number] === time) end += 1;
    if (end === start + 1 && time > latest) {
      latest = time;
      continue;
    }
    const tied = sorted.slice(start, end);
    const isKnown = tied.every((timestamp) => numerals[timestamp] !== null);
    const ambiguous = isKnown ? undefined : findAmbiguousResponse(tied, timestamps);
    if (ambiguous !== undefined) return failure(roundedTimeProblem(copies, ambiguous, time));
    for (const equal of isKnown ? splitByExactTime(tied, timestamps) : [tied]) {
      latest = time > latest ? time : latest + Math.abs(latest) * Number.EPSILON;
      for (const timestamp of equal)
        (events[timestamp] as Timestamps["events"][number])[fields[timestamp] as TimeField] = latest;
    }
  }
  return success(copies);
};

const splitByExactTime = (
  tied: readonly number[],
  { times, numerals }: Timestamps,
): Iterable<readonly number[]> => {
  const byNumeral = groupBy(tied, (timestamp) => numerals[timestamp] ?? String(times[timestamp]));
  if (byNumeral.size === 1) return [tied];
  const sorted = [...byNumeral]
    .map(([numeral, equal]) => ({ exact: toDecimal(numeral), equal }))
    .sort((left, right) => compareDecimals(left.exact, right.exact));
  return groupBy(sorted, ({ exact }) => `${exact.digits}e${exact.exponent}`)
    .values()
    .map((groups) => groups.flatMap(({ equal }) => equal));
};

const findAmbiguousResponse = (
  tied: readonly number[],
  { events, fields }: Timestamps,
): TraceEvent | undefined => {
  const eventsWith = (field: TimeField) =>
    tied.filter((timestamp) => fields[timestamp] === field).map((timestamp) => events[timestamp]);
  const invocations = eventsWith("began");
  return eventsWith("ended").find((event) => invocations.some((other) => other !== event));
};

const roundedTimeProblem = (traces: readonly Trace[], response: TraceEvent, time: number): Problem => {
  const isResponse = ({ event }: LocatedEvent): boolean => event === response;
  const trace = traces.find(({ events }) => events.some(isResponse)) as Trace;
  const { file = trace.file, line } = trace.events.find(isResponse) as LocatedEvent;
  const text = `ended: the time ${time} is rounded, and another operation begins at the same rounded time`;
  return traceProblem("TRC038", { file, line }, text);
};
