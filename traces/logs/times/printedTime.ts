// The time that a logger has printed on a record, whether or not the config file reads it. If a container or syslog has
// wrapped a program's line, the program's own time counts.

import { DAY, YEAR } from "./parseTime.ts";

export interface PrintedTime {
  /** The milliseconds since 1970. A time without a zone counts as UTC. */
  readonly ms: number;
  /** The milliseconds of its last digit. It is 0 for a number, whose last digits need not have been measured. */
  readonly resolution: number;
  /** A time that lacks its year or its date is right only up to whole years or days. */
  readonly kind: "zoned" | "local" | "noYear" | "noDate";
  /** Set if a container or syslog has added a second time to the record: that of its arrival. */
  readonly isWrapped?: true;
  /** If only the time of arrival has a zone: the most whole zones that can be added to `ms` without passing it. */
  readonly toArrival?: number;
  /** Set if the kind is `noDate` although a date is printed, because that date may be read in several orders. */
  readonly date?: NumericDate;
}

export interface NumericDate {
  /** The kind that the time has with this date. */
  readonly kind: Exclude<PrintedTime["kind"], "noDate">;
  /** For each order of day, month and year, what must be added to `ms`. It is NaN if the date does not exist. */
  readonly shifts: readonly number[];
  /** The character between its numbers. Dates with different separators may have different orders. */
  readonly separator?: string | undefined;
}

export const UNKNOWN_PERIODS: Readonly<Partial<Record<PrintedTime["kind"], number>>> = {
  noYear: YEAR,
  noDate: DAY,
};

/** Returns the most frequent kind. Times of another kind are from another logger, whose zone or year may differ. */
export const usualKindOf = (times: readonly (PrintedTime | undefined)[]): PrintedTime["kind"] | undefined => {
  const counts = new Map<PrintedTime["kind"], number>();
  for (const time of times) if (time) counts.set(time.kind, (counts.get(time.kind) ?? 0) + 1);
  return [...counts].toSorted(([, left], [, right]) => right - left)[0]?.[0];
};
