import { expect, test } from "vitest";
import { excerptSides } from "./sourceExcerpts.ts";

const excerptOf = (line: number, lines: readonly string[]) =>
  excerptSides({ action: "Go", spec: [{ file: "go.qnt", line, note: "" }] }, () => lines).spec[0];

test("bounds the number and the length of the lines", () => {
  const excerpt = excerptOf(50, Array<string>(100).fill("x".repeat(9999)));
  expect(excerpt).toMatchObject({ firstLine: 45, lines: Array<string>(11).fill(`${"x".repeat(200)}…`) });
});

test("removes the common indentation", () => {
  expect(excerptOf(1, ["  a", "", "    b"])).toMatchObject({ firstLine: 1, lines: ["a", "", "  b"] });
});

test.for([-1, 0, 3])("shows no other text if the file has no line %i", (line) => {
  expect(excerptOf(line, ["a", "b"])?.lines).toEqual([]);
});
