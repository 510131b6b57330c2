import { collectReachable, type Expression, type SpecModel } from "./expression.ts";
import { unqualifiedName } from "./scope.ts";

const ORDER_DEPENDENT = /^(?:\$BoundedChoose|ToString|SetToSeq|Fold\w*|MapThenFoldSet)$/;

/** Returns whether formulas use an operator whose result may depend on the order in which TLC reads strings. */
export const mayExposeNameOrder = (formulas: readonly Expression[], model: SpecModel): boolean =>
  collectReachable(formulas, model).expressions.some(
    (expression) =>
      expression.kind === "apply" && ORDER_DEPENDENT.test(unqualifiedName(expression.operator.name)),
  );
