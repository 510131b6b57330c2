import { expect, test } from "vitest";
import { countRepeats } from "../../traces/format/repeatedProblems.ts";
import { formatErrors } from "./lines.ts";

test("reports each mistake once, with its number of lines and files", () => {
  const problemsIn = (file: string, length: number, name: string) =>
    Array.from({ length }, (_, index) => ({
      code: "TRC032",
      file,
      line: index + 1,
      message: `${name}: expected an array, found ${index}`,
    }));
  const problems = [...problemsIn("a", 150, "x"), ...problemsIn("b", 1, "x"), ...problemsIn("b", 2, "y")];
  expect(formatErrors(countRepeats(problems))).toEqual([
    "error TRC032 a:1: x: expected an array, found 0 (on 151 lines in 2 files)",
    "error TRC032 b:1: y: expected an array, found 0 (on 2 lines)",
  ]);
});
