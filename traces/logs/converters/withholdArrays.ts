import { isObject } from "../../format/jsonValue.ts";
import type { FromLog, LogPlace } from "../logEvent.ts";
import { callUserFunction } from "./callUserFunction.ts";
import { DeferredResult } from "./deferredResults.ts";
import { hasFields } from "./eventFields.ts";
import { isKnownStep, normalizeEvent } from "./fromLog.ts";

/**
 * A line with an array of objects is one record for some functions, and a list of records for others. The readers of logs
 * try the array and then its elements, but the first call may change the function's state, such as a count of records.
 * So the array is tried on a copy of the function with its own state. If the copy makes no use of it, and has made use of
 * elements, the function itself gets only the elements. `isForRun` is set if the results are records for `fromRun`.
 */
export const withholdArrays = (
  fromLog: FromLog,
  loadCopy: () => Promise<FromLog | undefined>,
  isForRun: boolean,
): FromLog => {
  let trial: { readonly copy: FromLog | undefined } | undefined;
  let takesElements = false;
  /** The reader passes the last array of a log twice, to see whether its step is only due to `isLast`. */
  let last: { readonly record: unknown; readonly result: ReturnType<FromLog> } | undefined;
  /** A history reader keeps its state in the `earlier` of a log. */
  const earlierOfCopy = new WeakMap<object, readonly unknown[]>();

  const isUsed = (copy: FromLog, value: unknown, place: LogPlace): boolean => {
    const earlier = earlierOfCopy.getOrInsert(place.earlier, []);
    const { file, line } = place;
    const used = callUserFunction(() => {
      // A step that is returned for any last record shows nothing, and the copy may change its argument.
      const result = callUserFunction(copy, structuredClone(value), { file, line, earlier, isLast: false });
      if (!result.ok) return false;
      if (isForRun) return typeof result.value === "object" && result.value !== null;
      return [result.value].flat().some((event) => hasFields(event) && isKnownStep(normalizeEvent(event)));
    });
    return used.ok && used.value;
  };

  const convert: FromLog = (record, place) => {
    if (!Array.isArray(record) || record.length === 0 || !record.every(isObject))
      return fromLog(record, place);
    if (trial === undefined)
      throw new DeferredResult(
        loadCopy().then((copy) => {
          trial ??= { copy };
          return () => convert(record, place);
        }),
      );
    const { copy } = trial;
    if (copy === undefined) return fromLog(record, place);
    if (last?.record === record) return last.result;
    if (isUsed(copy, record, place)) {
      const result = fromLog(record, place);
      last = { record, result };
      return result;
    }
    takesElements ||= record.some((element) => isUsed(copy, element, place));
    return takesElements ? null : fromLog(record, place);
  };
  return convert;
};
