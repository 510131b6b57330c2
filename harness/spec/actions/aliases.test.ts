import { expect, test } from "vitest";
import { and, call, define, modelOf, number, or, primedEquals } from "../fixtures/expressionBuilders.ts";
import { unfoldNext } from "./actions.ts";

test.each([
  ["Next", ["Top", "Up"]],
  ["Quiet", ["Top"]],
])("a nested conjunction in %s stays one leaf, and the other names are %j", (name, others) => {
  const [up, reset] = [
    define("Up", primedEquals("x", number(1))),
    define("Reset", primedEquals("x", number(0))),
  ];
  const inner = define(name, and(and(call(up), primedEquals("y", number(1))), primedEquals("z", number(1))));
  const top = define("Top", or(call(inner), call(reset)));
  const model = modelOf({ exported: [up, reset, inner, top], variables: ["x", "y", "z"] });
  const { occurrences } = unfoldNext(call(top), model);
  const namesOf = (isLeaf: boolean): readonly string[] =>
    occurrences.filter(({ leaf }) => leaf === isLeaf).map((action) => action.name);
  expect([namesOf(true), namesOf(false)]).toEqual([[name, "Reset"], others]);
});
