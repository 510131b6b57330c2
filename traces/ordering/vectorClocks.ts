import { traceProblem, type ProblemList } from "../format/codes.ts";
import { excerpt } from "../format/jsonValue.ts";
import type { TraceEvent } from "../format/traceTypes.ts";
import type { LocatedEvent } from "../format/trace.ts";
import { groupBy } from "../groupBy.ts";
import { HAS_CLOCK, type Rows } from "./columns.ts";
import { MISSING, type Relation } from "./relation.ts";
import { countBelow, sortedBy } from "./times.ts";

/**
 * A vector clock: for each node, the number of its events that happen before this event, or are this event.
 */
type VectorClock = NonNullable<TraceEvent["clock"]>;

/**
 * Creates a check, called for each event of a file, that vector clocks increase and that no event comes after
 * one whose clock includes it.
 */
export const createClockCheck = (problems: ProblemList) => {
  const lastClocks = new Map<string, VectorClock>();
  const maxCounts = new Map<string, number>();
  return ({ line, event: { node, clock } }: LocatedEvent): void => {
    if (clock === undefined) return;
    if (node === undefined) {
      problems.add("TRC055", "clock: expected a node on an event with a vector clock, found none", line);
      return;
    }
    const nextCount = (maxCounts.get(node) ?? 0) + 1;
    const violation =
      clockEntry(node, clock) < nextCount
        ? formatViolation(node, nextCount, clock)
        : findViolation(lastClocks.get(node), clock);
    if (violation !== undefined) problems.add("TRC055", violation, line);
    lastClocks.set(node, clock);
    raiseCounts(maxCounts, clock);
  };
};

/** Raises the highest count of each node to that of a clock. */
export const raiseCounts = (maxCounts: Map<string, number>, clock: VectorClock): void => {
  for (const node in clock) {
    const count = clock[node] as number;
    if (count > (maxCounts.get(node) ?? -1)) maxCounts.set(node, count);
  }
};

/** Describes the first count of an earlier clock that a later clock does not reach. */
const findViolation = (earlier: VectorClock | undefined, later: VectorClock): string | undefined => {
  for (const node in earlier) {
    const count = earlier[node] as number;
    if (clockEntry(node, later) < count) return formatViolation(node, count, later);
  }
  return undefined;
};

/** The vector clocks of a run. An entry is the index of a node's number and its count. */
class ClockColumns {
  /** The nodes that have events are numbered first, from 0 to `byNode.length - 1`. */
  readonly names: string[];
  /** The entries of a row begin at its start, and end at that of the next row. */
  readonly starts: Int32Array;
  readonly nodes: number[] = [];
  readonly counts: number[] = [];
  /** The node of each row, and the count that its clock has for that node. */
  readonly ownNodes: Int32Array;
  readonly ownCounts: Float64Array;
  /** The rows of each node that have a clock, by their counts. */
  readonly byNode: readonly Rows[];

  constructor({ columns: { events } }: Relation, clocked: Rows) {
    const numbers = new Map<string, number>();
    const numberOf = (name: string): number => numbers.get(name) ?? numbers.set(name, numbers.size).size - 1;
    this.ownNodes = Int32Array.from(events, ({ event }) => numberOf(event.node ?? ""));
    const loggedNodes = [...numbers.values()];
    this.starts = new Int32Array(events.length + 1);
    this.ownCounts = new Float64Array(events.length);
    events.forEach(({ event: { node = "", clock } }, row) => {
      for (const name in clock) {
        this.nodes.push(numberOf(name));
        this.counts.push(clock[name] as number);
        if (name === node) this.ownCounts[row] = clock[name] as number;
      }
      this.starts[row + 1] = this.nodes.length;
    });
    this.names = [...numbers.keys()];
    const groups = groupBy(clocked, (row) => this.ownNodes[row]);
    this.byNode = loggedNodes.map((node) => sortedBy(groups.get(node) ?? [], this.ownCounts));
  }

  /** Returns the last event of a node whose count is at most `count`. Counts are integers. */
  lastUpTo(node: number, count: number): number | undefined {
    const rows = this.byNode[node];
    const length = rows === undefined ? 0 : countBelow(rows, this.ownCounts, count + 1);
    return length === 0 ? undefined : rows?.[length - 1];
  }

  /** Returns whether the clock of a row is at most another, which has its counts by the numbers of the nodes. */
  isIncluded(row: number, clock: Float64Array): boolean {
    for (let entry = this.starts[row] as number; entry < (this.starts[row + 1] as number); entry += 1)
      if ((clock[this.nodes[entry] as number] as number) < (this.counts[entry] as number)) return false;
    return true;
  }
}

/** Orders each event after all logged events that its vector clock includes. Problems: TRC055, TRC064. */
export const orderByVectorClocks = (relation: Relation, allowsMissing: boolean): void => {
  const clocked = relation.columns.rowsWith(relation.rows, HAS_CLOCK);
  const clocks = new ClockColumns(relation, clocked);
  const { names, starts, nodes, counts, ownNodes, ownCounts, byNode } = clocks;
  checkUniqueCounts(relation, clocks, clocked);
  checkIncludedClocks(relation, clocks, clocked, allowsMissing);
  const forEachIncluded = (row: number, visit: (source: number, row: number, node: number) => void): void => {
    for (let entry = starts[row] as number; entry < (starts[row + 1] as number); entry += 1) {
      const node = nodes[entry] as number;
      const count = counts[entry] as number;
      const isMissing = allowsMissing && count > 0 && node >= byNode.length;
      const source = isMissing ? MISSING : clocks.lastUpTo(node, node === ownNodes[row] ? count - 1 : count);
      if (source !== undefined) visit(source, row, node);
    }
  };
  relation.startRule((source, row, position) => {
    const included: number[] = [];
    forEachIncluded(row, (_source, _row, node) => included.push(node));
    const event = source === MISSING ? "any event" : `event ${ownCounts[source]}`;
    return `${event} of ${excerpt(names[included[position] ?? 0])} (included in its vector clock)`;
  });
  const addEdge = (source: number, row: number): void => relation.add(source, row);
  for (const row of clocked) forEachIncluded(row, addEdge);
};

const checkUniqueCounts = (relation: Relation, clocks: ClockColumns, clocked: Rows): void => {
  const { names, ownNodes, ownCounts, byNode } = clocks;
  const isRepeated = (row: number, position: number, rows: Rows): boolean =>
    position > 0 && ownCounts[row] === ownCounts[rows[position - 1] as number];
  const repeated = new Set(byNode.flatMap((rows) => rows.filter(isRepeated)));
  for (const row of clocked.filter((candidate) => repeated.has(candidate))) {
    const event = `event ${ownCounts[row]} of ${excerpt(names[ownNodes[row] as number])}`;
    const text = `clock: expected a unique count for each event of a node, found ${event} twice`;
    relation.problems.push(traceProblem("TRC055", relation.locate(row), text));
  }
};

/**
 * Checks vector clocks across files. An event's clock must dominate the clocks of the events that it
 * includes, and the clock of the sender of its message.
 */
const checkIncludedClocks = (
  relation: Relation,
  clocks: ClockColumns,
  clocked: Rows,
  allowsMissing: boolean,
): void => {
  const { columns, problems } = relation;
  const { names, starts, nodes, counts, ownCounts, byNode } = clocks;
  const senders = new Map<string | undefined, number>();
  for (const row of clocked) {
    const { sent } = columns.eventAt(row).event;
    if (sent !== undefined) for (const id of sent) senders.set(id, row);
  }
  const missingNodes = new Set<number>();
  const current = new Float64Array(names.length);
  clocked.forEach((row) => {
    const { received, clock } = columns.eventAt(row).event;
    const first = starts[row] as number;
    const end = starts[row + 1] as number;
    for (let entry = first; entry < end; entry += 1)
      current[nodes[entry] as number] = counts[entry] as number;
    let higher: number | undefined;
    for (let entry = first; entry < end && higher === undefined; entry += 1) {
      const source = clocks.lastUpTo(nodes[entry] as number, counts[entry] as number);
      if (source !== undefined && ownCounts[source] === counts[entry] && !clocks.isIncluded(source, current))
        higher = source;
    }
    const sender = senders.get(received);
    if (sender !== undefined && !clocks.isIncluded(sender, current)) higher ??= sender;
    if (higher !== undefined) {
      const violation = findViolation(columns.eventAt(higher).event.clock, clock ?? {});
      const text = `${violation}: an event that happens before it has a higher count`;
      problems.push(traceProblem("TRC055", relation.locate(row), text));
    }
    for (let entry = first; entry < end; entry += 1) {
      const node = nodes[entry] as number;
      current[node] = 0;
      if (allowsMissing || counts[entry] === 0 || node < byNode.length || missingNodes.has(node)) continue;
      missingNodes.add(node);
      const text = `clock: expected events of ${excerpt(names[node])} in some file, found none`;
      problems.push(traceProblem("TRC064", relation.locate(row), text));
    }
  });
};

const formatViolation = (node: string, count: number, clock: VectorClock): string =>
  `clock: expected at least ${count} for ${excerpt(node)}, found ${clockEntry(node, clock)}`;

export const clockEntry = (node: string, clock: VectorClock): number =>
  Object.hasOwn(clock, node) ? (clock[node] ?? 0) : 0;
