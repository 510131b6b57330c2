// How the time of an event relates to the time that its record has printed.

import type { LocatedEvent } from "../format/trace.ts";
import { detached } from "../logs/logEntry.ts";
import type { LogEvent } from "../logs/logEvent.ts";
import { placeNear, ZONE_STEP } from "../logs/times/parseTime.ts";
import type { PrintedTime } from "../logs/times/printedTime.ts";
import { declaredWidthOf, timeWidthOf, widthOf } from "./times.ts";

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

/** Returns the start of an event's range by its own time, or else by the printed one. Without both, it is NaN. */
export const printedStartOf = (
  { at, began, ended, late }: TimeFields,
  printed: PrintedTime | undefined,
): number => {
  if ((began ?? ended) !== undefined) return began ?? -Infinity;
  return (beforeArrival(at, printed) ?? NaN) - (typeof late === "object" ? late.ms : 0);
};

/** Returns the end of the same range. `resolution` applies if neither time shows one. */
export const printedEndOf = (event: TimeFields, printed: PrintedTime | undefined, resolution = 0): number => {
  const { at, began, ended } = event;
  if (began !== undefined && ended === undefined) return Infinity;
  const time = ended ?? beforeArrival(at, printed);
  if (time === undefined) return NaN;
  const declared = time === at || ended !== undefined ? declaredWidthOf(event)?.ms : undefined;
  const shown = (isReadFrom(time, printed) && printed.resolution) || resolution || timeWidthOf(event)?.ms;
  return time + widthOf(declared ?? shown ?? 0);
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
  readonly #byClock: Map<string | undefined, { latestStart: number }> | undefined;

  constructor(skew = 0) {
    this.#skew = skew;
    this.#byClock = skew === 0 ? undefined : new Map();
  }

  copy(): TimeWatch {
    const copy = new TimeWatch(this.#skew);
    copy.#latestStart = this.#latestStart;
    copy.#fallsAbove = this.#fallsAbove;
    for (const [clock, onClock] of this.#byClock ?? []) copy.#byClock?.set(clock, { ...onClock });
    return copy;
  }

  /** Returns whether the time goes back. A range that ends at NaN is ignored. */
  add(earliest: number, latest: number, clock?: string, fallsAbove?: number): boolean {
    if (Number.isNaN(latest)) return false;
    const onClock = this.#byClock?.get(clock);
    const falls =
      latest + this.#skew < this.#latestStart ||
      latest < (onClock?.latestStart ?? -Infinity) ||
      (earliest <= this.#latestStart && fallsAbove !== this.#fallsAbove);
    this.#fallsAbove = fallsAbove;
    this.#latestStart = Math.max(this.#latestStart, earliest);
    if (onClock === undefined) this.#byClock?.set(clock && detached(clock), { latestStart: earliest });
    else onClock.latestStart = Math.max(onClock.latestStart, earliest);
    return falls;
  }
}
