import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { testScenarios } from "../cluster/fixtures/golden.ts";
import type { Transition } from "./core.ts";
import { describeRun } from "./fixtures/eventLog.ts";
import { runScenario, type ScenarioOptions, type ScenarioRun } from "./scenario.ts";

const directory = new URL("scenarios/", import.meta.url);

const play = (text: string, options?: ScenarioOptions): ScenarioRun => {
  const run = runScenario({ text, file: "test.scenario" }, options);
  if (!run.ok) throw new Error(JSON.stringify(run.problems));
  return run.value;
};

testScenarios(directory, { execute: play, describeRun });

describe("a scenario run", () => {
  const text = readFileSync(new URL("three-nodes.scenario", directory), "utf8");

  test("passes every transition to the sink", () => {
    const received: Transition[] = [];
    const { transitions } = play(text, { sink: (transition) => received.push(transition) });
    expect(received.length).toBeGreaterThan(50);
    expect(received).toEqual(transitions);
  });

  test("reports each unmet expectation with the actual value", () => {
    const { expectations } = play(
      "nodes 3\nwait S1 500\nrun 1000\nexpect leader S2\nexpect leader S1 term 2\nexpect leader none\n" +
        "expect S2 role Follower leader S1 term 2\nexpect happened S1 HeartbeatTimeout\nexpect happened S1 LEADER_PREEMPTED\n",
    );
    const actualLeader = "leader S1 term 1";
    expect(expectations.map(({ line, met, actual }) => [line, met, actual])).toEqual([
      [4, false, actualLeader],
      [5, false, actualLeader],
      [6, false, actualLeader],
      [7, false, "S2 role Follower term 1 leader S1 tentative none reason NONE"],
      [8, false, "happened 0 times"],
      [9, false, "happened 0 times"],
    ]);
  });

  test("uses the given step function, so one that does nothing elects no leader", () => {
    const { expectations } = play(text, {
      step: (state) => ({
        state,
        action: null,
        output: {
          stateChanged: false,
          message: null,
          destination: null,
          timer: null,
          cancelAllTimers: false,
        },
      }),
    });
    expect(expectations.map(({ met }) => met)).toEqual(expectations.map(() => false));
  });

  test("depends on the seed", () => {
    const runs = [1, 2].map((seed) => describeRun(play(text, { seed })));
    expect(runs[0]).not.toBe(runs[1]);
  });

  test("reports errors in the scenario file", () => {
    expect(runScenario({ text: "nodes 3\nfly\n", file: "a.scenario" })).toMatchObject({
      ok: false,
      problems: [{ code: "SCN001", file: "a.scenario", line: 2 }],
    });
  });
});
