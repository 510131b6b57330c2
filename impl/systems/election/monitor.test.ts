import type { PlainState, PlainStep } from "tla-conformance";
import { describe, expect, test, vi } from "vitest";
import { step as correctStep } from "../../elector/step.ts";
import type { ElectorState, ElectorStep, Reason, StepFunction } from "../../elector/types.ts";
import { everyMutant } from "../../mutants/mutants.ts";
import { textOf } from "../values.ts";
import { timingMutants } from "../../mutants/scouting.ts";
import { drawInteger, createPrng } from "../../cluster/prng.ts";
import { nextMessage } from "../../cluster/world.ts";
import { electionDriver, INPUTS } from "./driver.ts";

// The random walks can be slow on a busy machine.
vi.setConfig({ testTimeout: 60_000 });

const SERVERS = ["S1", "S2", "S3"];

const ZERO = { "#map": SERVERS.map((name) => [name, 0] as const) };
const start: PlainState = { currentTerm: ZERO, quorumSetting: ZERO };

/**
 * Every possible step for three servers, weighted so that message deliveries are more frequent than faults.
 */
const candidateSteps: readonly PlainStep[] = Object.keys(INPUTS).flatMap((action) =>
  SERVERS.flatMap((i) =>
    SERVERS.filter((j) => j !== i).flatMap((j): readonly PlainStep[] => {
      const args = { i, j, quorum: j === "S1" ? 0 : 1 };
      const weight = action.startsWith("Apply") && action.endsWith("Event") ? 12 : 1;
      return Array.from({ length: weight }, () => ({ action, args, before: start, after: start }));
    }),
  ),
);

/** Matches the action and server at the start of a rejection that is caused by a property violation. */
const VIOLATION = /^\w+: S\d: /u;

/** Returns the first violation on a random walk, or null if there is none. */
const violationForSeed = (step: StepFunction, seed: number, steps = 150): string | null => {
  const driver = electionDriver(step);
  let world = driver.initial(start);
  let random = createPrng(seed);
  for (let stepCount = 0; stepCount < steps;) {
    const draw = drawInteger(random, { min: 0, max: candidateSteps.length - 1 });
    random = draw.random;
    const candidate = candidateSteps[draw.value];
    if (candidate === undefined) continue;
    const next = nextMessage(world.world, textOf(candidate.args["j"]), textOf(candidate.args["i"]));
    const action = candidate.action.endsWith("Event") && next ? `Apply${next.kind}Event` : candidate.action;
    const result = driver.perform?.(world, { ...candidate, action }) ?? "";
    if (typeof result === "string") {
      if (VIOLATION.test(result)) return result;
      continue;
    }
    stepCount += 1;
    world = result.world;
  }
  return null;
};

const firstViolation = (step: StepFunction): string | null => {
  for (let seed = 1; seed <= 60; seed += 1) {
    const violation = violationForSeed(step, seed);
    if (violation !== null) return violation;
  }
  return null;
};

/** The first violation that the monitor must report for each mutant. */
const EXPECTED_VIOLATIONS: Readonly<Record<string, RegExp>> = {
  "leaves-timers-running": /: S\d: a .* did not cancel its .* timer \(protocol 1\.3, 1\.5\)$/,
  "never-checks-leader":
    /: S\d: a Follower with a leader has no HEARTBEAT_CHECK timer running \(protocol 1\.5\)$/,
  "broadcasts-once": /: S\d: a Leader has no HEARTBEAT_BROADCAST timer running \(protocol 1\.5\)$/,
  "never-counts-out-election": /: S\d: a Candidate has no ELECTION_RESULT timer running \(protocol 1\.5\)$/,
  "scouts-without-end": /^StartScouting: S\d: a Follower has no SCOUTING_RESULT timer running/,
  "never-tries-again":
    /: S\d: a Follower has no INITIAL_WAIT or RANDOM_WAIT timer running \(protocol 1\.5\)$/,
  "gives-up-at-first-check":
    /: S\d: the leader timeout is 0 ms, expected 20000 ms \(protocol 1\.6, see .*step\.ts:\d+\)$/,
  "waits-for-ever": /: S\d: the leader timeout never expires, expected 20000 ms /,
  "waits-twice-as-long": /: S\d: the leader timeout is 40000 ms, expected 20000 ms /,
  "loses-leader-quietly":
    /: S\d: last reported Follower with leader S\d in term \d+ to its listeners, but is .* Nil/,
  "forgets-to-stamp":
    /^ApplyLeaderHeartbeatEvent: S\d: the leader timeout is 19\d+ ms, .* see lastLeaderHeartbeat/,
};

describe("the monitor for properties that the spec cannot express", () => {
  test("reports no violation for the correct elector on random walks with all faults", () => {
    expect(firstViolation(correctStep)).toBeNull();
  });

  test("has an expected violation in this file for every timing mutant", () => {
    expect(Object.keys(EXPECTED_VIOLATIONS)).toEqual([
      ...timingMutants.map(({ name }) => name),
      "forgets-to-stamp",
    ]);
  });

  test.each(Object.entries(EXPECTED_VIOLATIONS))("detects the mutant %s", (name, pattern) => {
    const mutantStep = everyMutant.find((mutant) => mutant.name === name)?.step ?? correctStep;
    expect(firstViolation(mutantStep)).toMatch(pattern);
  });

  /** Returns the correct step function with some of its results overridden. */
  const mutate =
    (override: (result: ElectorStep, before: ElectorState) => Partial<ElectorStep> | null): StepFunction =>
    (state, input) => {
      const result = correctStep(state, input);
      return { ...result, ...override(result, state) };
    };
  const withReason = ({ state }: ElectorStep, reason: Reason) => ({ state: { ...state, reason } });

  test.each<[string, StepFunction, RegExp]>([
    [
      "a vote that triggers a notification",
      mutate(({ state, action, output }) =>
        action?.name === "ApplyElectionProposalEvent" && output.message !== null && !output.stateChanged
          ? { state: { ...state, age: state.age + 1 }, output: { ...output, stateChanged: true } }
          : null,
      ),
      /^ApplyElectionProposalEvent: S\d: notifies its listeners although its state has not changed \(protocol 1\.2\)$/,
    ],
    [
      "a heartbeat check that outlives its timeout",
      mutate(({ action, output }) =>
        action?.name === "HeartbeatTimeout" ? { output: { ...output, cancelAllTimers: false } } : null,
      ),
      /^HeartbeatTimeout: S\d: a Follower did not cancel its HEARTBEAT_CHECK timer/,
    ],
    [
      "an age that is not incremented",
      mutate(({ state }) => ({ state: { ...state, age: 1 } })),
      /: S\d: its age is 1 after \d+ state change notifications \(protocol 1\.2\)$/,
    ],
    [
      "a scouting node that keeps the reason for its earlier loss",
      mutate((result, { reason }) =>
        result.action?.name === "StartScouting" ? withReason(result, reason) : null,
      ),
      /^StartScouting: S\d: reports the reason [A-Z_]+, expected NONE \(protocol 1\.1, 1\.5\)$/,
    ],
    [
      "a preempted leader that reports a lost quorum",
      mutate((result) =>
        result.state.reason === "LEADER_PREEMPTED" ? withReason(result, "QUORUM_NOT_ACHIEVED") : null,
      ),
      /Response.*: S\d: reports the reason QUORUM_NOT_ACHIEVED, expected LEADER_PREEMPTED \(protocol 1\.1, 1\.5\)$/,
    ],
  ])("detects %s", (_, mutantStep, pattern) => {
    expect(firstViolation(mutantStep)).toMatch(pattern);
  });
});
