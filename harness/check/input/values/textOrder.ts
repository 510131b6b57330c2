import { compare } from "../../../../traces/ordering/times.ts";

/** Two texts, and why their order is unknown. */
export interface UnknownOrder {
  readonly pair: readonly [string, string];
  readonly reason: string;
}

/** Returns two items that the comparisons order differently. */
export const findDisagreement = <T>(
  items: readonly T[],
  first: (left: T, right: T) => number,
  second: (left: T, right: T) => number,
): readonly [T, T] | undefined => {
  const sorted = items.toSorted(first);
  return sorted
    .slice(1)
    .map((item, index) => [sorted[index] ?? item, item] as const)
    .find((pair) => Math.sign(first(...pair)) !== Math.sign(second(...pair)));
};

const CALENDAR_NAME =
  /(?<![a-z])(?:jan|feb|m[aä]r|apr|ma[yi]|jun|jul|aug|sep|o[ck]t|nov|de[cz]|mon|tue|wed|thu|fri|sat|sun)(?:[a-z]*(?:ary|ch|il|ust|ber|day)|[ey])?(?![a-z])/gi;
const DATE_WITH_YEAR_LAST =
  /(?<![\d./-])(?:(?:\d\d?[./ -]){1,2}(?:19|20)\d\d|\d\d[./-]\d\d[./-]\d\d|\d\d?\/\d\d?)(?![\d./-])|^\d\d[./-]\d\d[./-]\d{4}/;
const CLOCK = /\d\d:\d\d|T\d{4}(?:\d\d)?\b/;
const ZONE = /[+-]\d\d(?::?\d\d)?(?![\w-])|\b(?:[A-Z]{2,4}T|UTC|MSK)\b|[A-Z][a-z]+\/\w+/g;

/**
 * The parts of common formats that do not sort alphabetically. If all texts have the format, the part must be the
 * same in all of them. Each function returns undefined for a text in another format.
 */
const UNSORTABLE_PARTS: Readonly<Record<string, (text: string) => string | undefined>> = {
  "they look like dates with names": (text) =>
    text
      .match(CALENDAR_NAME)
      ?.concat(text.match(/(?<!\d)(?:19|20)\d\d(?!\d)|(?<=[a-z][/-])\d\d\b/gi) ?? [])
      .join(),
  "they look like dates that do not start with the year": (text) => DATE_WITH_YEAR_LAST.exec(text)?.[0],
  "they look like times on a 12-hour clock": (text) =>
    /\d:\d\d/.test(text) ? text.match(/(?<![\d:])12(?=:.*[ap]\.?m\b)|[ap]\.?m\b/gi)?.join() : undefined,
  "they look like times in different zones": (text) =>
    CLOCK.test(text) ? (text.slice(text.search(CLOCK)).match(ZONE) ?? []).join() : undefined,
  "they look like amounts in different units": (text) =>
    /^[\d.]+ ?([nuµm]?s|min|[mhdw]|[kmgt]i?b|[kmg])$/i.exec(text)?.[1],
  "they look like negative numbers": (text) => (/^-\w/.test(text) ? text : undefined),
  "they look like Base64": (text) => (/^[\w+/-]+=+$/.test(text) ? text : undefined),
  "they look like UUIDs of version 1, which start with the low bits of the time": (text) =>
    /^[\da-f]{8}-([\da-f]{4}-1[\da-f]{3})-[89ab][\da-f]{3}-[\da-f]{12}$/i.exec(text)?.[1],
};

/** The length of a text and its punctuation. Spaces that pad a number count as digits. */
const shapeOf = (text: string): string => text.replaceAll(/[\p{L}\d]|(?<=^| ) (?= *\d)/gu, "0");

const HEXADECIMAL = /^[\da-f-]+$/i;

/**
 * Returns why alphabetical order may not be the order of the values that the texts denote. It is the right order for
 * fields of a fixed width with the most significant one first, as in ULIDs, whereas "r10" would precede "r9".
 */
export const findUnknownOrder = (texts: readonly string[]): UnknownOrder | undefined => {
  const [first = ""] = texts;
  const parts: typeof UNSORTABLE_PARTS = {
    "they differ in length or punctuation": shapeOf,
    ...UNSORTABLE_PARTS,
  };
  for (const [reason, partOf] of Object.entries(parts)) {
    if (!texts.every((text) => partOf(text) !== undefined)) continue;
    const other = texts.find((text) => partOf(text) !== partOf(first));
    if (other !== undefined) return { pair: [first, other], reason };
  }
  // Case is significant in an alphabet such as Base62, whose values mix both cases.
  const mayIgnoreCase = texts.every(
    (text) => HEXADECIMAL.test(text) || text === text.toLowerCase() || text === text.toUpperCase(),
  );
  const pair =
    mayIgnoreCase &&
    findDisagreement(texts, compare, (left, right) => compare(left.toLowerCase(), right.toLowerCase()));
  return pair ? { pair, reason: "their order depends on case" } : undefined;
};
