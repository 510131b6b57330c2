import { collectReachable, type Expression, type SpecModel } from "../../../spec/syntax/expression.ts";
import { mayBeInfinite } from "../../../spec/syntax/infiniteSets.ts";

interface SpecParts {
  readonly model: SpecModel;
  readonly behaviour: { readonly next: Expression };
}

/**
 * Returns a predicate for the variables whose next value some step chooses from an infinite set, as in
 * `name' \in STRING`. TLC can take such a step only if the value has already been assigned. Only Next is
 * analyzed, so invariants such as TypeOK do not count.
 */
export const findInfiniteChoices = ({ model, behaviour }: SpecParts): ((variable: string) => boolean) => {
  /** The variables that are chosen from an infinite set. Null represents a variable whose name is unknown. */
  const variables = new Set<string | null>();
  for (const expression of collectReachable([behaviour.next], model).expressions) {
    if (expression.kind !== "apply" || expression.operator.name !== "\\in") continue;
    const [target, set] = expression.operands;
    if (target?.kind !== "apply" || target.operator.name !== "'" || set === undefined) continue;
    if (!mayBeInfinite(set, model)) continue;
    const [variable] = target.operands;
    const isNamed = variable?.kind === "apply" && variable.operator.kind === "declared";
    variables.add(isNamed ? variable.operator.name : null);
  }
  return (variable) => variables.has(null) || variables.has(variable);
};
