import {
  subexpressionsOf,
  collectReachable,
  symbolsUsedBy,
  type Application,
  type BoundGroup,
  type Definition,
  type Expression,
  type InstanceSubstitution,
  type Let,
  type SpecModel,
} from "../syntax/expression.ts";
import type { SourceRange } from "../../tlc/messages.ts";
import { printExpression } from "../syntax/printExpression.ts";
import { unqualifiedName, type Scope } from "../syntax/scope.ts";
import { definitionEffect } from "../syntax/specModel.ts";

/**
 * One group of bound symbols of an existential quantifier: `Conf_b7, Conf_b8 \in Server`, or
 * `<<Conf_b7, Conf_b8>> \in Pairs`.
 */
export interface Binder {
  readonly text: string;
  readonly names: readonly string[];
  /**
   * Whether the domain is the same set in every state, for fixed values of the enclosing constant binders.
   */
  readonly constant: boolean;
  /**
   * The number of conjuncts in `before` that are outside this quantifier. The domain may be undefined unless
   * they hold.
   */
  readonly guardCount: number;
  /** The bound symbols and their domain, which carries the source location. */
  readonly group: BoundGroup;
  readonly scope: Scope;
}

/** A state predicate that is conjoined with an action in Next, and the scope in which to print it. */
export interface Condition {
  readonly expression: Expression;
  readonly scope: Scope;
  /** True if the predicate must be false, because the action is in a later branch of an IF or CASE. */
  readonly isNegated?: boolean;
}

/** The quantifiers and conjuncts that enclose an action in Next. */
export interface StepEnvironment {
  /** The enclosing existential quantifiers, outermost first. */
  readonly binders: readonly Binder[];
  /** The conjuncts before and after the action, as TLA+ text. */
  readonly before: readonly string[];
  readonly after: readonly string[];
  /** The conjuncts that are state predicates, in evaluation order. */
  readonly conditions: readonly Condition[];
  /** The locations of the enclosing disjuncts, conjuncts, branches and calls, outermost first. */
  readonly route: readonly SourceRange[];
}

export interface UnfoldOptions {
  /**
   * The actions for which the values that they choose in their own definitions, such as `part` in
   * `lose == \E part \in 1..2 : ...`, count as arguments. Innermost actions call no other action. Default: none.
   */
  readonly liftsChoicesOf?: "none" | "innermost" | "all";
  /** Returns the location after which an anonymous action is named. */
  readonly locate?: (range: SourceRange) => SourceRange;
  /** The UIDs of the operators that are split like Next wherever they are called. Default: those of relations.ts. */
  readonly relations?: ReadonlySet<string>;
}

/** Everything that the unfolding of Next tracks about the position of an expression. */
export interface ActionContext extends StepEnvironment {
  readonly scope: Scope;
  /** The names of the enclosing operators, outermost first. */
  readonly path: readonly string[];
  /** The UIDs of the symbols whose values depend on the state. */
  readonly stateDependent: ReadonlySet<string>;
  /** Whether the expression is directly in Next, or in an operator that makes up all of Next. */
  readonly isInNext: boolean;
  /** Whether the expression is the whole of Next. */
  readonly isEntireNext: boolean;
  readonly options: Required<UnfoldOptions>;
  /** The location of the innermost enclosing disjunct or branch. */
  readonly disjunct: SourceRange;
  /** The enclosing LETs and INSTANCE substitutions that define the expression's symbols, outermost first. */
  readonly enclosing: readonly (Let | InstanceSubstitution)[];
}

/**
 * Returns whether an expression has the same value in every state, given that the symbols in `stateDependent`
 * depend on the state. SANY's level is not enough, because SANY treats a parameter as constant whatever its
 * argument is.
 */
export const isConstant = (
  expression: Expression,
  { model, stateDependent }: { readonly model: SpecModel; readonly stateDependent: ReadonlySet<string> },
): boolean => {
  if (expression.level > 0) return false;
  const usedSymbols = stateDependent.size === 0 ? new Set() : symbolsUsedBy(expression, model);
  return ![...stateDependent].some((uid) => usedSymbols.has(uid));
};

/** A subexpression of Next together with its context. */
export interface ExpressionInContext {
  readonly body: Expression;
  readonly context: ActionContext;
}

/** One branch of an IF or CASE. */
export interface ConditionalBranch {
  /** The condition, or null for ELSE and OTHER. */
  readonly test: Expression | null;
  readonly body: Expression;
}

/**
 * Returns the branches of an IF or CASE in the order in which they are tested, or null for any other
 * operator.
 */
export const conditionalBranches = ({
  operator,
  operands,
}: Application): readonly ConditionalBranch[] | null => {
  const [test, thenBranch, elseBranch] = operands;
  if (
    operator.name === "$IfThenElse" &&
    test !== undefined &&
    thenBranch !== undefined &&
    elseBranch !== undefined
  )
    return [
      { test, body: thenBranch },
      { test: null, body: elseBranch },
    ];
  if (operator.name !== "$Case") return null;
  // TLC takes the first arm whose condition is true.
  return operands
    .map(subexpressionsOf)
    .flatMap(([condition, body]) =>
      condition && body ? [{ test: condition.kind === "opaque" ? null : condition, body }] : [],
    );
};

/** Returns whether an expression is the literal FALSE, so that a branch with this body is never enabled. */
export const isLiteralFalse = (body: Expression): boolean =>
  body.kind === "apply" && body.operator.kind === "builtin" && body.operator.name === "FALSE";

/**
 * An argument of an action. It is constant if the values of the enclosing constant binders determine its
 * value.
 */
export interface ActionArgument {
  readonly parameter: string;
  readonly text: string;
  readonly constant: boolean;
}

/** One application of a named operator in the next-state relation. */
export interface ActionOccurrence extends StepEnvironment {
  readonly name: string;
  readonly definition: Definition;
  /** The names of the enclosing operators inside Next, outermost first. */
  readonly path: readonly string[];
  /**
   * False for an operator that is only a disjunction of other actions, and for an alias of another
   * occurrence.
   */
  readonly leaf: boolean;
  /** Set for a call that the decomposition into leaves does not reach (aliases.ts). */
  readonly isAlias?: true;
  /** For a wrapper that is a leaf under the outer naming, the leaf that it has under the inner naming. */
  readonly wrapped?: ActionOccurrence;
  /** Set for the calls inside such a wrapper, down to that leaf. */
  readonly isWrapped?: true;
  /** Set for an operator that is split only because it is a next-state relation (relations.ts). */
  readonly isRelation?: true;
  /** Set if another action conjoins this call with a further change of the state, as it does with a helper. */
  readonly isPart?: true;
  /** Set if another action conjoins this call with a condition, as in `Unlock == ~expired /\ Release`. */
  readonly isGuarded?: true;
  /** For an alias inside a conjunction, the outermost action that has a conjunction as its body. */
  readonly owner?: string;
  /** Set if Next also calls the action in a form that has no occurrence, such as `\A n \in Node : Send(n)`. */
  readonly hasUntriedCalls?: true;
  /** Whether the action has no name in the spec and is named after its location, as in `Next@12`. */
  readonly isAnonymous: boolean;
  /** The application as TLA+ text, such as `RequestVote(Conf_b7, Conf_b8)`. */
  readonly call: string;
  readonly args: readonly ActionArgument[];
  /** The part of the body inside the picks that are arguments. Absent if the body cannot be unfolded. */
  readonly remainder?: ExpressionInContext;
  /** Set for a Quint action, whose picks belong to its signature. */
  readonly exposesPicks?: true;
  /**
   * Set if this is only one branch of the action (branchPicks.ts). The formula holds for the steps of the branch, and
   * has the structure of the whole action, which is how coverage identifies a branch.
   */
  readonly outline?: string;
  /** For such a branch, the formulas inside the quantifiers of the conjuncts before `call`. */
  readonly earlierEnds?: readonly Expression[];
}

/**
 * The next-state relation, decomposed into actions. State graphs and coverage count only the leaf
 * occurrences, because each step of the spec belongs to exactly one of them.
 */
export interface NextShape {
  readonly occurrences: readonly ActionOccurrence[];
}

/** Returns the occurrences that are neither disjunctions of other actions nor aliases. */
export const leafOccurrences = ({ shape }: { readonly shape: NextShape }): readonly ActionOccurrence[] =>
  shape.occurrences.filter(({ leaf }) => leaf);

/** Returns the operators that take every step of a call. They are the same under both namings. */
export const namesOfCall = (call: ActionOccurrence): readonly string[] => {
  const { path, name } = call.wrapped ?? call;
  return [...path, name];
};

/** Returns the occurrences that are not merely parts of other actions. Only these are proposed to users. */
export const wholeOccurrences = ({ shape }: { readonly shape: NextShape }): readonly ActionOccurrence[] =>
  shape.occurrences.filter(({ isPart }) => isPart !== true);

/**
 * Returns the leaves into which this call of an operator is split, which directly follow it in the list. Another call
 * of the operator may have none.
 */
export const leavesInside = (
  call: ActionOccurrence,
  { occurrences }: NextShape,
): readonly ActionOccurrence[] => {
  const later = occurrences.slice(occurrences.indexOf(call) + 1);
  const end = later.findIndex(({ path }) => path.length <= call.path.length);
  return later.slice(0, end < 0 ? undefined : end).filter(({ leaf }) => leaf);
};

/**
 * Splits the action of an event into names. `A | B` means that the event is either action and the log does
 * not record which.
 */
export const splitActionNames = (action: string): readonly string[] =>
  action.includes("|") ? action.split("|").map((name) => name.trim()) : [action];

const SILENT_SUFFIX = " (silent)";

/** Returns the occurrences in Next of the actions that an event names, or of a name from `silentNameOf`. */
export const occurrencesOf = (action: string | undefined, shape: NextShape): readonly ActionOccurrence[] => {
  if (action?.endsWith(SILENT_SUFFIX) === true)
    return occurrencesOf(action.slice(0, -SILENT_SUFFIX.length), shape).filter((call) =>
      mayBeSilent(call, shape),
    );
  const names = action === undefined ? [] : splitActionNames(action);
  return shape.occurrences.filter(({ name }) => names.includes(name));
};

/** Ranks a call by what the action around it adds: nothing, a condition, or a further change. */
const distanceOf = ({ isPart, isGuarded }: ActionOccurrence): number => (isPart ? 2 : isGuarded ? 1 : 0);

/**
 * If `Discard(m)` loses a message and also ends every handler, a silent `Discard` must not make the handlers silent.
 * Only the plainest calls of an action are therefore silent.
 */
export const mayBeSilent = (call: ActionOccurrence, shape: NextShape): boolean =>
  distanceOf(call) === 0 ||
  occurrencesOf(call.name, shape).every((other) => distanceOf(other) >= distanceOf(call));

/** Returns the name under which a generated module has the silent steps of an action. */
export const silentNameOf = (action: string, shape: NextShape): string =>
  occurrencesOf(action, shape).every((call) => mayBeSilent(call, shape)) ? action : action + SILENT_SUFFIX;

/**
 * Returns the parameters that an event may supply for an action: the union over all its occurrences in Next.
 */
export const parametersOf = (action: string, { shape }: { readonly shape: NextShape }): readonly string[] => [
  ...new Set(occurrencesOf(action, shape).flatMap(({ args }) => args.map(({ parameter }) => parameter))),
];

/** The conjuncts derived from an event's arguments, which TLC evaluates before and after the action. */
export interface ArgumentConstraints {
  readonly beforeAction: readonly string[];
  readonly afterAction: readonly string[];
  /**
   * Replacement binders, in which logged arguments take the place of domains that TLC would have to
   * enumerate. The empty text omits a quantifier.
   */
  readonly binders?: readonly string[];
}

/**
 * Returns the TLA+ formula of one occurrence of an action, including its quantifiers and neighboring
 * conjuncts.
 */
export const occurrenceText = (
  { before, call, after, binders }: Pick<ActionOccurrence, "before" | "call" | "after" | "binders">,
  constraints: ArgumentConstraints = { beforeAction: [], afterAction: [] },
): string => {
  const binderTexts = constraints.binders ?? binders.map(({ text }) => text);
  const guardCounts = binders.map(({ guardCount }) => guardCount);
  const conjoin = (conjuncts: readonly string[]): string =>
    conjuncts.map((conjunct) => `(${conjunct})`).join(" /\\ ");
  const innermost = [
    ...constraints.beforeAction,
    ...before.slice(guardCounts.at(-1)),
    call,
    ...after,
    ...constraints.afterAction,
  ];
  return binderTexts.reduceRight((body, text, index) => {
    const quantified = text === "" ? body : `\\E ${text} : (${body})`;
    const guards = before.slice(guardCounts[index - 1] ?? 0, guardCounts[index]);
    return guards.length === 0 ? quantified : conjoin([...guards, quantified]);
  }, conjoin(innermost));
};

/** Returns whether the step, or the domain of another binder, refers to any of the symbols. */
export const isUsed = (symbols: string, occurrence: ActionOccurrence): boolean => {
  const { binders, before, call, after, args, exposesPicks, outline } = occurrence;
  // If its picks are arguments, `call` is the body of the action, which may ignore an argument.
  const passed = (exposesPicks ?? outline) === undefined ? [] : args.map(({ text }) => text);
  const names = symbols.match(/\w+/gu) ?? [];
  const sets = binders.flatMap(({ group, scope }) =>
    group.domain === null ? [] : [printExpression(group.domain, scope)],
  );
  const words = new Set(
    [...before, call, ...after, ...sets, ...passed].flatMap((text) => text.match(/\w+/gu) ?? []),
  );
  return names.some((name) => words.has(name));
};

/** TLC registers with this number or higher are reserved for generated modules. */
export const FIRST_REGISTER = 1000;

/** An application of an operator whose value depends on more than its operands and the state. */
interface ImpureCall {
  readonly call: Application;
  readonly name: string;
  /** What the value depends on. "registers" means the reserved TLC registers. */
  readonly dependsOn: "randomness" | "the time" | "how TLC searches" | "registers";
}

/**
 * Finds the calls that depend on randomness, the time, TLC's search or the reserved registers, in the given
 * expressions and in every definition that they use.
 */
export const findImpureCalls = (roots: readonly Expression[], model: SpecModel): readonly ImpureCall[] =>
  collectReachable(roots, model).expressions.flatMap(
    (expression) => (expression.kind === "apply" ? toImpureCall(expression, model) : null) ?? [],
  );

const toImpureCall = (call: Application, model: SpecModel): ImpureCall | null => {
  const definition = model.definitions.get(call.operator.uid);
  if (definition === undefined) return null;
  const name = unqualifiedName(definition.name);
  const effect = definitionEffect(definition);
  if (effect === "randomness") return { call, name, dependsOn: "randomness" };
  if (effect === "time") return { call, name, dependsOn: "the time" };
  if (effect !== "registers") return null;
  const [first] = call.operands;
  if (first?.kind === "string")
    return { call, name: `TLCGet("${first.text}")`, dependsOn: "how TLC searches" };
  const isReserved = first?.kind === "number" && Number(first.text) >= FIRST_REGISTER;
  return isReserved ? { call, name, dependsOn: "registers" } : null;
};
