import { memoizeByIdentity } from "../../common/collections.ts";
import {
  collectReachable,
  flatConjuncts,
  subexpressionsOf,
  unwrapSubstitutions,
  type Definition,
  type Expression,
  type SpecModel,
} from "../syntax/expression.ts";
import { unqualifiedName } from "../syntax/scope.ts";

// In `TraceNext == Next \/ Restart`, a `Next == (A \/ B) /\ history' = ...` has the same form as an action with helpers.
// Only its role in the spec shows that `A` is an action, and not merely a part of one.

/**
 * Returns the UIDs of the next-state relations that `next` reaches: the operators that are named `Next` or stand in a
 * formula `Init /\ [][Step]_vars`, and an operator without parameters that is the only caller of one of these.
 */
export const relationsIn = memoizeByIdentity((model: SpecModel) =>
  memoizeByIdentity((next: Expression): ReadonlySet<string> => {
    const specified = new Set([...model.definitions.values()].flatMap(relationOfSpecification));
    const actions = [...collectReachable([next], model, isEnabledTest).symbols]
      .flatMap((uid) => model.definitions.get(uid) ?? [])
      .filter(({ level }) => level === 2);
    const relations = new Set(
      actions.filter(({ name }) => unqualifiedName(name) === "Next" || specified.has(name)),
    );
    for (const { uid, name } of relations) {
      // The caller of an instance is an action that uses a component.
      if (name.includes("!")) continue;
      const [caller, ...others] = actions.filter(({ body }) => applies(body, uid));
      if (caller?.parameters.length === 0 && others.length === 0) relations.add(caller);
    }
    return new Set([...relations].map(({ uid }) => uid));
  }),
);

/** Returns the name of `Step` in `Init /\ [][Step]_vars`. Without an initial predicate, the formula is a property. */
const relationOfSpecification = ({ name, level, body }: Definition): readonly string[] => {
  const conjuncts = level === 3 ? flatConjuncts(unwrapSubstitutions(body).inner) : [];
  if (!conjuncts.some((conjunct) => conjunct.level === 1)) return [];
  const instancePrefix = name.slice(0, name.lastIndexOf("!") + 1);
  return conjuncts.flatMap((conjunct) => {
    const step = operandOf("$SquareAct", operandOf("[]", conjunct));
    return step?.kind === "apply" && step.operands.length === 0 ? instancePrefix + step.operator.name : [];
  });
};

const operandOf = (operator: string, expression: Expression | undefined): Expression | undefined =>
  expression?.kind === "apply" && expression.operator.name === operator ? expression.operands[0] : undefined;

const isEnabledTest = (expression: Expression): boolean => operandOf("ENABLED", expression) !== undefined;

const applies = (expression: Expression, uid: string): boolean =>
  (expression.kind === "apply" && expression.operator.uid === uid) ||
  (!isEnabledTest(expression) && subexpressionsOf(expression).some((part) => applies(part, uid)));
