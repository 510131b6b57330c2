import { expect, test } from "vitest";
import { leafOccurrences } from "./actionContext.ts";
import { leavesForDrivers, withActionNames, withNamesOf } from "./actionNames.ts";
import { unfoldNext } from "./actions.ts";
import type { Expression } from "../syntax/expression.ts";
import {
  and,
  call,
  constant,
  define,
  exists,
  modelOf,
  number,
  or,
  parameter,
  primedEquals,
  unchanged,
} from "../fixtures/expressionBuilders.ts";

const set = define("Set", primedEquals("x", parameter("to")), { parameters: ["to"] });
const close = define("Close", call(set, number(0)));
const shut = define("Shut", call(close));
const move = define("Move", call(set, parameter("n")), { parameters: ["n"] });
const pick = define("Pick", exists("k", constant("S"), call(set, parameter("k"))));
const either = define("Either", or(call(close), call(set, number(1))));
const logged = define("Logged", and(parameter("step"), unchanged("y")), { parameters: ["step"], level: 2 });

const specWith = (body: Expression) => {
  const step = define("Step", body);
  const [next, model] = [
    call(step),
    modelOf({
      exported: [set, close, shut, move, pick, either, logged, step],
      variables: ["x", "y"],
      constants: ["S"],
    }),
  ];
  return { model, behaviour: { next }, shape: unfoldNext(next, model) };
};

test.each([
  ["a wrapper", call(close), "Close()"],
  ["a chain of wrappers", call(shut), "Shut()"],
  ["a wrapper with a parameter", call(move, number(1)), "Move(n)"],
  ["a wrapper with a quantifier", call(pick), "Pick(k)"],
  ["a disjunction", call(either), "Close() Set(to)"],
  ["an action as an argument", call(logged, call(close)), "Close()"],
  ["a single action", call(set, number(1)), "Set(to)"],
])("the outer names of %s", (_, body, expected) => {
  const spec = specWith(body);
  const outer = withActionNames(spec, "outer");
  const signatures = leavesForDrivers(outer).map(
    ({ name, args }) => `${name}(${args.map((argument) => argument.parameter).join()})`,
  );
  expect(signatures.join(" ")).toBe(expected);
  // Each occurrence has its own functions, which JSON omits.
  expect(JSON.stringify(withActionNames(outer, "inner").shape)).toBe(JSON.stringify(spec.shape));
});

test.each([
  [["Close"], "Close"],
  [["Set"], "Set"],
  [["Close", "Set"], "Set"],
  [[], "Set"],
])("the stored actions %j select %s", (actions, name) => {
  expect(leafOccurrences(withNamesOf(specWith(call(close)), actions))).toMatchObject([{ name }]);
});

const open = define("Open", and(primedEquals("x", number(1)), unchanged("z")));
const history = primedEquals("y", number(1));

const extending = (body: Expression) => {
  const relation = define("Next", body);
  const top = define("TraceNext", or(call(relation), call(open)));
  const exported = [set, close, move, open, relation, top];
  const [next, model] = [call(top), modelOf({ exported, variables: ["x", "y", "z"] })];
  return { model, behaviour: { next }, shape: unfoldNext(next, model) };
};

const withHistory = and(or(call(close), call(move, number(1))), history);

test.each([
  ["a conjunction", withHistory, [], "Set Set Open"],
  ["a single action with a helper", and(call(close), history), [], "Next Open"],
  ["anonymous actions", or(history, primedEquals("y", number(2))), [], "Next Open"],
  ["a stored conjunction", withHistory, ["Next", "Open"], "Next Open"],
  ["a conjunction with stored outer names", withHistory, ["Close", "Open"], "Close Move Open"],
])("the leaves of an extended Next that is %s", (_, body, stored, expected) => {
  const leaves = leafOccurrences(withNamesOf(extending(body), stored));
  expect(leaves.map(({ name }) => name).join(" ")).toBe(expected);
});
