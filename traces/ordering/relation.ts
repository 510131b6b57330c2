import type { Problem } from "../problem.ts";
import type { Columns, Rows } from "./columns.ts";
import { concatenate } from "./runOrder.ts";

/** In place of a predecessor, an event that is in no log. */
export const MISSING = -1;
/** Like `MISSING`, if the event may be a silent step. */
export const MISSING_SILENT = -2;

/** Ends the list of an event's edges. */
export const NO_EDGE = 0;

/** Describes a predecessor of an event for a message. `position` counts the edges that the same rule gave the event. */
type Describe = (source: number, row: number, position: number) => string;

/**
 * The happens-before relation between the rows of different processes, to which one rule after another adds its edges.
 * Each row has a linked list of the edges from its predecessors, in the order in which they were added. Of several
 * predecessors in one process, only the last needs an edge.
 */
export class Relation<Process extends ProcessRows = ProcessRows> {
  readonly columns: Columns;
  readonly processes: readonly Process[];
  /** The index of each row's process. */
  readonly processIndexes: Int32Array;
  /** Problems that make any order impossible: TRC054, TRC055, TRC061, TRC063, TRC064. */
  readonly problems: Problem[] = [];
  readonly #firstEdges: Int32Array;
  readonly #lastEdges: Int32Array;
  /** An edge is the index of two numbers: its source, and the next edge of the same row. */
  #edges = new Int32Array(16);
  #end = 2;
  readonly #rules: { readonly firstEdge: number; readonly describe: Describe }[] = [];
  #rows: Rows | undefined;

  constructor(columns: Columns, processes: readonly Process[]) {
    const { length } = columns.events;
    this.columns = columns;
    this.processes = processes;
    this.processIndexes = new Int32Array(length);
    this.#firstEdges = new Int32Array(length);
    this.#lastEdges = new Int32Array(length);
    processes.forEach(({ rows }, index) => {
      for (const row of rows) this.processIndexes[row] = index;
    });
  }

  /** The rows of the first process, then those of the second, and so on. */
  get rows(): Rows {
    return (this.#rows ??= concatenate(this.processes.map(({ rows }) => rows)));
  }

  processOf(row: number): Process {
    return this.processes[this.processIndexes[row] as number] as Process;
  }

  locate(row: number): { readonly file: string; readonly line: number } {
    const { file = this.processOf(row).file, line } = this.columns.eventAt(row);
    return { file, line };
  }

  /** Sets how the edges that are added from now on are described. */
  startRule(describe: Describe = (source) => `line ${this.columns.eventAt(source).line}`): void {
    this.#rules.push({ firstEdge: this.#end, describe });
  }

  add(source: number, row: number): void {
    const edge = this.#end;
    if (edge === this.#edges.length) {
      const edges = new Int32Array(2 * edge);
      edges.set(this.#edges);
      this.#edges = edges;
    }
    this.#end += 2;
    this.#edges[edge] = source;
    const last = this.#lastEdges[row] as number;
    if (last === NO_EDGE) this.#firstEdges[row] = edge;
    else this.#edges[last + 1] = edge;
    this.#lastEdges[row] = edge;
  }

  firstEdge(row: number): number {
    return this.#firstEdges[row] as number;
  }

  nextEdge(edge: number): number {
    return this.#edges[edge + 1] as number;
  }

  sourceOf(edge: number): number {
    return this.#edges[edge] as number;
  }

  /** Describes the first predecessor of an event for which a condition holds. */
  describeFirst(row: number, isFound: (source: number) => boolean): string | undefined {
    let found = this.firstEdge(row);
    while (found !== NO_EDGE && !isFound(this.sourceOf(found))) found = this.nextEdge(found);
    if (found === NO_EDGE) return undefined;
    const { firstEdge = 0, describe } = this.#rules.findLast((rule) => rule.firstEdge <= found) ?? {};
    let position = 0;
    for (let edge = this.firstEdge(row); edge !== found; edge = this.nextEdge(edge))
      if (edge >= firstEdge) position += 1;
    return describe?.(this.sourceOf(found), row, position);
  }
}

interface ProcessRows {
  readonly file: string;
  readonly rows: Rows;
}
