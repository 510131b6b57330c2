import { describe, expect, test } from "vitest";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { createStatsCollector } from "../assemble/traceStats.ts";
import type { SegmentResult } from "../search/segmentResult.ts";
import type { TraceSource } from "../assemble/traceSource.ts";
import type { Divergence } from "../checkReport.ts";
import { createTraceAccumulator, type TraceOutcome } from "./traceOutcome.ts";

// A partial spec with only the fields that the code under test reads.
const spec = {
  shape: { occurrences: [] },
  warnings: [],
  declarations: { silent: ["Lose"], compose: new Map() },
  behaviour: { next: { kind: "apply", operator: { kind: "builtin", name: "FALSE" } }, unsubscripted: [] },
  model: { constants: [] },
} as unknown as DeclaredSpec;

const header = { format: "tla-trace", version: 1, spec: "S" } as const;
const events = [1, 2, 3].map((seq) => ({ line: seq + 1, event: { seq, action: "Go" } }));
const source: TraceSource = {
  file: "t.ndjson",
  header,
  events: 3,
  bytes: 100,
  stats: createStatsCollector().stats(),
  table: [],
};

const segment = (overrides: Partial<SegmentResult>): SegmentResult => ({
  input: { file: "t.ndjson", header, events },
  trace: { file: "t.ndjson", header, events },
  search: { mode: "default", reductions: [], moves: 3 },
  order: [],
  matched: 3,
  outcome: "accepted",
  branches: [],
  silent: [],
  cycles: [],
  stuttering: 0,
  hitSilentBound: false,
  canAllStutter: true,
  finalStates: [],
  blockingProperties: [],
  ...overrides,
});
const loseStep = (before: number) => ({ before, action: "Lose", args: {} });

/** Returns the outcome of a trace with the given segment results. */
const combine = (...segments: readonly Partial<SegmentResult>[]): TraceOutcome => {
  const accumulator = createTraceAccumulator(source, spec, undefined);
  for (const overrides of segments) accumulator.add(segment(overrides));
  return accumulator.outcome();
};

describe("the outcome of a trace with several segments", () => {
  test("is stuttering-only if and only if every segment is", () => {
    const idle = (...flags: readonly boolean[]) =>
      combine(...flags.map((canAllStutter) => ({ canAllStutter }))).idle;
    expect([idle(true, true), idle(false, true), idle(true, false)]).toEqual([true, false, false]);
  });

  test("sums the matched events and the silent steps of all segments", () => {
    const { report } = combine(
      { silent: [loseStep(1), loseStep(2)] },
      { matched: 2, outcome: "unknown", silent: [loseStep(1)] },
    );
    expect(report).toMatchObject({ verdict: "inconclusive", matched: 5, silent: { steps: 3 } });
    expect(report.silent?.taken).toHaveLength(3);
  });

  test("is inconclusive instead of diverging if any segment hit the bound on silent steps", () => {
    const divergence = { line: 4, event: 3, action: "Go" } as unknown as Divergence;
    const explanation = { divergence, boundReached: false, isComplete: true };
    const rejected = { matched: 2, outcome: "rejected", explanation } as const;
    const verdicts = [combine({}, rejected), combine({ hitSilentBound: true }, rejected)].map(
      ({ report }) => report.verdict,
    );
    expect(verdicts).toEqual(["diverges", "inconclusive"]);
  });
});

test("a mismatch is inconclusive if the log may be missing lines", () => {
  const divergence = { line: 4, event: 3, summary: "Go is not enabled" } as unknown as Divergence;
  const outcomeOf = (missingEvent?: string): TraceOutcome["report"] => {
    const explanation = { divergence, boundReached: false, isComplete: true };
    const accumulator = createTraceAccumulator({ ...source, file: "t.ndjson" }, spec, undefined);
    accumulator.add(segment({ matched: 2, outcome: "rejected", explanation, missingEvent }));
    return accumulator.outcome().report;
  };
  expect(outcomeOf().verdict).toBe("diverges");
  const undecided = "the log was emptied";
  // The reason still points to the mismatch, because that is the likely location of the problem.
  expect(outcomeOf(undecided)).toMatchObject({
    verdict: "inconclusive",
    cause: "gap",
    reason: `t.ndjson:4: Go is not enabled; however, ${undecided}`,
  });
});

test("a refuted trace diverges even if the explanation fails", () => {
  const explanation = { divergence: null, boundReached: true, isComplete: false };
  expect(combine({ matched: 2, outcome: "rejected", explanation }).report).toMatchObject({
    verdict: "diverges",
    search: { decidedBy: "refutation" },
    divergence: { line: 4, summary: "Go is not allowed by the spec in this state" },
  });
});
