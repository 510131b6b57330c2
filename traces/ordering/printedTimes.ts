// When the steps of a run happened according to their records, whether or not the config file reads those times.

import type { LocatedEvent, Trace } from "../format/trace.ts";
import { groupRotatedFiles } from "../files/rotatedLogs.ts";
import { groupBy } from "../groupBy.ts";
import { detached } from "../logs/logEntry.ts";
import type { LogEvent } from "../logs/logEvent.ts";
import { DAY, HOUR, placeNear } from "../logs/times/parseTime.ts";
import { UNKNOWN_PERIODS, usualKindOf, type PrintedTime } from "../logs/times/printedTime.ts";
import { isInitialEvent } from "./processes.ts";
import { programOrderPredecessors } from "./runOrder.ts";
import type { TimeRange } from "./times.ts";

type OrderingFields = Partial<Record<"order" | "nodeSeq" | "clock" | "began" | "ended", unknown>>;

type TimeFields = Pick<LogEvent, "action" | "at" | "began" | "ended" | "late">;

/** Returns false if an event says in some other way when it happened. */
export const isOrderedByLine = ({ order, nodeSeq, clock, began, ended }: OrderingFields): boolean =>
  (order ?? nodeSeq ?? clock ?? began ?? ended) === undefined;

/** Returns whether the converter has taken a time from the printed one. It may have added a zone, a year or a date. */
export const isReadFrom = (time: number, printed: PrintedTime | undefined): printed is PrintedTime =>
  printed !== undefined && Math.abs(placeNear(printed.ms, time, HOUR / 4) - time) < 1;

/** A time stands for all times that its logger prints alike. The end of that range is excluded. */
const widthOf = (resolution: number): number => (resolution < 1 ? 0 : resolution - 0.001);

/** Returns the range of an event by its own time, or else by the printed one. `resolution` applies if that shows none. */
export const printedRangeOf = (
  event: TimeFields,
  printed: PrintedTime | undefined,
  resolution = 0,
): TimeRange | undefined => {
  const { at = printed?.ms, began, ended, late = 0 } = event;
  const isOperation = (began ?? ended) !== undefined;
  const time = isOperation ? (ended ?? began) : at;
  if (time === undefined) return undefined;
  const width = widthOf((isReadFrom(time, printed) && printed.resolution) || resolution);
  if (isOperation) return { earliest: began ?? -Infinity, latest: (ended ?? Infinity) + width };
  return { earliest: typeof late === "object" ? time - late.ms : time, latest: time + width };
};

/** A smaller time may be a counter, or come from a simulated clock. */
const FIRST_DATE = Date.UTC(1999, 0);

/** Returns whether a number looks like a date that has been cut to whole seconds. */
export const isWholeSecond = (time: number): boolean => time >= FIRST_DATE && time % 1000 === 0;

const ownTimeOf = ({
  event: { at, began, ended },
  hasInferredTime,
  isUntimed,
}: LocatedEvent): number | undefined => ((hasInferredTime ?? isUntimed) ? undefined : (ended ?? began ?? at));

/** Finds out whether the times of a log are its printed whole seconds, counted from any start. */
export class RoundingWatch {
  /** The difference between the two times, or NaN once it has varied. */
  #offset: number | undefined;

  add(time: number | undefined, printed: PrintedTime | undefined): void {
    if (time === undefined) return;
    const offset = printed !== undefined && printed.resolution >= 1000 ? time - printed.ms : NaN;
    if (offset !== (this.#offset ??= offset)) this.#offset = NaN;
  }

  get isRounded(): boolean {
    return this.#offset !== undefined && !Number.isNaN(this.#offset);
  }
}

/** Drops the printed times that cannot be compared with most others of their log. */
const withOneKind = (events: readonly LocatedEvent[]): readonly LocatedEvent[] => {
  const kind = usualKindOf(events.map(({ printed }) => printed));
  return events.map((located) =>
    (located.printed?.kind ?? kind) === kind ? located : { ...located, printed: undefined },
  );
};

/** Returns the log of each event, which is the same for all files of a rotated log. */
export const logsOf = ({ file: run, events }: Trace): readonly string[] => {
  const files = events.map(({ file = run }) => file);
  const { logs } = groupRotatedFiles([...new Set(files)]);
  const logOf = new Map(logs.flatMap((log) => log.map((file) => [file, log.at(-1)])));
  return files.map((file) => logOf.get(file) ?? file);
};

/**
 * Returns what must be added to the printed times of a log to get the times of its events. It is undefined if no event
 * has both, and NaN if the difference varies, so that the events' times are something else.
 */
const offsetOf = (events: readonly LocatedEvent[]): number | undefined => {
  let offset: number | undefined;
  for (const located of events) {
    const difference = (ownTimeOf(located) ?? NaN) - (located.printed?.ms ?? NaN);
    if (!Number.isNaN(difference) && Math.abs((offset ??= difference) - difference) >= 1000) return NaN;
  }
  return offset;
};

/**
 * Returns the events without a time whose record has given its time to another event. The converter has read that time,
 * so it means that they did not happen then, like the crash that the line of a restart reveals.
 */
const stepsLeftWithoutTime = (events: readonly LocatedEvent[]): ReadonlySet<LocatedEvent> => {
  const timeless = events.filter((located) => located.printed && ownTimeOf(located) === undefined);
  if (timeless.length === 0) return new Set();
  const recordOf = ({ file, line }: LocatedEvent): string => `${line} ${file}`;
  const read = new Set(events.filter((located) => ownTimeOf(located) !== undefined).map(recordOf));
  return new Set(timeless.filter((located) => read.has(recordOf(located))));
};

/** Returns the range of each event on one time axis. The initial state has none, because it precedes all steps. */
export const rangesOf = (run: Trace, logs: readonly string[]): readonly (TimeRange | undefined)[] => {
  const { events, order } = run;
  const byLog = [...groupBy([...events.keys()], (index) => logs[index]).values()].map((indexes) => {
    const own = withOneKind(indexes.flatMap((index) => events[index] ?? []));
    return { indexes, own, first: own.find(({ printed }) => printed)?.printed, logOffset: offsetOf(own) };
  });
  const knownOffset = byLog.find(({ logOffset }) => logOffset !== undefined)?.logOffset ?? 0;
  const reference = byLog.find(({ first }) => first)?.first;
  const ranges = new Array<TimeRange | undefined>(events.length);
  for (const { indexes, own, first, logOffset } of byLog) {
    const offset = logOffset ?? knownOffset + (first && reference ? shiftToward(first, reference) : 0);
    const rounding = new RoundingWatch();
    for (const located of own) rounding.add(ownTimeOf(located), located.printed);
    const isCoarse =
      rounding.isRounded ||
      own.every((located) => isWholeSecond(ownTimeOf(located) ?? located.printed?.ms ?? FIRST_DATE));
    const timeless = stepsLeftWithoutTime(own);
    for (const [position, located] of own.entries()) {
      const { event, printed, hasInferredTime, isUntimed } = located;
      if (hasInferredTime || isUntimed || isInitialEvent(event) || timeless.has(located)) continue;
      const shifted =
        printed && event.at === undefined && offset !== 0 ? { ...printed, ms: printed.ms + offset } : printed;
      const range = printedRangeOf(event, shifted, isCoarse ? 1000 : 0);
      if (!Number.isNaN(range?.latest)) ranges[indexes[position] ?? 0] = range;
    }
  }
  // A step that is late by a number of lines may have happened directly after the previous one of its process.
  const isLateByLines = ({ event: { late } }: LocatedEvent): boolean => typeof late === "number" && late > 0;
  for (const [index, previous = -1] of events.some(isLateByLines)
    ? programOrderPredecessors(order?.processes ?? [])
    : []) {
    const [range, located] = [ranges[index], events[index]];
    if (range && located && isLateByLines(located))
      ranges[index] = {
        ...range,
        earliest: Math.min(range.earliest, ranges[previous]?.earliest ?? -Infinity),
      };
  }
  return ranges;
};

/** Returns the whole years or days by which a log must be moved, if it or the other log does not print them. */
const shiftToward = ({ ms, kind }: PrintedTime, other: PrintedTime): number => {
  const period =
    kind === other.kind
      ? UNKNOWN_PERIODS[kind]
      : (UNKNOWN_PERIODS[kind] ?? UNKNOWN_PERIODS[other.kind]) && DAY;
  return period === undefined ? 0 : placeNear(ms, other.ms, period) - ms;
};

/**
 * Notices an event that is earlier than one before it: by more than `skew`, or by anything on the same clock. It may also
 * be earlier if it has the same time, and the time of its log has gone back in between.
 */
export class TimeWatch {
  #latestStart = -Infinity;
  #fallsAbove: number | undefined;
  readonly #skew: number;
  /** Without a skew, the clocks need not be told apart. */
  readonly #byClock: Map<string | undefined, number> | undefined;

  constructor(skew = 0) {
    this.#skew = skew;
    this.#byClock = skew === 0 ? undefined : new Map();
  }

  /** Returns whether the time goes back. */
  add(range: TimeRange | undefined, clock?: string, fallsAbove?: number): boolean {
    if (range === undefined) return false;
    const onClock = this.#byClock?.get(clock);
    const falls =
      range.latest + this.#skew < this.#latestStart ||
      range.latest < (onClock ?? -Infinity) ||
      (range.earliest === this.#latestStart && fallsAbove !== this.#fallsAbove);
    this.#fallsAbove = fallsAbove;
    this.#latestStart = Math.max(this.#latestStart, range.earliest);
    this.#byClock?.set(
      onClock === undefined ? clock && detached(clock) : clock,
      Math.max(onClock ?? -Infinity, range.earliest),
    );
    return falls;
  }
}
