import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { classifyRun } from "../outcome.ts";
import { parseStatistics } from "../statistics.ts";
import type { Toolchain } from "../toolchain.ts";
import { checkModule, isOldBuild, patched, unpatched } from "./fixtures/checkModule.ts";
import { canonicalText, SET_DEFINITIONS, SETS_BY_TYPE, type SetExpression } from "./fixtures/lazySets.ts";

const root = directoryForSuite();

/** Pairs each set with its successor in the order of their values, so that equal sets meet. */
const generatePairs = async (seed: number, numRuns: number) => {
  const samples = await Promise.all(SETS_BY_TYPE.map((sets) => fc.sample(sets, { seed, numRuns })));
  return samples.flatMap((sets) => {
    const sorted = sets.toSorted((left, right) => canonicalText(left).localeCompare(canonicalText(right)));
    return sorted.map((set, index) => [set, sorted[index + 1] ?? set] as const);
  });
};

/** Formulas about the sets A and B. They are written out, because a set that TLC has listed once stays listed. */
const factsOf = (left: SetExpression, right: SetExpression): readonly (readonly [string, boolean])[] => {
  const [A, B] = [left.text, right.text];
  const isEqual = canonicalText(left) === canonicalText(right);
  return [
    [`${A} = ${B}`, isEqual],
    [`<<${B}>> # <<${A}>>`, !isEqual],
    [`${A} \\in {${B}}`, isEqual],
    [`Cardinality({${A}, ${B}}) = 1`, isEqual],
    [`${A} \\subseteq ${B}`, left.elements.every((element) => right.elements.includes(element))],
    [`Cardinality(${A}) = ${left.elements.length}`, true],
  ];
};

/** Returns the formulas that TLC gets wrong, and by how much it miscounts the states that hold the sets. */
const findErrors = async (seed: number, count: number, toolchain: Toolchain) => {
  const pairs = await generatePairs(seed, count);
  const facts = pairs.flatMap(([left, right]) => factsOf(left, right));
  const body = [
    SET_DEFINITIONS,
    ...facts.map(
      ([formula, holds], index) => `ASSUME (${formula}) = ${holds ? "TRUE" : "FALSE"} \\/ PrintT(${index})`,
    ),
    "VARIABLES pair, set",
    "Init == FALSE",
    ...pairs.map(
      ([left, right], index) => `  \\/ (pair = ${index} /\\ (set = ${left.text} \\/ set = ${right.text}))`,
    ),
    "Next == FALSE /\\ UNCHANGED <<pair, set>>",
  ];
  const run = await checkModule(root, body.join("\n"), "INIT Init NEXT Next", { toolchain });
  expect(classifyRun(run)).toEqual({ kind: "finished" });
  const states = pairs.reduce((sum, pair) => sum + new Set(pair.map(canonicalText)).size, 0);
  return {
    formulas: run.printed.map((index) => facts[Number(index)]?.[0]),
    extraStates: (parseStatistics(run).distinct ?? 0) - states,
  };
};

describe("generated lazy sets", () => {
  it("compare and fingerprint as their elements do", async () => {
    expect(await findErrors(1, 8, patched())).toEqual({ formulas: [], extraStates: 0 });
  });

  it.each([2, 3, 4])("do so with seed %i", { tags: "nightly" }, async (seed) => {
    expect(await findErrors(seed, 40, patched())).toEqual({ formulas: [], extraStates: 0 });
  });

  it.runIf(isOldBuild)("need the patches", { tags: "nightly" }, async () => {
    expect((await findErrors(1, 8, unpatched())).formulas).not.toEqual([]);
  });
});
