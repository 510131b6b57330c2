import { isNever, waysOf, type Way } from "../../spec/actionContext.ts";
import {
  application,
  isConjunction,
  isDisjunction,
  type Application,
  type Expression,
  type Instanced,
  type Let,
} from "../../spec/expression.ts";
import {
  bodyScope,
  letMeaning,
  printBound,
  printExpression,
  substituted,
} from "../../spec/printExpression.ts";
import { bind, freshName } from "../../spec/scope.ts";
import { comparedOperands } from "./distinctParts.ts";
import { failedGuard, type GuardContext } from "./guardTable.ts";

/**
 * TLA+ text of the set of guards that forbid something in a state; empty when nothing does. Each element is `<<number,
 * values of its parts, values of bound symbols>>`. Values are text, so that one set can hold different types.
 */
interface Forbidding {
  readonly text: string;
  /** Conjuncts that have held if it forbids nothing: how far it takes an instance of the action. */
  readonly conjuncts: number;
}

const NOTHING: Forbidding = { text: "{}", conjuncts: 0 };

const forbidsNothing = ({ text }: Forbidding): boolean => text === NOTHING.text;

/** What forbids an expression, in a context. */
type Question = (expression: Expression, context: GuardContext) => Forbidding;

/** The same for its parts; null if it is one reason as a whole. */
type PartsQuestion = (expression: Expression, context: GuardContext) => Forbidding | null;

/**
 * The guards that forbid an action: none when every guard holds in some instance. A conjunction stops at its first
 * false part, as TLC does. Parts about the next state are assignments and forbid nothing here.
 */
export const forbiddingGuards: Question = (expression, context) => {
  if (expression.level <= 1)
    return isOfNextState(expression, context) ? NOTHING : stateGuards(expression, context);
  if (expression.kind === "let" || expression.kind === "substitution")
    return askInside(expression, forbiddingGuards, context) ?? NOTHING;
  if (expression.kind !== "apply") return NOTHING;
  const { operator, operands } = expression;
  if (isConjunction(expression)) return firstOf(operands, forbiddingGuards, context);
  if (isDisjunction(expression)) return allForbidding(operands, context);
  if (operator.name === "$BoundedExists") return forbiddingExists(expression, context);
  return (
    forbiddingWays(expression, forbiddingGuards, context) ??
    askBody(expression, forbiddingGuards, context) ??
    NOTHING
  );
};

/** What forbids a condition on the state that must hold: its false parts. */
export const stateGuards: Question = (expression, context) => {
  const parts = falseParts(expression, context);
  if (parts !== null) return parts;
  const failed = failedGuard({ at: expression.at }, expression, context);
  const text = `(IF ${printExpression(expression, context.scope)} THEN {} ELSE {${failed}})`;
  return { text, conjuncts: 1 };
};

/** What forbids a condition that must not hold: the parts that make it true, each negated. */
export const deniedGuards: Question = (expression, context) => {
  const parts = trueParts(expression, context);
  if (parts !== null) return parts;
  const not = application({ kind: "builtin", uid: "\\lnot", name: "\\lnot" }, expression, [expression]);
  const failed = failedGuard({ at: expression.at, denied: true }, not, context);
  const text = `(IF ${printExpression(expression, context.scope)} THEN {${failed}} ELSE {})`;
  return { text, conjuncts: 1 };
};

const falseParts: PartsQuestion = (expression, context) => {
  if (expression.kind === "let" || expression.kind === "substitution")
    return askInside(expression, stateGuards, context);
  if (expression.kind !== "apply") return null;
  const { operator, operands } = expression;
  const [first] = operands;
  // A negation that a property got from further out (`~<>P` is `[]~P`): here no text has it.
  if (operator.name === "\\lnot" && first?.at === expression.at) return deniedGuards(first, context);
  if (isConjunction(expression)) return firstOf(operands, stateGuards, context);
  if (operator.name === "$BoundedForall") return instances(expression, stateGuards, context);
  if (operator.name === "$BoundedExists") return forbiddingGroup(expression, context);
  return (
    forbiddingWays(expression, stateGuards, context) ??
    askBody(expression, ifComposed(COMPOSED, stateGuards), context)
  );
};

const trueParts: PartsQuestion = (expression, context) => {
  if (expression.kind === "let" || expression.kind === "substitution")
    return askInside(expression, deniedGuards, context);
  if (expression.kind !== "apply") return null;
  const { operator, operands } = expression;
  const [first] = operands;
  if (operator.name === "\\lnot" && first !== undefined) return stateGuards(first, context);
  if (isDisjunction(expression)) return firstOf(operands, deniedGuards, context);
  if (operator.name === "$BoundedExists") return instances(expression, deniedGuards, context);
  return askBody(expression, ifComposed(COMPOSED_DENIED, deniedGuards), context);
};

/**
 * Whether an expression only has a value if the next state is known. SANY's level is not enough: it calls a parameter
 * constant, whatever is passed for it.
 */
const isOfNextState = (expression: Expression, { scope }: GuardContext): boolean =>
  expression.level > 1 ||
  printExpression(expression, scope)
    .replaceAll(/"(?:[^"\\]|\\.)*"/gu, "")
    .includes("'");

const firstOf = (operands: readonly Expression[], ask: Question, context: GuardContext): Forbidding =>
  firstForbidding(
    operands.map((operand) => (inner) => ask(operand, inner)),
    context,
  );

/**
 * The first of several things that forbids; later ones may be undefined then. Each is asked in a context that says how
 * many conjuncts have held before.
 */
export const firstForbidding = (
  asked: readonly ((context: GuardContext) => Forbidding)[],
  context: GuardContext,
): Forbidding => {
  const parts: Forbidding[] = [];
  let passed = 0;
  for (const ask of asked) {
    const part = ask({ ...context, depth: context.depth + passed });
    if (forbidsNothing(part)) continue;
    parts.push(part);
    passed += part.conjuncts;
  }
  const text = parts.reduceRight((rest, part) => {
    if (rest === NOTHING.text) return part.text;
    const name = context.table.localName();
    return `(LET ${name} == ${part.text} IN IF ${name} # {} THEN ${name} ELSE ${rest})`;
  }, NOTHING.text);
  return { text, conjuncts: passed };
};

/** What forbids all of several alternatives. */
const allForbidding = (alternatives: readonly Expression[], context: GuardContext): Forbidding => {
  const parts = alternatives.map((alternative) => forbiddingGuards(alternative, context));
  if (parts.some(forbidsNothing)) return NOTHING;
  const name = context.table.localName();
  return {
    text: `(LET ${name} == {${parts.map(({ text }) => text).join(", ")}} IN IF {} \\in ${name} THEN {} ELSE UNION ${name})`,
    conjuncts: Math.min(...parts.map(({ conjuncts }) => conjuncts)),
  };
};

const forbiddingExists = (expression: Application, context: GuardContext): Forbidding => {
  if (expression.bound.some(({ domain }) => domain === null || isOfNextState(domain, context)))
    return NOTHING;
  const each = eachInstance(expression, forbiddingGuards, context);
  if (each === null) return NOTHING;
  const nothing = failedGuard({ at: expression.at }, { ...expression, operands: [] }, context);
  const name = context.table.localName();
  return {
    text: `(LET ${name} == ${each.text} IN IF ${name} = {} THEN {${nothing}} ELSE IF {} \\in ${name} THEN {} ELSE UNION ${name})`,
    conjuncts: each.conjuncts,
  };
};

/** Each instance is a separate reason. */
const instances = (expression: Application, ask: Question, context: GuardContext): Forbidding | null => {
  const each = eachInstance(expression, ask, context);
  return each && { ...each, text: `UNION ${each.text}` };
};

/** If no element fits, the reasons are those of each element. For an empty set, the reason is the whole expression. */
const forbiddingGroup = (expression: Application, context: GuardContext): Forbidding | null => {
  const each = instances(expression, stateGuards, context);
  if (each === null) return null;
  const itself = failedGuard({ at: expression.at }, expression, context);
  const whole = printExpression(expression, context.scope);
  const name = context.table.localName();
  const parts = `(LET ${name} == ${each.text} IN IF ${name} = {} THEN {${itself}} ELSE ${name})`;
  return { ...each, text: `(IF ${whole} THEN {} ELSE ${parts})` };
};

/** A set of sets: what forbids the body of a quantifier for each value of its symbols. */
const eachInstance = ({ operands: [body], bound }: Application, ask: Question, context: GuardContext) => {
  if (body === undefined || bound.some(({ domain }) => domain === null)) return null;
  const { text, scope } = printBound(bound, context.scope);
  const symbols = bound.flatMap(({ uids }) =>
    uids.map((uid) => ({ uid, name: scope.model.parameters.get(uid)?.name ?? uid, text: freshName(uid) })),
  );
  const inner = ask(body, { ...context, scope, bound: [...context.bound, ...symbols] });
  return { ...inner, text: `{${inner.text} : ${text}}` };
};

/**
 * What forbids an IF or CASE with conditions on the state; `ask` returns what forbids a branch. Null for anything else,
 * and if all branches are FALSE.
 */
const forbiddingWays = (expression: Application, ask: Question, context: GuardContext): Forbidding | null => {
  const ways = waysOf(expression);
  if (ways === null || ways.some(({ test }) => test !== null && isOfNextState(test, context))) return null;
  return wayForbidding(ways, ask, context);
};

/** What forbids the branch that is taken and, since another branch might do, why that one is taken. */
const wayForbidding = (
  [way, ...others]: readonly Way[],
  ask: Question,
  context: GuardContext,
): Forbidding | null => {
  if (way === undefined) return null;
  const { test, body } = way;
  const passed = test === null ? context : { ...context, depth: context.depth + 1 };
  const yes = isNever(body) ? null : ask(body, passed);
  if (test === null) return yes;
  const no = wayForbidding(others, ask, passed);
  if (yes === null && no === null) return null;
  const taken = withChoice(yes, () => deniedGuards(test, context), context);
  const left = withChoice(no, () => stateGuards(test, context), context);
  return {
    text: `(IF ${printExpression(test, context.scope)} THEN ${taken} ELSE ${left})`,
    conjuncts: 1 + Math.min(...[yes, no].flatMap((part) => part?.conjuncts ?? [])),
  };
};

/** If a branch is forbidden, so is the choice that led to it. */
const withChoice = (way: Forbidding | null, choice: () => Forbidding, { table }: GuardContext): string => {
  if (way === null) return choice().text;
  if (forbidsNothing(way)) return way.text;
  const name = table.localName();
  return `(LET ${name} == ${way.text} IN IF ${name} = {} THEN {} ELSE ${name} \\cup ${choice().text})`;
};

/** Asks about the body of a LET or an INSTANCE; null if a name of the LET cannot be used elsewhere. */
const askInside = (expression: Let | Instanced, ask: Question, context: GuardContext): Forbidding | null => {
  let { scope } = context;
  if (expression.kind === "substitution")
    return ask(expression.body, { ...context, scope: substituted(expression, scope) });
  for (const uid of expression.definitions) {
    const meaning = letMeaning(uid, scope);
    if (meaning === null) return null;
    scope = bind(scope, [[uid, meaning.text]]);
  }
  return ask(expression.body, { ...context, scope });
};

/** A named predicate is expanded, so that the reason is its false part and not its name. */
const ifComposed =
  (composed: ReadonlySet<string>, ask: Question): PartsQuestion =>
  (body, context) => {
    if (body.level > (context.ofStep === true ? 2 : 1)) return null;
    const core = coreOf(body);
    const isComposed = core.kind === "apply" && composed.has(core.operator.name);
    return isComposed || comparedOperands(core).length > 0 ? ask(body, context) : null;
  };

const coreOf = (expression: Expression): Expression =>
  expression.kind === "let" || expression.kind === "substitution" ? coreOf(expression.body) : expression;

/** Operators whose parts can be separate reasons, whether they must hold or must not. */
const COMPOSED = new Set(["$ConjList", "\\land", "$BoundedForall", "$BoundedExists"]);
const COMPOSED_DENIED = new Set([...COMPOSED, "$DisjList", "\\lor", "\\lnot"]);

/** Asks about the body of an operator of the spec that is not recursive and takes only values; null for anything else. */
const askBody = ({ operator, operands }: Application, ask: PartsQuestion, context: GuardContext) => {
  const { scope, bound, inside } = context;
  const definition = scope.model.definitions.get(operator.uid);
  if (operator.kind !== "defined" || definition === undefined || inside.includes(operator.uid)) return null;
  const { recursive, body, parameters } = definition;
  if (recursive || body.kind === "opaque" || parameters.some(({ arity }) => arity > 0)) return null;
  const texts = operands.map((operand) => printExpression(operand, scope));
  return ask(body, {
    ...context,
    scope: bodyScope(definition, texts, scope),
    bound: [...bound, ...parameters.map(({ uid, name }, index) => ({ uid, name, text: texts[index] ?? "" }))],
    inside: [...inside, definition.uid],
  });
};
