import { describe, expect, test } from "vitest";
import {
  assignmentText,
  modelValuesOf,
  parseCfg,
  textForTlc,
  withOnlyProperty,
  withoutSections,
} from "./cfg.ts";
import { configText } from "../generate/writeModule.ts";
import { createModelValueNames } from "../generate/moduleText.ts";

const parse = (text: string) => {
  const cfg = parseCfg("x.cfg", text);
  if (!cfg.ok) throw new Error(JSON.stringify(cfg.problems));
  return cfg.value;
};

const FULL_CFG = `\\* a comment with NEXT in it
(* another
   INVARIANT Nothing *)
CONSTANTS
  Server = {s1, s2} Nil = Nil   \\* two on a line
  Max = 3  Low <- Two
  Text = "a \\" \\\\* b (* c *) NEXT"
  Op <- Other
  Len <- [Sequences]MyLen
CONSTANT Flag = TRUE Pairs = {{s1}, {}}
SPECIFICATION Spec
INIT Init NEXT Next
INVARIANT A B
INVARIANTS C
PROPERTY P
PROPERTIES Q R
CONSTRAINT K
ACTION_CONSTRAINTS L
SYMMETRY Sym
VIEW V
ALIAS Al
POSTCONDITION Post
POSTCONDITIONS More Last
POSTCONDITION Again
_POSSIBLE Seen
_PERIODIC Often
_RL_REWARD Good
CHECK_DEADLOCK FALSE
`;

test("withoutSections removes only the sections, and moves no other text", () => {
  const cfg = parse('CONSTANT A = {ALIAS, "ALIAS"} (* é ALIAS *) ALIAS \\* why\r\n Shown INVARIANT Low');
  expect(withoutSections(cfg, ["ALIAS"])).toMatchObject({
    text: 'CONSTANT A = {ALIAS, "ALIAS"} (* é ALIAS *)       \\* why\r\n       INVARIANT Low',
    newerKeywords: [],
  });
});

test("textForTlc has only the tokens, on their lines", () => {
  const cfg = parse('\uFEFF(* é\r\n *)CONSTANT\u00a0S={"a\u00a0b"} \\* why\u2028INVARIANT\fLow;');
  expect(textForTlc(cfg)).toBe('\nCONSTANT S = { "a\u00a0b" }\nINVARIANT Low\n');
  expect(textForTlc(withOnlyProperty(cfg, "Live"))).toMatch(/Low\nPROPERTY Live\n$/);
});

describe("parseCfg", () => {
  test("parses every section and skips both kinds of comment", () => {
    const { constants, names, positions, newerKeywords, ...rest } = parse(FULL_CFG);
    expect(names.slice(0, 7)).toEqual(["CONSTANTS", "Server", "s1", "s2", "Nil", "Nil", "Max"]);
    expect(rest).toEqual({
      file: "x.cfg",
      text: FULL_CFG,
      specification: "Spec",
      init: "Init",
      next: "Next",
      invariants: ["A", "B", "C"],
      properties: ["P", "Q", "R"],
      constraints: ["K"],
      actionConstraints: ["L"],
      symmetry: "Sym",
      view: "V",
      postconditions: ["Post", "More", "Last", "Again"],
      possible: ["Seen"],
      periodic: ["Often"],
      checkDeadlock: false,
    });
    expect(newerKeywords.map(({ keyword, line }) => `${line} ${keyword}`)).toEqual([
      ...["21 ALIAS", "22 POSTCONDITION", "23 POSTCONDITIONS", "24 POSTCONDITION"],
      ...["25 _POSSIBLE", "26 _PERIODIC", "27 _RL_REWARD"],
    ]);
    expect(positions.get("C")).toEqual({ line: 14, startsLine: false });
    expect(constants.map(({ name, kind, text, line }) => [name, kind, text, line])).toEqual([
      ["Server", "value", "{ s1 , s2 }", 5],
      ["Nil", "value", "Nil", 5],
      ["Max", "value", "3", 6],
      ["Low", "operator", "Two", 6],
      ["Text", "value", '"a \\" \\\\* b (* c *) NEXT"', 7],
      ["Op", "operator", "Other", 8],
      ["Len", "operator", "MyLen", 9],
      ["Flag", "value", "TRUE", 10],
      ["Pairs", "value", "{ { s1 } , { } }", 10],
    ]);
  });

  test("treats names that are used as values as model values", () => {
    expect([...modelValuesOf(parse(FULL_CFG))].sort()).toEqual(["Nil", "s1", "s2"]);
  });

  test("parses the less common syntax that TLC accepts", () => {
    const lines = [
      "CONSTANTS Hash = [Ledger] {a, 1}  Nat <- [Ledger]Few  Inst!Max = 007  \\oplus <- Plus",
      "  Phase = {INIT, NEXT}  Step = NEXT  Odd = 1_a",
      "(* a (* comment *) in a comment\n *) INIT Init \\* (* not one \r NEXT Next",
      'TYPE T TYPE_CONSTRAINT Inv CONSTANT INVARIANTS A CONSTANT Last = "";',
    ];
    const { constants, ...rest } = parse(`\uFEFF${lines.join("\r\n")}`);
    expect(rest).toMatchObject({ init: "Init", next: "Next", invariants: ["A"] });
    expect(constants.map((constant) => `${constant.line}: ${assignmentText(constant)}`)).toEqual([
      ...["1: Hash = [Ledger]{ a , 1 }", "1: Nat <- [Ledger]Few", "1: Inst!Max = 007", "1: \\oplus <- Plus"],
      ...["2: Phase = { INIT , NEXT }", "2: Step = NEXT", "2: Odd = 1_a", '6: Last = ""'],
    ]);
  });

  test("returns the defaults for an empty file", () => {
    expect(parse("")).toMatchObject({ constants: [], init: null, checkDeadlock: null, invariants: [] });
  });

  test.each([
    ["NEXT A B", 1, /section keyword.* found B/],
    ["NEXT A\nFUTURE B\nINVARIANT C", 2, /section keyword.* found FUTURE/],
    ["CHECK_DEADLOCK TRUE\nFUTURE B", 2, /section keyword.* found FUTURE/],
    ["CONSTANT\n  N = {1,\n 2}\nFUTURE B\nNEXT A", 4, /section keyword.* found FUTURE/],
    ["CONSTANT\n  N <- [M]Two\nFUTURE B\nNEXT A", 3, /section keyword.* found FUTURE/],
    ["NEXT", 1, /takes one name/],
    ["INIT A\nINIT B", 2, /twice/],
    ["\n\nINVARIANTS a = b", 3, /expected a name/],
    ["INVARIANT 3", 1, /expected a name/],
    ["Server = {a}", 1, /section keyword/],
    ["CONSTANT Server", 1, /NAME = value/],
    ["CONSTANT\nA =\nB = 2", 1, /missing value/],
    ["CHECK_DEADLOCK maybe", 1, /TRUE or FALSE/],
    ["CONSTANT\n  Low = -2", 2, /natural numbers/],
    ["CONSTANT Two = {1, {-2}}", 1, /not a valid cfg value/],
    ["CONSTANT Pair = <<1, 2>>", 1, /write Pair <- Definition/],
    ["CONSTANT Set = {1, 2", 1, /not a valid cfg value/],
    ["CONSTANT Op <- Other 3", 1, /not a valid substitution/],
    ["CONSTANT Op <- [Module]", 1, /missing value/],
    ["INIT A\n(* a (* b *)\nINVARIANT B", 2, /never closed/],
    ["INIT A\rINVARIANT \u200bB", 2, /character U\+200B /],
    ["CONSTANT Name = \u201ca\u201d", 1, /character \u201c \(U\+201C\)/],
    ["CONSTANT N = 1;\nINVARIANT B", 1, /character ; /],
    ["CONSTANT ? = 1", 1, /character \? /],
    ['CONSTANT\nPath = "C:\\data"', 2, /backslash/],
  ])("rejects %j and reports the line", (text, line, message) => {
    const cfg = parseCfg("x.cfg", text);
    expect(cfg.ok).toBe(false);
    if (!cfg.ok) expect(cfg.problems[0]).toMatchObject({ code: "CFG001", file: "x.cfg", line });
    if (!cfg.ok) expect(cfg.problems[0]?.message).toMatch(message);
  });
});

describe("the cfg of a generated module", () => {
  test("keeps the constants, replaces the overridden ones, and drops all properties and reductions", () => {
    const names = createModelValueNames();
    names.style.modelValue("s1");
    const text = configText(
      { cfg: parse(FULL_CFG), order: ["b", "a"] },
      {
        constants: [{ name: "Server", operator: "Conf_c1", text: "{}" }],
        names,
        behaviour: { init: "I", next: "N" },
        constraint: "C",
      },
    );
    const generated = parse(text);
    expect(generated.constants.map(({ name }) => name)).toEqual([
      ...["Conf_Order", "Conf_Mark", "Nil", "Max", "Low", "Text", "Op", "Len", "Flag", "Pairs"],
      ...["Server", "Conf_m1"],
    ]);
    expect(generated.constants.at(-2)).toMatchObject({ kind: "operator", text: "Conf_c1" });
    expect(generated).toMatchObject({ init: "I", next: "N", constraints: ["C"], specification: null });
    expect(generated).toMatchObject({ invariants: [], properties: [], symmetry: null, view: null });
    expect(generated.checkDeadlock).toBe(false);
  });
});
