import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { anyValue } from "../fixtures/arbitraries.ts";
import {
  canonicalText,
  fn,
  int,
  model,
  record,
  sameValue,
  seq,
  set,
  string,
  type TlaValue,
} from "./value.ts";
import { parseTlaValue } from "./valueParser.ts";

/** Generates values from so few atoms that two of them are often equal or nearly equal. */
const { value: smallValue } = fc.letrec<{ value: TlaValue }>((tie) => {
  const list = fc.array(tie("value"), { maxLength: 2 });
  return {
    value: fc.oneof(
      { maxDepth: 2 },
      fc.constantFrom(int(0), int(1), int(2), string("a"), model("a"), string("1")),
      list.map(set),
      list.map(seq),
      fc.array(fc.tuple(fc.constantFrom("a", "b c"), tie("value")), { maxLength: 2 }).map(record),
      fc.array(fc.tuple(tie("value"), tie("value")), { maxLength: 2 }).map(fn),
    ),
  };
});

describe("sameValue", () => {
  it("agrees with equality of the canonical texts", async () => {
    let equalCount = 0;
    await fc.assert(
      fc.property(smallValue, smallValue, (left, right) => {
        const isEqual = canonicalText(left) === canonicalText(right);
        if (isEqual) equalCount += 1;
        expect(sameValue(left, right)).toBe(isEqual);
      }),
      { numRuns: 5000 },
    );
    expect(equalCount).toBeGreaterThan(100);
  });

  it("holds between a value and the result of parsing its canonical text", async () => {
    await fc.assert(
      fc.property(anyValue, (value) => {
        expect(sameValue(value, parseTlaValue(canonicalText(value)))).toBe(true);
      }),
      { numRuns: 500 },
    );
  });
});
