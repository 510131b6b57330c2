import { isConstant } from "../../../spec/actionContext.ts";
import {
  isConjunction,
  isDisjunction,
  subexpressionsOf,
  type Expression,
  type OperatorRef,
  type SpecModel,
} from "../../../spec/expression.ts";
import { isStandardModule } from "../../../spec/specModel.ts";
import type { SourceRange } from "../../../tlc/messages.ts";

/** The maximum number of subexpressions shown for one conjunct. */
const MAX_SUBEXPRESSIONS = 8;

/**
 * The context needed to distinguish constant expressions from those whose values help to explain a failure.
 */
interface ExplanationContext {
  readonly model: SpecModel;
  /** The SANY ids of the symbols that are bound in the context. */
  readonly stateDependent: ReadonlySet<string>;
  /**
   * The highest level of expression that can be evaluated: 2 if the next state is known, and 1 by default.
   */
  readonly maxLevel?: 1 | 2;
}

/**
 * Returns the subexpressions whose values explain why a conjunct is false, outermost first. These are the
 * operands of comparisons and, within them, function and operator applications with their arguments. Only
 * subexpressions that TLC evaluated to find the conjunct false are returned, because the others may be
 * undefined.
 */
export const explanatorySubexpressions = (
  conjunct: Expression,
  context: ExplanationContext,
): readonly Expression[] => {
  const subexpressions = new Map<string, Expression>();
  let candidates = evaluatedTerms(conjunct, false, context.model);
  while (candidates.length > 0 && subexpressions.size < MAX_SUBEXPRESSIONS) {
    for (const part of candidates.filter(
      (candidate) => candidate.isTopLevel || isInformative(candidate.term, context),
    ))
      if (subexpressions.size < MAX_SUBEXPRESSIONS && isEvaluable(part.term, context))
        subexpressions.set(locationKey(part.term), part.term);
    candidates = candidates.flatMap(({ term }) => innerTerms(term, context.model));
  }
  if (subexpressions.size > 0) return [...subexpressions.values()];
  const atom = negatedOperand(conjunct);
  return atom !== null && isEvaluable(atom, context) && isInformative(atom, context) ? [atom] : [];
};

/**
 * Returns the operand of a negation, such as `lock` in `~lock`, which has no subexpressions to show. Returns
 * null for other expressions.
 */
const negatedOperand = (conjunct: Expression): Expression | null => {
  if (conjunct.kind !== "apply" || conjunct.operator.name !== "\\lnot") return null;
  const [operand] = conjunct.operands;
  return operand === undefined ? null : (negatedOperand(operand) ?? operand);
};

/** Returns the operands of a possibly negated comparison, or an empty list for other predicates. */
export const comparedOperands = (expression: Expression): readonly Expression[] => {
  if (expression.kind !== "apply") return [];
  if (expression.operator.name === "\\lnot") return expression.operands.flatMap(comparedOperands);
  return COMPARISONS.has(expression.operator.name) ? expression.operands : [];
};

/** The operands of a false comparison, and the relation that `logged` should have had to `expected`. */
export interface FailedComparison {
  readonly logged: SourceRange;
  readonly expected: SourceRange;
  readonly relation: "equal" | "subset" | "superset";
}

/** Returns the last equation or inclusion that must be false if the formula has the given truth value. */
export const findFailedComparison = (formula: Expression, truth = false): FailedComparison | undefined => {
  if (formula.kind !== "apply") return undefined;
  const { name } = formula.operator;
  const [first, last] = [formula.operands[0], formula.operands.at(-1)];
  if (first === undefined || last === undefined) return undefined;
  if (name === "\\lnot") return findFailedComparison(first, !truth);
  if (!truth && (name === "=>" || isDisjunction(formula))) return findFailedComparison(last);
  if (!(truth ? ["/=", "#"] : ["=", "\\subseteq"]).includes(name)) return undefined;
  const isInclusion = name === "\\subseteq";
  return first.level > 0 && last.level === 0 && !isFixed(last)
    ? { logged: last.at, expected: first.at, relation: isInclusion ? "superset" : "equal" }
    : { logged: first.at, expected: last.at, relation: isInclusion ? "subset" : "equal" };
};

/** Returns whether an expression mentions no parameter, so that its value cannot come from the trace. */
const isFixed = (expression: Expression): boolean =>
  !(expression.kind === "apply" && expression.operator.kind === "parameter") &&
  subexpressionsOf(expression).every(isFixed);

interface Candidate {
  readonly term: Expression;
  /** Whether the term is a direct operand of a comparison. Such a term is shown even if it is constant. */
  readonly isTopLevel: boolean;
}

const COMPARISONS = new Set(["=", "/=", "#", "\\in", "\\notin", "<", ">", "\\leq", "\\geq", "\\subseteq"]);

/**
 * The truth value of a formula. Null means unknown, in which case TLC may have evaluated only its first
 * operand.
 */
type Truth = boolean | null;

/** Returns the terms that TLC evaluated in a formula with the given truth value. */
const evaluatedTerms = (formula: Expression, truth: Truth, model: SpecModel): readonly Candidate[] => {
  if (formula.kind !== "apply") return [];
  const { operands, operator, bound } = formula;
  const [first, second] = operands;
  const visit = (operand: Expression | undefined, value: Truth): readonly Candidate[] =>
    operand === undefined ? [] : evaluatedTerms(operand, value, model);
  if (operator.name === "\\lnot") return visit(first, truth === null ? null : !truth);
  // TLC has evaluated every operand of a true conjunction or a false disjunction.
  const visitJunction = (truthIfFullyEvaluated: boolean): readonly Candidate[] =>
    truth === truthIfFullyEvaluated
      ? operands.flatMap((operand) => visit(operand, truth))
      : visit(first, null);
  if (isConjunction(formula)) return visitJunction(true);
  if (isDisjunction(formula)) return visitJunction(false);
  if (operator.name === "=>")
    return truth === false ? [...visit(first, true), ...visit(second, false)] : visit(first, null);
  if (operator.name === "$IfThenElse") return visit(first, null);
  if (COMPARISONS.has(operator.name)) return operands.map((term) => ({ term, isTopLevel: true }));
  if (bound.length > 0)
    return bound.flatMap(({ domain }) => (domain === null ? [] : [{ term: domain, isTopLevel: true }]));
  return truth === null ? [{ term: formula, isTopLevel: false }] : innerTerms(formula, model);
};

/**
 * Returns the subterms that TLC evaluated in a term. Operators defined in the spec may not evaluate their
 * arguments.
 */
const innerTerms = (term: Expression, model: SpecModel): readonly Candidate[] => {
  if (term.kind !== "apply" || term.bound.length > 0 || ATOMIC_OPERATORS.has(term.operator.name)) return [];
  const { operator, operands } = term;
  const evaluatedOperands = operands.filter((operand, index) => {
    const isBase = index === 0 && SELECTION_OPERATORS.has(operator.name);
    return isBase ? !isSymbol(operand) : isStrictOperator(operator, model) || isSymbol(operand);
  });
  return evaluatedOperands.map((operand) => ({ term: operand, isTopLevel: false }));
};

/** Operators whose applications are shown without their subexpressions. */
const ATOMIC_OPERATORS = new Set([
  "$IfThenElse",
  "$Case",
  "$Except",
  "$RcdConstructor",
  "$SetOfRcds",
  "ENABLED",
]);

/**
 * The operators of `f[x]` and `r.field`. The function may be large, so showing the selected entry is enough.
 */
const SELECTION_OPERATORS = new Set(["$FcnApply", "$RcdSelect"]);

/**
 * Returns whether an operator always evaluates its operands, as those of TLA+ and its standard modules do.
 */
const isStrictOperator = ({ kind, uid }: OperatorRef, model: SpecModel): boolean => {
  const definition = model.definitions.get(uid);
  return kind === "builtin" || (definition !== undefined && isStandardModule(definition.at.module));
};

const isSymbol = (expression: Expression): boolean =>
  expression.kind === "apply" && expression.operands.length === 0 && expression.bound.length === 0;

/**
 * Returns whether a term's value helps to explain a failure. Literals do not, nor do terms that have the same
 * value in every state and instance.
 */
const isInformative = (term: Expression, context: ExplanationContext): boolean => !isConstant(term, context);

const isEvaluable = ({ kind, level }: Expression, { maxLevel = 1 }: ExplanationContext): boolean =>
  level <= maxLevel && kind === "apply";

const locationKey = ({ at }: Expression): string =>
  `${at.module}:${at.line}:${at.column}:${at.endLine}:${at.endColumn}`;
