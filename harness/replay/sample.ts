import { createDisabledSteps } from "./disabledSteps.ts";
import { isExplored, type StateGraph } from "./graph/stateGraph.ts";

/** The maximum number of disabled steps that are tested by default. */
export const MAX_NEGATIVE_TESTS = 3_000_000;

/** A sample of the disabled steps to test. */
export interface Sample {
  /** The number of pairs of a state and a step that is disabled in it. */
  readonly pairs: number;
  /** The fraction of the pairs in the sample, from 0 to 1. */
  readonly rate: number;
  readonly includes: (state: number, label: number) => boolean;
}

/**
 * Creates a sample. Membership depends only on the seed, state and label, so the order of the tests does not
 * matter.
 */
export const createSample = (graph: StateGraph, requestedRate: number | undefined, seed: number): Sample => {
  const pairs = countPairs(graph);
  const rate = requestedRate ?? defaultRate(pairs);
  const random = createRandomFraction(seed);
  return { pairs, rate, includes: (state, label) => rate === 1 || random(state, label) < rate };
};

/** Returns a function that maps two integers to a pseudo-random number from 0 up to 1. */
export const createRandomFraction = (seed: number): ((first: number, second: number) => number) => {
  const seedHash = mix(seed | 0);
  return (first, second) => (mix(mix(seedHash ^ first) ^ second) >>> 0) / 2 ** 32;
};

/**
 * Returns the default rate, rounded to three digits so that passing the printed rate selects the same steps.
 */
const defaultRate = (pairs: number): number =>
  pairs <= MAX_NEGATIVE_TESTS ? 1 : Number((MAX_NEGATIVE_TESTS / pairs).toPrecision(3));

/** Applies the MurmurHash3 finalizer. */
const mix = (value: number): number => {
  let bits = value + 0x9e3779b9;
  bits = Math.imul(bits ^ (bits >>> 16), 0x85ebca6b);
  bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35);
  return bits ^ (bits >>> 16);
};

const countPairs = (graph: StateGraph): number => {
  const disabledSteps = createDisabledSteps(graph);
  let pairs = 0;
  for (let state = 0; state < graph.states; state += 1)
    if (isExplored(graph, state)) pairs += disabledSteps.count(state);
  return pairs;
};
