// The `timeZone` of a config file. A local time is written as the milliseconds since 1970 that it would be in UTC.

import type { Zone } from "luxon";
import { loadLuxon } from "./loadLuxon.cjs";
import { DAY, LEAP_YEAR, MINUTE, YEAR } from "./parseTime.ts";

const OFFSET = /^[+-](?:0\d|1[0-4]):[0-5]\d$/;

/** An abbreviation such as `IST` or `EST` is no name, because it has several meanings. */
export const isTimeZone = (name: string): boolean =>
  name === "UTC" || OFFSET.test(name) || (name.includes("/") && loadLuxon().IANAZone.isValidZone(name));

/** A time without a year may be from any of these years, which have every calendar. */
const [FIRST_YEAR, LAST_YEAR] = [2010, 2037];

/** The local times from the first up to the second. */
export type Period = readonly [start: number, end: number];

export class TimeZone {
  readonly name: string;
  /** In milliseconds. Undefined if the zone has a name, so that its clocks may be changed. */
  readonly fixedOffset: number | undefined;
  #minute = NaN;
  #offsets: readonly number[] = [];
  #changes: readonly Period[] | undefined;

  /** The name must be valid. */
  constructor(name: string) {
    this.name = name;
    const isFixed = name === "UTC" || OFFSET.test(name);
    this.fixedOffset = isFixed ? -Date.parse(`1970-01-01T00:00${name.replace("UTC", "Z")}`) : undefined;
    if (this.fixedOffset !== undefined) this.#offsets = [this.fixedOffset];
  }

  get #zone(): Zone {
    return loadLuxon().IANAZone.create(this.name);
  }

  /** Returns the offset of each occurrence of a local time, in order: none in a skipped hour, and two in a repeated one. */
  offsetsAt(local: number): readonly number[] {
    const minute = MINUTE * Math.floor(local / MINUTE);
    if (this.fixedOffset !== undefined || minute === this.#minute) return this.#offsets;
    this.#minute = minute;
    return (this.#offsets = loadLuxon()
      .DateTime.fromMillis(minute, { zone: "utc", locale: "en-US" })
      .setZone(this.#zone, { keepLocalTime: true })
      .getPossibleOffsets()
      .filter((time) => time.toMillis() + MINUTE * time.offset === minute)
      .map(({ offset }) => MINUTE * offset)
      .sort((left, right) => right - left));
  }

  /**
   * For a time without a year, returns the period around it in which the clocks are not changed in any year. It is empty
   * if the time itself may be skipped or repeated.
   */
  steadyPeriodAt(local: number): Period {
    const shift = YEAR * Math.floor((local - Date.UTC(LEAP_YEAR, 0)) / YEAR);
    const changes = (this.#changes ??= this.#findChanges()).flatMap(([start, end]) =>
      [shift - YEAR, shift, shift + YEAR].map((years): Period => [start + years, end + years]),
    );
    return [
      Math.max(...changes.flatMap(([start, end]) => (start <= local ? end : []))),
      Math.min(...changes.flatMap(([start, end]) => (local < end ? start : []))),
    ];
  }

  /** Returns the hours that some year skips or repeats, in the calendar of the times without a year. */
  #findChanges(): readonly Period[] {
    const zone = this.#zone;
    const changes: Period[] = [];
    const search = (low: number, high: number, before: number, after: number): void => {
      if (before === after) return;
      if (high - low === MINUTE) {
        const start = new Date(high + MINUTE * Math.min(before, after)).setUTCFullYear(LEAP_YEAR);
        return void changes.push([start, start + MINUTE * Math.abs(after - before)]);
      }
      const middle = low + MINUTE * Math.floor((high - low) / MINUTE / 2);
      const offset = zone.offset(middle);
      search(low, middle, before, offset);
      search(middle, high, offset, after);
    };
    // No zone changes its clocks and changes them back within three weeks.
    const step = 21 * DAY;
    let time = Date.UTC(FIRST_YEAR, 0);
    for (let offset = zone.offset(time); time < Date.UTC(LAST_YEAR + 1, 0); time += step)
      search(time, time + step, offset, (offset = zone.offset(time + step)));
    return changes;
  }
}
