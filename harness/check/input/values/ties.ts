import { groupItems } from "../../../collections.ts";
import {
  additionsOf,
  createEvaluator,
  isDifference,
  isDivision,
  MAX_AMOUNTS,
  usesOfDifferences,
  type Addition,
  type ClassArithmetic,
} from "./distances.ts";
import { isSum } from "./operatorRules.ts";
import { greatestCommonDivisor } from "./standIns.ts";
import type { ValueClass } from "./valueClass.ts";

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

/** Returns whether more than one addition may contribute to a comparison or a difference. */
const combinesAdditions = (additions: readonly Addition[], arithmetic: ClassArithmetic): boolean => {
  const { valueClass, comparisons, operations, originOf } = arithmetic;
  const isComputed = (value: ValueClass): boolean =>
    additions.some(({ result }) => originOf(result) === originOf(value));
  return (
    additions.some(({ earlier }) => earlier.size > 0) ||
    operations.some((sum) => isDifference(sum, valueClass) && [sum.left, sum.right].every(isComputed)) ||
    comparisons.some(
      ({ kind, value, operands, hasGivenOperand }) =>
        hasGivenOperand !== true &&
        (kind === "order" ? operands.every(isComputed) : kind === "equality" && isComputed(value)),
    )
  );
};

/**
 * Returns the sums of the distances in the spec and in the log. Where any number of distances may add up, their sum is
 * a multiple of their greatest common divisor.
 */
export const thresholdsOf = (arithmetic: ClassArithmetic): Thresholds => {
  const evaluate = createEvaluator(arithmetic);
  const uses = usesOfDifferences(arithmetic);
  if (
    uses.some(({ operation, period }) => (period === 1 ? !isSum(operation) : !Number.isSafeInteger(period)))
  )
    return ANY_DISTANCE;
  const added = additionsOf(arithmetic);
  const isCombined = combinesAdditions(added, arithmetic);
  const amountsOf = ({ distance }: Addition): readonly number[] => evaluate(distance).values;
  const recurring = added.filter((sum) => sum.earlier.has(sum) || (isCombined && amountsOf(sum).length > 1));
  const divisors = uses.flatMap(({ operation }) =>
    isDivision(operation) ? evaluate(operation.right).values : [],
  );
  if (!added.every(({ distance }) => evaluate(distance).isComplete)) return ANY_DISTANCE;
  const step = recurring.flatMap(amountsOf).map(Math.abs).reduce(greatestCommonDivisor, 0);
  const periods = [step, ...divisors.map((divisor) => greatestCommonDivisor(divisor, step))];
  let distances = [0];
  const compared = uses.filter(({ scale }) => scale <= 1).map(({ value }) => value.root);
  const single = added.filter((sum) => !recurring.includes(sum)).map(({ distance }) => distance);
  // Both sides of a comparison may contain the same distance.
  for (const root of [...(isCombined ? [...single, ...single] : new Set(single)), ...new Set(compared)]) {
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
