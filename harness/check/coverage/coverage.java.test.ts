import path from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { formatCoverage } from "../../report/text/coverageText.ts";
import type { CoveredBranch, CoverageReport } from "./coverageReport.ts";
import {
  withTempDir,
  validateFixture,
  createTestSession,
  type Event,
  type TestTrace,
  validateRunsToReport,
} from "../fixtures/validate.ts";
import { loadPlainSpec } from "../fixtures/testSpec.ts";

const measureCoverage = async (traces: readonly TestTrace[], spec: string): Promise<CoverageReport> => {
  const { report } = await validateFixture(traces, spec, { coverage: true });
  if (report.coverage === undefined) throw new Error(`no coverage: ${JSON.stringify(report.errors)}`);
  return report.coverage;
};

const push = (n: number, depth: number): Event => ({ action: "Push", args: { n }, state: { depth } });
const pull = (n: number, depth: number): Event => ({ action: "Pull", args: { n }, state: { depth } });
const meet = (x: string): Event => ({ action: "Meet", args: { x } });
const turn: Event = { action: "Turn" };

const traces: readonly TestTrace[] = [
  {
    name: "an operator in two actions",
    events: [push(3, 3), push(4, 7), push(0, 7), pull(1, 6), pull(2, 4)],
  },
  { name: "cases", events: [turn, turn, push(9, 9), turn, { action: "Case", args: { n: 2 } }] },
  {
    name: "local operators",
    events: [meet("a"), meet("a"), meet("b"), { action: "Lose", state: { depth: 0 } }],
  },
  {
    name: "successive choices",
    events: [
      { action: "Jump", args: { n: 2 }, state: { depth: 3, time: 5 } },
      { action: "Jump", args: { n: 3 }, state: { depth: 3, time: 0 } },
    ],
  },
  {
    name: "instance",
    events: [8, 8, 1].map((n) => ({ action: "Wind", args: { n } })),
  },
  { name: "resolved by a later event", events: [{ action: "Blur", args: { n: 4 } }, pull(5, 0)] },
  { name: "same state on both branches", events: [{ action: "Blur", args: { n: 4 }, state: { depth: 4 } }] },
  {
    name: "no action named",
    events: [{ state: { depth: 9, mood: "wild" } }, { action: "Both", args: { n: 1 } }],
  },
  { name: "diverges", events: [push(2, 2), push(2, 5), push(1, 6)] },
];

describe("spec coverage", () => {
  let coverage: CoverageReport;
  beforeAll(async () => {
    coverage = await measureCoverage(traces, "Branches");
  });
  const branches = (action: string): readonly CoveredBranch[] => {
    const entry = coverage.actions.find((candidate) => candidate.action === action);
    if (entry === undefined) throw new Error(`no action ${action}`);
    return entry.branches;
  };
  const counts = (action: string) => branches(action).map(({ text, taken }) => [text, taken]);
  const taken = (action: string) => coverage.actions.find((candidate) => candidate.action === action)?.taken;

  test("lists the actions of Next, but not the operators that only combine them", () => {
    expect(coverage.actions.map(({ action }) => action)).toEqual([
      ...["Push", "Pull", "Calm", "Turn", "Case", "Meet", "Lose", "Jump", "Wind", "Blur"],
    ]);
  });

  test("counts the branches of a shared operator separately for each action", () => {
    expect(counts("Push")).toEqual([
      ['mood\' = "wild"', 3],
      ['mood\' = "busy"', 2],
      ["it does not", 1],
    ]);
    expect(counts("Pull")).toEqual([
      ['mood\' = "wild"', 0],
      ['mood\' = "busy"', 0],
      ["it does not", 3],
    ]);
  });

  test("reports the location and the call chain of a branch", () => {
    const source = { module: "Branches" };
    expect(branches("Pull")[0]).toEqual({
      at: { ...source, line: 17, column: 10 },
      endLine: 17,
      calls: [
        { ...source, line: 40, column: 8 },
        { ...source, line: 24, column: 11 },
      ],
      text: 'mood\' = "wild"',
      taken: 0,
      possible: 0,
    });
    expect(branches("Push")[2]?.at).toEqual({ ...source, line: 26, column: 8 });
  });

  test("counts CASE arms with and without OTHER, and an action without choices", () => {
    expect(counts("Turn")).toEqual([
      ['mood\' = "busy"', 1],
      ['mood\' = "wild"', 1],
      ['mood\' = "calm" /\\ depth > 0', 1],
    ]);
    expect(counts("Case")).toEqual([
      ["depth' = 1", 0],
      ["depth' = 2", 1],
    ]);
    expect(counts("Calm")).toEqual([["No choice here: the values of an IF are no ways of a step.", 0]]);
    expect(branches("Calm")[0]?.at).toMatchObject({ line: 44, column: 1 });
  });

  test("counts branches in LET operators and under an existential quantifier", () => {
    expect(counts("Meet").map(([, times]) => times)).toEqual([2, 1]);
    expect(counts("Lose").map(([, times]) => times)).toEqual([1, 0]);
  });

  test("counts one branch of each successive choice per step", () => {
    expect(counts("Jump")).toEqual([
      ["depth = n", 1],
      ["seen = {}", 1],
      ["depth' = n", 1],
      ["depth' = n + 1", 1],
      ["time' = 0", 1],
      ["time' = 5", 1],
    ]);
    expect(taken("Jump")).toBe(2);
  });

  test("counts branches inside an INSTANCE", () => {
    expect(counts("Wind").map(([, times]) => times)).toEqual([2, 1]);
    expect(branches("Wind")[0]?.at.module).toBe("BranchClock");
  });

  test("counts a branch that later events rule out as possible, but not as taken", () => {
    expect(branches("Blur").map((branch) => [branch.taken, branch.possible])).toEqual([
      [1, 2],
      [1, 2],
    ]);
  });

  test("attributes an event without an action, or with a combined action, to the action that matched", () => {
    expect(coverage.unattributed).toBe(1);
    expect(taken("Push")).toBe(6);
  });

  test("reports consistent totals", () => {
    const allBranches = coverage.actions.flatMap((action) => action.branches);
    expect(coverage).toMatchObject({
      actionsTotal: coverage.actions.length,
      branchesTotal: allBranches.length,
      actionsTaken: coverage.actions.filter((action) => action.taken > 0).length,
      branchesTaken: allBranches.filter((branch) => branch.taken > 0).length,
      notes: [],
    });
    for (const { taken: times, possible } of allBranches) expect(possible).toBeGreaterThanOrEqual(times);
  });

  test("lists the branches that were never taken, with their locations, in the text report", () => {
    const lines = formatCoverage(coverage);
    expect(lines[0]).toMatch(/^coverage: 9 of 10 actions, \d+ of 26 branches taken$/);
    expect(lines).toContain("    Case: depth' = 1 (Branches.tla:57:22)");
    expect(lines).toContain('    Pull: mood\' = "wild" (Branches.tla:17:10, called at 40:8)');
  });
});

describe("coverage of the example in the docs", () => {
  test("counts both branches of Release in the lock spec", async () => {
    const { coverage } = await withTempDir(async (directory) => {
      const example = path.resolve(import.meta.dirname, "..", "..", "..", "docs", "example");
      const file = (name: string): string => path.join(example, name);
      const session = { ...createTestSession(directory), coverage: true };
      const spec = await loadPlainSpec({ specFile: file("Lock.tla"), cfgFile: file("Lock.cfg"), ...session });
      if (!spec.ok) throw new Error(JSON.stringify(spec.problems));
      return validateRunsToReport([file("good.ndjson"), file("stolen.ndjson")], spec.value, session);
    });
    const lines = coverage?.actions.map(({ action, taken, branches }) => [
      ...[action, taken],
      ...branches.map((branch) => branch.taken),
    ]);
    expect(lines).toEqual([
      ["Acquire", 2, 2],
      ["Wait", 2, 2],
      ["Release", 3, 1, 2],
    ]);
  });
});

describe("limits of coverage", () => {
  test("follows copied actions and repeated operators, and ignores operators that it does not expand", async () => {
    const named = (action: string, n?: number): Event => ({
      action,
      ...(n !== undefined && { args: { n } }),
    });
    const at = (x: number): Event => ({ state: { x } });
    const events = [
      ...[named("Hidden"), named("Hidden"), named("Hidden"), named("Nested")],
      ...[named("Private", 1), at(7), named("Private", 2), at(0), at(0), named("Private", 0), at(6)],
      ...[named("Clock!Tick"), named("Clock!Tick"), named("Clock!Tick")],
    ];
    const { actions, unattributed } = await measureCoverage([{ name: "all", events }], "BranchCopies");
    expect(actions.map(({ action, branches }) => [action, ...branches.map(({ taken }) => taken)])).toEqual([
      ["Hidden", 2, 1],
      ["Nested", 0, 1],
      ["Private", 1, 1, 1],
      ["Clock!Tick", 2, 2],
      ["Next@40", 1, 1, 0, 0],
    ]);
    expect(unattributed).toBe(0);
  });

  test("does not expand an operator that the cfg overrides", async () => {
    const event: Event = { action: "Push", args: { n: 1 }, state: { depth: 1, mood: "calm" } };
    const { report, reportFor } = await validateFixture([{ name: "replaced", events: [event] }], "Branches", {
      cfg: "Branches.replaced.cfg",
      coverage: true,
    });
    expect(reportFor("replaced").verdict).toBe("conforms");
    const pushCoverage = report.coverage?.actions.find(({ action }) => action === "Push");
    expect(pushCoverage).toMatchObject({ taken: 1, branches: [{ taken: 1 }] });
    expect(report.coverage?.notes).toContain(
      "Settle at Branches.tla:34:8 is not expanded: the cfg overrides it",
    );
  });

  test(
    "gives the same verdict with and without coverage if no CASE arm applies",
    { tags: "nightly" },
    async () => {
      const constants = { Cases: { "#set": [1, 3] } };
      const unmatchedTraces = [
        { name: "outside", constants, events: [push(1, 1), { action: "Case", args: { n: 3 } }] },
      ];
      const [withoutCoverage, withCoverage] = [
        await validateFixture(unmatchedTraces, "Branches"),
        await validateFixture(unmatchedTraces, "Branches", { coverage: true }),
      ];
      const outcomeOf = ({ reportFor }: typeof withoutCoverage) => [
        reportFor("outside").verdict,
        reportFor("outside").matched,
      ];
      expect(outcomeOf(withoutCoverage)).toEqual(["inconclusive", 1]);
      expect(outcomeOf(withCoverage)).toEqual(outcomeOf(withoutCoverage));
      expect(withCoverage.reportFor("outside").reason).toMatch(/CASE with no conditions true/);
    },
  );
});
