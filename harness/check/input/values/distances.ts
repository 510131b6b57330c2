import { ARITHMETIC, isSum, type Operation } from "./operatorRules.ts";
import { leastCommonMultiple } from "./standIns.ts";
import { numbersOf, type ValueClass } from "./valueClass.ts";
import type { Comparison } from "./valueFlow.ts";

/** A mapped class, and what determines the distances between its values that matter in a run. */
export interface ClassArithmetic {
  readonly valueClass: ValueClass;
  readonly operations: readonly Operation[];
  readonly comparisons: readonly Comparison[];
  /** The numbers that are logged in each class that is not mapped. */
  readonly logged: ReadonlyMap<ValueClass, ReadonlySet<number>>;
  /** The number of events in the run. */
  readonly steps: number;
}

/** Returns the numbers that the spec, the cfg or the log puts in a class. */
export const numbersIn = ({ root }: ValueClass, { logged }: ClassArithmetic): readonly number[] => [
  ...numbersOf(root),
  ...(logged.get(root) ?? []),
];

const classesOf = ({ left, right, result }: Operation): readonly ValueClass[] => [
  left.root,
  right.root,
  result.root,
];

/** Returns the sums that involve the class, each with its other class: an amount that is added, or a difference. */
export const sumsOf = ({
  valueClass,
  operations,
}: ClassArithmetic): readonly (Operation & { readonly distance: ValueClass })[] =>
  operations.flatMap((sum) => {
    const distance = classesOf(sum).find((root) => root !== valueClass);
    return distance && isSum(sum) && classesOf(sum).includes(valueClass) ? [{ ...sum, distance }] : [];
  });

export const distanceClasses = (arithmetic: ClassArithmetic): readonly ValueClass[] => [
  ...new Set(sumsOf(arithmetic).map(({ distance }) => distance)),
];

export const isDifference = ({ operator, right }: Operation, valueClass: ValueClass): boolean =>
  operator === "-" && right.root === valueClass;

/** The values of an expression, if each difference of two mapped values in it is taken to be 0. */
export interface Amounts {
  readonly values: readonly number[];
  /** If false, `values` has only an estimate of the extremes. */
  readonly isComplete: boolean;
}

export const MAX_AMOUNTS = 1000;

export const largestOf = (values: readonly number[]): number =>
  values.reduce((largest, value) => Math.max(largest, Math.abs(value)), 0);

const toAmounts = (values: readonly number[], isComplete: boolean): Amounts => {
  const sorted = [...new Set(values)].filter((value) => !Number.isNaN(value)).sort((a, b) => a - b);
  return isComplete && sorted.length <= MAX_AMOUNTS
    ? { values: sorted, isComplete }
    : { values: [sorted[0] ?? 0, sorted.at(-1) ?? 0], isComplete: false };
};

/**
 * Returns a function that evaluates the spec's arithmetic on the numbers in the spec and in the log. An amount that
 * is computed from itself is taken to grow once per event, unless the spec compares it with a limit.
 */
export const createEvaluator = (arithmetic: ClassArithmetic): ((value: ValueClass) => Amounts) => {
  const { valueClass, operations, comparisons, steps } = arithmetic;
  const differences = new Set(operations.flatMap((sum) => (isDifference(sum, valueClass) ? sum.result : [])));
  const hasLimit = (root: ValueClass): boolean =>
    comparisons.some(
      ({ kind, value, operands }) =>
        kind !== "equality" && value.root === root && !operands.some((operand) => differences.has(operand)),
    );
  const known = new Map<ValueClass, Amounts>();
  const [open, cyclic] = [new Set<ValueClass>(), new Set<ValueClass>()];
  const apply = ({ operator, left, right, result }: Operation): Amounts => {
    if (differences.has(result)) return { values: [0], isComplete: true };
    const [first, second] = [evaluate(left), evaluate(right)];
    const operands = second.values.filter(
      (value) => value !== 0 || (operator !== "\\div" && operator !== "%"),
    );
    if (operator === "%") return toAmounts([0, largestOf(operands)], false);
    const values = first.values.flatMap((value) =>
      operands.map((other) => ARITHMETIC[operator](value, other)),
    );
    return toAmounts(values, first.isComplete && second.isComplete);
  };
  const evaluate = ({ root, constant }: ValueClass): Amounts => {
    if (typeof constant === "number") return { values: [constant], isComplete: true };
    const given = numbersIn(root, arithmetic);
    if (open.has(root)) cyclic.add(root);
    const amounts = open.has(root) ? toAmounts(given, false) : known.get(root);
    if (amounts !== undefined) return amounts;
    open.add(root);
    const sources = operations.filter(({ result }) => result.root === root);
    const results = sources.map(apply);
    open.delete(root);
    const values = [...given, ...results.flatMap((result) => result.values)];
    // This is a length or a size.
    const isCounted = sources.length === 0 && root.facts.uses.has("computed");
    if (isCounted) values.push(0, steps);
    if (cyclic.has(root) && !hasLimit(root)) {
      const [start, next] = [Math.max(1, largestOf(given)), largestOf(values)];
      const isGeometric = sources.some(({ operator, left, right }) =>
        operator === "+" ? left.root === root && right.root === root : operator === "*" || operator === "^",
      );
      values.push(isGeometric ? start * (next / start) ** steps : start + Math.max(1, next - start) * steps);
    }
    const result = toAmounts(values, !isCounted && results.every(({ isComplete }) => isComplete));
    known.set(root, result);
    return result;
  };
  return evaluate;
};

/** A step in a computation that starts with the difference of two mapped values. */
export interface DifferenceUse {
  readonly difference: Operation;
  readonly operation: Operation;
  /** The class whose other values the result meets. */
  readonly value: ValueClass;
  /** The largest number by which the difference has been divided so far, or 0 for a remainder. */
  readonly scale: number;
  /** A multiple of all numbers by which it may have been divided. NaN if they are unknown. */
  readonly period: number;
}

export const isDivision = ({ operator }: Operation): boolean => operator === "\\div" || operator === "%";

/** Follows each difference of two mapped values through the spec's arithmetic. */
export const usesOfDifferences = (arithmetic: ClassArithmetic): readonly DifferenceUse[] => {
  const { valueClass, operations } = arithmetic;
  const evaluate = createEvaluator(arithmetic);
  const others = operations.filter((operation) => !classesOf(operation).includes(valueClass));
  const follow = (first: DifferenceUse): readonly DifferenceUse[] => {
    const uses = [first];
    const followed = new Set<ValueClass>();
    // The list grows during iteration.
    for (const use of uses) {
      const { root } = use.value;
      if (followed.has(root) || use.scale === 0) continue;
      followed.add(root);
      for (const operation of others) {
        const { operator, left, right, result } = operation;
        if (left.root !== root && right.root !== root) continue;
        if (!isDivision(operation)) uses.push({ ...use, operation, value: result });
        // A large divisor gives the same result as a larger one, as long as it exceeds the dividend.
        else if (left.root !== root) uses.push({ ...use, operation, value: left });
        else {
          const { values, isComplete } = evaluate(right);
          const divisors = values.filter((value) => value > 0);
          const period = use.period * (isComplete ? divisors.reduce(leastCommonMultiple, 1) : NaN);
          const scale = operator === "%" ? 0 : use.scale * Math.max(1, largestOf(divisors));
          uses.push({ ...use, operation, value: result, scale, period });
        }
      }
    }
    return uses;
  };
  return operations
    .filter((operation) => isDifference(operation, valueClass))
    .flatMap((difference) =>
      follow({ difference, operation: difference, value: difference.result, scale: 1, period: 1 }),
    );
};

/** A shift by a multiple of these numbers preserves the remainder of a distance from 0. */
export const periodsOf = (arithmetic: ClassArithmetic): readonly number[] =>
  [...new Set(usesOfDifferences(arithmetic).map(({ period }) => period))].filter(Number.isSafeInteger);
