import type { TraceEvent } from "../format/traceTypes.ts";
import { groupBy } from "../groupBy.ts";
import {
  HAS_CLOCK,
  HAS_RANK,
  HAS_TIME,
  INDETERMINATE,
  LATE,
  NO_NODE,
  OPERATION,
  type Columns,
  type Rows,
} from "./columns.ts";
import { windowsOf } from "./lateEvents.ts";
import { findOverlap } from "./lineOrderChecks.ts";
import type { Relation } from "./relation.ts";
import { hasTimestamp } from "./times.ts";

// A log may be split into several processes, but two of its lines keep their order unless both have the fields that
// order them otherwise. The rule is about pairs of lines, so a line without those fields changes nothing between the
// others.

// What orders an event, as a set of bits.
const BY_TIME = 1;
const BY_CLOCK = 2;
const AS_OPERATION = 4;
/** The event has no time, and keeps its position among the operations. */
const BY_POSITION = 8;

/**
 * Returns whether two events of different processes happened in the order of their lines. Two steps did, unless both
 * have a time or both have a vector clock. For example, with `skew`:
 *
 *     1  { node: "a", at: 20 }   BY_TIME
 *     2  { node: "b", at: 10 }   BY_TIME    may precede line 1, because their times decide
 *     3  { node: "c", clock }    BY_CLOCK   follows lines 1 and 2, because a clock cannot be compared with a time
 *     4  { node: "d" }           0          follows all three
 *
 * An operation may be logged long after it took effect, so its line orders it only against a `BY_POSITION` event:
 *
 *     1  { began: 1, ended: 9 }  AS_OPERATION
 *     2  { began: 2, ended: 3 }  AS_OPERATION   may precede line 1
 *     3  { before: { n: 2 } }    BY_POSITION    follows both
 */
const keepsLineOrder = (left: number, right: number): boolean =>
  ((left | right) & AS_OPERATION) === 0
    ? (left & right & (BY_TIME | BY_CLOCK)) === 0
    : ((left | right) & BY_POSITION) !== 0;

const orderingOfStep = (columns: Columns, row: number, isTimed: boolean): number =>
  columns.nodes[row] === NO_NODE
    ? 0
    : (isTimed && columns.has(row, HAS_TIME) ? BY_TIME : 0) | (columns.has(row, HAS_CLOCK) ? BY_CLOCK : 0);

const hasSeveralNodes = ({ nodes }: Columns, steps: Rows, isCounted: (row: number) => boolean): boolean => {
  const first = steps.find(isCounted);
  return first !== undefined && steps.some((row) => nodes[row] !== nodes[first] && isCounted(row));
};

/** Returns whether vector clocks or, if `isTimed` is set, timestamps order two steps in place of their lines. */
export const hasSeparateNodes = (columns: Columns, steps: Rows, isTimed: boolean): boolean =>
  [BY_TIME, BY_CLOCK].some((bit) =>
    hasSeveralNodes(columns, steps, (row) => (orderingOfStep(columns, row, isTimed) & bit) !== 0),
  );

/**
 * Returns whether a node's times must be compared with those of lines without a node, which another node may have
 * written. `late` and `order` say how far the lines of such a log are out of order, so they are trusted.
 */
export const hasTimesWithoutNode = (columns: Columns, steps: Rows): boolean =>
  hasSeveralNodes(columns, steps, (row) => columns.has(row, HAS_TIME)) &&
  !columns.some(steps, LATE | HAS_RANK);

/** The lines of a log, by their positions in it. */
export interface LinePlaces {
  readonly firstRow: number;
  readonly orderings: readonly number[];
  /** If set, the step of each line may precede the rows from this one up to its own. */
  readonly starts: Float64Array | undefined;
}

/** Returns the places of a log's events, or undefined if the lines order no events of different processes. */
export const placesOf = (
  columns: Columns,
  rows: Rows,
  { isTimed, isSplitByNode }: { readonly isTimed: boolean; readonly isSplitByNode: boolean },
): LinePlaces | undefined => {
  const firstFixed = firstPositionAmongOperations(columns, rows);
  if (!isSplitByNode && firstFixed === rows.length) return undefined;
  const orderings = rows.map((row, position) => {
    if (columns.has(row, OPERATION)) return AS_OPERATION;
    const isFixed = position >= firstFixed && !columns.has(row, HAS_TIME);
    return orderingOfStep(columns, row, isTimed) | (isFixed ? BY_POSITION : 0);
  });
  const distinct = [...new Set(orderings)];
  if (!distinct.some((left) => distinct.some((right) => keepsLineOrder(left, right)))) return undefined;
  const starts = columns.some(rows, LATE | HAS_RANK) ? windowsOf(columns, rows, 0).starts : undefined;
  return { firstRow: rows[0] ?? 0, orderings, starts };
};

/**
 * Returns the position from which events without a time keep their place among the operations. If operations overlap,
 * their lines may be in any order, and only the assertions at the end are known to follow them.
 */
const firstPositionAmongOperations = (columns: Columns, rows: Rows): number => {
  if (!columns.some(rows, OPERATION) || rows.every((row) => columns.has(row, HAS_TIME))) return rows.length;
  const isAssertion = (event: TraceEvent): boolean =>
    !hasTimestamp(event) &&
    event.before !== undefined &&
    (event.action ?? event.state ?? event.where) === undefined;
  const events = rows.map((row) => columns.eventAt(row));
  return findOverlap(events) === undefined ? 0 : events.findLastIndex(({ event }) => !isAssertion(event)) + 1;
};

/**
 * Orders the events of a log that keep the order of their lines, except pairs that follow from the order of each
 * process. Processes with the same part are ordered among themselves in another way.
 */
export const orderByPlaces = (
  relation: Relation,
  processes: readonly { readonly rows: Rows; readonly part: number }[],
  { firstRow, orderings, starts }: LinePlaces,
): void => {
  const groups = processes.flatMap(({ rows, part }) =>
    Array.from(
      groupBy(rows, (row) => orderings[row - firstRow] as number),
      ([ordering, members]) => ({ part, ordering, members }),
    ),
  );
  for (const above of groups.filter(({ members }) => !relation.columns.has(members[0], INDETERMINATE)))
    for (const below of groups) {
      if (above.part === below.part || !keepsLineOrder(above.ordering, below.ordering)) continue;
      let count = 0;
      for (const row of below.members) {
        const countBefore = count;
        const start = starts?.[row - firstRow] ?? row;
        while ((above.members[count] ?? Infinity) < start) count += 1;
        if (count > countBefore) relation.add(above.members[count - 1] as number, row);
      }
    }
};
