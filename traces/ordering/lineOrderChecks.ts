import type { LocatedEvent } from "../format/trace.ts";
import type { TraceEvent } from "../format/traceTypes.ts";
import { detached } from "../logs/logEntry.ts";
import {
  earliestOf,
  extentOf,
  hasTimestamp,
  isIndeterminate,
  isOperation,
  latestOf,
  timeWidthOf,
  widthOf,
} from "./times.ts";
import { clockEntry, raiseCounts } from "./vectorClocks.ts";
import { isWholeNumber } from "./wholeTimes.ts";

// The parts of `LineOrder`, one for each kind of field that can order events otherwise than by their lines. Each
// receives the events of one log in turn. *Reversed* means that an event may have to precede a line above it, and a
// *tie* that it is allowed to.

/** Compares the times of operations with each other, and with the times of steps. */
export class OperationTimes {
  hasOperations = false;
  hasTie = false;
  #latestTime = -Infinity;
  #latestResponse = -Infinity;

  /** Returns whether the event overlaps an earlier one, or precedes it, and one of the two is an operation. */
  add(event: TraceEvent): boolean {
    // An indeterminate operation may take effect after any later event.
    if (!isOperation(event) && this.#latestTime < Infinity) {
      const { at } = event;
      if (at === undefined) return false;
      this.#latestTime = Math.max(this.#latestTime, at);
      this.hasTie ||= at === this.#latestResponse;
      return at < this.#latestResponse;
    }
    const latest = latestOf(event);
    const overlaps = earliestOf(event) <= this.#latestTime;
    this.hasOperations = true;
    this.#latestTime = Math.max(this.#latestTime, latest);
    this.#latestResponse = Math.max(this.#latestResponse, latest);
    // Only a search can discard the state that an indeterminate operation logs.
    return overlaps || (isIndeterminate(event) && (event.before ?? event.state ?? event.where) !== undefined);
  }
}

/** Returns the first event for which `OperationTimes` finds an overlap. */
export const findOverlap = (events: readonly LocatedEvent[]): LocatedEvent | undefined => {
  const operations = new OperationTimes();
  return events.find(({ event }) => operations.add(event));
};

/** The latest time of all nodes, and of all but one. */
class LatestTimes {
  latest = -Infinity;
  /** The node with the latest time. */
  #node: string | undefined;
  #ofOtherNodes = -Infinity;

  get hasSeveralNodes(): boolean {
    return this.#ofOtherNodes > -Infinity;
  }

  ofOthersThan(node: string): number {
    return node === this.#node ? this.#ofOtherNodes : this.latest;
  }

  add(node: string, time: number): void {
    if (node !== this.#node) {
      this.#ofOtherNodes = Math.max(this.#ofOtherNodes, Math.min(time, this.latest));
      if (time > this.latest) this.#node = detached(node);
    }
    this.latest = Math.max(this.latest, time);
  }
}

/** Compares the time of each step with the times of other nodes, and of the lines without a node. */
export class NodeTimes {
  isReversed = false;
  hasTie = false;
  readonly #skew: number;
  readonly #starts = new LatestTimes();
  readonly #ends = new LatestTimes();
  #latestWithoutNode = -Infinity;

  constructor(skew: number) {
    this.#skew = skew;
  }

  get hasSeveralNodes(): boolean {
    return this.#starts.hasSeveralNodes;
  }

  add(event: TraceEvent): void {
    const { node, at } = event;
    if (at === undefined || isOperation(event)) return;
    if (node === undefined) {
      this.isReversed ||= at + this.#skew < this.#starts.latest;
      this.#latestWithoutNode = Math.max(this.#latestWithoutNode, at);
      return;
    }
    const other = this.#starts.ofOthersThan(node);
    this.isReversed ||= at + this.#skew < Math.max(other, this.#latestWithoutNode);
    this.hasTie ||= at <= this.#ends.ofOthersThan(node) + this.#skew;
    this.#starts.add(node, at);
    // Whether the merge takes a whole number for a range depends on the other times of its clock.
    const mayBeRange = timeWidthOf(event) === undefined && isWholeNumber(at);
    this.#ends.add(node, at + (mayBeRange ? widthOf(1) : extentOf(event)));
  }
}

/** Finds a tie in a log with operations, if its nodes have separate clocks. It may also report a tie that is none. */
export class NodeChanges {
  hasTie = false;
  readonly #skew: number;
  #node: string | undefined;
  #latest = -Infinity;
  /** The latest time above the most recent change of the node. */
  #latestBeforeChange = -Infinity;

  constructor(skew: number) {
    this.#skew = skew;
  }

  add(event: TraceEvent): void {
    if (this.hasTie || !hasTimestamp(event)) return;
    if (event.node !== this.#node) {
      this.#node = event.node && detached(event.node);
      this.#latestBeforeChange = this.#latest;
    }
    this.hasTie = earliestOf(event) <= this.#latestBeforeChange + this.#skew;
    this.#latest = Math.max(this.#latest, latestOf(event));
  }
}

/** Compares each vector clock with those above it. */
export class NodeClocks {
  isReversed = false;
  hasSeveralNodes = false;
  #firstNode: string | undefined;
  readonly #highestCounts = new Map<string, number>();

  add({ node = "", clock = {} }: TraceEvent): void {
    this.hasSeveralNodes ||= node !== (this.#firstNode ??= node);
    this.isReversed ||= clockEntry(node, clock) <= (this.#highestCounts.get(node) ?? -1);
    raiseCounts(this.#highestCounts, clock);
  }
}

/** Finds a `received` or an `after` that refers to a later line. */
export class References {
  readonly #messages = new Ids();
  readonly #events = new Ids();

  static occurIn({ id, after, sent, received }: TraceEvent): boolean {
    return (id ?? after ?? sent ?? received) !== undefined;
  }

  get isReversed(): boolean {
    return this.#messages.isReversed || this.#events.isReversed;
  }

  add({ id, after, sent, received }: TraceEvent): void {
    if (received !== undefined) this.#messages.refer(received);
    if (sent !== undefined) for (const message of sent) this.#messages.define(message);
    if (after !== undefined) for (const earlier of after) this.#events.refer(earlier);
    if (id !== undefined) this.#events.define(id);
  }
}

/** Bounds the memory. A forgotten id counts as not yet defined, which at worst leaves the decision to the merge. */
const MAX_DEFINED_IDS = 100_000;

class Ids {
  isReversed = false;
  readonly #defined = new Set<string>();
  readonly #awaited = new Set<string>();

  refer(id: string): void {
    if (!this.#defined.has(id)) this.#awaited.add(id);
  }

  define(id: string): void {
    this.isReversed ||= this.#awaited.has(id);
    if (this.#defined.size === MAX_DEFINED_IDS) this.#defined.clear();
    this.#defined.add(id);
  }
}
