import type { Range } from "../../traces/scenario/faults.ts";

/**
 * The immutable state of a seeded pseudorandom generator. The same state yields the same number and successor
 * on every machine. It uses a Weyl sequence with a 32-bit mixing function and is not cryptographically
 * secure.
 */
export interface Prng {
  readonly word: number;
}

/** A random value and the next generator state. */
export interface Drawn<T> {
  readonly value: T;
  readonly random: Prng;
}

/** Creates a generator. Adjacent seeds yield unrelated sequences. */
export const createPrng = (seed: number): Prng => ({ word: mix(mix(seed | 0) ^ Math.trunc(seed / 2 ** 32)) });

/** Draws a uniformly distributed integer from the range. */
export const drawInteger = (random: Prng, { min, max }: Range): Drawn<number> => {
  const { value, random: next } = draw(random);
  return { value: min + Math.floor((value / 2 ** 32) * (max - min + 1)), random: next };
};

/** Draws one of the given values. Throws if the list is empty. */
export const drawOne = <T>(random: Prng, choices: readonly T[]): Drawn<T> => {
  const { value: index, random: next } = drawInteger(random, { min: 0, max: choices.length - 1 });
  const value = choices[index];
  if (value === undefined) throw new Error("cannot draw from an empty list");
  return { value, random: next };
};

/** Draws `count` values in sequence. */
export const drawMany = <T>(
  random: Prng,
  count: number,
  drawItem: (random: Prng, index: number) => Drawn<T>,
): Drawn<readonly T[]> => {
  let current = random;
  const value = Array.from({ length: count }, (_, index) => {
    const item = drawItem(current, index);
    current = item.random;
    return item.value;
  });
  return { value, random: current };
};

const draw = ({ word }: Prng): Drawn<number> => {
  const next = (word + 0x9e3779b9) | 0;
  return { value: mix(next) >>> 0, random: { word: next } };
};

/** Mixes a word so that every input bit affects every output bit. */
const mix = (word: number): number => {
  const firstRound = Math.imul(word ^ (word >>> 16), 0x21f0aaad);
  const secondRound = Math.imul(firstRound ^ (firstRound >>> 15), 0x735a2d97);
  return secondRound ^ (secondRound >>> 15);
};

/** A generator that keeps its own state, for code that is not pure. */
export class Random {
  #state: Prng;

  constructor(seed: number) {
    this.#state = createPrng(seed);
  }

  integer(min: number, max: number): number {
    return this.#take(drawInteger(this.#state, { min, max }));
  }

  oneOf<T>(choices: readonly T[]): T {
    return this.#take(drawOne(this.#state, choices));
  }

  /** Returns true once in `count` calls, on average. */
  oneIn(count: number): boolean {
    return this.integer(1, count) === 1;
  }

  #take<T>({ value, random }: Drawn<T>): T {
    this.#state = random;
    return value;
  }
}
