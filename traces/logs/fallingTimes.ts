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

/** Notices the times of a log that contradict the order of its lines. */
export class FallingTimes {
  /** The latest time by node, and then by run. */
  readonly #times = new Map<string | undefined, Map<string | undefined, number>>();
  readonly #hasSkew: boolean;

  /** With `skew`, the lines order only the events of each node. */
  constructor(hasSkew: boolean) {
    this.#hasSkew = hasSkew;
  }

  /** Returns whether an event is earlier than the previous one of its run. */
  add(event: LogEvent, run: string | undefined): boolean {
    const { at } = event;
    if (at === undefined || !isOrderedByLine(event)) return false;
    const node = this.#hasSkew ? event.node : undefined;
    let runs = this.#times.get(node);
    if (runs === undefined) this.#times.set(node, (runs = new Map<string | undefined, number>()));
    const previous = runs.get(run);
    runs.set(previous === undefined ? run && detached(run) : run, at);
    return previous !== undefined && at < previous;
  }
}

const isOrderedByLine = (event: LogEvent): boolean =>
  isStep(event) && (event.order ?? event.clock ?? event.began ?? event.ended ?? event.late) === undefined;
