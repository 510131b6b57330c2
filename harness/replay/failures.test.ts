import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { coverGraph } from "./graph/cover.ts";
import { createLabel, indexGraph, type StateGraph } from "./graph/stateGraph.ts";
import { fn, int, model, type TlaValue } from "../spec/values/value.ts";
import type { ReplayDriver, SpecStep } from "./driver.ts";
import { replayPath } from "./replayPath.ts";
import { createFailureSignature } from "./failureGroups.ts";
import { parsePath } from "./pathText.ts";
import { replayWith } from "./replay.ts";

const NODES = ["S1", "S2", "S3"];
const MAX_COUNT = 3;

// The spec has three nodes, each with a counter from 0 to 3. A state is a base-4 number with one digit per
// node.

const digit = (state: number, node: number): number =>
  Math.floor(state / (MAX_COUNT + 1) ** node) % (MAX_COUNT + 1);
const increment = (state: number, node: number): number => state + (MAX_COUNT + 1) ** node;
const valueOf = (state: number): TlaValue =>
  fn(NODES.map((name, node) => [model(name), int(digit(state, node))]));

const STATES = (MAX_COUNT + 1) ** NODES.length;

const counters: StateGraph = (() => {
  const edges = Array.from({ length: STATES }, (_, from) =>
    NODES.flatMap((_, node) =>
      digit(from, node) < MAX_COUNT ? [{ from, to: increment(from, node), label: node }] : [],
    ),
  ).flat();
  return indexGraph({
    states: STATES,
    initial: [0],
    beyond: 0,
    cutLabels: () => [],
    labels: NODES.map((name) => createLabel("Inc", { i: model(name) })),
    from: Int32Array.from(edges, ({ from }) => from),
    to: Int32Array.from(edges, ({ to }) => to),
    label: Int32Array.from(edges, ({ label }) => label),
    stateOf: (state) => new Map([["count", valueOf(state)]]),
  });
})();

/** Overrides some increments: maps a state and a node to the next state, or to -1 for a rejection. */
type Bugs = ReadonlyMap<string, number>;

const nodeOf = ({ args }: SpecStep): number =>
  args["i"]?.kind === "model" ? NODES.indexOf(args["i"].name) : -1;

const driverOf = (bugs: Bugs): ReplayDriver<number> => ({
  initial: () => 0,
  perform: (world, { action, args, ...step }) => {
    const node = nodeOf({ action, args, ...step });
    const correctNext = digit(world, node) < MAX_COUNT ? increment(world, node) : -1;
    const next = bugs.get(`${world} ${node}`) ?? correctNext;
    return next < 0 ? { kind: "refused", reason: "full" } : { kind: "taken", world: next, action, args };
  },
  project: (world) => new Map([["count", valueOf(world)]]),
  deviations: [],
});

const cover = coverGraph(counters);
const replay = (bugs: Bugs) =>
  replayWith(
    { graph: counters, cover, seed: 7, commandFor: (path) => `again ${path ?? ""}` },
    driverOf(bugs),
  );

describe("failures", () => {
  it("are grouped if they differ only in the node, and reported with a shortest path and three examples", () => {
    const rejectsAtTwo = new Map(
      Array.from({ length: STATES }, (_, state) => state).flatMap((state) =>
        NODES.flatMap((_, node) => (digit(state, node) === 2 ? [[`${state} ${node}`, -1] as const] : [])),
      ),
    );
    const report = replay(rejectsAtTwo);
    expect(report.failureKinds).toBe(1);
    const [failure] = report.failures;
    // Each node has 16 states in which it is at 2; those in which another node is at 3 are not reached.
    expect(failure?.count).toBe(NODES.length * 3 ** 2);
    expect(report.failuresTotal).toBe(27);
    expect(failure?.shortest).toEqual(["Inc(i = S1)", "Inc(i = S1)", "Inc(i = S1)"]);
    expect(new Set(failure?.examples.map((path) => path.join())).size).toBe(3);
    expect(failure?.examples[0]).toEqual(failure?.shortest);
    expect(failure).toMatchObject({ seed: 7, why: [{ kind: "refused", reason: "full" }] });
  });

  it("are distinguished by action, kind and location", () => {
    const signature = createFailureSignature(counters.labels);
    const [firstLabel, secondLabel] = counters.labels;
    const stateDifference = (path: string, expected: string, logged: string) =>
      [{ kind: "state", path, expected, logged }] as const;
    const text = signature(firstLabel ?? null, stateDifference("count[S1]", "1", "2"));
    expect(signature(secondLabel ?? null, stateDifference("count[S2]", "2", "0"))).toBe(text);
    expect(signature(firstLabel ?? null, stateDifference("count[S2]", "1", "2"))).not.toBe(text);
    expect(signature(firstLabel ?? null, stateDifference("count[S1]", "1", "absent"))).not.toBe(text);
    expect(signature(firstLabel ?? null, stateDifference("role[S1]", "Leader", "Nil"))).not.toBe(
      signature(firstLabel ?? null, stateDifference("role[S1]", "Leader", "Follower")),
    );
    expect(signature(null, stateDifference("count[S1]", "1", "2"))).not.toBe(text);
    expect(signature(firstLabel ?? null, [{ kind: "refused", reason: "term 3" }])).toBe(
      signature(secondLabel ?? null, [{ kind: "refused", reason: "term 12" }]),
    );
  });

  it("are reproduced, with the same differences, by the path in their command", async () => {
    let reproducedCount = 0;
    await fc.assert(
      fc.property(
        fc.array(
          fc.tuple(fc.nat({ max: STATES - 1 }), fc.nat({ max: 2 }), fc.integer({ min: -1, max: STATES - 1 })),
          {
            minLength: 1,
            maxLength: 4,
          },
        ),
        (changes) => {
          const bugs = new Map(changes.map(([state, node, next]) => [`${state} ${node}`, next] as const));
          const report = replay(bugs);
          for (const failure of report.failures) {
            const path = parsePath(counters, failure.command?.slice("again ".length) ?? "");
            if (!path.ok) throw new Error(JSON.stringify(path.problems));
            const result = replayPath({ graph: counters, driver: driverOf(bugs) }, path.value);
            const last = result.steps.at(-1);
            expect(result).toMatchObject({ verdict: "diverges", left: 0 });
            expect(last).toMatchObject({ outcome: "different", why: failure.why });
            expect(result.steps.slice(0, -1).every(({ outcome }) => outcome === "same")).toBe(true);
            expect(result.steps.slice(1).map(({ label }) => label)).toEqual(failure.shortest);
            expect(last?.leaves.map(({ path: leaf }) => leaf)).toEqual([
              "count[S1]",
              "count[S2]",
              "count[S3]",
            ]);
            reproducedCount += 1;
          }
        },
      ),
      { numRuns: 60 },
    );
    expect(reproducedCount).toBeGreaterThan(20);
  });
});
