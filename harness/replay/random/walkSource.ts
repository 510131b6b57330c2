import type { StateGraph } from "../graph/stateGraph.ts";
import { createRandomFraction } from "../sample.ts";
import type { PathSource } from "../testPath.ts";

/** The steps from which a random walk chooses. */
export interface WalkRules {
  readonly edgesAt: (state: number) => readonly number[];
  readonly disabledAt: (state: number) => readonly number[];
  /** The probabilities of a negative test after an edge, and of a further one after a negative test. */
  readonly negativeRates: { readonly first: number; readonly further: number };
}

/** The number of negative tests per step that a walk cannot take because its state is terminal. */
const TESTS_PER_UNUSED_STEP = 1 / 4;

const MAX_FURTHER_TESTS = 16;

/** Returns the random walk that a seed and a number determine. It takes at most `length` edges. */
export const planWalk = (
  { initial }: StateGraph,
  { edgesAt, disabledAt, negativeRates }: WalkRules,
  { seed, number, length }: { readonly seed: number; readonly number: number; readonly length: number },
): { readonly start: number; readonly source: PathSource } => {
  const fraction = createRandomFraction(seed);
  const random = (draw: number): number => fraction(number, draw);
  const pick = (items: readonly number[], draw: number) => items[Math.floor(random(draw) * items.length)];
  const source: PathSource = (state, index) => {
    if (index === length) return {};
    const edge = pick(edgesAt(state), 3 * index);
    if (edge !== undefined && random(3 * index + 1) >= negativeRates.first) return { edge };
    const labels = disabledAt(state);
    const first = Math.floor(random(3 * index + 2) * labels.length);
    const count = edge === undefined ? Math.ceil((length - index) * TESTS_PER_UNUSED_STEP) : 1;
    const disabled = [...labels.slice(first), ...labels.slice(0, first)].slice(0, count);
    for (let further = 1; further <= MAX_FURTHER_TESTS; further += 1) {
      const draw = -2 * (index * MAX_FURTHER_TESTS + further);
      const label = pick(labels, draw - 1);
      if (label === undefined || random(draw) >= negativeRates.further) break;
      disabled.push(label);
    }
    return { disabled, edge };
  };
  return { start: pick(initial, -1) ?? 0, source };
};
