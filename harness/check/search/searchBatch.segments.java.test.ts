// @module-tag nightly
import { beforeAll, describe, expect, test } from "vitest";
import type { TraceReport } from "../checkReport.ts";
import {
  loadFixtureSpec,
  withTempDir,
  validateWithSpec,
  createTestSession,
  type Event,
  type FixtureReport,
  type TestTrace,
  type TestSession,
} from "../fixtures/validate.ts";
import { change, drop } from "../fixtures/mutate.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import type { SegmentResult } from "./segmentResult.ts";
import { validateBatch } from "../schedule/batches.ts";
import type { Segment } from "../convert/composition.ts";

const guesses: readonly Event[] = [
  { action: "Guess", state: { shown: 3 } },
  { action: "Shuffle" },
  { action: "Guess" },
  { action: "Guess", state: { shown: 1 } },
  { action: "Reveal", state: { shown: 12 } },
  { action: "Guess", state: { shown: 2, secret: 2 } },
];

/** The secret is revealed long after a possible segment boundary, so every segment ends in several states. */
const traces: readonly TestTrace[] = [
  { name: "secret revealed at the end", events: guesses },
  { name: "another secret", events: change(guesses, 5, { state: { shown: 13 } }).slice(0, 5) },
  { name: "an impossible secret", events: change(guesses, 5, { state: { shown: 14 } }) },
  {
    name: "the wrong secret in the last event",
    events: change(guesses, 6, { state: { shown: 2, secret: 1 } }),
  },
  { name: "a wrong first event", events: change(guesses, 1, { state: { shown: 9 } }) },
  { name: "without the second event", events: drop(guesses, 2) },
  { name: "short", events: guesses.slice(0, 1) },
  {
    name: "property violated in a later segment",
    events: [...guesses.slice(0, 3), { action: "Reveal", state: { shown: 14 } }],
  },
];

/**
 * Validates a segment that ends in two states, in a batch with a trace that aborts the TLC run once the first
 * of those states is known.
 */
const validateWithFailingTrace = async (
  spec: DeclaredSpec,
  runDir: string,
): Promise<readonly SegmentResult[]> => {
  const header = { format: "tla-trace", version: 1, spec: "Hidden" } as const;
  const segment = (file: string, shown: number | string): Segment => ({
    file,
    header,
    events: [{ line: 2, event: { seq: 1, action: "Guess", state: { shown } } }],
  });
  const segments = [{ ...segment("segment", 3), hasNextSegment: true }, segment("failure", "3")];
  const { results } = await validateBatch(segments, spec, {
    ...createTestSession(runDir),
    includeLikelyCauses: false,
  });
  return results;
};

const reports = (result: FixtureReport): readonly TraceReport[] =>
  traces.map(({ name }) => ({ ...result.reportFor(name), file: name, search: undefined }));

describe("traces that are split into segments", () => {
  const resultsBySegmentSize = new Map<number, FixtureReport>();
  let resultsWithFailure: readonly SegmentResult[];
  beforeAll(async () => {
    await withTempDir(async (directory) => {
      const spec = await loadFixtureSpec("Hidden", directory);
      for (const segmentEvents of [100, 1, 4]) {
        const overrides: Partial<TestSession> = {
          segmentEvents,
          coverage: true,
          // The likely causes depend on the segment boundaries.
          includeLikelyCauses: false,
        };
        const session = { ...createTestSession(`${directory}/${segmentEvents}`), ...overrides };
        resultsBySegmentSize.set(segmentEvents, await validateWithSpec(traces, spec, { directory, session }));
      }
      resultsWithFailure = await validateWithFailingTrace(spec, `${directory}/failure`);
    });
  });
  const resultFor = (segmentEvents: number): FixtureReport => {
    const result = resultsBySegmentSize.get(segmentEvents);
    if (result === undefined) throw new Error("no result for this segment size");
    return result;
  };

  test("some traces conform and some diverge when they are not split", () => {
    const verdicts = traces.map(
      ({ name }) => `${resultFor(100).reportFor(name).verdict} ${resultFor(100).reportFor(name).matched}`,
    );
    expect(verdicts).toEqual([
      ...["conforms 6", "conforms 5", "diverges 4", "diverges 5"],
      ...["diverges 0", "conforms 5", "conforms 1", "diverges 3"],
    ]);
  });

  test("all final states of a segment are found, even if TLC is interrupted", () => {
    const [segmentResult] = resultsWithFailure.filter(({ trace }) => trace.file === "segment");
    expect(segmentResult).toMatchObject({ outcome: "accepted", matched: 1 });
    expect(segmentResult?.finalStates).toHaveLength(2);
  });

  test.each([1, 4])(
    "segments of %i events give the same verdicts, locations and reasons",
    (segmentEvents) => {
      expect(reports(resultFor(segmentEvents))).toEqual(reports(resultFor(100)));
      expect(resultFor(segmentEvents).report.actions).toEqual(resultFor(100).report.actions);
      expect(resultFor(segmentEvents).report.tlc.runs).toBeGreaterThan(resultFor(100).report.tlc.runs);
    },
  );
});
