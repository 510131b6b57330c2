import { describe, expect, test } from "vitest";
import type { Trace } from "../../../traces/format/trace.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { LogEvent } from "../../../traces/logs/logEvent.ts";
import { addRecent, StepNames, OrderSummary, RecordSummary } from "./windowOrder.ts";

type Fields = Omit<TraceEvent, "seq">;

const chunk = (file: string, fields: Fields): Trace => ({
  file,
  header: { format: "tla-trace", version: 1, spec: "Spec" },
  events: [{ line: 2, event: { seq: 1, action: "Next", ...fields } }],
});

describe("a new event must precede a validated event of log a", () => {
  test.for<
    readonly [name: string, earlier: Fields, log: string, later: Fields, precedes: boolean, skew?: number]
  >([
    ["an operation that ended first", { began: 5, ended: 6 }, "a", { began: 1, ended: 2 }, true],
    ["an overlapping operation", { began: 5, ended: 6 }, "a", { began: 1, ended: 7 }, false],
    ["the response to an invocation", { id: "1", began: 1 }, "a", { id: "1", began: 1, ended: 2 }, true],
    ["a time that goes backward", { at: 9 }, "a", { at: 1 }, false, 0],
    ["an earlier time of another node", { node: "x", at: 9 }, "a", { node: "y", at: 1 }, true, 0],
    ["an earlier time in another log", { at: 9 }, "b", { at: 1 }, true, 7],
    ["a time within the skew", { at: 9 }, "b", { at: 1 }, false, 8],
    ["a time of an unrelated clock", { at: 9 }, "b", { at: 1 }, false],
    ["a time of the same node", { node: "x", at: 9 }, "b", { node: "x", at: 1 }, true],
    [
      "an event that a clock includes",
      { node: "x", clock: { x: 1, y: 1 } },
      "b",
      { node: "y", clock: { y: 1 } },
      true,
    ],
    [
      "an event that no clock includes",
      { node: "x", clock: { x: 1, y: 1 } },
      "b",
      { node: "y", clock: { y: 2 } },
      false,
    ],
    ["the initial state of another log", {}, "b", { action: "Init" }, true],
  ])("%s", ([, earlier, log, later, precedes, skew]) => {
    const summary = new OrderSummary(skew);
    summary.add(chunk("a", earlier));
    expect(summary.isPrecededBy(chunk(log, later))).toBe(precedes);
  });
});

test("only the steps of one log have no other order", () => {
  const hasOtherOrders = (log: string, fields: Fields): boolean => {
    const summary = new OrderSummary(0);
    for (const next of [chunk("a", { node: "x", at: 1 }), chunk(log, fields)]) summary.add(next);
    return summary.hasOtherOrders();
  };
  expect(hasOtherOrders("a", { node: "x", at: 2 })).toBe(false);
  expect(hasOtherOrders("a", { node: "y", at: 2 })).toBe(true);
  expect(hasOtherOrders("a", { late: 1 })).toBe(true);
  expect(hasOtherOrders("a", { began: 2, ended: 3 })).toBe(true);
  expect(hasOtherOrders("b", {})).toBe(true);
});

test("a record that continues or sorts before those of an earlier chunk is noticed", () => {
  const overlaps = (...chunks: readonly (readonly LogEvent[])[]): boolean[] => {
    const summary = new RecordSummary();
    return chunks.map((events) => {
      const overlap = summary.findOverlap(events);
      summary.add(events);
      return overlap !== undefined;
    });
  };
  expect(overlaps([{ step: 1 }, { step: 1 }, {}], [{ step: 2 }, {}], [{ step: 1 }])).toEqual([
    false,
    false,
    true,
  ]);
  expect(overlaps([{ order: 5 }, { order: 3 }], [{ order: 5 }, {}], [{ order: 4 }])).toEqual([
    false,
    false,
    true,
  ]);
});

test("a forgotten step name never counts as new, but a higher number does", () => {
  const names = new StepNames(4);
  names.add(["8", "10", "9", "11", "12"]);
  const isNew = (name: string): boolean => !names.has(name) && !names.mayHaveForgotten(name);
  expect(names.has("10")).toBe(false);
  expect(["8", "9", "10", "11", "12", "13", "100"].filter(isNew)).toEqual(["13", "100"]);
});

test("a log keeps its latest 100,000 ids", () => {
  const ids = new Set<number>();
  addRecent(ids, Array.from({ length: 100_002 }).keys());
  expect([ids.size, ids.has(1), ids.has(2)]).toEqual([100_000, false, true]);
});
