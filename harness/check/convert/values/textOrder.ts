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
const DAY_OR_MONTH = String.raw`(0?[1-9]|[12]\d|3[01])`;
const DATES_WITH_YEAR_LAST = [
  String.raw`${DAY_OR_MONTH}[./ -](?:${DAY_OR_MONTH}[./ -])?((?:19|20)\d\d)(?!\d)`,
  String.raw`(?=\d\d.\d\d.)${DAY_OR_MONTH}[./-]${DAY_OR_MONTH}[./-](\d\d)(?![\d./-])`,
  String.raw`${DAY_OR_MONTH}/${DAY_OR_MONTH}(?![\d./-])`,
].map((date) => new RegExp(String.raw`(?<![\d./-])${date}`));
const CLOCK = /\d\d:\d\d|T\d{4}(?:\d\d)?\b/;
const ZONE =
  /(?<!Z)[+-](?:0\d|1[0-4])(?::?(?:00|30|45))?(?![\w-])|\b(?:[A-Z]{2,4}T|UTC|MSK)\b|[A-Z][a-z]+\/\w+/g;

/** If only one field of a date varies, and no clock precedes it, the order of the fields does not matter. */
const fieldsOfDate = (text: string): readonly string[] | undefined => {
  const date = DATES_WITH_YEAR_LAST.map((format) => format.exec(text)).find((match) => match !== null);
  if (date === undefined) return undefined;
  const [whole, first, second, year] = date;
  return CLOCK.test(text.slice(0, date.index))
    ? [whole]
    : [[first, year].join(), [second, year].join(), [first, second].join()];
};

/**
 * The parts of common formats that do not sort alphabetically. If all texts have the format, the part must be the
 * same in all of them, or one of the parts if there are several. A text in another format gives undefined.
 */
const UNSORTABLE_PARTS: Readonly<Record<string, (text: string) => string | readonly string[] | undefined>> = {
  "they differ in length": (text) => String(text.length),
  "they look like dates with names": (text) =>
    text
      .match(CALENDAR_NAME)
      ?.concat(text.match(/(?<!\d)(?:19|20)\d\d(?!\d)|(?<=[a-z][/-])\d\d\b/gi) ?? [])
      .join(),
  "they look like dates that do not start with the year": fieldsOfDate,
  "they look like times on a 12-hour clock": (text) =>
    /\d:\d\d/.test(text) ? text.match(/(?<![\d:])12(?=:.*[ap]\.?m\b)|[ap]\.?m\b/gi)?.join() : undefined,
  "they look like times in different zones": (text) =>
    CLOCK.test(text) ? text.slice(text.search(CLOCK)).match(ZONE)?.join() : undefined,
  "they look like amounts in different units": (text) =>
    /^[\d.]+ ?([nuµm]?s|min|[mhdw]|[kmgt]i?b|[kmg])$/i.exec(text)?.[1],
  "they look like negative numbers": (text) =>
    /^[+-]?(?:\d|[\da-f]+$)/i.test(text) ? (/^-.*/.exec(text)?.[0] ?? "") : undefined,
  "they look like UUIDs of version 1, which start with the low bits of the time": (text) =>
    /^[\da-f]{8}-([\da-f]{4}-1[\da-f]{3})-[89ab][\da-f]{3}-[\da-f]{12}$/i.exec(text)?.[1],
};

const NUMBER = /[\da-f]+/gi;

/** Other ways to sort texts. Each returns the key of a text, or undefined if the texts give no reason to sort so. */
const OTHER_ORDERS: Readonly<Record<string, (text: string, first: string) => string | undefined>> = {
  "they contain numbers of different lengths": (text, first) =>
    text.replaceAll(NUMBER, "0") === first.replaceAll(NUMBER, "0")
      ? text.replaceAll(NUMBER, (number) => number.padStart(text.length, "0"))
      : undefined,
  "they look like Base64": (text) =>
    /^[\w+/-]+==?$/.test(text) ? Buffer.from(text, "base64").toString("hex") : undefined,
  // Case is significant in an alphabet such as Base62, whose values mix both cases.
  "their order depends on case": (text) =>
    /^[\da-f-]+$/i.test(text) || [text.toLowerCase(), text.toUpperCase()].includes(text)
      ? text.toLowerCase()
      : undefined,
};

/**
 * Returns why alphabetical order may not be the order of the values that the texts denote. It is the right order for
 * fields of a fixed width with the most significant one first, as in ULIDs, whereas "r10" would precede "r9".
 */
export const findUnknownOrder = (texts: readonly string[]): UnknownOrder | undefined => {
  const [first = ""] = texts;
  for (const [reason, partsOf] of Object.entries(UNSORTABLE_PARTS)) {
    if (texts.some((text) => partsOf(text) === undefined)) continue;
    const others = [partsOf(first)]
      .flat()
      .map((part, index) => texts.find((text) => [partsOf(text)].flat()[index] !== part));
    if (others.every((other) => other !== undefined)) return { pair: [first, others[0] ?? ""], reason };
  }
  for (const [reason, keyOf] of Object.entries(OTHER_ORDERS)) {
    if (texts.some((text) => keyOf(text, first) === undefined)) continue;
    const pair = findDisagreement(texts, compare, (left, right) =>
      compare(keyOf(left, first) ?? "", keyOf(right, first) ?? ""),
    );
    if (pair) return { pair, reason };
  }
  return undefined;
};
