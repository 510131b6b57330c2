import type { Trace } from "../../../../traces/format/trace.ts";
import type { TraceEvent } from "../../../../traces/format/traceTypes.ts";
import { sortKeyOf, type SortKey } from "../../../../traces/logs/fromLog.ts";
import type { LogEvent } from "../../../../traces/logs/logEvent.ts";
import { compareKeys } from "../../../../traces/logs/logRuns.ts";
import { hasLateEvents } from "../../../../traces/ordering/lateEvents.ts";
import { isInitialEvent } from "../../../../traces/ordering/processes.ts";
import { isIndeterminate, isOperation, rangeOf } from "../../../../traces/ordering/times.ts";
import { clockEntry } from "../../../../traces/ordering/vectorClocks.ts";

// Lines arrive in another order than that of their steps. Validating new events after the earlier ones yields a
// witness only if none of them has to come first, which is what this file detects.

/** The events of the lines that were appended to one log. */
export interface Chunk extends Trace {
  /** Why these lines cannot be converted separately from the earlier lines of their log. */
  readonly overlap?: string | undefined;
  /** Whether the lines have `nodeSeq`, which is not in the events. */
  readonly hasNodeSeq?: boolean;
}

/** The number of `step` names that are kept for each log. */
const MAX_STEP_NAMES = 100_000;

/** Detects records that `step` or `order` would combine with those of an earlier chunk, or sort among them. */
export const createOverlapFinder = () => {
  const steps = new Set<LogEvent["step"]>();
  const current: LogEvent[] = [];
  let highestKey: SortKey = [];
  const endChunk = (): string | undefined => {
    const events = current.splice(0);
    const keys = events.map(sortKeyOf).filter((key) => key.length > 0);
    const continuesStep = events.some(({ step }) => steps.has(step));
    const sortsEarlier = highestKey.length > 0 && keys.some((key) => compareKeys(key, highestKey) < 0);
    for (const key of keys) if (highestKey.length === 0 || compareKeys(key, highestKey) > 0) highestKey = key;
    for (const { step } of events) if (step !== undefined) steps.add(step);
    for (const step of steps) {
      if (steps.size <= MAX_STEP_NAMES) break;
      steps.delete(step);
    }
    if (continuesStep) return "the records of one step were read at different times";
    return sortsEarlier ? "a record sorts before one that was read earlier" : undefined;
  };
  return { add: (events: readonly LogEvent[]): void => void current.push(...events), endChunk };
};

/** What the events of one node in one log say about the events that must precede them. */
interface Source {
  readonly file: string;
  readonly node: string | undefined;
  latestStart: number;
  hasOperations: boolean;
  hasOnlyClocks: boolean;
}

/** Returns whether an event of a file happened before some event of a source. */
const precedes = (event: TraceEvent, file: string, source: Source, skew: number): boolean => {
  const { latest } = rangeOf(event);
  const isSameNode = event.node !== undefined && event.node === source.node;
  if (file === source.file) {
    if (source.hasOperations || isOperation(event)) return latest < source.latestStart;
    return !isSameNode && event.node !== undefined && latest + skew < source.latestStart;
  }
  return latest + (isSameNode ? 0 : skew) < source.latestStart;
};

/** Summarizes events, so that it can tell whether a later chunk has an event that must precede one of them. */
export const createOrderSummary = (skew = Infinity) => {
  const sources = new Map<string, Source>();
  const clock = new Map<string, number>();
  const invocationIds = new Set<string | undefined>();
  let hasLate = false;
  const add = ({ file, events }: Trace): void => {
    hasLate ||= hasLateEvents(events);
    for (const { event } of events) {
      const { node, id } = event;
      const key = JSON.stringify([file, node]);
      const source = sources.get(key) ?? {
        file,
        node,
        latestStart: -Infinity,
        hasOperations: false,
        hasOnlyClocks: true,
      };
      sources.set(key, source);
      source.latestStart = Math.max(source.latestStart, rangeOf(event).earliest);
      source.hasOperations ||= isOperation(event);
      source.hasOnlyClocks &&= event.clock !== undefined;
      for (const [name, count] of Object.entries(event.clock ?? {}))
        clock.set(name, Math.max(count, clock.get(name) ?? 0));
      if (id !== undefined && isIndeterminate(event)) invocationIds.add(id);
      else invocationIds.delete(id);
    }
  };
  const mustComeFirst = (event: TraceEvent, file: string): boolean =>
    (isInitialEvent(event) &&
      sources.size > 0 &&
      ![...sources.values()].some((source) => source.file === file)) ||
    invocationIds.has(event.id) ||
    (event.clock !== undefined &&
      clockEntry(event.node ?? "", event.clock) <= (clock.get(event.node ?? "") ?? -1)) ||
    [...sources.values()].some((source) => precedes(event, file, source, skew));
  const hasOtherOrders = (): boolean => {
    const all = [...sources.values()];
    const hasOwnOrder = ({ hasOnlyClocks, latestStart }: Source): boolean =>
      hasOnlyClocks || (skew < Infinity && latestStart > -Infinity);
    return (
      hasLate ||
      all.some(({ file, hasOperations }) => hasOperations || file !== all[0]?.file) ||
      all.filter(hasOwnOrder).length > 1
    );
  };
  const nodes = (): readonly string[] => [...sources.values()].flatMap(({ node }) => node ?? []);
  return {
    add,
    isEmpty: (): boolean => sources.size === 0,
    /** Returns whether the events may have happened in another order than that of their lines. */
    hasOtherOrders,
    isPrecededBy: ({ file, events }: Trace): boolean =>
      events.some(({ event }) => mustComeFirst(event, file)),
    /** Returns whether some node has events in several logs. */
    hasSplitNode: (): boolean => new Set(nodes()).size < nodes().length,
    /** Returns a node that vector clocks mention, but that has logged nothing. */
    findMissingNode: (): string | undefined =>
      [...clock].find(([name, count]) => count > 0 && !nodes().includes(name))?.[0],
  };
};
