import type { LogPlace } from "../logs/logEvent.ts";
import type { PrintedTime } from "../logs/times/printedTime.ts";
import type { HistoryEntry, TimedEntry } from "./historyEntries.ts";
import { markAsUntimed } from "./pendingOperations.ts";

/** The key under which a `LogPlace` has the printed time of its record. It is global, as a config file may load this module again. */
export const PRINTED_TIME: unique symbol = Symbol.for("tla-conformance.printedTime");

export const printedTimeOf = (place: LogPlace): PrintedTime | undefined =>
  Reflect.get(place, PRINTED_TIME) as PrintedTime | undefined;

const NANOSECOND = 1e-6;

/**
 * Creates a function that returns the time of each entry in turn: its `:time` in milliseconds, or its position
 * if the first entry has no `:time`. The order of the entries is the real-time order, so a `:time` that does not
 * increase is moved to just after its predecessor.
 */
export const createClock = (
  earlierRecords: readonly unknown[],
): ((entry: HistoryEntry, printed?: PrintedTime) => Pick<TimedEntry, "time" | "earlierTime">) => {
  let isTimed: boolean | undefined;
  let [latest, latestLogged] = [0, -Infinity];
  const findEarlierPosition = createPositionFinder();
  return ({ time }, printed) => {
    isTimed ??= time !== undefined;
    if (time === undefined) markAsUntimed(earlierRecords);
    if (!isTimed)
      return { time: (latest += 1), earlierTime: printed && findEarlierPosition(printed, latest) };
    latest = Math.max(time ?? 0, latest + Math.max(NANOSECOND, latest * Number.EPSILON));
    latestLogged = Math.max(latestLogged, time ?? -Infinity);
    return { time: latest, earlierTime: (time ?? Infinity) < latestLogged ? time : undefined };
  };
};

/** Creates a function that returns where an entry belongs by its printed time, if that is above its own position. */
const createPositionFinder = (): ((printed: PrintedTime, position: number) => number | undefined) => {
  /** The entries that are later than all above them. */
  const rises: { readonly ms: number; readonly position: number }[] = [];
  let firstKind: PrintedTime["kind"] | undefined;
  return ({ ms, kind }, position) => {
    if (kind !== (firstKind ??= kind)) return undefined;
    let [low, high] = [0, rises.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((rises[middle]?.ms ?? Infinity) > ms) high = middle;
      else low = middle + 1;
    }
    const later = rises[low];
    // The fraction keeps the order of the entries that belong before the same one.
    if (later !== undefined) return later.position - 1 + 1 / (2 + later.ms - ms);
    if (ms !== rises.at(-1)?.ms) rises.push({ ms, position });
    return undefined;
  };
};
