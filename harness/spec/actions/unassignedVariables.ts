import {
  isConjunction,
  isDisjunction,
  collectReachable,
  type Definition,
  type Expression,
  type SpecModel,
} from "../syntax/expression.ts";
import type { SourceRange } from "../../tlc/messages.ts";
import { isLiteralFalse } from "./actionContext.ts";

/** A branch of an action, or an initial predicate, and the variables that it does not mention. */
export interface UnassignedVariables {
  readonly at: SourceRange;
  readonly variables: readonly string[];
}

/**
 * Finds the variables that a branch of Next certainly leaves unassigned, because no primed expression,
 * UNCHANGED or operator argument refers to them. TLC cannot compute such a step. Variables that are
 * unassigned only in some states are left for TLC to report.
 */
export const unassignedInNext = (next: Expression, model: SpecModel): readonly UnassignedVariables[] =>
  checkBranches(next, { model, assignedOutside: [], callStack: [] });

export const unassignedInInit = (
  init: readonly Expression[],
  model: SpecModel,
): readonly UnassignedVariables[] => {
  const [first] = init;
  const variables = variablesExcept(mentionedVariables(init, model), model);
  return first === undefined || variables.length === 0 ? [] : [{ at: first.at, variables }];
};

const variablesExcept = (uids: readonly string[], { variables }: SpecModel): readonly string[] =>
  variables.filter(({ uid }) => !uids.includes(uid)).map(({ name }) => name);

interface Context {
  readonly model: SpecModel;
  /** The UIDs of the variables that the enclosing expressions may assign. */
  readonly assignedOutside: readonly string[];
  /** The UIDs of the enclosing definitions. */
  readonly callStack: readonly string[];
}

const checkBranches = (expression: Expression, context: Context): readonly UnassignedVariables[] => {
  const { model, assignedOutside, callStack } = context;
  if (expression.kind === "let") return checkBranches(expression.body, context);
  if (expression.kind !== "apply" || expression.level < 2) return checkBranch(expression, context);
  const { operator, operands } = expression;
  if (isDisjunction(expression) || operator.name === "$BoundedExists")
    return operands.flatMap((branch) => checkBranches(branch, context));
  if (operator.name === "$IfThenElse")
    return operands.slice(1).flatMap((branch) => checkBranches(branch, context));
  if (isConjunction(expression)) {
    const branchingConjunct = operands.findLast(mayBranch);
    if (branchingConjunct === undefined) return checkBranch(expression, context);
    const otherConjuncts = operands.filter((operand) => operand !== branchingConjunct);
    const additionalUids = otherConjuncts.flatMap((operand) => [...assignedVariables(operand, model)]);
    return checkBranches(branchingConjunct, {
      ...context,
      assignedOutside: [...assignedOutside, ...additionalUids],
    });
  }
  const definition = operator.kind === "defined" ? model.definitions.get(operator.uid) : undefined;
  if (definition === undefined || !canExpand(definition, callStack)) return checkBranch(expression, context);
  const additionalUids = mentionedVariables(operands, model);
  const bodyContext = {
    model,
    assignedOutside: [...assignedOutside, ...additionalUids],
    callStack: [...callStack, definition.uid],
  };
  return checkBranches(definition.body, bodyContext);
};

/**
 * Returns whether a definition can be expanded. The body of an instance refers to its own variables, so it is
 * treated as a unit.
 */
const canExpand = ({ uid, recursive, body }: Definition, callStack: readonly string[]): boolean =>
  !recursive && body.kind !== "substitution" && body.kind !== "opaque" && !callStack.includes(uid);

/** Returns whether a conjunct is an action that may have several branches. */
const mayBranch = (operand: Expression): boolean =>
  operand.kind === "apply" &&
  operand.level === 2 &&
  (isDisjunction(operand) ||
    operand.operator.kind === "defined" ||
    ["$BoundedExists", "$IfThenElse"].includes(operand.operator.name));

/**
 * Checks a single branch. A branch that assigns no variable at all is a predicate that may never be true, so
 * it is not reported. Neither is the literal FALSE.
 */
const checkBranch = (
  expression: Expression,
  { model, assignedOutside }: Context,
): readonly UnassignedVariables[] => {
  if (isLiteralFalse(expression)) return [];
  const variables = variablesExcept([...assignedOutside, ...assignedVariables(expression, model)], model);
  return variables.length > 0 && variables.length < model.variables.length
    ? [{ at: expression.at, variables }]
    : [];
};

/**
 * Returns the UIDs of the variables that an expression may assign: those in primed expressions and UNCHANGED,
 * and those in operator arguments and substitutions, which may be primed in the body.
 */
export const assignedVariables = (expression: Expression, model: SpecModel): ReadonlySet<string> =>
  new Set(
    mentionedVariables(
      collectReachable([expression], model, isStateLevel).expressions.flatMap(possiblyPrimed),
      model,
    ),
  );

const isStateLevel = (part: Expression): boolean =>
  part.kind === "apply" && part.level < 2 && part.operator.kind !== "parameter";

/**
 * Returns the subexpressions that refer to the next state, or that may do so inside the operator to which
 * they are passed.
 */
const possiblyPrimed = (expression: Expression): readonly Expression[] => {
  if (expression.kind === "substitution") return expression.substitutions.map(({ value }) => value);
  if (expression.kind !== "apply") return [];
  const { operator, operands } = expression;
  const mayPrime = operator.kind !== "builtin" || operator.name === "'" || operator.name === "UNCHANGED";
  return mayPrime ? operands : [];
};

/** Returns the UIDs of all variables that the expressions use, directly or indirectly. */
const mentionedVariables = (expressions: readonly Expression[], model: SpecModel): readonly string[] => {
  const { symbols } = collectReachable(expressions, model);
  return model.variables.flatMap(({ uid }) => (symbols.has(uid) ? [uid] : []));
};
