import { expect, it } from "vitest";
import { FAKE_SUPPORT_JAR } from "./fixtures/fakes.ts";
import { findImpureNames } from "./outputCache.ts";

const support = { ...FAKE_SUPPORT_JAR, modules: ["Folds", "Json", "Statistics", "CSV"] };

it.each([
  ["EXTENDS Folds \\* Json\nStatistics == 1", []],
  ["EXTENDS CSV", ["CSV"]],
  ["EXTENDS Folds (* a (* b *) *) , \\* c\n  Json", ["Json"]],
  ["A == LET J == INSTANCE\nJson IN JavaTime", ["JavaTime", "Json"]],
])("findImpureNames of %j, next to a copy of CSV", (text, expected) => {
  const modules = { names: ["A.tla", "CSV.tla"], texts: [text, ""] };
  expect(findImpureNames(modules, { path: "", sha256: "", source: "option", support })).toEqual(expected);
});
