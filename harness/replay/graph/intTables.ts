export type IntList = ReturnType<typeof createIntList>;

/** A list of 32-bit integers that grows; millions of them cost four bytes each. */
export const createIntList = () => {
  let values = new Int32Array(1024);
  let length = 0;
  const set = (index: number, value: number): void => {
    if (index >= values.length) {
      const larger = new Int32Array(Math.max(values.length * 2, index + 1));
      larger.set(values);
      values = larger;
    }
    if (index > length) values.fill(0, length, index);
    values[index] = value;
    length = Math.max(length, index + 1);
  };
  return {
    push: (value: number): void => set(length, value),
    /** Sets a value at any index, even beyond the end; the gap is filled with 0. */
    set,
    at: (index: number): number => values[index] ?? 0,
    length: (): number => length,
    /** Removes all values from an index on. */
    cut: (shorter: number): void => {
      length = Math.min(length, shorter);
    },
    /** A copy of the values so far. */
    toArray: (): Int32Array => values.slice(0, length),
  };
};

/** An array entry at an index that is known to be valid. */
export const at = (values: Int32Array, index: number): number => values[index] ?? 0;

/** Adds to an entry. */
export const add = (values: Int32Array, index: number, amount: number): void => {
  values[index] = at(values, index) + amount;
};

/** 0 where there are no entries. */
export const largest = (values: Int32Array): number =>
  values.reduce((most, value) => Math.max(most, value), 0);

/**
 * Finds the number of a thing by its hash; `hashAt` gives the hash of what has a number already. Open addressing, at most
 * half full.
 */
export const createHashTable = (hashAt: (number: number) => number) => {
  let slots = new Int32Array(1 << 12).fill(-1);
  let used = 0;
  /** The slot of the number that fits, or the free one where it belongs. */
  const slotOf = (hash: number, fits: (number: number) => boolean): number => {
    // The upper bits of a product are the better ones.
    let slot = (hash ^ (hash >>> 15)) & (slots.length - 1);
    while (at(slots, slot) >= 0 && !fits(at(slots, slot))) slot = (slot + 1) & (slots.length - 1);
    return slot;
  };
  const grow = (): void => {
    const numbers = slots;
    slots = new Int32Array(numbers.length * 2).fill(-1);
    for (const number of numbers) if (number >= 0) slots[slotOf(hashAt(number), () => false)] = number;
  };
  /** Returns the number that fits. If no number fits, calls `add` and returns the new number. */
  return (hash: number, fits: (number: number) => boolean, add: () => number): number => {
    const slot = slotOf(hash, fits);
    const known = at(slots, slot);
    if (known >= 0) return known;
    const added = add();
    slots[slot] = added;
    used += 1;
    if (used * 2 > slots.length) grow();
    return added;
  };
};

/** Numbers 64-bit names in order of appearance: at least twelve bytes each, and no strings. */
export const createFingerprints = () => {
  const [lows, highs] = [createIntList(), createIntList()];
  // The same eight bytes, as a name and as its halves.
  const name = new BigInt64Array(1);
  const halves = new Int32Array(name.buffer);
  // Fingerprints are random enough, except those that people write in tests.
  const hashOf = (low: number): number => Math.imul(low, 0x9e3779b1);
  const find = createHashTable((number) => hashOf(lows.at(number)));
  return {
    /** A new name gets a new number. */
    number: (given: bigint): number => {
      name[0] = given;
      const [low, high] = [at(halves, 0), at(halves, 1)];
      return find(
        hashOf(low),
        (number) => lows.at(number) === low && highs.at(number) === high,
        () => {
          lows.push(low);
          highs.push(high);
          return lows.length() - 1;
        },
      );
    },
    count: lows.length,
    name: (number: number): bigint => {
      halves.set([lows.at(number), highs.at(number)]);
      return name[0] ?? 0n;
    },
  };
};
