import {
  isConstantInContext,
  enterCall,
  enterBoundGroup,
  enterSubstitution,
  enterBranch,
  withStateDependentSymbols,
  type ActionContext as Context,
  type ActionOccurrence,
  type Binder,
  type Condition,
  type ExpressionInContext,
  type NextShape,
  type StepEnvironment,
  type UnfoldOptions,
  isLiteralFalse,
  branchesInNext,
} from "./actionContext.ts";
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
import { isNamedNext, isNextRelation, withAliases } from "./aliases.ts";
import type { SourceRange } from "../../tlc/messages.ts";
import {
  resolveCall,
  resolveDefinition,
  expandLetDefinition,
  printExpression,
} from "../syntax/printExpression.ts";
import { bind, ifPrintable, rootScope, type Scope } from "../syntax/scope.ts";
import { isStandardModule, definingModule } from "../syntax/specModel.ts";

/**
 * Decomposes a next-state relation into actions by unfolding disjunctions, existential quantifiers, LET,
 * INSTANCE and named operators.
 *
 * An operator is unfolded as long as it only combines other named operators. Any other operator is an action,
 * and the named operators inside it name some of its steps but are not counted separately. An anonymous action in Next is
 * named after its location.
 *
 * Drivers, graph files and stored coverage depend on the leaves, so the first pass must not change between releases.
 * The second pass unfolds more, and only adds names for events and `silent`.
 */
export const unfoldNext = (
  next: Expression,
  model: SpecModel,
  {
    liftsChoicesOf = "none",
    locate = (range) => range,
    onUnprintable = () => undefined,
    onUnsplit = () => undefined,
  }: UnfoldOptions = {},
): NextShape => {
  const context: Context = {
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
    isAlternative: false,
    findsAliases: false,
    options: { liftsChoicesOf, locate, onUnprintable, onUnsplit },
    disjunct: next.at,
    enclosing: [],
  };
  const listed = disambiguateByColumn(unfold(next, context).occurrences, context);
  const { occurrences } = unfold(next, { ...context, findsAliases: true });
  return { occurrences: withAliases(listed, occurrences, model) };
};

/** Returns the declared constants that the cfg overrides with a state-dependent operator. */
const stateDependentConstants = ({ constants, definitions }: SpecModel): ReadonlySet<string> =>
  new Set(constants.flatMap(({ uid }) => ((definitions.get(uid)?.level ?? 0) > 0 ? [uid] : [])));

/**
 * The action occurrences in an expression. `isComplete` is true if they cover every step that the expression
 * allows.
 */
interface Unfolding {
  readonly occurrences: readonly ActionOccurrence[];
  readonly isComplete: boolean;
}

const NOT_UNFOLDED: Unfolding = { occurrences: [], isComplete: false };

const giveUp = (expression: Expression, { options }: Context): Unfolding => {
  options.onUnprintable(expression);
  return NOT_UNFOLDED;
};

const leaveUnsplit = (expression: Expression, { options, isInNext, findsAliases }: Context): Unfolding => {
  if (isInNext && findsAliases) options.onUnsplit(expression);
  return NOT_UNFOLDED;
};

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
  const unfolding = ifPrintable(() => unfoldByKind(expression, context), null) ?? giveUp(expression, context);
  if (unfolding.isComplete || !context.isInNext) return unfolding;
  const anonymous = ifPrintable(() => anonymousAction(expression, context), null);
  return anonymous
    ? { occurrences: [anonymous, ...unfolding.occurrences.map(markUncounted)], isComplete: true }
    : giveUp(expression, context);
};

const unfoldByKind = (expression: Expression, context: Context): Unfolding => {
  if (expression.kind === "apply") return unfoldApplication(expression, context);
  if (expression.kind === "substitution")
    return unfold(expression.body, enterSubstitution(expression, context));
  const inner = expression.kind === "let" ? enterLet(expression, context) : null;
  return inner === null ? NOT_UNFOLDED : unfold(inner.body, inner.context);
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
  const branches = branchesInNext(expression, context);
  if (branches !== null)
    return combineUnfoldings(branches.map((branch) => unfold(branch.body, branch.context)));
  return isNamedAction(expression, context)
    ? unfoldNamedAction(expression, context)
    : leaveUnsplit(expression, context);
};

/**
 * Unfolds a conjunction such as `guard /\ Step(i)` into the named action and its neighboring conjuncts.
 *
 * Directly in Next, several conjuncts may be actions, and the conjunction is then known by each of their
 * names. Inside another operator, a conjunction with several action-level conjuncts is not unfolded and
 * belongs to that operator.
 */
const unfoldConjunction = (expression: Application, context: Context): Unfolding => {
  const flattens = context.findsAliases && (context.isInNext || context.isAlternative);
  const conjuncts = (flattens ? flatConjunctsOf : conjunctsOf)(expression, context);
  const actions = conjuncts.map(({ formula }) => formula).filter(({ level }) => level >= 2);
  for (const action of actions) if (!mayBeAction(action, context)) leaveUnsplit(action, context);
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

/** A conjunct together with the conjuncts before and after it. */
interface Conjunct {
  readonly formula: Expression;
  readonly before: readonly Condition[];
  readonly after: readonly Condition[];
  /** The locations of the nested conjunctions around the formula, outermost first. */
  readonly route?: readonly SourceRange[];
}

export const conjunctsOf = ({ operands }: Application, { scope }: Context): readonly Conjunct[] => {
  const conjuncts = operands.map((expression) => ({ expression, scope }));
  return operands.map((formula, index) => ({
    formula,
    before: conjuncts.slice(0, index),
    after: conjuncts.slice(index + 1),
  }));
};

/** Also splits nested conjunctions, because SANY parses `a /\ b /\ c` as `(a /\ b) /\ c`. */
const flatConjunctsOf = (expression: Application, context: Context): readonly Conjunct[] =>
  conjunctsOf(expression, context).flatMap(({ formula, before, after }) =>
    formula.kind === "apply" && formula.level === 2 && isConjunction(formula)
      ? flatConjunctsOf(formula, context).map((inner) => ({
          formula: inner.formula,
          before: [...before, ...inner.before],
          after: [...inner.after, ...after],
          route: [formula.at, ...(inner.route ?? [])],
        }))
      : { formula, before, after },
  );

const unfoldConjunct = (conjunct: Conjunct, context: Context): Unfolding =>
  ifPrintable(() => unfold(conjunct.formula, enterConjunct(conjunct, context)), null) ??
  giveUp(conjunct.formula, context);

/** Returns the context of a conjunct, which includes its neighboring conjuncts. */
export const enterConjunct = ({ before, after, route = [] }: Conjunct, context: Context): Context => {
  const print = ({ expression, scope }: Condition): string => printExpression(expression, scope);
  const conditions = [...before, ...after].filter(({ expression }) => expression.level <= 1);
  return {
    ...context,
    before: [...context.before, ...before.map(print)],
    after: [...after.map(print), ...context.after],
    conditions: [...context.conditions, ...conditions],
    route: [...context.route, ...route],
  };
};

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

const unfoldNamedAction = (expression: Application, context: Context): Unfolding => {
  const call = resolveCall(expression, context.scope);
  if (call === undefined) return NOT_UNFOLDED;
  const { definition, argumentTexts } = call;
  const operands = [
    ...argumentTexts.slice(expression.operands.length).map(() => null),
    ...expression.operands,
  ];
  const bodyContext = enterCall(call, operands, context);
  const children = bodyContext === null ? NOT_UNFOLDED : unfoldCalled(definition, bodyContext);
  const actionArgument = bodyContext === null ? null : findActionArgument(definition, operands, bodyContext);
  for (const operand of expression.operands)
    if (operand !== actionArgument?.formula) leaveUnsplit(operand, context);
  const callContext = {
    ...context,
    path: [...context.path, definition.name],
    isInNext: context.isInNext && context.findsAliases,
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
  return combineWithNested(occurrence, unfolding.occurrences, context, wrapsAction ? null : bodyContext);
};

/** Lists an action and the actions that it calls. Its own choices stay hidden if `bodyContext` is null. */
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
  const unwrapped = enterDefinitions(expression, outerContext);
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

/** Returns the expression inside any INSTANCE substitutions and LETs. Returns null if `enterLet` does. */
export const enterDefinitions = (body: Expression, context: Context): ExpressionInContext | null => {
  if (body.kind === "substitution") return enterDefinitions(body.body, enterSubstitution(body, context));
  if (body.kind !== "let") return { body, context };
  const inner = enterLet(body, context);
  return inner && enterDefinitions(inner.body, inner.context);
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
  const unwrapped = enterDefinitions(expression, outerContext);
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

/**
 * Unfolds a called operator. With `TraceNext == Next \/ Restart`, events can name the same actions of Next as without
 * that extension, also for `Next == (A \/ B) /\ history' = ...`.
 */
const unfoldCalled = (definition: Definition, context: Context): Unfolding =>
  context.findsAliases &&
  (context.isEntireNext || isNamedNext(definition)) &&
  isNextRelation(definition, context.scope.model)
    ? unfold(definition.body, { ...context, isInNext: true, isEntireNext: true })
    : unfoldBody(definition.body, context);

/** Unfolds the body of an operator. A conjunction is an action, whatever it calls, except in Next itself. */
const unfoldBody = (body: Expression, context: Context): Unfolding =>
  body.kind === "apply" && isConjunction(body) && context.path.length > 1
    ? NOT_UNFOLDED
    : unfold(body, context);

/**
 * Returns the body of a LET with its context. Returns null for a LET outside Next that defines actions,
 * because those actions belong to the enclosing operator.
 */
const enterLet = (expression: Let, context: Context): ExpressionInContext | null => {
  let inner: Context = { ...context, enclosing: [...context.enclosing, expression] };
  for (const uid of expression.definitions) {
    const definition = inner.scope.model.definitions.get(uid);
    if (definition === undefined || (definition.level >= 2 && !context.isInNext)) return null;
    inner = withStateDependentSymbols(inner, [{ uid, value: definition.body }]);
    const expansion = expandLetDefinition(uid, inner.scope);
    // A definition with parameters is inlined where it is applied.
    if (expansion !== null) inner = { ...inner, scope: bind(inner.scope, [[uid, expansion.text]]) };
  }
  return { body: expression.body, context: inner };
};

const isNamedAction = ({ operator, level }: Application, { scope }: Context): boolean => {
  const definition = operator.kind === "defined" ? scope.model.definitions.get(operator.uid) : undefined;
  return level === 2 && definition !== undefined && !isStandardModule(definingModule(definition));
};

/** Returns whether an action only states that variables do not change, as in `UNCHANGED x` or `x' = x`. */
const isUnchanged = (expression: Expression, scope: Scope): boolean => {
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
