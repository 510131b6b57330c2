import type { LogPlace } from "../../../../traces/logs/logEvent.ts";
import type { TimedLog } from "../../../../traces/logs/converters/converter.ts";
import type { DateOrder } from "../../../../traces/logs/patterns/parsePattern.ts";
import { LineError } from "../../../../traces/logs/patterns/printedValues.ts";
import type { Problem } from "../../../../traces/problem.ts";
import { LEAP_YEAR, parseLoggedTime, placeNear, YEAR } from "../../../../traces/logs/times/parseTime.ts";

const FIRST_OF_MARCH = Date.UTC(LEAP_YEAR, 2, 1);

/**
 * Reads `{@time}` as milliseconds. Verdicts depend only on the distances between times, so a time without a year is
 * placed as near as possible to the one above it, in a calendar whose years all have 366 days. The first time of a
 * log is placed near the first time of the previous log, and `checkRun` refuses a run for which that may be wrong.
 */
export class TimeReader {
  /** For each reading of a log, its latest time, or null if its times have a year. */
  readonly #latest = new WeakMap<LogPlace["earlier"], number | null>();
  #latestStart: number | undefined;
  /** The range of all times without a year. */
  #min = Infinity;
  #max = -Infinity;
  /** Whether the time that was read last has a zone. */
  hadZone = false;

  /** Throws a `LineError`. */
  read(text: string, order: DateOrder | undefined, { earlier: log }: Pick<LogPlace, "earlier">): string {
    const { time, hasYear, hasZone } = parseLoggedTime(text, order);
    this.hadZone = hasZone;
    const latest = this.#latest.get(log);
    if (latest !== undefined && hasYear !== (latest === null))
      throw new LineError("only some times of this log have a year");
    if (hasYear) {
      this.#latest.set(log, null);
      return time;
    }
    const [whole = "", ...fraction] = time.split(".");
    const inLeapYear = Number(whole);
    const near = latest ?? this.#latestStart ?? inLeapYear;
    const placed = placeNear(inLeapYear, near, YEAR);
    if (latest === undefined) this.#latestStart = placed;
    this.#latest.set(log, placed);
    this.#min = Math.min(this.#min, placed);
    this.#max = Math.max(this.#max, placed + 1);
    return [placed, ...fraction].join(".");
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
    if (yearless === undefined || max - min < YEAR / 2) return [];
    return [
      {
        code: "CFG073",
        file: yearless,
        message:
          "the times of this log have no year, so they cannot be compared with times that have one, or that are half a year away",
        repair: "Log the year in all files of the run, check a shorter run, or add the year in fromLog.",
      },
    ];
  };
}

/** Returns whether a time has no year, and is at most `duration` after a day that only leap years have. */
export const mayFollowLeapDay = (text: string, order: DateOrder | undefined, duration: number): boolean => {
  if (/^\d{4}[/-]/.test(text)) return false;
  const { time, hasYear } = parseLoggedTime(text, order);
  return !hasYear && Number(time) >= FIRST_OF_MARCH && Number(time) <= FIRST_OF_MARCH + duration;
};
