import { expect, test } from "vitest";
import { drawSample } from "./benchmark.ts";
import { classify } from "./outcome.ts";

test.each([
  ["conforms", [], "survived"],
  ["diverges", [], "detected"],
  ["inconclusive", ["INC062"], "detected"],
  ["inconclusive", ["DRV003"], "detected"],
  ["inconclusive", [], "no verdict"],
  ["inconclusive", ["TLC001"], "no verdict"],
  ["inconclusive", ["DRV001"], "no verdict"],
  [null, ["CFG060"], "no verdict"],
])("a job with the verdict %s and the errors %j counts as %s", (verdict, codes, kind) => {
  expect(classify(JSON.stringify({ verdict, errors: codes.map((code) => ({ code })) })).kind).toBe(kind);
});

test("a job without output is not a detection", () => {
  expect(classify("").kind).toBe("no verdict");
});

test("the seed determines a sample of distinct mutants", () => {
  const mutants = Array.from({ length: 50 }, (_, id) => ({ id: String(id), description: "" }));
  expect(drawSample(mutants, 1, 20).slice(0, 10)).toEqual(drawSample(mutants, 1, 10));
  expect(drawSample(mutants, 2, 10)).not.toEqual(drawSample(mutants, 1, 10));
  expect(new Set(drawSample(mutants, 1, 99)).size).toBe(50);
});
