import { expect, test } from "vitest";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { ActionOccurrence } from "../../spec/actionContext.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import type { Divergence, IncompletePart } from "../checkReport.ts";
import type { SegmentResult } from "../search/segmentResult.ts";
import { explainDivergence } from "./divergence.ts";
import { ALL_PARTS, noFindings, type Findings, type Successor } from "./evidence.ts";

const [go, rest] = ["Go", "Rest"].map(
  (name) => ({ name, leaf: true, args: [] }) as unknown as ActionOccurrence,
);
// A partial spec with only the fields that the code under test reads.
const specWith = (unsubscripted: readonly string[]) =>
  ({
    model: { exported: new Map(), variables: [{ name: "x" }] },
    modelValues: new Set(),
    shape: { occurrences: [go, rest] },
    behaviour: { unsubscripted },
  }) as unknown as LoadedSpec;

const int = (value: number) => ({ kind: "int", value }) as const;
const step = (x: number, ...violated: readonly string[]): Successor => ({
  occurrence: go,
  args: [],
  before: [int(0)],
  after: [int(x)],
  violated,
  violations: violated.map((name) => ({ name, parts: [] })),
});
const GO: TraceEvent = { seq: 1, action: "Go", state: { x: "not a number" } };

interface Options extends Partial<Findings> {
  readonly event?: TraceEvent;
  readonly blockingProperties?: readonly string[];
  readonly unsubscripted?: readonly string[];
}

const explain = (
  outcome: SegmentResult["outcome"],
  successors: readonly Successor[],
  { event = GO, blockingProperties = [], unsubscripted = [], ...overrides }: Options = {},
): Divergence | null => {
  const trace = { file: "t.ndjson", events: [{ line: 2, event }] };
  const result = { trace, matched: 0, outcome, blockingProperties } as unknown as SegmentResult;
  const findings = { ...noFindings(""), frontier: [[int(0)]], incomplete: [], successors, ...overrides };
  return explainDivergence(result, specWith(unsubscripted), findings);
};
const diverges = (...args: Parameters<typeof explain>): boolean => explain(...args) !== null;
const lacking = (...parts: readonly IncompletePart["what"][]): Options => ({
  incomplete: parts.map((what) => ({ what, reason: "timed out" })),
});

test("reports a divergence at an event that TLC did not reject only if all its successors are known", () => {
  expect(diverges("evaluationFailed", [step(1)])).toBe(true);
  expect(diverges("evaluationFailed", [step(1)], lacking("successors"))).toBe(false);
  expect(diverges("evaluationFailed", [step(1)], lacking("states"))).toBe(false);
  expect(diverges("evaluationFailed", [step(1)], { hasOpenChoice: true })).toBe(false);
  // The steps of other actions may be incomplete.
  expect(diverges("evaluationFailed", [step(1)], lacking("enabled", "guards"))).toBe(true);
  expect(diverges("rejected", [step(1)], lacking(...ALL_PARTS))).toBe(true);
});

test("does not report a divergence at an event that TLC did not reject if a successor may match", () => {
  const event = { ...GO, state: { x: 1 } };
  const blocked = { event, blockingProperties: ["Low"] };
  expect(diverges("evaluationFailed", [step(1, "Low")], blocked)).toBe(true);
  expect(diverges("evaluationFailed", [step(1, "Low"), step(1)], blocked)).toBe(false);
  const withUndefinedValue = { ...step(1), after: [int(1), undefined] };
  const logsDefinition = { event: { ...GO, state: { Size: 3 } }, definitions: ["Size"] };
  expect(diverges("evaluationFailed", [withUndefinedValue], logsDefinition)).toBe(false);
});

test("does not report a divergence at an event without an action that may be a stuttering step", () => {
  const repeats = { seq: 1, state: { x: 0 } };
  expect(diverges("evaluationFailed", [step(1)], { event: repeats })).toBe(false);
  expect(diverges("evaluationFailed", [step(1)], { event: { ...repeats, action: "Go" } })).toBe(true);
  const event = { seq: 1, state: { x: 7 } };
  expect(diverges("evaluationFailed", [step(1)], { event })).toBe(true);
  expect(diverges("evaluationFailed", [step(1)], { event, unsubscripted: ["x"] })).toBe(false);
});

test("reports each incomplete part of an explanation once, in a fixed order", () => {
  expect(explain("rejected", [step(1)])?.incomplete).toBeUndefined();
  expect(explain("rejected", [step(1)], lacking("enabled", "guards", "enabled"))?.incomplete).toEqual(
    lacking("guards", "enabled").incomplete,
  );
});

test("does not claim that an action has no successor if they are unknown", () => {
  const [reason] = explain("rejected", [], lacking("successors"))?.why ?? [];
  expect(reason).toMatchObject({ kind: "disabled", message: "could not determine why Go is not allowed" });
  const [finishedReason] = explain("rejected", [])?.why ?? [];
  expect(finishedReason).toMatchObject({
    message: "Go has no successor in any state that matches the events before it",
  });
});

test("does not list a step that violates a property as expected or enabled", () => {
  const violating = step(1, "Low");
  expect(
    explain("rejected", [violating, step(2)], { enabled: [{ ...violating, occurrence: rest }] }),
  ).toMatchObject({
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
  const [reason] = explain("rejected", [step(1), step(5)])?.why ?? [];
  expect(reason).toEqual({
    kind: "state",
    path: "x",
    expected: "1",
    others: ["5"],
    logged: '"not a number"',
  });
});
