import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { endOfValue, findJsonError } from "./jsonValue.ts";

describe("findJsonError reports the position and the reason", () => {
  test.each([
    ['{"a": 1,\n}', "}", "JSON does not allow a comma before }"],
    ["[1, 2,]", "]", "JSON does not allow a comma before ]"],
    ['{ // why\n"a": 1}', "//", "JSON does not allow comments"],
    ["# why\n{}", "#", "JSON does not allow comments"],
    ["{a: 1}", "a:", "expected a name in double quotes"],
    ["{'a': 1}", "'a'", "expected a name in double quotes"],
    ['{"a" 1}', "1}", "expected a colon"],
    ['{"a": 1 "b": 2}', '"b"', "expected a comma"],
    ['{"a": }', "}", "expected a value"],
    ['{"a": NaN}', "NaN", "expected a value"],
    ['{"a": 01}', "01", "expected a value"],
    ['{"a": "C:\\specs"}', '"C:', "this string is unterminated, or contains a character"],
    ['{"a": "b\n"}', '"b', "this string is unterminated"],
    ["{} {}", "{}", "expected the end of the input"],
  ])("%s", (text, textAtError, reason) => {
    const error = findJsonError(text);
    expect(error?.message).toContain(reason);
    expect(text.slice(error?.index).startsWith(textAtError)).toBe(true);
  });

  test("for an unexpected end of input", () => {
    expect(findJsonError('{"a": [1')).toMatchObject({
      index: 8,
      message: expect.stringContaining("the end of the input") as unknown,
    });
    expect(findJsonError("")).toMatchObject({ index: 0 });
  });
});

test("findJsonError reports an error exactly when JSON.parse throws", async () => {
  const tokenArbitrary = fc.constantFrom(
    "{",
    "}",
    "[",
    "]",
    ",",
    ":",
    '"a"',
    '"',
    "\\",
    "1",
    "-",
    ".5",
    "e3",
    "null",
    " ",
    "\n",
  );
  const textArbitrary = fc.oneof(
    fc.json(),
    fc.array(tokenArbitrary, { maxLength: 9 }).map((parts) => parts.join("")),
  );
  const isJson = (json: string): boolean => {
    try {
      JSON.parse(json);
      return true;
    } catch {
      return false;
    }
  };
  await fc.assert(
    fc.property(textArbitrary, (json) => (findJsonError(json) === undefined) === isJson(json)),
    { numRuns: 3000 },
  );
});

test("endOfValue finds the end of a value regardless of the following text and the nesting depth", async () => {
  await fc.assert(fc.property(fc.json(), (json) => endOfValue(`${json} {"x`, 0) === json.length));
  const deeplyNested = `${"[".repeat(200_000)}${"]".repeat(200_000)}`;
  expect(endOfValue(deeplyNested, 0)).toBe(deeplyNested.length);
});
