import { expect, it } from "vitest";
import { rootScope } from "./scope.ts";
import { decodeExpression, type Symbols } from "./specModel.ts";
import { parseXml } from "./xml.ts";
import { modelOf } from "../fixtures/expressionBuilders.ts";
import { printExpression } from "./printExpression.ts";

const apply = (uid: number, ...operands: readonly string[]): string =>
  `<OpApplNode><level>0</level><operator><BuiltInKindRef><UID>${uid}</UID></BuiltInKindRef></operator>` +
  `<operands>${operands.join("")}</operands></OpApplNode>`;

const string = (text: string): string =>
  "<StringNode><location><filename>C</filename></location><level>0</level>" +
  `<StringValue>${text}</StringValue></StringNode>`;

/** Builds the XML of `CASE TRUE -> "$Other" [] OTHER -> "b"`, given the node for OTHER. */
const caseWith = (other: string): string =>
  apply(1, apply(2, apply(3), string("$Other")), apply(2, other, string("b")));

const SYMBOLS: Symbols = new Map(
  await Promise.all(
    ["$Case", "$Pair", "TRUE"].map(async (name, index) => {
      const uid = String(index + 1);
      const node = await parseXml(`<BuiltInKind><uniquename>${name}</uniquename></BuiltInKind>`);
      return [uid, { uid, node }] as const;
    }),
  ),
);

it.each([
  ["without a value (SANY up to January 2026)", "<StringNode>$Other</StringNode>"],
  ["with a value (SANY since February 2026)", "<StringNode><StringValue>$Other</StringValue></StringNode>"],
  ["with a location, like any other string", string("$Other")],
])("decodes the OTHER of a CASE %s", async (_, other) => {
  const expression = decodeExpression(await parseXml(caseWith(other)), SYMBOLS);
  expect(printExpression(expression, rootScope(modelOf({})))).toBe('(CASE TRUE -> "$Other" [] OTHER -> "b")');
});
