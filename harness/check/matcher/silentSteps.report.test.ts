import { describe, expect, test } from "vitest";
import type { Trace } from "../../../traces/format/trace.ts";
import type { Divergence } from "../checkReport.ts";
import {
  locateCycles,
  cycleWarnings,
  buildSilentReport,
  applySilentBound,
  type SilentPlan,
} from "./silentSteps.ts";

const trace: Trace = {
  file: "run.ndjson",
  header: { format: "tla-trace", version: 1, spec: "Spec" },
  events: [1, 2, 3].map((seq) => ({ line: seq + 1, event: { seq, action: "Step" } })),
};

const cycle = (before: number, ...actions: readonly string[]) => ({ before, actions });

describe("cycles of silent actions", () => {
  test("are reported once each, smallest first, omitting cycles that contain a smaller one", () => {
    const cycles = [cycle(3, "A", "B", "C"), cycle(2, "A", "B"), cycle(1, "C", "D"), cycle(3, "E")];
    const warnings = cycleWarnings([
      { file: trace.file, cycles: locateCycles({ trace, cycles }) },
      { file: "other.ndjson", cycles: locateCycles({ trace, cycles: [cycle(1, "A", "B")] }) },
    ]);
    expect(warnings.map(({ code, file, line, message }) => ({ code, file, line, message }))).toEqual([
      {
        code: "CFG063",
        file: "run.ndjson",
        line: 4,
        message: "the silent action E can form a cycle (seen before event 3, line 4)",
      },
      {
        code: "CFG063",
        file: "run.ndjson",
        line: 3,
        message: "the silent actions A, B can form a cycle (seen before event 2, line 3)",
      },
      {
        code: "CFG063",
        file: "run.ndjson",
        line: 2,
        message: "the silent actions C, D can form a cycle (seen before event 1, line 2)",
      },
    ]);
  });

  test("produce at most five warnings", () => {
    const cycles = Array.from({ length: 30 }, (_, index) => cycle(1, `A${index}`));
    expect(cycleWarnings([{ file: "a", cycles: locateCycles({ trace, cycles }) }])).toHaveLength(5);
  });
});

describe("a bound on silent steps", () => {
  const divergence = { line: 4, event: 3, action: "Step" } as Divergence;
  const plan = (isExplicit: boolean): SilentPlan => ({ occurrences: [], max: 3, isExplicit });

  test("is part of the verdict if it is explicit", () => {
    expect(applySilentBound(divergence, { plan: plan(true), boundReached: true })).toEqual({
      divergence: { ...divergence, silent: { max: 3, boundReached: true } },
    });
  });

  test("makes the verdict inconclusive if it is the default and was reached", () => {
    expect(applySilentBound(divergence, { plan: plan(false), boundReached: true })).toMatchObject({
      reason: expect.stringMatching(/^event 3 \(line 4\), Step, .*--max-silent/) as string,
    });
    expect(applySilentBound(divergence, { plan: plan(false), boundReached: false })).toMatchObject({
      divergence: { silent: { max: 3, boundReached: false } },
    });
  });

  test("the report counts all silent steps and lists the first thousand", () => {
    const silent = Array.from({ length: 1500 }, () => ({ before: 2, action: "Lose", args: { id: 1 } }));
    const report = buildSilentReport({ trace, silent, cycles: [] }, false);
    expect({ ...report, taken: report.taken.length }).toEqual({
      steps: 1500,
      boundReached: false,
      taken: 1000,
    });
    expect(report.taken[0]).toEqual({ before: 2, line: 3, action: "Lose", args: { id: 1 } });
  });
});
