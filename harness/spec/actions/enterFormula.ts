// Each function leads from the context of a formula in Next to the context of one of its parts.

import { memoizeByIdentity } from "../../common/collections.ts";
import {
  bindArguments,
  isConjunction,
  type Application,
  type BoundGroup,
  type Expression,
  type InstanceSubstitution,
  type Let,
  type SpecModel,
  type Substitution,
} from "../syntax/expression.ts";
import {
  bodyScope,
  expandLetDefinition,
  parametersOfInstance,
  printBound,
  printExpression,
  resolveDefinition,
  substitutionScope,
  type Call,
} from "../syntax/printExpression.ts";
import {
  bind,
  bindExpressions,
  freshName,
  rootScope,
  UnprintableError,
  type Scope,
} from "../syntax/scope.ts";
import { isActionIn, resolveActionArgument } from "./actionArguments.ts";
import {
  conditionalBranches,
  isConstant,
  isLiteralFalse,
  type ActionContext,
  type Condition,
  type ExpressionInContext,
  type UnfoldOptions,
} from "./actionContext.ts";
import { relationsIn } from "./relations.ts";

/** Returns the context of the next-state relation. */
export const rootContext = (
  next: Expression,
  model: SpecModel,
  {
    liftsChoicesOf = "none",
    locate = (range) => range,
    relations = relationsIn(model)(next),
  }: UnfoldOptions = {},
): ActionContext => ({
  scope: rootScope(model),
  path: [],
  binders: [],
  before: [],
  after: [],
  conditions: [],
  route: [],
  stateDependent: stateDependentConstants(model),
  isInNext: true,
  isEntireNext: true,
  options: { liftsChoicesOf, locate, relations },
  disjunct: next.at,
  enclosing: [],
});

/** Returns the declared constants that the cfg overrides with a state-dependent operator. */
const stateDependentConstants = ({ constants, definitions }: SpecModel): ReadonlySet<string> =>
  new Set(constants.flatMap(({ uid }) => ((definitions.get(uid)?.level ?? 0) > 0 ? [uid] : [])));

/** A conjunct together with the conjuncts before and after it. */
export interface Conjunct {
  readonly formula: Expression;
  readonly before: readonly Condition[];
  readonly after: readonly Condition[];
}

export const conjunctsOf = ({ operands }: Application, { scope }: ActionContext): readonly Conjunct[] => {
  const conjuncts = operands.map((expression) => ({ expression, scope }));
  return operands.map((formula, index) => ({
    formula,
    before: conjuncts.slice(0, index),
    after: conjuncts.slice(index + 1),
  }));
};

const printConjunct = memoizeByIdentity(({ expression, scope }: Condition): string =>
  printExpression(expression, scope),
);

const isStatePredicate = ({ expression, scope }: Condition): boolean => !isActionIn(expression, scope);

/** Returns the context of a conjunct, which includes its neighboring conjuncts. */
export const enterConjunct = ({ before, after }: Conjunct, context: ActionContext): ActionContext => ({
  ...context,
  before: [...context.before, ...before.map(printConjunct)],
  after: [...after.map(printConjunct), ...context.after],
  conditions: [...context.conditions, ...[...before, ...after].filter(isStatePredicate)],
});

/** Returns the context of the body of a LET. */
export const enterLet = (expression: Let, context: ActionContext): ActionContext => {
  let inner: ActionContext = { ...context, enclosing: [...context.enclosing, expression] };
  for (const uid of expression.definitions) {
    const definition = inner.scope.model.definitions.get(uid);
    if (definition === undefined) throw new UnprintableError(`symbol ${uid}`);
    inner = withStateDependentSymbols(inner, [{ uid, value: definition.body }]);
    const expansion = expandLetDefinition(uid, inner.scope);
    // A definition with parameters is inlined where it is applied.
    if (expansion !== null) inner = { ...inner, scope: bind(inner.scope, [[uid, expansion.text]]) };
  }
  return inner;
};

/** Returns the expression inside any INSTANCE substitutions and LETs, or null if `entersLet` rejects a LET. */
export const enterDefinitions = (
  body: Expression,
  context: ActionContext,
  entersLet: (expression: Let, context: ActionContext) => boolean,
): ExpressionInContext | null => {
  if (body.kind === "substitution")
    return enterDefinitions(body.body, enterSubstitution(body, context), entersLet);
  if (body.kind !== "let") return { body, context };
  return entersLet(body, context) ? enterDefinitions(body.body, enterLet(body, context), entersLet) : null;
};

/** Returns the action for which a parameter of a wrapper stands, or null for any other formula. */
export const enterArgument = (formula: Application, context: ActionContext): ExpressionInContext | null => {
  const argument = resolveActionArgument(formula, context.scope);
  if (argument === undefined) return null;
  const { expression: body, scope, operands } = argument;
  return { body, context: { ...withStateDependentSymbols(context, operands), scope } };
};

/** Returns the context of one disjunct or branch. `isOnlyBranch` is true if there is no other alternative. */
export const enterBranch = (
  context: ActionContext,
  branch: Expression,
  isOnlyBranch = false,
): ActionContext => ({
  ...context,
  isEntireNext: context.isEntireNext && isOnlyBranch,
  disjunct: branch.at,
});

/** Returns the context of the body of an INSTANCE substitution. */
export const enterSubstitution = (
  expression: InstanceSubstitution,
  context: ActionContext,
): ActionContext => ({
  ...withStateDependentSymbols(context, expression.substitutions),
  scope: substitutionScope(expression, context.scope),
  enclosing: [...context.enclosing, { ...expression, prefix: expression.prefix ?? context.scope.prefix }],
});

/**
 * Returns the context inside one group of bound symbols. The groups of a quantifier cannot refer to each
 * other, so binding them one at a time is equivalent to binding them together.
 */
export const enterBoundGroup = (context: ActionContext, group: BoundGroup): ActionContext => {
  const { text, scope } = printBound([group], context.scope);
  const constant = group.domain !== null && isConstantInContext(group.domain, context);
  const names = group.uids.map(freshName);
  const binder = { text, names, constant, guardCount: context.before.length, group, scope: context.scope };
  return {
    ...context,
    scope,
    binders: [...context.binders, binder],
    stateDependent: constant ? context.stateDependent : new Set([...context.stateDependent, ...group.uids]),
  };
};

/**
 * Returns whether an expression has the same value in every state, for fixed values of the enclosing constant
 * binders.
 */
export const isConstantInContext = (
  expression: Expression,
  { scope: { model }, stateDependent }: ActionContext,
): boolean => isConstant(expression, { model, stateDependent });

/** Returns the context in which each substituted symbol is state-dependent if its expression is. */
const withStateDependentSymbols = (
  context: ActionContext,
  substitutions: readonly Substitution[],
): ActionContext => {
  const stateDependentUids = substitutions
    .filter(({ value }) => !isConstantInContext(value, context))
    .map(({ uid }) => uid);
  return { ...context, stateDependent: new Set([...context.stateDependent, ...stateDependentUids]) };
};

/** Returns an operand for each parameter. Null stands for a parameter of an INSTANCE, which is bound in an outer scope. */
export const operandsOfCall = (
  { argumentTexts }: Call,
  { operands }: Application,
): readonly (Expression | null)[] => [...argumentTexts.slice(operands.length).map(() => null), ...operands];

/**
 * Returns whether entering a call might not terminate. The route must end with the call. An override can make a
 * definition recursive without a RECURSIVE declaration.
 */
export const isRepeatedCall = (
  { definition }: Call,
  { at }: Application,
  { route }: ActionContext,
): boolean =>
  definition.recursive || route.slice(0, route.findLastIndex((other) => other !== at) + 1).includes(at);

const argumentsOfCall = (call: Call, application: Application): readonly Substitution[] =>
  bindArguments(call.definition.parameters, operandsOfCall(call, application));

/** Returns the scope of a definition's body, with its parameters bound to the operands of a call. */
export const callScope = (call: Call, application: Application, scope: Scope): Scope =>
  bodyScope(
    call.definition,
    call.argumentTexts,
    bindExpressions(scope, argumentsOfCall(call, application), scope),
  );

/** Returns the context of a definition's body. */
export const enterCall = (call: Call, application: Application, context: ActionContext): ActionContext => {
  const { definition } = call;
  const { parameters, name } = definition;
  const scope = callScope(call, application, context.scope);
  // An operator with parameters counts as an action even if it is the only one in Next.
  const isInNext =
    context.isEntireNext && parameters.length === parametersOfInstance(definition, scope.model).length;
  return {
    ...withStateDependentSymbols(context, argumentsOfCall(call, application)),
    scope,
    path: [...context.path, name],
    isInNext,
    isEntireNext: isInNext,
  };
};

/**
 * Returns the branches of an IF or CASE. The context of each branch includes the conditions that select it. Branches
 * that are literally FALSE are omitted. Returns null for any other expression.
 */
export const enterBranches = (
  expression: Application,
  context: ActionContext,
): readonly ExpressionInContext[] | null => {
  const branches = conditionalBranches(expression);
  if (branches === null) return null;
  const { scope } = context;
  const conditions = branches.map(({ test }) => (test === null ? [] : [{ expression: test, scope }]));
  const print = ({ expression: test, isNegated }: Condition): string =>
    // `= TRUE` makes TLC evaluate the test as a value. As a bare conjunct, a test with \E or \/ would
    // generate one successor for each way of satisfying it.
    isNegated === true ? `~(${printExpression(test, scope)})` : `(${printExpression(test, scope)}) = TRUE`;
  return branches.flatMap(({ body }, index) => {
    if (isLiteralFalse(body)) return [];
    const earlierTests = conditions.slice(0, index).flat();
    const branchConditions = [
      ...earlierTests.map((condition) => ({ ...condition, isNegated: true })),
      ...(conditions[index] ?? []),
    ];
    const branchContext: ActionContext = {
      ...enterBranch(context, body),
      before: [...context.before, ...branchConditions.map(print)],
      conditions: [...context.conditions, ...branchConditions.filter(isStatePredicate)],
    };
    return [{ body, context: branchContext }];
  });
};

/** Returns whether an action only states that variables do not change, as in `UNCHANGED x` or `x' = x`. */
export const isUnchanged = (expression: Expression, scope: Scope): boolean => {
  if (expression.kind !== "apply" || expression.level !== 2) return false;
  const { operator, operands } = expression;
  if (operator.name === "UNCHANGED") return true;
  if (isConjunction(expression)) return operands.every((operand) => isUnchanged(operand, scope));
  const definition = resolveDefinition(operator, scope);
  if (definition !== undefined)
    return definition.parameters.length === 0 && !definition.recursive && isUnchanged(definition.body, scope);
  const [left, right] = operator.name === "=" ? operands : [];
  const [variable] = left?.kind === "apply" && left.operator.name === "'" ? left.operands : [];
  if (variable === undefined || right === undefined) return false;
  return printExpression(variable, scope) === printExpression(right, scope);
};
