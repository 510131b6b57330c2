import { MAX_EVENTS } from "../../../traces/format/decode.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { sortKeyOf, type SortKey } from "../../../traces/logs/converters/fromLog.ts";
import type { LogEvent } from "../../../traces/logs/logEvent.ts";
import { compareKeys } from "../../../traces/logs/grouping/sortEntries.ts";
import { LineOrder } from "../../../traces/ordering/lineOrder.ts";
import { isInitialEvent } from "../../../traces/ordering/processes.ts";
import { isIndeterminate, isOperation, rangeOf } from "../../../traces/ordering/times.ts";
import { clockEntry } from "../../../traces/ordering/vectorClocks.ts";

// Lines arrive in another order than that of their steps. Validating new events after the earlier ones yields a
// witness only if none of them has to come first, which is what this file detects.

/** The number of ids that are kept for each log. An event that refers to a forgotten one is blocked. */
const MAX_NAMES = 100_000;

/** Adds a name to a set, which then forgets its oldest names. */
export const addRecent = <Name>(names: Set<Name>, added: Iterable<Name>): void => {
  for (const name of added) names.add(name);
  for (const name of names) {
    if (names.size <= MAX_NAMES) return;
    names.delete(name);
  }
};

const isHigherName = (name: string, other: string): boolean =>
  name.length === other.length ? name > other : name.length > other.length;

/** The `step` names so far. If there are too many to keep, only a higher name than the forgotten ones is known to be new. */
export class StepNames {
  readonly #limit: number;
  readonly #names = new Set<string>();
  #highestForgotten: string | undefined;

  constructor(limit = MAX_EVENTS) {
    this.#limit = limit;
  }

  add(added: readonly string[]): void {
    for (const name of added) this.#names.add(name);
    if (this.#names.size <= this.#limit) return;
    for (const name of this.#names) {
      if (this.#names.size <= this.#limit / 2) return;
      this.#names.delete(name);
      if (!this.mayHaveForgotten(name)) this.#highestForgotten = name;
    }
  }

  has(name: string): boolean {
    return this.#names.has(name);
  }

  mayHaveForgotten(name: string): boolean {
    return this.#highestForgotten !== undefined && !isHigherName(name, this.#highestForgotten);
  }
}

const stepNamesOf = (events: readonly LogEvent[]): readonly string[] =>
  events.flatMap(({ step }) => (step === undefined ? [] : String(step)));

/** Summarizes the validated records of a run in one log, so that later records can be converted without them. */
export class RecordSummary {
  readonly #steps = new StepNames();
  readonly #ids = new Set<string>();
  #highestKey: SortKey = [];

  add(events: readonly LogEvent[]): void {
    for (const key of events.map(sortKeyOf))
      if (this.#highestKey.length === 0 || compareKeys(key, this.#highestKey) > 0) this.#highestKey = key;
    this.#steps.add(stepNamesOf(events));
    addRecent(
      this.#ids,
      events.flatMap(({ id }) => (id === undefined ? [] : String(id))),
    );
  }

  /** Returns why `step` or `order` would combine new records with the validated ones, or sort them among those. */
  findOverlap(events: readonly LogEvent[]): string | undefined {
    const steps = stepNamesOf(events);
    if (steps.some((step) => this.#steps.has(step)))
      return "the records of one step were read at different times";
    if (steps.some((step) => this.#steps.mayHaveForgotten(step)))
      return "there are too many steps to tell whether a record continues an earlier one";
    const sortsEarlier = (key: SortKey): boolean => key.length > 0 && compareKeys(key, this.#highestKey) < 0;
    if (this.#highestKey.length > 0 && events.map(sortKeyOf).some(sortsEarlier))
      return "a record sorts before one that was read earlier";
    return undefined;
  }

  /** Returns the event without its `needs`, if that names a validated record. */
  withoutMetNeed(event: LogEvent): LogEvent {
    return event.needs !== undefined && this.#ids.has(String(event.needs))
      ? { ...event, needs: undefined }
      : event;
  }
}

/** What the events of one node in one log say about the events that must precede them. */
interface Source {
  readonly file: string;
  readonly node: string | undefined;
  latestStart: number;
  hasOperations: boolean;
}

/** Returns whether an event of a file happened before some event of a source. */
const precedes = (event: TraceEvent, file: string, source: Source, skew: number): boolean => {
  const { latest } = rangeOf(event);
  const isSameNode = event.node !== undefined && event.node === source.node;
  if (file === source.file) {
    if (source.hasOperations || isOperation(event)) return latest < source.latestStart;
    return event.node !== source.node && latest + skew < source.latestStart;
  }
  return latest + (isSameNode ? 0 : skew) < source.latestStart;
};

/** Summarizes events, so that it can tell whether a later chunk has an event that must precede one of them. */
export class OrderSummary {
  readonly #skew: number;
  readonly #sources = new Map<string, Source>();
  readonly #clock = new Map<string, number>();
  readonly #invocationIds = new Set<string | undefined>();
  readonly #lineOrder: LineOrder;
  #isInLineOrder = true;

  constructor(skew?: number) {
    this.#skew = skew ?? Infinity;
    this.#lineOrder = new LineOrder(skew);
  }

  add({ file, header, events }: Trace): void {
    for (const located of events) this.#lineOrder.add(located);
    this.#isInLineOrder = this.#lineOrder.kindOf({ header }, true) === "only";
    for (const { event } of events) {
      const { node, id } = event;
      const key = JSON.stringify([file, node]);
      const source = this.#sources.get(key) ?? {
        file,
        node,
        latestStart: -Infinity,
        hasOperations: false,
      };
      this.#sources.set(key, source);
      source.latestStart = Math.max(source.latestStart, rangeOf(event).earliest);
      source.hasOperations ||= isOperation(event);
      for (const [name, count] of Object.entries(event.clock ?? {}))
        this.#clock.set(name, Math.max(count, this.#clock.get(name) ?? 0));
      if (id !== undefined && isIndeterminate(event)) this.#invocationIds.add(id);
      else this.#invocationIds.delete(id);
    }
  }

  /** Returns whether the events may have happened in another order than that of their lines. */
  hasOtherOrders(): boolean {
    const all = [...this.#sources.values()];
    return (
      !this.#isInLineOrder || all.some(({ file, hasOperations }) => hasOperations || file !== all[0]?.file)
    );
  }

  isPrecededBy({ file, events }: Trace): boolean {
    return events.some(({ event }) => this.#mustComeFirst(event, file));
  }

  /** Returns whether some node has events in several logs, if the chunks are included. */
  hasSplitNode(chunks: readonly Trace[]): boolean {
    const added = chunks.flatMap(({ file, events }) => events.map(({ event: { node } }) => ({ file, node })));
    const all = [...this.#sources.values(), ...added];
    const fileByNode = new Map(all.map(({ node, file }) => [node, file]));
    return all.some(({ node, file }) => node !== undefined && fileByNode.get(node) !== file);
  }

  /** Returns a node that vector clocks mention, but that has logged nothing. */
  findMissingNode(): string | undefined {
    const nodes = new Set([...this.#sources.values()].map(({ node }) => node));
    return [...this.#clock].find(([name, count]) => count > 0 && !nodes.has(name))?.[0];
  }

  #mustComeFirst(event: TraceEvent, file: string): boolean {
    const sources = [...this.#sources.values()];
    const { id, clock, node = "" } = event;
    return (
      (isInitialEvent(event) && sources.length > 0 && !sources.some((source) => source.file === file)) ||
      this.#invocationIds.has(id) ||
      (clock !== undefined && clockEntry(node, clock) <= (this.#clock.get(node) ?? -1)) ||
      sources.some((source) => precedes(event, file, source, this.#skew))
    );
  }
}
