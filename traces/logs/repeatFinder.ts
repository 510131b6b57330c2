import { declaredWidthOf } from "../ordering/times.ts";
import type { LogRecord } from "./logRecords.ts";
import { isObject } from "../format/jsonValue.ts";
import { textsOf } from "./patterns/recordText.ts";
import type { RecordFacts } from "../format/trace.ts";

/** A repeat is found if fewer lines with events than this lie between it and the original. */
const REMEMBERED_LINES = 50_000;

/** Finds the records of a log that a shipper may have delivered twice. It keeps only hashes, and only recent ones. */
export class RepeatFinder {
  #newer = new HashSet();
  #older = new HashSet();
  #latest = -Infinity;
  /** The hash of the previous record, if it has events. */
  #previous: number | undefined;
  #isReplaying = false;

  /**
   * Takes each record, and returns whether it seems to be a copy of an earlier one. Two steps may well have the same text,
   * so it counts only with an id, or with a time that is finer than a second. A fast loop even repeats its lines within a
   * millisecond, so a copy with such a time must follow another copy or a later time, or perhaps the original.
   */
  add(record: LogRecord, events: readonly Event[]): RecordFacts["isRepeat"] {
    const { printed } = record;
    const timed = events.find(({ at }) => typeof at === "number");
    const time = printed?.ms ?? (timed ? Number(timed.at) : NaN);
    const resolution = (timed && declaredWidthOf(timed)?.resolution) ?? printed?.resolution ?? Infinity;
    const hasId = events.some(({ id }) => id !== undefined);
    const previous = this.#previous;
    const isLate = time < this.#latest;
    if (time > this.#latest) {
      this.#latest = time;
      this.#isReplaying = false;
    }
    this.#previous = undefined;
    if (events.length === 0 || !(hasId || resolution < 1000)) return undefined;
    const hash = (this.#previous = hashOf(contentOf(record, events)));
    const isKnown = !this.#newer.add(hash) || this.#older.has(hash);
    if (this.#newer.size >= REMEMBERED_LINES) [this.#older, this.#newer] = [this.#newer, new HashSet()];
    const isFine = hasId || (resolution > 0 && resolution < 1) || !Number.isInteger(time);
    this.#isReplaying = isKnown && (isLate || this.#isReplaying);
    if (isKnown && (isFine || this.#isReplaying)) return true;
    return hash === previous ? "perhaps" : undefined;
  }
}

type Event = Readonly<Partial<Record<"at" | "id" | "node", unknown>>>;

/** A shipper gives each delivery a time of its own, which does not count if the program has printed a precise one. */
const contentOf = ({ text, value, printed }: LogRecord, events: readonly Event[]): string => {
  const hasOwnTime = printed?.isWrapped === true && printed.resolution < 1000 && isObject(value);
  const line = hasOwnTime ? textsOf(value).at(-1) : undefined;
  // The items of a batch have no text.
  return line === undefined
    ? text || JSON.stringify(value, (_, part: unknown) => (typeof part === "bigint" ? String(part) : part))
    : `${events.map(({ node }) => String(node)).join()} ${line}`;
};

/** A table with open addressing, in which 0 is a free slot. A `Set` of such large numbers takes several times as long. */
class HashSet {
  size = 0;
  #slots = new Float64Array(64);

  has(hash: number): boolean {
    return this.#slots[this.#indexOf(hash)] === hash;
  }

  /** Returns whether the hash is new. */
  add(hash: number): boolean {
    const index = this.#indexOf(hash);
    if (this.#slots[index] === hash) return false;
    this.#slots[index] = hash;
    if (2 * (this.size += 1) > this.#slots.length) {
      const old = this.#slots;
      this.#slots = new Float64Array(2 * old.length);
      for (const kept of old) if (kept !== 0) this.#slots[this.#indexOf(kept)] = kept;
    }
    return true;
  }

  #indexOf(hash: number): number {
    const mask = this.#slots.length - 1;
    let index = (hash / 2 ** 32) & mask;
    while (this.#slots[index] !== 0 && this.#slots[index] !== hash) index = (index + 1) & mask;
    return index;
  }
}

/** Two multiplicative hashes give 53 bits. A collision can only cause a second reading. */
const hashOf = (text: string): number => {
  let [low, high] = [0x811c9dc5, text.length];
  for (let index = 0; index < text.length; index += 1) {
    const code = text.charCodeAt(index);
    low = Math.imul(low ^ code, 0x01000193);
    high = Math.imul(high ^ code, 0x5bd1e995) ^ (high >>> 15);
  }
  return (high >>> 11) * 2 ** 32 + (low >>> 0);
};
