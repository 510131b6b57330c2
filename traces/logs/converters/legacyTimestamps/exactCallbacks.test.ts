import fc from "fast-check";
import { expect, test } from "vitest";
import { parseExactJson } from "../../../format/exactJson.ts";
import { callExactly } from "./exactCallbacks.ts";

const outcomeOf = (text: unknown): unknown => {
  try {
    return { value: JSON.parse(String(text)) as unknown };
  } catch (error) {
    return (error as Error).name;
  }
};

const value = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.string(),
    fc.integer(),
    fc.array(tie("value"), { maxLength: 3 }),
    fc.dictionary(fc.string(), tie("value"), { maxKeys: 3 }),
  ),
})).value;

test("after a large integer, a converter's JSON.parse still accepts exactly the valid texts", () => {
  parseExactJson("1541815603606036481");
  fc.assert(
    fc.property(value, fc.constantFrom("", " "), fc.nat(3), (parsed, indent, cut) => {
      const whole = indent + JSON.stringify(parsed);
      const text = whole.slice(0, whole.length - cut);
      expect(callExactly(outcomeOf, text).value).toEqual(outcomeOf(text));
    }),
    { numRuns: 60 },
  );
});
