import {
  asBranching,
  constantKey,
  emptyScope,
  enterBinder,
  operandsOf,
  operatorOf,
  resolveTerm,
  AnalysisError,
  variableOf,
  type SpecFacts,
  type Term,
} from "../../../spec/syntax/terms.ts";
import { foldCases } from "./foldCases.ts";

/**
 * Returns whether, in every reachable state, a variable is a function whose domain is the constant set
 * identified by `domain` (see `constantKey`). The proof is by induction: Init establishes the property and
 * Next preserves it. Returns false if no proof is found.
 */
export const hasFixedDomain = (variable: string, domain: string, facts: SpecFacts): boolean => {
  const { initConjuncts, next, unsubscripted } = facts.spec.behaviour;
  // A stuttering step may change a variable that is not in the subscript of [Next]_vars.
  if (unsubscripted.includes(variable)) return false;
  const isVariable = (term: Term): boolean => variableOf(term) === variable;
  const hasDomain = (value: Term, assumesHypothesis: boolean): boolean => {
    const term = resolveTerm(value);
    const partHasDomain = (part: Term): boolean => hasDomain(part, assumesHypothesis);
    const operator = operatorOf(term);
    if (operator === "$Except") return operandsOf(term).slice(0, 1).some(partHasDomain);
    if (operator !== "$FcnConstructor")
      return asBranching(term)?.branches.every(partHasDomain) ?? (assumesHypothesis && isVariable(term));
    const set = asFunctionConstructor(term)?.domain;
    if (set === undefined) return false;
    return constantKey(set) === domain || operandsOf(resolveTerm(set), "DOMAIN").some(partHasDomain);
  };
  const establishes = (conjunct: Term): boolean => {
    const [left, right] = operandsOf(conjunct, "=", "\\in");
    if (!left || !right || !isVariable(left)) return false;
    if (operatorOf(conjunct) === "=") return hasDomain(right, false);
    const [set] = operandsOf(resolveTerm(right), "$SetOfFcns");
    return set !== undefined && constantKey(set) === domain;
  };
  const preserves = (conjunct: Term): boolean => {
    const [left, right] = operandsOf(conjunct, "=");
    if (!left || !right) return operandsOf(conjunct, "UNCHANGED").flatMap(flattenTuple).some(isVariable);
    return operandsOf(resolveTerm(left), "'").some(isVariable) && hasDomain(right, true);
  };
  try {
    const scope = emptyScope(facts);
    return (
      initConjuncts.some((expression) => holdsInEveryCase({ expression, scope }, establishes)) &&
      holdsInEveryCase({ expression: next, scope }, preserves)
    );
  } catch (error) {
    if (error instanceof AnalysisError) return false;
    throw error;
  }
};

/** Returns whether every case of a formula contains a conjunct that satisfies the predicate. */
const holdsInEveryCase = (formula: Term, predicate: (conjunct: Term) => boolean): boolean =>
  foldCases([formula], {
    ofLeaf: (conjunct) => operatorOf(conjunct) === "FALSE" || predicate(conjunct),
    best: (conjuncts, holds) => conjuncts.some(holds),
    worst: (branches, holds) => branches.every(holds),
  });

/** Flattens nested tuples, such as the operand of UNCHANGED, into their resolved components. */
export const flattenTuple = (value: Term): readonly Term[] => {
  const term = resolveTerm(value);
  return operatorOf(term) === "$Tuple" ? operandsOf(term).flatMap(flattenTuple) : [term];
};

/**
 * Destructures `[argument \in domain |-> body]`. Returns undefined for other terms and for functions of
 * several arguments.
 */
export const asFunctionConstructor = (term: Term) => {
  if (operatorOf(term) !== "$FcnConstructor") return undefined;
  const { groups, body } = enterBinder(term);
  const [[group], [argument, ...extraArguments], [image]] = [
    groups,
    groups.flatMap(({ values }) => values),
    body,
  ];
  if (!group?.domain || group.isTuple || !argument || extraArguments.length > 0 || !image) return undefined;
  return { argument, domain: group.domain, body: resolveTerm(image) };
};
