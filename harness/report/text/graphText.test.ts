import { describe, expect, test } from "vitest";
import type { BlockingConjunct, ChecksReport, DeadBranch } from "../../replay/graph/checks/checksReport.ts";
import { checksWarnings } from "../../replay/graph/checks/checks.ts";
import { formatGraphChecks } from "./graphText.ts";

const at = (line: number) => ({ module: "M", line, column: 4 });

const blockingConjunct = (overrides: Partial<BlockingConjunct>): BlockingConjunct => ({
  kind: "guard",
  conjunct: "x > 5",
  at: at(7),
  tried: 64,
  again: [],
  ...overrides,
});

const deadBranch = (action: string, line: number, blocker: BlockingConjunct | null): DeadBranch => ({
  action,
  at: at(line),
  text: "a branch",
  blocked: blocker,
  held: [{ conjunct: "y = 1", at: at(line), times: 64 }],
});

const conflictingAssignment = blockingConjunct({
  kind: "step",
  conjunct: "x' = 2",
  again: [{ variable: "x", conjunct: "x' = 1", at: at(3) }],
});

const nearest = { state: 4, path: ["Go", "Go", "Stop(n = 1)"], values: { x: "1" } };
const noStates = { states: 0, nearest: null };

const NO_FINDINGS: ChecksReport = {
  conclusive: true,
  unexplored: 0,
  deadActions: [],
  deadLabels: [],
  branches: { verdict: "known", total: 9, taken: 9, dead: [], outside: [], notes: [] },
  deadEnds: { stuck: noStates, loopsOnly: noStates, leaving: noStates },
  components: {
    count: 1,
    largest: 5,
    sizes: [{ size: 5, components: 1 }],
    closed: { components: 1, states: 5, largest: 5, leaving: 0, nearest: null },
    returning: { states: 5, all: true, nearestWithout: null },
  },
};

const withDead = (...branches: readonly DeadBranch[]): ChecksReport => ({
  ...NO_FINDINGS,
  branches: { ...NO_FINDINGS.branches, dead: branches },
});

const codes = (checks: ChecksReport) => checksWarnings(checks, 4).map(({ code }) => code);

describe("formatGraphChecks", () => {
  test("prints a short summary if there are no findings", () => {
    expect(formatGraphChecks(NO_FINDINGS)).toEqual([
      "checks:",
      "  branches: 9 of 9 taken",
      "  1 strongly connected component, the largest with 5 states; 1 terminal, with 5 states in total",
      "  an initial state is reachable from every state",
    ]);
    expect(codes(NO_FINDINGS)).toEqual([]);
  });

  test("lists the actions and branches that are never taken, with reasons", () => {
    const checks: ChecksReport = {
      ...withDead(
        deadBranch("Never", 20, blockingConjunct({ kind: "choice", conjunct: "\\E k \\in S", tried: 1 })),
        deadBranch("Step", 30, conflictingAssignment),
        deadBranch("Step", 40, blockingConjunct({ kind: "entry" })),
        deadBranch("Step", 50, null),
      ),
      deadActions: [
        { name: "Never", enabled: "never" },
        { name: "Over", enabled: "outside" },
      ],
      deadLabels: [{ name: 'Say(t = "a")', enabled: "never" }],
      deadEnds: { stuck: { states: 2, nearest }, loopsOnly: noStates, leaving: noStates },
    };
    expect(formatGraphChecks(checks).slice(1, -2)).toEqual([
      "  actions never taken: Never, Over (only in steps that leave the state constraint)",
      "    Never: the set to choose from is always empty: \\E k \\in S (M.tla:7:4), evaluated once",
      '  never taken with these arguments: Say(t = "a")',
      "  branches: 9 of 9 taken",
      "    never taken: Step: a branch (M.tla:30:4)",
      "      its guards hold at least 64 times, but x' = 2 (M.tla:7:4) is never true; x' is already determined by x' = 1 (M.tla:3:4)",
      "    never taken: Step: a branch (M.tla:40:4)",
      "      its condition is never true, evaluated at least 64 times",
      "    never taken: Step: a branch (M.tla:50:4)",
      "      all of its conjuncts hold, but another conjunct in Next disables the action",
      "  2 states with no enabled action; the nearest is state 4, reached in 3 steps: Go, Go, Stop(n = 1)",
    ]);
    expect(codes(checks)).toEqual(["VAC030", "VAC031", "VAC032"]);
  });

  test("marks the findings on a partial graph as inconclusive, without warnings", () => {
    const partial: ChecksReport = {
      ...withDead(deadBranch("Step", 30, conflictingAssignment)),
      conclusive: false,
      unexplored: 3,
      deadActions: [{ name: "Never", enabled: "never" }],
    };
    expect(formatGraphChecks(partial)[0]).toBe(
      'checks (partial graph): the successors of 3 states are unknown, so findings of the form "never" are inconclusive',
    );
    expect(codes(partial)).toEqual([]);
  });

  test("omits branches if they were not requested, and reports none as dead if TLC did not finish", () => {
    const skipped = { ...NO_FINDINGS, branches: { ...NO_FINDINGS.branches, verdict: "skipped" } as const };
    expect(formatGraphChecks(skipped).join("\n")).not.toContain("branches");
    const withDeadBranch = withDead(deadBranch("Step", 30, conflictingAssignment));
    const unfinished = {
      ...withDeadBranch,
      branches: {
        ...withDeadBranch.branches,
        verdict: "inconclusive",
        taken: 3,
        notes: ["out of time"],
      } as const,
    };
    expect(formatGraphChecks(unfinished).slice(1, 3)).toEqual([
      "  branches: inconclusive, 3 taken",
      "    out of time",
    ]);
    expect(codes(unfinished)).toEqual([]);
  });
});
