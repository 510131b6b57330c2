import { formatModulePlace } from "../../common/definitionsPlace.ts";
import type { SourceRange } from "../../tlc/messages.ts";
import { conditionalBranches } from "./actionContext.ts";
import {
  isConjunction,
  isDisjunction,
  uidsOf,
  type Application,
  type Definition,
  type Expression,
  type SpecModel,
} from "../syntax/expression.ts";
import {
  bodyScope,
  printBound,
  printDefinitions,
  printExpression,
  resolveDefinition,
  substitutionScope,
} from "../syntax/printExpression.ts";
import { bindFresh, rootScope, unqualifiedName, UnprintableError, type Scope } from "../syntax/scope.ts";
import { definingModule, isStandardModule } from "../syntax/specModel.ts";

/** A part of an action. Operator calls, LET, INSTANCE and lists with a single item have no formulas of their own. */
export interface Formula {
  /** A choice is a disjunction, IF or CASE. An atom is not split any further. */
  readonly kind: "atom" | "conjunction" | "choice" | "exists";
  readonly expression: Expression;
  /** The expression as it appears in the enclosing formula, such as the call of the operator that has `expression`. */
  readonly written: Expression;
  /** The locations of the operator calls that enclose `expression`, outermost first. */
  readonly callSites: readonly SourceRange[];
  /** The conjuncts, the arms of the choice, or the body of the quantifier. */
  readonly parts: readonly Formula[];
}

/** An arm of a choice that contains no further choice. */
export interface Branch {
  readonly formula: Formula;
  readonly at: SourceRange;
  /** The locations of the operator calls that enclose the choice, outermost first. */
  readonly callSites: readonly SourceRange[];
}

/** Returns the branches of a formula, in source order. */
export const branchesOf = ({ kind, parts, callSites }: Formula): readonly Branch[] =>
  parts.flatMap((part) => {
    const inner = branchesOf(part);
    return kind === "choice" && inner.length === 0
      ? [{ formula: part, at: part.written.at, callSites }]
      : inner;
  });

export interface ActionStructure {
  readonly body: Formula;
  /** Notes on the parts that count as a single branch although they may contain several, with the reasons. */
  readonly notes: readonly string[];
}

/** An action with more branches than this counts as a single branch. */
const MAX_BRANCHES = 200;

/** The maximum number of operators to expand per action. Nested calls can grow exponentially. */
const MAX_OPERATORS = 2_000;

class ExpansionLimitError extends Error {}

interface Context {
  readonly scope: Scope;
  /** The names of the operators that the cfg overrides. */
  readonly overridden: ReadonlySet<string>;
  /** The UIDs of the enclosing operators. */
  readonly callStack: readonly string[];
  readonly callSites: readonly SourceRange[];
  /** Mutable state that is shared across the whole action. */
  readonly state: { readonly notes: string[]; operatorCount: number };
}

/**
 * Splits an action at its conjunctions and choices. The choices are disjunctions of actions, IF and CASE expressions
 * with an action-level arm, and all bulleted `\/` lists among the conjuncts. It descends into existential quantifiers,
 * LET, INSTANCE and applied operators.
 *
 * Stored coverage files identify branches by their locations, so these rules must not change between releases.
 */
export const splitAction = (
  definition: Definition,
  model: SpecModel,
  overridden: ReadonlySet<string>,
): ActionStructure => {
  const notes: string[] = [];
  const state = { notes, operatorCount: 0 };
  const context = { scope: rootScope(model), overridden, callStack: [], callSites: [], state };
  const whole = atom(definition.body, context);
  try {
    return { body: splitBody(definition, context) ?? whole, notes };
  } catch (error) {
    if (!(error instanceof ExpansionLimitError || error instanceof UnprintableError)) throw error;
    return { body: whole, notes: [`${definition.name} counts as one branch: ${error.message}`] };
  }
};

const atom = (expression: Expression, { callSites }: Context): Formula => ({
  kind: "atom",
  expression,
  written: expression,
  callSites,
  parts: [],
});

const splitOperand = (operand: Expression, context: Context): Formula => ({
  ...(split(operand, context) ?? atom(operand, context)),
  written: operand,
});

/** Returns null for an expression that has neither a conjunction nor a choice. */
const split = (expression: Expression, context: Context): Formula | null => {
  const { scope } = context;
  if (expression.kind === "substitution")
    return split(expression.body, { ...context, scope: substitutionScope(expression, scope) });
  if (expression.kind === "let" && expression.level >= 2)
    return split(expression.body, {
      ...context,
      scope: printDefinitions(expression.definitions, scope).scope,
    });
  return expression.kind === "apply" ? splitApplication(expression, context) : null;
};

const splitApplication = (expression: Application, context: Context): Formula | null => {
  const { operator, operands, level, bound } = expression;
  const [first] = operands;
  const compose = (kind: Formula["kind"], parts: readonly Expression[]): Formula => {
    const formula = {
      ...atom(expression, context),
      kind,
      parts: parts.map((part) => splitOperand(part, context)),
    };
    if (kind === "choice" && branchesOf(formula).length > MAX_BRANCHES)
      throw new ExpansionLimitError(`it has more than ${MAX_BRANCHES} branches`);
    return formula;
  };
  if (isConjunction(expression))
    return first && operands.length === 1 ? splitOperand(first, context) : compose("conjunction", operands);
  // A disjunction of state predicates is a choice only if it is written as a bulleted list.
  if (level < 2 && operator.name !== "$DisjList") return null;
  if (isDisjunction(expression))
    return first && operands.length === 1 ? split(first, context) : compose("choice", operands);
  const arms = conditionalBranches(expression)?.map(({ body }) => body);
  if (arms !== undefined) return arms.some((arm) => arm.level >= 2) ? compose("choice", arms) : null;
  if (operator.name !== "$BoundedExists" || first === undefined) return splitCall(expression, context);
  const body = split(first, { ...context, scope: printBound(bound, context.scope).scope });
  return body && { ...atom(expression, context), kind: "exists", parts: [body] };
};

/** Splits the body of an applied operator. Each call has its own formulas, and so its own branches. */
const splitCall = (call: Application, context: Context): Formula | null => {
  const { state, callStack, callSites } = context;
  const definition = resolveDefinition(call.operator, context.scope);
  if (definition === undefined || callStack.includes(definition.uid)) return null;
  if (isStandardModule(definingModule(definition))) return null;
  state.operatorCount += 1;
  if (state.operatorCount > MAX_OPERATORS) throw new ExpansionLimitError("it applies too many operators");
  try {
    return splitBody(definition, { ...context, callSites: [...callSites, call.at] });
  } catch (error) {
    if (!(error instanceof UnprintableError)) throw error;
    const { module, line, column } = call.at;
    state.notes.push(
      `${definition.name} at ${formatModulePlace(module, line, column)} is not expanded: ${error.message}`,
    );
    return null;
  }
};

/** Throws an `UnprintableError` if the definition counts as a single branch. */
const splitBody = (definition: Definition, context: Context): Formula | null => {
  const { uid, name, recursive, parameters, body } = definition;
  if (context.overridden.has(name) || context.overridden.has(unqualifiedName(name)))
    throw new UnprintableError("the cfg overrides it");
  if (recursive) throw new UnprintableError("it is recursive");
  if (parameters.some(({ arity }) => arity > 0))
    throw new UnprintableError("it takes operators as arguments");
  if (body.kind === "opaque") throw new UnprintableError(body.description);
  const scope = bindFresh(bodyScope(definition, [], context.scope), uidsOf(parameters));
  const formula = split(body, { ...context, scope, callStack: [...context.callStack, uid] });
  // In stored coverage files, a definition that cannot be printed outside its context has no branches.
  if (formula !== null && branchesOf(formula).length > 0) printExpression(body, scope);
  return formula;
};
