import { expect, test } from "vitest";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { ActionOccurrence } from "../../spec/actions/actionContext.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import type { Divergence, IncompletePart } from "../checkReport.ts";
import type { SegmentResult } from "../search/segmentResult.ts";
import { explainDivergence } from "./divergence.ts";
import { ALL_PARTS, noFindings, type Findings, type Successor } from "./evidence.ts";

const [go, rest] = ["Go", "Rest"].map(
  (name) => ({ name, leaf: true, args: [] }) as unknown as ActionOccurrence,
);
// A partial spec with only the fields that the code under test reads.
const spec = {
  model: { exported: new Map(), variables: [{ name: "x" }] },
  modelValues: new Set(),
  shape: { occurrences: [go, rest] },
} as unknown as DeclaredSpec;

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
}

const explain = (
  successors: readonly Successor[],
  { event = GO, blockingProperties = [], ...overrides }: Options = {},
): Divergence | null => {
  const trace = { file: "t.ndjson", events: [{ line: 2, event }] };
  const result = { trace, matched: 0, blockingProperties } as unknown as SegmentResult;
  const findings = { ...noFindings(""), frontier: [[int(0)]], incomplete: [], successors, ...overrides };
  return explainDivergence(result, spec, findings);
};
const diverges = (...args: Parameters<typeof explain>): boolean => explain(...args) !== null;
const lacking = (...parts: readonly IncompletePart["what"][]): Options => ({
  incomplete: parts.map((what) => ({ what, reason: "timed out" })),
});

test("explains a rejected event even if the findings are incomplete", () => {
  expect(diverges([step(1)], lacking(...ALL_PARTS))).toBe(true);
});

test("finds no reason if a successor or a stuttering step seems to match", () => {
  const event = { ...GO, state: { x: 1 } };
  expect(diverges([step(1, "Low")], { event })).toBe(true);
  expect(diverges([step(1, "Low"), step(1)], { event })).toBe(false);
  const repeats = { seq: 1, state: { x: 0 } };
  expect(diverges([step(1)], { event: repeats })).toBe(false);
  expect(diverges([step(1)], { event: { ...repeats, action: "Go" } })).toBe(true);
});

test("reports each incomplete part of an explanation once, in a fixed order", () => {
  expect(explain([step(1)])?.incomplete).toBeUndefined();
  expect(explain([step(1)], lacking("enabled", "guards", "enabled"))?.incomplete).toEqual(
    lacking("guards", "enabled").incomplete,
  );
});

test("does not claim that an action has no successor if they are unknown", () => {
  const [reason] = explain([], lacking("successors"))?.why ?? [];
  expect(reason).toMatchObject({ kind: "disabled", message: "could not determine why Go is not allowed" });
  const [finishedReason] = explain([])?.why ?? [];
  expect(finishedReason).toMatchObject({
    message: "Go has no successor in any state that matches the events before it",
  });
});

test("does not list a step that violates a property as expected or enabled", () => {
  const violating = step(1, "Low");
  expect(explain([violating, step(2)], { enabled: [{ ...violating, occurrence: rest }] })).toMatchObject({
    why: [{ kind: "state", path: "x", expected: "2" }],
    enabled: [{ action: "Go" }],
    forbidden: [{ action: "Rest", violates: ["Low"] }],
  });
  const onlyViolating = explain([violating]);
  expect(onlyViolating?.why).toMatchObject([
    { kind: "state", expected: "1" },
    { kind: "law", name: "Low" },
  ]);
  expect(onlyViolating?.enabled).toEqual([]);
  expect(onlyViolating?.forbidden).toBeUndefined();
});

test("also lists the values that other successors have at the same path", () => {
  const [reason] = explain([step(1), step(5)])?.why ?? [];
  expect(reason).toEqual({
    kind: "state",
    path: "x",
    expected: "1",
    others: ["5"],
    logged: '"not a number"',
  });
});
