import type { Draft } from "../histories/operations.ts";
import { earliestOf, hasTimestamp, isIndeterminate, isOperation, latestOf, Ranges } from "./times.ts";

// The merge reads each event of a run once, into columns. Its passes then refer to an event by its row. The rows of
// each log are consecutive, and in the order of its lines.

export type Rows = readonly number[];

// The bits of `flags`.
export const OPERATION = 1;
export const INDETERMINATE = 2;
export const HAS_TIME = 4;
export const HAS_INFERRED_TIME = 8;
export const HAS_RANK = 16;
export const HAS_CLOCK = 32;
export const HAS_MESSAGE = 64;
export const HAS_AFTER = 128;
export const LATE = 256;

export const NO_NODE = 0;

export class Columns {
  readonly events: readonly Draft[];
  readonly flags: Uint16Array;
  /** The nodes, numbered from 1. */
  readonly nodes: Int32Array;
  /** The invocation time of each operation. */
  readonly invocations: Float64Array;
  /** The time by which an event is merged: that of a step, or the end of an operation. Without one, it is -Infinity. */
  readonly times: Float64Array;
  /** The times between which each step happened. */
  readonly steps: Ranges;
  /** The flags that any event has. */
  readonly #usedFlags: number;

  constructor(events: readonly Draft[]) {
    const { length } = events;
    this.events = events;
    this.flags = new Uint16Array(length);
    this.nodes = new Int32Array(length);
    this.invocations = new Float64Array(length);
    this.times = new Float64Array(length);
    this.steps = new Ranges(length);
    const nodeNumbers = new Map<string, number>();
    let usedFlags = 0;
    for (let row = 0; row < length; row += 1) usedFlags |= this.#read(row, nodeNumbers);
    this.#usedFlags = usedFlags;
  }

  #read(row: number, nodeNumbers: Map<string, number>): number {
    const { event, rank, hasInferredTime } = this.eventAt(row);
    const { node } = event;
    if (node !== undefined) {
      if (!nodeNumbers.has(node)) nodeNumbers.set(node, nodeNumbers.size + 1);
      this.nodes[row] = nodeNumbers.get(node) ?? NO_NODE;
    }
    const flags =
      (isOperation(event) ? OPERATION : 0) |
      (isIndeterminate(event) ? INDETERMINATE : 0) |
      (hasTimestamp(event) ? HAS_TIME : 0) |
      (hasInferredTime ? HAS_INFERRED_TIME : 0) |
      (rank === undefined ? 0 : HAS_RANK) |
      (event.clock === undefined ? 0 : HAS_CLOCK) |
      ((event.sent ?? event.received) === undefined ? 0 : HAS_MESSAGE) |
      (event.after === undefined ? 0 : HAS_AFTER) |
      ((event.late ?? 0) === 0 ? 0 : LATE);
    this.invocations[row] = earliestOf(event);
    this.times[row] = flags & OPERATION ? latestOf(event) : hasInferredTime ? -Infinity : earliestOf(event);
    this.steps.setToStep(row, event);
    return (this.flags[row] = flags);
  }

  eventAt(row: number): Draft {
    return this.events[row] as Draft;
  }

  has(row: number, flag: number): boolean {
    return ((this.flags[row] as number) & flag) !== 0;
  }

  isUsed(flag: number): boolean {
    return (this.#usedFlags & flag) !== 0;
  }

  some(rows: Rows, flag: number): boolean {
    return this.isUsed(flag) && rows.some((row) => this.has(row, flag));
  }

  rowsWith(rows: Rows, flag: number): Rows {
    return this.isUsed(flag) ? rows.filter((row) => this.has(row, flag)) : [];
  }

  rowsWithout(rows: Rows, flag: number): Rows {
    return this.isUsed(flag) ? rows.filter((row) => !this.has(row, flag)) : rows;
  }

  /** Groups rows by their nodes, in the order of the first row of each. */
  byNode(rows: Rows): Map<number, number[]> {
    return Map.groupBy(rows, (row) => this.nodes[row] as number);
  }
}
