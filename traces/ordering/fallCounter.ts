import { isStep } from "../logs/converters/fromLog.ts";
import { detached, type LogEntry } from "../logs/logEntry.ts";
import type { LogEvent } from "../logs/logEvent.ts";
import type { PrintedTime } from "../logs/times/printedTime.ts";
import { isOrderedByLine, isReadFrom } from "./printedTimes.ts";

/** Bounds the memory, if the nodes are ids. Further nodes count as one. */
const MAX_CLOCKS = 1000;

/** A reversed log rises only at its late lines. Runs that are listed in any order fall as often as they rise. */
const FALLS_PER_RISE = 4;

/**
 * Counts how often the time goes back in a log. Only other runs may show that the lines of a run are out of order, if
 * its own steps have equal times.
 */
export class FallCounter {
  readonly #hasSkew: boolean;
  readonly #clocks = new Map<string | undefined, { time: number; kind: string | undefined; falls: number }>();
  #falls = 0;
  #rises = 0;
  #hasTies = false;
  #firstRun: string | undefined;
  #hasSeveralRuns = false;

  /** With `skew`, the lines order only the steps of each node. */
  constructor(hasSkew = false) {
    this.#hasSkew = hasSkew;
  }

  /** Returns the next entry of the log with its `fallsAbove`. */
  count(entry: LogEntry): LogEntry {
    const fallsAbove = entry.event && isStep(entry.event) ? this.#add(entry.event, entry.printed) : undefined;
    return fallsAbove === undefined ? entry : { ...entry, fallsAbove };
  }

  #add(step: LogEvent, printed: PrintedTime | undefined): number | undefined {
    const { at, node, run, late } = step;
    const isPrinted = at === undefined || isReadFrom(at, printed);
    const [time, kind] = isPrinted ? [printed?.ms, printed?.kind] : [at];
    if (time === undefined || late !== undefined || !isOrderedByLine(step)) return undefined;
    if (run !== undefined && !this.#hasSeveralRuns)
      this.#hasSeveralRuns = String(run) !== (this.#firstRun ??= detached(String(run)));
    const name = this.#hasSkew && at !== undefined ? node : undefined;
    const key = this.#clocks.size < MAX_CLOCKS || this.#clocks.has(name) ? name : undefined;
    const clock = this.#clocks.get(key);
    if (clock === undefined) return void this.#clocks.set(key && detached(key), { time, kind, falls: 0 });
    // Times of different kinds cannot be compared.
    if (kind !== clock.kind) [clock.time, clock.kind] = [NaN, kind];
    this.#hasTies ||= time === clock.time;
    this.#rises += Number(time > clock.time);
    this.#falls += Number(time < clock.time);
    clock.falls += Number(time < clock.time);
    clock.time = time;
    return clock.falls || undefined;
  }

  /** Whether the newest line seems to be first, although the steps of some run may not show that. */
  get hidesReversedRuns(): boolean {
    return this.#falls > FALLS_PER_RISE * this.#rises && this.#hasTies && this.#hasSeveralRuns;
  }
}
