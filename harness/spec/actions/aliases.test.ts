import { expect, test } from "vitest";
import { and, call, define, modelOf, number, or, primedEquals } from "../fixtures/expressionBuilders.ts";
import { unfoldNamed } from "./actionNames.ts";

test.each([
  ["Next", "Up", ["Top", "Up"]],
  ["Quiet", "Up", ["Top", "Up (part)"]],
  ["Quiet", "init", ["Top"]],
])("a conjunction in %s that calls %s stays one leaf, and the other names are %j", (name, helper, others) => {
  const [up, reset] = [
    define(helper, primedEquals("x", number(1))),
    define("Reset", primedEquals("x", number(0))),
  ];
  const inner = define(name, and(and(call(up), primedEquals("y", number(1))), primedEquals("z", number(1))));
  const top = define("Top", or(call(inner), call(reset)));
  const model = modelOf({ exported: [up, reset, inner, top], variables: ["x", "y", "z"] });
  const { occurrences } = unfoldNamed({ model, behaviour: { next: call(top) } });
  const namesOf = (isLeaf: boolean): readonly string[] =>
    occurrences
      .filter(({ leaf }) => leaf === isLeaf)
      .map((action) => action.name + (action.isPart ? " (part)" : ""));
  expect([namesOf(true), namesOf(false)]).toEqual([[name, "Reset"], others]);
});
