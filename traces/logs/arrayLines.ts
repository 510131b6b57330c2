import { failure, success, type Problem, type Result } from "../problem.ts";
import { beginLog, callConverter, type LogConverter } from "./converters/converter.ts";
import type { Convert } from "./converters/convertResult.ts";
import { withDeferredResult } from "./converters/deferredResults.ts";
import { hasOnlyUndefinedValues } from "./converters/eventFields.ts";
import { convertRecord, isStep } from "./converters/fromLog.ts";
import { snapshotEvents, snapshotRecords } from "./converters/snapshot.ts";
import type { LogPlace } from "./logEvent.ts";
import { elementsOf, tryParseJson, type LogRecord } from "./logRecords.ts";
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

/** The number of earlier records that the copy has at least. */
const KEPT_RECORDS = 100_000;

/** A record that the copy has not got yet. The function may change an object, so only its text is kept. */
interface Unseen {
  readonly line: number;
  readonly text: string;
  readonly value: unknown;
}

/**
 * A line with a JSON array is one record for some functions, and a list of records for others, and only a call shows
 * which. A call may change the function's state, so it goes to a copy with a state of its own. The answer may depend on
 * that state, so a log with an array is given to the copy from its start. The function itself gets either the array or
 * its elements:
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
  /** Undefined before the first array. */
  #copy: Convert | undefined;
  /** The records before the first array, or undefined if they are too many. */
  #unseen: Unseen[] | undefined = [];
  /** Whether an array has been divided. */
  #hasLists = false;

  constructor(converter: LogConverter, file: string, isForRun = false) {
    this.#converter = converter;
    this.#file = file;
    this.#isForRun = isForRun;
    this.#earlier = beginLog(converter);
  }

  /**
   * Takes the next records of a file of the log, in which each array of objects is divided. Problems: CFG073, and those
   * of `loadCopy`.
   */
  async toRecords(parsed: readonly LogRecord[], file: string): Promise<Result<readonly LogRecord[]>> {
    const { loadCopy } = this.#converter;
    if (loadCopy === undefined) return success(parsed.filter((record) => !isEmptyArray(record)));
    if (this.#copy === undefined) {
      if (!parsed.some(isOfArray)) return success(this.#keepForCopy(parsed));
      const copy = await loadCopy();
      if (!copy.ok) return copy;
      this.#copy = copy.value;
      for (const { line, text, value = tryParseJson(text)?.value } of this.#unseen?.splice(0) ?? []) {
        await this.#try({ line, text, value }, copy.value);
        this.#remember([{ line, text, value }]);
      }
    }
    const records: LogRecord[] = [];
    for (const [record, parts] of Map.groupBy(parsed, (part) => part.list ?? part)) {
      const chosen = await this.#choose(record, parts, this.#copy);
      if (this.#unseen === undefined && chosen[0]?.list !== undefined)
        return failure(lateArrayProblem(file, record.line));
      for (const part of chosen) records.push(part);
    }
    return success(records);
  }

  #keepForCopy(records: readonly LogRecord[]): readonly LogRecord[] {
    if ((this.#unseen?.length ?? 0) + records.length > KEPT_RECORDS) this.#unseen = undefined;
    const unseen = this.#unseen;
    if (unseen === undefined) return records;
    for (const { line, text, value } of records)
      unseen.push({ line, text, value: typeof value === "object" && text !== "" ? undefined : value });
    return records;
  }

  async #choose(
    record: LogRecord,
    parts: readonly LogRecord[],
    copy: Convert,
  ): Promise<readonly LogRecord[]> {
    const { value } = record;
    const result = await this.#try(record, copy);
    if (result === true || !isOfArray(record) || !Array.isArray(value)) return this.#remember([record]);
    if (value.length === 0) return this.#hasLists || result !== false ? [] : this.#remember(parts);
    const hasObjects = parts[0] !== record;
    const elements = hasObjects ? parts : this.#isForRun ? [] : elementsOf(value, record);
    let isList = hasObjects;
    for (const element of elements) {
      isList = (await this.#try(element, copy)) === true || isList;
      this.#remember([element]);
    }
    if (!isList) return this.#remember(parts, elements.length);
    this.#hasLists = true;
    return hasObjects ? parts : elements.map((used) => ({ ...used, printed: this.#clock.read(used.value) }));
  }

  async #try(record: LogRecord, copy: Convert): Promise<boolean | string> {
    // The copy may change its argument, and a step that it returns for any last record shows nothing.
    const clone = { ...record, value: structuredClone(record.value) };
    const place = { file: this.#file, line: record.line, earlier: this.#earlier, isLast: false };
    const trial = this.#isForRun ? givesObject : givesStep;
    return withDeferredResult(copy, (convert) => trial(clone, convert, place));
  }

  /** Adds records to the `earlier` of the copy, in place of the `replaced` latest ones. */
  #remember(records: readonly LogRecord[], replaced = 0): readonly LogRecord[] {
    if (!this.#converter.keepsEarlier) return records;
    const earlier = this.#earlier;
    earlier.splice(earlier.length - replaced, replaced, ...records.map(({ value }) => value));
    if (earlier.length > 2 * KEPT_RECORDS) earlier.splice(0, earlier.length - KEPT_RECORDS);
    return records;
  }
}

const lateArrayProblem = (file: string, line: number): Problem => ({
  code: "CFG073",
  file,
  line,
  message: `the first array of this log comes after more than ${KEPT_RECORDS} records, which is too late to find out whether fromLog takes it whole`,
  repair: "Write each element of the array on a line of its own.",
});

const isEmptyArray = (record: LogRecord): boolean =>
  Array.isArray(record.value) && record.value.length === 0 && isOfArray(record);

/** The elements of a file that is one array have no text. */
const isOfArray = ({ value, text, list }: LogRecord): boolean =>
  list !== undefined || (Array.isArray(value) && text !== "");
