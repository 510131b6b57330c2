import { expect, test } from "vitest";
import { toCases } from "./cases/cases.ts";
import { formatGithubAnnotations, formatGithubSummary } from "./cases/github.ts";
import type { RunReport } from "./report.ts";
import { formatRunReport } from "./text/runText.ts";
import { describeUncheckedCode } from "./uncheckedCode.ts";

const DESIGN = {
  name: "design",
  model: { models: [], warnings: [] },
  check: null,
  replays: [],
  failures: [],
  notDeclared: [],
  leftOut: 0,
  selfTest: { badTraces: null, mistakes: null, mutants: null, untried: 0 },
};

const runOf = (targets: readonly object[], shard?: string): RunReport => {
  const rest = { errors: [], warnings: [], doctor: [], durationMs: 1 };
  return { command: "run", verdict: "conforms", targets, shard, ...rest } as unknown as RunReport;
};

test.for([{ check: {} }, { replays: [{}] }, { regressions: [{}] }])(
  "names the systems without %j",
  (results) => {
    const shop = { ...DESIGN, name: "shop", ...results };
    expect(describeUncheckedCode(runOf([shop]))).toBeUndefined();
    expect(describeUncheckedCode(runOf([shop, DESIGN]))).toBe("no code was checked for design");
  },
);

test("speaks only for its own shard", () => {
  expect(describeUncheckedCode(runOf([DESIGN], "1/2"))).toBe("no code was checked in this shard");
});

test("is part of the last line, the job summary and the annotations", () => {
  const report = runOf([DESIGN]);
  expect(formatRunReport(report, false)).toMatch(/conforms in .*; no code was checked$/u);
  expect(formatGithubSummary(toCases(report))).toContain("no code was checked");
  expect(formatGithubAnnotations(toCases(report))).toBe(
    "::notice title=tla-conformance::no code was checked",
  );
});
