import { expect, test } from "vitest";
import { type Symbols, theoremInvariants } from "./specModel.ts";
import { parseXml, type XmlNode } from "./xml.ts";

/**
 * The names in SANY's symbol table by UID: 1 to 4 are built-in operators, and the spec's operators start at
 * 10.
 */
const NAMES = {
  1: "=&gt;",
  2: "[]",
  3: "\\land",
  4: "$ConjList",
  10: "Spec",
  11: "Inv",
  12: "TypeOK",
  13: "Live",
};

const apply = (uid: number, ...operands: readonly string[]): string => {
  const kind = uid < 10 ? "BuiltInKindRef" : "UserDefinedOpKindRef";
  return (
    `<OpApplNode><operator><${kind}><UID>${uid}</UID></${kind}></operator>` +
    `<operands>${operands.join("")}</operands></OpApplNode>`
  );
};

const invariantsOf = async (body: string): Promise<readonly string[]> => {
  const entries = Object.entries(NAMES).map(
    ([uid, name]) => `<N><UID>${uid}</UID><uniquename>${name}</uniquename></N>`,
  );
  const root = await parseXml(`<x>${entries.join("")}<TheoremNode><body>${body}</body></TheoremNode></x>`);
  const [node, ...rest] = root.children.toReversed();
  const symbols: Symbols = new Map(rest.map((entry) => [uidOf(entry), { uid: uidOf(entry), node: entry }]));
  return node === undefined ? [] : theoremInvariants({ uid: "0", node }, symbols);
};

const uidOf = (node: XmlNode): string => node.children[0]?.text ?? "";

test.each<readonly [string, string, readonly string[]]>([
  ["Spec => []Inv", apply(1, apply(10), apply(2, apply(11))), ["Inv"]],
  [
    "Spec => [](Inv /\\ TypeOK)",
    apply(1, apply(10), apply(2, apply(3, apply(11), apply(12)))),
    ["Inv", "TypeOK"],
  ],
  ["Spec => /\\ []Inv /\\ Live", apply(1, apply(10), apply(4, apply(2, apply(11)), apply(13))), ["Inv"]],
  ["[]Inv", apply(2, apply(11)), ["Inv"]],
  ["Spec => Live", apply(1, apply(10), apply(13)), []],
  ["[]Inv => Spec", apply(1, apply(2, apply(11)), apply(10)), []],
  ["a proof step", "<AssumeProveNode><assumes/></AssumeProveNode>", []],
  ["a symbol that is missing from the table", apply(1, apply(10), apply(2, apply(99))), []],
])("extracts the invariants of %s", async (_formula, body, expected) => {
  expect(await invariantsOf(body)).toEqual(expected);
});
