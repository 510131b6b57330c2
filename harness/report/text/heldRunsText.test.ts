import { expect, test } from "vitest";
import type { TraceReport } from "../../check/checkReport.ts";
import { describeHeldRuns, sumStreaming } from "../../check/assemble/heldRuns.ts";
import { formatHeldRuns } from "./heldRunsText.ts";

const streaming = sumStreaming([
  {
    streamed: 5,
    reasons: [describeHeldRuns("late", 2, ["a.log (y)", "a.log (z)"]), describeHeldRuns("smallLog", 9, [])],
  },
  {
    streamed: 1,
    reasons: [describeHeldRuns("restart", 1, ["a.log (r)"]), describeHeldRuns("late", 1, ["a.log (x)"])],
  },
]);

const tracesWith = (events: number): readonly TraceReport[] => [
  { file: "a.log", verdict: "conforms", events, matched: events },
];

test("the counts of shards add up", () => {
  expect(streaming).toMatchObject({ streamed: 6, held: 13 });
});

test("a large check has each reason, with what avoids it", () => {
  expect(formatHeldRuns({ streaming, traces: tracesWith(20_001) })).toEqual([
    expect.stringMatching(/^held: 3 runs .* a\.log \(x\), because one of its records has `late`/),
    expect.stringMatching(/^ {2}Return `late` only/),
    expect.stringMatching(/^held: 1 run .* a\.log \(r\), because it starts again/),
  ]);
});

test("a small check has none", () => {
  expect(formatHeldRuns({ streaming, traces: tracesWith(20_000) })).toEqual([]);
});
