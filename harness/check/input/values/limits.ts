import { groupItems } from "../../../collections.ts";
import {
  collectReachable,
  isConjunction,
  subexpressionsOf,
  type Application,
  type Expression,
  type SpecModel,
} from "../../../spec/expression.ts";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import type { SourceRange } from "../../../tlc/messages.ts";
import { isExtremum } from "./idioms.ts";
import { ARITHMETIC, ORDER_OPERATORS } from "./operatorRules.ts";

/**
 * The expressions whose value only matters while a constant of the run bounds it from above, or from below. Each has
 * the comparison with that constant, unless the constant is in the expression's own class anyway.
 */
export type Limits = Readonly<Record<"upper" | "lower", ReadonlyMap<SourceRange, SourceRange | undefined>>>;

type Order = readonly [small: Expression, large: Expression, comparison?: SourceRange | undefined];

const descendantsOf = (part: Expression): readonly Expression[] => [
  part,
  ...subexpressionsOf(part).flatMap(descendantsOf),
];

const conjunctsOf = (part: Expression): readonly Expression[] =>
  part.kind === "apply" && isConjunction(part) ? part.operands.flatMap(conjunctsOf) : [part];

const isFixed = (part: Expression, model: SpecModel): boolean =>
  part.level === 0 &&
  collectReachable([part], model).expressions.every(
    (inner) => inner.kind !== "at" && !(inner.kind === "apply" && inner.operator.kind === "parameter"),
  );

const orderOf = (part: Expression | undefined, model: SpecModel): Order | undefined => {
  if (part?.kind !== "apply") return undefined;
  const [left, right] = part.operands;
  const definition = left ? undefined : model.definitions.get(part.operator.uid);
  if (definition?.recursive === false) return orderOf(definition.body, model);
  if (!left || !right || !ORDER_OPERATORS.includes(part.operator.name)) return undefined;
  return ["<", "\\leq"].includes(part.operator.name) ? [left, right, part.at] : [right, left, part.at];
};

/** Returns a function that gives equal expressions the same key. An `@` counts as the part that it replaces. */
const createKeys = (
  applications: readonly Application[],
  spec: LoadedSpec,
): ((part: Expression) => string) => {
  const targets = new Map<Expression, string>();
  const keyOf = (part: Expression): string => {
    if (part.kind !== "apply" || part.bound.length > 0) return targets.get(part) ?? spec.source(part.at);
    const keys = part.operands.map(keyOf);
    return ["$FcnApply", "$RcdSelect"].includes(part.operator.name)
      ? keys.join(".")
      : `${part.operator.uid}(${keys.join()})`;
  };
  for (const { operator, operands } of applications)
    for (const [path, value] of operator.name === "$Except" ? operands.slice(1).map(subexpressionsOf) : [])
      for (const part of value ? descendantsOf(value) : [])
        if (part.kind === "at" && path)
          targets.set(part, [...operands.slice(0, 1), ...subexpressionsOf(path)].map(keyOf).join("."));
  return keyOf;
};

/**
 * Recognizes `Min(2 * x, Limit)`, and `2 * x` in a conjunction or branch in which `x < Limit` or `2 * x < Limit`
 * holds. Likewise for lower bounds, and for `x - y` where `x >= y` holds.
 */
export const findLimits = (formulas: readonly Expression[], spec: LoadedSpec): Limits => {
  const { model } = spec;
  const { expressions } = collectReachable(formulas, model);
  const applications = expressions.filter((part) => part.kind === "apply");
  const keyOf = createKeys(applications, spec);
  const isSame = (left?: Expression, right?: Expression): boolean =>
    left !== undefined && right !== undefined && keyOf(left) === keyOf(right);
  const [upper, lower] = [new Map<SourceRange, Order[2]>(), new Map<SourceRange, Order[2]>()];
  const assume = ([small, large, comparison]: Order, parts: readonly Expression[]): void => {
    const [isCeiling, isFloor] = [isFixed(large, model), isFixed(small, model)];
    for (const part of parts) {
      const isArithmetic = part.kind === "apply" && part.operator.name in ARITHMETIC;
      const operands = isArithmetic ? part.operands : [];
      const isMadeOf = (side: Expression): boolean =>
        isSame(part, side) ||
        (isArithmetic && operands.every((operand) => isSame(operand, side) || isFixed(operand, model)));
      const isCovered = isSame(operands[0], large) && isSame(operands[1], small);
      if (isCeiling && isMadeOf(small)) upper.set(part.at, comparison);
      if ((isFloor && isMadeOf(large)) || isCovered) lower.set(part.at, comparison);
    }
  };
  for (const application of applications) {
    const { operator, operands } = application;
    const [first, second, third] = operands;
    if (isConjunction(application))
      for (const order of conjunctsOf(application).map((part) => orderOf(part, model)))
        if (order) assume(order, descendantsOf(application));
    // An operand of a comparison is not stored.
    if (ORDER_OPERATORS.includes(operator.name))
      for (const { at } of operands) for (const limited of [upper, lower]) limited.set(at, undefined);
    const condition = operator.name === "$IfThenElse" ? orderOf(first, model) : undefined;
    if (condition && second && third) {
      assume(condition, descendantsOf(second));
      assume([condition[1], condition[0], condition[2]], descendantsOf(third));
    }
    const { body, parameters = [] } = model.definitions.get(operator.uid) ?? {};
    if (body?.kind !== "apply" || !first || !second || !isExtremum(body, spec)) continue;
    const sides = orderOf(body.operands[0], model);
    const isParameter = (side: Expression): boolean =>
      parameters.some(({ uid }) => keyOf(side) === `${uid}()`);
    if (!sides || !isParameter(sides[0]) || !isParameter(sides[1])) continue;
    const isMinimum = isSame(sides[0], body.operands[1]);
    assume([first, second], [isMinimum ? first : second]);
    assume([second, first], [isMinimum ? second : first]);
  }
  // A definition is limited wherever it is used, as in `LET next == 2 * x IN Min(next, Limit)`.
  const references = expressions.filter((part) => "operator" in part);
  for (const uses of groupItems(references, ({ operator }) => operator.uid)) {
    const { body } = model.definitions.get(uses[0].operator.uid) ?? {};
    for (const limited of [upper, lower])
      if (body && uses.every(({ at }) => limited.has(at)))
        limited.set(body.at, uses.map(({ at }) => limited.get(at)).find(Boolean));
  }
  return { upper, lower };
};
