import {
  branchesInNext,
  conditionalBranches,
  enterBoundGroup,
  enterBranch,
  enterCall,
  type ActionContext,
  type ExpressionInContext,
} from "./actionContext.ts";
import { conjunctsOf, enterConjunct, enterDefinitions } from "./actions.ts";
import {
  collectReachable,
  isConjunction,
  isDisjunction,
  type Application,
  type BoundGroup,
  type Expression,
  type SpecModel,
} from "../syntax/expression.ts";
import { printExpression, resolveCall } from "../syntax/printExpression.ts";
import { ifPrintable } from "../syntax/scope.ts";

// A *pick* is a symbol that an existential quantifier inside an action binds. Moving the quantifier to the outside
// preserves the steps: `(\E a : P) /\ Q` equals `\E a : (P /\ Q)`, because bound symbols have unique names, and a
// conjunction distributes over the alternatives of a disjunction, an IF or a CASE.

/** One way through the body of an action, up to a formula without further picks. Its context has the rest of the step. */
export interface Route extends ExpressionInContext {
  /** The body with the structure that coverage expects, in which the other alternatives are FALSE. */
  readonly outline: string;
  /** The picks that a step on the route may make, but that the context does not bind. */
  readonly hidden: readonly string[];
  /** The formulas at which the route ends in earlier conjuncts. */
  readonly earlierEnds: readonly Expression[];
}

export interface RouteOptions {
  /** With more routes than this, the alternatives are not entered. */
  readonly maxRoutes: number;
  /** Whether to enter all conjuncts with picks, and to stop at a name that is taken. Otherwise only the first is entered. */
  readonly entersAll: boolean;
  /** The names of the action's parameters, and of the picks so far. */
  readonly taken: readonly string[];
}

/** Returns the routes through a formula, which together have exactly its steps. */
export const routesThrough = (part: ExpressionInContext, options: RouteOptions): readonly Route[] => {
  const { body, context } = part;
  const hidden = picksIn(body, context.scope.model);
  const routes = hidden.length === 0 ? null : ifPrintable(() => innerRoutes(part, options), null);
  return routes !== null && routes.length <= options.maxRoutes
    ? routes
    : [{ ...part, outline: printExpression(body, context.scope), hidden, earlierEnds: [] }];
};

const namesOf = (groups: readonly BoundGroup[], model: SpecModel): readonly string[] =>
  groups.flatMap(({ uids }) => uids.map((uid) => model.parameters.get(uid)?.name ?? uid));

/** Returns a name for each quantified symbol, so a name may occur several times. */
export const picksIn = (action: Expression, model: SpecModel): readonly string[] =>
  collectReachable([action], model, ({ level }) => level < 2).expressions.flatMap((part) =>
    part.kind === "apply" && part.operator.name === "$BoundedExists" ? namesOf(part.bound, model) : [],
  );

const enter = (body: Expression, context: ActionContext, options: RouteOptions): readonly Route[] =>
  routesThrough({ body, context: { ...context, route: [...context.route, body.at] } }, options);

/** Returns null if the formula cannot be entered. */
const innerRoutes = (part: ExpressionInContext, options: RouteOptions): readonly Route[] | null => {
  const unwrapped = enterDefinitions(part.body, part.context);
  if (unwrapped?.body.kind !== "apply") return null;
  const { body } = unwrapped;
  const context = { ...unwrapped.context, route: [...unwrapped.context.route, body.at] };
  const { operator, operands, bound } = body;
  if (operator.name === "$BoundedExists") {
    const names = namesOf(bound, context.scope.model);
    if (options.entersAll && names.some((name) => options.taken.includes(name))) return null;
    const inner = { ...options, taken: [...options.taken, ...names] };
    return operands
      .flatMap((formula) => enter(formula, bound.reduce(enterBoundGroup, context), inner))
      .map((route) => ({
        ...route,
        outline: `\\E Conf_pick${context.binders.length} \\in {0} : (${route.outline})`,
      }));
  }
  if (isConjunction(body)) return routesThroughConjuncts(body, context, options);
  const call =
    operator.kind === "defined" && !isDisjunction(body) ? resolveCall(body, context.scope) : undefined;
  if (call === undefined) return routesThroughAlternatives(body, context, options);
  const inner = enterCall(call, operands, context);
  return inner && enter(call.definition.body, inner, options);
};

const routesThroughAlternatives = (
  choice: Application,
  context: ActionContext,
  options: RouteOptions,
): readonly Route[] | null => {
  const all = conditionalBranches(choice)?.map(({ body }) => body) ?? choice.operands;
  const arms = isDisjunction(choice)
    ? all.map((body) => ({ body, context: enterBranch(context, body) }))
    : branchesInNext(choice, { ...context, isInNext: true });
  if (arms === null) return null;
  return arms.flatMap((arm) =>
    enter(arm.body, arm.context, options).map((route) => ({
      ...route,
      outline: all.map((other) => (other === arm.body ? `(${route.outline})` : "FALSE")).join(" \\/ "),
    })),
  );
};

/** A route through the conjuncts so far, with the outline of each conjunct. */
type PartialRoute = Omit<Route, "outline"> & { readonly outlines: readonly string[] };

const routesThroughConjuncts = (
  conjunction: Application,
  context: ActionContext,
  options: RouteOptions,
): readonly Route[] | null => {
  const { scope } = context;
  const texts = conjunction.operands.map((conjunct) => printExpression(conjunct, scope));
  let routes: readonly PartialRoute[] | undefined;
  let { taken } = options;
  for (const [index, conjunct] of conjunctsOf(conjunction, context).entries()) {
    const picks = picksIn(conjunct.formula, scope.model);
    if (picks.length === 0) continue;
    const own = enterConjunct(conjunct, context);
    const inner = { ...options, taken, maxRoutes: options.maxRoutes / (routes?.length ?? 1) };
    const extend = (previous?: PartialRoute): readonly PartialRoute[] =>
      enter(conjunct.formula, previous ? continueAfter(previous, own) : own, inner).map((route) => ({
        ...route,
        outlines: (previous?.outlines ?? texts).with(index, route.outline),
        hidden: [...(previous?.hidden ?? []), ...route.hidden],
        earlierEnds: [...(previous ? [...previous.earlierEnds, previous.body] : []), ...route.earlierEnds],
      }));
    const skip = (route: PartialRoute): PartialRoute => ({ ...route, hidden: [...route.hidden, ...picks] });
    routes = routes === undefined ? extend() : routes.flatMap(options.entersAll ? extend : skip);
    taken = [...taken, ...picks];
  }
  return (
    routes?.map(({ outlines, ...route }) => ({
      ...route,
      outline: outlines.map((text) => `(${text})`).join(" /\\ "),
    })) ?? null
  );
};

/** Returns the context of a later conjunct, moved inside the quantifiers of a route through the earlier ones. */
const continueAfter = ({ body, context }: ExpressionInContext, conjunct: ActionContext): ActionContext => {
  const { binders, route, before, after, scope } = context;
  const between = after.slice(0, after.length - conjunct.after.length - 1);
  return { ...conjunct, binders, route, before: [...before, printExpression(body, scope), ...between] };
};
