import { memoizeByIdentity } from "../../common/collections.ts";
import {
  bindArguments,
  makeApplication,
  makeCall,
  collectReachable,
  type SpecModel,
  type Application,
  type Expression,
  type Substitution,
} from "../syntax/expression.ts";
import { printExpression } from "../syntax/printExpression.ts";
import { bind, bindExpressions, type Scope, type ScopedExpression } from "../syntax/scope.ts";

// A wrapper such as `Logged(step, note) == step /\ last' = note` takes an action as an argument. SANY gives every
// parameter the level of a constant, so only the scope shows that `step` is an action.

/** Returns the actions that are bound to symbols in a scope, by the UID of the symbol. */
export const actionArgumentsIn = memoizeByIdentity(
  ({ expressions = new Map() }: Scope): ReadonlyMap<string, ScopedExpression> =>
    new Map([...expressions].filter(([, { expression, scope }]) => isActionIn(expression, scope))),
);

const symbolsOutsideEnabled = memoizeByIdentity((model: SpecModel) =>
  memoizeByIdentity(
    (expression: Expression) =>
      collectReachable(
        [expression],
        model,
        (part) => part.kind === "apply" && part.operator.name === "ENABLED",
      ).symbols,
  ),
);

/** Returns whether an expression uses a symbol, other than to ask whether it is enabled. */
export const takesSymbol = (expression: Expression, uid: string, model: SpecModel): boolean =>
  symbolsOutsideEnabled(model)(expression).has(uid);

/** Returns the actions for which the symbols of an expression stand. */
export const actionArgumentsUsedBy = (expression: Expression, scope: Scope): readonly ScopedExpression[] =>
  [...actionArgumentsIn(scope)].flatMap(([uid, argument]) =>
    takesSymbol(expression, uid, scope.model) ? argument : [],
  );

/** Returns whether an expression may depend on the next state. */
export const isActionIn = (expression: Expression, scope: Scope): boolean =>
  expression.level >= 2 || actionArgumentsUsedBy(expression, scope).length > 0;

export interface ActionArgumentUse extends ScopedExpression {
  /** If the argument is an operator, the operands of this use. */
  readonly operands: readonly Substitution[];
}

/** Returns the formula that `step` or `F(i)` stands for, or undefined if the operator is not bound to an action. */
export const resolveActionArgument = (
  { operator, operands }: Application,
  scope: Scope,
): ActionArgumentUse | undefined => {
  const argument = actionBoundTo(operator.uid, scope);
  if (argument?.expression.kind !== "operator") return argument && { ...argument, operands: [] };
  const { operator: passed, at } = argument.expression;
  const definition = scope.model.definitions.get(passed.uid);
  if (definition === undefined) return undefined;
  const bindings = bindArguments(definition.parameters, operands);
  const texts = bindings.map(({ uid, value }) => [uid, `(${printExpression(value, scope)})`] as const);
  const parameters = definition.parameters.map(({ uid, name }) =>
    makeApplication({ kind: "parameter", uid, name }, { at, level: 0 }),
  );
  return {
    expression: passed.name === "LAMBDA" ? definition.body : { ...makeCall(definition, parameters), at },
    scope: bindExpressions(bind(argument.scope, texts), bindings, scope),
    operands: bindings,
  };
};

/** Follows an operator that is passed on from one wrapper to another. */
const actionBoundTo = (uid: string, scope: Scope): ScopedExpression | undefined => {
  const argument = actionArgumentsIn(scope).get(uid);
  return argument?.expression.kind === "operator"
    ? (actionBoundTo(argument.expression.operator.uid, argument.scope) ?? argument)
    : argument;
};
