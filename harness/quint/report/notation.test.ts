import path from "node:path";
import { expect, it } from "vitest";
import { canonicalText } from "../../spec/values/value.ts";
import { tryParseTlaValue } from "../../spec/values/valueParser.ts";
import { createNotation, restoreNotation } from "./notation.ts";
import { notationOf } from "../../common/notation.ts";
import type { QuintType } from "../translation.ts";
import { createShopNotation, textRange } from "./fixtures/shop.ts";

const notation = createShopNotation();
const expressionAt = (...range: Parameters<typeof textRange>) =>
  notation.expressionAt({ module: "shop", ...textRange(...range) });

it("maps a range to the Quint expression that it translates", () => {
  expect(expressionAt(11, 6, 11, 21)).toEqual({
    at: { module: "shop.qnt", ...textRange(3, 5, 3, 16) },
    text: "queue[1] > 0",
    isExact: true,
  });
});

it("marks a range that is only a part of a translation", () => {
  expect(expressionAt(11, 12, 11, 16)).toMatchObject({ text: "queue[1]", isExact: false });
});

it("joins lines without their comments", () => {
  expect(expressionAt(11, 3, 12, 24)?.text).toBe("all { queue[1] > 0, queue.tail() == items, }");
});

it("maps neither helpers nor other modules", () => {
  expect(expressionAt(3, 1, 3, 9)).toBeUndefined();
  expect(notation.expressionAt({ module: "Sequences", ...textRange(11, 6, 11, 21) })).toBeUndefined();
});

it("extends a definition, which Quint locates at its name, to the end of its body", () => {
  expect(expressionAt(10, 1, 12, 24)?.at).toMatchObject(textRange(2, 10, 5, 3));
});

it.each([
  ["Attempted to apply tuple <<7>> to integer 2 which is out of domain", "<<7>> has no such index or key"],
  ["Attempted to access index 2 of tuple <<7>> which is out of bounds", "<<7>> has no such index or key"],
  ['The first argument of Assert evaluated to FALSE; the second argument was: "no such key"', "no such key"],
  ["Overflow when computing 2147483647+1", "Overflow when computing 2147483647+1"],
])("rewords %s", (message, expected) => {
  expect(notation.describeError(message)).toBe(expected);
});

it("names files relative to the spec, which comes first", () => {
  expect(notation.files.map(({ module, file }) => [module, file])).toEqual([
    ["shop.qnt", path.join("specs", "shop.qnt")],
    ["lib/spells.qnt", path.join("specs", "lib", "spells.qnt")],
  ]);
});

it.each([
  ["Set(1, -2)", "{1, -2}"],
  ["Map(1 -> [true], 2 -> List())", "<<<<TRUE>>, <<>>>>"],
  ["Map( )", "<<>>"],
  ['{ to: ("a, ->", None) }', '[to |-> <<"a, ->", [tag |-> "None", value |-> <<>>]>>]'],
  ["Some({ id: 1 })", '[tag |-> "Some", value |-> [id |-> 1]]'],
])("reads the value %s", (text, expected) => {
  const canonical = (tla: string): string | null => {
    const value = tryParseTlaValue(tla);
    return value && canonicalText(value);
  };
  expect(canonical(notation.toTlaValue(text))).toBe(canonical(expected) ?? "");
});

it.each(["{1, 2}", "Set(1", "1 2", "Some(1, 2)", "1 + 1"])("does not read %s as a value", (text) => {
  expect(tryParseTlaValue(notation.toTlaValue(text))).toBeNull();
});

it("marks maps and tuples in ITF", () => {
  expect(notation.toItf("owners", ["x"])).toEqual(["owners", { "#map": [[1, "x"]] }]);
  expect(notation.toItf("stock", { a: [] })[1]).toEqual({ "#map": [["a", []]] });
  expect(notation.toItf("last", { tag: "None", value: [] })[1]).toEqual({
    tag: "None",
    value: { "#tup": [] },
  });
});

it("knows the names and types of all models of a file, until the file changes", () => {
  const create = (name: string, text: string) => {
    const type: QuintType = { kind: "map", key: { kind: "int" }, value: { kind: "int" } };
    const types = { variables: { [`${name}_m`]: type }, actions: {}, picks: {}, definitions: {} };
    const sourceMap = {
      ranges: [],
      names: { [`${name}_m`]: `${name}::m` },
      spellings: {},
      qualifiedNames: {},
      types,
    };
    return createNotation({
      specFile: "models.qnt",
      moduleName: name,
      sourceMap,
      files: { "models.qnt": text },
    });
  };
  const print = () => notationOf("models.qnt")?.printer.sentence("A_m = <<7>>, B_m = <<>>");
  create("A", "old");
  const { saved } = create("B", "old");
  expect(print()).toBe("A::m = Map(1 -> 7), B::m = Map()");
  create("B", "new");
  expect(print()).toMatch(/^A_m /);
  restoreNotation(JSON.parse(JSON.stringify(saved)));
  expect(print()).toBe("A::m = Map(1 -> 7), B::m = Map()");
});
