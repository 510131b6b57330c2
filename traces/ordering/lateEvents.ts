import type { LocatedEvent, Trace } from "../format/trace.ts";
import type { TraceEvent } from "../format/traceTypes.ts";
import type { Problem } from "../problem.ts";
import { countWhile, isOperation, monotonicRanges, withStepRange } from "./times.ts";

// The step of a late event lies in a window that ends at its line. An event happens before another exactly if its
// line precedes the other's window. This is an interval order, so a greedy assignment in the order of the windows'
// starts needs the fewest processes: as many as there are windows that share a line.

export const isLate = ({ late = 0 }: TraceEvent): boolean => late !== 0;

export const hasLateEvents = (events: readonly LocatedEvent[]): boolean =>
  events.some(({ event }) => isLate(event));

/** An event of a log, whose step may precede those at the positions from `start` up to its own. */
export interface StepWindow {
  readonly located: LocatedEvent;
  readonly position: number;
  readonly start: number;
}

/** Totally ordered events of a log. */
export type Chain = readonly StepWindow[];

/** The size of the happens-before relation is the number of events times the number of chains. */
const MAX_CHAINS = 1000;

/** Splits the events of a log into as few chains as possible. No step precedes the first `initialCount` events. */
export const splitIntoChains = (events: readonly LocatedEvent[], initialCount: number): readonly Chain[] => {
  const chains: StepWindow[][] = [];
  for (const window of windowsOf(events, initialCount).toSorted((left, right) => left.start - right.start)) {
    const chain = chains.find((candidate) => (candidate.at(-1)?.position ?? -1) < window.start);
    if (chain === undefined) chains.push([window]);
    else chain.push(window);
    // `checkChainCount` rejects the log.
    if (chains.length > MAX_CHAINS) break;
  }
  return chains;
};

export const windowsOf = (events: readonly LocatedEvent[], initialCount: number): readonly StepWindow[] => {
  const ranges = monotonicRanges(events.map(({ event }) => event));
  // Events of equal rank have no order, so a window includes all of them or none.
  const tieStarts: number[] = [];
  return events.map((located, position) => {
    const { event, rank } = located;
    const isTied = rank !== undefined && rank === events[position - 1]?.rank;
    const tieStart = isTied ? (tieStarts.at(-1) ?? 0) : position;
    tieStarts.push(tieStart);
    const { late = 0 } = event;
    const timeAt = (index: number): number => ranges[index]?.earliest ?? -Infinity;
    const isCount = typeof late === "number";
    const first = isCount
      ? tieStart - late
      : countWhile(ranges, ({ latest }) => latest < timeAt(position) - late.ms);
    const start = Math.min(position, Math.max(initialCount, tieStarts[first] ?? 0));
    const earliest = isCount ? timeAt(late === 0 ? start : start - 1) : timeAt(position) - late.ms;
    const range = { earliest, latest: ranges[position]?.latest ?? Infinity };
    return { located: { ...located, event: withStepRange(event, range) }, position, start };
  });
};

/** Returns the events of a log that happen immediately before an event. */
export const eventsBeforeWindow = (
  { start }: StepWindow,
  chains: readonly Chain[],
): readonly { readonly chain: Chain; readonly index: number }[] => {
  const candidates = chains.flatMap((chain) => {
    const index = countWhile(chain, ({ position }) => position < start) - 1;
    const window = chain[index];
    return window === undefined ? [] : { chain, index, window };
  });
  const latestStart = Math.max(...candidates.map(({ window }) => window.start));
  return candidates.filter(({ window }) => window.position >= latestStart);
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

export const checkChainCount = (file: string, chains: readonly Chain[]): readonly Problem[] => {
  const excess = chains[MAX_CHAINS]?.[0]?.located;
  const reason = `more than ${MAX_CHAINS} events would be concurrent`;
  return excess === undefined ? [] : [lateProblem(file, excess, reason, "Use a smaller bound.")];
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
