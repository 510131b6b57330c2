import { expect, test } from "vitest";
import { symbolsUsedBy } from "./expression.ts";
import {
  builtin,
  call,
  define,
  exists,
  modelOf,
  parameter,
  variable,
} from "../fixtures/expressionBuilders.ts";

test("symbolsUsedBy finds symbols in definitions and quantifier domains", () => {
  const within = define("Within", builtin("\\in", parameter("k"), variable("votes")));
  const formula = exists("m", builtin("$FcnApply", variable("f"), parameter("i")), call(within));
  const symbols = symbolsUsedBy(formula, modelOf({ exported: [within] }));
  expect([...symbols]).toEqual(expect.arrayContaining(["k", "i", "votes", "f", "Within"]));
  expect(symbols.has("m")).toBe(false);
});
