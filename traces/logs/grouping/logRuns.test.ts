import { describe, expect, test } from "vitest";
import type { LogEvent } from "../logEvent.ts";
import { REPORTED_LOSS, type LogEntry } from "../logEntry.ts";
import { splitIntoRuns } from "./logRuns.ts";

const splitEvents = (...events: readonly LogEvent[]) =>
  splitIntoRuns(
    events.map((event, index) => ({ location: { line: index + 1 }, event })),
    { file: "a.log", ids: new Set() },
  );

/** Returns the events of the only run, with "gap" in place of each missing record. */
const eventsOf = (...events: readonly LogEvent[]) => {
  const runs = splitEvents(...events);
  if (!runs.ok) throw new Error(runs.problems[0]?.message);
  return runs.value[0]?.entries.map(({ event }) => event ?? "gap");
};

const invocation = { step: 7, action: "Cas", args: { old: 4, new: 2 }, began: 1 };

describe("two records of one step", () => {
  test("take the outcome from the response, in either order", () => {
    const response = { step: 7, action: "CasFailed", state: { x: 3 }, ended: 2 };
    const event = { action: "CasFailed", args: { old: 4, new: 2 }, state: { x: 3 }, began: 1, ended: 2 };
    expect(eventsOf(invocation, response)).toMatchObject([event]);
    expect(eventsOf(response, invocation)).toMatchObject([event]);
    expect(eventsOf(invocation, { step: 7, args: { new: 5 }, ended: 2 })).toMatchObject([
      { action: "Cas", args: { old: 4, new: 5 } },
    ]);
  });

  test("combine their fields", () => {
    expect(
      eventsOf(
        { step: "a", id: 1, action: "Get | Miss", args: { k: "x" }, sent: ["m"], at: 1 },
        { step: "a", id: 2, needs: 1, action: "Get", args: { k: undefined, v: new Set([1, 2]) }, at: 5 },
        { step: "a", action: "Get", args: { v: new Set([2, 1]) }, sent: ["m", "n"] },
        { id: 3, needs: 2, action: "Next" },
      ),
    ).toMatchObject([
      { action: "Get", args: { k: "x", v: new Set([1, 2]) }, sent: ["m", "n"], at: 1 },
      { action: "Next" },
    ]);
  });

  test.each<readonly [conflict: string, other: LogEvent]>([
    ['action is "Put" here, but "Cas"', { step: 7, action: "Put" }],
    ["args.old is 5 here, but 4", { step: 7, args: { old: 5 } }],
    ["began is 3 here, but 1", { ...invocation, began: 3 }],
    ["began is 3 here, but 1", { ...invocation, began: 3, ended: 4 }],
  ])("are rejected if they conflict: %s", (conflict, other) => {
    expect(splitEvents(invocation, { action: "Next" }, other)).toMatchObject({
      problems: [
        {
          code: "CFG073",
          file: "a.log",
          line: 3,
          message: expect.stringContaining(`${conflict} at line 1`) as unknown,
        },
      ],
    });
  });

  test.each<readonly [first: LogEvent, last: LogEvent]>([
    [{ node: "a" }, { node: "b" }],
    [{ received: "m" }, { received: "n" }],
    [{ state: { x: 1 } }, { state: { x: 2 } }],
    [{ before: { x: 1 } }, { before: { x: 2 }, ended: 4 }],
    [{ ended: 3 }, { ended: 4 }],
    [{ action: "A", ended: 3 }, { action: "B" }],
  ])("are rejected if one has %j and the other has %j", (first, last) => {
    expect(splitEvents({ step: 1, ...first }, { step: 1, ...last })).toMatchObject({
      problems: [{ line: 2 }],
    });
  });
});

test("rejects a constant with two values in one run, and a run that starts twice", () => {
  expect(splitEvents({ constants: { N: 1 }, action: "A" }, { constants: { N: 2 } })).toMatchObject({
    problems: [{ line: 2, message: "the constant N is 2 here, but 1 at line 1" }],
  });
  expect(splitEvents({ run: 1, constants: { N: 1 } }, { run: 2, constants: { N: 2 } })).toMatchObject({
    ok: true,
  });
  expect(splitEvents({ run: "t" }, { action: "A" }, { run: "t" }, { action: "A" })).toMatchObject({
    problems: [{ line: 3, message: 'the run "t" starts again, but already has an event at line 2' }],
  });
  expect(splitEvents({ run: "t", action: "A" }, { run: "u" }, { run: "t", action: "B" })).toMatchObject({
    ok: true,
  });
});

describe("gap detection with id and needs", () => {
  const numberedEvent = (id: number, node?: string): LogEvent => ({
    id,
    action: "A",
    needs: id > 1 ? id - 1 : undefined,
    ...(node !== undefined && { node }),
  });
  const gapIndexes = (...events: readonly LogEvent[]) =>
    eventsOf(...events)?.flatMap((entry, index) => (entry === "gap" ? index : []));

  test.each<readonly [name: string, events: readonly LogEvent[], gap: readonly number[]]>([
    ["consecutive ids have no gap", [1, 2, 3].map((id) => numberedEvent(id)), []],
    ["a missing id is a gap", [1, 3, 4].map((id) => numberedEvent(id)), [1]],
    ["ids may start again after a restart", [1, 2, 3, 1, 2, 3].map((id) => numberedEvent(id)), []],
    ["a missing id after a restart is a gap", [1, 2, 3, 1, 3].map((id) => numberedEvent(id)), [4]],
    [
      "each node may have its own ids",
      [numberedEvent(1, "a"), numberedEvent(1, "b"), numberedEvent(2, "b"), numberedEvent(2, "a")],
      [],
    ],
    [
      "a missing id at one node is a gap",
      [
        numberedEvent(1, "a"),
        numberedEvent(1, "b"),
        numberedEvent(2, "b"),
        numberedEvent(3, "b"),
        numberedEvent(3, "a"),
      ],
      [4],
    ],
    [
      "all nodes may share one sequence of ids",
      [numberedEvent(1, "a"), numberedEvent(2, "b"), numberedEvent(3, "a")],
      [],
    ],
  ])("%s", (_name, events, expectedGaps) => {
    expect(gapIndexes(...events)).toEqual(expectedGaps);
  });
});

describe("the order of events", () => {
  const sortedLines = (...orders: readonly (number | readonly number[])[]) => {
    const runs = splitEvents(...orders.map((order, index) => ({ action: `${index + 1}`, order })));
    return runs.ok
      ? runs.value[0]?.entries.map(
          ({ location: { line, rank } }) => `${line}${rank === undefined ? "" : ` at ${rank}`}`,
        )
      : [];
  };

  test.each<
    readonly [name: string, orders: readonly (number | readonly number[])[], events: readonly string[]]
  >([
    ["is the line order if the lines are sorted, including ties", [1, 2, 2, 3], ["1", "2", "3", "4"]],
    ["is reversed for an export with the newest line first", [3, 2, 1], ["3", "2", "1"]],
    ["is unknown for ties in a reversed export", [2, 2, 1], ["3 at 0", "2 at 1", "1 at 1"]],
    [
      "can use a second number to break ties",
      [
        [2, 2],
        [2, 1],
        [1, 1],
      ],
      ["3", "2", "1"],
    ],
  ])("%s", (_name, orders, events) => {
    expect(sortedLines(...orders)).toEqual(events);
  });

  test("follows vector clocks instead of the line order", () => {
    const eventAt = (node: string, clock: LogEvent["clock"]): LogEvent => ({
      node,
      action: node,
      ...(clock && { clock }),
    });
    const events = [eventAt("a", { a: 1 }), eventAt("a", { a: 2, b: 1 }), eventAt("b", { a: 1, b: 1 })];
    expect(eventsOf(...events)).toEqual([events[0], events[2], events[1]]);
  });
});

describe("a lost record in a log with several runs", () => {
  const lost = REPORTED_LOSS;
  const step = (run: string) => ({ event: { run, action: "Next" } });
  /** Lists the runs that have a gap, and with a question mark those that may lack their first record. */
  const affectedRuns = (...entries: readonly Omit<LogEntry, "location">[]) => {
    const located = entries.map((entry, index) => ({ ...entry, location: { line: index + 1 } }));
    const runs = splitIntoRuns(located, { file: "a.log", ids: new Set() });
    return (runs.ok ? runs.value : []).flatMap(({ name, entries: ownEntries, lossBefore }) =>
      ownEntries.some(({ gapReason }) => gapReason) ? name : lossBefore ? `${name}?` : [],
    );
  };

  test("may belong to any run if the runs are interleaved", () => {
    expect(affectedRuns(step("a"), step("b"), lost, step("a"), step("c"))).toEqual(["a", "b", "c"]);
  });

  test("belongs to the run that it names", () => {
    const named = { event: { run: "a", lost: true } };
    expect(affectedRuns(step("a"), step("b"), lost, named, step("b"))).toEqual(["a"]);
  });

  test("may be the first record of a later run, unless a record starts that run", () => {
    expect(affectedRuns(step("a"), lost, step("b"), step("c"))).toEqual(["a", "b?", "c?"]);
    expect(affectedRuns(step("a"), lost, { event: { action: "Next" } }, step("b"))).toEqual(["a"]);
    expect(affectedRuns(step("a"), lost, { event: { run: "b" } }, step("b"))).toEqual(["a"]);
    expect(affectedRuns(step("a"), lost, { event: { run: "b", action: "Init" } })).toEqual(["a"]);
  });
});

describe("a lost record may precede the lines above its gap", () => {
  const uncertainLines = (...events: readonly (LogEvent | "gap")[]) => {
    const entries = events.map((event, index) => ({
      location: { line: index + 1 },
      ...(event === "gap" ? REPORTED_LOSS : { event: { action: "Next", ...event } }),
    }));
    const runs = splitIntoRuns(entries, { file: "a.log", ids: new Set() });
    return (runs.ok ? runs.value : []).flatMap((run) =>
      run.entries.flatMap(({ location }) => (location.missingPredecessor === undefined ? [] : location.line)),
    );
  };

  test("back to the record with the next lower number, if `needs` finds it missing", () => {
    expect(uncertainLines({ id: 1 }, { id: 2, needs: 1 }, { id: 4, needs: 3 })).toEqual([]);
    const [a, b] = [{ node: "a" }, { node: "b" }];
    const perNode = [
      { ...a, id: 1 },
      { ...b, id: 1 },
      { ...b, id: 2, needs: 1 },
      { ...a, id: 2, needs: 1 },
      { ...b, id: 3, needs: 2 },
    ];
    expect(uncertainLines(...perNode, { ...a, id: 5, needs: 4 })).toEqual([5]);
    expect(uncertainLines({ id: "x" }, { id: "z", needs: "y" })).toEqual([1]);
  });

  test("if it completes a step that has no action so far", () => {
    const half = { step: 1, action: undefined, args: { v: 1 } };
    expect(uncertainLines({}, half, {}, "gap")).toEqual([2, 3]);
    expect(uncertainLines({}, half, {})).toEqual([]);
  });
});
