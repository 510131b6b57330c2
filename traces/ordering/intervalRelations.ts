import { groupBy } from "../groupBy.ts";
import {
  HAS_INFERRED_TIME,
  HAS_RANK,
  HAS_TIME,
  NO_NODE,
  OPERATION,
  type Columns,
  type Rows,
} from "./columns.ts";
import { lateLogsOf, OPERATIONS, type Process } from "./processes.ts";
import type { Relation } from "./relation.ts";
import { countBelow, Ranges } from "./times.ts";

// The parts of the happens-before relation in which each event has an interval of times, ranks or lines.

/** Orders the events of different logs of one node by their times. Lines without a node may have another clock. */
export const orderByNodeClock = (relation: Relation<Process>): void => {
  const { columns, processes } = relation;
  if (processes.every(({ file }) => file === processes[0]?.file) || !columns.isUsed(HAS_TIME)) return;
  let ranges: Ranges | undefined;
  for (const [node, ofNode] of columns.byNode(relation.rows)) {
    const { file: firstFile } = relation.processOf(ofNode[0] ?? 0);
    if (node === NO_NODE || ofNode.every((row) => relation.processOf(row).file === firstFile)) continue;
    // An inferred time only places a step within its own log.
    const timed = columns.rowsWithout(columns.rowsWith(ofNode, HAS_TIME), HAS_INFERRED_TIME);
    // A process may have several nodes, so the events of this one are ordered as if they were the whole run.
    const parts = Array.from(
      groupBy(timed, (row) => relation.processOf(row)),
      ([{ file }, rows]) => {
        const hasNodeSeq = rows.some(
          (row) => !columns.has(row, OPERATION) && columns.eventAt(row).event.nodeSeq !== undefined,
        );
        return { rows, file, hasNodeSeq, kind: `${hasNodeSeq} ${file}` };
      },
    );
    ranges ??= columns.steps.copy();
    for (const { rows } of parts) ranges.makeMonotonic(rows);
    orderByIntervals(
      relation,
      parts,
      ranges,
      (left, right) => left.file !== right.file && !(left.hasNodeSeq && right.hasNodeSeq),
    );
  }
};

/** Orders events that share the clock of a file: an event that starts after another has ended happens after it. */
export const orderByFileClock = (relation: Relation<Process>, hasSkew: boolean): void => {
  const { columns, processes } = relation;
  if (processes.length < 2) return;
  const ranges = columns.steps.copy();
  const sequences = processes.map((process) => {
    const source = sourceFileOf(columns, process);
    ranges.makeMonotonic(process.rows);
    return { process, rows: process.rows, source, kind: kindOf(process, source) };
  });
  orderByIntervals(
    relation,
    sequences,
    ranges,
    ({ process: left, source }, { process: right, source: other }) => {
      if (left === right || haveSeparateClocks(left, right)) return false;
      // All incarnations of a program, and all parts of a rotated log, share a clock.
      if (left.file === right.file) return !areStepsOfTwoParts(left, right);
      return source !== undefined && source === other && !(hasSkew && areSteps(left, right));
    },
  );
};

const kindOf = ({ file, part, clocks }: Process, source?: string): string =>
  JSON.stringify([file, part, clocks && [...clocks], source]);

const haveSeparateClocks = ({ clocks: left }: Process, { clocks: right }: Process): boolean =>
  left !== undefined && right !== undefined && left.size > 0 && right.size > 0 && left.isDisjointFrom(right);

const areSteps = (left: Process, right: Process): boolean =>
  left.part !== OPERATIONS && right.part !== OPERATIONS;

const areStepsOfTwoParts = (left: Process, right: Process): boolean =>
  left.part !== right.part && areSteps(left, right);

/**
 * Returns the log file that all events of a process come from, if there is one. `fromRun` groups events by
 * node, but events from one file share a clock, except for the steps of different nodes if `skew` is set.
 */
const sourceFileOf = (columns: Columns, { file, rows }: Process): string | undefined => {
  const fileAt = (row: number): string => columns.eventAt(row).file ?? file;
  const first = rows[0] === undefined ? undefined : fileAt(rows[0]);
  return rows.every((row) => fileAt(row) === first) ? first : undefined;
};

/** Orders the events of one log by rank. */
export const orderByRank = (relation: Relation<Process>): void => {
  const { columns, processes } = relation;
  const ranked = processes
    .filter(({ lateLog, rows }) => lateLog === undefined && columns.some(rows, HAS_RANK))
    .map((process) => ({ process, rows: process.rows, kind: kindOf(process) }));
  if (ranked.length < 2) return;
  const ranks = new Ranges(columns.events.length);
  columns.events.forEach(({ rank }, row) => ranks.set(row, rank ?? -Infinity, rank ?? Infinity));
  orderByIntervals(
    relation,
    ranked,
    ranks,
    ({ process: left }, { process: right }) =>
      left !== right &&
      left.file === right.file &&
      !areStepsOfTwoParts(left, right) &&
      (areSteps(left, right) || !haveSeparateClocks(left, right)),
  );
};

/** Orders the events of each log that has late events: an event follows the lines above its window. */
export const orderByWindows = (relation: Relation<Process>): void => {
  let windows: Ranges | undefined;
  for (const { chains } of lateLogsOf(relation.processes)) {
    windows ??= new Ranges(relation.columns.events.length);
    for (const { rows, starts } of chains)
      rows.forEach((row, position) => windows?.set(row, starts[position] as number, row));
    const sequences = chains.map(({ rows }) => ({ rows, kind: "" }));
    orderByIntervals(relation, sequences, windows, () => true);
  }
};

/** Totally ordered events. Sequences of one kind are comparable with the same others. */
interface Sequence {
  readonly rows: Rows;
  readonly kind: string;
}

/**
 * For each event, finds the last event of each comparable sequence that ended before it started. A history may
 * have hundreds of clients, so a predecessor is omitted if it happens before another predecessor.
 */
const orderByIntervals = <T extends Sequence>(
  relation: Relation,
  sequences: readonly T[],
  ranges: Ranges,
  isComparable: (left: T, right: T) => boolean,
): void => {
  // Each indeterminate operation is a sequence of its own, so there may be too many to compare all pairs.
  const samples = [...groupBy(sequences, ({ kind }) => kind).values()].flatMap((ofKind) =>
    ofKind.slice(0, 2),
  );
  const hasSharedClock = samples.every((left) =>
    samples.every((right) => left === right || isComparable(left, right)),
  );
  const completed = sequences.filter(
    ({ rows: [first] }) => first !== undefined && ranges.endAt(first) < Infinity,
  );
  const peers = new Peers(ranges, completed.length);
  for (const current of sequences) {
    const [first] = current.rows;
    const comparable = completed.filter((other) => isComparable(current, other));
    if (first === undefined || comparable.length === 0) continue;
    peers.start(comparable, ranges.startAt(first));
    current.rows.forEach((row) => peers.orderBefore(row, relation, hasSharedClock));
  }
};

/** The other sequences, with the last event of each that has ended before the current event. */
class Peers {
  #sequences: readonly Sequence[] = [];
  readonly #ranges: Ranges;
  /** For each sequence: the number of events that have ended, the last of them, and the end of the next. */
  readonly #counts: Int32Array;
  readonly #lastRows: Int32Array;
  readonly #nextEnds: Float64Array;

  constructor(ranges: Ranges, capacity: number) {
    this.#ranges = ranges;
    this.#counts = new Int32Array(capacity);
    this.#lastRows = new Int32Array(capacity);
    this.#nextEnds = new Float64Array(capacity);
  }

  start(sequences: readonly Sequence[], time: number): void {
    this.#sequences = sequences;
    sequences.forEach(({ rows }, peer) => this.#move(peer, countBelow(rows, this.#ranges.latest, time)));
  }

  #move(peer: number, count: number): void {
    const { rows } = this.#sequences[peer] as Sequence;
    this.#counts[peer] = count;
    this.#lastRows[peer] = count === 0 ? -1 : (rows[count - 1] as number);
    this.#nextEnds[peer] = count === rows.length ? Infinity : this.#ranges.endAt(rows[count] as number);
  }

  orderBefore(row: number, relation: Relation, omitsImplied: boolean): void {
    const { earliest, latest } = this.#ranges;
    const { length } = this.#sequences;
    const time = earliest[row] as number;
    let latestStart = -Infinity;
    for (let peer = 0; peer < length; peer += 1) {
      while ((this.#nextEnds[peer] as number) < time) this.#move(peer, (this.#counts[peer] as number) + 1);
      const last = this.#lastRows[peer] as number;
      if (omitsImplied && last >= 0)
        latestStart = Math.max(latestStart, Math.min(earliest[last] as number, latest[last] as number));
    }
    for (let peer = 0; peer < length; peer += 1) {
      const last = this.#lastRows[peer] as number;
      if (last >= 0 && (latest[last] as number) >= latestStart) relation.add(last, row);
    }
  }
}
