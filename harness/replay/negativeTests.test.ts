import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { coverGraph } from "./graph/cover.ts";
import type { Deviation, ReplayDriver } from "./driver.ts";
import {
  counterWith,
  counter,
  counterGraph,
  counterOf,
  performCorrectly,
  type Counter,
} from "./fixtures/counter.ts";
import { replayWith, type ReplayOptions } from "./replay.ts";
import { MAX_NEGATIVE_TESTS, createSample } from "./sample.ts";

const graph = counterGraph();
const cover = coverGraph(graph);
const replay = (driver: ReplayDriver<Counter>, options: ReplayOptions = {}) =>
  replayWith({ graph, cover, ...options }, driver);

/** Accepts Reset at 0 without any effect. */
const acceptsDisabledReset = counterWith((world, { action, args }) =>
  action === "Reset" && world.last === "none" ? { kind: "taken", world, action, args } : null,
);

describe("negative tests", () => {
  it("cover all disabled actions unless there are too many", () => {
    expect(createSample(graph, undefined, 1)).toMatchObject({ pairs: 7, rate: 1 });
    const large = { ...graph, states: 900_000, outStart: new Int32Array(900_001) };
    const sample = createSample(large, undefined, 1);
    expect(sample.pairs).toBe(3_600_000);
    expect(sample.rate).toBeCloseTo(MAX_NEGATIVE_TESTS / 3_600_000, 2);
    expect(createSample(large, 1, 1).rate).toBe(1);
  });

  it("are sampled at the given rate, depending only on the seed", async () => {
    await fc.assert(
      fc.property(fc.nat(), fc.double({ min: 0.05, max: 0.95, noNaN: true }), (seed, rate) => {
        const [sample, sameSeed] = [createSample(graph, rate, seed), createSample(graph, rate, seed)];
        let includedCount = 0;
        let mismatches = 0;
        for (let state = 0; state < 100; state += 1)
          for (let label = 0; label < 40; label += 1) {
            if (sample.includes(state, label) !== sameSeed.includes(state, label)) mismatches += 1;
            if (sample.includes(state, label)) includedCount += 1;
          }
        expect(mismatches).toBe(0);
        expect(Math.abs(includedCount / 4000 - rate)).toBeLessThan(0.05);
      }),
      { numRuns: 50 },
    );
    const list = (seed: number): string =>
      Array.from({ length: 64 }, (_, state) => createSample(graph, 0.5, seed).includes(state, 0)).join();
    expect(list(1)).not.toBe(list(2));
  });

  it("produce a warning that the verdict covers only the sample", () => {
    const report = replay(counter, { negative: 0.5, seed: 3 });
    expect(report.negative).toMatchObject({ pairs: 7, rate: 0.5, seed: 3 });
    expect(report.negative.checked).toBeGreaterThan(0);
    expect(report.negative.checked).toBeLessThan(7);
    expect(report.verdict).toBe("conforms");
    expect(report.warnings).toMatchObject([{ code: "VAC020" }]);
    expect(report.warnings[0]?.message).toContain("of 7 disabled actions");
    expect(report.warnings[0]?.message).toContain("rate 0.5, seed 3");
  });

  it("are skipped with `none`, which makes the verdict inconclusive", () => {
    const report = replay(acceptsDisabledReset, { negative: 0 });
    expect(report).toMatchObject({ verdict: "inconclusive", negative: { pairs: 7, checked: 0, rate: 0 } });
    expect(report.warnings).toMatchObject([{ code: "INC080" }]);
  });

  it("report an unused deviation for a disabled action only if all of them are run", () => {
    const deviation: Deviation = {
      id: "reset",
      reason: "resets at any time",
      where: "row 2",
      matches: () => false,
      allows: ({ step }) => step.action === "Reset",
    };
    const driver = { ...counter, deviations: [deviation], load: counterOf };
    expect(replay(driver, { negative: 0 })).toMatchObject({ verdict: "inconclusive", failures: [] });
    expect(replay(driver).failures).toMatchObject([{ why: [{ kind: "deviation", id: "reset" }] }]);
  });

  it("skip unexplored states", () => {
    const partialGraph = { ...graph, isUnexplored: (state: number) => state === 0 };
    const report = replayWith({ graph: partialGraph, cover }, acceptsDisabledReset);
    expect(report).toMatchObject({ verdict: "inconclusive", negative: { pairs: 5, checked: 5 } });
    expect(report.failures).toEqual([]);
  });
});

describe("a disabled action", () => {
  it("may be accepted without effect if the driver declares it as ignored", () => {
    expect(replay(acceptsDisabledReset).failuresTotal).toBe(1);
    const report = replay({ ...acceptsDisabledReset, ignores: (action) => action === "Reset" });
    expect(report).toMatchObject({ verdict: "conforms", negative: { ignored: 1, checked: 7 } });
    const changesState = counterWith((world, { action, args }) =>
      action === "Reset" && world.last === "none"
        ? { kind: "taken", world: { n: 0, last: "loud" }, action, args }
        : null,
    );
    expect(replay({ ...changesState, ignores: () => true }).failuresTotal).toBe(1);
  });

  /** Returns a driver that performs a different action when the disabled Reset is requested. */
  const performsInstead = (world: Counter, action: string) =>
    counterWith((current, step) =>
      step.after === undefined && step.action === "Reset" && current.last === "none"
        ? { kind: "taken", world, action, args: {} }
        : null,
    );

  it("may be replaced by another action only if that action is enabled or has no effect", () => {
    const inc = counterWith((current, step) => {
      if (step.after !== undefined || step.action !== "Reset") return null;
      const incArgs = graph.labels[0]?.args ?? {};
      return performCorrectly(current, { ...step, action: "Inc", args: incArgs });
    });
    expect(replay(inc).verdict).toBe("conforms");
    const report = replay(performsInstead({ n: 4, last: "inc" }, "Clear"));
    expect(report.failures.map(({ why }) => why[0])).toMatchObject([
      {
        kind: "forbidden",
        reason:
          'Reset is not enabled in the spec, but the implementation performed Clear, which is not enabled either, changing n from 0 to 4, last from "none" to "inc"',
      },
    ]);
    expect(replay(performsInstead({ n: 0, last: "none" }, "Clear")).verdict).toBe("conforms");
  });

  it("may not be replaced by an enabled action that reaches the wrong state", () => {
    const incArgs = graph.labels[0]?.args ?? {};
    const inc = (args: typeof incArgs, n: number) =>
      counterWith((current, step) =>
        step.after === undefined && step.action === "Reset" && current.last === "none"
          ? { kind: "taken", world: { n, last: "inc" }, action: "Inc", args }
          : null,
      );
    expect(replay(inc(incArgs, 3)).failures.map(({ why }) => why)).toEqual([
      [
        {
          done: "Inc(by = 1)",
          substitute: { action: "Inc", args: { by: "1" } },
          kind: "forbidden",
          reason:
            "Reset is not enabled in the spec; the implementation performed Inc(by = 1) instead, which is enabled, but reached the wrong state: n: the spec expects 1, the implementation has 3",
          paths: ["n"],
        },
      ],
    ]);
    // If the driver reports no arguments, any instance of the action that reaches the same state matches.
    expect(replay(inc({}, 2)).verdict).toBe("conforms");
    expect(replay(inc({}, 3)).failuresTotal).toBe(1);
  });

  it("counts as one kind of failure whichever action was requested, and is reported with the step that requests it", () => {
    // In the initial state, the driver performs Clear in place of every disabled action.
    const clears = counterWith((current, step) =>
      step.after === undefined && current.last === "none"
        ? { kind: "taken", world: { n: 0, last: "cleared" }, action: "Clear", args: {} }
        : null,
    );
    expect(replay(clears).failures).toMatchObject([
      {
        count: 2,
        shortest: ["Clear"],
        why: [{ reason: expect.stringContaining("the implementation performed it") as string }],
      },
    ]);
  });
});
