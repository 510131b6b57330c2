import { success, type Result } from "../problem.ts";
import { beginLog, callConverter, type LogConverter } from "./converters/converter.ts";
import type { Convert } from "./converters/convertResult.ts";
import { withDeferredResult } from "./converters/deferredResults.ts";
import { hasOnlyUndefinedValues } from "./converters/eventFields.ts";
import { convertRecord, isStep } from "./converters/fromLog.ts";
import { snapshotEvents, snapshotRecords } from "./converters/snapshot.ts";
import type { LogPlace } from "./logEvent.ts";
import { elementsOf, type LogRecord } from "./logRecords.ts";
import { LogClock } from "./times/logClock.ts";

/** Returns whether a converter makes use of a record, or why it fails. */
type Trial = (record: LogRecord, convert: Convert, place: LogPlace) => boolean | string;

/** An event without any value does not show that the converter has understood its record. */
const givesStep: Trial = (record, convert, place) => {
  const conversion = convertRecord(record, convert, place, snapshotEvents);
  if (typeof conversion === "string") return conversion;
  return conversion.events.some((event) => isStep(event) && !hasOnlyUndefinedValues(event));
};

const givesObject: Trial = (record, convert, place) => {
  const result = callConverter(convert, record, place, snapshotRecords);
  return typeof result === "string"
    ? result
    : typeof result.returned === "object" && result.returned !== null;
};

/** The number of earlier records that a trial has at least. */
const KEPT_RECORDS = 10_000;

/**
 * A line with a JSON array is one record for some functions, and a list of records for others, and only a call shows
 * which. A call may change the function's state, so it goes to a copy with a state of its own. The function itself gets
 * either the array or its elements:
 *
 * - the array, if the copy makes use of it;
 * - else the elements, if they are all objects, or if the copy makes a step of one;
 * - else the array. But an empty one is no record if the copy fails for it, or if an earlier array was divided.
 */
export class ArrayLines {
  readonly #converter: LogConverter;
  readonly #file: string;
  /** Whether the results are records for `fromRun`. */
  readonly #isForRun: boolean;
  readonly #earlier: unknown[];
  readonly #clock = new LogClock();
  /** Whether an array has been divided. */
  #hasLists = false;

  constructor(converter: LogConverter, file: string, isForRun = false) {
    this.#converter = converter;
    this.#file = file;
    this.#isForRun = isForRun;
    this.#earlier = beginLog(converter);
  }

  /** Takes the next records of the log, in which each array of objects is divided. Problems: those of `loadCopy`. */
  async toRecords(parsed: readonly LogRecord[]): Promise<Result<readonly LogRecord[]>> {
    if (!parsed.some(isOfArray)) return success(this.#remember(parsed));
    const copy = await this.#converter.loadCopy?.();
    if (copy?.ok === false) return copy;
    const records: LogRecord[] = [];
    for (const [record, parts] of Map.groupBy(parsed, (part) => part.list ?? part))
      for (const chosen of this.#remember(await this.#choose(record, parts, copy?.value)))
        records.push(chosen);
    return success(records);
  }

  async #choose(
    record: LogRecord,
    parts: readonly LogRecord[],
    copy: Convert | undefined,
  ): Promise<readonly LogRecord[]> {
    const { value } = record;
    if (!Array.isArray(value) || record.text === "") return parts;
    const result = copy === undefined ? "takes no array" : await this.#try(record, copy);
    if (result === true) return [record];
    if (value.length === 0) return this.#hasLists || result !== false ? [] : parts;
    const elements = parts[0] === record ? await this.#usedElements(record, value, copy) : parts;
    this.#hasLists ||= elements !== undefined;
    return elements ?? parts;
  }

  async #usedElements(
    record: LogRecord,
    values: readonly unknown[],
    copy: Convert | undefined,
  ): Promise<readonly LogRecord[] | undefined> {
    if (copy === undefined || this.#isForRun) return undefined;
    const elements = elementsOf(values, record);
    for (const element of elements)
      if ((await this.#try(element, copy)) === true)
        return elements.map((used) => ({ ...used, printed: this.#clock.read(used.value) }));
    return undefined;
  }

  async #try(record: LogRecord, copy: Convert): Promise<boolean | string> {
    // The copy may change its argument, and a step that it returns for any last record shows nothing.
    const clone = { ...record, value: structuredClone(record.value) };
    const place = { file: this.#file, line: record.line, earlier: this.#earlier, isLast: false };
    const trial = this.#isForRun ? givesObject : givesStep;
    return withDeferredResult(copy, (convert) => trial(clone, convert, place));
  }

  #remember(records: readonly LogRecord[]): readonly LogRecord[] {
    const { keepsEarlier, loadCopy } = this.#converter;
    if (!keepsEarlier || loadCopy === undefined) return records;
    const earlier = this.#earlier;
    for (const { value } of records) earlier.push(value);
    if (earlier.length > 2 * KEPT_RECORDS) earlier.splice(0, earlier.length - KEPT_RECORDS);
    return records;
  }
}

/** The elements of a file that is one array have no text. */
const isOfArray = ({ value, text, list }: LogRecord): boolean =>
  list !== undefined || (Array.isArray(value) && text !== "");
