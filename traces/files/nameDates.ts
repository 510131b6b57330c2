import { groupBy } from "../groupBy.ts";

/** The name of a file with its date in the order year, month, day. */
export interface IsoName {
  readonly name: string;
  /** Whether the files would be in another order if day and month were swapped. */
  readonly isOrderOpen: boolean;
}

const MONTHS = "jan feb mar apr may jun jul aug sep oct nov dec".split(" ");
const MONTH = `(?<![a-z])(?<month>${MONTHS.join("|")})`;
const YEAR = String.raw`(?<year>20\d\d)`;

/** The numbers `first` and `second` are the day and the month, in either order. The year of an ISO date is not theirs. */
const DATES = [
  String.raw`(?<first>\d\d)(?<sign>[-_.]?)(?<second>\d\d)\k<sign>${YEAR}(?![-_.](?:0[1-9]|1[0-2])[-_.]\d\d(?!\d))`,
  String.raw`${YEAR}[-_.]?${MONTH}[-_.]?(?<first>\d\d)`,
  String.raw`(?<first>\d\d)[-_.]?${MONTH}[-_.]?${YEAR}`,
  String.raw`${MONTH}[-_.]?(?<first>\d\d)[-_.]?${YEAR}`,
].map((date) => new RegExp(String.raw`^(?<before>.*?)(?<!\d)${date}(?!\d)(?<after>.*)$`, "i"));

/** In `20261221-102030`, the time is no date. */
const ENDS_WITH_ISO_DATE = /(?<!\d)20\d\d[-_.]?\d\d[-_.]?\d\d[-_.T ]$/;

const toIsoDate = (year = "", month = "", day = ""): string | undefined =>
  /^(?:0[1-9]|1[0-2])-(?:0[1-9]|[12]\d|3[01])$/.test(`${month}-${day}`)
    ? `${year}-${month}-${day}`
    : undefined;

const parseName = (name: string, index: number) => {
  const groups = DATES.map((date) => date.exec(name)?.groups).find((found) => found !== undefined);
  const { before = "", year, month, first, second, after = "" } = groups ?? {};
  if (groups === undefined || ENDS_WITH_ISO_DATE.test(before)) return [];
  const readings =
    month === undefined
      ? [toIsoDate(year, first, second), toIsoDate(year, second, first)]
      : [toIsoDate(year, String(MONTHS.indexOf(month.toLowerCase()) + 1).padStart(2, "0"), first)];
  return { index, before, after, readings };
};

/**
 * Rewrites dates such as `05-14-2026` and `14May2026`. Names that are alike have one order of day and month. If both
 * are possible, the one with the shorter time span is taken.
 */
export const withIsoDates = (names: readonly string[]): readonly IsoName[] => {
  const result = names.map((name) => ({ name, isOrderOpen: false }));
  for (const family of groupBy(names.flatMap(parseName), ({ before }) => before).values()) {
    const [dates, others] = [0, 1]
      .map((order) => family.flatMap(({ readings }) => readings[order] ?? []))
      .filter(({ length }) => length === family.length)
      .toSorted((left, right) => spanOf(left) - spanOf(right));
    if (dates === undefined) continue;
    const isOrderOpen = others !== undefined && orderOf(dates) !== orderOf(others);
    for (const [position, { index, before, after }] of family.entries())
      result[index] = { name: `${before}${dates[position]}${after}`, isOrderOpen };
  }
  return result;
};

const spanOf = (dates: readonly string[]): number => {
  const sorted = dates.toSorted();
  return Date.parse(sorted.at(-1) ?? "") - Date.parse(sorted[0] ?? "");
};

const orderOf = (dates: readonly string[]): string =>
  [...dates.entries()]
    .toSorted(([, left], [, right]) => left.localeCompare(right))
    .map(([index]) => index)
    .join();
