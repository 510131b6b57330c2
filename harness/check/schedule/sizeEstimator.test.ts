import { expect, test } from "vitest";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { SizeEstimator } from "./sizeEstimator.ts";

const sizeAfter = (estimator: SizeEstimator, event: TraceEvent) => {
  estimator.add(event);
  return estimator.bytes;
};

test("the size estimate counts a table entry once, plus a small amount for each use", () => {
  const estimator = new SizeEstimator();
  const event = { seq: 1, action: "Up", args: { i: "a" }, state: { n: "x".repeat(1000) } };
  const sizeAfterFirst = sizeAfter(estimator, event);
  expect(sizeAfterFirst).toBeGreaterThan(1000);
  const sizeAfterRepeat = sizeAfter(estimator, { ...event, seq: 2 });
  expect(sizeAfterRepeat - sizeAfterFirst).toBeLessThan(20);
  const sizeAfterNewValue = sizeAfter(estimator, { ...event, seq: 3, state: { n: "y".repeat(1000) } });
  expect(sizeAfterNewValue - sizeAfterRepeat).toBeGreaterThan(1000);
});

test("the size estimate includes the start states of a segment", () => {
  const estimator = new SizeEstimator();
  estimator.addStart([[{ kind: "string", value: "x".repeat(500) }]]);
  expect(sizeAfter(estimator, { seq: 1, action: "Up" })).toBeGreaterThan(500);
});

test("the size estimate tells apart nearly all of many similar values", () => {
  const estimator = new SizeEstimator();
  const first = sizeAfter(estimator, { seq: 1, action: "Put", args: { k: 0, v: [0, 0] } });
  for (let n = 1; n < 8000; n++)
    estimator.add({
      seq: 1,
      action: "Put",
      args: { k: n % 20, v: [Math.floor(n / 20) % 20, Math.floor(n / 400)] },
    });
  expect(estimator.bytes / first).toBeGreaterThan(7900);
});
