import { describe, expect, test } from "vitest";
import { branchesOf, splitAction, type Formula } from "./actionStructure.ts";
import type { Application, Definition, Expression, OperatorRef, SpecModel } from "../syntax/expression.ts";

let line = 0;
const nextRange = () => {
  line += 1;
  return { module: "M", line, column: 1, endLine: line, endColumn: 1 };
};

const builtin = (name: string, operands: readonly Expression[], level = 2): Application => ({
  kind: "apply",
  operator: { kind: "builtin", uid: name, name },
  operands,
  bound: [],
  at: nextRange(),
  level,
});
const or = (...operands: readonly Expression[]) => builtin("$DisjList", operands);
const and = (...operands: readonly Expression[]) => builtin("$ConjList", operands);
const application = (operator: OperatorRef, operands: readonly Expression[], level: number): Application => ({
  ...builtin("", operands, level),
  operator,
});
const variable = (name: string, level = 1) => application({ kind: "declared", uid: name, name }, [], level);
/** Builds the expression `name' = 1`. */
const primedEquals = (name: string): Expression =>
  builtin("=", [builtin("'", [variable(name)]), { kind: "number", text: "1", at: nextRange(), level: 0 }]);
const call = ({ uid, name }: Definition, ...operands: readonly Expression[]) =>
  application({ kind: "defined", uid, name }, operands, 2);

const variables = ["x", "y", "z", "a", "b", "c", "p", "q", "d"].map((name) => ({
  uid: name,
  name,
  arity: 0,
  kind: "variable" as const,
  at: nextRange(),
}));

const define = (name: string, body: Expression, overrides: Partial<Definition> = {}): Definition => ({
  uid: `u${name}`,
  name,
  level: 2,
  at: nextRange(),
  parameters: [],
  body,
  recursive: false,
  ...overrides,
});

const branches = (
  action: Definition,
  others: readonly Definition[] = [],
  replaced: readonly string[] = [],
) => {
  const definitions = [action, ...others];
  const model: SpecModel = {
    rootModule: "M",
    modules: ["M"],
    constants: [],
    variables,
    definitions: new Map(definitions.map((definition) => [definition.uid, definition])),
    exported: new Map(definitions.map((definition) => [definition.name, definition])),
    local: new Map(),
    parameters: new Map(),
    theoremInvariants: [],
    visibleByModule: new Map(),
  };
  const { body, notes } = splitAction(action, model, new Set(replaced));
  return { leaves: branchesOf(body), shape: shapeOf(body), notes };
};

const shapeOf = ({ kind, parts }: Formula): string =>
  kind === "atom" ? "_" : `${kind}(${parts.map(shapeOf).join(" ")})`;

describe("splitAction", () => {
  test("treats an action without a choice as a single branch", () => {
    expect(branches(define("A", and(variable("x"), primedEquals("y"))))).toEqual({
      leaves: [],
      shape: "conjunction(_ _)",
      notes: [],
    });
  });

  test("returns the innermost branches of nested disjunctions, each with its location", () => {
    const disjuncts = [primedEquals("a"), primedEquals("b"), primedEquals("c")] as const;
    const { leaves, shape } = branches(
      define("A", and(or(disjuncts[0], or(disjuncts[1], disjuncts[2])), primedEquals("y"))),
    );
    expect(leaves.map(({ at }) => at)).toEqual(disjuncts.map(({ at }) => at));
    expect(shape).toBe("conjunction(choice(_ choice(_ _)) _)");
  });

  test("treats a bulleted disjunction of state predicates as a choice, but not an infix disjunction", () => {
    const conditions = [variable("p"), variable("q")];
    const list = { ...or(...conditions), level: 1 };
    const infix = builtin("\\lor", conditions, 1);
    expect(branches(define("A", and(list, primedEquals("y")))).leaves).toHaveLength(2);
    expect(branches(define("A", and(infix, primedEquals("y")))).leaves).toHaveLength(0);
  });

  test("treats IF and CASE as choices if a branch refers to the next state", () => {
    const condition = variable("p");
    const pair = (branch: Expression) => builtin("$Pair", [condition, branch], branch.level);
    const ifOfActions = builtin("$IfThenElse", [condition, primedEquals("a"), primedEquals("b")]);
    const ifOfValues = builtin("$IfThenElse", [condition, variable("a"), variable("b")], 1);
    const cases = builtin("$Case", [pair(primedEquals("a")), pair(primedEquals("b")), pair(variable("c"))]);
    expect(branches(define("A", ifOfActions)).shape).toBe("choice(_ _)");
    expect(branches(define("A", and(ifOfValues, primedEquals("y")))).leaves).toHaveLength(0);
    expect(branches(define("A", cases)).shape).toBe("choice(_ _ _)");
  });

  test("skips a list with one item, but locates a branch at the list", () => {
    const arms = [and(primedEquals("a")), or(primedEquals("b"))];
    const { leaves, shape } = branches(define("A", and(or(...arms))));
    expect(shape).toBe("choice(_ _)");
    expect(leaves.map(({ at }) => at)).toEqual(arms.map(({ at }) => at));
  });

  test("expands each call of an operator separately", () => {
    const inner = define("Inner", or(primedEquals("a"), primedEquals("b")), {
      parameters: [{ uid: "7", name: "n", arity: 0 }],
    });
    const first = call(inner, variable("x"));
    const second = call(inner, variable("y"));
    const { leaves, shape } = branches(define("A", or(first, second)), [inner]);
    expect(leaves.map(({ callSites }) => callSites)).toEqual([
      [first.at],
      [first.at],
      [second.at],
      [second.at],
    ]);
    expect(leaves[0]?.at).toEqual(leaves[2]?.at);
    expect(shape).toBe("choice(choice(_ _) choice(_ _))");
  });

  test("does not expand overridden, recursive or standard operators", () => {
    const body = or(primedEquals("a"), primedEquals("b"));
    const inner = define("Inner", body);
    const loop = define("Loop", body, { recursive: true });
    const standardOperator = define("Theirs", { ...body, at: { ...nextRange(), module: "TLC" } });
    const reasons = (definition: Definition) => {
      const { leaves, notes } = branches(define("A", call(definition)), [definition], ["Inner"]);
      expect(leaves).toHaveLength(0);
      return notes.map((note) => note.replace(/^.*: /, ""));
    };
    expect(reasons(inner)).toEqual(["the cfg overrides it"]);
    expect(reasons(loop)).toEqual(["it is recursive"]);
    expect(reasons(standardOperator)).toEqual([]);
    expect(branches(define("A", call(inner)), [inner]).leaves).toHaveLength(2);
    expect(branches(define("A", body), [], ["A"]).leaves).toHaveLength(0);
  });

  test("treats an operator that cannot be printed in another module as one branch, with a note", () => {
    const opaque: Expression = { kind: "opaque", description: "a riddle", at: nextRange(), level: 1 };
    const inner = define("Inner", and(opaque, or(primedEquals("a"), primedEquals("b"))));
    const { leaves, notes } = branches(define("A", or(call(inner), primedEquals("c"))), [inner]);
    expect(leaves).toHaveLength(2);
    expect(notes).toEqual([expect.stringMatching(/^Inner at M.tla:\d+:1 is not expanded: a riddle$/)]);
    expect(branches(define("A", and(opaque, or(primedEquals("a"), primedEquals("b"))))).notes).toEqual([
      "A counts as one branch: a riddle",
    ]);
  });

  test("falls back to one branch, with a note, if there are too many branches or operator calls", () => {
    const wideAction = define("A", or(...Array.from({ length: 201 }, () => primedEquals("a"))));
    expect(branches(wideAction)).toMatchObject({
      leaves: [],
      notes: ["A counts as one branch: it has more than 200 branches"],
    });
    let last = define("D0", primedEquals("a"));
    const chain = [last];
    for (let depth = 1; depth < 20; depth += 1) {
      last = define(`D${depth}`, and(call(last), call(last)));
      chain.push(last);
    }
    expect(branches(last, chain).notes).toEqual(["D19 counts as one branch: it applies too many operators"]);
  });
});
