import {
  isConjunction,
  isDisjunction,
  reachOf,
  type Definition,
  type Expression,
  type SpecModel,
} from "./expression.ts";
import type { SourceRange } from "../tlc/messages.ts";
import { isNever } from "./actionContext.ts";

/** A branch of a step, or an initial predicate, that does not mention some variables. */
export interface Unassigned {
  readonly at: SourceRange;
  readonly variables: readonly string[];
}

/**
 * Variables that a branch of Next certainly leaves unassigned: it has no primed expression, UNCHANGED or operand that
 * refers to them. TLC cannot take such a step. Variables that are only sometimes unassigned are left to TLC.
 */
export const unassignedInNext = (next: Expression, model: SpecModel): readonly Unassigned[] =>
  openWays(next, { model, beside: [], inside: [] });

export const unassignedInInit = (init: readonly Expression[], model: SpecModel): readonly Unassigned[] => {
  const [first] = init;
  const variables = variablesBut(mentioned(init, model), model);
  return first === undefined || variables.length === 0 ? [] : [{ at: first.at, variables }];
};

const variablesBut = (known: readonly string[], { variables }: SpecModel): readonly string[] =>
  variables.filter(({ uid }) => !known.includes(uid)).map(({ name }) => name);

interface Context {
  readonly model: SpecModel;
  /** Variables that the expressions around this one mention, by SANY's number. */
  readonly beside: readonly string[];
  /** Enclosing definitions, by SANY's number. */
  readonly inside: readonly string[];
}

const openWays = (expression: Expression, context: Context): readonly Unassigned[] => {
  const { model, beside, inside } = context;
  if (expression.kind === "let") return openWays(expression.body, context);
  if (expression.kind !== "apply" || expression.level < 2) return openIn(expression, context);
  const { operator, operands } = expression;
  if (isDisjunction(expression) || operator.name === "$BoundedExists")
    return operands.flatMap((way) => openWays(way, context));
  if (operator.name === "$IfThenElse") return operands.slice(1).flatMap((way) => openWays(way, context));
  if (isConjunction(expression)) {
    const choice = operands.findLast(isChoice);
    if (choice === undefined) return openIn(expression, context);
    const others = operands.filter((operand) => operand !== choice);
    const more = others.flatMap((operand) => [...assigned(operand, model)]);
    return openWays(choice, { ...context, beside: [...beside, ...more] });
  }
  const definition = operator.kind === "defined" ? model.definitions.get(operator.uid) : undefined;
  if (definition === undefined || !canEnter(definition, inside)) return openIn(expression, context);
  const more = mentioned(operands, model);
  const within = { model, beside: [...beside, ...more], inside: [...inside, definition.uid] };
  return openWays(definition.body, within);
};

/** Bodies of instances refer to their own variables: they are treated as a whole. */
const canEnter = ({ uid, recursive, body }: Definition, inside: readonly string[]): boolean =>
  !recursive && body.kind !== "substitution" && body.kind !== "opaque" && !inside.includes(uid);

const isChoice = (operand: Expression): boolean =>
  operand.kind === "apply" &&
  operand.level === 2 &&
  (isDisjunction(operand) ||
    operand.operator.kind === "defined" ||
    ["$BoundedExists", "$IfThenElse"].includes(operand.operator.name));

/** A branch that mentions no variable at all is a condition, and perhaps never true; FALSE never is. */
const openIn = (expression: Expression, { model, beside }: Context): readonly Unassigned[] => {
  if (isNever(expression)) return [];
  const variables = variablesBut([...beside, ...assigned(expression, model)], model);
  return variables.length > 0 && variables.length < model.variables.length
    ? [{ at: expression.at, variables }]
    : [];
};

/** Numbers of variables in primed expressions, UNCHANGED, operands and substitutions, which may be primed inside. */
export const assigned = (expression: Expression, model: SpecModel): ReadonlySet<string> =>
  new Set(mentioned(reachOf([expression], model, isOfOneState).expressions.flatMap(primedIn), model));

const isOfOneState = (part: Expression): boolean =>
  part.kind === "apply" && part.level < 2 && part.operator.kind !== "parameter";

/** Parts that refer to the next state, or may do so inside the operator they are passed to. */
const primedIn = (expression: Expression): readonly Expression[] => {
  if (expression.kind === "substitution") return expression.substitutions.map(({ value }) => value);
  if (expression.kind !== "apply") return [];
  const { operator, operands } = expression;
  const takes = operator.kind !== "builtin" || operator.name === "'" || operator.name === "UNCHANGED";
  return takes ? operands : [];
};

/** All variables that some expressions use, directly or indirectly. */
const mentioned = (expressions: readonly Expression[], model: SpecModel): readonly string[] => {
  const { symbols } = reachOf(expressions, model);
  return model.variables.flatMap(({ uid }) => (symbols.has(uid) ? [uid] : []));
};
