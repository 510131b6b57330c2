import type { Problem } from "../problem.ts";
import { isStep } from "./converters/fromLog.ts";
import { detached } from "./logEntry.ts";
import type { LogEvent } from "./logEvent.ts";

export const FALLING_TIMES: Problem = {
  code: "CFG128",
  message: "the time goes backwards at this line, but the steps are validated in the order of the lines",
  repair:
    "If the newest line is first, reverse the log (tac FILE), or return the time as order from fromLog. If the lines are from several nodes, give each its node, and set skew.",
  advisory: true,
};

/** Threads that share a log may write their lines this many milliseconds out of order. */
const MAX_JITTER = 1000;

type Times = Record<"first" | "highest", number>;

/** Notices the times of a log that contradict the order of its lines. */
export class FallingTimes {
  /** By node, and then by run. */
  readonly #times = new Map<string | undefined, Map<string | undefined, Times>>();
  readonly #hasSkew: boolean;

  /** With `skew`, the lines order only the events of each node. */
  constructor(hasSkew: boolean) {
    this.#hasSkew = hasSkew;
  }

  /** Returns whether an event is before the first one of its run, or long before any other above it. */
  add(event: LogEvent, run: string | undefined): boolean {
    const { at } = event;
    if (at === undefined || !isOrderedByLine(event)) return false;
    const node = this.#hasSkew ? event.node : undefined;
    let runs = this.#times.get(node);
    if (runs === undefined) this.#times.set(node, (runs = new Map<string | undefined, Times>()));
    const times = runs.get(run);
    if (times === undefined) runs.set(run && detached(run), { first: at, highest: at });
    else times.highest = Math.max(times.highest, at);
    return times !== undefined && (at < times.first || at < times.highest - MAX_JITTER);
  }
}

const isOrderedByLine = (event: LogEvent): boolean =>
  isStep(event) && (event.order ?? event.clock ?? event.began ?? event.ended ?? event.late) === undefined;
