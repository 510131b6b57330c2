import { expect, test } from "vitest";
import { int, model, set, string, type TlaValue } from "../../spec/values/value.ts";
import { modelValuesIn } from "../search/waitingEvent.ts";
import { listEnabledSteps } from "./divergence.ts";
import type { DivergenceEvidence } from "./evidence.ts";

const shape = { variables: ["x"], modelValues: new Set(["S1", "S2"]) };
const occurrences = [
  { name: "Put", leaf: true, args: [{ parameter: "n" }] },
  { name: "Move", leaf: false, args: [{ parameter: "n" }] },
  { name: "Take", leaf: true, args: [{ parameter: "n" }] },
];
const step = (action: number, value: TlaValue, ...violated: readonly string[]) => ({
  occurrence: occurrences[action - 1],
  args: [value],
  violated,
});
const stepsOf = (...enabled: readonly ReturnType<typeof step>[]) => {
  const traceEvent = { line: 2, event: { seq: 1, action: "Put", args: { n: 7 } } };
  return listEnabledSteps({
    spec: { shape: { occurrences: [] } },
    enabled,
    successors: [],
    traceEvent,
    shape,
  } as unknown as DivergenceEvidence);
};
const put = (n: number | string) => ({ action: "Put", args: { n } });

test("lists a step as enabled if any successor is allowed, and otherwise with all violated properties", () => {
  expect(
    stepsOf(
      ...[step(1, int(1)), step(1, int(1), "Low"), step(2, int(1)), step(1, int(1))],
      ...[step(1, int(2), "Low"), step(1, int(2), "Even", "Low"), step(1, int(7), "Low")],
      step(1, string("a")),
    ),
  ).toEqual({
    enabled: [put(1), put("a")],
    isTruncated: false,
    forbidden: [{ ...put(2), violates: ["Even", "Low"] }],
  });
});

test("truncates the list at 1,000 steps, and keeps every action", () => {
  const successors = Array.from({ length: 1_001 }, (_, n) => step(1, int(n)));
  const { enabled, isTruncated } = stepsOf(...successors, step(3, int(0)));
  expect([enabled.length, enabled.at(-1)?.action, isTruncated]).toEqual([1_000, "Take", true]);
});

test("distinguishes model values from strings, including in nested values", () => {
  const steps = stepsOf(step(1, set([model("S2"), string("x")])), step(1, model("S1")), step(1, string("b")));
  expect(modelValuesIn(steps.enabled, shape)).toEqual(["S1", "S2"]);
  expect(modelValuesIn([{ args: { n: { "#map": [["S1", { a: "c" }]] } } }], shape)).toEqual(["S1"]);
  expect(modelValuesIn([], shape)).toEqual([]);
});
