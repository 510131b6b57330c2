import { describe, expect, it, onTestFinished, vi } from "vitest";
import { coverGraph } from "./graph/cover.ts";
import { createLabel, indexGraph } from "./graph/stateGraph.ts";
import { canonicalText, int } from "../spec/values/value.ts";
import type { Deviation, ReplayDriver, SpecStep } from "./driver.ts";
import {
  counterWith,
  incrementOf,
  counter,
  counterGraph,
  counterOf,
  performCorrectly,
  project,
  START,
  type Counter,
} from "./fixtures/counter.ts";
import { replayGraph, replayUntilStopped, replayWith } from "./replay.ts";
import type { ReplayReport } from "./replayReport.ts";

const replay = (driver: ReplayDriver<Counter>, graph = counterGraph()): ReplayReport =>
  replayGraph(graph, coverGraph(graph), driver);

const isIncTo3 = (world: Counter, { action, args }: SpecStep): boolean =>
  world.n === 1 && action === "Inc" && incrementOf(args) === 2;

const jumpsTo4 = counterWith((world, step) =>
  isIncTo3(world, step)
    ? { kind: "taken", world: { n: 4, last: "inc" }, action: "Inc", args: step.args }
    : null,
);

const jump: Deviation = {
  id: "jump",
  reason: "it jumps",
  where: "row 1",
  matches: ({ step, actual }) =>
    isIncTo3(counterOf(step.before), step) && canonicalText(actual?.get("n") ?? int(0)) === "4",
};

describe("replayUntilStopped", () => {
  const graph = counterGraph();
  const request = { graph, cover: coverGraph(graph) };

  it("returns the same report as an uninterruptible replay", async () => {
    const report = await replayUntilStopped({ ...request, signal: new AbortController().signal }, jumpsTo4);
    expect(report).toEqual({ ...replay(jumpsTo4), durationMs: report.durationMs });
  });

  it("is inconclusive if it is stopped before it finds a failure", async () => {
    const withUnusedDeviation = { ...counter, deviations: [jump], load: counterOf };
    const stopped = await replayUntilStopped(
      { ...request, signal: AbortSignal.abort() },
      withUnusedDeviation,
    );
    expect(stopped).toMatchObject({
      verdict: "inconclusive",
      failuresTotal: 0,
      warnings: [{ code: "INC084" }],
    });
  });
});

describe("replayGraph", () => {
  it("conforms if every edge is taken and every disabled action is rejected", () => {
    const report = replay(counter);
    expect(report).toMatchObject({
      command: "replay",
      verdict: "conforms",
      states: 6,
      edges: 17,
      edgesCovered: 17,
      negative: { pairs: 7, checked: 7, exempt: {}, excused: 0 },
      failures: [],
      failuresTotal: 0,
      compared: ["n", "last"],
    });
    expect(report.actions).toEqual({
      Inc: { edges: 9, covered: 9 },
      Reset: { edges: 4, covered: 4 },
      Clear: { edges: 4, covered: 4 },
    });
  });

  it("reports its progress every few seconds", () => {
    vi.useFakeTimers({ toFake: ["performance"] });
    onTestFinished(() => void vi.useRealTimers());
    const slow = counterWith((world, step) => {
      vi.advanceTimersByTime(1000);
      return isIncTo3(world, step) ? { kind: "refused", reason: "no" } : null;
    });
    const messages: string[] = [];
    const graph = counterGraph();
    replayWith({ graph, cover: coverGraph(graph), progress: (text) => void messages.push(text) }, slow);
    expect(messages.length).toBeGreaterThan(1);
    for (const text of messages) expect(text).toMatch(/^replay: [1-6] of 6 states(, 1 difference)?$/);
  });

  it("compares the initial state", () => {
    const report = replay({ ...counter, initial: () => ({ n: 1, last: "none" }) });
    expect(report.verdict).toBe("diverges");
    expect(report.edgesCovered).toBe(0);
    expect(report.failures).toEqual([
      {
        path: [],
        step: 0,
        why: [{ kind: "state", path: "n", expected: "0", logged: "1" }],
        shortest: [],
        counterexample: [{ action: "initial state", state: { n: "0", last: '"none"' } }],
        count: 1,
        examples: [[]],
        seed: 1,
        command: null,
      },
    ]);
  });

  it("compares every initial state", () => {
    const graph = counterGraph([START, { n: 9, last: "stuck" }], 9);
    const report = replay({ ...counter, initial: (state) => ({ ...counterOf(state), last: "none" }) }, graph);
    expect(report.failures.map(({ why }) => why)).toEqual([
      [{ kind: "state", path: "last", expected: '"stuck"', logged: '"none"' }],
    ]);
  });

  it("detects a wrong successor on one edge", () => {
    const report = replay(jumpsTo4);
    expect(report.verdict).toBe("diverges");
    expect(report.failuresTotal).toBe(1);
    for (const { path, step, why, shortest } of report.failures) {
      expect(path.at(-1)).toBe("Inc(by = 2)");
      expect(step).toBe(path.length);
      expect(why).toEqual([{ kind: "state", path: "n", expected: "3", logged: "4" }]);
      expect(shortest?.length).toBeLessThanOrEqual(path.length);
    }
    expect(report.failures[0]?.shortest).toEqual(["Inc(by = 1)", "Inc(by = 2)"]);
  });

  it("detects a rejected edge", () => {
    const report = replay(
      counterWith((world, { action }) =>
        action === "Clear" && world.n === 4 ? { kind: "refused", reason: "too high" } : null,
      ),
    );
    expect(report).toMatchObject({ verdict: "diverges", edgesCovered: 16, failuresTotal: 1 });
    expect(report.failures[0]?.why).toEqual([{ kind: "refused", reason: "too high" }]);
    expect(report.failures[0]?.shortest).toEqual(["Inc(by = 2)", "Inc(by = 2)", "Clear"]);
  });

  it("detects a disabled action that is performed", () => {
    const report = replay(
      counterWith((world, { action, args }) =>
        action === "Reset" && world.n === 0
          ? { kind: "taken", world: { n: 0, last: "reset" }, action, args }
          : null,
      ),
    );
    expect(report).toMatchObject({ verdict: "diverges", edgesCovered: 17, failuresTotal: 2 });
    expect(report.failures[0]).toEqual({
      path: ["Reset"],
      step: 1,
      shortest: ["Reset"],
      why: [
        {
          kind: "forbidden",
          reason:
            'Reset is not enabled in the spec, but the implementation performed it, changing last from "none" to "reset"',
          paths: ["last"],
        },
      ],
      count: 1,
      counterexample: [
        { action: "initial state", state: { n: "0", last: '"none"' } },
        { action: "Reset", args: {}, state: {} },
      ],
      examples: [["Reset"]],
      seed: 1,
      command: null,
    });
  });

  it("accepts another action without effect in place of a disabled action", () => {
    const performsIdle = counterWith((world, { action }) =>
      action === "Reset" && world.n === 0 ? { kind: "taken", world, action: "Idle", args: {} } : null,
    );
    expect(replay(performsIdle).verdict).toBe("conforms");
  });

  it("detects a different action or different arguments even if the states match", () => {
    const wrongAction = replay(
      counterWith((world, step) => {
        const result = performCorrectly(world, step);
        return step.action === "Clear" && result.kind === "taken" && world.n === 2
          ? { ...result, action: "Reset" }
          : null;
      }),
    );
    expect(wrongAction.failures.map(({ why }) => why)).toEqual([
      [
        {
          kind: "action",
          reason: "the implementation performed Reset instead of Clear",
          expected: "Clear",
          performed: "Reset",
          substitute: { action: "Reset", args: {} },
        },
      ],
    ]);
    const wrongArguments = replay(
      counterWith((world, step) => {
        const result = performCorrectly(world, step);
        return result.kind === "taken" && world.n === 3 && step.action === "Inc"
          ? { ...result, args: { by: int(7) } }
          : null;
      }),
    );
    expect(wrongArguments.failures[0]?.why[0]).toMatchObject({
      reason: "the implementation performed Inc(by = 7) instead of Inc(by = 1)",
    });
  });

  it("does not test steps that leave the constraint as disabled actions", () => {
    const graph = counterGraph([START], 2);
    expect(graph).toMatchObject({ states: 4, beyond: 2 });
    expect(replay(counter, graph)).toMatchObject({
      verdict: "conforms",
      edges: 9,
      negative: { pairs: 4, checked: 4 },
    });
  });

  it("reports similar failures once, and counts them", () => {
    const alwaysWrong: ReplayDriver<Counter> = {
      ...counter,
      initial: () => ({ n: 1, last: "none" }),
      load: (state) => counterOf(state),
      perform: (world, step) =>
        step.after === undefined
          ? { kind: "taken", world, action: step.action, args: step.args }
          : { kind: "refused", reason: "never" },
    };
    const report = replay(alwaysWrong);
    expect(report.failures.map(({ path, count }) => [path.at(-1) ?? "begin", count])).toEqual([
      ["begin", 1],
      ["Reset", 2],
      ["Clear", 2],
      ["Inc(by = 1)", 9],
      ["Reset", 4],
      ["Clear", 4],
      ["Inc(by = 2)", 3],
    ]);
    expect(report.failureKinds).toBe(7);
    expect(report.failuresTotal).toBe(1 + 17 + 7);
    expect(report.edgesCovered).toBe(0);
    expect(report.failures[0]?.step).toBe(0);
  });

  it("reports at most twenty kinds of failure, and counts all", () => {
    const counts = Array.from({ length: 30 }, (_, index) => index);
    const graph = indexGraph({
      states: 1,
      initial: [0],
      beyond: 0,
      cutLabels: () => [],
      labels: counts.map((index) => createLabel(`Act${index}`, {})),
      from: new Int32Array(30),
      to: new Int32Array(30),
      label: Int32Array.from(counts),
      stateOf: () => project(START),
    });
    const report = replay({ ...counter, perform: () => ({ kind: "refused", reason: "never" }) }, graph);
    expect(report).toMatchObject({ failureKinds: 30, failuresTotal: 30 });
    expect(report.failures).toHaveLength(20);
  });

  it("finds a short failing path if the shortest path to the state does not fail", () => {
    const failsOnSecondReset: ReplayDriver<Counter & { readonly resets: number }> = {
      initial: (state) => ({ ...counterOf(state), resets: 0 }),
      perform: (world, step) => {
        const result = performCorrectly(world, step);
        if (result.kind !== "taken") return result;
        const resets = world.resets + (step.action === "Inc" ? 0 : 1);
        if (resets > 1) return { kind: "refused", reason: "worn out" };
        return { ...result, world: { ...result.world, resets } };
      },
      project,
      deviations: [],
    };
    const graph = counterGraph();
    const report = replayGraph(graph, coverGraph(graph), failsOnSecondReset);
    expect(report.verdict).toBe("diverges");
    const resets = (path: readonly string[] | null) =>
      path?.filter((label) => !label.startsWith("Inc")).length;
    for (const { path, shortest } of report.failures) {
      expect(resets(path)).toBe(2);
      expect(resets(shortest)).toBe(2);
      expect(shortest?.length).toBeLessThanOrEqual(path.length);
    }
    expect(report.failures[0]?.shortest?.length).toBeLessThanOrEqual(5);
  });

  it("is inconclusive for a graph without steps", () => {
    const report = replay(counter, counterGraph([START], -1));
    expect(report).toMatchObject({ verdict: "inconclusive", warnings: [{ code: "INC083" }] });
  });

  it("throws if the driver reports no variables or an unknown variable", () => {
    expect(() => replay({ ...counter, project: () => new Map() })).toThrow(/no variables to compare/);
    expect(() => replay({ ...counter, project: () => new Map([["m", int(0)]]) })).toThrow(/reports m/);
  });
});

describe("known deviations", () => {
  const deviating: ReplayDriver<Counter> = { ...jumpsTo4, deviations: [jump], load: counterOf };

  it("excuse exactly the differences that they match, and later steps are still compared", () => {
    expect(replay(deviating)).toMatchObject({
      verdict: "conforms",
      edgesCovered: 17,
      deviations: [{ id: "jump", reason: "it jumps", where: "row 1", edges: 1, pairs: 0 }],
    });
    const report = replay({
      ...deviating,
      perform: (world, step) =>
        world.n === 3 && step.action === "Clear"
          ? { kind: "refused", reason: "stuck" }
          : deviating.perform(world, step),
    });
    expect(report.failures.map(({ why }) => why)).toEqual([[{ kind: "refused", reason: "stuck" }]]);
  });

  it("do not excuse another difference on the same edge", () => {
    const jumpsTo2 = counterWith((world, step) =>
      isIncTo3(world, step)
        ? { kind: "taken", world: { n: 2, last: "inc" }, action: "Inc", args: step.args }
        : null,
    );
    const report = replay({ ...jumpsTo2, deviations: [jump], load: counterOf });
    expect(report.verdict).toBe("diverges");
    expect(report.failures.map(({ why }) => why[0]?.kind)).toEqual(["state", "deviation"]);
  });

  it("fail when they no longer occur", () => {
    const report = replay({ ...counter, deviations: [jump], load: counterOf });
    expect(report).toMatchObject({
      verdict: "diverges",
      edgesCovered: 17,
      failuresTotal: 1,
      failures: [{ step: 0, why: [{ kind: "deviation", id: "jump" }] }],
    });
  });

  it("are not reported as unused if the graph is incomplete", () => {
    const partialGraph = { ...counterGraph(), isUnexplored: (state: number) => state === 4 };
    const report = replay({ ...counter, deviations: [jump], load: counterOf }, partialGraph);
    expect(report).toMatchObject({ verdict: "inconclusive", failuresTotal: 0 });
    expect(report.deviations).toMatchObject([{ id: "jump", edges: 0, pairs: 0 }]);
  });

  it("can allow disabled actions, as can exemptions", () => {
    const resets = counterWith((world, { action, args }) =>
      action !== "Inc" && world.n === 0
        ? { kind: "taken", world: { n: 0, last: "reset" }, action, args }
        : null,
    );
    const anyReset: Deviation = {
      id: "reset",
      reason: "resets at any time",
      where: "row 2",
      matches: () => false,
      allows: ({ step, changes }) => step.action === "Reset" && changes.length <= 1,
    };
    const report = replay({
      ...resets,
      deviations: [anyReset],
      load: counterOf,
      exempt: (action) => (action === "Clear" ? "a budget" : null),
    });
    expect(report).toMatchObject({
      verdict: "conforms",
      negative: { pairs: 7, checked: 7, exempt: { "a budget": 2 }, excused: 2 },
      deviations: [{ id: "reset", edges: 0, pairs: 2 }],
    });
    expect(replay({ ...resets, deviations: [anyReset], load: counterOf }).failuresTotal).toBe(2);
  });

  it("do not need `load` if every step is reachable without them", () => {
    const report = replay({ ...jumpsTo4, deviations: [jump] });
    expect(report).toMatchObject({ verdict: "conforms", edgesCovered: 17, warnings: [] });
  });

  it("require `load` to produce the requested state", () => {
    expect(() => replay({ ...deviating, load: () => START })).toThrow(/loaded the wrong state/);
  });
});
