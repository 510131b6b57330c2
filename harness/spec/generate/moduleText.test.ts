import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  createModelValueNames,
  declarationLines,
  decodeText,
  standardInstances,
  valueText,
} from "./moduleText.ts";
import { fn, int, model, record, seq, set, string } from "../values/value.ts";
import { parseTlaValue } from "../values/valueParser.ts";

describe("a value in a generated module", () => {
  test("any string round-trips through a literal of characters that SANY can read", async () => {
    const text = fc.string({
      unit: fc.oneof(
        fc.constantFrom("Conf_u", "é", "中", "😀", "\u0000", '"', "\\", "\n", "`"),
        fc.string({ minLength: 1, maxLength: 1 }),
      ),
    });
    await fc.assert(
      fc.property(text, (original) => {
        const literal = valueText(string(original), createModelValueNames());
        expect(literal).toMatch(/^"[\u0020-\u005f\u0061-\u007e\u00a0-\u00ff]*"$/);
        const parsed = parseTlaValue(literal);
        expect(parsed.kind === "string" && decodeText(parsed.value)).toBe(original);
      }),
    );
  });

  test("different strings get different literals", () => {
    const literalOf = (text: string) => valueText(string(text), createModelValueNames());
    expect(literalOf("Conf_u4e2d_")).not.toBe(literalOf("中"));
    expect(literalOf("é")).toBe('"é"');
  });

  test("each model value is declared once as a constant", () => {
    const names = createModelValueNames();
    expect(valueText(set([model("S1"), model("S2")]), names)).toBe("{Conf_m1, Conf_m2}");
    expect(valueText(model("S1"), names)).toBe("Conf_m1");
    expect([...names.constants]).toEqual([
      ["S1", "Conf_m1"],
      ["S2", "Conf_m2"],
    ]);
  });

  test.each([
    [int(-1), "Conf_Below(0)"],
    [int(-2147483648), "Conf_Below(2147483647)"],
    [int(2147483647), "2147483647"],
    [fn([[int(0), int(1)]]), "Conf_Pair(0, 1)"],
    [record([["a", int(1)]]), "[a |-> 1]"],
    [record([["IF", int(1)]]), 'Conf_Pair("IF", 1)'],
    [record([["中", int(1)]]), 'Conf_Pair("Conf_u4e2d_", 1)'],
    [record([["Conf_u0041_", int(1)]]), 'Conf_Pair("Conf_u0043_onf_u0041_", 1)'],
    [string("a`b"), '"aConf_u0060_b"'],
    [seq([]), "Conf_Empty"],
  ])("%j", (value, text) => {
    expect(valueText(value, createModelValueNames())).toBe(text);
  });
});

test("instantiates only the standard modules that the spec uses", () => {
  expect(standardInstances(["M", "Bags", "Naturals"])).toContain("Conf_Bags == INSTANCE Bags");
  expect(standardInstances(["M"])).toEqual([]);
});

test("defines a long string once, as a concatenation of short literals, because SANY parses long literals slowly", () => {
  const names = createModelValueNames();
  const [text, nonAsciiText] = ["ab".repeat(5000), "中".repeat(5000)].map((value) =>
    valueText(string(value), names),
  );
  expect(valueText(seq([string("ab".repeat(5000))]), names)).toBe(`<<${text ?? ""}>>`);
  const [line = "", encoded = ""] = declarationLines(names);
  expect([line.split(" == ")[0], encoded.split(" == ")[0]]).toEqual([text, nonAsciiText]);
  const literals = [...line.matchAll(/"([^"]*)"/gu)].map(([, literal = ""]) => literal);
  expect(Math.max(...literals.map(({ length }) => length))).toBeLessThanOrEqual(4000);
  expect(literals.join("")).toBe("ab".repeat(5000));
});
