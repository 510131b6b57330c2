import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { anyValue } from "../../spec/fixtures/arbitraries.ts";
import { canonicalText } from "../../spec/values/value.ts";
import { parseTlaValue } from "../../spec/values/valueParser.ts";
import { compareValues, createValueStore, createValueDecoder } from "./valueStore.ts";

const openStore = () => {
  const { createInterner, values } = createValueStore();
  const numberOf = createInterner();
  return { read: (text: string): number => numberOf(parseTlaValue(text)), values };
};

describe("the value store", () => {
  it("returns the stored values and assigns the same number to equal values", async () => {
    await fc.assert(
      fc.property(fc.array(anyValue, { minLength: 1, maxLength: 8 }), (inputs) => {
        const texts = inputs.map(canonicalText);
        const { read, values } = openStore();
        const numbers = texts.map(read);
        expect(texts.map(read)).toEqual(numbers);
        expect(new Set(numbers).size).toBe(new Set(texts).size);
        expect(numbers.map(createValueDecoder(values()))).toEqual(texts.map(parseTlaValue));
      }),
      { numRuns: 300 },
    );
  });

  it.each(['"S1" S1', "1 TRUE", "<<1>> {1}", "{} <<>>", '"é" "e"', "[a|->1] [a|->2]", "<<1>> <<<<1>>>>"])(
    "distinguishes and orders two values: %s",
    (texts) => {
      const { read, values } = openStore();
      const [left = -1, right = -1] = texts.split(" ").map(read);
      expect(left).not.toBe(right);
      const order = compareValues(values(), left, right);
      expect(Math.sign(order)).toBe(-Math.sign(compareValues(values(), right, left)));
      expect(order).not.toBe(0);
    },
  );

  it("orders values independently of insertion order", async () => {
    await fc.assert(
      fc.property(fc.array(anyValue, { minLength: 2, maxLength: 8 }), (inputs) => {
        const sorted = (texts: readonly string[]): readonly string[] => {
          const { read, values } = openStore();
          const numbers = [...new Set(texts.map(read))];
          const view = createValueDecoder(values());
          return numbers
            .sort((left, right) => compareValues(values(), left, right))
            .map((number) => canonicalText(view(number)));
        };
        const texts = inputs.map(canonicalText);
        expect(sorted(texts)).toEqual(sorted(texts.toReversed()));
      }),
    );
  });

  it("returns the same values after its cache overflows and is cleared", () => {
    const { read, values } = openStore();
    const texts = ["{1, 2, 3}", "{4, 5}", "<<6>>"];
    const numbers = texts.map(read);
    const view = createValueDecoder(values(), 3);
    for (const round of [1, 2])
      expect([round, ...numbers.map(view).map(canonicalText)]).toEqual([round, ...texts]);
  });
});
