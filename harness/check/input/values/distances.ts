import type { MappingPlan } from "./mappingPlan.ts";
import { ARITHMETIC, isSum, type Operation } from "./operatorRules.ts";
import { leastCommonMultiple } from "./standIns.ts";
import { numbersOf, type ValueClass } from "./valueClass.ts";
import type { Comparison } from "./valueFlow.ts";

/** A mapped class, and what determines the distances between its values that matter in a run. */
export interface ClassArithmetic extends Pick<MappingPlan, "operations" | "originOf" | "limits"> {
  readonly valueClass: ValueClass;
  readonly comparisons: readonly Comparison[];
  /** The numbers that are logged in each class that is not mapped. */
  readonly logged: ReadonlyMap<ValueClass, ReadonlySet<number>>;
  /** The largest number of steps that the run may take. */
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

/** A sum that adds a distance to a mapped value, or subtracts one from it. */
export interface Addition extends Operation {
  readonly distance: ValueClass;
  /** The additions that may have produced the mapped value. It includes this one if it can be repeated. */
  readonly earlier: ReadonlySet<Addition>;
}

export const additionsOf = (arithmetic: ClassArithmetic): readonly Addition[] => {
  const { valueClass, originOf } = arithmetic;
  const additions = sumsOf(arithmetic)
    .filter(({ result }) => result.root === valueClass)
    .map((sum) => ({ ...sum, earlier: new Set<Addition>() }));
  for (const addition of additions) {
    const pending: Operation[] = [addition];
    // The list grows during iteration.
    for (const { left, right } of pending)
      for (const other of additions) {
        if (addition.earlier.has(other) || ![left, right].map(originOf).includes(originOf(other.result)))
          continue;
        addition.earlier.add(other);
        pending.push(other);
      }
  }
  return additions;
};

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

/** The operations that compute a class from itself, each with the operands through which it does. */
type Cycles = ReadonlyMap<Operation, readonly ValueClass[]>;

const findCycles = (target: ValueClass, operations: readonly Operation[]): Cycles => {
  const operandsOf = ({ left, right }: Operation): readonly ValueClass[] =>
    [left, right].filter(({ constant }) => constant === undefined);
  const sourcesOf = (root: ValueClass): readonly Operation[] =>
    operations.filter(({ result }) => result.root === root);
  const inputsOf = (value: ValueClass): ReadonlySet<ValueClass> => {
    const roots = new Set([value.root]);
    for (const root of roots)
      for (const operand of sourcesOf(root).flatMap(operandsOf)) roots.add(operand.root);
    return roots;
  };
  return new Map(
    [...inputsOf(target)].flatMap(sourcesOf).flatMap((operation) => {
      const recurring = operandsOf(operation).filter((operand) => inputsOf(operand).has(target));
      return recurring.length > 0 ? [[operation, recurring]] : [];
    }),
  );
};

/** Bounds an amount that is at most `start` at first, and at most `next` after one step. */
const grow = (
  cycles: Cycles,
  [start, next]: readonly [number, number],
  evaluate: (value: ValueClass) => Amounts,
  { limits, steps }: ClassArithmetic,
): number => {
  let increment = 0;
  let isGeometric = false;
  for (const [operation, recurring] of cycles) {
    const { operator, left, right, at } = operation;
    const other = recurring.includes(left) ? right : left;
    // A negative number would reverse the direction in which the amount grows.
    const isLimited =
      limits[operator === "-" ? "lower" : "upper"].has(at) &&
      (isSum(operation) ? [other] : [left, right]).every(
        (operand) => Math.min(...evaluate(operand).values) >= 0,
      );
    if (isLimited || isDivision(operation)) continue;
    if (operator === "^" || (operator === "*" && recurring.length === 2)) return Infinity;
    isGeometric ||= operator === "*" || (operator === "+" && recurring.length === 2);
    increment += largestOf(evaluate(other).values);
  }
  return isGeometric ? next * (next / Math.max(1, start)) ** steps : next + increment * steps;
};

/**
 * Returns a function that evaluates the spec's arithmetic on the numbers in the spec and in the log. An amount that
 * is computed from itself is taken to grow in every step, unless the spec limits it.
 */
export const createEvaluator = (arithmetic: ClassArithmetic): ((value: ValueClass) => Amounts) => {
  const { valueClass, operations, comparisons, limits, steps } = arithmetic;
  const differences = new Set(operations.flatMap((sum) => (isDifference(sum, valueClass) ? sum.result : [])));
  const known = new Map<ValueClass, Amounts>();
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
    const cached = known.get(root);
    if (cached !== undefined) return cached;
    const sources = operations.filter(({ result }) => result.root === root);
    const cycles = findCycles(
      root,
      operations.filter(({ result }) => !differences.has(result) && !known.has(result.root)),
    );
    const results = sources.filter((source) => !cycles.has(source)).map(apply);
    const values = [...numbersIn(root, arithmetic), ...results.flatMap((result) => result.values)];
    // This is a length or a size.
    const isCounted = sources.length === 0 && root.facts.uses.has("computed");
    if (isCounted) values.push(0, steps);
    if (cycles.size > 0) {
      // What is evaluated meanwhile holds for the first step only.
      const [size, start] = [known.size, largestOf(values)];
      known.set(root, toAmounts(values, false));
      values.push(...sources.flatMap((source) => apply(source).values));
      const next = largestOf(values);
      const guards = [...cycles.keys()].flatMap(({ at }) => [limits.upper.get(at), limits.lower.get(at)]);
      for (const { at, value } of comparisons)
        if (guards.includes(at)) values.push(...evaluate(value.root).values);
      const largest = grow(cycles, [start, next], evaluate, arithmetic);
      if (largest > next) values.push(-largest, largest);
      for (const key of [...known.keys()].slice(size)) known.delete(key);
    }
    const isComplete = !isCounted && cycles.size === 0 && results.every((result) => result.isComplete);
    const result = toAmounts(values, isComplete);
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
