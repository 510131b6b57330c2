import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { anyValue } from "../fixtures/arbitraries.ts";
import {
  fromItf,
  toItf,
  diffValues,
  bool,
  canonicalText,
  fn,
  int,
  model,
  collectModelValueNames,
  record,
  sameValue,
  seq,
  set,
  string,
  type TlaValue,
} from "./value.ts";
import { parseTlaValue, tryParseTlaValue, ValueSyntaxError } from "./valueParser.ts";

describe("the canonical text of a value", () => {
  test("parses to the same value", async () => {
    await fc.assert(
      fc.property(anyValue, (value) => {
        expect(parseTlaValue(canonicalText(value))).toEqual(value);
      }),
    );
  });

  test("does not depend on the order of a set's elements or on duplicates", async () => {
    await fc.assert(
      fc.property(fc.array(anyValue, { maxLength: 5 }), (elements) => {
        expect(canonicalText(set([...elements, ...elements].reverse()))).toBe(canonicalText(set(elements)));
      }),
    );
  });
});

test("parses a very long string", { tags: "nightly" }, () => {
  const text = `"${'a\\\\\\"'.repeat(2_000_000)}"`;
  expect(parseTlaValue(`<<${text}, "">>`)).toEqual(seq([string('a\\"'.repeat(2_000_000)), string("")]));
  expect(tryParseTlaValue(text.slice(0, -1))).toBeNull();
});

describe("equality in TLA+", () => {
  test.each([
    [
      fn([
        [int(1), bool(true)],
        [int(2), bool(false)],
      ]),
      seq([bool(true), bool(false)]),
    ],
    [fn([[string("a"), int(1)]]), record([["a", int(1)]])],
    [record([]), seq([])],
    [fn([]), seq([])],
    [
      record([
        ["b", int(1)],
        ["a", int(2)],
      ]),
      record([
        ["a", int(2)],
        ["b", int(1)],
      ]),
    ],
    [
      fn([
        [int(1), int(5)],
        [int(1), int(6)],
      ]),
      seq([int(6)]),
    ],
  ])("treats pair %# as equal", (left, right) => {
    expect(sameValue(left, right)).toBe(true);
  });

  test.each([
    [string("1"), int(1)],
    [string("a"), model("a")],
    [string("TRUE"), bool(true)],
    [fn([[int(0), int(5)]]), seq([int(5)])],
    [set([]), seq([])],
    [string("a b"), string("a  b")],
  ])("treats pair %# as different", (left, right) => {
    expect(sameValue(left, right)).toBe(false);
  });
});

describe("parsing values printed by TLC", () => {
  test.each([
    ["1..3", set([int(1), int(2), int(3)])],
    ["3..1", set([])],
    ["-2..0", set([int(-2), int(-1), int(0)])],
    [
      '(4 :> "x" @@ 5 :> <<  >>)',
      fn([
        [int(4), string("x")],
        [int(5), seq([])],
      ]),
    ],
    [
      "(a :> 1 @@ b :> 2)",
      fn([
        [model("a"), int(1)],
        [model("b"), int(2)],
      ]),
    ],
    ["(<<a, 1>> :> {})", fn([[seq([model("a"), int(1)]), set([])]])],
    ["<< >>", seq([])],
    [
      '[s |-> <<" ">>, t |-> {}]',
      record([
        ["s", seq([string(" ")])],
        ["t", set([])],
      ]),
    ],
    [
      "[a |-> (1 :> 2),\n b |-> -2147483648]",
      record([
        ["a", seq([int(2)])],
        ["b", int(-2147483648)],
      ]),
    ],
    ['"q\\"b\\\\s\\tt\\nn"', string('q"b\\s\tt\nn')],
    ["TRUE", bool(true)],
    ["1a", model("1a")],
  ])("%s", (printed, value) => {
    expect(parseTlaValue(printed)).toEqual(value);
  });

  test.each([
    ["SUBSET 1..2", "{{}, {1}, {2}, {1, 2}}"],
    ["<<SUBSET (SUBSET {}), 1>>", "<<{{}, {{}}}, 1>>"],
    ["(1..2 \\X {a} \\X {b})", "{<<1, a, b>>, <<2, a, b>>}"],
    ["[a: 1..2, b: {x}]", "{[a |-> 1, b |-> x], [a |-> 2, b |-> x]}"],
    [
      '[{"k", "l"} -> 0..1]',
      "{[k |-> 0, l |-> 0], [k |-> 0, l |-> 1], [k |-> 1, l |-> 0], [k |-> 1, l |-> 1]}",
    ],
  ])("enumerates the symbolic set %s", (printed, enumerated) => {
    expect(parseTlaValue(printed)).toEqual(parseTlaValue(enumerated));
  });

  test.each(["SUBSET 1..40", "[1..9 -> 1..9]", "SUBSET 1", "[a: 1]"])(
    "rejects a symbolic set that is too large or invalid: %s",
    (printed) => {
      expect(tryParseTlaValue(printed)).toBeNull();
    },
  );

  test.each(["", "{1", "<<1,>>", "[a |-> ]", "1 2", '"open', "(1 :> )", '1.."a"', "a = b", "0..1000000"])(
    "rejects text that is not a value: %s",
    (printed) => {
      expect(() => parseTlaValue(printed)).toThrow(ValueSyntaxError);
      expect(tryParseTlaValue(printed)).toBeNull();
    },
  );
});

describe("ITF", () => {
  const noModelValues: ReadonlySet<string> = new Set();

  test("values round-trip through the encoding", async () => {
    // A model value is encoded as a string, and a record field must not be an ITF tag such as `#set`.
    const encodable = anyValue.filter((value) => !canonicalText(value).includes("#"));
    await fc.assert(
      fc.property(encodable, (value) => {
        expect(canonicalText(fromItf(toItf(value), new Set(collectModelValueNames(value))))).toBe(
          canonicalText(withModelValues(value, new Set(collectModelValueNames(value)))),
        );
      }),
    );
  });

  test.each([
    [{ "#bigint": "-7" }, int(-7)],
    [{ "#tup": [1] }, seq([int(1)])],
    [{ "#set": [2, 1, 2] }, set([int(1), int(2)])],
    [{ "#map": [["a", 1]] as const }, record([["a", int(1)]])],
    [{ "#map": [] }, seq([])],
    [{ x: [true] }, record([["x", seq([bool(true)])]])],
  ])("%j", (encoded, value) => {
    expect(fromItf(encoded, noModelValues)).toEqual(value);
  });

  test("decodes only declared names as model values, and never a field name", () => {
    const value = fromItf({ Nil: ["Nil", "nil"] }, new Set(["Nil"]));
    expect(value).toEqual(record([["Nil", seq([model("Nil"), string("nil")])]]));
  });
});

/** Replaces each string that equals one of `names` with the model value of that name. */
const withModelValues = (value: TlaValue, names: ReadonlySet<string>): TlaValue => {
  const convert = (inner: TlaValue): TlaValue => withModelValues(inner, names);
  switch (value.kind) {
    case "int":
    case "bool":
    case "model":
      return value;
    case "string":
      return names.has(value.value) ? model(value.value) : value;
    case "set":
      return set(value.elements.map(convert));
    case "seq":
      return seq(value.elements.map(convert));
    case "record":
      return record(value.fields.map(([field, image]) => [field, convert(image)]));
    case "function":
      return fn(value.entries.map(([key, image]) => [convert(key), convert(image)]));
  }
};

describe("diffValues", () => {
  test("finds a difference if and only if the values differ", async () => {
    await fc.assert(
      fc.property(anyValue, anyValue, (left, right) => {
        expect(diffValues("x", left, left)).toEqual([]);
        expect(diffValues("x", left, right).length > 0).toBe(!sameValue(left, right));
      }),
    );
  });

  test("reports each differing leaf with its path", () => {
    const left = parseTlaValue("[a |-> (n1 :> <<1, 2>> @@ n2 :> {1}), b |-> 1]");
    const right = parseTlaValue("[a |-> (n1 :> <<1, 3>> @@ n2 :> {2}), c |-> 1]");
    expect(diffValues("x", left, right)).toEqual([
      { path: "x.a[n1][2]", expected: "2", logged: "3" },
      { path: "x.a[n2]", expected: "{1}", logged: "{2}" },
      { path: "x.b", expected: "1", logged: "absent" },
      { path: "x.c", expected: "absent", logged: "1" },
    ]);
  });

  test("lists the missing and extra elements of large sets, and quotes unusual field names", () => {
    const left = parseTlaValue('[s |-> {1, 2, 3, <<4>>}, t |-> ("a b" :> 1)]');
    const right = parseTlaValue('[s |-> {1, 3, 5}, t |-> ("a b" :> 2)]');
    expect(diffValues("x", left, right)).toEqual([
      {
        path: "x.s",
        expected: "{1, 2, 3, <<4>>}",
        logged: "{1, 3, 5}",
        sets: { missing: ["2", "<<4>>"], surplus: ["5"] },
      },
      { path: 'x.t["a b"]', expected: "1", logged: "2" },
    ]);
  });
});

describe("strings as keys", () => {
  test.each(["Zoé", "ª", "a_é", "Ωμέγα", "1a"])("parses %s as a record field", (key) => {
    expect(parseTlaValue(`[${key} |-> 1]`)).toEqual(record([[key, int(1)]]));
  });

  test.each(["#general", "#set", "#"])("does not encode the key %s as an ITF tag", (key) => {
    const value = record([
      [key, seq([])],
      ["a", int(1)],
    ]);
    expect(toItf(value)).toEqual({
      "#map": [
        [key, []],
        ["a", 1],
      ],
    });
    expect(fromItf(toItf(value), new Set())).toEqual(value);
  });
});
