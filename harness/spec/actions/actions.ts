import {
  conditionalBranches,
  isLiteralFalse,
  type ActionContext as Context,
  type ActionOccurrence,
  type Binder,
  type ExpressionInContext,
  type NextShape,
  type StepEnvironment,
  type UnfoldOptions,
} from "./actionContext.ts";
import {
  conjunctsOf,
  enterBoundGroup,
  enterBranch,
  enterBranches,
  enterCall,
  enterConjunct,
  enterDefinitions,
  enterLet,
  enterSubstitution,
  isConstantInContext,
  isUnchanged,
  operandsOfCall,
  rootContext,
  type Conjunct,
} from "./enterFormula.ts";
import {
  isConjunction,
  isDisjunction,
  locationKey,
  type Application,
  type Definition,
  type Expression,
  type Let,
  type SpecModel,
} from "../syntax/expression.ts";
import type { SourceRange } from "../../tlc/messages.ts";
import { resolveCall, printExpression, type Call } from "../syntax/printExpression.ts";
import { ifPrintable } from "../syntax/scope.ts";
import { isStandardModule, definingModule } from "../syntax/specModel.ts";

/**
 * Decomposes a next-state relation into actions by unfolding disjunctions, existential quantifiers, LET,
 * INSTANCE and named operators.
 *
 * An operator is unfolded as long as it only combines other named operators. Any other operator is an action,
 * and the named operators inside it name some of its steps but are not counted separately. An anonymous action in Next is
 * named after its location. A next-state relation that another one extends keeps the actions that it has on its own.
 *
 * Drivers, graph files and path files have the names of the leaves, so a change of these rules needs a migration. They
 * only decide under which name a step is counted: calls.ts finds the calls that events and `silent` may name.
 */
export const unfoldNext = (next: Expression, model: SpecModel, options?: UnfoldOptions): NextShape => {
  const context = rootContext(next, model, options);
  return { occurrences: disambiguateByColumn(unfold(next, context).occurrences, context) };
};

/** Returns the occurrence of an operator that is called inside a leaf. */
export const occurrenceOfCall = (call: Application, context: Context): ActionOccurrence | undefined =>
  unfoldCall(call, { ...context, isInNext: false, isEntireNext: false }).occurrences[0];

/**
 * The action occurrences in an expression. `isComplete` is true if they cover every step that the expression
 * allows.
 */
interface Unfolding {
  readonly occurrences: readonly ActionOccurrence[];
  readonly isComplete: boolean;
}

const NOT_UNFOLDED: Unfolding = { occurrences: [], isComplete: false };

/** Marks an occurrence whose steps are counted under another occurrence. */
const markUncounted = (occurrence: ActionOccurrence): ActionOccurrence => ({ ...occurrence, leaf: false });

const combineUnfoldings = (parts: readonly Unfolding[]): Unfolding => ({
  occurrences: parts.flatMap(({ occurrences }) => occurrences),
  isComplete: parts.every(({ isComplete }) => isComplete),
});

/**
 * Returns the action occurrences in an expression. Directly in Next, an anonymous action is named after its
 * location.
 */
const unfold = (expression: Expression, outer: Context): Unfolding => {
  const context = { ...outer, route: [...outer.route, expression.at] };
  if (isLiteralFalse(expression)) return { occurrences: [], isComplete: true };
  const unfolding = ifPrintable(() => unfoldByKind(expression, context), NOT_UNFOLDED);
  if (unfolding.isComplete || !context.isInNext) return unfolding;
  const anonymous = ifPrintable(() => anonymousAction(expression, context), null);
  return anonymous
    ? { occurrences: [anonymous, ...unfolding.occurrences.map(markUncounted)], isComplete: true }
    : NOT_UNFOLDED;
};

const unfoldByKind = (expression: Expression, context: Context): Unfolding => {
  if (expression.kind === "apply") return unfoldApplication(expression, context);
  if (expression.kind === "substitution")
    return unfold(expression.body, enterSubstitution(expression, context));
  return expression.kind === "let" && isUnfoldedLet(expression, context)
    ? unfold(expression.body, enterLet(expression, context))
    : NOT_UNFOLDED;
};

const unfoldApplication = (expression: Application, context: Context): Unfolding => {
  const { operator, operands, bound } = expression;
  if (isDisjunction(expression))
    return combineUnfoldings(
      operands.map((disjunct) => unfold(disjunct, enterBranch(context, disjunct, operands.length === 1))),
    );
  if (operator.name === "$BoundedExists") {
    const inner = bound.reduce(enterBoundGroup, context);
    return combineUnfoldings(operands.map((body) => unfold(body, inner)));
  }
  if (isConjunction(expression)) return unfoldConjunction(expression, context);
  const branches =
    context.isInNext && !testsNextState(expression) ? enterBranches(expression, context) : null;
  if (branches !== null)
    return combineUnfoldings(branches.map((branch) => unfold(branch.body, branch.context)));
  return isNamedAction(expression, context) ? unfoldNamedAction(expression, context) : NOT_UNFOLDED;
};

/**
 * Unfolds a conjunction such as `guard /\ Step(i)` into the named action and its neighboring conjuncts.
 *
 * Directly in Next, several conjuncts may be actions, and the conjunction is then known by each of their
 * names. Inside another operator, a conjunction with several action-level conjuncts is not unfolded and
 * belongs to that operator.
 */
const unfoldConjunction = (expression: Application, context: Context): Unfolding => {
  const conjuncts = conjunctsOf(expression, context);
  const actions = conjuncts.map(({ formula }) => formula).filter(({ level }) => level >= 2);
  const isFrameCondition = (operand: Expression): boolean => isUnchanged(operand, context.scope);
  // A frame condition such as UNCHANGED counts as an action only if no other conjunct changes the state.
  const isStuttering = actions.every(isFrameCondition);
  const actionConjuncts = conjuncts.filter(
    ({ formula }) => mayBeAction(formula, context) && (isStuttering || !isFrameCondition(formula)),
  );
  const [firstConjunct] = actionConjuncts;
  if (!context.isInNext)
    return firstConjunct === undefined || actions.length > 1
      ? NOT_UNFOLDED
      : unfoldConjunct(firstConjunct, context);
  const inner = { ...context, isEntireNext: context.isEntireNext && actionConjuncts.length === 1 };
  const unfoldings = actionConjuncts
    .map((conjunct) => unfoldConjunct(conjunct, inner))
    .filter(({ occurrences }) => occurrences.some(({ isAnonymous }) => !isAnonymous));
  // A step with several names must be counted only once, so prefer the name that distinguishes the most
  // actions.
  const maxLeaves = Math.max(...unfoldings.filter(({ isComplete }) => isComplete).map(countLeaves));
  const primary = unfoldings.find(
    (unfolding) => unfolding.isComplete && countLeaves(unfolding) === maxLeaves,
  );
  const occurrences = unfoldings.flatMap((unfolding) =>
    unfolding === primary
      ? unfolding.occurrences
      : unfolding.occurrences.filter(({ isAnonymous }) => !isAnonymous).map(markUncounted),
  );
  return { occurrences, isComplete: primary !== undefined };
};

const countLeaves = ({ occurrences }: Unfolding): number => occurrences.filter(({ leaf }) => leaf).length;

const unfoldConjunct = (conjunct: Conjunct, context: Context): Unfolding =>
  ifPrintable(() => unfold(conjunct.formula, enterConjunct(conjunct, context)), NOT_UNFOLDED);

const BRANCHING_OPERATORS = new Set(["$BoundedExists", "$IfThenElse", "$Case"]);

const mayBeAction = (operand: Expression, context: Context): boolean => {
  if (operand.level !== 2) return false;
  if (operand.kind !== "apply") return operand.kind === "let";
  return (
    isDisjunction(operand) ||
    BRANCHING_OPERATORS.has(operand.operator.name) ||
    isNamedAction(operand, context)
  );
};

/** A next-state relation is split as if it were all of Next, if that tells more actions apart and one has a name. */
const unfoldNamedAction = (expression: Application, context: Context): Unfolding => {
  const asAction = unfoldCall(expression, context);
  const [operator] = asAction.occurrences;
  if (operator === undefined || (context.isEntireNext && context.path.length === 0)) return asAction;
  if (!context.options.relations.has(expression.operator.uid)) return asAction;
  const asRelation = unfoldCall(expression, { ...context, isEntireNext: true }, true);
  const actions = asRelation.occurrences.slice(1);
  return countLeaves(asRelation) > countLeaves(asAction) &&
    actions.some(({ leaf, isAnonymous }) => leaf && !isAnonymous)
    ? { occurrences: [{ ...operator, leaf: false, isRelation: true }, ...actions], isComplete: true }
    : asAction;
};

const unfoldCall = (
  expression: Application,
  context: Context,
  isRelation = context.path.length === 0,
): Unfolding => {
  const call = resolveCall(expression, context.scope);
  if (call === undefined) return NOT_UNFOLDED;
  const { definition, argumentTexts } = call;
  const operands = operandsOfCall(call, expression);
  const bodyContext = isUnfoldedCall(call, context) ? enterCall(call, expression, context) : null;
  const children = bodyContext === null ? NOT_UNFOLDED : unfoldBody(definition.body, bodyContext, isRelation);
  const actionArgument = bodyContext === null ? null : findActionArgument(definition, operands, bodyContext);
  const callContext = {
    ...context,
    path: [...context.path, definition.name],
    isInNext: false,
    isEntireNext: false,
  };
  const unfolding = actionArgument === null ? children : unfoldConjunct(actionArgument, callContext);
  // An event cannot supply an action as an argument, so that parameter is omitted.
  const eventParameters = definition.parameters.filter(
    (_, index) => !actionArgument || operands[index] !== actionArgument.formula,
  );
  const occurrence: ActionOccurrence = {
    name: definition.name,
    definition: { ...definition, parameters: eventParameters },
    path: context.path,
    leaf: !unfolding.isComplete || unfolding.occurrences.length === 0,
    isAnonymous: false,
    ...environmentOf(context),
    call: printExpression(expression, context.scope),
    args: definition.parameters.flatMap(({ uid, name, arity }, index) => {
      const operand = operands[index] ?? null;
      // A parameter of an INSTANCE is bound in an outer scope.
      const constant =
        operand === null ? !context.stateDependent.has(uid) : isConstantInContext(operand, context);
      return arity === 0 && eventParameters.some((eventParameter) => eventParameter.uid === uid)
        ? [{ parameter: name, text: argumentTexts[index] ?? "", constant }]
        : [];
    }),
  };
  const wrapsAction = actionArgument !== null && unfolding.occurrences.length > 0;
  const wrapper = wrapsAction && bodyContext !== null && context.options.liftsChoicesOf !== "all";
  return combineWithNested(
    wrapper ? withChoices(occurrence, bodyContext, false) : occurrence,
    unfolding.occurrences,
    context,
    wrapsAction ? null : bodyContext,
  );
};

/** Lists an action and the actions that it calls. Its own choices do not become arguments if `bodyContext` is null. */
const combineWithNested = (
  occurrence: ActionOccurrence,
  called: readonly ActionOccurrence[],
  context: Context,
  bodyContext: Context | null,
): Unfolding => {
  const nested = occurrence.leaf ? called.map(markUncounted) : called;
  // If Next consists of a single anonymous action, that action takes the name of Next itself.
  const isSingleAnonymousAction =
    context.isEntireNext && nested.every(({ isAnonymous }) => isAnonymous) && nested.length === 1;
  const { liftsChoicesOf } = context.options;
  // The choices of Next are arguments of its actions.
  const isAction = occurrence.leaf || isSingleAnonymousAction || !context.isEntireNext;
  const lifts = liftsChoicesOf === "all" || (liftsChoicesOf === "innermost" && nested.length === 0);
  const action = isAction && bodyContext !== null ? withChoices(occurrence, bodyContext, lifts) : occurrence;
  return {
    occurrences: isSingleAnonymousAction ? [{ ...action, leaf: true }] : [action, ...nested],
    isComplete: true,
  };
};

const environmentOf = ({ binders, before, after, conditions, route }: Context): StepEnvironment => ({
  binders,
  before,
  after,
  conditions,
  route,
});

/**
 * Adds the body in which an action makes its choices. If `lifts` is set, the first of these become arguments.
 * `bodyContext` is the context of that body.
 */
const withChoices = (
  occurrence: ActionOccurrence,
  bodyContext: Context,
  lifts: boolean,
): ActionOccurrence => {
  const whole = { body: occurrence.definition.body, context: { ...bodyContext, enclosing: [] } };
  const quantified = lifts ? enterExistentials(whole.body, whole.context) : null;
  const lifted = quantified && restrictTo(quantified, occurrence);
  const action = lifted ? { ...lifted, remainder: quantified } : { ...occurrence, remainder: whole };
  return bodyContext.options.liftsChoicesOf === "all" ? { ...action, exposesPicks: true } : action;
};

/**
 * Returns the steps of an action that pass through a part of its body. The symbols that are bound on the way become
 * arguments, unless `isArgument` rejects them. Returns null if two arguments would have the same name.
 */
export const restrictTo = (
  { body, context }: ExpressionInContext,
  occurrence: ActionOccurrence,
  isArgument?: (uid: string) => boolean,
): ActionOccurrence | null => {
  const choices = boundSymbols(context.binders.slice(occurrence.binders.length), context, isArgument);
  const args = [...occurrence.args, ...choices.args];
  if (new Set(args.map(({ parameter }) => parameter)).size < args.length) return null;
  const parameters = [...occurrence.definition.parameters, ...choices.parameters];
  return {
    ...occurrence,
    ...environmentOf(context),
    definition: { ...occurrence.definition, parameters, body: wrapInDefinitions(body, context) },
    call: printExpression(body, context.scope),
    args,
  };
};

/**
 * Returns the expression inside the existential quantifiers that start a body or one of its conjuncts, or
 * null if there are none.
 */
const enterExistentials = (expression: Expression, outerContext: Context): ExpressionInContext | null => {
  const unwrapped = enterDefinitions(expression, outerContext, isUnfoldedLet);
  if (unwrapped?.body.kind !== "apply" || unwrapped.body.level < 2) return null;
  const { body, context } = unwrapped;
  const [first] = body.operands;
  if (body.operator.name === "$BoundedExists" && first !== undefined) {
    const inner = body.bound.reduce(enterBoundGroup, context);
    return enterExistentials(first, inner) ?? { body: first, context: inner };
  }
  if (!isConjunction(body)) return null;
  for (const conjunct of conjunctsOf(body, context)) {
    const quantified = enterExistentials(conjunct.formula, enterConjunct(conjunct, context));
    if (quantified !== null) return quantified;
  }
  return null;
};

/**
 * Finds an action that is passed to a wrapper operator. Given `Logged(step, note) == step /\ ...` and the
 * call `Logged(Send(m), "send")`, it returns `Send(m)` with the wrapper's other conjuncts.
 */
const findActionArgument = (
  { body, parameters }: Definition,
  operands: readonly (Expression | null)[],
  bodyContext: Context,
): Conjunct | null => {
  for (const [index, formula] of operands.entries()) {
    const uid = parameters[index]?.uid;
    if (formula === null || uid === undefined || formula.level !== 2) continue;
    const conjunct = findParameterConjunct(body, uid, bodyContext);
    if (conjunct !== null) return { ...conjunct, formula };
  }
  return null;
};

/** Finds the conjunct of a body that consists of the given parameter. Returns null if there is none. */
const findParameterConjunct = (
  expression: Expression,
  uid: string,
  outerContext: Context,
): Conjunct | null => {
  const unwrapped = enterDefinitions(expression, outerContext, isUnfoldedLet);
  if (unwrapped?.body.kind !== "apply") return null;
  const { body, context } = unwrapped;
  if (!isConjunction(body))
    return body.operator.uid === uid ? { formula: body, before: [], after: [] } : null;
  for (const { formula, before, after } of conjunctsOf(body, context)) {
    const inner = findParameterConjunct(formula, uid, context);
    if (inner === null) continue;
    return { ...inner, before: [...before, ...inner.before], after: [...inner.after, ...after] };
  }
  return null;
};

/** Unfolds the body of an operator. A conjunction is an action, whatever it calls, except in a next-state relation. */
const unfoldBody = (body: Expression, context: Context, isRelation: boolean): Unfolding =>
  body.kind === "apply" && isConjunction(body) && !isRelation ? NOT_UNFOLDED : unfold(body, context);

/** The actions that a LET outside Next defines belong to the enclosing operator. */
export const isUnfoldedLet = ({ definitions }: Let, { scope, isInNext }: Context): boolean =>
  isInNext || definitions.every((uid) => (scope.model.definitions.get(uid)?.level ?? 2) < 2);

export const isUnfoldedCall = ({ definition }: Call, { path }: Context): boolean =>
  !definition.recursive &&
  definition.parameters.every(({ arity }) => arity === 0) &&
  !path.includes(definition.name);

export const testsNextState = (conditional: Application): boolean =>
  conditionalBranches(conditional)?.some(({ test }) => test !== null && test.level > 1) === true;

const isNamedAction = ({ operator, level }: Application, { scope }: Context): boolean => {
  const definition = operator.kind === "defined" ? scope.model.definitions.get(operator.uid) : undefined;
  return level === 2 && definition !== undefined && !isStandardModule(definingModule(definition));
};

/**
 * Builds the occurrence of an anonymous action. It is named after its enclosing operator and line, as in
 * `Next@12`, which cannot collide with a TLA+ name. Its parameters are the enclosing bound symbols.
 */
const anonymousAction = (expression: Expression, context: Context): ActionOccurrence => {
  const { scope, path, binders, disjunct } = context;
  const { parameters, args } = boundSymbols(binders, context);
  const name = `${path.at(-1) ?? enclosingOperatorName(disjunct, scope.model)}@${context.options.locate(disjunct).line}`;
  const definition: Definition = {
    uid: locationKey(disjunct),
    name,
    level: expression.level,
    at: disjunct,
    recursive: false,
    parameters,
    body: wrapInDefinitions(expression, context),
  };
  const call = printExpression(expression, scope);
  const action = {
    ...environmentOf(context),
    name,
    definition,
    path,
    leaf: true,
    isAnonymous: true,
    call,
    args,
  };
  return context.options.liftsChoicesOf === "all"
    ? action
    : { ...action, remainder: { body: expression, context } };
};

/** Wraps an expression in the enclosing LETs and INSTANCE substitutions that define its symbols. */
const wrapInDefinitions = (expression: Expression, { enclosing }: Context): Expression =>
  enclosing.reduceRight<Expression>((body, wrapper) => ({ ...wrapper, body }), expression);

/**
 * Converts the symbols that some quantifiers bind into parameters and arguments of the action inside them.
 */
const boundSymbols = (
  binders: readonly Binder[],
  { scope }: Context,
  isArgument?: (uid: string) => boolean,
) => {
  const symbols = binders
    .flatMap(({ group, names, constant }) =>
      group.uids.map((uid, index) => ({ uid, constant, name: names[index] ?? "" })),
    )
    .filter(({ uid }) => isArgument?.(uid) !== false);
  const nameOf = (uid: string): string => scope.model.parameters.get(uid)?.name ?? uid;
  return {
    parameters: symbols.map(({ uid }) => ({ uid, name: nameOf(uid), arity: 0 })),
    args: symbols.map(({ uid, constant, name }) => ({
      parameter: nameOf(uid),
      text: scope.texts.get(uid) ?? name,
      constant,
    })),
  };
};

/** Adds the column to the names of anonymous actions that start on the same line, as in `Next@12:9`. */
const disambiguateByColumn = (
  occurrences: readonly ActionOccurrence[],
  { options }: Context,
): readonly ActionOccurrence[] => {
  const locationsByName = new Map<string, Set<string>>();
  for (const { name, isAnonymous, definition } of occurrences)
    if (isAnonymous) locationsByName.set(name, (locationsByName.get(name) ?? new Set()).add(definition.uid));
  return occurrences.map((occurrence) => {
    if ((locationsByName.get(occurrence.name)?.size ?? 0) < 2) return occurrence;
    const { definition } = occurrence;
    const name = `${occurrence.name}:${options.locate(definition.at).column}`;
    return { ...occurrence, name, definition: { ...definition, name } };
  });
};

/**
 * Returns the name of the operator whose definition contains a location. The fallback "Next" is for a formula
 * such as `[][A \/ x' = 1]_x`, which has no named next-state relation.
 */
const enclosingOperatorName = ({ module, line }: SourceRange, { exported, local }: SpecModel): string =>
  [...exported.values(), ...local.values()].find(
    ({ at }) => at.module === module && at.line <= line && line <= at.endLine,
  )?.name ?? "Next";
