// A converter need not read the times of a log, but they still show that its newest line is first, or that it consists
// of several logs. Threads write their lines slightly out of order, so a short way back within a run is not reported.

import { isObject } from "../format/jsonValue.ts";
import { withoutHeader } from "./patterns/lineHeader.ts";
import { fieldSourcesOf, textsOf } from "./patterns/recordText.ts";
import { TIMESTAMP } from "./times/timeScanner.ts";
import type { RecordPlace } from "./recordCounts.ts";

/** Bounds the records that are kept. A reversed log shows in its first runs. */
const MAX_RUNS = 100;

/** After each this many steps, fewer steps are compared, because finding a time is slow. */
const SAMPLE_STEPS = 1000;

const TOLERANCE_MS = 1000;

interface Step extends RecordPlace {
  readonly record: unknown;
  /** Only a late step has it. */
  readonly at: number | undefined;
}

/** Compares the times of the steps that only their lines order. */
export class UnreadTimes {
  readonly #runs = new Map<
    string | undefined,
    { readonly first: Step; readonly last: Step; sampled?: string }
  >();
  #count = 0;
  #fall: RecordPlace | undefined;

  add(step: Step): void {
    let run = this.#runs.get(step.run);
    if (run === undefined && this.#runs.size < MAX_RUNS)
      this.#runs.set(step.run, (run = { first: { ...step }, last: { ...step } }));
    if (run === undefined) return;
    // If some steps survived, V8 would allocate all of them in the old generation.
    Object.assign(run.last, step);
    this.#count += 1;
    if (step.at !== undefined || this.#count % Math.ceil(this.#count / SAMPLE_STEPS) !== 0) return;
    const time = loggerTimeOf(step.record);
    if (distanceOf(time, run.sampled) > TOLERANCE_MS) this.#fall ??= { ...step };
    run.sampled = time ?? run.sampled;
  }

  /** Returns a step that is long before one above it, or the last step of a run that ends before it begins. */
  findFall(): RecordPlace | undefined {
    const reversed = [...this.#runs.values()].find(({ first, last }) =>
      first.at !== undefined && last.at !== undefined
        ? last.at < first.at
        : distanceOf(loggerTimeOf(last.record), loggerTimeOf(first.record)) > 0,
    );
    return this.#fall ?? reversed?.last;
  }
}

const TIME_FIELD =
  /^(?:[@_]*(?:realtime_)?time(?:_?stamp)?(?:_?(?:millis|ms|us|ns))?|instant|@?ts?|asctime|date(?:_?time)?|created(?:_?at)?)$/i;

/** A smaller number may be a duration or a counter. */
const SINCE_1970 = /(?<![\w.])1\d{9,18}(?:\.\d+)?(?![\w.])/;

const ANY_TIME = new RegExp(`${TIMESTAMP.source}|${SINCE_1970.source}`);

/** Returns the time that a logger has added to a record, and not one that its message mentions. */
export const loggerTimeOf = (record: unknown): string | undefined => {
  const fields = fieldSourcesOf(record).flatMap((source) =>
    isObject(source) ? Object.entries(source).filter(([key]) => TIME_FIELD.test(key)) : [],
  );
  const headers = textsOf(record).map((text) => text.slice(0, text.length - withoutHeader(text).length));
  // MongoDB and Log4j write an object.
  return [
    ...fields.map(([, value]) => (isObject(value) ? (value["$date"] ?? value["epochSecond"]) : value)),
    ...headers,
  ]
    .map((value) =>
      ["string", "number", "bigint"].includes(typeof value) ? ANY_TIME.exec(String(value))?.[0] : undefined,
    )
    .find((time) => time !== undefined);
};

const CLOCK = /(\d\d?):(\d\d):(\d\d(?:[.,]\d+)?)/;
const HALF_DAY = 43_200_000;
const HALF_YEAR = 366 * HALF_DAY;

/** Returns the milliseconds from one time to another, or NaN if that is unknown, as from `01/02/2026` to `02/01/2026`. */
const distanceOf = (from: string | undefined, to: string | undefined): number => {
  if (from === undefined || to === undefined) return NaN;
  if (/^[\d.]+$/.test(from + to)) return sinceEpoch(to) - sinceEpoch(from);
  const [fromRest, toRest] = [from.replace(CLOCK, ""), to.replace(CLOCK, "")];
  const isSameDay = fromRest === toRest && !/[ap]m/i.test(fromRest);
  const distance = isSameDay ? timeOfDay(to) - timeOfDay(from) : parseDate(to) - parseDate(from);
  // Without a date or a year, a long way back is a short way across midnight or New Year.
  const limit = /\d{4}/.test(fromRest) ? Infinity : /\d/.test(fromRest) ? HALF_YEAR : HALF_DAY;
  return distance < limit ? distance : NaN;
};

/** The number of digits shows the unit. */
const sinceEpoch = (time: string): number => Number(time) / 10 ** (time.replace(/\..*/, "").length - 13);

const timeOfDay = (time: string): number =>
  1000 *
  (CLOCK.exec(time) ?? []).slice(1).reduce((sum, part) => sum * 60 + Number(part.replace(",", ".")), 0);

const parseDate = (time: string): number =>
  /^\d{4}|[A-Z][a-z]{2}\b/.test(time)
    ? Date.parse(time.replace(/(?<=:\d\d),(?=\d)/, ".").replace(/(?<=\d{4}):/, " "))
    : NaN;
