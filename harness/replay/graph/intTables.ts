export type IntList = ReturnType<typeof createIntList>;

/** Creates a growable list of 32-bit integers, which takes four bytes per entry. */
export const createIntList = () => {
  let values = new Int32Array(1024);
  let length = 0;
  const push = (value: number): void => {
    if (length === values.length) {
      const larger = new Int32Array(length * 2);
      larger.set(values);
      values = larger;
    }
    values[length] = value;
    length += 1;
  };
  return {
    push,
    at: (index: number): number => values[index] ?? 0,
    length: (): number => length,
    /** Returns a copy of the values. */
    toArray: (): Int32Array => values.slice(0, length),
  };
};

/** Returns the entry at an index that is known to be valid. */
export const intAt = (values: Int32Array, index: number): number => values[index] ?? 0;

/** Adds to an entry. */
export const addAt = (values: Int32Array, index: number, amount: number): void => {
  values[index] = intAt(values, index) + amount;
};

/** Returns the largest entry, or 0 for an empty array. */
export const maxEntry = (values: Int32Array): number =>
  values.reduce((max, value) => Math.max(max, value), 0);

/**
 * Creates a hash table for interning numbered items. `hashAt` returns the hash of an existing item. The table
 * uses open addressing and is at most half full.
 */
export const createHashTable = (hashAt: (number: number) => number) => {
  let slots = new Int32Array(1 << 12).fill(-1);
  let used = 0;
  /** Returns the slot of the matching item, or the free slot where it belongs. */
  const slotOf = (hash: number, matches: (number: number) => boolean): number => {
    // The high bits of a multiplicative hash are better distributed than the low bits.
    let slot = (hash ^ (hash >>> 15)) & (slots.length - 1);
    while (intAt(slots, slot) >= 0 && !matches(intAt(slots, slot))) slot = (slot + 1) & (slots.length - 1);
    return slot;
  };
  const grow = (): void => {
    const numbers = slots;
    slots = new Int32Array(numbers.length * 2).fill(-1);
    for (const number of numbers) if (number >= 0) slots[slotOf(hashAt(number), () => false)] = number;
  };
  /** Returns the number of the matching item. If there is none, calls `add` and returns the new number. */
  return (hash: number, matches: (number: number) => boolean, add: () => number): number => {
    const slot = slotOf(hash, matches);
    const existing = intAt(slots, slot);
    if (existing >= 0) return existing;
    const added = add();
    slots[slot] = added;
    used += 1;
    if (used * 2 > slots.length) grow();
    return added;
  };
};
