import { describe, expect, test } from "vitest";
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
  parameter,
  substitution,
  unchanged,
  variable,
} from "../fixtures/expressionBuilders.ts";
import { unassignedInInit, unassignedInNext } from "./unassignedVariables.ts";

const findUnassigned = (next: Expression, named: readonly Definition[] = []) =>
  unassignedInNext(next, modelOf({ exported: named, variables: ["x", "y"] })).map(({ at, variables }) => ({
    line: at.line,
    variables: variables.join(", "),
  }));

describe("unassignedInNext", () => {
  const complete = define("Good", and(primedEquals("x", number(1)), unchanged("y")));
  const incomplete = define("Bad", primedEquals("x", number(1)));

  test("reports an action that does not mention a variable, at the action's location", () => {
    expect(findUnassigned(or(call(complete), call(incomplete)), [complete, incomplete])).toEqual([
      { line: incomplete.body.at.line, variables: "y" },
    ]);
  });

  test("counts assignments in conjuncts next to an action or around a disjunction", () => {
    expect(findUnassigned(and(call(incomplete), unchanged("y")), [incomplete])).toEqual([]);
    expect(
      findUnassigned(and(or(call(incomplete), primedEquals("x", number(2))), primedEquals("y", number(1))), [
        incomplete,
      ]),
    ).toEqual([]);
    expect(
      findUnassigned(exists("n", constant("S"), and(primedEquals("y", number(1)), call(incomplete))), [
        incomplete,
      ]),
    ).toEqual([]);
  });

  test("reports only the branch that leaves a variable unassigned", () => {
    const branch = primedEquals("x", number(3));
    expect(findUnassigned(and(primedEquals("x", number(1)), or(unchanged("y"), branch)))).toEqual([
      { line: branch.at.line, variables: "y" },
    ]);
  });

  test("ignores a branch that is FALSE", () => {
    const choice = (elseBranch: Expression) =>
      builtin(
        "$IfThenElse",
        builtin("=", variable("x"), number(1)),
        primedEquals("x", number(2)),
        elseBranch,
      );
    expect(findUnassigned(and(choice(builtin("FALSE")), unchanged("y")))).toEqual([]);
    expect(findUnassigned(and(choice(builtin("TRUE")), unchanged("y")))).toMatchObject([{ variables: "x" }]);
  });

  test("assumes that an operator may assign a variable passed to it, but does not count a read as an assignment", () => {
    const set = define(
      "Set",
      { ...builtin("=", builtin("'", parameter("v")), number(1)), level: 2 },
      {
        parameters: ["v"],
      },
    );
    expect(findUnassigned(and(call(set, variable("x")), call(set, variable("y"))), [set])).toEqual([]);
    expect(findUnassigned(primedEquals("x", builtin("+", variable("y"), number(1))))).toHaveLength(1);
  });

  test("does not report instances, recursive operators, or predicates without any assignment", () => {
    const instantiated = define(
      "I!Step",
      substitution({ v: variable("x"), w: variable("y") }, primedEquals("v", number(1))),
    );
    expect(findUnassigned(call(instantiated), [instantiated])).toEqual([]);
    const loop: Definition = { ...complete, recursive: true };
    expect(findUnassigned(call(loop), [loop])).toEqual([]);
    expect(findUnassigned(or(builtin("=", variable("x"), number(1)), call(complete)), [complete])).toEqual(
      [],
    );
  });
});

test("unassignedInInit reports the variables that the initial predicate does not mention", () => {
  const model = modelOf({ variables: ["x", "y"] });
  const equal = (name: string) => builtin("=", variable(name), number(0));
  expect(unassignedInInit([equal("x")], model)).toMatchObject([{ variables: ["y"] }]);
  expect(unassignedInInit([equal("x"), equal("y")], model)).toEqual([]);
});
