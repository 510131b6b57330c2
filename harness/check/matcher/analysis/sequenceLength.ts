import { memoize } from "../../../common/collections.ts";
import { occurrencesOf } from "../../../spec/actions/actionContext.ts";
import type { Expression } from "../../../spec/syntax/expression.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import type { ExpandedStep } from "../../convert/composition.ts";
import { flattenTuple } from "./fixedDomain.ts";
import { foldCases } from "./foldCases.ts";
import { canAnalyzeSteps } from "./footprint.ts";
import { asAssignment } from "./stepAccesses.ts";
import {
  AnalysisError,
  conjunctsOf,
  createSpecFacts,
  emptyScope,
  operandsOf,
  operatorOf,
  resolveTerm,
  variableOf,
  type SpecFacts,
  type Term,
} from "../../../spec/syntax/terms.ts";

/**
 * Returns whether a condition requires a sequence to be empty, although the steps append more elements to it than
 * they can remove. The condition is then false after every order of the steps: each step has a lower bound for
 * its change of the length, and the sum of these bounds does not depend on the order.
 */
export const isRefutedByCounting = (
  condition: Expression,
  steps: readonly ExpandedStep[],
  spec: DeclaredSpec,
): boolean => {
  if (!canAnalyzeSteps(spec)) return false;
  const facts = createSpecFacts(spec);
  try {
    return conjunctsOf({ expression: condition, scope: emptyScope(facts) })
      .flatMap((conjunct) => emptySequenceIn(conjunct) ?? [])
      .some((variable) => leastGrowth(variable, steps, facts, spec) > 0);
  } catch (error) {
    if (error instanceof AnalysisError) return false;
    throw error;
  }
};

/** Returns the variable `q` of `q = <<>>` or `Len(q) = 0`. */
const emptySequenceIn = (conjunct: Term): string | undefined => {
  const [left, right] = operandsOf(conjunct, "=").map(resolveTerm);
  if (left === undefined || right === undefined) return undefined;
  if (operatorOf(right) === "$Tuple" && operandsOf(right).length === 0) return variableOf(left);
  const [sequence] = operandsOf(left, "Len");
  return sequence && right.expression.kind === "number" && right.expression.text === "0"
    ? variableOf(sequence)
    : undefined;
};

const leastGrowth = (
  variable: string,
  steps: readonly ExpandedStep[],
  facts: SpecFacts,
  { shape, declarations }: DeclaredSpec,
): number => {
  const growthOfAction = memoize((action: string): number => {
    const bounds = occurrencesOf(action, shape).map(({ definition }) =>
      facts.mayBeOverridden(definition)
        ? -Infinity
        : growthOfFormula(variable, { expression: definition.body, scope: emptyScope(facts) }),
    );
    // A name that is not an action checks the current or the initial state.
    return bounds.length === 0 ? 0 : Math.min(...bounds);
  });
  const ownSilent = steps.flatMap(({ silentRules = [] }) => silentRules.map(({ action }) => action));
  if ([...declarations.silent, ...ownSilent].some((action) => growthOfAction(action) < 0)) return -Infinity;
  return steps.reduce((sum, { event: { action }, optional, indeterminate }) => {
    const growth = action === undefined ? -Infinity : growthOfAction(action);
    return sum + (optional || indeterminate ? Math.min(0, growth) : growth);
  }, 0);
};

const growthOfFormula = (variable: string, formula: Term): number =>
  foldCases([formula], {
    ofLeaf: (conjunct) => growthOfConjunct(variable, conjunct),
    best: (conjuncts, growthOf) => Math.max(...conjuncts.map(growthOf)),
    worst: (branches, growthOf) => Math.min(...branches.map(growthOf)),
  });

const growthOfConjunct = (variable: string, conjunct: Term): number => {
  if (operandsOf(conjunct, "UNCHANGED").flatMap(flattenTuple).map(variableOf).includes(variable)) return 0;
  const assignment = asAssignment(conjunct);
  return assignment?.variable === variable ? growthOfValue(variable, assignment.value) : -Infinity;
};

const growthOfValue = (variable: string, value: Term): number => {
  const term = resolveTerm(value);
  if (variableOf(term) === variable) return 0;
  const [sequence] = operandsOf(term, "Append", "Tail");
  if (sequence !== undefined)
    return growthOfValue(variable, sequence) + (operatorOf(term) === "Append" ? 1 : -1);
  const [left, right] = operandsOf(term, "\\o").map(resolveTerm);
  if (left === undefined || right === undefined) return -Infinity;
  return Math.max(
    growthOfValue(variable, left) + operandsOf(right, "$Tuple").length,
    growthOfValue(variable, right) + operandsOf(left, "$Tuple").length,
  );
};
