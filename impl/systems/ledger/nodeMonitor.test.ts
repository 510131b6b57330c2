import { expect, test } from "vitest";
import { broker, type Broker } from "../../broker/core.ts";
import { BROKER_LIMITS } from "../../broker/limits.ts";
import { runBrokerScenario } from "../../broker/scenario.ts";
import { createBrokerDisk } from "../../broker/simulate.ts";
import type { Core, Tasks } from "../../cluster/core.ts";
import { TIMER_KINDS } from "../../elector/types.ts";
import { createNodeMonitor } from "./nodeMonitor.ts";

const SCENARIO =
  "nodes 3\nwait S1 1000\nrun 1100\nassign b\nassign a\nrun 100\nrollover S1\nquorum S1 2\nstop S3\nrun 100\nexpect S1 term 1\n";

type Fault = (core: Core<Broker>) => Partial<Core<Broker>>;

const firstViolation = (fault: Fault): string | undefined => {
  const violations: string[] = [];
  const monitor = createNodeMonitor((text) => violations.push(text));
  runBrokerScenario(
    { file: "test.scenario", text: SCENARIO },
    { monitor: (core) => monitor({ ...core, ...fault(core) }) },
  );
  return violations[0];
};

const inTasks =
  (change: (tasks: Tasks<Broker>) => Partial<Tasks<Broker>>): Fault =>
  () => ({ tasks: (tasks) => ({ ...tasks, ...change(tasks) }) });

const ignoring =
  (kind: string): Fault =>
  (core) => ({
    step: (state, input) =>
      input.event.kind === kind
        ? { state, action: null, output: { cancelledTimers: [], timers: [], messages: [] } }
        : core.step(state, input),
  });

test("correct nodes violate nothing", () => {
  expect(firstViolation(() => ({}))).toBeUndefined();
});

test("a node rolls over a full file only after it has healed, because its memory is empty before", () => {
  const violations: string[] = [];
  const core = createNodeMonitor((text) => violations.push(text))(broker);
  const start = { event: { kind: "start" }, now: 0 } as const;
  const disk = createBrokerDisk({ nodes: ["S1"] });
  const created = core.create(
    { self: "S1", nodes: ["S1"], peers: [] },
    { ...disk, log: { ...disk.log, records: BROKER_LIMITS.recordsPerFile } },
  );
  const { state } = core.step(created, start);
  expect(core.step(state, start).action).toBeNull();
  const healed = { ...state, ledger: { ...state.ledger, fsm: "FOL_HEALED", status: "ACTIVE" } } as const;
  expect(core.step(healed, start).action?.name).toBe("Rollover");
  expect(violations).toEqual([]);
});

test.each<[string, Fault]>([
  ["has no INITIAL_WAIT or RANDOM_WAIT timer", inTasks(() => ({ cancelledTimers: TIMER_KINDS }))],
  ["did not cancel its SCOUTING_RESULT", inTasks(() => ({ cancelledTimers: [] }))],
  [
    "does not arm its REQUEST",
    inTasks(({ timers }) => ({ timers: timers.filter((timer) => timer !== "REQUEST") })),
  ],
  ["wrongly arms its WATCHDOG", inTasks(({ timers }) => ({ timers: [...timers, "WATCHDOG"] }))],
  ["loses its WATCHDOG", inTasks((tasks) => ({ cancelledTimers: [...tasks.cancelledTimers, "WATCHDOG"] }))],
  [
    "does not cancel its WATCHDOG",
    inTasks((tasks) => ({ cancelledTimers: tasks.cancelledTimers.filter((timer) => timer !== "WATCHDOG") })),
  ],
  ["in the wrong order", inTasks(({ messages }) => ({ messages: messages.toReversed() }))],
  ["does not exit in the state STOPPED", inTasks(() => ({ exits: false }))],
  ['is decoded as "malformed"', () => ({ decode: () => "malformed" })],
  [
    "INITIAL_WAIT timer fires after 10000 ms, expected",
    (core) => ({ timer: (_, disk) => core.timer("REQUEST", disk) }),
  ],
  [
    "starts in term 5",
    (core) => ({ create: (node, disk) => core.create(node, { ...disk, repaired: { votedIn: 5 } }) }),
  ],
  ["does not start a new ledger file", ignoring("rollover")],
  ["does not set the quorum", ignoring("setQuorum")],
  ["does not act exactly on the requests", ignoring("assign")],
  [
    "does not keep its queues sorted",
    (core) => ({
      step: (state, input) => {
        const result = core.step(state, input);
        const { ledger } = result.state;
        const memory = { ...ledger.memory, queues: ledger.memory.queues.toReversed() };
        return { ...result, state: { ...result.state, ledger: { ...ledger, memory } } };
      },
    }),
  ],
  ["ignores a request to stop", ignoring("stop")],
  [
    "notifications of its elector",
    (core) => ({ step: (state, input) => ({ ...core.step(state, input), action: null }) }),
  ],
])("reports a faulty node: %s", (text, fault) => {
  expect(firstViolation(fault)).toContain(text);
});
