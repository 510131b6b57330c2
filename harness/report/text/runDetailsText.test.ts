import { expect, test } from "vitest";
import type { Tally } from "../../check/mutate/mutate.ts";
import type { RunReport } from "../report.ts";
import { formatRunDetails } from "./runDetailsText.ts";

const formatRun = (counts: Partial<Tally>, models: readonly object[] = []): string => {
  const mistakes = { mutants: 10, killed: 0, survived: 0, inconclusive: 0, equivalent: 0, ...counts };
  const system = {
    name: "shop",
    model: { models, warnings: [] },
    check: null,
    replays: [],
    failures: [],
    notDeclared: [],
    leftOut: 0,
    selfTest: { badTraces: null, mistakes, mutants: null, untried: 0 },
  };
  return formatRunDetails({ targets: [system] } as unknown as RunReport).join("\n");
};

test("says that a model has no invariant or property, unless it has one", () => {
  const formatWith = (checks: object): string => {
    const checked = { invariants: [], properties: [], deadlock: false, ...checks };
    return formatRun({}, [{ name: "small", verdict: "conforms", violated: null, distinct: 3, checked }]);
  };
  expect(formatWith({})).toMatch(/3 states; no invariant or property was checked$/m);
  expect(formatWith({ deadlock: true })).toMatch(/was checked, only deadlock$/m);
  expect(formatWith({ invariants: ["Safe"] })).toMatch(/3 states$/m);
  expect(formatWith({ properties: ["Ends"] })).toMatch(/3 states$/m);
});

test("says why undetected trace mutations do not fail the run", () => {
  const text = formatRun({ killed: 7, survived: 2, inconclusive: 1 });
  expect(text).toMatch(
    /3 undetected +7 of 10 inserted errors detected; 2 allowed by the spec; 1 that TLC could not decide/,
  );
  expect(text).toContain("is not a failure");
  expect(formatRun({ killed: 9, inconclusive: 1 })).toContain("could not decide is not a failure");
});

test("does not excuse trace mutations if all or none were detected", () => {
  expect(formatRun({ killed: 10 })).not.toContain("is not a failure");
  expect(formatRun({ survived: 10 })).toContain("10 MISSED");
  expect(formatRun({ survived: 10 })).not.toContain("is not a failure");
});
