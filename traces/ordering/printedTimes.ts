// How the time of an event relates to the time that its record has printed.

import type { LocatedEvent } from "../format/trace.ts";
import { detached } from "../logs/logEntry.ts";
import type { LogEvent } from "../logs/logEvent.ts";
import { placeNear, ZONE_STEP } from "../logs/times/parseTime.ts";
import type { PrintedTime } from "../logs/times/printedTime.ts";
import { declaredWidthOf, timeWidthOf, widthOf, type TimeRange } from "./times.ts";

type OrderingFields = Partial<Record<"order" | "nodeSeq" | "clock" | "began" | "ended", unknown>>;

type TimeFields = Pick<LogEvent, "action" | "at" | "began" | "ended" | "late">;

/** Returns false if an event says in some other way when it happened. */
export const isOrderedByLine = ({ order, nodeSeq, clock, began, ended }: OrderingFields): boolean =>
  (order ?? nodeSeq ?? clock ?? began ?? ended) === undefined;

/** Returns whether the converter has taken a time from the printed one. It may have added a zone, a year or a date. */
export const isReadFrom = (time: number, printed: PrintedTime | undefined): printed is PrintedTime =>
  printed !== undefined && Math.abs(placeNear(printed.ms, time, ZONE_STEP) - time) < 1;

/** If the converter has read when a container or syslog received a line, returns when the program printed it. */
const beforeArrival = (at: number | undefined, printed: PrintedTime | undefined): number | undefined => {
  if (at === undefined || printed?.isWrapped !== true || at < FIRST_DATE) return at ?? printed?.ms;
  const time = placeNear(printed.ms, at, ZONE_STEP);
  return at - time >= Math.max(1, printed.resolution) ? time : at;
};

/** Returns the range of an event by its own time, or else by the printed one. `resolution` applies if neither shows one. */
export const printedRangeOf = (
  event: TimeFields,
  printed: PrintedTime | undefined,
  resolution = 0,
): TimeRange | undefined => {
  const { at, began, ended, late = 0 } = event;
  const isOperation = (began ?? ended) !== undefined;
  const time = isOperation ? (ended ?? began) : beforeArrival(at, printed);
  if (time === undefined) return undefined;
  const declared = time === at || isOperation ? declaredWidthOf(event)?.ms : undefined;
  const shown = (isReadFrom(time, printed) && printed.resolution) || resolution || timeWidthOf(event)?.ms;
  const width = widthOf(declared ?? shown ?? 0);
  if (isOperation) return { earliest: began ?? -Infinity, latest: (ended ?? Infinity) + width };
  return { earliest: typeof late === "object" ? time - late.ms : time, latest: time + width };
};

/** A smaller time may be a counter, or come from a simulated clock. A time without a year is around the year 2000. */
export const FIRST_DATE: number = Date.UTC(1999, 0);

/** Returns whether a number looks like a date that has been cut to whole seconds. */
export const isWholeSecond = (time: number): boolean => time >= FIRST_DATE && time % 1000 === 0;

export const ownTimeOf = ({
  event: { at, began, ended },
  hasInferredTime,
  isUntimed,
}: LocatedEvent): number | undefined => ((hasInferredTime ?? isUntimed) ? undefined : (ended ?? began ?? at));

/**
 * Finds out whether the times of a log's events are its printed times, counted from any start. The difference may jump
 * by hours or days, because the converter may know the zone, or that the year has no 29 February.
 */
export class TimeOffset {
  #first: number | undefined;
  #varies = false;
  #isFine = false;

  /** Returns whether this time is the printed one. */
  add(time: number, printed: PrintedTime | undefined): boolean {
    this.#isFine ||= printed === undefined || printed.resolution < 1000;
    if (printed === undefined) return false;
    const isRead = isReadFrom(time - (this.#first ??= time - printed.ms), printed);
    this.#varies ||= !isRead;
    return isRead;
  }

  /** Whether the times are the printed ones, and these have only whole seconds. */
  get isRounded(): boolean {
    return this.#first !== undefined && !this.#varies && !this.#isFine;
  }
}

/**
 * Notices an event that is earlier than one before it: by more than `skew`, or by anything on the same clock. It may also
 * be earlier if its range begins no later, and the time of its log has gone back in between.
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

  copy(): TimeWatch {
    const copy = new TimeWatch(this.#skew);
    copy.#latestStart = this.#latestStart;
    copy.#fallsAbove = this.#fallsAbove;
    for (const [clock, time] of this.#byClock ?? []) copy.#byClock?.set(clock, time);
    return copy;
  }

  /** Returns whether the time goes back. */
  add(range: TimeRange | undefined, clock?: string, fallsAbove?: number): boolean {
    if (range === undefined) return false;
    const onClock = this.#byClock?.get(clock);
    const falls =
      range.latest + this.#skew < this.#latestStart ||
      range.latest < (onClock ?? -Infinity) ||
      (range.earliest <= this.#latestStart && fallsAbove !== this.#fallsAbove);
    this.#fallsAbove = fallsAbove;
    this.#latestStart = Math.max(this.#latestStart, range.earliest);
    this.#byClock?.set(
      onClock === undefined ? clock && detached(clock) : clock,
      Math.max(onClock ?? -Infinity, range.earliest),
    );
    return falls;
  }
}
