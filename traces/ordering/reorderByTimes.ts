// Builds the happens-before relation of a run again from a range of times for each event. What the events declare, such
// as messages and vector clocks, stays. What only follows from the lines, or from rounded times, gives way.

import type { LocatedEvent, RunOrder, Trace } from "../format/trace.ts";
import type { TraceEvent } from "../format/traceTypes.ts";
import { isFromRecorder } from "../histories/operations.ts";
import { isOrderedByLine, TimeWatch } from "./printedTimes.ts";
import { isInitialEvent } from "./processes.ts";
import { NO_PREDECESSORS, orderOf, PredecessorLists, processIndexes, sortTopologically } from "./runOrder.ts";
import { hasTimestamp, isOperation, Ranges, type TimeRange } from "./times.ts";
import { orderByTimes } from "./timestampOrder.ts";
import { clockEntry } from "./vectorClocks.ts";

export interface TimedRun {
  readonly run: Trace;
  /** The log and the range of each event. */
  readonly logs: readonly string[];
  readonly ranges: Ranges;
  readonly skew: number | undefined;
}

type Chain = readonly number[];

const ANY_TIME: TimeRange = { earliest: -Infinity, latest: Infinity };

/** Each chain is a process of the search. */
const MAX_CHAINS = 1000;

const eventAt = ({ events }: Trace, index: number): LocatedEvent => events[index] as LocatedEvent;

const hasOnlyItsLine = (run: Trace, index: number): boolean => {
  const { event, isSorted, printed } = eventAt(run, index);
  // A recorder writes its steps as they happen.
  return isSorted !== true && isOrderedByLine(event) && (printed !== undefined || !isFromRecorder(run));
};

const findFallIn = ({ run, ranges, skew }: TimedRun, process: Chain): number | undefined => {
  const watch = new TimeWatch(skew);
  return process.find((index) => {
    const { event, fallsAbove } = eventAt(run, index);
    return (
      hasOnlyItsLine(run, index) &&
      watch.add(ranges.startAt(index), ranges.endAt(index), event.node, fallsAbove)
    );
  });
};

const isDeclared = (first: TraceEvent, { received, after, clock, node, nodeSeq }: TraceEvent): boolean =>
  isInitialEvent(first) ||
  (received !== undefined && first.sent?.includes(received) === true) ||
  (first.id !== undefined && after?.includes(first.id) === true) ||
  (first.clock !== undefined &&
    clock !== undefined &&
    clockEntry(first.node ?? "", first.clock) <= clockEntry(first.node ?? "", clock)) ||
  (first.nodeSeq !== undefined && nodeSeq !== undefined && first.node === node);

const isTimedStep = (event: TraceEvent): boolean =>
  event.node !== undefined && event.at !== undefined && !isOperation(event);

const areOfTwoClocks = (run: Trace, from: number, to: number): boolean => {
  const first = eventAt(run, from).event;
  const second = eventAt(run, to).event;
  return first.node !== second.node && isTimedStep(first) && isTimedStep(second);
};

/** Returns what orders two events of different processes. */
const reasonOf = ({ run, logs, skew }: TimedRun, from: number, to: number): "other" | "lines" | "skew" => {
  const first = eventAt(run, from).event;
  const second = eventAt(run, to).event;
  if (isDeclared(first, second)) return "other";
  const isSameNode = first.node !== undefined && first.node === second.node;
  if (logs[from] !== logs[to]) return skew === undefined || isSameNode ? "other" : "skew";
  if (skew !== undefined && areOfTwoClocks(run, from, to)) return "skew";
  return hasOnlyItsLine(run, from) && hasOnlyItsLine(run, to) ? "lines" : "other";
};

// A comparison with an event that has no range is false.

const isReversed = ({ ranges }: TimedRun, from: number, to: number): boolean =>
  ranges.endAt(to) < ranges.startAt(from);

const isProven = ({ run, ranges, skew = 0 }: TimedRun, from: number, to: number): boolean => {
  const tolerance = eventAt(run, from).event.node === eventAt(run, to).event.node ? 0 : skew;
  return ranges.endAt(from) + tolerance < ranges.startAt(to);
};

/** Returns events that the order of the lines puts after one with a later time: at least one of each such log. */
export const findFalls = (timed: TimedRun): readonly number[] => {
  const { processes, predecessors } = orderOf(timed.run);
  const falls = processes.flatMap((process) => findFallIn(timed, process) ?? []);
  predecessors.forEach((direct, to) => {
    for (const from of direct)
      if (isReversed(timed, from, to) && reasonOf(timed, from, to) === "lines") return void falls.push(to);
  });
  return falls;
};

/** Returns the ranges of the events that have times of their own. Others lie between their neighbours. */
const comparedRanges = ({ run, ranges }: TimedRun, chains: readonly Chain[]): Ranges => {
  const compared = ranges.copy();
  run.events.forEach(({ event }, index) => {
    if (!hasTimestamp(event)) compared.set(index, NaN, NaN);
  });
  for (const chain of chains) compared.makeMonotonic(chain);
  return compared;
};

/** Returns an event that `skew` puts after another, although their ranges are not that far apart. */
export const findUnprovenOrder = (timed: TimedRun): number | undefined => {
  const { run, skew } = timed;
  if (skew === undefined || run.order === undefined) return undefined;
  const ranges = comparedRanges(timed, run.order.processes);
  const index = run.order.predecessors.findIndex((direct, to) => {
    for (const from of direct)
      if (ranges.endAt(from) + skew >= ranges.startAt(to) && reasonOf(timed, from, to) === "skew")
        return true;
    return false;
  });
  return index < 0 ? undefined : index;
};

/** Returns the predecessors that times give to the events of some chains. It makes the ranges monotonic. */
const orderChains = (
  chains: readonly Chain[],
  ranges: Ranges,
  tolerance: number,
): ReadonlyMap<number, Chain> => {
  const predecessors = new Map<number, Chain>();
  orderByTimes(chains, ranges, tolerance, (index, earlier) => predecessors.set(index, earlier));
  return predecessors;
};

interface GrowingChain {
  readonly indexes: number[];
  /** The latest start and the latest end of its events. */
  range: TimeRange;
}

const NO_TIME: TimeRange = { earliest: -Infinity, latest: -Infinity };

const laterOf = (left: TimeRange, right: TimeRange): TimeRange => ({
  earliest: Math.max(left.earliest, right.earliest),
  latest: Math.max(left.latest, right.latest),
});

/**
 * Splits a process into chains, and orders these by their times. Lines keep their order only up to the next line whose
 * time goes back, or the next file, because a line below may precede one above that has the same time. `placed` receives
 * the ranges that order the chains.
 */
const splitAtFalls = (timed: TimedRun, process: Chain, isStrict: boolean, placed: Ranges) => {
  const { run, ranges, skew = 0 } = timed;
  const initial = process.filter((index) => isInitialEvent(eventAt(run, index).event));
  const lines = process.filter((index) => !initial.includes(index));
  const starts = lines.filter((index) => ranges.has(index)).map((index) => ranges.startAt(index));
  const neverRises = starts.every((time, position) => time <= (starts[position - 1] ?? Infinity));
  const isNewestFirst = neverRises && starts[0] !== starts.at(-1);
  // Lines with equal times may then be reversed too. Whole seconds may also hide where two logs were concatenated.
  const isCoarse = lines.some((index) => ranges.endAt(index) - ranges.startAt(index) > 999);
  const keepsTies = isStrict || !(neverRises || isCoarse);
  const chains: GrowingChain[] = [];
  let chain: GrowingChain | undefined;
  let previous: LocatedEvent | undefined;
  let furthest = NO_TIME;
  for (const index of isNewestFirst ? lines.toReversed() : lines) {
    // In a witness, a line without a time follows all lines above it.
    const own = ranges.at(index);
    const range = own ?? (isStrict ? furthest : ANY_TIME);
    furthest = laterOf(furthest, own ?? NO_TIME);
    placed.set(index, range.earliest, isStrict ? range.latest : Math.max(range.latest, furthest.earliest));
    const located = eventAt(run, index);
    const isSamePart = located.file === previous?.file && located.fallsAbove === previous?.fallsAbove;
    previous = located;
    if (chain === undefined || !keepsTies || !isSamePart || range.latest < chain.range.earliest)
      chain = chains.find((other) => other.range.latest < range.earliest);
    if (chain === undefined && chains.push((chain = { indexes: [], range: NO_TIME })) > MAX_CHAINS)
      return undefined;
    chain.indexes.push(index);
    chain.range = laterOf(chain.range, {
      earliest: range.earliest,
      latest: (own ?? furthest).latest,
    });
  }
  const hasOneClock = new Set(lines.map((index) => eventAt(run, index).event.node)).size === 1;
  const parts = chains.map(({ indexes }) => indexes);
  return {
    chains: parts.with(0, [...initial, ...(parts[0] ?? [])]),
    predecessors: orderChains(parts, placed, hasOneClock ? 0 : skew),
  };
};

/**
 * Returns the run with another relation, or undefined if there is none that can be searched.
 *
 * - A `strict` relation has every order that the times show, also between logs. It tests a witness.
 * - Otherwise it has only the orders on which the lines and the times agree. It tests a refutation.
 */
export const reorderByTimes = (timed: TimedRun, isStrict: boolean): Trace | undefined => {
  const { run, logs, ranges, skew } = timed;
  const { processes, predecessors: first } = orderOf(run);
  // If one node shows that a log is out of order, a refutation cannot rely on the lines of its other nodes either.
  const unordered = new Set(isStrict ? [] : findFalls(timed).map((index) => logs[index]));
  const isUnordered = (index: number): boolean =>
    unordered.has(logs[index]) && hasOnlyItsLine(run, index) && !isInitialEvent(eventAt(run, index).event);
  const placed = new Ranges(run.events.length);
  const parts = processes.flatMap(
    (process) =>
      (findFallIn(timed, process) === undefined && !process.some(isUnordered)
        ? { chains: [process], predecessors: undefined }
        : splitAtFalls(timed, process, isStrict, placed)) ?? [],
  );
  if (parts.length < processes.length) return undefined;
  const chains = parts.flatMap((part) => part.chains);
  const [chainOf, processOf] = [processIndexes(chains), processIndexes(processes)];
  const initial = [...run.events.keys()].filter((index) => isInitialEvent(eventAt(run, index).event));
  const isKept = (from: number, to: number): boolean => {
    const reason = reasonOf(timed, from, to);
    if (reason !== "lines") return reason === "other";
    // Even without `skew`, times order the nodes that `fromRun` finds in one file.
    const needsProof = isUnordered(to) || (!isStrict && areOfTwoClocks(run, from, to));
    return needsProof ? isProven(timed, from, to) : !isReversed(timed, from, to);
  };
  const compared = isStrict ? ranges.copy() : skew === undefined ? undefined : comparedRanges(timed, chains);
  const toOrder = (tolerance: number): RunOrder => {
    const earlier = compared && orderChains(chains, compared, tolerance);
    const lists = new PredecessorLists();
    /** For each event, the latest event that has listed it as a predecessor. */
    const lastSuccessors = new Int32Array(first.length).fill(-1);
    const add = (from: number, to: number): void => {
      if (lastSuccessors[from] !== to && chainOf[from] !== chainOf[to]) lists.add(from);
      lastSuccessors[from] = to;
    };
    const predecessors = first.map((direct, to) => {
      for (const from of direct) if (isKept(from, to)) add(from, to);
      for (const from of parts[processOf[to] ?? 0]?.predecessors?.get(to) ?? NO_PREDECESSORS) add(from, to);
      if (chains[chainOf[to] ?? 0]?.[0] === to && !initial.includes(to))
        for (const from of initial) add(from, to);
      for (const from of earlier?.get(to) ?? NO_PREDECESSORS) add(from, to);
      return lists.finish(chainOf[to] ?? 0);
    });
    return { processes: chains, predecessors };
  };
  // If the times contradict what the events declare, the clocks differ by more than was assumed.
  for (let excess = 0; excess < MAX_SKEW; excess = 4 * excess || 1) {
    const sorted = sortTopologically(run.events, toOrder((skew ?? 0) + excess));
    if (sorted !== undefined)
      return { ...run, ...sorted, order: chains.length > 1 ? sorted.order : undefined };
  }
  return undefined;
};

/** About 50 days. */
const MAX_SKEW = 2 ** 32;
