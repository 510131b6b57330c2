import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { createStatsCollector, mergeStats, EMPTY_STATS, type EventStats, MAX_POINTS } from "./traceStats.ts";

const nameArbitrary = fc.constantFrom("x", "y", "__proto__", "1");
const valueArbitrary = fc.oneof(
  fc.constantFrom(1, 2, "a", true),
  fc.constantFrom({ "#set": [1, 2] }, { "#set": [2, 1] }, "long".repeat(30), "long".repeat(31)),
);
const pointsArbitrary = fc
  .uniqueArray(fc.tuple(fc.constantFrom(1, 2, "k", "__proto__"), valueArbitrary), {
    minLength: 1,
    selector: ([key]) => key,
  })
  .map((pairs) => ({ "#at": pairs }));
const recordArbitrary = <T>(values: fc.Arbitrary<T>): fc.Arbitrary<Record<string, T>> =>
  fc.array(fc.tuple(nameArbitrary, values), { maxLength: 3 }).map((pairs) => Object.fromEntries(pairs));
const eventArbitrary: fc.Arbitrary<TraceEvent> = fc
  .tuple(
    fc.constantFrom("A", "B", undefined),
    recordArbitrary(valueArbitrary),
    recordArbitrary(fc.oneof(valueArbitrary, pointsArbitrary)),
  )
  .map(([action, args, state]) => ({
    seq: 1,
    ...(action === undefined ? {} : { action, args }),
    ...(Object.keys(state).length === 0 ? {} : { state }),
  }));
const eventsArbitrary = fc.array(eventArbitrary, { maxLength: 6 });

/** Returns the statistics of the events without the content hash, which applies only to a single trace. */
const statsOf = (events: readonly TraceEvent[]): EventStats => {
  const collector = createStatsCollector();
  events.forEach(collector.add);
  const { content, ...stats } = collector.stats();
  expect(content).toMatch(/^[0-9a-f]{32}$/);
  return stats;
};

describe("event statistics", () => {
  test("merge commutatively and associatively into the statistics of the concatenated events", async () => {
    await fc.assert(
      fc.property(eventsArbitrary, eventsArbitrary, eventsArbitrary, (a, b, c) => {
        const [left, middle, right] = [statsOf(a), statsOf(b), statsOf(c)];
        const combined = { ...statsOf([...a, ...b]), traces: 2 };
        expect(mergeStats(left, middle)).toEqual(combined);
        expect(mergeStats(middle, left)).toEqual(combined);
        expect(mergeStats(mergeStats(left, middle), right)).toEqual(
          mergeStats(left, mergeStats(middle, right)),
        );
        expect(mergeStats(left, EMPTY_STATS)).toEqual(left);
      }),
    );
  });

  test("survive a JSON round trip", async () => {
    await fc.assert(
      fc.property(eventsArbitrary, (events) => {
        const stats = statsOf(events);
        expect(JSON.parse(JSON.stringify(stats))).toEqual(stats);
      }),
    );
  });
});

const pointsEvent = (...pairs: readonly [number, number][]): TraceEvent => ({
  seq: 1,
  state: { f: { "#at": pairs } },
});

describe("whether a variable varies", () => {
  test.each<readonly [string, readonly TraceEvent[], boolean]>([
    [
      "one value in two encodings",
      [
        { seq: 1, state: { f: [1] } },
        { seq: 2, state: { f: { "#tup": [1] } } },
      ],
      false,
    ],
    [
      "two values",
      [
        { seq: 1, state: { f: 1 } },
        { seq: 2, state: { f: 2 } },
      ],
      true,
    ],
    [
      "different function points, each with one value",
      [pointsEvent([1, 1]), pointsEvent([2, 7]), pointsEvent([1, 1], [2, 7])],
      false,
    ],
    ["one function point with two values", [pointsEvent([1, 1]), pointsEvent([1, 2])], true],
  ])("%s", (_name, events, varies) => {
    expect(statsOf(events).variables["f"]).toMatchObject({ varies, events: events.length });
  });

  test("is assumed to be true when there are too many function points", () => {
    const manyEvents = Array.from({ length: MAX_POINTS + 1 }, (_, index) => pointsEvent([index, 0]));
    expect(statsOf(manyEvents).variables["f"]?.varies).toBe(true);
    expect(statsOf(manyEvents.slice(1)).variables["f"]?.varies).toBe(false);
    const [half, rest] = [statsOf(manyEvents.slice(0, 250)), statsOf(manyEvents.slice(250))];
    expect(mergeStats(half, rest).variables["f"]?.varies).toBe(true);
  });
});

test("the content hash depends on the events and constants, but not on nodes or timestamps", () => {
  const contentHash = (event: TraceEvent, constants = {}): string => {
    const collector = createStatsCollector(constants);
    collector.add(event);
    return collector.stats().content;
  };
  const baseHash = contentHash({ seq: 1, action: "A" });
  expect(contentHash({ seq: 1, action: "A", node: "n", at: 4 })).toBe(baseHash);
  expect(contentHash({ seq: 1, action: "B" })).not.toBe(baseHash);
  expect(contentHash({ seq: 1, action: "A" }, { N: 1 })).not.toBe(baseHash);
});
