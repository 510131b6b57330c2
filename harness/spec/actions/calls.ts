import { memoizeByIdentity } from "../../common/collections.ts";
import type { SourceRange } from "../../tlc/messages.ts";
import {
  flatConjuncts,
  isConjunction,
  isDisjunction,
  locationKey,
  type Application,
  type Definition,
  type Expression,
  type SpecModel,
} from "../syntax/expression.ts";
import { resolveCall } from "../syntax/printExpression.ts";
import { ifPrintable, type Scope, type ScopedExpression } from "../syntax/scope.ts";
import { definingModule, isStandardModule } from "../syntax/specModel.ts";
import { actionArgumentsUsedBy, isActionIn } from "./actionArguments.ts";
import { conditionalBranches, type ActionContext } from "./actionContext.ts";
import {
  conjunctsOf,
  enterArgument,
  enterBoundGroup,
  enterBranch,
  enterBranches,
  enterCall,
  enterConjunct,
  enterLet,
  enterSubstitution,
  isRepeatedCall,
  isUnchanged,
} from "./enterFormula.ts";

// Finds every call of an action in the next-state relation. Each step of the walk keeps the steps of Next that pass
// through the subformula: `P /\ (A \/ B)` has the steps `P /\ A`, and so on for quantifiers, branches, definitions and
// arguments. A call with its context is therefore a part of Next, and the calls of an action together have all its steps.

export interface ActionCall extends Position {
  readonly body: Application;
}

export interface ActionCalls {
  readonly calls: readonly ActionCall[];
  /** The definitions that have further calls, in a form that the walk cannot enter. */
  readonly untried: ReadonlySet<Definition>;
}

/** Operators that call each other in several branches can have exponentially many routes. */
const MAX_CALLS = 5_000;

/** The properties of the place where a formula is written. */
interface Place {
  /** The route to this place, which does not lead through the wrappers that receive the formula. */
  readonly site: readonly SourceRange[];
  /** Whether an action conjoins the formula with a further change of the state. */
  readonly isPart: boolean;
  /** The outermost operator around the formula whose body is a conjunction, other than Next. */
  readonly owner?: string | undefined;
  /** Whether such an operator has a condition of its own. */
  readonly isGuarded: boolean;
  /** The actions that are conjoined with the formula. */
  readonly neighbors: readonly Expression[];
  readonly isInNext: boolean;
  /** For each parameter, the place of its argument. */
  readonly ofArguments: ReadonlyMap<string, Place>;
}

/** A formula in Next. */
export interface Position {
  readonly body: Expression;
  readonly context: ActionContext;
  readonly place: Place;
}

export const findCalls = (next: Expression, root: ActionContext): ActionCalls => {
  const calls: ActionCall[] = [];
  const untried = new Set<Definition>();
  const visit = (position: Position): void => {
    const { body, context } = position;
    const action = calledAction(body, context.scope);
    const isListed = calls.length < MAX_CALLS && !bindsSymbolTwice(context);
    if (isListed && action !== undefined && body.kind === "apply") calls.push({ ...position, body });
    const inner = isListed ? positionsInside(position) : null;
    if (inner !== null) inner.filter(({ body, context }) => takesAction(body, context.scope)).forEach(visit);
    // The calls of a recursive action in its own body are parts of its step.
    else
      for (const taken of actionsTakenBy({ expression: body, scope: context.scope }))
        if (!isListed || taken !== action) untried.add(taken);
  };
  const place = {
    site: [],
    isPart: false,
    isGuarded: false,
    neighbors: [],
    isInNext: true,
    ofArguments: new Map(),
  };
  visit(withOwnLocation({ body: next, context: root, place }));
  return { calls, untried };
};

/** Returns the alternatives of a formula, or the conjuncts that take an action. Returns null if it cannot be entered. */
export const positionsInside = (position: Position): readonly Position[] | null =>
  ifPrintable(() => innerPositions(position), null)?.map(withOwnLocation) ?? null;

const withOwnLocation = ({ body, context, place }: Position): Position => ({
  body,
  context: { ...context, route: [...context.route, body.at] },
  place: { ...place, site: [...place.site, body.at] },
});

export const routeKey = (route: readonly SourceRange[]): string =>
  route.map((at) => `${locationKey(at)}-${at.endLine}:${at.endColumn};`).join("");

const innerPositions = ({ body, context, place }: Position): readonly Position[] | null => {
  if (body.kind === "substitution")
    return [{ body: body.body, context: enterSubstitution(body, context), place }];
  if (body.kind === "let") return [{ body: body.body, context: enterLet(body, context), place }];
  if (body.kind !== "apply") return null;
  const { operator, operands, bound } = body;
  if (isConjunction(body)) return conjunctPositions(body, context, place);
  if (isDisjunction(body))
    return operands.map((part) => ({
      body: part,
      context: enterBranch(context, part, operands.length === 1),
      place,
    }));
  if (operator.name === "$BoundedExists")
    return operands.map((part) => ({ body: part, context: bound.reduce(enterBoundGroup, context), place }));
  const argument = enterArgument(body, context);
  if (argument !== null) return [{ ...argument, place: place.ofArguments.get(operator.uid) ?? place }];
  return (
    enterBranches(body, context)?.map((branch) => ({ ...branch, place })) ??
    bodyPositions(body, context, place)
  );
};

/** An operator that only leaves variables unchanged is merely a part of a change next to it, even directly in Next. */
const conjunctPositions = (
  conjunction: Application,
  context: ActionContext,
  place: Place,
): readonly Position[] => {
  const { scope } = context;
  const changes = conjunction.operands.filter((part) => isActionIn(part, scope) && !isUnchanged(part, scope));
  const isPart = place.isPart || (changes.length > 1 && !place.isInNext);
  return conjunctsOf(conjunction, context)
    .filter(({ formula }) => takesAction(formula, scope))
    .map((conjunct) => ({
      body: conjunct.formula,
      context: enterConjunct(conjunct, context),
      place: {
        ...place,
        isPart: isPart || (changes.length > 0 && !changes.includes(conjunct.formula)),
        neighbors: [...place.neighbors, ...changes.filter((part) => part !== conjunct.formula)],
      },
    }));
};

const bodyPositions = (
  call: Application,
  context: ActionContext,
  place: Place,
): readonly Position[] | null => {
  const resolved = call.operator.kind === "builtin" ? undefined : resolveCall(call, context.scope);
  if (resolved === undefined || isRepeatedCall(resolved, call, context)) return null;
  const { name, body, parameters } = resolved.definition;
  if (body.kind === "opaque") return null;
  const isEntireNext = context.isEntireNext || context.options.relations.has(resolved.definition.uid);
  const inner = enterCall(resolved, call, { ...context, isEntireNext });
  const ofArguments = new Map([...place.ofArguments, ...parameters.map(({ uid }) => [uid, place] as const)]);
  const { isInNext } = inner;
  const conjuncts = !isInNext && body.kind === "apply" && isConjunction(body) ? flatConjuncts(body) : [];
  const asOwner = conjuncts.length > 0 && {
    owner: place.owner ?? name,
    isGuarded: place.isGuarded || conjuncts.some((conjunct) => !isActionIn(conjunct, inner.scope)),
  };
  return [{ body, context: inner, place: { ...place, ...asOwner, isInNext, ofArguments } }];
};

/** A formula that is used twice would have its second quantifier inside the first, which TLA+ does not allow. */
export const bindsSymbolTwice = ({ binders, before, after }: ActionContext): boolean =>
  binders.some(
    ({ text, names, guardCount }, index) =>
      binders.slice(index + 1).some((inner) => inner.names[0] === names[0]) ||
      [...before.slice(guardCount), ...after].some((conjunct) => conjunct.includes(`\\E ${text}`)),
  );

/** Returns the action that a formula applies by name. */
const calledAction = (formula: Expression, scope: Scope): Definition | undefined => {
  const isCall = formula.kind === "apply" && formula.operator.kind === "defined";
  return isCall && isActionIn(formula, scope)
    ? usersDefinition(formula.operator.uid, scope.model)
    : undefined;
};

const usersDefinition = (uid: string, { definitions }: SpecModel): Definition | undefined => {
  const definition = definitions.get(uid);
  return definition === undefined || isStandardModule(definingModule(definition)) ? undefined : definition;
};

const takesAction = (formula: Expression, scope: Scope): boolean =>
  actionsTakenBy({ expression: formula, scope }).length > 0;

/** Returns the operators whose steps a formula may take. This excludes those that it only tests. */
const actionsTakenBy = ({ expression, scope }: ScopedExpression): readonly Definition[] => [
  ...calledOperators(scope.model)(expression),
  ...actionArgumentsUsedBy(expression, scope).flatMap(actionsTakenBy),
];

const calledOperators = memoizeByIdentity((model: SpecModel) =>
  memoizeByIdentity((root: Expression): ReadonlySet<Definition> => {
    const called = new Set<Definition>();
    const visit = (expression: Expression): void => {
      if (expression.kind === "substitution") expression.substitutions.forEach(({ value }) => visit(value));
      if (expression.kind === "let" || expression.kind === "substitution") visit(expression.body);
      if (expression.kind === "apply" && expression.level === 2) takenOperands(expression).forEach(visit);
      const definition =
        "operator" in expression ? usersDefinition(expression.operator.uid, model) : undefined;
      if (definition === undefined || called.has(definition)) return;
      if (Math.max(definition.level, expression.level) !== 2) return;
      called.add(definition);
      visit(definition.body);
    };
    visit(root);
    return called;
  }),
);

const ACTION_FORMS = new Set([
  "$BoundedExists",
  "$UnboundedExists",
  "$BoundedForall",
  "$SquareAct",
  "$AngleAct",
]);

const takenOperands = (expression: Application): readonly Expression[] => {
  const { operator, operands } = expression;
  if (operator.kind !== "builtin" || ACTION_FORMS.has(operator.name)) return operands;
  if (isConjunction(expression) || isDisjunction(expression)) return operands;
  if (operator.name === "=>") return operands.slice(1);
  return conditionalBranches(expression)?.map(({ body }) => body) ?? [];
};
