import { jsonText } from "../format/jsonValue.ts";
import { quoteSource } from "../format/sourceLine.ts";
import { READS_HISTORY } from "../histories/entryNotes.ts";
import type { Problem } from "../problem.ts";
import type { LogConverter } from "./converters/converter.ts";
import { detached } from "./logEntry.ts";
import type { LogRecord } from "./logRecords.ts";
import { kindOf, matchesKind, messageOf } from "./recordKinds.ts";

// A line with an array of objects is a list of records, and one with any other array is one record. A function that was
// written for the other reading must not get a verdict. Most such functions throw. `callConverter` and
// `UnusedArrays` refuse the others.

/** Returns the fix for a function that fails for an array, or for one of its elements. */
export const arrayFixFor = ({ value, isElement }: LogRecord): string | undefined => {
  if (isElement === true) return `fromLog gets each object of an array, and not the array. ${WRAP_FIX}`;
  return Array.isArray(value)
    ? "fromLog gets this array as one record. To convert each element: (record, place) => [record].flat().map((item) => convert(item, place))"
    : undefined;
};

const WRAP_FIX = `To make each array one record: jq -c 'if type == "array" then {items: .} else . end'`;

/** Finds a log in which `*` hides that no element of an array gives an event. */
export class UnusedArrays {
  /** The other entries of a `maySkip` that has `*`. Undefined if there is nothing to find. */
  #kinds: readonly string[] | undefined;
  #problem: Problem | undefined;

  constructor({ convert, maySkip, patterns }: LogConverter) {
    const isUsersFunction = patterns === undefined && !(READS_HISTORY in convert);
    if (isUsersFunction && typeof maySkip === "object" && maySkip.includes("*"))
      this.#kinds = maySkip.filter((kind) => kind !== "*");
  }

  /** CFG095, if that holds for the records so far. */
  get problem(): Problem | undefined {
    return this.#problem;
  }

  add(file: string, record: LogRecord, isUsed: boolean): void {
    const { value, line, text } = record;
    if (this.#kinds === undefined || record.isElement !== true) return;
    if (isUsed) this.#kinds = this.#problem = undefined;
    else if (!this.#problem && !this.#kinds.some((kind) => matchesKind(messageOf(value), kind)))
      this.#problem = {
        code: "CFG095",
        file,
        line,
        message: `no array in this log gives an event, and maySkip does not list ${jsonText(kindOf(messageOf(value)))}`,
        source: detached(quoteSource(text)),
        repair: arrayFixFor(record),
      };
  }
}
