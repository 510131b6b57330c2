import type { LocatedEvent, Trace } from "../format/trace.ts";
import type { TraceEvent } from "../format/traceTypes.ts";
import type { Problem } from "../problem.ts";
import type { Columns, Rows } from "./columns.ts";
import { countBelow, isOperation, Ranges, setStepRange, sortedBy } from "./times.ts";

// The step of a late event lies in a window that ends at its line. An event happens before another exactly if its
// line precedes the other's window. This is an interval order, so a greedy assignment in the order of the windows'
// starts needs the fewest processes: as many as there are windows that share a line.

export const isLate = ({ late = 0 }: TraceEvent): boolean => late !== 0;

export const hasLateEvents = (events: readonly LocatedEvent[]): boolean =>
  events.some(({ event }) => isLate(event));

/** Totally ordered events of a log. The step of each may precede the rows from its start up to its own. */
export interface Chain {
  readonly rows: Rows;
  readonly starts: Rows;
}

/** The size of the happens-before relation is the number of events times the number of chains. */
const MAX_CHAINS = 1000;

/**
 * Splits the events of a log into as few chains as possible, and gives their steps the times of their windows. No step
 * precedes the first `initialCount` events.
 */
export const splitIntoChains = (columns: Columns, rows: Rows, initialCount: number): readonly Chain[] => {
  const { starts, times } = windowsOf(columns, rows, initialCount);
  const chains: { readonly rows: number[]; readonly starts: number[] }[] = [];
  for (const position of sortedBy([...rows.keys()], starts)) {
    const row = rows[position] as number;
    const start = starts[position] as number;
    columns.steps.set(row, times.startAt(position), times.endAt(position));
    setStepRange(columns.eventAt(row).event, {
      earliest: times.startAt(position),
      latest: times.endAt(position),
    });
    let free = 0;
    while ((chains[free]?.rows.at(-1) ?? -1) >= start) free += 1;
    const chain = (chains[free] ??= { rows: [], starts: [] });
    chain.rows.push(row);
    chain.starts.push(start);
    // `checkChainCount` rejects the log.
    if (chains.length > MAX_CHAINS) break;
  }
  return chains;
};

/** Returns, for each position in `rows`, the row at which its window starts, and the times of that window. */
export const windowsOf = (columns: Columns, rows: Rows, initialCount: number) => {
  const positions = [...rows.keys()];
  const logged = new Ranges(rows.length);
  rows.forEach((row, position) => logged.set(position, columns.steps.startAt(row), columns.steps.endAt(row)));
  logged.makeMonotonic(positions);
  const [starts, times] = [new Float64Array(rows.length), logged.copy()];
  // Events of equal rank have no order, so a window includes all of them or none.
  const tieStarts: number[] = [];
  let previousRank: number | undefined;
  rows.forEach((row, position) => {
    const { event, rank } = columns.eventAt(row);
    const tieStart = rank !== undefined && rank === previousRank ? (tieStarts.at(-1) ?? 0) : position;
    tieStarts.push(tieStart);
    previousRank = rank;
    const { late = 0 } = event;
    const isCount = typeof late === "number";
    const first = isCount
      ? tieStart - late
      : countBelow(positions, logged.latest, logged.startAt(position) - late.ms);
    const start = Math.min(position, Math.max(initialCount, tieStarts[first] ?? 0));
    starts[position] = rows[start] as number;
    times.earliest[position] = isCount
      ? (logged.earliest[late === 0 ? start : start - 1] ?? -Infinity)
      : logged.startAt(position) - late.ms;
  });
  return { starts, times };
};

/** Reports the first event of a log whose `late` has no meaning. */
export const checkLateEvents = ({ file, events }: Trace): readonly Problem[] => {
  for (const located of events) {
    const { event } = located;
    if (isLate(event) && isOperation(event))
      return [
        lateProblem(
          file,
          located,
          "an operation is ordered by its times",
          "Remove late, or make began earlier.",
        ),
      ];
    if (typeof event.late === "object" && event.at === undefined)
      return [
        lateProblem(
          file,
          located,
          "the event has no timestamp",
          "Add at, or give late as a number of events.",
        ),
      ];
  }
  return [];
};

export const checkChainCount = (
  columns: Columns,
  file: string,
  chains: readonly Chain[],
): readonly Problem[] => {
  const excess = chains[MAX_CHAINS]?.rows[0];
  const reason = `more than ${MAX_CHAINS} events would be concurrent`;
  return excess === undefined
    ? []
    : [lateProblem(file, columns.eventAt(excess), reason, "Use a smaller bound.")];
};

const lateProblem = (
  log: string,
  { file = log, line }: LocatedEvent,
  reason: string,
  repair: string,
): Problem => ({
  code: "CFG084",
  file,
  line,
  message: `late cannot be applied here: ${reason}`,
  repair,
});
