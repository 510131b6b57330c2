import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it, vi } from "vitest";
import { noSink, serverNames } from "../../cluster/world.ts";
import { randomScenario, simulate } from "../../election/simulate.ts";
import { runScenario } from "../../election/scenario.ts";
import { step as correctStep } from "../../elector/step.ts";
import type { StepFunction } from "../../elector/types.ts";
import { listScenarios } from "../repository.ts";
import { monitoredStep } from "./monitoredStep.ts";

// The runs can be slow on a busy machine.
vi.setConfig({ testTimeout: 60_000 });

const scenarios = listScenarios("impl", "election", "scenarios");

/** Returns all property violations in the scenarios and in random runs, half of which have faults. */
const findViolations = (step: StepFunction, seeds: number): readonly string[] => {
  const violations = new Set<string>();
  const monitored = (run: string): StepFunction =>
    monitoredStep(step, (violation) => violations.add(`${run}: ${violation}`));
  for (const file of scenarios)
    runScenario(
      { file, text: readFileSync(file, "utf8") },
      { step: monitored(path.basename(file)), sink: noSink },
    );
  for (let seed = 1; seed <= seeds; seed += 1)
    for (const count of [2, 3, 5])
      simulate({
        ...randomScenario({ nodes: serverNames(count), seed, steps: 200, faults: seed % 2 === 0 }),
        step: monitored(`${count} nodes, seed ${seed}`),
      });
  return [...violations];
};

describe("the monitor in a simulated cluster", () => {
  it("reports no violation for the correct elector under any fault", () => {
    expect(scenarios.length).toBeGreaterThan(30);
    expect(findViolations(correctStep, 8)).toEqual([]);
  });

  it("names a step that arms the initial wait in place of the random wait", () => {
    const mutantStep: StepFunction = (state, input) => {
      const result = correctStep(state, input);
      const isTimeout = result.action?.name === "HeartbeatTimeout";
      return isTimeout ? { ...result, output: { ...result.output, timer: "INITIAL_WAIT" } } : result;
    };
    expect(findViolations(mutantStep, 0)[0]).toMatch(
      /HeartbeatTimeout: S\d: arms INITIAL_WAIT \(8000 ms\), expected RANDOM_WAIT \(0 to 3000 ms\) .*actions\.ts:\d+\)$/,
    );
  });

  it("detects a bug that small state graphs miss: a follower that does not monitor its new leader", () => {
    const mutantStep: StepFunction = (state, input) => {
      const result = correctStep(state, input);
      const isHeartbeat = result.action?.name === "ApplyLeaderHeartbeatEvent";
      return isHeartbeat && state.role === "Follower" && state.leaderId !== null
        ? { ...result, output: { ...result.output, timer: null } }
        : result;
    };
    const violations = findViolations(mutantStep, 0);
    expect(violations.length).toBeGreaterThan(0);
    for (const violation of violations)
      expect(violation).toMatch(
        /^[\w-]+\.scenario: \w+: S\d: a Follower with a leader has no HEARTBEAT_CHECK timer running \(protocol 1\.5\)$/,
      );
  });
});
