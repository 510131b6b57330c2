import { expect, test } from "vitest";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import type { Divergence, IncompletePart } from "../checkReport.ts";
import type { SegmentResult } from "../search/segmentResult.ts";
import { explainDivergence } from "./divergence.ts";
import type { ProbeExtent, ProbeFindings, Successor } from "./probeRun.ts";

// A partial spec with only the fields that the code under test reads.
const spec = {
  model: { exported: new Map(), variables: [{ name: "x" }] },
  modelValues: new Set(),
} as unknown as LoadedSpec;
const probes = ["Go", "Rest"].map((name) => ({
  name,
  leaf: true,
  args: [],
})) as unknown as ProbeFindings["probes"];

const int = (value: number) => ({ kind: "int", value }) as const;
const step = (probe: number, x: number) =>
  ({ probe, args: [], before: [int(0)], after: [int(x)], broken: [] }) as unknown as Successor;
const GO: TraceEvent = { seq: 1, action: "Go", state: { x: "not a number" } };
const segmentResult = (outcome: SegmentResult["outcome"], event: TraceEvent) =>
  ({
    trace: { file: "t.ndjson", events: [{ line: 2, event }] },
    matched: 0,
    outcome,
    blockingProperties: [],
  }) as unknown as SegmentResult;

interface ProbeOptions {
  readonly more?: "successors" | "steps";
  readonly extent?: Partial<ProbeExtent>;
  readonly event?: TraceEvent;
}

const explain = (
  outcome: SegmentResult["outcome"],
  successors: readonly Successor[],
  { more, extent = {}, event = GO }: ProbeOptions = {},
): Divergence | null => {
  const baseFindings = {
    probes,
    guards: [],
    frontier: [[int(0)]],
    boundReached: false,
    failedGuards: [],
    invalidInitialStates: [],
  };
  const findings = { ...baseFindings, successors, truncatedLists: new Set(more === undefined ? [] : [more]) };
  const probeExtent = { depth: 0, finished: true, reason: "timed out", ...extent } as const;
  return explainDivergence(segmentResult(outcome, event), spec, findings, probeExtent);
};
const diverges = (...args: Parameters<typeof explain>): boolean => explain(...args) !== null;

test("reports a divergence at an event that TLC did not reject only if all its successors are known", () => {
  expect(diverges("evaluationFailed", [step(1, 1)])).toBe(true);
  expect(diverges("evaluationFailed", [step(1, 1)], { more: "successors" })).toBe(false);
  // The steps of other actions may be incomplete.
  expect(diverges("evaluationFailed", [step(1, 1), step(2, 1)], { more: "steps" })).toBe(true);
  expect(diverges("evaluationFailed", [step(1, 1)], { extent: { finished: false } })).toBe(false);
  expect(diverges("rejected", [step(1, 1)], { extent: { finished: false } })).toBe(true);
});

test("does not report a divergence at an event without an action that repeats the state", () => {
  const repeats = { seq: 1, state: { x: 0 } };
  expect(diverges("evaluationFailed", [step(1, 1)], { event: repeats })).toBe(false);
  expect(diverges("evaluationFailed", [step(1, 1)], { event: { ...repeats, action: "Go" } })).toBe(true);
});

test.each<readonly [ProbeOptions, readonly IncompletePart[] | undefined]>([
  [{}, undefined],
  [{ extent: { depth: 1 } }, [{ what: "enabled", reason: "timed out" }]],
  [
    { extent: { depth: 2 } },
    [
      { what: "guards", reason: "timed out" },
      { what: "enabled", reason: "timed out" },
    ],
  ],
  [
    { extent: { finished: false }, more: "successors" },
    (["states", "guards", "successors", "enabled"] as const).map((what) => ({ what, reason: "timed out" })),
  ],
  [
    { more: "successors" },
    [{ what: "successors", reason: "there are more than 2 successors; 2 were examined" }],
  ],
  [{ more: "steps" }, [{ what: "enabled", reason: "there are more than 2" }]],
])("reports the incomplete parts of an explanation: %j", (options, incomplete) => {
  const successors = [step(1, 1), step(1, 2), step(2, 1)];
  expect(explain("rejected", successors, options)?.incomplete).toEqual(incomplete);
});

test("does not claim that an action has no successor if the probe run did not finish", () => {
  const [reason] = explain("rejected", [], { extent: { finished: false } })?.why ?? [];
  expect(reason).toMatchObject({ kind: "disabled", message: "could not determine why Go is not allowed" });
  const [finishedReason] = explain("rejected", [])?.why ?? [];
  expect(finishedReason).toMatchObject({
    message: "Go has no successor in any state that matches the events before it",
  });
});

test("does not list a step that violates a property as expected or enabled", () => {
  const violations = [{ name: "Low", failed: [] }];
  const violating = { ...step(1, 1), broken: violations };
  const violatingRest = { ...step(2, 1), broken: violations };
  expect(explain("rejected", [violating, step(1, 2), violatingRest])).toMatchObject({
    why: [{ kind: "state", path: "x", expected: "2" }],
    enabled: [{ action: "Go" }],
    forbidden: [{ action: "Rest", violates: ["Low"] }],
  });
  const onlyViolating = explain("rejected", [violating]);
  expect(onlyViolating?.why).toMatchObject([
    { kind: "state", expected: "1" },
    { kind: "law", name: "Low" },
  ]);
  expect(onlyViolating?.enabled).toEqual([]);
  expect(onlyViolating?.forbidden).toBeUndefined();
});

test("also lists the values that other successors have at the same path", () => {
  const [reason] = explain("rejected", [step(1, 1), step(1, 5), step(2, 7)])?.why ?? [];
  expect(reason).toEqual({
    kind: "state",
    path: "x",
    expected: "1",
    others: ["5"],
    logged: '"not a number"',
  });
});
