import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { serverNames } from "../cluster/world.ts";
import { randomScenario, simulate } from "../election/simulate.ts";
import { runScenario } from "../election/scenario.ts";
import * as e from "../elector/fixtures/examples.ts";
import { step } from "../elector/step.ts";
import type {
  ElectorEvent,
  ElectorInput,
  ElectorState,
  MessageKind,
  StepFunction,
  TimerKind,
} from "../elector/types.ts";
import { everyMutant, transitionMutants } from "./mutants.ts";
import { disabledActionMutants } from "./lifecycle.ts";

// Checks that every mutant differs from the correct elector and from every other mutant, both on reachable
// inputs and on synthetic ones.

interface TestInput {
  readonly state: ElectorState;
  readonly input: ElectorInput;
}

const TIMERS: readonly TimerKind[] = [
  ...(["INITIAL_WAIT", "RANDOM_WAIT", "ELECTION_RESULT"] as const),
  ...(["HEARTBEAT_CHECK", "HEARTBEAT_BROADCAST", "SCOUTING_RESULT"] as const),
];

/** Additional inputs to try in every state, like the negative tests in model-based testing. */
const unpromptedEvents: readonly ElectorEvent[] = [
  ...TIMERS.map((kind) => e.timer(kind)),
  { kind: "start" },
  { kind: "stop" },
];

const SCHEDULES = 12;

/** The timeout allows for a busy machine. */
const TIMEOUT_MS = 120_000;

/** Returns times for a follower's heartbeat check: before, at and after the timeout. */
const heartbeatCheckTimes = ({
  lastLeaderHeartbeat,
  leaderInactivityInterval,
}: ElectorState): readonly number[] =>
  [0.5, 1, 1.5, 3].map((factor) => lastLeaderHeartbeat + factor * leaderInactivityInterval);

const SCENARIOS = path.join(import.meta.dirname, "..", "election", "scenarios");

/**
 * Collects the inputs that correct electors receive in scenarios and random schedules, plus the inputs for
 * disabled actions in each of their states.
 */
const collectReachableInputs = (): readonly TestInput[] => {
  const testInputs = new Map<string, TestInput>();
  const add = (testInput: TestInput): void => {
    const { state, input } = testInput;
    const silence = (input.now - state.lastLeaderHeartbeat) / state.leaderInactivityInterval;
    const key = JSON.stringify([
      { ...state, age: 0, lastLeaderHeartbeat: 0 },
      input.event,
      [input.now > state.lastLeaderHeartbeat, silence >= 1, silence >= 2],
    ]);
    if (!testInputs.has(key)) testInputs.set(key, testInput);
  };
  const recordingStep: StepFunction = (state, input) => {
    add({ state, input });
    for (const event of unpromptedEvents) add({ state, input: { event, now: input.now } });
    for (const now of heartbeatCheckTimes(state))
      add({ state, input: { event: e.timer("HEARTBEAT_CHECK"), now } });
    return step(state, input);
  };
  for (let seed = 1; seed <= SCHEDULES; seed += 1) {
    const nodes = serverNames(seed % 4 === 0 ? 5 : 3);
    const schedule = { nodes, seed, steps: 150, faults: seed % 3 > 0 };
    simulate({
      ...randomScenario({ ...schedule, memory: seed % 3 > 1 ? "volatile" : "durable" }),
      step: recordingStep,
    });
  }
  for (const name of readdirSync(SCENARIOS)
    .filter((entry) => entry.endsWith(".scenario"))
    .sort()) {
    const file = path.join(SCENARIOS, name);
    runScenario({ file, text: readFileSync(file, "utf8") }, { step: recordingStep });
  }
  return [...testInputs.values()];
};

const KINDS: readonly MessageKind[] = [
  ...(["ElectionProposal", "ElectionResponse", "LeaderHeartbeat", "HeartbeatResponse"] as const),
  ...(["ScoutingRequest", "LeadershipCession"] as const),
];

/** Every kind of elector state combined with every kind of input, whether reachable or not. */
const syntheticInputs: readonly TestInput[] = [
  ...[e.dormant(), e.dormant({ term: 7 }), e.follower(), e.following("S2"), e.voted("S2"), e.scouting()],
  ...[e.scouting({ S1: true, S2: true }), e.scouting({ S1: true, S2: false, S3: false })],
  ...[e.candidate(), e.candidate(["S1", "S2"]), e.candidate(["S1", "S2", "S3"]), e.leader()],
  ...[e.leader(["S1", "S2", "S3", "S4"]), { ...e.follower(), quorum: 1 }],
].flatMap((state) =>
  [
    ...unpromptedEvents,
    ...["S2", "S3", "S4"].flatMap((from): readonly ElectorEvent[] => [
      ...KINDS.flatMap((kind) => [4, 5, 6, 9].map((term) => e.message(from, kind, term))),
      ...[true, false].flatMap((yes) => [e.scoutingResponseEvent(from, yes), e.nodeStatus(from, yes)]),
      { kind: "nodeAvailable", node: from },
      { kind: "nodeUnavailable", node: from },
    ]),
    ...[0, 1, 5].map((quorum): ElectorEvent => ({ kind: "setQuorum", quorum })),
  ]
    .map((event): TestInput => ({ state, input: { event, now: 25_000 } }))
    .concat(
      heartbeatCheckTimes(state).map((now) => ({ state, input: { event: e.timer("HEARTBEAT_CHECK"), now } })),
    ),
);

/**
 * Describes where and how a step function differs from the correct one. Equivalent functions have the same
 * fingerprint.
 */
const fingerprint = (mutantStep: StepFunction, cases: readonly InputWithResult[]): string =>
  cases
    .flatMap(({ state, input, expected }, index) => {
      const actual = mutantStep(state, input);
      if (JSON.stringify(actual) === expected) return [];
      const text = JSON.stringify(sortKeys(actual));
      return text === JSON.stringify(sortKeys(step(state, input))) ? [] : [`${index} ${text}`];
    })
    .join("\n");

interface InputWithResult extends TestInput {
  readonly expected: string;
}

const sortKeys = (value: unknown): unknown => {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(sortKeys);
  return Object.entries(value)
    .map(([name, part]) => [name, sortKeys(part)] as const)
    .sort(([left], [right]) => (left < right ? -1 : 1));
};

const findEquivalentGroups = (testInputs: readonly TestInput[]): readonly (readonly string[])[] => {
  const cases = testInputs.map((testInput) => ({
    ...testInput,
    expected: JSON.stringify(step(testInput.state, testInput.input)),
  }));
  const groups = new Map<string, string[]>();
  for (const { name, step: mutantStep } of [{ name: "the correct elector", step }, ...everyMutant]) {
    const text = fingerprint(mutantStep, cases);
    groups.set(text, [...(groups.get(text) ?? []), name]);
  }
  return [...groups.values()].filter(({ length }) => length > 1);
};

test("mutant names are unique and kebab-case, and descriptions cite the rule that is violated", () => {
  const names = everyMutant.map(({ name }) => name);
  expect(names.length).toBeGreaterThanOrEqual(100);
  expect(new Set(names).size).toBe(names.length);
  for (const { name, description } of everyMutant) {
    expect(name).toMatch(/^[a-z]+(-[a-z]+)+$/);
    expect(description, name).toMatch(/\((1\.\d|E\d)/);
  }
});

describe("on inputs that are reachable in random schedules", () => {
  test(
    "all mutants are distinguishable, except one that no run can expose",
    { tags: "nightly", timeout: TIMEOUT_MS },
    () => {
      const testInputs = collectReachableInputs();
      expect(testInputs.length).toBeGreaterThan(5000);
      // Links are FIFO, so a leader's cessions of earlier terms arrive before any message of its current
      // term.
      expect(findEquivalentGroups(testInputs)).toEqual([["the correct elector", "obeys-old-cession"]]);
    },
  );

  test("mutants that enable a disabled action behave correctly on the inputs that a simulation sends", () => {
    const schedule = randomScenario({ nodes: serverNames(3), seed: 4, steps: 300, faults: true });
    const expected = simulate(schedule);
    // The exception is gives-nobody-up: a heartbeat check may still be scheduled after the tentative leader
    // becomes unavailable.
    const candidates = disabledActionMutants.slice(0, 11).filter(({ name }) => name !== "gives-nobody-up");
    expect(candidates.at(-1)?.name).toBe("stops-twice");
    for (const { name, step: mutantStep } of candidates)
      expect(simulate({ ...schedule, step: mutantStep }), name).toEqual(expected);
  });
});

test(
  "all mutants are distinguishable on synthetic inputs",
  () => {
    expect(findEquivalentGroups(syntheticInputs)).toEqual([]);
  },
  TIMEOUT_MS,
);

test("the transition mutants also ignore their own messages, term 0, and unknown nodes", () => {
  for (const { step: mutantStep, name } of transitionMutants)
    for (const state of [e.dormant(), e.scouting(), e.voted("S2"), e.candidate(), e.leader()])
      for (const event of [
        ...KINDS.flatMap((kind) => [
          e.message("S1", kind, 9),
          e.message("S2", kind, 0),
          e.message("S9", kind, 9),
        ]),
        ...[
          e.scoutingResponseEvent("S1", true),
          e.scoutingResponseEvent("S9", true),
          e.nodeStatus("S9", false),
        ],
      ]) {
        const input = { event, now: 2000 };
        expect(mutantStep(state, input), name).toEqual(step(state, input));
      }
});
