import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { channelKey, deliver, handleEvent, serverNames, stateOf } from "../cluster/world.ts";
import { step } from "../elector/step.ts";
import type { ElectorEvent } from "../elector/types.ts";
import { election, createElectionCore, type EventOutcome, type World } from "./core.ts";
import { createStartedWorld } from "./simulate.ts";

const nodes = serverNames(3);
const initialTimeout: ElectorEvent = { kind: "timer", timer: "INITIAL_WAIT" };

describe("createStartedWorld", () => {
  test("starts every elector as a follower with its configured term and quorum", () => {
    const world = createStartedWorld({ nodes, terms: { S2: 4 }, quorum: { S3: 1 } });
    const summaries = nodes
      .map((node) => stateOf(world, node))
      .map(({ role, reason, term, quorum, age }) => [role, reason, term, quorum, age]);
    expect(summaries).toEqual([
      ["Follower", "STARTED", 0, 0, 1],
      ["Follower", "STARTED", 4, 0, 1],
      ["Follower", "STARTED", 0, 1, 1],
    ]);
  });

  test("creates an empty channel for every ordered pair of nodes", () => {
    expect(createStartedWorld({ nodes: ["A", "B"] }).channels).toEqual({ "A>B": [], "B>A": [] });
    expect(Object.keys(createStartedWorld({ nodes }).channels)).toHaveLength(6);
    expect(createStartedWorld({ nodes: ["S1"] }).channels).toEqual({});
  });
});

describe("handleEvent and deliver", () => {
  const { world, sent } = handleEvent(createStartedWorld({ nodes }), "S1", {
    event: initialTimeout,
    now: 1,
    core: election,
  });

  test("a broadcast sends a message with a unique id to every peer", () => {
    const message = { kind: "ScoutingRequest", term: 1 };
    expect(sent).toEqual([
      { id: "S1.1", to: "S2", message },
      { id: "S1.2", to: "S3", message },
    ]);
    expect(world.channels[channelKey("S1", "S3")]).toEqual([{ id: "S1.2", message }]);
  });

  test("a delivery takes the oldest message, and sends the response in the opposite direction", () => {
    const afterSecondRound = handleEvent(world, "S1", {
      event: initialTimeout,
      now: 2,
      core: election,
    }).world;
    const outcome = deliver(afterSecondRound, { from: "S1", to: "S2", now: 3, core: election });
    expect(outcome).toMatchObject({
      received: { id: "S1.1" },
      action: { name: "ApplyScoutingRequestEvent", args: { i: "S2", j: "S1" } },
      sent: [{ id: "S2.1", to: "S1" }],
    });
    expect(outcome?.world.channels["S1>S2"]?.map(({ id }) => id)).toEqual(["S1.3"]);
    expect(outcome?.world.channels["S2>S1"]?.map(({ id }) => id)).toEqual(["S2.1"]);
  });

  test("an empty channel delivers nothing", () => {
    expect(deliver(world, { from: "S2", to: "S1", now: 3, core: election })).toBeUndefined();
  });

  test("the caller can supply the step function", () => {
    const noOpStep: typeof step = (state) => ({
      state,
      action: null,
      output: { stateChanged: false, message: null, destination: null, timer: null, cancelAllTimers: false },
    });
    const outcome = deliver(world, { from: "S1", to: "S2", now: 3, core: createElectionCore(noOpStep) });
    expect(outcome).toMatchObject({ action: null, sent: [] });
    expect(outcome?.world.channels["S1>S2"]).toEqual([]);
  });

  test("an event for an unknown node throws", () => {
    expect(() => handleEvent(world, "S9", { event: initialTimeout, now: 1, core: election })).toThrow(
      "no node S9",
    );
  });
});

const deepFreeze = <T>(value: T): T => {
  if (typeof value === "object" && value !== null && !Object.isFrozen(value))
    Object.values(Object.freeze(value)).forEach(deepFreeze);
  return value;
};

test("for any order of events, ids are unique, channels are FIFO, and no world is mutated", async () => {
  const pair = fc.tuple(fc.constantFrom(...nodes), fc.constantFrom(...nodes));
  await fc.assert(
    fc.property(fc.array(pair, { maxLength: 80 }), (pairs) => {
      let world: World = deepFreeze(createStartedWorld({ nodes }));
      const sentIds = new Set<string>();
      const lastDelivered: Record<string, number> = {};
      pairs.forEach(([from, to], now) => {
        // A pair that names the same node twice fires that node's wait timer.
        const outcome: EventOutcome | undefined =
          from === to
            ? handleEvent(world, to, { event: initialTimeout, now, core: election })
            : deliver(world, { from, to, now, core: election });
        if (outcome === undefined) return;
        for (const { id } of outcome.sent) expect(sentIds.has(id)).toBe(false);
        outcome.sent.forEach(({ id }) => sentIds.add(id));
        if (outcome.received !== undefined) {
          const number = Number(outcome.received.id.split(".")[1]);
          expect(number).toBeGreaterThan(lastDelivered[channelKey(from, to)] ?? 0);
          lastDelivered[channelKey(from, to)] = number;
        }
        world = deepFreeze(outcome.world);
      });
    }),
  );
});
