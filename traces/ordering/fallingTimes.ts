import { detached } from "../logs/logEntry.ts";
import type { LogEvent } from "../logs/logEvent.ts";
import type { Problem } from "../problem.ts";

export const FALLING_TIMES: Problem = {
  code: "CFG128",
  message: "the time goes backwards at this line, but the steps are validated in the order of the lines",
  repair:
    "If the newest line is first, reverse the log (tac FILE), or return the time as order from fromLog. If the lines are from several nodes, give each its node, and set skew.",
  advisory: true,
};

type OrderingFields = Partial<Record<"order" | "nodeSeq" | "clock" | "began" | "ended", unknown>>;

type Step = OrderingFields & Pick<LogEvent, "at" | "node" | "late">;

/** Returns false if an event says in some other way when it happened. */
export const isOrderedByLine = ({ order, nodeSeq, clock, began, ended }: OrderingFields): boolean =>
  (order ?? nodeSeq ?? clock ?? began ?? ended) === undefined;

/** Returns whether a step has a time that must not be before that of the line above, apart from `late: { ms }`. */
export const hasComparableTime = ({ at, late = 0 }: Step): boolean =>
  at !== undefined && (late === 0 || typeof late === "object");

/** Notices the times of a log or trace that contradict the order of its lines. */
export class FallingTimes {
  /** The latest time by node, and then by run. */
  readonly #times = new Map<string | undefined, Map<string | undefined, number>>();
  readonly #hasSkew: boolean;

  /** With `skew`, the lines order only the events of each node. */
  constructor(hasSkew: boolean) {
    this.#hasSkew = hasSkew;
  }

  /** Returns whether a step is earlier than one above it in its run. */
  add(step: Step, run?: string): boolean {
    const { at = 0, late } = step;
    if (!hasComparableTime(step) || !isOrderedByLine(step)) return false;
    const node = this.#hasSkew ? step.node : undefined;
    let runs = this.#times.get(node);
    if (runs === undefined) this.#times.set(node, (runs = new Map<string | undefined, number>()));
    const previous = runs.get(run);
    runs.set(previous === undefined ? run && detached(run) : run, Math.max(at, previous ?? at));
    return previous !== undefined && at + (typeof late === "object" ? late.ms : 0) < previous;
  }
}
