import { describe, expect, test } from "vitest";
import type { RunOrder } from "../../../traces/format/trace.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { ExpandedStep, Segment } from "../convert/composition.ts";
import { findFirstUses } from "./firstUses.ts";
import { assertValidOrder, RunEvents } from "./runEvents.ts";

type Step = Partial<ExpandedStep> & Pick<TraceEvent, "action" | "args">;

const segmentOf = (steps: readonly Step[], order?: RunOrder): Segment => ({
  file: "run.ndjson",
  header: { format: "tla-trace", version: 1, spec: "Queue" },
  events: steps.map(({ action, args, ...step }, index) => ({
    line: index + 2,
    event: { seq: index + 1, action, args },
    ...step,
  })),
  order,
});

/** Event 0 has two steps. Event 3 waits for the indeterminate event 1, but nothing waits for event 4. */
const RUN = segmentOf([{ hasNextStep: true }, {}, { indeterminate: true }, {}, {}, { indeterminate: true }], {
  processes: [[4], [0, 2, 3], [1]],
  predecessors: [[], [], [], [1], [2]],
});

test("events group their steps, and a process of one detached operation has no number", () => {
  const events = new RunEvents(RUN, true);
  const indexes = [0, 1, 2, 3, 4];
  expect(events).toMatchObject({ length: 5, processCount: 2 });
  expect(indexes.map((index) => events.stepsOf(index).map(({ line }) => line))).toEqual([
    [2, 3],
    [4],
    [5],
    [6],
    [7],
  ]);
  expect(indexes.map((index) => events.predecessorsOf(index))).toEqual([[], [], [0], [2, 1], [2]]);
  expect(indexes.filter((index) => events.isDetached(index))).toEqual([4]);
  expect(events.ancestorsOf(4)).toEqual(new Set([0, 2]));
  expect(new RunEvents(RUN, false).processCount).toBe(3);
});

describe("the check of an order", () => {
  const check = (order: readonly number[]) => (): void =>
    assertValidOrder(new RunEvents(RUN, true), order, true);

  test("accepts a witness with or without a detached operation", () => {
    expect(check([1, 0, 2, 3])).not.toThrow();
    expect(check([0, 2, 4, 1, 3])).not.toThrow();
  });

  test.for([
    ["a broken program order", [2, 0, 1, 3]],
    ["an event before one of another process", [0, 2, 3, 1]],
    ["a repeated event", [0, 1, 1, 2, 3]],
    ["an unknown event", [0, 1, 2, 3, 5]],
    ["a missing event", [0, 1, 2]],
  ] as const)("refuses %s", ([, order]) => expect(check(order)).toThrow(/^the search/u));
});

test("the action that usually comes first introduces a value, even if a slow operation was invoked earlier", () => {
  const operations = ["Put 1", "Take 1", "Put 2", "Take 2", "Put 3", "Put 4", "Take 4", "Put 5", "Take 5"];
  const steps = operations.map((text) => ({ action: text.slice(0, -2), args: { v: [text.slice(-1)] } }));
  // The last Take has been invoked before all other operations.
  const order = { processes: [[0, 1, 2, 3, 4, 5, 6, 7], [8]], predecessors: steps.map(() => []) };
  const firstUses = findFirstUses(new RunEvents(segmentOf(steps, order), true), () => false);
  expect([...firstUses]).toEqual([1, -1, 3, -1, -2, 6, -1, 8, -1]);
});
