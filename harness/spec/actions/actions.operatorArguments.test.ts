import { expect, test } from "vitest";
import { unfoldNext } from "./actions.ts";
import type { Expression } from "../syntax/expression.ts";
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
  parameter,
  unchanged,
  variable,
} from "../fixtures/expressionBuilders.ts";

const put = define("Put", primedEquals("x", parameter("n")), { parameters: ["n"] });
const take = define("Take", primedEquals("x", number(0)));
/** Defines `ParsedLine(step, note) == y = note /\ step /\ UNCHANGED y`. */
const wrapper = define(
  "Kept",
  and(builtin("=", variable("y"), parameter("note")), parameter("step"), unchanged("y")),
  { parameters: ["step", "note"], level: 2 },
);
const outerWrapper = define("Twice", and(parameter("inner"), builtin("=", variable("x"), number(1))), {
  parameters: ["inner"],
  level: 2,
});

/**
 * Lists the actions of a Next with the conjuncts around each. The name of a non-leaf action is in
 * parentheses.
 */
const listActions = (body: Expression) => {
  const next = define("Next", body);
  const model = modelOf({
    exported: [put, take, wrapper, outerWrapper, next],
    variables: ["x", "y"],
    constants: ["S"],
  });
  return unfoldNext(call(next), model).occurrences.map(({ name, leaf, args, before, after, conditions }) => ({
    name: leaf ? name : `(${name})`,
    args: args.map((argument) => argument.parameter),
    conjuncts: [...before, "...", ...after].join(" "),
    conditions: conditions.length,
  }));
};

test("an action passed to an operator keeps its name and arguments, and gains the operator's conjuncts", () => {
  const quantified = exists("k", constant("S"), call(wrapper, call(put, parameter("k")), number(7)));
  expect(listActions(or(quantified, call(take))).slice(1)).toEqual([
    { name: "(Kept)", args: ["note"], conjuncts: "...", conditions: 0 },
    { name: "Put", args: ["n"], conjuncts: "(y = (7)) ... (UNCHANGED <<y>>)", conditions: 1 },
    { name: "Take", args: [], conjuncts: "...", conditions: 0 },
  ]);
});

test("unfolds nested operators, and names an anonymous action after the operator that it is passed to", () => {
  const nested = call(outerWrapper, call(wrapper, call(take), number(3)));
  const unnamed = call(
    wrapper,
    and(primedEquals("x", number(4)), builtin("=", variable("x"), number(2))),
    number(5),
  );
  expect(listActions(or(nested, unnamed)).slice(1)).toEqual([
    { name: "(Twice)", args: [], conjuncts: "...", conditions: 0 },
    { name: "(Kept)", args: ["note"], conjuncts: "... (x = 1)", conditions: 1 },
    { name: "Take", args: [], conjuncts: "(y = (3)) ... (UNCHANGED <<y>>) (x = 1)", conditions: 2 },
    { name: "Kept", args: ["note"], conjuncts: "...", conditions: 0 },
  ]);
});

test("exposes the choices of an operator that wraps an anonymous action", () => {
  const choice = { ...exists("v", constant("S"), primedEquals("y", parameter("v"))), level: 2 };
  const noted = define("Noted", and(parameter("step"), choice), { parameters: ["step"], level: 2 });
  const next = define("Next", or(call(noted, primedEquals("x", number(1))), call(take)));
  const model = modelOf({ exported: [noted, take, next], variables: ["x", "y"], constants: ["S"] });
  const [, action] = unfoldNext(call(next), model, { liftsChoicesOf: "innermost" }).occurrences;
  expect(action).toMatchObject({ name: "Noted", args: [{ parameter: "v" }] });
});
