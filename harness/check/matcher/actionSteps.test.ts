import { expect, test } from "vitest";
import { unfoldNext } from "../../spec/actions/actions.ts";
import {
  and,
  call,
  define,
  modelOf,
  number,
  or,
  parameter,
  primedEquals,
  unchanged,
} from "../../spec/fixtures/expressionBuilders.ts";
import { EMPTY_SPEC } from "../fixtures/emptySpec.ts";
import { markedStep } from "./actionSteps.ts";

test("the step of a wrapper counts for the action that is passed to it", () => {
  const [up, down] = [
    define("Up", primedEquals("x", number(1))),
    define("Down", primedEquals("x", number(0))),
  ];
  const logged = define("Logged", and(parameter("step"), unchanged("y")), { parameters: ["step"], level: 2 });
  const next = define("Next", or(call(logged, call(up)), call(down)));
  const model = modelOf({ exported: [up, down, logged, next], variables: ["x", "y"] });
  const shape = unfoldNext(call(next), model);
  const steps = shape.occurrences
    .filter(({ name }) => name === "Logged")
    .map((action) =>
      markedStep({ ...EMPTY_SPEC, model, shape }, action, { beforeAction: [], afterAction: [] }),
    );
  expect(steps).toEqual([expect.stringContaining("Conf_Action(1, Up)")]);
});
