import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { createElector } from "./create.ts";
import { exampleNodes } from "./fixtures/examples.ts";
import { type Invariant, violatedByState, violatedByStep } from "./fixtures/invariants.ts";
import { step } from "./step.ts";
import { type ElectorEvent, type ElectorState, type MessageKind, TIMER_KINDS } from "./types.ts";

// Feeds arbitrary inputs, including impossible ones, to a single elector.

const node = fc.constantFrom(...exampleNodes, "S9");
const term = fc.nat({ max: 6 });
const kinds: readonly MessageKind[] = [
  "ElectionProposal",
  "ElectionResponse",
  "LeaderHeartbeat",
  "HeartbeatResponse",
  "ScoutingRequest",
  "ScoutingResponse",
  "LeadershipCession",
  "NodeStatus",
];
const messageEvent = fc.record({
  kind: fc.constant("message" as const),
  from: node,
  message: fc.record({
    kind: fc.constantFrom(...kinds),
    term,
    willVote: fc.boolean(),
    isAvailable: fc.boolean(),
  }),
});
const eventArbitrary: fc.Arbitrary<ElectorEvent> = fc.oneof(
  { weight: 12, arbitrary: messageEvent },
  {
    weight: 6,
    arbitrary: fc.record({ kind: fc.constant("timer" as const), timer: fc.constantFrom(...TIMER_KINDS) }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constantFrom("nodeAvailable" as const, "nodeUnavailable" as const),
      node,
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({ kind: fc.constant("setQuorum" as const), quorum: fc.nat({ max: 5 }) }),
  },
  { weight: 1, arbitrary: fc.constantFrom<ElectorEvent>({ kind: "start" }, { kind: "stop" }) },
);
const inputs = fc.array(fc.tuple(eventArbitrary, fc.nat({ max: 25000 })), { minLength: 1, maxLength: 60 });

const initial: ElectorState = step(createElector({ self: "S1", nodes: exampleNodes }), {
  event: { kind: "start" },
  now: 0,
}).state;

type StepCallback = (before: ElectorState, event: ElectorEvent, now: number) => ElectorState;

const runEvents = (events: readonly (readonly [ElectorEvent, number])[], onStep: StepCallback): void => {
  let state = initial;
  let now = 0;
  for (const [event, elapsed] of events) {
    now += elapsed;
    state = onStep(state, event, now);
  }
};

const deepFreeze = <T>(value: T): T => {
  if (typeof value === "object" && value !== null) Object.values(Object.freeze(value)).forEach(deepFreeze);
  return value;
};

describe("for any input sequence", () => {
  test("the state and step invariants hold", async () => {
    await fc.assert(
      fc.property(inputs, (events) => {
        runEvents(events, (before, event, now) => {
          const { state } = step(before, { event, now });
          const violated: readonly Invariant[] = [
            ...violatedByState(state),
            ...violatedByStep(before, state),
          ];
          expect(violated).toEqual([]);
          return state;
        });
      }),
      { numRuns: 2000 },
    );
  });

  test("every role is reached, so the invariants are not tested vacuously", async () => {
    const roles = new Set<string>();
    await fc.assert(
      fc.property(inputs, (events) => {
        runEvents(events, (before, event, now) => {
          const { state } = step(before, { event, now });
          roles.add(state.role);
          return state;
        });
      }),
      { numRuns: 2000, seed: 1 },
    );
    expect([...roles].sort()).toEqual(["Candidate", "Dormant", "Follower", "Leader"]);
  });

  test("step is pure and deterministic, and its outputs are well formed", async () => {
    await fc.assert(
      fc.property(inputs, (events) => {
        runEvents(events, (before, event, now) => {
          const input = deepFreeze({ event, now });
          const result = step(deepFreeze(before), input);
          expect(step(before, input)).toEqual(result);
          expect(result.output.message === null).toBe(result.output.destination === null);
          expect(result.state.age - before.age).toBe(result.output.stateChanged ? 1 : 0);
          if (result.action === null) expect(result.state).toBe(before);
          return result.state;
        });
      }),
    );
  });
});
