import type { LocatedEvent, Trace } from "../format/trace.ts";
import { thresholds } from "../thresholds.ts";
import { BlockBuilder, readRow, type Block } from "./block.ts";
import { storeBlock } from "./blockStore.ts";

/** Events that can be read in parts. An array is such a list too. */
export interface EventList {
  readonly length: number;
  readonly slice: (from?: number, to?: number) => readonly LocatedEvent[];
}

interface StoredBlock {
  /** The index of the block's first event in the table. */
  readonly start: number;
  readonly length: number;
  readonly load: () => Block;
}

/**
 * The events of a run, as blocks of interned columns. A table takes a fraction of the memory of its events, and large
 * tables move to the disk, so a command can keep all that it has read.
 */
export class EventTable implements EventList {
  #length = 0;
  #builder: BlockBuilder | undefined;
  readonly #blocks: StoredBlock[] = [];

  static of(events: Iterable<LocatedEvent>): EventTable {
    const table = new EventTable();
    for (const located of events) table.add(located);
    table.seal();
    return table;
  }

  get length(): number {
    return this.#length;
  }

  add(located: LocatedEvent): void {
    const builder = (this.#builder ??= new BlockBuilder());
    builder.add(located);
    this.#length += 1;
    if (builder.bytes >= thresholds.tableBlockBytes) this.seal();
  }

  /** Frees the memory that adding events needs. More may still be added. */
  seal(): void {
    if (this.#builder === undefined) return;
    const block = this.#builder.build();
    this.#blocks.push({ start: this.#length - block.length, length: block.length, load: storeBlock(block) });
    this.#builder = undefined;
  }

  /** Returns new objects that equal the added events, from the index `from` up to but excluding `to`. */
  slice(from = 0, to = Infinity): LocatedEvent[] {
    this.seal();
    const events: LocatedEvent[] = [];
    for (let index = this.#findBlock(from); ; index++) {
      const stored = this.#blocks[index];
      if (stored === undefined || stored.start >= to) return events;
      const block = stored.load();
      const end = Math.min(stored.length, to - stored.start);
      for (let row = Math.max(0, from - stored.start); row < end; row++) events.push(readRow(block, row));
    }
  }

  /** Returns the index of the first block that ends after an event. */
  #findBlock(event: number): number {
    let [low, high] = [0, this.#blocks.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      const { start = 0, length = 0 } = this.#blocks[middle] ?? {};
      if (start + length > event) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}

/** Yields the events of a list from an index on, in slices, so that only a few of a table's events are objects at a time. */
export function* slicesOf(list: EventList, from = 0): Generator<readonly LocatedEvent[], undefined> {
  for (let start = from; start < list.length; start += thresholds.tableSliceEvents)
    yield list.slice(start, start + thresholds.tableSliceEvents);
}

export const forEachEvent = (list: EventList, visit: (located: LocatedEvent) => void): void => {
  for (const slice of slicesOf(list)) slice.forEach(visit);
};

/** A trace whose events may still be in a table. */
export interface ListedTrace extends Omit<Trace, "events"> {
  readonly events: EventList;
}

/** Returns a trace whose events are in a new table. This is the form in which a command keeps a run. */
export const withEventTable = (trace: Trace): ListedTrace => ({
  ...trace,
  events: EventTable.of(trace.events),
});

const originals = new WeakMap<ListedTrace, ListedTrace>();

/** Returns a trace with all its events as objects. */
export const withEventObjects = (trace: ListedTrace): Trace => {
  if (Array.isArray(trace.events)) return trace as Trace;
  const copy = { ...trace, events: trace.events.slice() };
  originals.set(copy, trace);
  return copy;
};

/** Returns the same object for a run and for its result of `withEventObjects`, but not for a changed copy. */
export const identityOf = (trace: ListedTrace): ListedTrace => originals.get(trace) ?? trace;
