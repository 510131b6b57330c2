import {
  asBranching,
  conjunctsOf,
  enterBinder,
  operatorOf,
  type BinderGroup,
  type Term,
} from "../../../spec/syntax/terms.ts";

/** Combines the facts of several formulas. It need not ask for all of them. */
type Combine<Fact> = (formulas: readonly Term[], factOf: (formula: Term, index: number) => Fact) => Fact;

/** How an analysis derives its facts, such as a bound on the change of a variable. */
export interface CaseRules<Fact> {
  /** Returns a fact that a resolved formula implies, whatever the values of its bound symbols. */
  readonly ofLeaf: (formula: Term) => Fact;
  /** Returns a fact that holds if all of the given facts do. */
  readonly best: Combine<Fact>;
  /** Returns a fact that holds if any of the given facts does. */
  readonly worst: Combine<Fact>;
  /** These return rules that may assume the conjuncts, the bounds of a quantifier, or the condition of a branch. */
  readonly inConjunction?: (conjuncts: readonly Term[]) => CaseRules<Fact>;
  readonly inQuantifier?: (groups: readonly BinderGroup[]) => CaseRules<Fact>;
  readonly inBranch?: (branching: Term, index: number) => CaseRules<Fact>;
}

/**
 * Returns a fact that holds for every state or step that satisfies all the formulas. May throw an AnalysisError.
 *
 * This is sound by induction on the formula. If a conjunction is true, so is each conjunct, and the best of their facts
 * holds. If a disjunction, IF or CASE is true, so is some branch together with its condition, and the worst of their
 * facts holds. If `\E x \in S : P` is true, so is P for some x in S, and the fact of P holds for any such x. No other
 * operator is entered, because the operand of a true negation, implication or `\A` need not be true.
 */
export const foldCases = <Fact>(formulas: readonly Term[], outer: CaseRules<Fact>): Fact => {
  const conjuncts = formulas.flatMap(conjunctsOf);
  const rules = outer.inConjunction?.(conjuncts) ?? outer;
  return rules.best(conjuncts, (conjunct) => {
    if (operatorOf(conjunct) === "$BoundedExists") {
      const { groups, body } = enterBinder(conjunct);
      return foldCases(body, rules.inQuantifier?.(groups) ?? rules);
    }
    const branches = asBranching(conjunct)?.branches;
    return branches === undefined
      ? rules.ofLeaf(conjunct)
      : rules.worst(branches, (branch, index) =>
          foldCases([branch], rules.inBranch?.(conjunct, index) ?? rules),
        );
  });
};
