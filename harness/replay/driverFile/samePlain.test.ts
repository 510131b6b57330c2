import * as fc from "fast-check";
import { expect, it } from "vitest";
import { canonicalText, type ModelValues, type TlaValue } from "../../spec/values/value.ts";
import { fromPlain } from "./plainValue.ts";
import { areSurelySameArguments, isSurelySame, isSurelySameState } from "./samePlain.ts";

const withKeys = (names: readonly string[], keys: readonly string[]): ModelValues =>
  Object.assign(new Set(names), { functionKeyNames: new Set(keys) });
const NAMES = [withKeys([], []), withKeys(["a", "b"], []), withKeys(["a", "b"], ["a", "b"])];

/** Few leaves and small collections, so that two values are often equal or nearly equal. */
const { plain } = fc.letrec<{ plain: unknown }>((tie) => {
  const list = fc.array(tie("plain"), { maxLength: 2 });
  const pairs = fc.array(fc.tuple(tie("plain"), tie("plain")), { maxLength: 2 });
  return {
    plain: fc.oneof(
      { maxDepth: 2 },
      fc.constantFrom(1, 2, 1n, "a", "b", "1", true, null, 0.5, 2n ** 40n, 2 ** 40),
      list,
      list.map((items) => new Set(items)),
      pairs.map((entries) => new Map(entries)),
      fc.dictionary(fc.constantFrom("a", "b", "c", "#set"), tie("plain"), { maxKeys: 2 }),
      fc.tuple(fc.constantFrom("#set", "#tup", "#at"), list).map(([tag, items]) => ({ [tag]: items })),
      pairs.map((entries) => ({ "#map": entries })),
    ),
  };
});

const convert = (value: unknown, names: ModelValues): TlaValue | undefined => {
  try {
    return fromPlain(value, names, "x");
  } catch {
    return undefined;
  }
};

it("is true only if the conversion succeeds and yields the same value", async () => {
  const samples = await fc.sample(plain, { numRuns: 700 });
  for (const names of NAMES) {
    const converted = samples.map((sample) => convert(sample, names));
    const values = [
      ...new Map(converted.flatMap((value) => (value ? [[canonicalText(value), value]] : []))).values(),
    ];
    const matches = samples.flatMap((sample, index) =>
      values.filter((value) => isSurelySame(sample, value, names)).map((value) => [value, converted[index]]),
    );
    expect(matches.length).toBeGreaterThan(100);
    for (const [value, expected] of matches) expect(value).toEqual(expected);
  }
});

it("recognizes the common forms, in any order", () => {
  const names = withKeys(["a", "b"], ["a", "b"]);
  const forms = [
    { "#set": [2, 1, "a"] },
    new Map([
      ["b", []],
      ["a", [1]],
    ]),
    { b: { y: new Set(["s"]), x: {} }, a: 2n ** 40n },
    {
      "#map": [
        [["b", "a"], true],
        [["a", "b"], { "#tup": [1] }],
      ],
    },
  ];
  expect(forms.map((form) => isSurelySame(form, fromPlain(form, names, "x"), names))).toEqual([
    true,
    true,
    true,
    true,
  ]);
});

it("rejects repeated elements and keys that make up the expected size", () => {
  const names = withKeys([], []);
  const twice = [0, true];
  expect(isSurelySame({ "#set": [1, 1] }, fromPlain({ "#set": [1, 2] }, names, "x"), names)).toBe(false);
  expect(
    isSurelySame({ "#map": [twice, twice] }, fromPlain({ "#map": [twice, [5, true]] }, names, "x"), names),
  ).toBe(false);
});

it("needs at least one variable, and only variables of the spec", () => {
  const names = withKeys([], []);
  const state = new Map([
    ["x", fromPlain(1, names, "x")],
    ["y", fromPlain(2, names, "y")],
  ]);
  const projections = [{ x: 1 }, { x: 1, y: 1 }, {}, { x: 1, z: 1 }, [1], null];
  expect(projections.map((projection) => isSurelySameState(projection, state, names))).toEqual([
    true,
    false,
    false,
    false,
    false,
    false,
  ]);
});

it("trusts reported arguments only if none is changed, missing, added or renamed", () => {
  const names = withKeys([], []);
  const args = { i: fromPlain(1, names, "i"), j: fromPlain(2, names, "j") };
  const reported = [
    { i: 1, j: 2 },
    { i: 1, j: 1 },
    { i: 1 },
    { i: 1, j: 2, k: 3 },
    { i: 1, k: 2 },
    { j: 1, i: 2 },
  ];
  expect(reported.filter((given) => areSurelySameArguments(given, args, names))).toEqual([{ i: 1, j: 2 }]);
});
