import { expect, test } from "vitest";
import type { TraceEvent } from "../../../../traces/format/traceTypes.ts";
import { loadTestSpec } from "../../fixtures/runs.ts";
import {
  createTestSession,
  createUncachedSession,
  loadFixtureSpec,
  withTempDir,
} from "../../fixtures/validate.ts";
import { withVocabularyOf } from "../../search/matches.ts";
import type { SegmentResult } from "../../search/segmentResult.ts";
import { findLikelyCauses } from "./corrections.ts";

const rejectedAt = (matched: number, ...events: readonly Omit<TraceEvent, "seq">[]): SegmentResult =>
  ({
    matched,
    trace: {
      file: "t",
      header: { format: "tla-trace", version: 1, spec: "Gate" },
      events: events.map((event, index) => ({ line: index + 2, event: { seq: index + 1, ...event } })),
    },
  }) as unknown as SegmentResult;

const toggle = (locked: boolean) => ({ action: "Toggle", state: { locked } });
const add = (n: number) => ({ action: "Add", args: { by: 1 }, state: { n } });

test("finds corrections that respect all properties, despite actions that fail or have too many steps", () =>
  withTempDir(async (directory) => {
    const spec = await loadFixtureSpec("Gate", directory);
    const results = [
      // Another Toggle before the last event would violate StaysLocked.
      rejectedAt(1, toggle(true), toggle(true)),
      rejectedAt(1, add(1), add(3), add(4), add(5)),
      rejectedAt(1, add(1), add(7), add(3), add(4)),
    ];
    const { outcomes, runs } = await findLikelyCauses(
      results.map((result) => ({ result, enumerationFailed: false })),
      spec,
      withVocabularyOf([], spec, createTestSession(directory)),
    );
    const causes = results.map(({ trace }) => outcomes.get(trace)?.likelyCauses?.map(({ text }) => text));
    expect(causes).toMatchInlineSnapshot(`
        [
          [
            "event 2 is a duplicate of event 1 (line 2)",
            "event 2 has the wrong action: it should be Add(by = 1) or Divide",
          ],
          [
            "event 1 has a wrong value: n = 1 instead of 2",
            "event 2 has the wrong action: it should be Jump(to = 3)",
            "an event is missing before event 2: Add(by = 1)",
          ],
          [
            "event 2 has a wrong value: n = 7 instead of 2",
          ],
        ]
      `);
    expect(runs).toBe(1);
  }));

test("ends within its budget if every step enumerates a large set", { tags: "nightly" }, () =>
  withTempDir(async (directory) => {
    const spec = await loadTestSpec(directory, {
      module: String.raw`EXTENDS Integers
VARIABLE n
Init == n = 0
Square == \E a \in 1..180000 : n' = (n + a * (a % 100)) % 997
Next == Square`,
    });
    const square = (n: number) => ({ action: "Square", state: { n } });
    const result = rejectedAt(1, square(1), square(-1), square(-2));
    const { outcomes } = await findLikelyCauses(
      [{ result, enumerationFailed: false }],
      spec,
      withVocabularyOf([], spec, createUncachedSession(directory)),
    );
    // A request that reaches the time limit gives a transient outcome.
    expect(outcomes.get(result.trace)).toMatchObject({ isTransient: false });
  }),
);
