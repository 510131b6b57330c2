import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parseEdn } from "./edn.ts";
import { restoreEdnValues } from "./ednValues.ts";

const parse = (text: string): unknown => {
  const parsed = parseEdn(text, 0);
  expect(parsed?.end).toBe(text.length);
  return parsed?.value;
};
const inEvent = (text: string): unknown => restoreEdnValues(parse(text));
const mapOf = (key: unknown, value: unknown) => new Map([[key, value]]);

describe("an EDN value in an event", () => {
  it.each<readonly [string, unknown]>([
    ["{0 1}", mapOf(0, 1)],
    ["{true 1}", mapOf(true, 1)],
    ["{nil 1}", mapOf(null, 1)],
    ["{[1 :a] {2 3}}", mapOf([1, "a"], mapOf(2, 3))],
    ["{:a [#{{-1 2}}]}", { a: [new Set([mapOf(-1, 2)])] }],
    ['{1 2, "3" 4}', mapOf(1, 2).set("3", 4)],
    ['{"0" 1}', { 0: 1 }],
    ['{"#set" [1]}', mapOf("#set", [1])],
    ['#:a{:b 1, :c/d 2, :_/e 3, "f" 4}', { "a/b": 1, "c/d": 2, e: 3, f: 4 }],
    ["#my.Record{:a 1}", { a: 1 }],
    ["#my/tag [1]", { tag: "my/tag", val: [1] }],
    ['{#uuid "0-a" #uuid "0-b"}', mapOf("0-a", "0-b")],
    ['#inst "2026-01-02T03:04:05.123456780+01:00"', "2026-01-02T02:04:05.12345678Z"],
    ["[7N -0 +3 -0x1f 2.50M 10.00M 1E+3M 0.0 1/2]", [7, 0, 3, -31, 2.5, 10, 1000, 0, "1/2"]],
    ["[-9007199254740993.0M 1E+23M]", [-9007199254740993n, 10n ** 23n]],
    [String.raw`[\a \formfeed \backspace \o101 \u00e9 "\101\\\"\n"]`, ["a", "\f", "\b", "A", "é", 'A\\"\n']],
    ["[1 #_ #_ 2 3 ^:private ^{:a 1} [4] #_5]", [1, [4]]],
  ])("is exact: %s", (text, expected) => {
    expect(inEvent(text)).toEqual(expected);
  });

  it.each([
    ['{1 :a, "1" :b}', 'two keys are read as "1"'],
    ['{:a 1, "a" 2}', 'two keys are read as "a"'],
    ["{0 1, 0 2}", 'two keys are read as "0"'],
    ['{#uuid "a" 1, "a" 2}', "two keys of a map"],
    ['#{:a "a"}', "two different elements"],
    ["1.00000000000000000001M", "round it to 1"],
    ["1e-999", "round it to 0"],
    ["1e999999999M", "round it to Infinity"],
    ["010", "octal"],
    ["[1 2 ...]", "*print-length*"],
    ["{1 2, ...}", "*print-length*"],
    ['#inst "soon"', "not a valid #inst"],
    [String.raw`\bell`, "not a character"],
    [String.raw`"\q"`, "not an escape"],
  ])("is refused, but only if it is used: %s", (text, reason) => {
    const [bad, good] = parse(`[${text} 1]`) as readonly unknown[];
    expect(() => restoreEdnValues({ args: { bad } })).toThrow(reason);
    expect(good).toBe(1);
  });

  it("keeps every 64-bit integer, as a key and as a value", async () => {
    const integers = fc.bigInt({ min: -(2n ** 63n), max: 2n ** 64n });
    await fc.assert(
      fc.property(integers, fc.constantFrom("", "N", "M", ".0M"), (integer, suffix) => {
        const expected = Number.isSafeInteger(Number(integer)) ? Number(integer) : integer;
        expect(inEvent(`{${integer}${suffix} ${integer}${suffix}}`)).toEqual(mapOf(expected, expected));
      }),
    );
  });
});

describe("an EDN value in a handler", () => {
  it("is a plain object if it is a map, and keeps the handler's changes", () => {
    const map = parse("{0 10}") as Record<number, number> & Iterable<[number, number]>;
    expect([map[0], Object.entries(map), JSON.stringify(map)]).toEqual([10, [["0", 10]], '{"0":10}']);
    expect(new Map(map)).toEqual(mapOf(0, 10));
    delete map[0];
    map[1] = 5;
    expect(restoreEdnValues(map)).toEqual(mapOf(1, 5));
  });

  it("gives access to a record's tag, and to namespaced keys by their short names", () => {
    expect(parse("#my.Ok{:a 1}")).toHaveProperty("tag", "my.Ok");
    expect(parse("#:a{:b 1}")).toHaveProperty("b", 1);
  });

  it("stays distinct when it is converted to a string", () => {
    const texts = ['#uuid "a"', "{:a 1}", "#{1}", "#b 1"];
    expect(texts.map((text) => String(parse(text)))).toEqual(["a", ...texts.slice(1)]);
  });
});
