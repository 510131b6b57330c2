import { describe, expect, test } from "vitest";
import { rootScope } from "./scope.ts";
import {
  builtin,
  call,
  constant,
  define,
  exists,
  modelOf,
  number,
  parameter,
  nextRange,
  substitution,
  variable,
} from "../fixtures/expressionBuilders.ts";
import type { Definition } from "./expression.ts";
import { printExpression } from "./printExpression.ts";

/** Removes the hash suffixes that distinguish the places where a definition is inlined. */
const stripHashes = (text: string): string => text.replace(/_[0-9a-f]{12}/g, "");

describe("names that are not visible in a generated module", () => {
  const twice = define("Twice", builtin("\\cup", parameter("s"), parameter("s")), { parameters: ["s"] });
  const range = define("Range", builtin("$SetEnumerate", number(1)));

  test("prints a visible definition by name, and inlines a LOCAL or hidden definition", () => {
    const expression = call(twice, call(range));
    expect(printExpression(expression, rootScope(modelOf({ exported: [twice, range] })))).toBe(
      "Twice(Range)",
    );
    expect(
      stripHashes(printExpression(expression, rootScope(modelOf({ exported: [twice], local: [range] })))),
    ).toBe("Twice(({1}))");
    expect(
      stripHashes(printExpression(expression, rootScope(modelOf({ exported: [range], hidden: [twice] })))),
    ).toBe("(LET Conf_bTwice(Conf_bs) == (Conf_bs \\cup Conf_bs) IN Conf_bTwice(Range))");
  });

  test("gives nested calls of a definition different names, because TLA+ does not allow shadowing", () => {
    const text = printExpression(
      call(twice, call(twice, number(1))),
      rootScope(modelOf({ hidden: [twice] })),
    );
    const names = [...text.matchAll(/LET (\w+)\(/g)].map(([, name]) => name);
    expect(new Set(names).size).toBe(2);
  });

  test("inlines mutually recursive definitions together, with a RECURSIVE declaration for each", () => {
    const isOdd: Definition = define("IsOdd", parameter("m"), { parameters: ["m"], recursive: true });
    const isEven = define("IsEven", call(isOdd, parameter("n")), { parameters: ["n"], recursive: true });
    const mutual = { ...isOdd, body: call(isEven, parameter("m")) };
    const model = modelOf({ hidden: [isEven, mutual] });
    expect(stripHashes(printExpression(call(isEven, number(3)), rootScope(model)))).toBe(
      "(LET RECURSIVE Conf_bIsEven(_), Conf_bIsOdd(_) Conf_bIsEven(Conf_bn) == Conf_bIsOdd(Conf_bn) " +
        "Conf_bIsOdd(Conf_bm) == Conf_bIsEven(Conf_bm) IN Conf_bIsEven(3))",
    );
  });

  test("preserves the self-reference of a recursive function", () => {
    const body = {
      ...builtin("$RecursiveFcnSpec", builtin("$FcnApply", parameter("f"), parameter("x"))),
      bound: [
        { uids: ["f"], tuple: false, domain: null },
        { uids: ["x"], tuple: false, domain: constant("S") },
      ],
    };
    const model = modelOf({ local: [define("f0", body)], constants: ["S"] });
    expect(stripHashes(printExpression(call(define("f0", body)), rootScope(model)))).toBe(
      "((LET Conf_bf[Conf_bx \\in S] == (Conf_bf)[Conf_bx] IN Conf_bf))",
    );
  });

  test("rejects definitions that grow exponentially when inlined", () => {
    let last = define("D0", builtin("$Tuple", number(1), number(1)));
    const definitions = [last];
    for (let depth = 1; depth < 60; depth += 1) {
      last = define(`D${depth}`, builtin("$Tuple", call(last), call(last)));
      definitions.push(last);
    }
    const model = modelOf({ hidden: definitions });
    expect(() => printExpression(call(last), rootScope(model))).toThrow(/too long to inline/);
  });
});

describe("inside an INSTANCE", () => {
  // Module P has `VARIABLE v`, `Low == v - 1` and `Steps == {Low}`. The root module extends P and defines
  // `I == INSTANCE P WITH v <- q`.
  const low = define("Low", builtin("-", variable("v"), number(1)));
  const steps = define("Steps", builtin("$SetEnumerate", call(low)));
  const instantiate = (name: string, { body }: Definition): Definition =>
    define(name, substitution({ v: variable("q") }, body));
  const scopeOf = (named: readonly Definition[], prefix: string) => {
    const model = modelOf({ exported: [low, steps, ...named], variables: ["v", "q"] });
    const scope = rootScope(model);
    return { ...scope, prefix, texts: new Map([["v", "(q)"]]), substituted: new Set(["v"]) };
  };

  test("uses the instance's definition, because the root's definition of that name refers to another variable", () => {
    const scope = scopeOf([instantiate("I!Low", low), instantiate("I!Steps", steps)], "I!");
    expect(printExpression(call(steps), scope)).toBe("I!Steps");
    expect(printExpression(exists("x", call(steps), call(low)), scope)).toBe(
      "(\\E Conf_bx \\in I!Steps : I!Low)",
    );
  });

  test("inlines a definition that has no name in the instance", () => {
    expect(printExpression(call(steps), scopeOf([], ""))).toBe("({(((q) - 1))})");
  });

  test("does not use an instance with different substitutions", () => {
    const otherInstance = define("I!Steps", substitution({ v: variable("v") }, steps.body));
    expect(printExpression(call(steps), scopeOf([otherInstance], "I!"))).toBe("({(((q) - 1))})");
  });

  test("inlines a definition of a parameterized instance with its arguments", () => {
    const body = substitution({ v: parameter("p") }, low.body);
    const instantiated = define("J!Low", body, { parameters: ["p"] });
    const model = modelOf({ exported: [instantiated], hidden: [low] });
    expect(stripHashes(printExpression(call(instantiated, number(7)), rootScope(model)))).toBe(
      "(LET Conf_bJ!Low(Conf_bp) == ((Conf_bp) - 1) IN Conf_bJ!Low(7))",
    );
  });

  test("rejects a variable of a module that is only instantiated", () => {
    const model = modelOf({ hidden: [low], variables: ["q"] });
    expect(() => printExpression(call(low), rootScope(model))).toThrow(/only instantiated/);
  });

  test("qualifies an operator of a standard module that the root does not extend", () => {
    const len = define(
      "Len",
      { kind: "opaque", description: "", at: nextRange("Sequences"), level: 0 },
      { parameters: ["s"] },
    );
    const model = modelOf({ hidden: [len] });
    expect(printExpression(call(len, number(1)), rootScope(model))).toBe("Conf_Sequences!Len(1)");
  });
});
