import { expect, test } from "vitest";
import { layOutColumns } from "./columnLayout.ts";

const nodes = (count: number, prefix: string): readonly string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}${index + 1}`);

test.each([
  ["keeps the default width if there is room", nodes(3, "S"), 600, { columnWidth: 44, isVertical: false }],
  ["narrows the columns so that all are visible", nodes(5, "S"), 354, { columnWidth: 26, isVertical: false }],
  ["widens the columns for their names", nodes(3, "worker-"), 600, { columnWidth: 68, isVertical: false }],
  ["turns names that do not fit", nodes(5, "worker-"), 420, { columnWidth: 40, isVertical: true }],
  ["scrolls many columns", nodes(40, "c"), 420, { columnWidth: 20, isVertical: true }],
])("layOutColumns %s", (_, names, width, expected) => {
  expect(layOutColumns(names, width)).toMatchObject(expected);
});
