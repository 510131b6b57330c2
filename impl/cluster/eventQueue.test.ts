import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  type ScheduledEvent,
  type Clocks,
  localTime,
  nextDue,
  virtualDelay,
  withRate,
} from "./eventQueue.ts";

const timer = (node: string, at: number, sequence: number): ScheduledEvent => ({
  at,
  sequence,
  event: { kind: "timer", node, timer: "RANDOM_WAIT" },
});
const arrival = (to: string, at: number, sequence: number): ScheduledEvent => ({
  at,
  sequence,
  event: { kind: "arrival", from: "S9", to },
});
const command = (at: number, sequence: number): ScheduledEvent => ({
  at,
  sequence,
  event: { kind: "command", command: { kind: "resume", node: "S1" } },
});

test.each<{
  name: string;
  queue: readonly ScheduledEvent[];
  pauses: Record<string, number>;
  due?: readonly number[];
}>([
  { name: "returns nothing for an empty queue", queue: [], pauses: {} },
  {
    name: "returns the earliest event first",
    queue: [timer("S1", 9, 0), timer("S2", 5, 1)],
    pauses: {},
    due: [5, 1],
  },
  {
    name: "breaks ties by scheduling order",
    queue: [timer("S1", 5, 3), arrival("S2", 5, 2)],
    pauses: {},
    due: [5, 2],
  },
  {
    name: "postpones the timers of a paused node",
    queue: [timer("S1", 5, 0), timer("S2", 9, 1)],
    pauses: { S1: 20 },
    due: [9, 1],
  },
  {
    name: "postpones arrivals at a paused node",
    queue: [arrival("S1", 5, 0)],
    pauses: { S1: 20 },
    due: [20, 0],
  },
  {
    name: "does not postpone commands for a paused node",
    queue: [timer("S1", 5, 0), command(10, 1)],
    pauses: { S1: 20 },
    due: [10, 1],
  },
  {
    name: "ignores a pause that has already ended",
    queue: [timer("S1", 30, 0)],
    pauses: { S1: 20 },
    due: [30, 0],
  },
  {
    name: "orders postponed events by their original time",
    queue: [arrival("S1", 20, 0), timer("S1", 8, 2), arrival("S1", 6, 3)],
    pauses: { S1: 20 },
    due: [20, 3],
  },
  {
    name: "never returns the events of a node that is paused forever",
    queue: [timer("S1", 5, 0)],
    pauses: { S1: Infinity },
  },
])("nextDue $name", ({ queue, pauses, due }) => {
  const next = nextDue(queue, pauses);
  expect(next === undefined ? undefined : [next.at, next.entry.sequence]).toEqual(due);
});

test("a clock without skew shows the virtual time", () => {
  expect(localTime({ now: 77, clocks: {} }, "S1")).toBe(77);
  expect(virtualDelay({ clocks: {} }, "S1", 500)).toBe(500);
});

test("a clock runs at double speed from time 1000, and at half speed from time 2000", () => {
  const fast = withRate({ now: 1000, clocks: {} }, "S1", 2);
  expect(localTime({ now: 1500, clocks: fast }, "S1")).toBe(2000);
  expect(localTime({ now: 1500, clocks: fast }, "S2")).toBe(1500);
  expect(virtualDelay({ clocks: fast }, "S1", 500)).toBe(250);
  const slow = withRate({ now: 2000, clocks: fast }, "S1", 0.5);
  expect(localTime({ now: 2000, clocks: slow }, "S1")).toBe(3000);
  expect(localTime({ now: 2100, clocks: slow }, "S1")).toBe(3050);
});

test("a clock never goes backward, and a timer fires only after its delay has elapsed on the local clock", async () => {
  const change = fc.record({ wait: fc.nat({ max: 500 }), rate: fc.constantFrom(0.1, 0.5, 1, 1.1, 3, 10) });
  await fc.assert(
    fc.property(fc.array(change), fc.nat({ max: 5000 }), (changes, ms) => {
      let now: number = 0;
      let lastReading: number = 0;
      let clocks: Clocks = {};
      for (const { wait, rate } of changes) {
        now += wait;
        expect(localTime({ now, clocks }, "S1")).toBeGreaterThanOrEqual(lastReading);
        lastReading = localTime({ now, clocks }, "S1");
        clocks = withRate({ now, clocks }, "S1", rate);
      }
      const later = now + virtualDelay({ clocks }, "S1", ms);
      expect(localTime({ now: later, clocks }, "S1") - lastReading).toBeGreaterThanOrEqual(ms - 1);
    }),
  );
});
