import { expect, test } from "vitest";
import type { Case } from "../cases/case.ts";
import { selectCases } from "./caseSelection.ts";

test("finds the example of a cause in another suite, also through the example of the same suite", () => {
  const failure = { verdict: "diverges", message: "", details: [] } as const;
  const cases: readonly Case[] = [
    { ...failure, suite: "replay", name: "a" },
    { ...failure, suite: "traces", name: "a", duplicateOf: "a", duplicateSuite: "replay" },
    { ...failure, suite: "traces", name: "b", duplicateOf: "a" },
    { ...failure, suite: "traces", name: "c", duplicateOf: "gone" },
  ];
  expect(cases.map(selectCases(cases, []).exampleOf)).toEqual([undefined, cases[0], cases[0], undefined]);
});
