import { describe, expect, test } from "vitest";
import { rootScope } from "../syntax/scope.ts";
import { parseCfg } from "../load/cfg.ts";
import type { Definition, Expression } from "../syntax/expression.ts";
import {
  always,
  primedEquals,
  and,
  builtin,
  call,
  define,
  modelOf,
  number,
  square,
  substitution,
  variable,
} from "../fixtures/expressionBuilders.ts";
import { findImpureCalls } from "../actions/actionContext.ts";
import { propertiesOf } from "./properties.ts";
import { printExpression } from "../syntax/printExpression.ts";
import { applyOverrides } from "../load/loadSpec.ts";

const cfgOf = (text: string) => {
  const cfg = parseCfg("x.cfg", text);
  if (!cfg.ok) throw new Error(JSON.stringify(cfg.problems));
  return cfg.value;
};

describe("propertiesOf", () => {
  const low = define("Low", builtin("<", variable("x"), number(5)));
  const start = define("Start", builtin("=", variable("x"), number(0)));
  const grows = define("Grows", always(square(primedEquals("x", number(1)), variable("x"))));
  const live: Expression = { ...builtin("<>", call(low)), level: 3 };

  const propertiesIn = (name: string, body: Expression, others: readonly Definition[] = []) =>
    propertiesOf(
      cfgOf(`PROPERTY ${name}`),
      modelOf({ exported: [low, start, grows, define(name, body), ...others], variables: ["x"] }),
    );

  test("splits a property into initial, state and action predicates, through definitions and conjunctions", () => {
    const several = define("Several", and(call(grows), always(call(low))));
    const { initial, state, step, liveness } = propertiesIn("P", and(call(start), call(several)), [several]);
    expect(initial).toMatchObject([{ name: "P", text: "Start" }]);
    expect(state).toMatchObject([{ name: "P", text: "Low" }]);
    expect(step).toMatchObject([{ name: "P", text: "(((x)' = 1)) \\/ UNCHANGED (x)" }]);
    expect(liveness).toEqual([]);
  });

  test("separates a liveness condition from the other conjuncts", () => {
    expect(propertiesIn("P", and(live, call(grows)))).toMatchObject({
      step: [{ name: "P" }],
      liveness: [{ name: "P" }],
    });
    const onlyLiveness = { step: [], state: [], initial: [], liveness: [{ name: "P" }], temporal: [] };
    expect(propertiesIn("P", live)).toMatchObject(onlyLiveness);
  });

  test("applies the substitutions of a refinement mapping", () => {
    const spec = and(
      builtin("=", variable("n"), number(0)),
      always(square(primedEquals("n", number(1)), variable("n"))),
    );
    const refined = define("A!Spec", substitution({ n: variable("x") }, { ...spec, level: 3 }));
    const { initial, step } = propertiesIn("P", call(refined), [refined]);
    expect(initial).toMatchObject([{ name: "P", text: "((x) = 0)" }]);
    expect(step).toMatchObject([{ name: "P", text: "((((x))' = 1)) \\/ UNCHANGED ((x))" }]);
  });

  test("inlines a LOCAL invariant", () => {
    const model = modelOf({ local: [low], variables: ["x"] });
    expect(propertiesOf(cfgOf("INVARIANT Low"), model).state).toMatchObject([
      { name: "Low", text: "((x < 5))" },
    ]);
  });
});

describe("applyOverrides", () => {
  const other = define("Other", builtin("$SetEnumerate", number(9)));
  const domain = define("Domain", builtin("$SetEnumerate", number(1)));

  test("replaces the body of an operator that is overridden or assigned a value", () => {
    const model = modelOf({ exported: [domain, other] });
    const replaced = applyOverrides(model, cfgOf("CONSTANT Domain <- Other"));
    const body = replaced.definitions.get("Domain")?.body;
    expect(body && printExpression(body, rootScope(replaced))).toBe("Other");
    expect(replaced.exported.get("Domain")?.body).toBe(body);
    const assigned = applyOverrides(model, cfgOf("CONSTANT Domain = 3"));
    expect(printExpression(call(domain), rootScope(assigned))).toBe("Domain");
    expect(assigned.exported.get("Domain")?.body.kind).toBe("opaque");
  });

  test("limits an override to the specified module", () => {
    const hiddenDomain = define(
      "Domain",
      { ...number(2), at: { ...number(2).at, module: "N" } },
      { uid: "other" },
    );
    const visibleByModule = new Map([["N", ["other"]]]);
    const model = { ...modelOf({ exported: [domain, other], hidden: [hiddenDomain] }), visibleByModule };
    const { definitions } = applyOverrides(model, cfgOf("CONSTANT Domain <- [N]Other"));
    expect(definitions.get("other")?.body.kind).toBe("apply");
    expect(definitions.get("Domain")).toBe(domain);
  });

  test("overrides an operator with a constant", () => {
    const model = modelOf({ exported: [domain], constants: ["Given"] });
    const replaced = applyOverrides(model, cfgOf("CONSTANT Domain <- Given"));
    const body = replaced.definitions.get("Domain")?.body;
    expect(body && printExpression(body, rootScope(replaced))).toBe("Given");
  });
});

describe("findImpureCalls", () => {
  const opaque = (name: string, module: string) =>
    define(
      name,
      { kind: "opaque", description: "", at: { ...number(0).at, module }, level: 0 },
      { parameters: ["a"] },
    );
  const [random, get, subset] = [
    opaque("RandomElement", "TLC"),
    opaque("TLCGet", "TLC"),
    opaque("R", "Randomization"),
  ];
  const level: Expression = { kind: "string", text: "level", at: number(0).at, level: 0 };
  const model = modelOf({ exported: [random, get, subset, define("Dice", call(random, number(6)))] });

  test.each([
    ["finds a call inside a definition", call(define("Dice", number(0))), ["RandomElement"]],
    ["finds any operator of the Randomization module", call(subset, number(1)), ["R"]],
    ["finds a read of TLC's search level", call(get, level), ['TLCGet("level")']],
    ["finds a read of a reserved register", call(get, number(1000)), ["TLCGet"]],
    ["ignores a read of the spec's own register", call(get, number(7)), []],
    ["ignores a literal", number(1), []],
  ])("%s", (_name, expression, names) => {
    expect(findImpureCalls([expression], model).map(({ name }) => name)).toEqual(names);
  });
});
