import * as fc from "fast-check";
import { describe, expect, test, vi } from "vitest";
import { decodeTrace } from "../format/decode.ts";
import { encodeTrace } from "../format/encode.ts";
import { mergeTraces } from "./merge.ts";
import type { Problem } from "../problem.ts";
import { numberEvents, numberedTrace, type NewEvent } from "../fixtures/numberedTrace.ts";
import type { TraceEvent } from "../format/traceTypes.ts";
import type { Trace } from "../format/trace.ts";

// Property tests may be slow on a busy machine.
vi.setConfig({ testTimeout: 60_000 });

const HEADER = { spec: "Spec", constants: { Server: { "#set": ["A", "B"] } } };

const traceOf = (file: string, events: readonly TraceEvent[]): Trace => ({
  file,
  header: { format: "tla-trace", version: 1, ...HEADER },
  events: events.map((event, index) => ({ line: index + 2, event })),
});
const recordedTrace = (file: string, events: readonly NewEvent[]): Trace =>
  numberedTrace(file, HEADER, events);
const merge = (...traces: readonly Trace[]): Trace => {
  const result = mergeTraces(traces);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.value;
};
const mergeProblems = (...traces: readonly Trace[]): readonly string[] => {
  const result = mergeTraces(traces);
  return result.ok
    ? []
    : result.problems.map(({ code, file = "", line = 0 }: Problem) => `${code} ${file}:${line}`);
};
const nodeEvent = (node: string, fields: Partial<NewEvent> = {}): NewEvent => ({
  node,
  action: "Next",
  ...fields,
});

describe("mergeTraces", () => {
  const first = recordedTrace("A.ndjson", [
    nodeEvent("A", { sent: ["A.1"] }),
    nodeEvent("A", { received: "B.1" }),
  ]);
  const second = recordedTrace("B.ndjson", [
    nodeEvent("B", { received: "A.1", sent: ["B.1"] }),
    nodeEvent("B"),
  ]);

  test("puts every receive after its send and keeps the locations", () => {
    const { file, events } = merge(second, first);
    expect(file).toBe("A.ndjson + B.ndjson");
    expect(events.map((located) => `${located.event.seq} ${located.file ?? ""}:${located.line}`)).toEqual([
      "1 A.ndjson:2",
      "2 B.ndjson:2",
      "3 B.ndjson:3",
      "4 A.ndjson:3",
    ]);
  });

  test("continues with the first unblocked file by name, not with the next file in turn", () => {
    const third = recordedTrace("C.ndjson", [nodeEvent("C")]);
    const files = merge(third, second, first).events.map(({ file = "" }) => file[0]);
    expect(files.join("")).toBe("ABBAC");
  });

  test("merges the node lists and drops the expect field of an individual file", () => {
    const baseHeader = first.header;
    const expectation = { verdict: "diverges", line: 2, seq: 1, mistake: "m" } as const;
    const header = merge(
      { ...first, header: { ...baseHeader, nodes: ["B", "A"], expect: expectation } },
      { ...second, header: { ...baseHeader, nodes: ["C", "B"] } },
    ).header;
    expect(header).toEqual({ ...baseHeader, nodes: ["A", "B", "C"] });
  });

  test("keeps the timeline entries of all files, once each", () => {
    const cut = { at: 1, text: "cut" };
    const heal = { at: 2, text: "heal" };
    const { header } = merge(
      { ...first, header: { ...first.header, timeline: [cut] } },
      { ...second, header: { ...second.header, timeline: [cut, heal] } },
    );
    expect(header.timeline).toEqual([cut, heal]);
  });

  test("orders a node with events in two files by nodeSeq", () => {
    const before = traceOf("2.ndjson", [{ seq: 1, node: "A", nodeSeq: 1, action: "Stop" }]);
    const after = traceOf("1.ndjson", [{ seq: 1, node: "A", nodeSeq: 2, action: "Start" }]);
    expect(merge(after, before).events.map(({ event }) => event.action)).toEqual(["Stop", "Start"]);
  });

  test("rejects files of different runs", () => {
    const otherSpec = { ...second, header: { ...second.header, spec: "Other" } };
    const otherConstants = { ...second, header: { ...second.header, constants: { Server: "A" } } };
    expect(mergeProblems(first, otherSpec)).toEqual(["TRC060 B.ndjson:1"]);
    expect(mergeProblems(first, otherConstants)).toEqual(["TRC060 B.ndjson:1"]);
    expect(mergeProblems(first, { ...second, header: { ...second.header, purpose: "other" } })).toEqual([]);
  });

  test("rejects a receive without a send in any file", () => {
    expect(mergeProblems(first)).toEqual(["TRC061 A.ndjson:3"]);
  });

  test("names the file that has the line of a problem, in a rotated log", () => {
    const events = first.events.map((located) => ({ ...located, file: "A.ndjson.1" }));
    expect(mergeProblems({ ...first, events })).toEqual(["TRC061 A.ndjson.1:3"]);
  });

  test("rejects a message id that is sent in two files", () => {
    const copy = recordedTrace("C.ndjson", [nodeEvent("C", { sent: ["A.1"] })]);
    expect(mergeProblems(first, second, copy)).toEqual(["TRC054 C.ndjson:2"]);
  });

  test("rejects a cycle and reports every blocked event", () => {
    const left = recordedTrace("L.ndjson", [nodeEvent("A"), nodeEvent("A", { received: "y", sent: ["x"] })]);
    const right = recordedTrace("R.ndjson", [nodeEvent("B", { received: "x", sent: ["y"] })]);
    expect(mergeProblems(left, right)).toEqual(["TRC062 L.ndjson:3", "TRC062 R.ndjson:2"]);
  });

  test("rejects a node in two files without unique nodeSeq values", () => {
    const unnumbered = traceOf("1.ndjson", [{ seq: 1, node: "A", action: "Next" }]);
    const numbered = traceOf("2.ndjson", [{ seq: 1, node: "A", nodeSeq: 1, action: "Next" }]);
    expect(mergeProblems(unnumbered, numbered)).toEqual(["TRC063 1.ndjson:2"]);
    expect(mergeProblems(numbered, { ...numbered, file: "3.ndjson" })).toEqual(["TRC063 3.ndjson:2"]);
  });

  test("throws if there are no traces", () => {
    expect(() => mergeTraces([])).toThrow("nothing to merge");
  });
});

describe("a message whose send is not in any file", () => {
  const a = recordedTrace("A", [nodeEvent("A", { sent: ["1"] }), nodeEvent("A", { sent: ["2"] })]);
  const b = recordedTrace("B", [
    nodeEvent("B", { received: "1" }),
    nodeEvent("B", { received: "3" }),
    nodeEvent("B", { received: "2" }),
  ]);
  const c = recordedTrace("C", [nodeEvent("C")]);
  const summarizeMerge = (silent: readonly string[], ...traces: readonly Trace[]) => {
    const result = mergeTraces(traces, undefined, silent);
    if (!result.ok) throw new Error(JSON.stringify(result.problems));
    const { events, gap } = result.value;
    return [
      events
        .map(
          ({ file = "", line, missingPredecessor }) =>
            `${file}${line - 1}${missingPredecessor === undefined ? "" : "?"}`,
        )
        .join(" "),
      gap && `${gap.file ?? ""}${gap.line - 1}, ${gap.skipped} skipped`,
    ];
  };

  test("is a gap, and any event may depend on the missing send", () => {
    expect(summarizeMerge([], a, b, c)).toEqual(["A1? A2? B1? C1?", "B2, 2 skipped"]);
    expect(summarizeMerge(["Other"], b, a)).toEqual(["A1? A2? B1?", "B2, 2 skipped"]);
    expect(summarizeMerge([], b)).toEqual(["", "B1, 3 skipped"]);
    expect(mergeTraces([a, b], undefined, [])).toMatchObject({
      value: { gap: { reason: expect.stringContaining('the send of "3" is not in any log') as unknown } },
    });
  });

  test("is not a gap if the send may have been a silent step", () => {
    expect(summarizeMerge(["Next"], a, b, c)).toEqual(["A1 A2 B1 B2? B3? C1?", undefined]);
  });

  test("is also a gap if only a vector clock refers to the send", () => {
    const withClocks = recordedTrace("D", [
      nodeEvent("D", { clock: { D: 1 } }),
      nodeEvent("D", { clock: { D: 2, X: 1 } }),
    ]);
    expect(summarizeMerge([], withClocks)).toEqual(["D1?", "D2, 1 skipped"]);
  });
});

/** One step of a random run: a node acts, and may receive one of the messages sent so far. */
const stepArbitrary = fc.record({
  node: fc.nat(3),
  sends: fc.nat(2),
  receives: fc.option(fc.nat(100), { nil: undefined }),
});
type RandomStep = typeof stepArbitrary extends fc.Arbitrary<infer T> ? T : never;

const runOf = (steps: readonly RandomStep[]): readonly TraceEvent[] => {
  const sent: string[] = [];
  const events = steps.map(({ node, sends, receives }, step) => {
    const received = receives === undefined || sent.length === 0 ? undefined : sent[receives % sent.length];
    const newIds = Array.from({ length: sends }, (_, index) => `m${step}.${index}`);
    sent.push(...newIds);
    return nodeEvent(`N${node}`, { sent: newIds, ...(received !== undefined && { received }) });
  });
  return numberEvents(events);
};

/** Splits a run into files. `fileOf` returns the file name for each event. */
const filesOf = (run: readonly TraceEvent[], fileOf: (event: TraceEvent) => string): readonly Trace[] => {
  const names = [...new Set(run.map(fileOf))];
  return names.map((file) =>
    traceOf(
      file,
      run.filter((event) => fileOf(event) === file).map((event, index) => ({ ...event, seq: index + 1 })),
    ),
  );
};

const identity = ({ node = "", nodeSeq = 0 }: TraceEvent): string => `${node}:${nodeSeq}`;

/** Checks program order and message order for every pair of events, independently of the merge algorithm. */
const isLinearExtension = (run: readonly TraceEvent[], order: readonly TraceEvent[]): boolean => {
  const position = new Map(order.map((event, index) => [identity(event), index]));
  const positionOf = (event: TraceEvent): number => position.get(identity(event)) ?? NaN;
  return run.every((earlier, index) =>
    run.slice(index + 1).every((later) => {
      const sameNode = earlier.node === later.node;
      const isMessage = later.received !== undefined && earlier.sent?.includes(later.received) === true;
      return !(sameNode || isMessage) || positionOf(earlier) < positionOf(later);
    }),
  );
};

describe("a gap", () => {
  const gap = { line: 9, reason: "the disk was full", skipped: 3 };
  const traceWithGap = { ...recordedTrace("A.ndjson", [nodeEvent("A", { sent: ["A.1"] })]), gap };

  test("ends the run, except for the events that may have happened before its file ended", () => {
    const other = recordedTrace("B.ndjson", [
      nodeEvent("B"),
      nodeEvent("B", { received: "A.1" }),
      nodeEvent("B", { received: "A.2" }),
      nodeEvent("B"),
    ]);
    const run = merge(traceWithGap, other);
    expect(run.events.map(({ file }) => file)).toEqual(["A.ndjson", "B.ndjson"]);
    expect(run.gap).toEqual({ ...gap, file: "A.ndjson", skipped: 6 });
  });

  test("allows a receive whose send is missing", () => {
    const before = recordedTrace("0.ndjson", [nodeEvent("0", { received: "A.2" }), nodeEvent("0")]);
    expect(merge(before, traceWithGap)).toMatchObject({
      events: [{ file: "A.ndjson" }],
      gap: { skipped: 5 },
    });
  });
});

describe("for any run that is split into files", () => {
  const runs = fc.array(stepArbitrary, { minLength: 1, maxLength: 25 }).map(runOf);
  const partitions: readonly (readonly [string, (event: TraceEvent) => string])[] = [
    ["one file per node", ({ node = "" }) => node],
    ["two files per node", ({ node = "", nodeSeq = 0 }) => `${nodeSeq % 2} ${node}`],
    ["two nodes per file", ({ node = "" }) => (node < "N2" ? "low" : "high")],
  ];

  test.each(partitions)(
    "with %s, the merged trace is causally ordered, complete and decodable",
    async (...[, fileOf]) => {
      await fc.assert(
        fc.property(runs, async (run) => {
          const trace = merge(...filesOf(run, fileOf));
          const order = trace.events.map(({ event }) => event);
          expect(order.map(({ seq }) => seq)).toEqual(run.map((_, index) => index + 1));
          expect(isLinearExtension(run, order)).toBe(true);
          expect((await decodeTrace("merged", encodeTrace(trace))).ok).toBe(true);
        }),
      );
    },
  );

  test("the order of the arguments does not matter", async () => {
    const shuffled = runs.chain((run) => {
      const files = filesOf(run, ({ node = "" }) => node);
      return fc.shuffledSubarray([...files], { minLength: files.length }).map((other) => ({ files, other }));
    });
    await fc.assert(
      fc.property(shuffled, ({ files, other }) => {
        expect(mergeTraces(other)).toEqual(mergeTraces(files));
      }),
    );
  });

  test("merging is idempotent", async () => {
    await fc.assert(
      fc.property(runs, (run) => {
        const mergedOnce = merge(...filesOf(run, ({ node = "" }) => node));
        expect(merge(mergedOnce).events.map(({ event }) => event)).toEqual(
          mergedOnce.events.map(({ event }) => event),
        );
      }),
    );
  });

  test("the test oracle rejects a wrong order", () => {
    const run = runOf([
      { node: 0, sends: 1, receives: undefined },
      { node: 1, sends: 0, receives: 0 },
    ]);
    expect(isLinearExtension(run, run)).toBe(true);
    expect(isLinearExtension(run, run.toReversed())).toBe(false);
  });
});

describe("vector clocks", () => {
  const clockEvent = (
    node: string,
    clock: NonNullable<TraceEvent["clock"]>,
    fields: Partial<NewEvent> = {},
  ) => nodeEvent(node, { clock, ...fields });
  const linesOf = (...traces: readonly Trace[]) =>
    merge(...traces)
      .events.map(({ file = "", line }) => `${file[0] ?? ""}${line - 1}`)
      .join(" ");

  test("order every event after the events that its clock includes, even if some are not logged", () => {
    const first = recordedTrace("A", [
      clockEvent("A", { A: 1 }),
      clockEvent("A", { A: 4, B: 3 }),
      clockEvent("A", { A: 5, B: 3 }),
    ]);
    const second = recordedTrace("B", [
      clockEvent("B", { B: 1 }),
      clockEvent("B", { A: 2, B: 2 }),
      clockEvent("B", { A: 2, B: 4 }),
    ]);
    expect(linesOf(first, second)).toBe("A1 B1 B2 B3 A2 A3");
  });

  test("order a node with events in several files, in addition to message ids", () => {
    const event = (seq: number, clock: number, fields: Partial<TraceEvent> = {}): TraceEvent => ({
      seq,
      node: "S",
      action: "Next",
      clock: { S: clock },
      ...fields,
    });
    const first = traceOf("A", [event(1, 2), event(2, 3, { received: "m" })]);
    expect(linesOf(first, traceOf("B", [event(1, 1, { sent: ["m"] })]))).toBe("B1 A1 A2");
  });

  test("are rejected if they contradict each other, the messages or the files", () => {
    const b = recordedTrace("B", [clockEvent("B", { B: 1, C: 2 }, { sent: ["m"] })]);
    const c = recordedTrace("C", [clockEvent("C", { C: 1 }), clockEvent("C", { C: 2 })]);
    expect(mergeProblems(recordedTrace("A", [clockEvent("A", { A: 1, B: 1 })]), b, c)).toEqual([
      "TRC055 A:2",
    ]);
    expect(mergeProblems(recordedTrace("A", [clockEvent("A", { A: 1 }, { received: "m" })]), b, c)).toEqual([
      "TRC055 A:2",
    ]);
    expect(mergeProblems(recordedTrace("C", [clockEvent("C", { C: 2 })]), c)).toEqual(["TRC055 C:3"]);
    expect(mergeProblems(recordedTrace("A", [clockEvent("A", { A: 1, X: 2 })]), c)).toEqual(["TRC064 A:2"]);
    const cycle = [
      recordedTrace("A", [clockEvent("A", { A: 1, B: 1 })]),
      recordedTrace("B", [clockEvent("B", { A: 1, B: 1 })]),
    ];
    expect(mergeProblems(...cycle)).toEqual(["TRC062 A:2", "TRC062 B:2"]);
  });
});

test("events of one file are unordered if they share a rank or have concurrent vector clocks", () => {
  const processesOf = (trace: Trace) => merge(trace).order?.processes;
  const log = traceOf(
    "A",
    [1, 2, 3, 4].map((seq) => ({ seq, node: "A", action: "Next" })),
  );
  const ranked = {
    ...log,
    events: log.events.map((located, index) => ({ ...located, rank: [0, 1, 1, 2][index] ?? 0 })),
  };
  expect(merge(ranked).order).toEqual({ processes: [[0, 1, 3], [2]], predecessors: [[], [], [0], [2]] });
  const clock = (node: string, count: number): NewEvent => nodeEvent(node, { clock: { [node]: count } });
  expect(processesOf(recordedTrace("A", [clock("A", 1), clock("A", 2), clock("B", 1)]))).toEqual([
    [0, 1],
    [2],
  ]);
  expect(processesOf(recordedTrace("A", [clock("A", 1), nodeEvent("B")]))).toEqual([[0, 1]]);
});

test("the initial states of all files come first", () => {
  const first = recordedTrace("A", [nodeEvent("A", { action: "Init" }), nodeEvent("A")]);
  const second = recordedTrace("B", [nodeEvent("B", { action: "Init" }), nodeEvent("B")]);
  expect(merge(first, second).events.map(({ file, line }) => `${file ?? ""}${line}`)).toEqual([
    ...["A2", "B2", "A3", "B3"],
  ]);
});
