import type { TimedLog } from "../../../../traces/logs/converters/converter.ts";
import type { LogPlace } from "../../../../traces/logs/logEvent.ts";
import { LineError } from "../../../../traces/logs/patterns/printedValues.ts";
import { Occurrences } from "../../../../traces/logs/times/occurrences.ts";
import { DAY, LEAP_YEAR, placeNear, YEAR, type LoggedTime } from "../../../../traces/logs/times/parseTime.ts";
import { TimeZone, type Period } from "../../../../traces/logs/times/timeZone.ts";
import type { TimeWidth } from "../../../../traces/ordering/times.ts";
import type { Problem } from "../../../../traces/problem.ts";
import type { Declarations } from "../../../spec/load/declarations.ts";

const FIRST_OF_MARCH = Date.UTC(LEAP_YEAR, 2, 1);

const SET_OFFSET = 'set timeZone to the offset that the clocks had, such as "+01:00"';

/** What the earlier lines of one log have shown. */
interface LogTimes {
  readonly hasYear: boolean;
  readonly occurrences: Occurrences;
  /** The rest is for times without a year. */
  latest?: number;
  hasLeapDay?: boolean;
  steadyPeriod?: Period;
}

/**
 * Places the times of `patterns` on one axis of milliseconds. Verdicts depend only on the distances between times, so a
 * time without a year is placed as near as possible to the one above it, in a calendar whose years all have 366 days.
 * The first time of a log is placed near the first time of the previous log, and `checkRun` refuses a run for which that
 * may be wrong.
 */
export class TimeReader {
  /** The width of the time that was read last. */
  width: TimeWidth = { resolution: 1, ms: 1 };
  /** Whether that time has no year, and is so soon after February that a leap day may change the verdict. */
  mayFollowLeapDay = false;
  #sharedWidth = this.width;
  readonly #zone: TimeZone | undefined;
  readonly #skew: number;
  /** The longest of `skew` and the deadlines. Undefined if neither is set, so that no distance matters. */
  readonly #longestDuration: number | undefined;
  readonly #logs = new WeakMap<LogPlace["earlier"], LogTimes>();
  #latestStart: number | undefined;
  /** The range of all times without a year, and whether they have zones. */
  #min = Infinity;
  #max = -Infinity;
  #yearlessHaveZones: boolean | undefined;

  constructor({ skew, deadlines = {}, timeZone }: Partial<Declarations> = {}) {
    const durations = Object.values(deadlines).flatMap(({ ms }) => ms ?? []);
    this.#skew = skew ?? 0;
    this.#longestDuration =
      skew === undefined && durations.length === 0 ? undefined : this.#skew + Math.max(0, ...durations);
    this.#zone = timeZone === undefined ? undefined : new TimeZone(timeZone);
  }

  /** Returns the digits of the earliest time that a text stands for. Throws a `LineError`. */
  read({ time, resolution, hasYear, hasZone }: LoggedTime, place: Pick<LogPlace, "earlier">): string {
    const log = this.#logs.get(place.earlier) ?? { hasYear, occurrences: new Occurrences(this.#skew) };
    this.#logs.set(place.earlier, log);
    if (hasYear !== log.hasYear) throw new LineError("only some times of this log have a year");
    if (this.#sharedWidth.resolution !== resolution) this.#sharedWidth = { resolution, ms: resolution };
    this.width = this.#sharedWidth;
    this.mayFollowLeapDay = false;
    if (hasYear && (hasZone || this.#zone === undefined)) return time;
    const [whole = "", ...fraction] = time.split(".");
    const ms = hasYear ? this.#inZone(Number(whole), log) : this.#inCalendar(Number(whole), hasZone, log);
    return [ms, ...fraction].join(".");
  }

  /** Returns whether a time cannot be used without a `timeZone`. */
  needsZone({ hasZone }: LoggedTime): boolean {
    return !hasZone && this.#zone === undefined && this.#longestDuration !== undefined;
  }

  #inZone(local: number, { occurrences }: LogTimes): number {
    const [offset, laterOffset] = this.#zone?.offsetsAt(local) ?? [];
    if (offset === undefined)
      throw new LineError(`the clocks of ${this.#zone?.name} skip that time, so timeZone is not their zone`);
    if (laterOffset === undefined) {
      occurrences.add(local - offset);
      return local - offset;
    }
    const [time, width] = occurrences.addRepeated(local - offset, local - laterOffset, this.width.resolution);
    this.width = width;
    return time;
  }

  #inCalendar(inLeapYear: number, hasZone: boolean, log: LogTimes): number {
    const placed = placeNear(inLeapYear, log.latest ?? this.#latestStart ?? inLeapYear, YEAR);
    if (log.latest === undefined) this.#latestStart = placed;
    log.latest = placed;
    if (!hasZone) this.#requireSteadyClocks(placed, log);
    if (this.#changingZone !== undefined && hasZone !== (this.#yearlessHaveZones ??= hasZone))
      throw new LineError(`only some of the times without a year have a zone; ${SET_OFFSET}`);
    const time = placed - (hasZone ? 0 : (this.#zone?.fixedOffset ?? 0));
    this.#min = Math.min(this.#min, time);
    this.#max = Math.max(this.#max, time + 1);
    const sinceMarch = inLeapYear - FIRST_OF_MARCH;
    const duration = this.#longestDuration ?? 0;
    log.hasLeapDay ||= !hasZone && sinceMarch < 0 && sinceMarch >= -DAY;
    this.mayFollowLeapDay = !log.hasLeapDay && duration > 0 && sinceMarch >= 0 && sinceMarch <= duration;
    return time;
  }

  /** The zone, if its offset matters and depends on the date. */
  get #changingZone(): TimeZone | undefined {
    return this.#longestDuration === undefined || this.#zone?.fixedOffset !== undefined
      ? undefined
      : this.#zone;
  }

  /** The day on which clocks are changed depends on the year. Between such days, local times have the right distances. */
  #requireSteadyClocks(local: number, log: LogTimes): void {
    const zone = this.#changingZone;
    if (zone === undefined) return;
    const [start, end] = (log.steadyPeriod ??= zone.steadyPeriodAt(local));
    if (local < start || local >= end)
      throw new LineError(
        `it has no year, and in some years ${zone.name} changes its clocks during this log; log the year, or ${SET_OFFSET}`,
      );
  }

  /** Refuses the logs of a run if their order depends on a year that they do not have. */
  readonly checkRun = (logs: readonly TimedLog[]): readonly Problem[] => {
    if (logs.length < 2 || this.#latestStart === undefined) return [];
    let [min, max] = [Infinity, -Infinity];
    let yearless: string | undefined;
    for (const { file, events } of logs)
      for (const { event } of events) {
        if (event.at === undefined) continue;
        [min, max] = [Math.min(min, event.at), Math.max(max, event.at)];
        if (this.#min <= event.at && event.at <= this.#max) yearless ??= file;
      }
    if (yearless === undefined) return [];
    const refuse = (reason: string, repair: string): readonly Problem[] => [
      { code: "CFG073", file: yearless, message: `the times of this log have no year, ${reason}`, repair },
    ];
    if (max - min >= YEAR / 2)
      return refuse(
        "so they cannot be compared with times that have one, or that are half a year away",
        "Log the year in all files of the run, check a shorter run, or add the year in fromLog.",
      );
    const zone = this.#yearlessHaveZones === false ? this.#changingZone : undefined;
    return zone === undefined || max < zone.steadyPeriodAt(min)[1]
      ? []
      : refuse(
          `and in some years ${zone.name} changes its clocks during this run`,
          `Log the year, or ${SET_OFFSET}.`,
        );
  };
}
