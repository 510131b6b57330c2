import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  toItf,
  canonicalText,
  fn,
  int,
  model,
  record,
  seq,
  set,
  string,
  type TlaValue,
} from "../../spec/values/value.ts";
import { anyValue } from "../../spec/fixtures/arbitraries.ts";
import { fromPlain, toPlain } from "./plainValue.ts";
import { nativeEncodingFor } from "./typedValues.ts";

const read = (value: unknown): TlaValue => fromPlain(value, new Set(["Nil"]), "x");
const errorMessage = (value: unknown): string => {
  try {
    return `read as ${canonicalText(read(value))}`;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
};

const collectModelValueNames = (value: TlaValue): readonly string[] =>
  [...canonicalText(value).matchAll(/\w+/g)].map(([word]) => word);

/**
 * Returns whether a value survives a round trip. ITF does not distinguish a string from a model value with
 * the same name, or a record from a function on such names.
 */
const isPlain = (value: TlaValue): boolean => {
  switch (value.kind) {
    case "string":
      return false;
    case "set":
    case "seq":
      return value.elements.every(isPlain);
    case "record":
      return value.fields.every(
        ([name, field]) => !name.startsWith("#") && name !== "__proto__" && isPlain(field),
      );
    case "function":
      return value.entries.every(([key, image]) => isPlain(key) && isPlain(image));
    case "int":
    case "bool":
    case "model":
      return true;
  }
};

describe("fromPlain", () => {
  it("is the inverse of toPlain", async () => {
    let comparisons = 0;
    await fc.assert(
      fc.property(anyValue, (value) => {
        fc.pre(isPlain(value));
        comparisons += 1;
        const roundTripped = fromPlain(toPlain(value), new Set(collectModelValueNames(value)), "x");
        expect(canonicalText(roundTripped)).toBe(canonicalText(value));
        expect(toPlain(value)).toEqual(toItf(value));
      }),
      { numRuns: 300 },
    );
    expect(comparisons).toBe(300);
  });

  it("converts JavaScript Sets and Maps to sets and functions", () => {
    expect(read(new Set([2, 1, 2]))).toEqual(set([int(1), int(2)]));
    expect(
      read(
        new Map<unknown, unknown>([
          [1, "a"],
          [2, "Nil"],
        ]),
      ),
    ).toEqual(seq([string("a"), model("Nil")]));
    expect(read(new Map([[[1, 2], 3n]]))).toEqual(fn([[seq([int(1), int(2)]), int(3)]]));
    const names = Object.assign(new Set(["n1", "n2"]), { functionKeyNames: new Set(["n1"]) });
    expect(fromPlain({ n1: 1 }, names, "x")).toEqual(fn([[model("n1"), int(1)]]));
    expect(fromPlain({ n1: 1, n2: 2 }, names, "x").kind).toBe("record");
    expect(read({ a: { "#bigint": "-7" }, b: { "#tup": [true] } })).toEqual(
      record([
        ["a", int(-7)],
        ["b", seq([{ kind: "bool", value: true }])],
      ]),
    );
    expect(read(Object.create(null))).toEqual(seq([]));
  });

  it("keeps large integers exact, and rejects a number that may be rounded", () => {
    expect(read(2 ** 53 - 1)).toEqual(int(2n ** 53n - 1n));
    expect(read(-(2n ** 256n))).toEqual(int(-(2n ** 256n)));
    expect(read({ "#bigint": String(2n ** 4000n) })).toEqual(int(2n ** 4000n));
    for (const rounded of [2 ** 60, -(2 ** 60), 1e21, 2 ** 64])
      expect(errorMessage(rounded)).toContain("may be rounded: return a bigint");
    for (const huge of [2n ** 70_000n, { "#bigint": "1".repeat(30_000) }])
      expect(errorMessage(huge)).toMatch(/^x has more than \d+ digits$/);
  });

  it("has a counterpart that passes an integer to JavaScript as a number exactly if that is safe", () => {
    const [safe, unsafe] = [2n ** 53n - 1n, -(2n ** 53n)];
    const state = new Map([["x", fn([[int(unsafe), set([record([["n", int(safe)]])])]])]]);
    const type = { kind: "unknown" } as const;
    const signature = { variables: [{ name: "x", authorName: "x", type }], actions: [] } as never;
    for (const encode of [nativeEncodingFor(undefined), nativeEncodingFor(signature)]) {
      const { args, before } = encode.step({ action: "A", args: { n: int(unsafe) }, before: state });
      expect(args).toEqual({ n: unsafe });
      expect(before).toEqual({ x: { "#map": [[unsafe, { "#set": [{ n: Number(safe) }] }]] } });
    }
  });

  it("rejects an invalid value and reports its location", () => {
    expect(errorMessage({ queue: [1, undefined] })).toBe(
      "x.queue[1] is undefined, which is not a TLA+ value",
    );
    expect(errorMessage({ a: null })).toBe("x.a is null, and TLA+ has no null");
    expect(errorMessage(1.5)).toBe("x is 1.5, which is not an integer");
    expect(errorMessage(Number.NaN)).toContain("NaN");
    expect(errorMessage(Promise.resolve(1))).toContain("x is a promise");
    expect(errorMessage(new Date())).toContain("instance of Date");
    expect(errorMessage({ "#map": [[1]] })).toContain("malformed #map");
    expect(errorMessage({ "#set": 1 })).toContain("malformed #set");
    expect(errorMessage({ "#set": [], more: 1 })).toContain("malformed #set");
    expect(errorMessage({ "#bigint": "12x" })).toContain("malformed #bigint");
    for (const duplicateKeys of [
      new Map<unknown, unknown>([
        [1, "a"],
        [1n, "b"],
      ]),
      {
        "#map": [
          [1, "a"],
          [{ "#bigint": "1" }, "a"],
        ],
      },
    ])
      expect(errorMessage(duplicateKeys)).toBe("x has two values for the key 1");
    expect(errorMessage(new Map([[Object.create(null), undefined]]))).toContain("is undefined");
    expect(errorMessage(Object.create({ constructor: 1 }))).toContain("instance of unknown");
    expect(errorMessage({ "#other": [] })).toContain("malformed #other");
    const cyclic: unknown[] = [];
    cyclic.push(cyclic);
    expect(errorMessage(cyclic)).toMatch(/nested too deeply$/);
    expect(errorMessage(cyclic).length).toBeLessThan(200);
  });

  it("has a counterpart, toPlain, that returns deeply frozen values", () => {
    const plain = toPlain(fn([[model("S1"), seq([int(1)])]]));
    expect(Object.isFrozen(plain)).toBe(true);
    expect(JSON.stringify(plain)).toBe('{"#map":[["S1",[1]]]}');
    expect(typeof plain === "object" && "#map" in plain && Object.isFrozen(plain["#map"])).toBe(true);
  });
});
