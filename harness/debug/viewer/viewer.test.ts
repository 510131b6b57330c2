import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { pastOf } from "../../../traces/ordering/runOrder.ts";
import { canonicalText } from "../../spec/values/value.ts";
import { layOutHistory, type Timeline } from "./historyLayout.ts";
import { findTextEnd } from "./failure.tsx";
import { parseRoute } from "./route.ts";
import { mapEventsToRows, buildRows, createStateLookup } from "./runModel.ts";

describe("the rows of a long run", () => {
  const run = { events: Array.from({ length: 1000 }, (_, index) => ({ seq: index + 1 })), silentSteps: [] };

  it("are collapsed away from the diverging event, and can be expanded", () => {
    const collapsedRows = buildRows(run, { focus: 500, open: new Set() });
    expect(collapsedRows.length).toBe(55);
    expect(collapsedRows[0]).toEqual({ kind: "fold", from: 0, to: 460 });
    expect(buildRows(run, { focus: 500, open: new Set([0]) }).length).toBe(514);
    expect(buildRows(run, { focus: null, open: new Set() }).length).toBe(1000);
  });

  it("include every event", async () => {
    await fc.assert(
      fc.property(fc.nat(999), fc.boolean(), (focus, isExpanded) => {
        const rows = buildRows(run, { focus, open: new Set(isExpanded ? [0] : []) });
        for (const [index, row] of mapEventsToRows(rows, run.events.length).entries()) {
          const entry = rows[row];
          expect(
            entry?.kind === "event" ? entry.index === index : entry?.kind === "fold" && index < entry.to,
          ).toBe(true);
        }
      }),
      { numRuns: 20 },
    );
  });
});

describe("the history diagram", () => {
  const layOut = (
    events: readonly Omit<TraceEvent, "seq">[],
    failed = events.length - 1,
    timeline: Timeline = [],
  ) =>
    layOutHistory(
      { events: events.map((event, index) => ({ line: index + 2, event: { seq: index + 1, ...event } })) },
      failed,
      timeline,
    );
  const barsOf = (...args: Parameters<typeof layOut>): unknown =>
    layOut(...args)?.bars.map(({ row, from, to }) => [row, from, to]);

  it("uses as few rows as possible if the operations have no client", () => {
    const events = [
      { began: 1, ended: 4 },
      { began: 2, ended: 3 },
      { began: 5, ended: 8 },
      { began: 6, ended: 7 },
    ];
    expect(barsOf(events)).toEqual([
      [0, 0, 3],
      [1, 1, 2],
      [0, 4, 7],
      [1, 5, 6],
    ]);
    expect(layOut(events)?.rows).toEqual(["", ""]);
  });

  it("adds a row for a client whose operations overlap, such as after an indeterminate operation", () => {
    const layout = layOut([
      { node: "b", began: 1 },
      { node: "a", began: 2, ended: 3 },
      { node: "b", began: 4, ended: 5 },
    ]);
    expect(layout?.rows).toEqual(["a", "b", ""]);
    expect(
      layout?.bars.map(({ row, isIndeterminate, overlaps }) => [row, isIndeterminate, overlaps]),
    ).toEqual([
      [1, true, true],
      [0, false, false],
      [2, false, false],
    ]);
  });

  it("places an event without timestamps at its position in the trace, and is omitted if there are no operations", () => {
    expect(barsOf([{ began: 1, ended: 9 }, { node: "a" }, { node: "a" }, { began: 5, ended: 6 }], 2)).toEqual(
      [
        [0, 0, 5],
        [1, 1, 2],
        [1, 3, 4],
      ],
    );
    expect(layOut([{ node: "a" }, { node: "b", at: 3 }])).toBeNull();
  });

  it("places the entries of the timeline among the operations, each up to the next", () => {
    const events = [
      { began: 2, ended: 4 },
      { began: 5, ended: 6 },
    ];
    const layout = layOut(events, 1, [
      { at: 8, text: "heal" },
      { at: 1, text: "cut" },
      { at: 5, text: "crash" },
      { at: 5, text: "restart" },
      { at: 9, text: "too late" },
    ]);
    expect(layout?.marks).toEqual([
      { text: "cut", from: 0, to: 3 },
      { text: "crash", from: 3, to: 4 },
      { text: "restart", from: 4, to: 7 },
      { text: "heal", from: 7, to: 8 },
    ]);
    expect(layout).toMatchObject({
      bars: [
        { from: 1, to: 2 },
        { from: 5, to: 6 },
      ],
      columns: 8,
    });
  });

  it("shows the latest entries of a long timeline, also next to an indeterminate operation", () => {
    const timeline = Array.from({ length: 2000 }, (_, at) => ({ at, text: String(at) }));
    const marks = layOut([{ began: 10 }, { began: 99, ended: 100 }], 1, timeline)?.marks ?? [];
    expect([marks.length, marks[0]?.text, marks.at(-1)?.text]).toEqual([12, "90", "101"]);
  });

  it("draws an order only if the logs give it, and always that of the failing operation", async () => {
    const operation = fc.record({
      began: fc.nat(20),
      length: fc.nat(5),
      edges: fc.uniqueArray(fc.nat(8), { maxLength: 3 }),
    });
    await fc.assert(
      fc.property(fc.array(operation, { minLength: 2, maxLength: 9 }), fc.nat(), (operations, choice) => {
        const events = operations.map(({ began, length }, index) => ({
          line: index + 2,
          event: { seq: index + 1, began, ended: began + length },
        }));
        const predecessors = operations.map(({ edges }, index) => edges.filter((earlier) => earlier < index));
        const failed = choice % events.length;
        const { bars = [], isOrderComplete } = layOutHistory({ events, predecessors }, failed) ?? {};
        const pairs = bars.flatMap((left) =>
          bars.map((right) => ({
            isDrawn: left.to <= right.from,
            isOrdered: left !== right && pastOf([right.index], predecessors).has(left.index),
            hasFailed: left.index === failed || right.index === failed,
          })),
        );
        const wrong = pairs.filter(({ isDrawn, isOrdered }) => isDrawn !== isOrdered);
        expect(wrong.filter(({ isDrawn, hasFailed }) => isDrawn || hasFailed)).toEqual([]);
        expect(isOrderComplete).toBe(wrong.length === 0);
      }),
    );
  });

  it("omits distant operations and counts them", () => {
    const operations = Array.from({ length: 1000 }, (_, index) => ({ began: index, ended: index + 500 }));
    const layout = layOut(operations, 100);
    expect(layout).toMatchObject({ omittedEarlier: 70, omittedConcurrent: 485 });
    expect(layout?.bars).toHaveLength(46);
  });
});

it("the state after an event does not depend on the order of lookups", () => {
  const events = Array.from({ length: 700 }, (_, index) => ({
    line: index + 2,
    event: { seq: index + 1, state: { log: index === 0 ? [0] : { "#appended": [index] } } },
  }));
  const stateAt = createStateLookup(events, []);
  const length = (index: number): number =>
    canonicalText(stateAt(index).get("log")?.value ?? { kind: "seq", elements: [] }).split(",").length;
  expect([699, 3, 255, 256, 511, 0].map(length)).toEqual([700, 4, 256, 257, 512, 1]);
  expect(stateAt(-1).size).toBe(0);
});

it("findTextEnd finds a condition in the spec regardless of whitespace", () => {
  const source = "A ==\n  /\\ x =\n       1 + 2\n  /\\ y";
  expect(source.slice(10, findTextEnd(source, 10, "x = 1 + 2"))).toBe("x =\n       1 + 2");
  expect(source.slice(10, findTextEnd(source, 10, "something else"))).toBe("x =");
});

it("parseRoute falls back to the overview for an invalid URL fragment", () => {
  expect(parseRoute("#/run/3/17")).toEqual({ page: "run", entry: 3, event: 17 });
  expect(parseRoute("#/compare/3/5")).toEqual({ page: "compare", entry: 3, other: 5, event: null });
  for (const hash of ["", "#/run/x", "#/%E0%A4%A", "#/run/-1", "#/constructor"])
    expect(parseRoute(hash)).toEqual({ page: "overview" });
});
