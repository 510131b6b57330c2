import { describe, expect, test } from "vitest";
import { unfoldNext } from "./actions.ts";
import type { Definition, Expression } from "../syntax/expression.ts";
import {
  primedEquals,
  and,
  builtin,
  call,
  constant,
  define,
  or,
  exists,
  modelOf,
  number,
  nextRange,
  variable,
} from "../fixtures/expressionBuilders.ts";
import { printExpression } from "../syntax/printExpression.ts";

const [action1, action2, action3] = [1, 2, 3].map((value) =>
  define(`A${value}`, primedEquals("x", number(value))),
) as [Definition, Definition, Definition];
const xEquals = (value: number) => builtin("=", variable("x"), number(value));
const ifThenElse = (condition: Expression, thenBranch: Expression, elseBranch: Expression) =>
  builtin("$IfThenElse", condition, thenBranch, elseBranch);
const caseOf = (...pairs: readonly (readonly [Expression, Expression])[]) =>
  builtin("$Case", ...pairs.map(([condition, body]) => builtin("$Pair", condition, body)));
const OTHER: Expression = {
  kind: "opaque",
  description: "OTHER",
  origin: "otherArm",
  at: nextRange(),
  level: 0,
};
const FALSE_LITERAL = builtin("FALSE");

/**
 * Lists the actions of a Next, each with its conditions (`~` marks a negated condition) and the conjuncts
 * before it.
 */
const listActions = (body: Expression) => {
  const next = define("Next", body);
  const model = modelOf({ exported: [action1, action2, action3, next], variables: ["x"], constants: ["S"] });
  const { occurrences } = unfoldNext(call(next), model);
  return occurrences
    .filter(({ leaf }) => leaf)
    .map(({ name, conditions, before }) => {
      const texts = conditions.map(
        ({ expression, scope, isNegated }) =>
          `${isNegated === true ? "~" : ""}${printExpression(expression, scope)}`,
      );
      return { [name]: texts.join(" "), before: before.join(" ") };
    });
};

describe("conditionals in Next", () => {
  test("the condition of an IF guards the THEN branch, and its negation guards the ELSE branch", () => {
    expect(listActions(ifThenElse(xEquals(1), call(action1), call(action2)))).toEqual([
      { A1: "(x = 1)", before: "((x = 1)) = TRUE" },
      { A2: "~(x = 1)", before: "~((x = 1))" },
    ]);
  });

  test("a CASE arm requires every earlier guard to be false, and OTHER requires all guards to be false", () => {
    expect(
      listActions(caseOf([xEquals(1), call(action1)], [xEquals(2), call(action2)], [OTHER, call(action3)])),
    ).toEqual([
      { A1: "(x = 1)", before: "((x = 1)) = TRUE" },
      { A2: "~(x = 1) (x = 2)", before: "~((x = 1)) ((x = 2)) = TRUE" },
      { A3: "~(x = 1) ~(x = 2)", before: "~((x = 1)) ~((x = 2))" },
    ]);
  });

  test("a branch that is FALSE is not an action, but its guard still constrains the other branches", () => {
    expect(listActions(ifThenElse(xEquals(1), call(action1), FALSE_LITERAL))).toEqual([
      { A1: "(x = 1)", before: "((x = 1)) = TRUE" },
    ]);
    expect(
      listActions(or(caseOf([xEquals(1), FALSE_LITERAL], [OTHER, call(action2)]), call(action3))),
    ).toEqual([
      { A2: "~(x = 1)", before: "~((x = 1))" },
      { A3: "", before: "" },
    ]);
    expect(
      listActions(or(ifThenElse(xEquals(1), FALSE_LITERAL, FALSE_LITERAL), FALSE_LITERAL, call(action3))),
    ).toEqual([{ A3: "", before: "" }]);
  });

  test("an action inherits the conditions of all enclosing conditionals and conjunctions", () => {
    const inner = ifThenElse(xEquals(2), call(action1), call(action2));
    const boundCondition = builtin("=", variable("x"), variable("n"));
    expect(
      listActions(
        exists("n", constant("S"), and(xEquals(4), ifThenElse(boundCondition, inner, call(action3)))),
      ),
    ).toMatchObject([
      { A1: "(x = 4) (x = Conf_bn) (x = 2)" },
      { A2: "(x = 4) (x = Conf_bn) ~(x = 2)" },
      { A3: "(x = 4) ~(x = Conf_bn)" },
    ]);
  });

  test("a condition on the next state makes the whole conditional one unnamed action", () => {
    expect(listActions(ifThenElse(primedEquals("x", number(1)), call(action1), call(action2)))).toMatchObject(
      [{ Next: "" }],
    );
  });
});
