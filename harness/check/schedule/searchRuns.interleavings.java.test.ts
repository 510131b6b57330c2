import path from "node:path";
import { describe, expect, test } from "vitest";
import { mergeTraces } from "../../../traces/ordering/merge.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { RunSession } from "../validateTraces.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import {
  loadFixtureSpec,
  withTempDir,
  createTestSession,
  validateRunsToReport,
} from "../fixtures/validate.ts";

// The differential tests compare random runs of these kinds with a brute-force search.

const mergeRun = (traces: readonly Trace[]): Trace => {
  const result = mergeTraces(traces);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.value;
};

const validate = (runs: readonly (readonly Trace[])[], reasons: "all" | "none") =>
  validateWithOptions(runs, { reasons });

const validateWithOptions = (runs: readonly (readonly Trace[])[], overrides: Partial<RunSession>) =>
  withTempDir(async (directory) => {
    const spec = await loadFixtureSpec("Workshop", directory);
    const session = createTestSession(path.join(directory, "run"));
    return validateRunsToReport(runs.map(mergeRun), spec, {
      ...session,
      includeLikelyCauses: false,
      ...overrides,
    });
  });

const toTrace = (file: string, events: readonly Omit<TraceEvent, "seq">[]): Trace => ({
  file,
  header: { format: "tla-trace", version: 1, spec: "Workshop" },
  events: events.map((event, index) => ({ line: index + 2, event: { seq: index + 1, ...event } })),
});

const log = (p: number, events: readonly Omit<TraceEvent, "seq">[]): Trace =>
  toTrace(
    `p${p}.ndjson`,
    events.map((event) => ({ node: `p${p}`, ...event })),
  );

describe("runs of several processes", () => {
  test("gives the same results with everyOrder when coverage is collected", async () => {
    const step = (action: string) => ({ action, args: { p: 1 } });
    const put = (n: number) => ({ action: "Put", args: { p: 1, n } });
    const runs = [
      [log(1, [step("Take"), step("Return")]), log(2, [{ action: "Add" }])],
      [log(1, [step("Take")]), log(2, [step("Return")])],
      [
        log(1, [{ ...step("Take"), sent: ["m"] }, step("Make")]),
        log(2, [{ ...step("Return"), received: "m" }]),
      ],
      [log(1, [{ action: "Add" }]), log(2, [{ action: "Double", state: { board: 5 } }])],
      [log(1, [put(1), step("Get")]), log(2, [put(2)])],
    ];
    const withoutCoverage = await validateWithOptions(runs, { reasons: "none", everyOrder: true });
    const withCoverage = await validateWithOptions(runs, {
      reasons: "none",
      everyOrder: true,
      coverage: true,
    });
    expect(withoutCoverage.traces.map(({ verdict }) => verdict)).toEqual([
      "conforms",
      "diverges",
      "conforms",
      "diverges",
      "conforms",
    ]);
    expect(withCoverage.traces).toEqual(withoutCoverage.traces);
    expect(withCoverage.coverage?.actionsTaken).toBeGreaterThan(0);
  }, 600_000);

  test("accepts a history in which an indeterminate operation may have prevented a property violation", async () => {
    const made = (...counts: number[]) => ({
      made: { "#map": counts.map((n, index) => [index + 1, n] as const) },
    });
    const histories: Omit<TraceEvent, "seq">[][] = [
      [
        { action: "Add", args: { p: 3 }, began: -21, ended: 19, state: made(0, 0, 0) },
        { action: "Add", args: { p: 3 }, began: 1, ended: 19, state: made(0, 0, 0) },
        { action: "Make", args: { p: 2 }, began: 4, ended: 23, state: made(0, 1, 0) },
        { action: "Double", args: { p: 1 }, began: 15 },
        { action: "Double", args: { p: 2 }, began: 27, ended: 46, state: { tool: 0 } },
        { action: "Make", args: { p: 3 }, began: 29, ended: 61, state: { basket: { "#set": [] } } },
        { action: "Take", args: { p: 1 }, began: 42, ended: 68, state: made(0, 1, 1) },
        { action: "Make", args: { p: 1 }, began: 46, ended: 90, state: { tool: 1 } },
      ],
      [
        { action: "Take", args: { p: 3 }, began: -17, ended: 4, state: { board: 1 } },
        { action: "Add", args: { p: 3 }, began: -12 },
        { action: "Add", args: { p: 2 }, began: 19, ended: 42, state: { basket: { "#set": [] } } },
        { action: "Add", args: { p: 3 }, began: 26, ended: 38, state: made(0, 0, 0) },
        { action: "Put", args: { p: 3, n: 1 }, began: 26, ended: 45, state: made(0, 0, 0) },
        { action: "Make", args: { p: 2 }, began: 36, ended: 74, state: { tool: 3 } },
        { action: "Double", args: { p: 1 }, began: 40, ended: 83, state: { basket: { "#set": [1] } } },
        { action: "Add", args: { p: 2 }, began: 51 },
      ],
    ];
    const { traces } = await validate(
      histories.map((events) => [toTrace("history.ndjson", events)]),
      "none",
    );
    expect(traces.map(({ verdict }) => verdict)).toEqual(["conforms", "conforms"]);
  });

  test(
    "reports the closest mismatch first, because the other events probably depend on it",
    { tags: "nightly", timeout: 120_000 },
    async () => {
      const run = [
        log(1, [{ action: "Return", args: { p: 1 } }]),
        log(2, [{ action: "Take", args: { p: 2 }, state: { tool: 3 } }]),
      ];
      const [trace] = (await validate([run], "all")).traces;
      expect(trace).toMatchObject({ divergence: { file: "p2.ndjson" }, waiting: [{ file: "p1.ndjson" }] });
    },
  );

  test("reports the blocked next event of each process if no interleaving matches", async () => {
    const run = [
      log(1, [
        { action: "Make", args: { p: 1 } },
        { action: "Return", args: { p: 1 }, sent: ["m"] },
      ]),
      log(2, [
        { action: "Take", args: { p: 2 } },
        { action: "Take", args: { p: 2 } },
      ]),
      log(3, [{ action: "Make", args: { p: 3 }, received: "m" }]),
    ];
    const [trace] = (await validate([run], "all")).traces;
    expect(trace).toMatchObject({
      verdict: "diverges",
      matched: 2,
      divergence: { file: "p1.ndjson", line: 3, action: "Return" },
      waiting: [
        { file: "p2.ndjson", line: 3, why: [{ kind: "guard", conjunct: "tool = 0" }] },
        { file: "p3.ndjson", line: 2, why: [], after: { file: "p1.ndjson", line: 3 } },
      ],
    });
  }, 120_000);

  test("does not partition operations that are related only through an invariant", async () => {
    const adds = [1, 2, 3, 4, 5, 6].map((n) => ({ action: "Add", began: 2 * n, ended: 2 * n + 1 }));
    // The board is 6 between the last two `Add` operations, and the invariant forbids holding the tool then.
    const withTake = (ended: number) => [
      log(1, [...adds, { action: "Take", args: { p: 1 }, began: 0, ended }]),
    ];
    for (const [ended, verdict] of [
      [12.5, "conforms"],
      [10.5, "diverges"],
    ] as const)
      expect((await validate([withTake(ended)], "all")).traces).toMatchObject([{ verdict }]);
  }, 120_000);

  test("ignores a property violation that another order of earlier events avoids", async () => {
    const add = { action: "Add" };
    // The board is 3 after Double and Add, and 4 after Add and Double. Three more Add steps lead to 6 or 7.
    const runWith = (first: object, second: object) => [
      log(1, [{ ...first, sent: ["a"] }]),
      log(2, [{ ...second, sent: ["b"] }]),
      log(3, [{ ...add, received: "a" }, { ...add, received: "b" }, add, { action: "Take", args: { p: 3 } }]),
    ];
    const runs = [runWith({ action: "Double" }, add), runWith(add, { action: "Double" })];
    const { traces } = await validate(runs, "all");
    expect(traces.map(({ verdict }) => verdict)).toEqual(["conforms", "conforms"]);
  }, 120_000);

  test("reports only the next candidates among the blocked operations", async () => {
    const operation = (p: number, action: string, began: number) => ({
      node: `c${p}`,
      action,
      args: { p: 1 },
      began,
      ended: began + 1,
    });
    const laterOperations = [3, 4, 5].map((p) => operation(p, "Make", 4));
    const run = [
      log(1, [
        operation(1, "Return", 0),
        operation(2, "Return", 0),
        operation(1, "Make", 2),
        ...laterOperations,
      ]),
    ];
    const [trace] = (await validate([run], "all")).traces;
    expect(trace).toMatchObject({ divergence: { line: 2 }, waiting: [{ line: 3 }] });
  }, 120_000);

  test(
    "continues to validate a run after a property violation",
    { tags: "nightly", timeout: 120_000 },
    async () => {
      const event = (action: string) => ({ action, args: { p: 1 } });
      // The board reaches 6 while the tool is held.
      const violatingEvents = [
        event("Take"),
        event("Add"),
        event("Add"),
        event("Add"),
        event("Add"),
        event("Add"),
        event("Add"),
      ];
      const otherEvents = [{ action: "Make", args: { p: 2 }, received: "m" }];
      const runs = [
        [log(1, [...violatingEvents, { ...event("Return"), sent: ["m"] }]), log(2, otherEvents)],
        [log(1, [...violatingEvents, { ...event("Take"), sent: ["m"] }]), log(2, otherEvents)],
      ];
      const [matchesToEnd, divergesLater] = await Promise.all(
        runs.map(async (run) => (await validate([run], "all")).traces[0]),
      );
      expect(matchesToEnd).toMatchObject({
        verdict: "diverges",
        matched: 5,
        events: 9,
        broken: [{ name: "Calm", line: 7, file: "p1.ndjson" }],
        divergence: { line: 7, why: [{ kind: "law", name: "Calm" }] },
      });
      expect(divergesLater).toMatchObject({
        verdict: "diverges",
        matched: 7,
        broken: [{ name: "Calm", line: 7, file: "p1.ndjson" }],
        divergence: { line: 9, action: "Take", why: [{ kind: "guard", conjunct: "tool = 0" }] },
      });
    },
  );
});
