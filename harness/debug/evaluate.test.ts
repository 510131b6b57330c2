import { describe, expect, test } from "vitest";
import type { Definition } from "../spec/syntax/expression.ts";
import { sanitizeExpression } from "./evaluate.ts";

const at = { module: "", line: 1, column: 1, endLine: 1, endColumn: 1 };

const definitionEntry = (name: string, module: string): readonly [string, Definition] => [
  name,
  {
    uid: name,
    name,
    level: 0,
    at,
    parameters: [],
    body: { kind: "opaque", description: "text", level: 0, at: { ...at, module } },
    recursive: false,
  },
];

/** A spec that can spawn processes through a library with Java overrides. */
const spec = {
  model: {
    rootModule: "Lock",
    modules: [],
    constants: [{ uid: "1", name: "Nobody", arity: 0, kind: "constant" as const, at }],
    variables: [{ uid: "2", name: "holder", arity: 0, kind: "variable" as const, at }],
    definitions: new Map(),
    exported: new Map([
      definitionEntry("Len", "Sequences"),
      definitionEntry("Idle", "Lock"),
      definitionEntry("IO!IOExec", "IOUtils"),
      definitionEntry("Clean", "Disk"),
      definitionEntry("JsonSerialize", "Json"),
    ]),
    local: new Map(),
    parameters: new Map(),
    theoremInvariants: [],
    visibleByModule: new Map(),
  },
  modelValues: new Set(["c1", "c2", "Nobody"]),
  modules: {
    root: "Lock",
    byName: new Map([
      ["Lock", { file: "spec/Lock.tla", bytes: Buffer.from("") }],
      ["IOUtils", { file: "spec/IOUtils.tla", bytes: Buffer.from("") }],
      ["Disk", { file: "/libraries/disk.jar!/Disk.tla", bytes: Buffer.from("") }],
    ]),
    warnings: [],
    classPath: ["/libraries/disk.jar"],
  },
};

const rejectionMessage = (text: string): string | null => {
  const result = sanitizeExpression(text, spec);
  return result.ok ? null : (result.problems[0]?.message ?? "");
};

describe("sanitizeExpression", () => {
  test.each([
    "holder = c1",
    "Len(<<1, 2>>) > 0 /\\ ~ Idle(c2)",
    "/\\ holder = c1\n/\\ \\A c \\in {c1, c2} : Idle(c)",
    "LET n == 3 IN [x \\in 1..n |-> x - -1]",
    '"a ) \\" (* text \\\\" \\o "===="',
    "[holder EXCEPT ![1] = @ + 1]",
    "(+)",
  ])("accepts %s", (text) => {
    expect(rejectionMessage(text)).toBeNull();
  });

  test.each([
    // These try to escape the enclosing parentheses, to add a definition or end the module.
    ["1) Evil == (2", "unmatched )"],
    ["1)\n====\n---- MODULE Evil ----\nEvil == (1", "unmatched )"],
    ["(1", "unclosed ("],
    ["[1)", "unmatched )"],
    ["<<1, (2>>)", "unmatched >>"],
    // These try to hide the closing parenthesis, or to have one counted that SANY ignores.
    ["1 \\* the rest", "comments are not allowed"],
    ["1 (* the rest", "comments are not allowed"],
    ["1 *) + (* 2", "comments are not allowed"],
    ['"text', "a string is unterminated"],
    ['"text\n"', "a string is unterminated"],
    ['"\\"', "a string is unterminated"],
    ['"\\x"', "a string is unterminated"],
    ["1 ==== 2", "==== is not an operator"],
    ["1 ---- 2", "---- is not an operator"],
    ["`1`", "only allowed inside a string"],
    ["holder = \u2028c1", "only allowed inside a string"],
    ["a\u0000b", "only allowed inside a string"],
    // These try to use operators with side effects or internal names.
    ["LET IO == INSTANCE IOUtils IN 1", "INSTANCE is only allowed in the spec itself"],
    ['IO!IOExec(<<"rm">>)', "IOExec from module IOUtils"],
    ['JsonSerialize("file", 1)', "JsonSerialize from module Json"],
    ["Clean", "Clean from module Disk"],
    ["Conf_Print(1)", "are reserved"],
    ["", "it is empty"],
    [" \n ", "it is empty"],
    [`1${" + 1".repeat(2000)}`, "8001 characters"],
  ])("rejects %j", (text, reason) => {
    expect(rejectionMessage(text)).toContain(reason);
  });

  test("returns the model values that the spec does not declare", () => {
    const result = sanitizeExpression('c1 = Nobody \\/ c1 = "c2"', spec);
    expect(result).toMatchObject({ ok: true, value: { modelValues: ["c1"] } });
  });

  test("escapes strings in the same way as the modules passed to TLC", () => {
    const result = sanitizeExpression('"ü€"', spec);
    expect(result).toMatchObject({ ok: true, value: { text: '"üConf_u20ac_"' } });
  });
});
