import type { ActionContext, ExpressionInContext } from "./actionContext.ts";
import {
  conjunctsOf,
  enterArgument,
  enterBoundGroup,
  enterBranch,
  enterBranches,
  enterCall,
  enterConjunct,
  enterDefinitions,
  isRepeatedCall,
} from "./enterFormula.ts";
import { isUnfoldedCall, isUnfoldedLet, testsNextState } from "./actions.ts";
import { alternativesOf, hasSymbol, picksIn, selectedIn, type PickSymbol } from "./pickSymbols.ts";
import { isConjunction, isDisjunction, type Application, type Expression } from "../syntax/expression.ts";
import { printExpression, resolveCall } from "../syntax/printExpression.ts";
import { ifPrintable, type Scope } from "../syntax/scope.ts";

// A *pick* is a symbol that an existential quantifier inside an action binds. Moving the quantifier to the outside
// preserves the steps: `(\E a : P) /\ Q` equals `\E a : (P /\ Q)`, because bound symbols have unique names, and a
// conjunction distributes over the alternatives of a disjunction, an IF or a CASE.

/** One way through the body of an action, up to a formula without further picks. Its context has the rest of the step. */
export interface Route extends ExpressionInContext {
  /** The body with the structure that coverage expects, in which the other alternatives are FALSE. */
  readonly outline: string;
  /** The picks that a step on the route may make, but that the context does not bind. */
  readonly hidden: readonly PickSymbol[];
  /** The formulas at which the route ends in earlier conjuncts. */
  readonly earlierEnds: readonly Expression[];
}

export interface RouteOptions {
  /** With more routes than this, the alternatives are not entered. */
  readonly maxRoutes: number;
  /**
   * Whether to enter only the forms that are unfolded for the leaves. The picks that a Quint spec exposes, and those that
   * steer a simulation, must not change between releases.
   */
  readonly keepsToLeafForms?: boolean;
  /** The symbols to reach. Without them, a route enters every quantifier, but only the first conjunct with picks. */
  readonly symbols?: readonly PickSymbol[];
  /** Those of `symbols` for which there is also a route that leaves their conjunct whole. */
  readonly rivals?: readonly PickSymbol[];
}

/** Returns the routes through a formula, which together have exactly its steps. */
export const routesThrough = (part: ExpressionInContext, options: RouteOptions): readonly Route[] => {
  const { body, context } = part;
  const hidden = picksAndTestsIn(body, context.scope, options);
  const routes = hidden.length === 0 ? null : ifPrintable(() => innerRoutes(part, options), null);
  return routes !== null && routes.length <= options.maxRoutes
    ? routes
    : [{ ...part, outline: printExpression(body, context.scope), hidden, earlierEnds: [] }];
};

const picksAndTestsIn = (
  formula: Expression,
  scope: Scope,
  { symbols }: RouteOptions,
): readonly PickSymbol[] => [
  ...picksIn(formula, scope),
  ...(symbols ? selectedIn(formula, symbols, scope).filter(({ isTest }) => isTest) : []),
];

const enter = (body: Expression, context: ActionContext, options: RouteOptions): readonly Route[] =>
  routesThrough({ body, context: { ...context, route: [...context.route, body.at] } }, options);

/** Returns null if the formula cannot be entered. */
const innerRoutes = (part: ExpressionInContext, options: RouteOptions): readonly Route[] | null => {
  const entersAll = options.keepsToLeafForms !== true;
  const unwrapped = enterDefinitions(part.body, part.context, entersAll ? () => true : isUnfoldedLet);
  if (unwrapped?.body.kind !== "apply") return null;
  const { body } = unwrapped;
  const context = { ...unwrapped.context, route: [...unwrapped.context.route, body.at] };
  const { operator, operands, bound } = body;
  if (operator.name === "$BoundedExists") {
    if (options.symbols && selectedIn(body, options.symbols, context.scope).length === 0) return null;
    return operands
      .flatMap((formula) => enter(formula, bound.reduce(enterBoundGroup, context), options))
      .map((route) => ({
        ...route,
        outline: `\\E Conf_pick${context.binders.length} \\in {0} : (${route.outline})`,
      }));
  }
  if (isConjunction(body))
    return (
      routesThroughConjuncts(body, context, options)?.map(({ outlines, ...route }) => ({
        ...route,
        outline: outlines.map((text) => `(${text})`).join(" /\\ "),
      })) ?? null
    );
  const call =
    operator.kind === "defined" && !isDisjunction(body) ? resolveCall(body, context.scope) : undefined;
  if (call !== undefined)
    return (entersAll ? !isRepeatedCall(call, body, context) : isUnfoldedCall(call, context))
      ? enter(call.definition.body, enterCall(call, body, context), options)
      : null;
  const argument = entersAll && operator.kind === "parameter" ? enterArgument(body, context) : null;
  if (argument !== null) return enter(argument.body, argument.context, options);
  return entersAll || !testsNextState(body) ? routesThroughAlternatives(body, context, options) : null;
};

const routesThroughAlternatives = (
  choice: Application,
  context: ActionContext,
  options: RouteOptions,
): readonly Route[] | null => {
  const all = alternativesOf(choice) ?? [];
  const arms = isDisjunction(choice)
    ? all.map(({ body }) => ({ body, context: enterBranch(context, body) }))
    : enterBranches(choice, context);
  if (arms === null) return null;
  const enterArm = (arm: ExpressionInContext): readonly Route[] => {
    const test = all.find(({ body }) => body === arm.body)?.test;
    // A condition holds in its arm, so it can be repeated there as a conjunct.
    const routes =
      test && picksAndTestsIn(test, context.scope, options).length > 0
        ? routesThroughConjuncts({ ...choice, operands: [test, arm.body] }, arm.context, options)
        : undefined;
    return (
      routes?.map(({ outlines: [, outline = ""], ...route }) => ({ ...route, outline })) ??
      enter(arm.body, arm.context, options)
    );
  };
  return arms.flatMap((arm) =>
    enterArm(arm).map((route) => ({
      ...route,
      outline: all.map((other) => (other.body === arm.body ? `(${route.outline})` : "FALSE")).join(" \\/ "),
    })),
  );
};

/** A route through the conjuncts so far, with the outline of each conjunct. */
type PartialRoute = Omit<Route, "outline"> & { readonly outlines: readonly string[] };

const routesThroughConjuncts = (
  conjunction: Application,
  context: ActionContext,
  options: RouteOptions,
): readonly PartialRoute[] | undefined => {
  const { scope } = context;
  const texts = conjunction.operands.map((conjunct) => printExpression(conjunct, scope));
  let routes: readonly PartialRoute[] | undefined;
  for (const [index, conjunct] of conjunctsOf(conjunction, context).entries()) {
    const picks = picksAndTestsIn(conjunct.formula, scope, options);
    if (picks.length === 0) continue;
    const own = enterConjunct(conjunct, context);
    const inner = { ...options, maxRoutes: options.maxRoutes / (routes?.length ?? 1) };
    const isOptional =
      picks.every(({ isTest }) => isTest) && picks.some(({ uid }) => hasSymbol(options.rivals ?? [], uid));
    const variants = isOptional ? [inner, { ...inner, symbols: [] }] : [inner];
    const extend = (previous?: PartialRoute): readonly PartialRoute[] =>
      variants
        .flatMap((variant) => enter(conjunct.formula, previous ? continueAfter(previous, own) : own, variant))
        .map((route) => ({
          ...route,
          outlines: (previous?.outlines ?? texts).with(index, route.outline),
          hidden: [...(previous?.hidden ?? []), ...route.hidden],
          earlierEnds: [...(previous ? [...previous.earlierEnds, previous.body] : []), ...route.earlierEnds],
        }));
    const skip = (route: PartialRoute): PartialRoute => ({ ...route, hidden: [...route.hidden, ...picks] });
    routes = routes === undefined ? extend() : routes.flatMap(options.symbols ? extend : skip);
  }
  return routes;
};

/** Returns the context of a later conjunct, moved inside the quantifiers of a route through the earlier ones. */
const continueAfter = ({ body, context }: ExpressionInContext, conjunct: ActionContext): ActionContext => {
  const { binders, route, before, after, scope } = context;
  const between = after.slice(0, after.length - conjunct.after.length - 1);
  return { ...conjunct, binders, route, before: [...before, printExpression(body, scope), ...between] };
};
