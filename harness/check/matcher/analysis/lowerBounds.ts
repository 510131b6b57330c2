import type { TraceHeader } from "../../../../traces/format/traceTypes.ts";
import {
  asBranching,
  boundValueOf,
  operandsOf,
  operatorOf,
  resolveTerm,
  type BinderGroup,
  type BoundValue,
  type Term,
} from "../../../spec/syntax/terms.ts";
import { childValues, fromItf, toItf, type TlaValue } from "../../../spec/values/value.ts";
import { tryParseTlaValue } from "../../../spec/values/valueParser.ts";

// Proves that an integer expression is not less than some floor. False always means "not proven".

/** What is known at some place of an action. */
export interface Premises {
  /** Pairs `[a, b]` with `a >= b`. */
  readonly inequalities: readonly (readonly [greater: Term, lesser: Term])[];
  /** The sets from which bound symbols take their values. */
  readonly domains: ReadonlyMap<BoundValue, Term>;
  /** The constants of the trace header, which replace those of the cfg. */
  readonly constants: NonNullable<TraceHeader["constants"]>;
}

/** Adds the comparisons among resolved formulas that are known to be true, or else false. */
export const withComparisons = (premises: Premises, formulas: readonly Term[], areTrue = true): Premises => ({
  ...premises,
  inequalities: [
    ...premises.inequalities,
    ...formulas.flatMap((formula) => {
      const [greater, lesser] = [
        ...operandsOf(formula, ">", "\\geq"),
        ...operandsOf(formula, "<", "\\leq").toReversed(),
      ];
      if (greater === undefined || lesser === undefined) return [];
      return [areTrue ? ([greater, lesser] as const) : ([lesser, greater] as const)];
    }),
  ],
});

export const withDomains = (premises: Premises, groups: readonly BinderGroup[]): Premises => ({
  ...premises,
  domains: new Map([
    ...premises.domains,
    ...groups.flatMap(({ values, isTuple, domain }) =>
      isTuple || domain === null ? [] : values.map((value) => [value, domain] as const),
    ),
  ]),
});

/** Returns the branches of a resolved IF or CASE, each with what is known in it. */
export const casesOf = (term: Term, premises: Premises): readonly (readonly [Term, Premises])[] | undefined =>
  asBranching(term)?.branches.map((branch, index) => [branch, withCondition(premises, term, index)]);

/** Adds what the condition of a resolved IF tells about one of its branches. */
export const withCondition = (premises: Premises, branching: Term, index: number): Premises => {
  const [test] = operandsOf(branching, "$IfThenElse");
  return test === undefined ? premises : withComparisons(premises, [resolveTerm(test)], index === 0);
};

/** Tells whether a resolved term is evidently not less than the floor. */
export type Floor = (term: Term, premises: Premises) => boolean;

/** Inequalities can form cycles, so a proof uses only this many in a row. */
const MAX_CHAIN = 3;

export const isAtLeast = (value: Term, floor: Floor, premises: Premises, chain = 0): boolean => {
  const term = resolveTerm(value);
  if (floor(term, premises)) return true;
  const cases = casesOf(term, premises);
  if (cases !== undefined) return cases.every(([branch, known]) => isAtLeast(branch, floor, known, chain));
  const [left, right] = operandsOf(term, "+");
  const isSum = (base: Term, amount: Term): boolean =>
    isAtLeast(base, floor, premises, chain) && isAtLeast(amount, ZERO, premises, chain);
  if (left && right && (isSum(left, right) || isSum(right, left))) return true;
  const factors = floor === ZERO ? operandsOf(term, "*") : [];
  if (factors.length > 0 && factors.every((factor) => isAtLeast(factor, ZERO, premises, chain))) return true;
  if (chain >= MAX_CHAIN) return false;
  const bound = boundValueOf(term);
  const domain = bound && premises.domains.get(bound);
  return (
    (domain !== undefined && areAllAtLeast(domain, floor, premises, chain + 1)) ||
    premises.inequalities.some(
      ([greater, lesser]) => isSameTerm(greater, term) && isAtLeast(lesser, floor, premises, chain + 1),
    )
  );
};

/** Like `isAtLeast`, for all elements of a set. */
export const areAllAtLeast = (set: Term, floor: Floor, premises: Premises, chain = 0): boolean => {
  const term = resolveTerm(set);
  const [operator, operands] = [operatorOf(term), operandsOf(term)];
  const [first] = operands;
  if (operator === "$SetEnumerate") return operands.every((item) => isAtLeast(item, floor, premises, chain));
  if (operator === ".." && first) return isAtLeast(first, floor, premises, chain);
  if (operator === "\\" && first) return areAllAtLeast(first, floor, premises, chain);
  if (floor !== ZERO) return false;
  const constant = constantValueOf(term, premises);
  return operator === "Nat" || (constant?.kind === "set" && childValues(constant).every(isNatural));
};

const ZERO: Floor = (term, premises) => {
  const constant = constantValueOf(term, premises);
  return term.expression.kind === "number" || (constant !== undefined && isNatural(constant));
};

const isNatural = (value: TlaValue): boolean => {
  const number = toItf(value);
  return typeof number === "number" && number >= 0;
};

/** Returns the value of a declared constant, if the header or the cfg gives it literally. */
const constantValueOf = ({ expression, scope }: Term, { constants }: Premises): TlaValue | undefined => {
  const { cfg, model, modelValues } = scope.analysis.facts.spec;
  const uid = expression.kind === "apply" ? expression.operator.uid : undefined;
  const name = model.constants.find((constant) => constant.uid === uid)?.name;
  if (name === undefined) return undefined;
  const logged = Object.hasOwn(constants, name) ? constants[name] : undefined;
  if (logged !== undefined) return fromItf(logged, modelValues);
  const [entry, ...others] = cfg.constants.filter((constant) => constant.name === name);
  return entry?.kind === "value" && others.length === 0
    ? (tryParseTlaValue(entry.text) ?? undefined)
    : undefined;
};

const isSameTerm = (unresolved: Term, term: Term): boolean => {
  const other = resolveTerm(unresolved);
  const bound = boundValueOf(term);
  if (bound !== undefined) return bound === boundValueOf(other);
  return other.expression === term.expression && other.scope === term.scope;
};
