import { isObject } from "../format/jsonValue.ts";
import { failure, success, type Problem, type Result } from "../problem.ts";
import { ArrayReads } from "./converters/arrayReads.ts";
import { beginLog, callConverter, type LogConverter } from "./converters/converter.ts";
import type { Convert } from "./converters/convertResult.ts";
import { withDeferredResult } from "./converters/deferredResults.ts";
import { hasOnlyUndefinedValues } from "./converters/eventFields.ts";
import { convertRecord, hasOnlyTime, isMapped, isStep } from "./converters/fromLog.ts";
import { snapshotEvents, snapshotRecords } from "./converters/snapshot.ts";
import type { LogPlace } from "./logEvent.ts";
import { elementsOf, tryParseJson, type LogRecord } from "./logRecords.ts";
import { LogClock } from "./times/logClock.ts";

/** How much a converter makes of a record. A marker is an event that is no step, such as a gap or the name of a run. */
const USE = { failure: 0, nothing: 1, emptyList: 2, emptyResults: 3, marker: 4, step: 5 } as const;

interface Outcome {
  readonly use: number;
  /** The action of its first step. */
  readonly action?: unknown;
}

type Trial = (record: LogRecord, convert: Convert, place: LogPlace) => Outcome | string;

const withoutEvents = (results: unknown): Outcome => ({
  use: Array.isArray(results) ? (results.length > 0 ? USE.emptyResults : USE.emptyList) : USE.nothing,
});

/** An event without any value does not show that the converter has understood its record. */
const tryForEvents: Trial = (record, convert, place) => {
  const conversion = convertRecord(record, convert, place, snapshotEvents);
  if (typeof conversion === "string") return conversion;
  const events = conversion.events.filter((event) => !hasOnlyUndefinedValues(event));
  const step = events.find(isStep);
  if (step !== undefined) return { use: USE.step, action: step.action };
  const hasMarker = events.some((event) => isMapped(event) || event.run !== undefined || hasOnlyTime(event));
  return hasMarker ? { use: USE.marker } : withoutEvents(conversion.results);
};

/** Only `fromRun` knows what an object means, so each counts as a step. */
const tryForObjects: Trial = (record, convert, place) => {
  const result = callConverter(convert, record, place, snapshotRecords);
  if (typeof result === "string") return result;
  const hasObject = [result.returned].flat().some((item) => typeof item === "object" && item !== null);
  return hasObject ? { use: USE.step } : withoutEvents(result.returned);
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
 * - the array, if the copy makes a step of it, other than by taking it for an object whose fields are missing;
 * - else the elements, if the copy makes a step of one;
 * - else the array, if the copy shows that it understands it, so that it may keep state or return a marker;
 * - else the elements, if they are all objects, or if the copy returns a marker for one;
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
  /** Whether the copy takes arrays of objects whole, by the latest that gave a step, or else the first that it understood. */
  #takesWhole: boolean | undefined;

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
    if (!isOfArray(record) || !Array.isArray(value)) {
      await this.#try(record, copy);
      return this.#remember([record]);
    }
    const hasObjects = parts[0] !== record;
    const reads = new ArrayReads();
    const use = await this.#tryArray(record, copy, reads);
    if (use === USE.step) {
      if (hasObjects) this.#takesWhole = true;
      return this.#remember([record]);
    }
    if (value.length === 0) return this.#hasLists || use === USE.failure ? [] : this.#remember(parts);
    const elements = hasObjects ? parts : this.#isForRun ? [] : elementsOf(value, record);
    let elementUse: number = USE.failure;
    for (const element of elements) {
      elementUse = Math.max(elementUse, (await this.#try(element, copy)).use);
      this.#remember([element]);
    }
    if (this.#staysWhole(reads, use, elementUse, hasObjects))
      return this.#remember([record], elements.length);
    this.#hasLists = true;
    return hasObjects ? parts : elements.map((used) => ({ ...used, printed: this.#clock.read(used.value) }));
  }

  /** Decides about an array that gives no step. */
  #staysWhole(reads: ArrayReads, use: number, elementUse: number, hasObjects: boolean): boolean {
    if (elementUse === USE.step) {
      if (hasObjects) this.#takesWhole = false;
      return false;
    }
    const isUnderstood = reads.isHidden
      ? use > Math.max(elementUse, USE.nothing)
      : reads.hasReadElementField || (!reads.asObject && use >= (reads.asArray ? USE.emptyList : USE.marker));
    if (!hasObjects) return isUnderstood || elementUse < USE.marker;
    if (isUnderstood) return (this.#takesWhole ??= true);
    // A program may answer null for both forms, or its copy may have ended at the form that it does not take.
    return reads.isHidden && this.#takesWhole === true;
  }

  /** Returns the use of an array. What the copy makes only of the fields that an array lacks does not count. */
  async #tryArray(record: LogRecord, copy: Convert, reads: ArrayReads): Promise<number> {
    const { use, action } = await this.#try(record, reads.watch(copy));
    const isMistaken = reads.asObject && !reads.asArray && !reads.hasReadElementField && !reads.isHidden;
    if (use !== USE.step || !isMistaken || !(record.value as readonly unknown[]).some(isObject)) return use;
    // `Array.isArray` reads nothing, but may have chosen the action.
    const forObject =
      action === undefined ? undefined : await this.#try({ ...record, value: {}, text: "{}" }, copy);
    return forObject?.action === action ? USE.nothing : use;
  }

  async #try(record: LogRecord, copy: Convert): Promise<Outcome> {
    // The copy may change its argument, and a step that it returns for any last record shows nothing.
    const clone = { ...record, value: structuredClone(record.value) };
    const place = { file: this.#file, line: record.line, earlier: this.#earlier, isLast: false };
    const trial = this.#isForRun ? tryForObjects : tryForEvents;
    const outcome = await withDeferredResult(copy, (convert) => trial(clone, convert, place));
    return typeof outcome === "string" ? { use: USE.failure } : outcome;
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
