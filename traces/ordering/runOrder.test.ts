import * as fc from "fast-check";
import { expect, test } from "vitest";
import { EventTable } from "../table/eventTable.ts";
import { mergeTraces } from "./merge.ts";
import { isTotalOrder, programOrderPredecessors } from "./runOrder.ts";
import { withStepRange } from "./times.ts";
import { addTimestampOrder } from "./timestampOrder.ts";
import type { TraceEvent } from "../format/traceTypes.ts";
import type { Trace } from "../format/trace.ts";

const log = (node: string, ...events: readonly Omit<TraceEvent, "seq">[]): Trace => ({
  file: `${node}.ndjson`,
  header: { format: "tla-trace", version: 1, spec: "Spec" },
  events: events.map((event, index) => ({
    line: index + 2,
    event: { seq: index + 1, node, action: "Next", ...event },
  })),
});

const merge = (...traces: readonly Trace[]): Trace => {
  const result = mergeTraces(traces);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.value;
};

const problemsOf = (result: ReturnType<typeof addTimestampOrder>) => (result.ok ? [] : result.problems);

/** Returns the happens-before edges between events, excluding program order. */
const orderEdges = ({ events, order }: Trace): readonly string[] => {
  const labelOf = (index: number): string =>
    `${events[index]?.event.node ?? ""}${(events[index]?.line ?? 0) - 1}`;
  return (order?.predecessors ?? []).flatMap((predecessors, index) =>
    predecessors.map((other) => `${labelOf(other)} < ${labelOf(index)}`),
  );
};

test("messages and clocks order the events of several files", () => {
  expect(orderEdges(merge(log("a", { sent: ["m"] }, {}), log("b", {}, { received: "m" })))).toEqual([
    "a1 < b2",
  ]);
  const clocks = merge(
    log("a", { clock: { a: 1 } }, { clock: { a: 2 } }),
    log("b", { clock: { b: 1 } }, { clock: { a: 1, b: 2 } }),
  );
  expect(orderEdges(clocks)).toEqual(["a1 < b2"]);
});

test("initial states come before all steps", () => {
  expect(orderEdges(merge(log("a", { action: "Init" }, {}), log("b", {})))).toEqual(["a1 < b1"]);
});

test("a run is totally ordered if each event happens after the previous one", () => {
  const pingPong = [log("a", { sent: ["m"] }, { received: "n" }), log("b", { received: "m", sent: ["n"] })];
  const isTotallyOrdered = (trace: Trace): boolean | undefined => trace.order && isTotalOrder(trace.order);
  expect(isTotallyOrdered(merge(...pingPong))).toBe(true);
  expect(isTotallyOrdered(merge(...pingPong, log("c", {})))).toBe(false);
});

test("events are sorted by timestamp, and are ordered if their timestamps differ by more than the skew", () => {
  const run = merge(log("a", { at: 20 }, { at: 30 }), log("b", { at: 1 }, { at: 24 }));
  expect(run.events.map(({ event }) => event.at)).toEqual([1, 20, 24, 30]);
  expect(orderEdges(run)).toEqual([]);
  const ordered = addTimestampOrder(run, 5);
  expect(ordered.ok && orderEdges(ordered.value)).toEqual(["b1 < a1", "b2 < a2"]);
});

test("an event happens after the events listed in its after field", () => {
  expect(orderEdges(merge(log("a", {}, { id: "x" }), log("b", { after: ["x"] })))).toEqual(["a2 < b1"]);
  // An id must be unique only if an event refers to it.
  const duplicateIds = [log("a", { id: "x" }), log("b", { id: "x" })];
  expect(merge(...duplicateIds).events).toHaveLength(2);
  const problems = (...logs: readonly Trace[]) => {
    const result = mergeTraces(logs);
    return result.ok ? [] : result.problems.map(({ code, file = "" }) => `${code} ${file}`);
  };
  expect(problems(...duplicateIds, log("c", { after: ["x"] }))).toEqual(["TRC054 b.ndjson"]);
  expect(problems(log("c", { after: ["x"] }))).toEqual(["TRC061 c.ndjson"]);
});

test("overlapping operations are unordered, regardless of their line order", () => {
  const operations = log(
    "a",
    { began: 3, ended: 9 },
    { began: 1, ended: 2 },
    { began: 4, ended: 5 },
    { began: 7 },
  );
  const run = merge(operations);
  expect(run.events.map(({ line }) => line - 1)).toEqual([2, 3, 1, 4]);
  expect(orderEdges(run)).toEqual(["a2 < a3", "a3 < a4"]);
  // All operations in one file share a clock, even if they come from different clients.
  const clients = log(
    "a",
    { node: "x", began: 1, ended: 5 },
    { node: "y", began: 2, ended: 3 },
    { node: "y", began: 6 },
  );
  expect(orderEdges(merge(clients))).toEqual(["x1 < y3", "y2 < y3"]);
  // Operations 2 and 1 are sequential and share a process. The indeterminate operation has its own process.
  expect(run.order?.processes).toEqual([[0, 2], [1], [3]]);
});

test("the events of several nodes in one collected log are reordered by timestamp if a skew is given", () => {
  const collectedLog = log(
    "all",
    { node: "a", at: 5 },
    { node: "b", at: 4 },
    { node: "a", at: 9 },
    { node: "b", at: 30 },
  );
  const run = merge(collectedLog);
  expect(run.order && isTotalOrder(run.order)).toBe(true);
  const ordered = mergeTraces([collectedLog], 3);
  expect(ordered.ok && ordered.value.events.map(({ event }) => event.at)).toEqual([4, 5, 9, 30]);
  expect(ordered.ok && orderEdges(ordered.value)).toEqual(["b2 < a3", "a3 < b4"]);
});

test("a timestamp that contradicts the line order of its log adds no ordering", () => {
  // Another thread wrote the second line of log a with a delay.
  const run = merge(log("a", { at: 20 }, { at: 10 }), log("b", { at: 15 }));
  const ordered = addTimestampOrder(run, 0);
  expect(ordered.ok && orderEdges(ordered.value)).toEqual([]);
});

test("a message that is received before it is sent gives a lower bound on the skew", () => {
  const run = merge(log("a", { at: 40, sent: ["m"] }), log("b", { at: 28, received: "m" }));
  expect(problemsOf(addTimestampOrder(run, 12))).toEqual([]);
  expect(problemsOf(addTimestampOrder(run, 11))).toMatchObject([
    { code: "TRC066", file: "b.ndjson", line: 2, repair: "Set skew to 12 or more." },
  ]);
});

/** Returns a trace with the header of a recorder. */
const recordedTrace = (file: string, ...events: readonly Omit<TraceEvent, "seq">[]): Trace => ({
  file,
  header: { format: "tla-trace", version: 1, spec: "Spec", producer: { name: "tla-conformance/record" } },
  events: events.map((event, index) => ({ line: index + 2, event: { seq: index + 1, ...event } })),
});

/** Merges the traces and returns the happens-before edges as pairs of action names. */
const actionEdges = (traces: readonly Trace[], skew?: number): readonly string[] => {
  const run = mergeTraces(traces, skew);
  if (!run.ok) throw new Error(JSON.stringify(run.problems));
  const { events, order } = run.value;
  const labelOf = (index: number): string => events[index]?.event.action ?? "";
  return (order?.predecessors ?? []).flatMap((predecessors, index) =>
    predecessors.map((predecessor) => `${labelOf(predecessor)} < ${labelOf(index)}`),
  );
};

test("a step precedes the operations that are invoked later, and is concurrent with pending ones", () => {
  const read = { action: "Read", began: 10, ended: 20 };
  expect(actionEdges([recordedTrace("a.ndjson", { action: "Step" }, read)])).toEqual(["Step < Read"]);
  expect(actionEdges([recordedTrace("a.ndjson", { action: "Step", at: 15 }, read)])).toEqual([]);
  expect(actionEdges([recordedTrace("a.ndjson", read, { action: "Step", at: 25 })])).toEqual(["Read < Step"]);
});

test("a step without a timestamp may have happened long before the first operation of its process", () => {
  const withUntimedStep = recordedTrace(
    "a.ndjson",
    { action: "Step" },
    { action: "Late", began: 800, ended: 801 },
  );
  const other = recordedTrace("b.ndjson", { action: "Early", began: 200, ended: 201 });
  expect(actionEdges([withUntimedStep, other], 0)).toEqual(["Step < Late", "Early < Late"]);
});

test("steps and operations keep their order across a restart", () => {
  const before = recordedTrace(
    "a.ndjson.1",
    { action: "One", began: 1, ended: 2 },
    { action: "Step", at: 3 },
  );
  const after = recordedTrace("a.ndjson", { action: "Boot" }, { action: "Two", began: 10, ended: 11 });
  expect(actionEdges([before, after])).toEqual(["One < Step", "One < Boot", "Boot < Two"]);
});

test("an operation happens after exactly the operations that completed before its invocation, with no redundant edges", async () => {
  const intervalsArbitrary = fc.array(fc.tuple(fc.nat(40), fc.nat(6)), { maxLength: 30, size: "max" });
  await fc.assert(
    fc.property(intervalsArbitrary, (intervals) => {
      const operations = intervals.map(([began, duration], index) => ({
        node: `c${index}`,
        began,
        ended: began + duration,
      }));
      const { events, order } = merge(log("history", ...operations));
      const ancestors: ReadonlySet<number>[] = [];
      for (const [position, { event }] of events.entries()) {
        const previous = programOrderPredecessors(order?.processes ?? []).get(position) ?? [];
        const predecessors = order?.predecessors[position] ?? [];
        ancestors.push(
          new Set(
            [...predecessors, previous]
              .flat()
              .flatMap((predecessor) => [predecessor, ...(ancestors[predecessor] ?? [])]),
          ),
        );
        const completed = [...events.keys()].filter(
          (predecessor) => (events[predecessor]?.event.ended ?? 0) < (event.began ?? 0),
        );
        expect(ancestors[position]).toEqual(new Set(completed));
        expect(
          predecessors.filter((predecessor) =>
            predecessors.some((other) => ancestors[other]?.has(predecessor)),
          ),
        ).toEqual([]);
      }
    }),
  );
});

test("a file without timestamps does not affect the order of the other files", () => {
  const run = mergeTraces([log("a", {}), log("b", { at: 20 }), log("c", { at: 10 })], 0);
  expect(run.ok && orderEdges(run.value)).toEqual(["c1 < b1"]);
});

test("an operation that completes as another action keeps only the arguments of that action", () => {
  const invocation = { id: "1", action: "Put", args: { key: "a", item: 1 }, began: 1 };
  const operations = log("a", invocation, { id: "1", action: "Full", began: 1, ended: 2 });
  const run = mergeTraces([operations], undefined, undefined, {
    parametersOf: (action) => (action === "Full" ? ["key"] : []),
  });
  expect(run.ok && run.value.events.map(({ event }) => event.args)).toEqual([{ key: "a" }]);
});

test("an operation may send a message long before its response", () => {
  const sender = log("a", { began: 1, ended: 30, sent: ["m"] });
  const run = mergeTraces([sender, log("b", { at: 10, received: "m" }), log("c", { at: 20 })], 0);
  expect(run.ok && run.value.events.map(({ event }) => `${event.seq} ${event.node}`)).toEqual([
    "1 a",
    "2 b",
    "3 c",
  ]);
  expect(run.ok && orderEdges(run.value)).toEqual(["a1 < b1", "b1 < c1"]);
});

test("a merge changes none of its events, and gives the same run if they are in tables", () => {
  const traces = [
    recordedTrace("a.ndjson.1", { action: "Init", state: { x: 0 } }, { node: "a", nodeSeq: 1, sent: ["m"] }),
    recordedTrace(
      "a.ndjson",
      { action: "Init", state: { x: 1 } },
      { id: "1", action: "Put", args: { key: 1 }, began: 1.5 },
      { id: "2", action: "Put", began: 2 },
      { node: "a", nodeSeq: 1, sent: ["m"] },
      { id: "1", action: "Put", args: { old: 0 }, ended: 4 },
    ),
    log("b", { at: 1 }, { at: 9, late: 1 }),
  ];
  const original = structuredClone(traces);
  const merged = mergeTraces(traces, 1);
  expect(merged.ok && merged.value.events).toHaveLength(8);
  expect(traces).toStrictEqual(original);
  const tables = traces.map((trace) => ({ ...trace, events: EventTable.of(trace.events) }));
  expect(mergeTraces(tables, 1)).toStrictEqual(merged);
  expect(tables.map(({ events }) => events.slice())).toStrictEqual(original.map(({ events }) => events));
});

test("events share their lists of predecessors if these are empty, or repeated in a process", () => {
  const run = mergeTraces([log("a", { at: 1 }, { at: 2 }), log("b", { at: 10 }, { at: 11 })], 3);
  const predecessors = (run.ok && run.value.order?.predecessors) || [];
  expect(predecessors).toEqual([[], [], [1], [1]]);
  expect(new Set(predecessors).size).toBe(2);
});

test("the range of a step orders it in its file, even if no event has a timestamp", () => {
  const trace = log("a", {}, {});
  const events = trace.events.map((located, index) => ({
    ...located,
    rank: 0,
    event: withStepRange(located.event, { earliest: index, latest: index }),
  }));
  expect(orderEdges(merge({ ...trace, events }))).toEqual(["a1 < a2"]);
});
