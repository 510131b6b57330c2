import { conditionalBranches, type ActionOccurrence } from "../../../spec/actions/actionContext.ts";
import {
  innerExpression,
  bindArguments,
  isConjunction,
  isDisjunction,
  symbolsUsedBy,
  type Application,
  type Expression,
  type SpecModel,
} from "../../../spec/syntax/expression.ts";
import { boundArgumentsOf } from "../binders.ts";

/** What a value or a condition depends on: names of the action's parameters, and `STATE`. */
type Sources = readonly string[];

const STATE = "(state)";

interface Context {
  readonly model: SpecModel;
  /** The sources of the symbols in scope, by SANY id. */
  readonly sources: ReadonlyMap<string, Sources>;
  /** The variables whose next value is already determined, so that `x' = e` is a test. */
  readonly assigned: Set<string>;
  /** Receives the sources of the next value of each variable, by name. */
  readonly onAssignment?: (variable: string, sources: Sources) => void;
}

/**
 * Returns the parameters of each condition that relates an action's arguments to the state, such as `k` and
 * `v` for `store[k] = v`. An event that logs all parameters of such a condition observes the state. The
 * analysis is syntactic and affects only warnings.
 */
export const findCheckedArguments = (
  { definition, args, binders, conditions }: ActionOccurrence,
  model: SpecModel,
  onAssignment?: Context["onAssignment"],
): readonly (readonly string[])[] => {
  const sources = new Map<string, Sources>(definition.parameters.map(({ uid, name }) => [uid, [name]]));
  for (const { uid, parameter } of binders.flatMap((binder) => boundArgumentsOf(binder, args, [])))
    if (parameter !== null) sources.set(uid, [parameter]);
  const context = { model, sources, assigned: new Set<string>(), onAssignment };
  return [...conditions.map(({ expression }) => expression), definition.body]
    .flatMap((expression) => conditionsOf(expression, context))
    .filter((names) => names.includes(STATE))
    .map((names) => [...new Set(names)].filter((name) => name !== STATE))
    .filter((names) => names.length > 0)
    .concat(args.flatMap(({ parameter, constant }) => (constant ? [] : [[parameter]])));
};

/** Returns, for each parameter, the variables whose next values are computed from it. This affects only warnings. */
export const findStoredArguments = (
  occurrence: ActionOccurrence,
  model: SpecModel,
): Readonly<Record<string, readonly string[]>> => {
  const variables = new Map<string, readonly string[]>();
  findCheckedArguments(occurrence, model, (variable, sources) => {
    for (const name of new Set(sources))
      if (name !== STATE) variables.set(name, [...(variables.get(name) ?? []), variable]);
  });
  return Object.fromEntries(variables);
};

const sourcesOf = (expression: Expression, { model, sources }: Context): Sources => [
  ...(expression.level > 0 ? [STATE] : []),
  ...[...symbolsUsedBy(expression, model)].flatMap((uid) => sources.get(uid) ?? []),
];

/** Returns the sources of each condition that can disable an action. */
const conditionsOf = (formula: Expression, context: Context): readonly Sources[] => {
  const expression = innerExpression(formula);
  if (expression.kind !== "apply" || ["UNCHANGED", "TRUE"].includes(expression.operator.name)) return [];
  if (isConjunction(expression)) return expression.operands.flatMap((part) => conditionsOf(part, context));
  if (expression.level < 2) return [sourcesOf(expression, context)];
  const variable = assignedVariable(expression);
  if (variable !== undefined && !context.assigned.has(variable)) {
    context.assigned.add(variable);
    const name = context.model.variables.find(({ uid }) => uid === variable)?.name;
    if (name !== undefined && expression.operator.name === "=")
      context.onAssignment?.(name, sourcesOf(expression, context));
    return [];
  }
  return (
    conditionsOfBranches(expression, context) ??
    conditionsOfBody(expression, context) ?? [sourcesOf(expression, context)]
  );
};

/** Returns the SANY id of `x` in `x' = e` or `x' \in S`. */
const assignedVariable = ({ operator, operands: [left] }: Application): string | undefined => {
  const [variable] = left?.kind === "apply" && left.operator.name === "'" ? left.operands : [];
  return ["=", "\\in"].includes(operator.name) && variable?.kind === "apply"
    ? variable.operator.uid
    : undefined;
};

/**
 * Treats each branch as one condition, because a result can be checked by the choice of a branch alone, as in
 * `IF held THEN ok = FALSE /\ ... ELSE ok = TRUE /\ ...`. Returns null if the expression has no branches.
 */
const conditionsOfBranches = (expression: Application, context: Context): readonly Sources[] | null => {
  const branches = isDisjunction(expression)
    ? expression.operands.map((body) => ({ test: null, body }))
    : conditionalBranches(expression);
  if (branches === null) return null;
  const testSources = branches.flatMap(({ test }) => (test === null ? [] : sourcesOf(test, context)));
  const conditions = branches
    .map(({ body }) => conditionsOf(body, { ...context, assigned: new Set(context.assigned) }))
    .flatMap((parts) => (parts.length === 0 ? [] : [[...testSources, ...parts.flat()]]));
  const isAlwaysEnabled = isDisjunction(expression) && conditions.length < branches.length;
  return isAlwaysEnabled ? [] : conditions;
};

/** Descends into a quantifier or a non-recursive operator. Returns null for any other expression. */
const conditionsOfBody = (
  { operator, operands, bound }: Application,
  context: Context,
): readonly Sources[] | null => {
  const definition = context.model.definitions.get(operator.uid);
  const body = bound.length > 0 ? operands[0] : definition?.body;
  if (body === undefined || body.kind === "opaque" || definition?.recursive === true) return null;
  const bindings = [
    ...bindArguments(definition?.parameters ?? [], operands),
    ...bound.flatMap(({ uids, domain }) => (domain ? uids.map((uid) => ({ uid, value: domain })) : [])),
  ];
  const sources = bindings.map(({ uid, value }) => [uid, sourcesOf(value, context)] as const);
  return conditionsOf(body, { ...context, sources: new Map([...sources, ...context.sources]) });
};
