import { memoizeByIdentity } from "../../common/collections.ts";
import {
  isConjunction,
  isDisjunction,
  locationKey,
  unwrapSubstitutions,
  type Application,
  type Definition,
  type Expression,
  type SpecModel,
} from "../syntax/expression.ts";
import { parametersOfInstance } from "../syntax/printExpression.ts";
import { unqualifiedName } from "../syntax/scope.ts";
import { globalDefinition } from "../syntax/specModel.ts";
import { conditionalBranches, type ActionOccurrence } from "./actionContext.ts";

// An alias is a further name for some steps of a leaf action. Events and `silent` may use it, but it is never counted.

/** Identifies the text of a definition, which its copies in instances share. */
const sourceOf = ({ body }: Definition): string => locationKey(unwrapSubstitutions(body).inner.at);

export const isNamedNext = ({ name }: Definition): boolean => unqualifiedName(name) === "Next";

/**
 * Returns whether a definition is `Next`, or is the whole of it as in `Next == Core`. Only the name can tell, because
 * an action that calls helpers has the same form as a relation with a history variable.
 */
export const isNextRelation = (definition: Definition, model: SpecModel): boolean =>
  nextRelations(model).has(sourceOf(definition));

const nextRelations = memoizeByIdentity((model: SpecModel): ReadonlySet<string> => {
  const relations = new Set([...model.exported.values(), ...model.local.values()].filter(isNamedNext));
  const sources = new Set<string>();
  // The set grows during iteration.
  for (const relation of relations) {
    if (relation.parameters.length > parametersOfInstance(relation, model).length) continue;
    sources.add(sourceOf(relation));
    const { inner } = unwrapSubstitutions(relation.body);
    const called = inner.kind === "apply" ? model.definitions.get(inner.operator.uid) : undefined;
    if (called !== undefined) relations.add(called);
  }
  return sources;
});

/** Adds the named calls that are not listed yet. A LOCAL or LET definition does not take the name of a visible action. */
export const withAliases = (
  listed: readonly ActionOccurrence[],
  calls: readonly ActionOccurrence[],
  model: SpecModel,
): readonly ActionOccurrence[] => {
  const keyOf = ({ name, route }: ActionOccurrence): string => JSON.stringify([name, route]);
  const isVisible = ({ name, definition }: ActionOccurrence): boolean => {
    const [visible, own] = [globalDefinition(name, model), model.definitions.get(definition.uid)];
    return visible !== undefined && own !== undefined && sourceOf(visible) === sourceOf(own);
  };
  const listedKeys = new Set(listed.map(keyOf));
  const visibleNames = new Set([...listed, ...calls].filter(isVisible).map(({ name }) => name));
  const aliases = calls.filter(
    (call) =>
      !call.isAnonymous && !listedKeys.has(keyOf(call)) && (isVisible(call) || !visibleNames.has(call.name)),
  );
  return [...listed, ...aliases.map((alias) => ({ ...alias, leaf: false }))];
};

/**
 * Returns the UIDs of the operators whose steps an unsplit part of Next may take. This excludes those that it only
 * tests, and the helpers of an action that is a conjunction.
 */
export const actionsTakenBy = (root: Expression, model: SpecModel): ReadonlySet<string> => {
  const taken = new Set<string>();
  const visit = (expression: Expression): void => {
    if (expression.kind === "let" || expression.kind === "substitution") visit(expression.body);
    if (expression.kind === "apply" && expression.level === 2) takenOperands(expression).forEach(visit);
    const definition = "operator" in expression ? model.definitions.get(expression.operator.uid) : undefined;
    if (definition === undefined || definition.level < 2 || taken.has(definition.uid)) return;
    taken.add(definition.uid);
    const { inner } = unwrapSubstitutions(definition.body);
    const isOwnAction = inner.kind === "apply" && isConjunction(inner) && definition.name !== "LAMBDA";
    if (!isOwnAction || isNextRelation(definition, model)) visit(inner);
  };
  visit(root);
  return taken;
};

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
