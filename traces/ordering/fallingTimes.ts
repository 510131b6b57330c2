import { detached } from "../logs/logEntry.ts";
import type { Problem } from "../problem.ts";

export const FALLING_TIMES: Problem = {
  code: "CFG128",
  message: "the time goes backwards at this line, but the steps are validated in the order of the lines",
  repair:
    "If the newest line is first, reverse the log (tac FILE), or return the time as order from fromLog. If the lines are from several nodes, give each its node, and set skew.",
  advisory: true,
};

type OrderingFields = Partial<Record<"order" | "nodeSeq" | "clock" | "began" | "ended" | "late", unknown>>;

/** Returns false if an event says in some other way when it happened. */
export const isOrderedByLine = ({ order, nodeSeq, clock, began, ended, late }: OrderingFields): boolean =>
  (order ?? nodeSeq ?? clock ?? began ?? ended ?? late) === undefined;

/** Notices the times of a log or trace that contradict the order of its lines. */
export class FallingTimes {
  /** The latest time by node, and then by run. */
  readonly #times = new Map<string | undefined, Map<string | undefined, number>>();
  readonly #hasSkew: boolean;

  /** With `skew`, the lines order only the events of each node. */
  constructor(hasSkew: boolean) {
    this.#hasSkew = hasSkew;
  }

  /** Returns whether a step is earlier than the previous one of its run. */
  add(step: OrderingFields & { readonly at?: number; readonly node?: string }, run?: string): boolean {
    const { at } = step;
    if (at === undefined || !isOrderedByLine(step)) return false;
    const node = this.#hasSkew ? step.node : undefined;
    let runs = this.#times.get(node);
    if (runs === undefined) this.#times.set(node, (runs = new Map<string | undefined, number>()));
    const previous = runs.get(run);
    runs.set(previous === undefined ? run && detached(run) : run, at);
    return previous !== undefined && at < previous;
  }
}
