import { isStep } from "../logs/converters/fromLog.ts";
import { detached, type LogEntry } from "../logs/logEntry.ts";
import type { LogEvent } from "../logs/logEvent.ts";
import type { PrintedTime } from "../logs/times/printedTime.ts";
import { FIRST_DATE, isOrderedByLine, isReadFrom } from "./printedTimes.ts";
import { timeWidthOf, widthOf } from "./times.ts";

/** Bounds the memory, if the nodes are ids. Further nodes count as one. */
const MAX_CLOCKS = 1000;

/** A reversed log rises only at its late lines. Runs that are listed in any order fall as often as they rise. */
const FALLS_PER_RISE = 4;

interface Clock {
  /** The time of its previous step, and the highest so far. */
  time: number;
  latest: number;
  isBehind?: boolean;
}

/**
 * Counts how often the time goes back in a log. Only other runs may show that the lines of a run are out of order, if
 * its own steps have equal times.
 */
export class FallCounter {
  /** The kinds of time whose latest step is behind. */
  readonly #behind = new Set<string | undefined>();
  readonly #hasSkew: boolean;
  /** By the kind of their times, and then by node. Times of different kinds cannot be compared. */
  readonly #clocks = new Map<string | undefined, Map<string | undefined, Clock>>();
  #file: string | undefined;
  /** The files that have begun since the first fall. They may be out of order too, even if their times are equal. */
  #laterFiles = 0;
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
  count(entry: LogEntry, file: string | undefined = entry.location.file): LogEntry {
    if (entry.event === undefined || !isStep(entry.event)) return entry;
    if (file !== this.#file && this.#falls > 0) this.#laterFiles += 1;
    this.#file = file;
    this.#add(entry.event, entry.printed);
    return this.#falls === 0 ? entry : { ...entry, fallsAbove: this.#falls + this.#laterFiles };
  }

  #add(step: LogEvent, printed: PrintedTime | undefined): void {
    const { at, node, run, late } = step;
    // A time that a pattern has read is in its zone, so it does not go back when the clocks do.
    const isPrinted =
      at === undefined ||
      printed?.isWrapped === true ||
      (timeWidthOf(step) === undefined && isReadFrom(at, printed));
    const time = isPrinted ? printed?.ms : at;
    const kind = isPrinted ? printed?.kind : undefined;
    if (time === undefined || late !== undefined || !isOrderedByLine(step)) return;
    if (run !== undefined && !this.#hasSeveralRuns)
      this.#hasSeveralRuns = String(run) !== (this.#firstRun ??= detached(String(run)));
    const name = this.#hasSkew && at !== undefined ? node : undefined;
    let clocks = this.#clocks.get(kind);
    if (clocks === undefined) this.#clocks.set(kind, (clocks = new Map<string | undefined, Clock>()));
    const key = clocks.size < MAX_CLOCKS || clocks.has(name) ? name : undefined;
    const clock = clocks.get(key);
    if (clock === undefined) return void clocks.set(key && detached(key), { time, latest: time });
    // Two loggers may have different resolutions. A range that spans both occurrences of a repeated hour would hide a late line.
    const end = time + widthOf((isPrinted ? printed : timeWidthOf(step))?.resolution ?? 0);
    clock.isBehind = end < clock.latest || (clock.isBehind === true && time <= clock.latest);
    // Times that are no dates may begin again with each run.
    if (clock.isBehind && (isPrinted || time >= FIRST_DATE || !this.#hasSeveralRuns)) this.#behind.add(kind);
    else this.#behind.delete(kind);
    clock.latest = Math.max(clock.latest, time);
    this.#hasTies ||= time === clock.time;
    this.#rises += Number(time > clock.time);
    this.#falls += Number(end < clock.time);
    clock.time = time;
  }

  /** Whether the time has gone back, and has not passed its peak since. A record that is lost now may be late. */
  get isBehind(): boolean {
    return this.#behind.size > 0;
  }

  /** Whether the newest line seems to be first, although the steps of some run may not show that. */
  get hidesReversedRuns(): boolean {
    return this.#falls > FALLS_PER_RISE * this.#rises && this.#hasTies && this.#hasSeveralRuns;
  }
}
