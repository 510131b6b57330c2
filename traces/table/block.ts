import type { LocatedEvent } from "../format/trace.ts";
import { TIME_WIDTH } from "../ordering/times.ts";
import { CellWriter, createObject, readCell, type CellPool, type Fields } from "./cells.ts";

/**
 * Consecutive events of a table. It has one column for each field that any of them has, of the event or of its
 * location, and a first column with the layout of each row.
 */
export interface Block extends CellPool {
  readonly length: number;
  /** The columns, one after another. */
  readonly cells: Int32Array;
  /** The position in `cells` of the column of each field, by its number. */
  readonly columnStarts: readonly (number | undefined)[];
  /** The approximate size in memory. */
  readonly bytes: number;
}

type Key = keyof Fields;

interface Field {
  readonly key: Key;
  readonly isOfEvent: boolean;
  readonly number: number;
}

/** The fields of a row, in their order. Types declare all of them, so there are few, and all tables share them. */
class Layout {
  static readonly all: Layout[] = [];
  static readonly #fields: Field[] = [];

  readonly number = Layout.all.push(this) - 1;
  readonly fields: readonly Field[];
  /** The number of the last field. */
  readonly last: number;
  /** How many of the fields are those of the event. */
  readonly eventSize: number;
  /** The layouts with one more field. Most have only one, so a search is faster than a map. */
  readonly #longer: (Field & { readonly layout: Layout })[] = [];

  constructor(fields: readonly Field[]) {
    this.fields = fields;
    this.last = fields.at(-1)?.number ?? 0;
    this.eventSize = fields.filter(({ isOfEvent }) => isOfEvent).length;
  }

  /** Returns the layout that has one more field. */
  with(key: Key, isOfEvent: boolean): Layout {
    for (const longer of this.#longer)
      if (longer.key === key && longer.isOfEvent === isOfEvent) return longer.layout;
    const field = Layout.#field(key, isOfEvent);
    const layout = new Layout([...this.fields, field]);
    this.#longer.push({ ...field, layout });
    return layout;
  }

  static #field(key: Key, isOfEvent: boolean): Field {
    const known = this.#fields.find((field) => field.key === key && field.isOfEvent === isOfEvent);
    const field = known ?? { key, isOfEvent, number: this.#fields.length };
    return (this.#fields[field.number] = field);
  }
}

const NO_FIELDS = new Layout([]);

export class BlockBuilder {
  readonly #layouts: number[] = [];
  readonly #columns: (number[] | undefined)[] = [];
  readonly #writer = new CellWriter();
  #columnCount = 1;

  get bytes(): number {
    return Int32Array.BYTES_PER_ELEMENT * this.#layouts.length * this.#columnCount + this.#writer.bytes;
  }

  add(located: LocatedEvent): void {
    const writer = this.#writer;
    const event: Fields = located.event;
    let layout = NO_FIELDS;
    for (const key in located) {
      layout = layout.with(key, false);
      if (key !== "event") this.#set(layout.last, writer.write(located[key as keyof LocatedEvent]));
    }
    // These refer to all operations of a history, which must not be copied for each.
    for (const key of Object.getOwnPropertySymbols(located))
      this.#set((layout = layout.with(key, false)).last, writer.keep(Reflect.get(located, key)));
    for (const key in event) this.#set((layout = layout.with(key, true)).last, writer.write(event[key]));
    for (const key of Object.getOwnPropertySymbols(event))
      // Widths are compared by identity, and a later line may still narrow one.
      this.#set(
        (layout = layout.with(key, true)).last,
        key === TIME_WIDTH ? writer.keep(event[key]) : writer.write(event[key]),
      );
    this.#layouts.push(layout.number);
  }

  #set(field: number, cell: number): void {
    if (this.#columns[field] === undefined) this.#columnCount += 1;
    const column = (this.#columns[field] ??= []);
    while (column.length < this.#layouts.length) column.push(0);
    column.push(cell);
  }

  build(): Block {
    const { length } = this.#layouts;
    const cells = new Int32Array(length * this.#columnCount);
    cells.set(this.#layouts);
    let start = 0;
    const columnStarts = Array.from(this.#columns, (column) => {
      if (column !== undefined) cells.set(column, (start += length));
      return column && start;
    });
    return { length, cells, columnStarts, bytes: this.bytes, ...this.#writer.pool() };
  }
}

export const readRow = (block: Block, row: number): LocatedEvent => {
  const { cells, columnStarts } = block;
  const { fields, eventSize } = Layout.all[cells[row] ?? 0] ?? NO_FIELDS;
  const located = createObject(fields.length - eventSize);
  const event = createObject(eventSize);
  for (const { key, isOfEvent, number } of fields) {
    const start = columnStarts[number];
    if (start === undefined) located["event"] = event;
    else (isOfEvent ? event : located)[key] = readCell(block, cells[start + row] ?? 0);
  }
  return located as unknown as LocatedEvent;
};
