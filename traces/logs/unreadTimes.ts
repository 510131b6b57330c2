// A converter need not read the times of a log, but they still show that its newest line is first. Threads write their
// lines slightly out of order, so only the first and the last step of a run are compared.

import { isObject } from "../format/jsonValue.ts";
import { FALLING_TIMES } from "../ordering/fallingTimes.ts";
import type { Problem } from "../problem.ts";
import { withoutHeader } from "./patterns/lineHeader.ts";
import { fieldSourcesOf, textsOf } from "./patterns/recordText.ts";
import { TIMESTAMP } from "./patterns/timestamps.ts";
import type { RecordPlace } from "./recordCounts.ts";

export const REVERSED_LOG: Problem = {
  ...FALLING_TIMES,
  message:
    "the time of this line is before that of the first step of its run, but the steps are validated in the order of the lines",
};

/** Bounds the records that are kept. A reversed log shows in its first runs. */
const MAX_RUNS = 100;

interface Step {
  readonly record: unknown;
  readonly at: number | undefined;
  readonly place: RecordPlace;
}

/** Keeps the first and the last step of each run, among those that only their lines order. */
export class UnreadTimes {
  readonly #spans = new Map<string | undefined, { readonly first: Step; last: Step }>();

  /** Only a late step has `at` here. */
  add(record: unknown, at: number | undefined, place: RecordPlace): void {
    const [span, step] = [this.#spans.get(place.run), { record, at, place }];
    if (span !== undefined) span.last = step;
    else if (this.#spans.size < MAX_RUNS) this.#spans.set(place.run, { first: step, last: step });
  }

  /** Returns the last step of a run that ends before it begins. */
  findReversal(): RecordPlace | undefined {
    return [...this.#spans.values()].find(({ first, last }) =>
      first.at !== undefined && last.at !== undefined
        ? last.at < first.at
        : isEarlier(timeOf(last.record), timeOf(first.record)),
    )?.last.place;
  }
}

const TIME_FIELD =
  /^(?:[@_]*(?:realtime_)?time(?:_?stamp)?|@?ts?|asctime|date(?:_?time)?|created(?:_?at)?)$/i;

/** A smaller number may be a duration or a counter. */
const SINCE_1970 = /(?<![\w.])1\d{9,18}(?:\.\d+)?(?![\w.])/;

const ANY_TIME = new RegExp(`${TIMESTAMP.source}|${SINCE_1970.source}`);

/** Returns the time that a logger has added to a record, and not one that its message mentions. */
const timeOf = (record: unknown): string | undefined => {
  const fields = fieldSourcesOf(record).flatMap((source) =>
    isObject(source) ? Object.entries(source).filter(([key]) => TIME_FIELD.test(key)) : [],
  );
  const headers = textsOf(record).map((text) => text.slice(0, text.length - withoutHeader(text).length));
  // MongoDB writes `{ "$date": ... }`.
  return [...fields.map(([, value]) => (isObject(value) ? value["$date"] : value)), ...headers]
    .map((value) => (typeof value === "object" ? undefined : ANY_TIME.exec(String(value))?.[0]))
    .find((time) => time !== undefined);
};

const CLOCK = /(\d\d?):(\d\d):(\d\d(?:[.,]\d+)?)/;
const HALF_DAY = 43_200_000;
const HALF_YEAR = 366 * HALF_DAY;

/** Returns false if the order is unknown, as it is for `01/02/2026` and `02/01/2026`. */
const isEarlier = (left: string | undefined, right: string | undefined): boolean => {
  if (left === undefined || right === undefined) return false;
  if (/^[\d.]+$/.test(left + right)) return Number(left) < Number(right) && Number(right) < 2 * Number(left);
  const [leftRest, rightRest] = [left.replace(CLOCK, ""), right.replace(CLOCK, "")];
  if (leftRest === rightRest && !/[ap]m/i.test(leftRest)) {
    const distance = timeOfDay(right) - timeOfDay(left);
    // Without a date, a long way back is a short way across midnight.
    return distance > 0 && (/\d/.test(leftRest) || distance < HALF_DAY);
  }
  const distance = parseDate(right) - parseDate(left);
  return distance > 0 && (/\d{4}/.test(leftRest) || distance < HALF_YEAR);
};

const timeOfDay = (time: string): number =>
  1000 *
  (CLOCK.exec(time) ?? []).slice(1).reduce((sum, part) => sum * 60 + Number(part.replace(",", ".")), 0);

const parseDate = (time: string): number =>
  /^\d{4}|[A-Z][a-z]{2}\b/.test(time)
    ? Date.parse(time.replace(/(?<=:\d\d),(?=\d)/, ".").replace(/(?<=\d{4}):/, " "))
    : NaN;
