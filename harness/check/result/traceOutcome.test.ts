import { describe, expect, test } from "vitest";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { createFacts } from "../input/facts.ts";
import type { SegmentResult } from "../search/segmentResult.ts";
import type { TraceSource } from "../input/source.ts";
import type { Divergence } from "../checkReport.ts";
import { createTraceTally, type TraceOutcome, type TraceSummary } from "./traceOutcome.ts";

// Only the parts that are used.
const spec = {
  shape: { occurrences: [] },
  warnings: [],
  declarations: { silent: ["Lose"], compose: new Map() },
} as unknown as LoadedSpec;

const header = { format: "tla-trace", version: 1, spec: "S" } as const;
const events = [1, 2, 3].map((seq) => ({ line: seq + 1, event: { seq, action: "Go" } }));
const source: TraceSource = {
  file: "t.ndjson",
  header,
  events: 3,
  bytes: 100,
  facts: createFacts().facts(),
  read: () => ({ next: () => Promise.resolve(undefined) }),
};

const piece = (changes: Partial<SegmentResult>): SegmentResult => ({
  given: { file: "t.ndjson", header, events },
  trace: { file: "t.ndjson", header, events },
  search: { mode: "default", reductions: [], moves: 3 },
  order: [],
  matched: 3,
  ended: "accepted",
  branches: [],
  silent: [],
  circles: [],
  stuttering: 0,
  cut: false,
  idle: true,
  end: [],
  laws: [],
  ...changes,
});
const lost = (before: number) => ({ before, action: "Lose", args: {} });

/** The outcome after some pieces. */
const join = (...pieces: readonly Partial<SegmentResult>[]): TraceOutcome => {
  const tally = createTraceTally(source, spec, undefined);
  for (const changes of pieces) tally.add(piece(changes));
  return tally.outcome();
};

describe("a trace in pieces", () => {
  test("can pass without any change only if each piece can", () => {
    const idle = (...all: readonly boolean[]) => join(...all.map((one) => ({ idle: one }))).idle;
    expect([idle(true, true), idle(false, true), idle(true, false)]).toEqual([true, false, false]);
  });

  test("adds up what was matched, and the silent steps of all pieces", () => {
    const { report } = join(
      { silent: [lost(1), lost(2)] },
      { matched: 2, ended: "unknown", silent: [lost(1)] },
    );
    expect(report).toMatchObject({ verdict: "inconclusive", matched: 5, silent: { steps: 3 } });
    expect(report.silent?.taken).toHaveLength(3);
  });

  test("was cut if one of its pieces was: its divergence proves nothing", () => {
    const divergence = { line: 4, event: 3, action: "Go" } as unknown as Divergence;
    const explained = { divergence, boundReached: false, answered: true };
    const stopped = { matched: 2, ended: "rejected", explained } as const;
    const verdicts = [join({}, stopped), join({ cut: true }, stopped)].map(({ report }) => report.verdict);
    expect(verdicts).toEqual(["diverges", "inconclusive"]);
  });
});

test("a mismatch proves nothing if the log may lack lines", () => {
  const divergence = { line: 4, event: 3, summary: "Go is not enabled" } as unknown as Divergence;
  const stopped = piece({
    matched: 2,
    ended: "rejected",
    explained: { divergence, boundReached: false, answered: true },
  });
  const outcomeOf = (one: TraceSummary): TraceOutcome["report"] => {
    const tally = createTraceTally(one, spec, undefined);
    tally.add(stopped);
    return tally.outcome().report;
  };
  expect(outcomeOf(source).verdict).toBe("diverges");
  const undecided = "the log was emptied";
  // What is wrong is likely there, though.
  expect(outcomeOf({ ...source, file: "t.ndjson", undecided })).toMatchObject({
    ...{ verdict: "inconclusive", cause: "gap", reason: `t.ndjson:4: Go is not enabled; but ${undecided}` },
  });
});

test("a refutation stands although its explanation has failed", () => {
  const explained = { divergence: null, boundReached: true, answered: false };
  expect(join({ matched: 2, ended: "rejected", explained }).report).toMatchObject({
    ...{ verdict: "diverges", search: { decidedBy: "refutation" } },
    divergence: { line: 4, summary: "Go is not a step of the spec here" },
  });
});
