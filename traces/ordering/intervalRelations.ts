import { groupBy } from "../groupBy.ts";
import { eventsBeforeWindow } from "./lateEvents.ts";
import { pairsInLineOrder } from "./linePlaces.ts";
import { OPERATIONS, type Process } from "./processes.ts";
import { NO_PREDECESSORS, tabulate, type NumberedEvents, type Relation } from "./relation.ts";
import {
  countEndedBefore,
  hasRanks,
  hasTimestamp,
  isOperation,
  monotonicRanges,
  type TimeRange,
} from "./times.ts";

// The parts of the happens-before relation in which each event has an interval of times, ranks or lines.

/** Orders the events of different logs of one node by their times. Lines without a node may have another clock. */
export const orderByNodeClock = (
  processes: readonly Process[],
  { events }: NumberedEvents,
): Relation | undefined => {
  if (processes.every(({ file }) => file === processes[0]?.file)) return undefined;
  const nodes = [...groupBy(events, ({ event }) => event.node)].flatMap(([node, ofNode]) =>
    node === undefined || ofNode.every(({ file }) => file === ofNode[0].file) ? [] : [ofNode],
  );
  if (nodes.length === 0) return undefined;
  // An inferred time only places a step within its own log.
  const isInferred = processes.flatMap((process) => process.events.map((located) => located.hasInferredTime));
  return tabulate(events, (table) => {
    for (const ofNode of nodes) {
      // A process may have several nodes, so the events of this one are ordered as if they were the whole run.
      const timed = ofNode.filter(({ index, event }) => hasTimestamp(event) && isInferred[index] !== true);
      const parts = [...groupBy(timed, ({ sequence }) => sequence)].map(([sequence, own]) => ({
        sequence,
        ranges: monotonicRanges(own.map(({ event }) => event)),
        hasNodeSeq: own.some(({ event }) => event.nodeSeq !== undefined && !isOperation(event)),
      }));
      const firstIndexes = new Map<Process, number>();
      for (const [position, { sequence }] of timed.entries())
        if (!firstIndexes.has(sequence)) firstIndexes.set(sequence, position);
      const { predecessorsOf } = orderByIntervals(
        parts,
        { events: timed, firstIndexOf: (process) => firstIndexes.get(process) ?? 0 },
        (left, right) => left.sequence.file !== right.sequence.file && !(left.hasNodeSeq && right.hasNodeSeq),
      );
      for (const [position, { index }] of timed.entries())
        table[index] = predecessorsOf(position).flatMap((earlier) => timed[earlier]?.index ?? []);
    }
  });
};

/** Orders events that share the clock of a file: an event that starts after another has ended happens after it. */
export const orderByFileClock = (
  processes: readonly Process[],
  numbered: NumberedEvents,
  hasSkew: boolean,
): Relation | undefined => {
  if (processes.length < 2) return undefined;
  const timed = processes.map((sequence) => ({
    sequence,
    ranges: monotonicRanges(sequence.events.map(({ event }) => event)),
    file: sourceFileOf(sequence),
  }));
  return orderByIntervals(timed, numbered, (left, right) => {
    if (haveSeparateClocks(left.sequence, right.sequence)) return false;
    // All incarnations of a program, and all parts of a rotated log, share a clock.
    if (left.sequence.file === right.sequence.file) return !areStepsOfTwoParts(left.sequence, right.sequence);
    const isSameFile = left.file !== undefined && left.file === right.file;
    return isSameFile && !(hasSkew && areSteps(left.sequence, right.sequence));
  });
};

const haveSeparateClocks = ({ clocks: left }: Process, { clocks: right }: Process): boolean =>
  left !== undefined &&
  right !== undefined &&
  left.size > 0 &&
  right.size > 0 &&
  ![...left].some((node) => right.has(node));

const areSteps = (left: Process, right: Process): boolean =>
  left.part !== OPERATIONS && right.part !== OPERATIONS;

const areStepsOfTwoParts = (left: Process, right: Process): boolean =>
  left.part !== right.part && areSteps(left, right);

/**
 * Returns the log file that all events of a process come from, if there is one. `fromRun` groups events by
 * node, but events from one file share a clock, except for the steps of different nodes if `skew` is set.
 */
const sourceFileOf = ({ file, events }: Process): string | undefined => {
  const files = new Set(events.map((located) => located.file ?? file));
  return files.size > 1 ? undefined : [...files][0];
};

/** Orders the events of one log by rank. */
export const orderByRank = (
  processes: readonly Process[],
  numbered: NumberedEvents,
): Relation | undefined => {
  const ranked = processes
    .filter((process) => process.late === undefined && hasRanks(process.events))
    .map((sequence) => ({
      sequence,
      ranges: sequence.events.map(({ rank }) => ({ earliest: rank ?? -Infinity, latest: rank ?? Infinity })),
    }));
  return ranked.length < 2
    ? undefined
    : orderByIntervals(
        ranked,
        numbered,
        (left, right) =>
          left.sequence.file === right.sequence.file &&
          !areStepsOfTwoParts(left.sequence, right.sequence) &&
          (areSteps(left.sequence, right.sequence) || !haveSeparateClocks(left.sequence, right.sequence)),
      );
};

/** Orders the events of different parts of a log that keep the order of their lines. */
export const orderByLines = (
  processes: readonly Process[],
  { events, firstIndexOf }: NumberedEvents,
): Relation | undefined => {
  if (processes.every(({ places }) => places === undefined)) return undefined;
  return tabulate(events, (table) => {
    for (const [places, ofLog] of groupBy(processes, (process) => process.places)) {
      if (places === undefined) continue;
      const placed = ofLog.map((process) => {
        const { part, late } = process;
        // A chain has copies of its events.
        const originals = late?.chain.flatMap(({ position }) => late.log.events[position] ?? []);
        return { part, events: originals ?? process.events, firstIndex: firstIndexOf(process) };
      });
      for (const [earlier, later] of pairsInLineOrder(placed, places))
        table[later] = [...(table[later] ?? NO_PREDECESSORS), earlier];
    }
  });
};

/** Orders the events of each log that has late events. */
export const orderByWindows = (
  processes: readonly Process[],
  { events, firstIndexOf }: NumberedEvents,
): Relation | undefined => {
  const chains = processes.flatMap((process) =>
    process.late ? { ...process.late, first: firstIndexOf(process) } : [],
  );
  if (chains.length === 0) return undefined;
  const firstIndexes = new Map(chains.map(({ chain, first }) => [chain, first]));
  return tabulate(events, (table) => {
    for (const { log, chain, first } of chains)
      for (const [position, window] of chain.entries())
        table[first + position] = eventsBeforeWindow(window, log.chains).map(
          (earlier) => (firstIndexes.get(earlier.chain) ?? 0) + earlier.index,
        );
  });
};

interface TimedProcess {
  readonly sequence: Process;
  readonly ranges: readonly TimeRange[];
}

/**
 * For each event, finds the last event of each comparable process that ended before it started. A history may
 * have hundreds of clients, so a predecessor is omitted if it happens before another predecessor.
 */
const orderByIntervals = <T extends TimedProcess>(
  processes: readonly T[],
  { events, firstIndexOf }: NumberedEvents,
  isComparable: (left: T, right: T) => boolean,
): Relation => {
  const hasSharedClock = processes.every((current) =>
    processes.every((candidate) => candidate === current || isComparable(current, candidate)),
  );
  const completedProcesses = processes.filter(({ ranges }) => ranges[0]?.latest !== Infinity);
  return tabulate(events, (table) => {
    for (const current of processes) {
      const peers = completedProcesses
        .filter((process) => process !== current && isComparable(current, process))
        .map(({ sequence, ranges }) => ({
          first: firstIndexOf(sequence),
          ranges,
          counts: countEndedBefore(current.ranges, ranges),
        }));
      if (peers.length === 0) continue;
      const first = firstIndexOf(current.sequence);
      for (const position of current.ranges.keys())
        table[first + position] = lastEndedBefore(position, peers, hasSharedClock);
    }
  });
};

/** Another process, with the number of its events that ended before each event of the current process started. */
interface Peer {
  readonly first: number;
  readonly ranges: readonly TimeRange[];
  readonly counts: readonly number[];
}

const lastEndedBefore = (
  position: number,
  peers: readonly Peer[],
  hasSharedClock: boolean,
): readonly number[] => {
  let latestStart = -Infinity;
  if (hasSharedClock)
    for (const { ranges, counts } of peers) {
      const count = counts[position] ?? 0;
      const last = count === 0 ? undefined : ranges[count - 1];
      if (last !== undefined) latestStart = Math.max(latestStart, Math.min(last.earliest, last.latest));
    }
  const predecessors: number[] = [];
  for (const { first, ranges, counts } of peers) {
    const last = (counts[position] ?? 0) - 1;
    if (last >= 0 && (ranges[last]?.latest ?? Infinity) >= latestStart) predecessors.push(first + last);
  }
  return predecessors;
};
