import type { LocatedEvent, LocatedGap, Trace } from "../format/trace.ts";
import { isFromRecorder, isReadOnlyOperation } from "../histories/operations.ts";
import { isLate } from "./lateEvents.ts";
import { NodeChanges, NodeClocks, NodeTimes, OperationTimes, References } from "./lineOrderChecks.ts";
import { hasUnreadNodes, mayPrecedeEarlierLines } from "./unreadEvents.ts";

/**
 * What the order of a log's lines says about the order of its steps:
 * - `only`: `mergeTraces` would allow this order and no other, so the lines can be validated as they are.
 * - `possible`: it would allow this order, and perhaps others. A match is a witness, but a mismatch proves nothing.
 * - `unknown`: only the merge can tell.
 */
export type LineOrderKind = "only" | "possible" | "unknown";

/** Decides whether the lines of one log are in step order, for every way of reading it. It keeps no events. */
export class LineOrder {
  readonly #skew: number | undefined;
  readonly #operations = new OperationTimes();
  readonly #times: NodeTimes | undefined;
  readonly #changes: NodeChanges | undefined;
  #clocks: NodeClocks | undefined;
  #references: References | undefined;
  #lastRank: number | undefined;
  #hasEvents = false;
  #hasReadOnlyOperations = false;
  #needsMerge = false;

  constructor(skew: number | undefined) {
    this.#skew = skew;
    this.#times = skew === undefined ? undefined : new NodeTimes(skew);
    this.#changes = skew === undefined || skew === 0 ? undefined : new NodeChanges(skew);
  }

  /** Whether the result is `unknown`, whatever the header and the later lines are. */
  get needsMerge(): boolean {
    return this.#needsMerge;
  }

  add({ event, rank }: Pick<LocatedEvent, "event" | "rank">): void {
    if (this.#needsMerge) return;
    if (event.clock !== undefined) (this.#clocks ??= new NodeClocks()).add(event);
    if (References.occurIn(event)) (this.#references ??= new References()).add(event);
    this.#times?.add(event);
    this.#changes?.add(event);
    this.#needsMerge =
      this.#operations.add(event) ||
      isLate(event) ||
      (rank !== undefined && rank === this.#lastRank) ||
      this.#clocks?.isReversed === true ||
      this.#references?.isReversed === true;
    this.#lastRank = rank;
    this.#hasEvents = true;
    this.#hasReadOnlyOperations ||= isReadOnlyOperation(event);
  }

  /** Returns the result for the events so far. If the log is live, any of its nodes may still add an earlier step. */
  kindOf(log: Pick<Trace, "header" | "gap">, isLive = false): LineOrderKind {
    const isRecorded = isFromRecorder(log);
    // Only the merge converts the read-only operations of a recorder.
    if (this.#needsMerge || (isRecorded && this.#hasReadOnlyOperations)) return "unknown";
    if (log.gap !== undefined && this.#mayHideEarlierStep(log.gap, isRecorded)) return "unknown";
    // A recorder writes the steps of all its nodes as they happen.
    const times = isRecorded ? undefined : this.#times;
    if (times?.isReversed === true) return "unknown";
    const hasTie =
      (isLive ? times?.hasSeveralNodes : times?.hasTie) === true || this.#hasTieOfOperations(isRecorded);
    return hasTie || this.#clocks?.hasSeveralNodes === true ? "possible" : "only";
  }

  #hasTieOfOperations(isRecorded: boolean): boolean {
    const { hasTie, hasOperations } = this.#operations;
    return hasTie || (hasOperations && !isRecorded && this.#changes?.hasTie === true);
  }

  #mayHideEarlierStep(gap: LocatedGap, isRecorded: boolean): boolean {
    if (mayPrecedeEarlierLines(gap)) return true;
    // A recorder also logs every invocation, so its gap hides none.
    if (isRecorded || !this.#hasEvents) return false;
    return (
      this.#operations.hasOperations ||
      this.#times?.hasSeveralNodes === true ||
      this.#clocks?.hasSeveralNodes === true ||
      hasUnreadNodes(gap, this.#skew)
    );
  }
}

/** Applies `LineOrder` to a log in memory. */
export const lineOrderOf = (
  log: Pick<Trace, "header" | "events" | "gap">,
  skew: number | undefined,
): LineOrderKind => {
  const order = new LineOrder(skew);
  for (const located of log.events) order.add(located);
  return order.kindOf(log);
};

type OrderingFields = Partial<Record<"began" | "ended" | "clock" | "after" | "received" | "late", unknown>>;

/**
 * Returns whether an event may depend on a line that has not been read: a response, or a predecessor in another log.
 * A run with such an event is held until `LineOrder` or the merge can see all of it.
 */
export const needsOtherLines = ({
  began,
  ended,
  clock,
  after,
  received,
  late = 0,
}: OrderingFields): boolean => (began ?? ended ?? clock ?? after ?? received) !== undefined || late !== 0;
