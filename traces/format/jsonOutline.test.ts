import * as fc from "fast-check";
import { expect, test } from "vitest";
import { roundedNumerals } from "./exactJson.ts";
import { countKeys, outlineJson } from "./jsonOutline.ts";
import { scanJson } from "./jsonValue.ts";
import { parseJson } from "./parseJson.ts";

/** JSON texts in which keys often repeat, also in different spellings, and strings contain punctuation. */
const { text: texts } = fc.letrec<{ text: string }>((tie) => {
  const strings = fc.constantFrom('"a"', '"\\u0061"', '"__proto__"', '"\\":{["', '"\\\\"', '"1"');
  const members = fc.tuple(strings, tie("text")).map((member) => member.join(" : "));
  return {
    text: fc.oneof(
      { maxDepth: 4 },
      fc.oneof(strings, fc.constantFrom("1", "true", "null")),
      fc.array(tie("text"), { maxLength: 3 }).map((items) => `[${items.join()}]`),
      fc.array(members, { maxLength: 3 }).map((items) => `{${items.join()}}`),
    ),
  };
});

test("agrees with scanJson on the depth, and on whether a key is repeated", async () => {
  await fc.assert(
    fc.property(texts, (text) => {
      const { depth, keys } = outlineJson(text);
      const scan = scanJson(text);
      expect([depth, keys > countKeys(parseJson(text))]).toEqual([scan.depth, scan.duplicateKeys.length > 0]);
    }),
    { numRuns: 500 },
  );
});

test("never overlooks a numeral that is rounded", async () => {
  const digits = fc
    .array(fc.nat(9), { minLength: 15, maxLength: 17 })
    .map((all) => String(BigInt(all.join(""))));
  const numerals = fc.tuple(digits, fc.nat(20)).map(([text, decimals]) => {
    const padded = text.padStart(decimals + 1, "0");
    return decimals === 0 ? text : `${padded.slice(0, -decimals)}.${padded.slice(-decimals)}`;
  });
  await fc.assert(
    fc.property(
      numerals,
      (numeral) => outlineJson(numeral).mayBeRounded || roundedNumerals(numeral).length === 0,
    ),
    { numRuns: 5000 },
  );
});

test.each([
  ['{"at":1798291994999.190,"ok":true}', false],
  ['[1798291994999190,-1798291994.999190,"9007199254740993"]', false],
  ["[9007199254740993]", true],
  ["[9007199254740.993]", true],
  ["[1e-400]", true],
  [`[0.${"0".repeat(400)}1]`, true],
])("says whether the numbers in %s may be rounded", (text, mayBeRounded) => {
  expect(outlineJson(text).mayBeRounded).toBe(mayBeRounded);
});
