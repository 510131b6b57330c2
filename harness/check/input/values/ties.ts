import { groupItems } from "../../../collections.ts";
import {
  createEvaluator,
  isDivision,
  MAX_AMOUNTS,
  sumsOf,
  usesOfDifferences,
  type ClassArithmetic,
} from "./distances.ts";
import { isSum } from "./operatorRules.ts";

/** A value that TLC sees, and what was rounded off, if that is known. */
export interface RoundedValue {
  readonly text: string;
  readonly number: number;
  readonly remainder: bigint | undefined;
}

/** The distances between two values that the spec can tell from the next larger or smaller distance. */
export interface Thresholds {
  readonly distances: readonly number[];
  /** Any multiple of one of these may be added to a distance. */
  readonly periods: readonly number[];
}

const ANY_DISTANCE: Thresholds = { distances: [0], periods: [1] };

/**
 * Returns the sums of the distances in the spec and in the log. Only a distance that is constant in the run is taken
 * to be added repeatedly, like the period of a timer.
 */
export const thresholdsOf = (arithmetic: ClassArithmetic): Thresholds => {
  const evaluate = createEvaluator(arithmetic);
  const uses = usesOfDifferences(arithmetic);
  if (
    uses.some(({ operation, period }) => (period === 1 ? !isSum(operation) : !Number.isSafeInteger(period)))
  )
    return ANY_DISTANCE;
  const added = sumsOf(arithmetic).filter(({ result }) => result.root === arithmetic.valueClass);
  const periods = [
    ...uses
      .filter(({ operation }) => isDivision(operation))
      .map(({ operation }) => evaluate(operation.right).values),
    ...added
      .map(({ distance }) => evaluate(distance).values)
      .filter((values) => values.length === 1 && values[0] !== 1),
  ].flat();
  let distances = [0];
  const compared = uses.filter(({ scale }) => scale <= 1).map(({ value }) => value.root);
  for (const root of new Set([...added.map(({ distance }) => distance), ...compared])) {
    const { values, isComplete } = evaluate(root);
    // A duration that the program computes may be one unit less than the difference of the rounded values.
    const isLogged = compared.includes(root) && arithmetic.logged.has(root) && !root.facts.uses.has("order");
    const terms = [0, ...values, ...(isLogged ? values.map((value) => value + 1) : [])];
    const sums = distances.flatMap((distance) => terms.flatMap((term) => [distance + term, distance - term]));
    distances = [...new Set(sums)];
    if (!isComplete || distances.length > 4 * MAX_AMOUNTS) return ANY_DISTANCE;
  }
  return { distances, periods: [...new Set(periods)].filter((period) => period > 0) };
};

/** Returns a function that lists values at one of the thresholds from a number: enough to show if remainders differ. */
const createNeighborSearch = (
  values: readonly RoundedValue[],
  { distances, periods }: Thresholds,
): ((number: number) => readonly RoundedValue[]) => {
  const indexes = [undefined, ...periods].map((period) => {
    const keyOf = (number: number): number => (period ? ((number % period) + period) % period : number);
    const groups = groupItems(values, ({ number }) => keyOf(number)).map(([first, ...others]) => {
      const other = others.find((value) => mayDiffer(first, value));
      return [keyOf(first.number), other ? [first, other] : [first]] as const;
    });
    return { keyOf, groups: new Map(groups) };
  });
  return (number) =>
    indexes.flatMap(({ keyOf, groups }) =>
      distances.flatMap((distance) => groups.get(keyOf(number + distance)) ?? []),
    );
};

const mayDiffer = (value: RoundedValue, other: RoundedValue): boolean =>
  other !== value && (value.remainder === undefined || other.remainder !== value.remainder);

/** Rounding down changes a comparison of `a + d` with `b` only if it makes both sides equal. Returns such values. */
export const findTie = (
  values: readonly RoundedValue[],
  thresholds: Thresholds,
): readonly [RoundedValue, RoundedValue] | undefined => {
  const neighborsOf = createNeighborSearch(values, thresholds);
  // Each tie includes a value that was rounded.
  for (const value of values.filter(({ remainder }) => remainder !== 0n)) {
    const other = neighborsOf(value.number).find((neighbor) => mayDiffer(value, neighbor));
    if (other !== undefined) return [other, value];
  }
  return undefined;
};

/** Gives each number in a state the remainder of the logged values from which it may have been computed. */
export const traceBack = (
  numbers: readonly number[],
  logged: readonly RoundedValue[],
  thresholds: Thresholds,
): readonly RoundedValue[] => {
  const originsOf = createNeighborSearch(logged, thresholds);
  return numbers.map((number) => {
    const origins = originsOf(number);
    const remainder = origins[0]?.remainder;
    return {
      text: origins.find((origin) => origin.number === number)?.text ?? "a value in the state",
      number,
      remainder: origins.every((origin) => origin.remainder === remainder) ? remainder : undefined,
    };
  });
};
