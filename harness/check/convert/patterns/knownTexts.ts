import { detached } from "../../../../traces/logs/logEntry.ts";

/** A power of two. */
const SLOTS = 4096;

/**
 * Remembers the values of short texts. Each text has one slot, which keeps the first text that it is given, so ids that
 * never repeat cost no memory. A `Map` would take several times as long to look up a text that was just cut from a line.
 */
export class KnownTexts {
  /** The text of each slot, followed by its value. */
  #slots: unknown[] | undefined;

  get(text: string): unknown {
    const index = indexOf(text);
    return this.#slots?.[index] === text ? this.#slots[index + 1] : undefined;
  }

  /** Returns whether `set` would keep a text. */
  hasRoomFor(text: string): boolean {
    return text.length <= MAX_LENGTH && this.#slots?.[indexOf(text)] === undefined;
  }

  set(text: string, value: unknown): void {
    const index = indexOf(text);
    const kept = detached(text);
    this.#slots ??= new Array<unknown>(2 * SLOTS);
    this.#slots[index] = kept;
    this.#slots[index + 1] = value === text ? kept : typeof value === "string" ? detached(value) : value;
  }
}

const MAX_LENGTH = 64;

const indexOf = (text: string): number => {
  let hash = 0;
  for (let index = Math.min(text.length, MAX_LENGTH) - 1; index >= 0; index--)
    hash = Math.imul(hash ^ text.charCodeAt(index), 0x9e3779b1);
  return 2 * (hash >>> Math.clz32(SLOTS - 1));
};
