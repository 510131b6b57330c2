import { describe, expect, test } from "vitest";
import { toQueues } from "./queues.ts";
import { createLedger, step } from "./step.ts";
import { appendRecord, emptyLog, toRecord } from "./log.ts";
import type { Advisory, LedgerEvent, LedgerMessage, LedgerState, Log } from "./types.ts";

// Tests one server of three with messages from its peers. See docs/blazingmq/protocol.md, sections 3.4 and
// 3.5.

const nodes = ["S1", "S2", "S3"];

const startLedger = (log: Log = emptyLog(1)): LedgerState =>
  step(createLedger({ self: "S1", nodes, peers: ["S2", "S3"] }, log), { kind: "start" }).state;

/** Applies events, and returns the final state and all messages sent. */
const applyEvents = (state: LedgerState, ...events: readonly LedgerEvent[]) => {
  const sent: LedgerMessage[] = [];
  let current = state;
  for (const event of events) {
    const result = step(current, event);
    sent.push(...result.messages.map(({ message }) => message));
    current = result.state;
  }
  return { state: current, sent, kinds: sent.map(({ kind }) => kind) };
};

const from = (node: string, message: LedgerMessage): LedgerEvent => ({
  kind: "message",
  from: node,
  message,
});
const becomeLeader: LedgerEvent = { kind: "leader", leader: "S1", term: 1 };
const followS2: LedgerEvent = { kind: "leader", leader: "S2", term: 1 };
const registration = (node: string, term = 0, sequence = 0): LedgerEvent =>
  from(node, { kind: "RegistrationRequest", session: 0, lsn: [term, sequence] });
const ack = (node: string, sequence: number): LedgerEvent => from(node, { kind: "Ack", lsn: [1, sequence] });
const assign = (queue: string): LedgerEvent => ({ kind: "assign", queue, apps: ["b", "a"] });

const clusterState = (queues: Readonly<Record<string, readonly string[]>>) => ({
  queues: toQueues(Object.entries(queues)),
  partitions: [{ primary: "S2", lease: 1 }],
});
const snapshot = (sequence: number): LedgerEvent =>
  from("S2", {
    kind: "Snapshot",
    lsn: [1, sequence],
    advisory: { kind: "snapshot", state: clusterState({ old: [] }) },
  });
const queue: Advisory = { kind: "queue", queue: "new", apps: [] };
const update = (sequence: number): LedgerEvent =>
  from("S2", { kind: "Update", lsn: [1, sequence], advisory: queue });
const commit = (sequence: number, committed: number): LedgerEvent =>
  from("S2", { kind: "Commit", lsn: [1, sequence], committed: [1, committed] });

describe("a leader", () => {
  const healed = applyEvents(startLedger(), becomeLeader, registration("S2"), ack("S2", 1)).state;

  test("collects LSNs, sends a snapshot once it has a quorum, and becomes active when the snapshot commits", () => {
    const elected = applyEvents(startLedger(), becomeLeader);
    expect([elected.state.fsm, elected.state.status]).toEqual(["LDR_HEALING_STG1", "PASSIVE"]);
    const registered = applyEvents(elected.state, registration("S2"));
    expect(registered.kinds).toEqual(["RegistrationResponse", "Snapshot"]);
    expect(registered.state.fsm).toBe("LDR_HEALING_STG3");
    expect(applyEvents(registered.state, assign("q")).sent).toEqual([]);
    expect([healed.fsm, healed.status]).toEqual(["LDR_HEALED", "ACTIVE"]);
    expect(healed.memory.partitions).toEqual([{ primary: "S1", lease: 1 }]);
  });

  test("commits a record exactly once, when a quorum acknowledges it", () => {
    const issued = applyEvents(healed, assign("q"));
    expect(Object.fromEntries(issued.state.memory.queues)).toEqual({});
    const committed = applyEvents(issued.state, ack("S3", 3));
    expect(committed.kinds).toEqual(["Commit"]);
    expect(Object.fromEntries(committed.state.memory.queues)).toEqual({ q: ["a", "b"] });
    expect(applyEvents(committed.state, ack("S2", 3)).sent).toEqual([]);
  });

  test("commits pending records when the quorum is lowered", () => {
    const pending = applyEvents(healed, assign("q")).state;
    expect(applyEvents(pending, { kind: "setQuorum", quorum: 1 }).kinds).toEqual(["Commit"]);
  });

  test("fetches the state from a follower with a higher LSN", () => {
    const fetching = applyEvents(startLedger(), becomeLeader, registration("S2", 0, 5));
    expect([fetching.state.fsm, fetching.state.source]).toEqual(["LDR_HEALING_STG2", "S2"]);
    expect(fetching.kinds.at(-1)).toBe("StateRequest");
    const followerState = clusterState({ kept: [] });
    const response = from("S2", {
      kind: "StateResponse",
      session: 0,
      ok: true,
      lsn: [0, 5],
      state: followerState,
    });
    expect(applyEvents(fetching.state, response).state.log.state).toEqual(followerState);
  });

  test("sends another snapshot to a follower that registers late (#1634)", () => {
    const waiting = applyEvents(startLedger(), becomeLeader, registration("S2")).state;
    expect(applyEvents(waiting, registration("S3")).kinds).toEqual(["RegistrationResponse", "Snapshot"]);
  });

  test("takes over the partitions of an unavailable node, with a new lease", () => {
    const fetching = applyEvents(startLedger(), becomeLeader, registration("S2", 0, 5)).state;
    const response = from("S2", {
      kind: "StateResponse",
      session: 0,
      ok: true,
      lsn: [0, 5],
      state: clusterState({}),
    });
    const active = applyEvents(fetching, response, ack("S2", 1)).state;
    expect(active.memory.partitions).toEqual([{ primary: "S2", lease: 1 }]);
    const afterLoss = applyEvents(active, { kind: "nodeUnavailable", node: "S2" });
    expect(afterLoss.state.log.state.partitions).toEqual([{ primary: "S1", lease: 2 }]);
  });
});

describe("a follower", () => {
  test("registers, and heals when a snapshot is committed", () => {
    const following = applyEvents(startLedger(), followS2);
    expect(following.kinds).toEqual(["RegistrationRequest"]);
    const healed = applyEvents(following.state, snapshot(1), commit(2, 1));
    expect(healed.kinds).toEqual(["Ack"]);
    expect([healed.state.fsm, Object.fromEntries(healed.state.memory.queues)]).toEqual([
      "FOL_HEALED",
      { old: [] },
    ]);
  });

  test("accepts no update before the snapshot for its term", () => {
    const early = applyEvents(startLedger(), followS2, update(1), commit(2, 1));
    expect([early.kinds, early.state.fsm]).toEqual([["RegistrationRequest"], "FOL_WAITING"]);
  });

  test("ignores old records, duplicates, and records from other leaders", () => {
    const accepted = applyEvents(startLedger(), followS2, snapshot(2)).state;
    for (const event of [snapshot(2), snapshot(1), { ...update(3), from: "S3" } as LedgerEvent])
      expect(applyEvents(accepted, event).sent).toEqual([]);
  });

  test("terminates its process if it would have to give up a partition", () => {
    const leading = applyEvents(startLedger(), becomeLeader, registration("S2"), ack("S2", 1)).state;
    const deposed = applyEvents(leading, { kind: "leader", leader: null, term: 1 }, { ...followS2, term: 2 });
    const advisory = { kind: "snapshot", state: clusterState({}) } as const;
    const snapshotMessage = from("S2", { kind: "Snapshot", lsn: [2, 1], advisory });
    expect(applyEvents(deposed.state, snapshotMessage).state.fsm).toBe("DEPOSED");
  });

  test("starts a new file with the committed state, followed by the uncommitted records", () => {
    const pending = applyEvents(startLedger(), followS2, snapshot(1), commit(2, 1), update(3)).state;
    const { log } = applyEvents(pending, { kind: "rollover" }).state;
    expect([log.lsn, log.records, Object.fromEntries(log.state.queues)]).toEqual([
      [1, 3],
      2,
      { old: [], new: [] },
    ]);
  });

  test("recovers only its log after a restart", () => {
    const { log } = applyEvents(startLedger(), followS2, snapshot(1), commit(2, 1)).state;
    const restarted = startLedger(log);
    expect([restarted.term, restarted.lsn, Object.fromEntries(restarted.memory.queues)]).toEqual([
      1,
      [1, 0],
      {},
    ]);
  });
});

describe("statuses", () => {
  const status = (node: string, isAvailable: boolean): LedgerEvent => ({
    kind: "nodeStatus",
    node,
    isAvailable,
  });
  const primaryStatus = (isActive: boolean): LedgerEvent => ({
    kind: "primaryStatus",
    partition: 0,
    isActive,
  });
  const withPrimary = (primary: string, lease: number): Advisory => ({
    kind: "snapshot",
    state: { queues: [], partitions: [{ primary, lease }] },
  });
  const reconnect = (["nodeUnavailable", "nodeAvailable"] as const).map((kind) => ({ kind, node: "S2" }));

  test.each([
    ["keeps an available primary", "S2", [status("S2", true)], { primary: "S2", lease: 1 }],
    ["replaces a primary whose status is unknown", "S2", [status("S1", true)], { primary: "S1", lease: 2 }],
    [
      "forgets a status with its connection",
      "S2",
      [status("S2", true), ...reconnect],
      { primary: "S1", lease: 2 },
    ],
    ["takes a new lease while it is starting", "S1", [status("S1", false)], { primary: "S1", lease: 2 }],
  ])("a new leader %s", (_, primary, events, partition) => {
    const ledger = startLedger(appendRecord(emptyLog(1), toRecord([1, 1], withPrimary(primary, 1))));
    const { state } = applyEvents(ledger, ...events, { ...becomeLeader, term: 2 }, registration("S3"));
    expect([state.fsm, state.log.state.partitions]).toEqual(["LDR_HEALING_STG3", [partition]]);
  });

  test.each([
    ["starting", "FOL_HEALED", [status("S1", false)], ["Ack"]],
    ["passive", "FOL_HEALED", [status("S1", true), primaryStatus(false)], ["Ack"]],
    ["active", "DEPOSED", [status("S1", true), primaryStatus(false), primaryStatus(true)], []],
  ])("a primary that is replaced while it is %s ends in %s", (_, fsm, events, kinds) => {
    const assignment = from("S2", toRecord([1, 1], withPrimary("S1", 1)));
    const primary = applyEvents(startLedger(), followS2, assignment, commit(2, 1), ...events).state;
    const replaced = applyEvents(primary, from("S2", toRecord([1, 3], withPrimary("S2", 2))));
    expect([replaced.state.fsm, replaced.kinds]).toEqual([fsm, kinds]);
  });
});

describe("a snapshot that cannot be acknowledged", () => {
  const message = toRecord([1, 1], { kind: "snapshot", state: clusterState({ old: [] }) });
  const event: LedgerEvent = { kind: "advisoryAfterClose", from: "S2", message };

  test("can be committed, but the updates after it are ignored", () => {
    const following = applyEvents(startLedger(), followS2).state;
    expect(step(following, event).action?.name).toBe("FailsToAcknowledge");
    const { state, sent } = applyEvents(following, event, commit(2, 1), update(3));
    expect([sent, Object.fromEntries(state.memory.queues), state.gated]).toEqual([[], { old: [] }, [[1, 3]]]);
  });

  test("is dropped as usual if it is not from the leader", () => {
    expect(step(startLedger(), event)).toEqual(step(startLedger(), from("S2", message)));
  });
});
