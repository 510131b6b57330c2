import { expect, test } from "vitest";
import { atKey, withFields } from "./partialValues.ts";

test("builds partial values, keeping the types of keys and omitting only undefined", () => {
  expect(JSON.stringify(withFields({ term: 0, vote: undefined }))).toBe(`{"#at":[["term",0]]}`);
  expect(atKey(1, atKey("b", { paused: false, next: undefined }))).toEqual({
    paused: { "#at": [[1, { "#at": [["b", false]] }]] },
  });
});
