import { excerpt } from "../format/jsonValue.ts";

// An invocation yields no event of its own, and only its response shows whether the operation is skipped. A history
// reader therefore tells the log, which is identified by its `earlier` array, how to count its entries.

/** An entry of a history that contributes to no event. */
export interface SkippedEntry {
  /** The outcome of the entry's operation and its `:f`, such as `fail write`. */
  readonly kind: string;
  /** The kind in words. */
  readonly source: string;
  readonly entry: { readonly line: number };
}

const SOURCE_TEXTS = {
  ok: (f: string) => `successful ${f} operations`,
  fail: (f: string) => `failed ${f} operations`,
  info: (f: string) => `${f} operations with an unknown outcome`,
  invoke: (f: string) => `${f} operations without a response`,
  nemesis: (f: string) => `${f} operations of the nemesis`,
};

export const toSkippedEntry = (
  outcome: keyof typeof SOURCE_TEXTS,
  f: string,
  entry: SkippedEntry["entry"],
): SkippedEntry => ({ kind: `${outcome} ${f}`, source: SOURCE_TEXTS[outcome](excerpt(f)), entry });

/** `read` is noted for every entry. An entry counts as mapped unless it is also noted as skipped. */
export type EntryNote = "read" | SkippedEntry;

/** A global symbol, because the config file may have imported another copy of this module. */
const KEY = Symbol.for("tla-conformance.entryNotes");

/** Marks a function that reads the formats of Jepsen, which say for every record whether it is an entry. */
export const READS_HISTORY: unique symbol = Symbol.for("tla-conformance.readsHistory");

/** Returns the notes that the log reader has not counted yet. The history reader appends to them. */
export const entryNotesOf = (earlierRecords: readonly unknown[]): EntryNote[] => {
  if (!(KEY in earlierRecords)) Object.defineProperty(earlierRecords, KEY, { value: [] });
  return Reflect.get(earlierRecords, KEY) as EntryNote[];
};

/** This runs for every record of every log. `earlierRecords` may be a proxy, so it is accessed only once. */
export const takeEntryNotes = (earlierRecords: readonly unknown[]): readonly EntryNote[] =>
  (Reflect.get(earlierRecords, KEY) as EntryNote[] | undefined)?.splice(0) ?? NO_NOTES;

const NO_NOTES: readonly EntryNote[] = [];
