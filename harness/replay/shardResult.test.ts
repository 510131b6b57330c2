import * as fc from "fast-check";
import { expect, it } from "vitest";
import { counterWith, counterGraph, type Counter } from "./fixtures/counter.ts";
import { coverGraph } from "./graph/cover.ts";
import type { Shard } from "../common/shard.ts";
import type { ReplayDriver } from "./driver.ts";
import { toyDriver, toyGraph, toyStep, type Toy } from "./fixtures/toyMachine.ts";
import { replayWith, type ReplayRequest } from "./replay.ts";
import { combineReplayShards, buildReplayReport, type ReplayShardResult } from "./shardResult.ts";
import type { ReplayReport } from "./replayReport.ts";

const STATES = 8;
const ACTIONS = ["A", "B", "C", "D", "E"];

const tables = fc.array(
  fc.array(fc.integer({ min: -5, max: STATES - 1 }), { minLength: STATES, maxLength: STATES }),
  {
    minLength: ACTIONS.length,
    maxLength: ACTIONS.length,
  },
);

/**
 * A seeded bug: the machine takes a step incorrectly once it has taken `after` other steps, so the result
 * depends on the path.
 */
interface Bug {
  readonly at: number;
  readonly action: string;
  readonly after: number;
  readonly to: number;
}

const bugs = fc.array(
  fc.record({
    at: fc.nat({ max: STATES - 1 }),
    action: fc.constantFrom(...ACTIONS),
    after: fc.nat({ max: 3 }),
    to: fc.integer({ min: -1, max: STATES - 1 }),
  }),
  { maxLength: 8 },
);

const driverOf = (
  table: Readonly<Record<string, readonly number[]>>,
  seededBugs: readonly Bug[],
  canLoad: boolean,
): ReplayDriver<Toy> => {
  const correctStep = toyStep(table);
  const driver = toyDriver((toy, action) => {
    const bug = seededBugs.find(
      (candidate) => candidate.at === toy.at && candidate.action === action && candidate.after <= toy.memory,
    );
    const next = bug === undefined ? correctStep(toy, action) : bug.to < 0 ? null : { ...toy, at: bug.to };
    return next && { ...next, memory: toy.memory + 1 };
  });
  const positionOf = (state: ReadonlyMap<string, unknown>): number =>
    (state.get("at") as { readonly value: number }).value;
  return {
    ...driver,
    exempt: (action) => (action === "E" ? "the model bounds E" : null),
    ...(canLoad && { load: (state) => ({ at: positionOf(state), memory: 0 }) }),
    deviations: canLoad
      ? [
          {
            id: "d",
            reason: "r",
            where: "w",
            matches: () => false,
            allows: ({ step }) => step.action === "D",
          },
        ]
      : [],
  };
};

const cases = fc.record({
  rows: tables,
  planted: bugs,
  of: fc.integer({ min: 1, max: 6 }),
  canLoad: fc.boolean(),
});

/** Returns a shard result as another machine would receive it, after a JSON round trip. */
const roundTrip = (shardResult: ReplayShardResult): ReplayShardResult =>
  JSON.parse(JSON.stringify(shardResult)) as ReplayShardResult;

const runShards = (
  request: ReplayRequest,
  driver: ReplayDriver<Toy>,
  shardCount: number,
): readonly ReplayShardResult[] => {
  const shardResults: ReplayShardResult[] = [];
  for (let index = 1; index <= shardCount; index += 1) {
    const shard: Shard = { index, of: shardCount };
    replayWith(
      { ...request, shard, onShardResult: (shardResult) => shardResults.push(roundTrip(shardResult)) },
      driver,
    );
  }
  return shardResults;
};

const combinedReport = (shardResults: readonly ReplayShardResult[]): ReplayReport => {
  const combined = combineReplayShards(shardResults);
  if (combined === null) throw new Error("the shard results are inconsistent");
  return { ...buildReplayReport(combined), durationMs: 0 };
};

it("combines shard results into the same report as an unsharded replay, for any seeded bugs", async () => {
  const seen = { failing: 0, forbidden: 0 };
  await fc.assert(
    fc.property(cases, ({ rows, planted: seededBugs, of: shardCount, canLoad }) => {
      const table = Object.fromEntries(ACTIONS.map((action, index) => [action, rows[index] ?? []]));
      const graph = toyGraph(STATES, table);
      const driver = driverOf(table, seededBugs, canLoad);
      const request = {
        graph,
        cover: coverGraph(graph),
        commandFor: (path: string | null) => `again ${path}`,
      };
      const unsharded = { ...replayWith(request, driver), durationMs: 0 };
      const shardResults = runShards(request, driver, shardCount);
      expect(combinedReport(shardResults)).toEqual(unsharded);
      expect(combinedReport(shardResults.toReversed())).toEqual(unsharded);
      // Each negative test runs once, and the tests are spread evenly over the shards.
      const counts = shardResults.map(({ forbidden }) => forbidden.checked + forbidden.missed);
      expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1 + unsharded.failuresTotal);
      if (unsharded.failuresTotal > 0) seen.failing += 1;
      if (unsharded.failures.some(({ why }) => why[0]?.kind === "forbidden")) seen.forbidden += 1;
    }),
    { numRuns: 120 },
  );
  expect(seen.failing).toBeGreaterThan(40);
  expect(seen.forbidden).toBeGreaterThan(20);
});

it("detects shards on which the implementation behaves differently", () => {
  const table = { A: [1, 2, -1], B: [-1, 0, 0] };
  const graph = toyGraph(3, table);
  const request = { graph, cover: coverGraph(graph) };
  const [first] = runShards(request, driverOf(table, [], false), 2);
  const buggyDriver = driverOf(table, [{ at: 1, action: "B", after: 0, to: 2 }], false);
  const [, second] = runShards(request, buggyDriver, 2);
  expect(first && second && combineReplayShards([first, second])).toBeNull();
});

it("keeps separate counts for deviations with the same ID", () => {
  const graph = counterGraph();
  const driver: ReplayDriver<Counter> = {
    ...counterWith((world, step) => (step.after === undefined ? { ...step, kind: "taken", world } : null)),
    deviations: [true, false].map((isInc) => ({
      id: "d",
      reason: "r",
      where: "w",
      matches: () => false,
      allows: ({ step }) => (step.action === "Inc") === isInc,
    })),
  };
  const shardResults: ReplayShardResult[] = [];
  const request = { graph, cover: coverGraph(graph) };
  for (const index of [1, 2])
    replayWith(
      { ...request, shard: { index, of: 2 }, onShardResult: (shardResult) => shardResults.push(shardResult) },
      driver,
    );
  expect(combinedReport(shardResults).deviations.map(({ pairs }) => pairs)).toEqual([3, 4]);
});
