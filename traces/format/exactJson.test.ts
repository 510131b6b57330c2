import * as fc from "fast-check";
import { expect, test } from "vitest";
import { integers64 } from "../fixtures/integers.ts";
import { parseExactJson, stringifyExactJson } from "./exactJson.ts";

test.each([
  ["9007199254740993", 9007199254740993n],
  ["9007199254740992", 2n ** 53n],
  ["1152921504606846976", 2n ** 60n],
  ["1541815603606036500", 1541815603606036500n],
  ["-1.541815603606036481E+18", -1541815603606036481n],
  ["1541815603606036480.0", 1541815603606036480n],
  ["0.10000000000000001", 0.1],
  ["1.7976931348623157e308", Number.MAX_VALUE],
  ['["\\" 9007199254740993",{"a":9007199254740993}]', ['" 9007199254740993', { a: 9007199254740993n }]],
])("parses %s", (text, value) => expect(parseExactJson(text)).toEqual(value));

test("64-bit integers keep their digits next to any other JSON", async () => {
  await fc.assert(
    fc.property(integers64, fc.json(), (numbers, other) => {
      const text = `{"other":${other},"__proto__":[${numbers.join()}]}`;
      expect(stringifyExactJson(parseExactJson(text))).toBe(text);
    }),
  );
});
