import { MAX_INTEGER, MIN_INTEGER } from "../../../traces/format/itf.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import { collectReachable, type Expression } from "../syntax/expression.ts";
import { childValues, type TlaValue } from "../values/value.ts";
import type { TypeContext, ValueType } from "./valueType.ts";

const ARITHMETIC = new Map<string, (left: number, right: number) => number>([
  ["+", (left, right) => left + right],
  ["-", (left, right) => left - right],
  ["-.", (operand) => -operand],
  ["*", (left, right) => left * right],
  ["\\div", (left, right) => Math.floor(left / right)],
  ["^", (left, right) => left ** right],
]);

const hasLargeInteger = (value: TlaValue): boolean =>
  value.kind === "int" ? typeof value.value === "bigint" : childValues(value).some(hasLargeInteger);

/**
 * Returns whether the cfg or the given formulas have a constant beyond 32 bits. This only selects the generated types,
 * so rounding does no harm, and neither does a constant that is missed: a client fails if a type is too small.
 */
export const usesLargeIntegers = (
  roots: readonly Expression[],
  { model, constants }: TypeContext,
): boolean => {
  const estimate = memoizeByIdentity((expression: Expression): number | null => {
    if (expression.kind === "number") return Number(expression.text);
    if (expression.kind !== "apply") return null;
    const { operator, operands } = expression;
    if (operands.length > 0) {
      const apply = ARITHMETIC.get(operator.name);
      if (apply === undefined) return null;
      const [left = null, right = 0] = operands.map((operand) => estimate(operand));
      return left === null || right === null ? null : apply(left, right);
    }
    const constant = constants.get(operator.name);
    if (constant?.kind === "int") return Number(constant.value);
    const definition = model.definitions.get(operator.uid);
    return definition === undefined || definition.recursive ? null : estimate(definition.body);
  });
  let isLarge = [...constants.values()].some(hasLargeInteger);
  // The parts of a constant do not count, so that `2^31 - 1` is small.
  collectReachable(roots, model, (part) => {
    const value = estimate(part);
    isLarge ||= value !== null && !(value >= MIN_INTEGER && value <= MAX_INTEGER);
    return value !== null;
  });
  return isLarge;
};

/** Replaces every integer type by the type of integers of any size. */
export const widenIntegers = (type: ValueType): ValueType =>
  JSON.parse(JSON.stringify(type), (_, part: ValueType | null) =>
    part?.kind === "number" ? { ...part, kind: "bigint" } : part,
  ) as ValueType;
