import { describe, expect, test } from "vitest";
import type { ReplayDriver } from "../driver.ts";
import { firstDifference } from "../firstDifference.ts";
import { toyDriver, toyGraph, toyStep, type Toy } from "../fixtures/toyMachine.ts";
import { coverGraph } from "../graph/cover.ts";
import { parsePath } from "../pathText.ts";
import { replayWith, type ReplayOptions } from "../replay.ts";
import { replayPath } from "../replayPath.ts";
import { buildReplayReport, combineReplayShards, type ReplayShardResult } from "../shardResult.ts";
import { walkStepsFromEnvironment } from "./walkSteps.ts";
import { runToCompletion } from "../pausableTask.ts";

const TABLE = { Open: [1, -1], Close: [-1, 0], Wait: [0, 1] };
const graph = toyGraph(2, TABLE);
const cover = coverGraph(graph);
const correctStep = toyStep(TABLE);

const replay = (driver: ReplayDriver<Toy>, options: ReplayOptions = {}) =>
  replayWith({ graph, cover, commandFor: (path) => path ?? "everything", ...options }, driver);

/** Opens only five times. */
const wearsOut = toyDriver((toy, action) => {
  if (action !== "Open") return correctStep(toy, action);
  return toy.memory === 5 ? null : correctStep({ ...toy, memory: toy.memory + 1 }, action);
});

/** Cannot open after some rejected requests to close, which it counts outside its worlds. */
const jamsAfter = (limit: number): ReplayDriver<Toy> => {
  let rejections = 0;
  const driver = toyDriver((toy, action) => {
    if (action === "Close" && toy.at === 0) rejections += 1;
    return action === "Open" && rejections >= limit ? null : correctStep(toy, action);
  });
  return {
    ...driver,
    initial: (state) => {
      rejections = 0;
      return driver.initial(state);
    },
  };
};

describe("the random walks after the cover", () => {
  test("are a multiple of the cover, and change none of its counts", () => {
    const { walks, ...report } = replay(toyDriver(correctStep));
    expect(walks).toMatchObject({ steps: 50 * 6, seed: 1, failed: false });
    const withoutWalks = replay(toyDriver(correctStep), { walkSteps: 0 });
    expect({ ...report, durationMs: 0 }).toEqual({ ...withoutWalks, durationMs: 0 });
  });

  test("find and shrink a failure that the cover misses, in the same way each time", () => {
    expect(replay(wearsOut, { walkSteps: 0 }).verdict).toBe("conforms");
    const report = replay(wearsOut);
    expect(report).toMatchObject({ verdict: "diverges", failuresTotal: 1, walks: { failed: true } });
    expect(report.failures[0]?.command).toBe(`${"Open > Close > ".repeat(5)}Open`);
    expect(replay(wearsOut).failures).toEqual(report.failures);
    expect(replay(wearsOut, { seed: 2 }).failures[0]?.path).not.toEqual(report.failures[0]?.path);
  });

  test.each([1, 3])("keep the %i rejected steps on which a failure depends", (limit) => {
    const command = replay(jamsAfter(limit)).failures[0]?.command ?? "";
    expect(command).toBe(`${"Close [disabled] > ".repeat(limit)}Open`);
    const path = parsePath(graph, command);
    const report = path.ok && replayPath({ graph, driver: jamsAfter(limit) }, path.value);
    expect(report).toMatchObject({ verdict: "diverges", path: command, left: 0 });
    expect(parsePath(graph, "Open [disabled] > Close").ok).toBe(false);
  });

  test("request no disabled step if negative tests are turned off", () => {
    expect(replay(jamsAfter(1), { negative: 0 }).failures).toEqual([]);
  });

  test("run on one shard", () => {
    const shards: ReplayShardResult[] = [];
    for (const index of [1, 2])
      replay(wearsOut, { shard: { index, of: 2 }, onShardResult: (result) => shards.push(result) });
    expect(shards.filter(({ walks }) => walks)).toHaveLength(1);
    const combined = combineReplayShards(shards);
    expect(combined && buildReplayReport(combined).failures).toEqual(replay(wearsOut).failures);
  });

  test("kill a mutant", () => {
    const search = { negativeTests: true, walks: { steps: undefined } };
    expect(runToCompletion(firstDifference({ graph, cover }, wearsOut, search))).toEqual({
      step: "Open",
      isInWalk: true,
    });
  });

  test("take their number of steps from the environment", () => {
    const read = (text?: string) => walkStepsFromEnvironment({ CONFORMANCE_WALK_STEPS: text });
    expect([read(), read("0"), read("-1")]).toMatchObject([
      { value: undefined },
      { value: 0 },
      { ok: false },
    ]);
  });
});
