import { describe, expect, test } from "vitest";
import { namesOf } from "./queues.ts";
import { createLedger, step as originalStep, timerChange } from "./step.ts";
import { emptyLog } from "./log.ts";
import { repairedStep } from "./repairs.ts";
import type { LedgerEvent, LedgerMessage, LedgerState, LedgerStepFunction } from "./types.ts";

// Tests one server of three with and without each protocol fix.

const nodes = ["S1", "S2", "S3"];
const initial = createLedger({ self: "S1", nodes, peers: ["S2", "S3"] }, emptyLog(1));

const applyEvents = (step: LedgerStepFunction, ...events: readonly LedgerEvent[]) => {
  const sent: LedgerMessage[] = [];
  let state: LedgerState = initial;
  for (const event of [{ kind: "start" } as const, ...events]) {
    const result = step(state, event);
    sent.push(...result.messages.map(({ message }) => message));
    ({ state } = result);
  }
  return { state, sent };
};

const runBoth = (...events: readonly LedgerEvent[]) => ({
  original: applyEvents(originalStep, ...events),
  repaired: applyEvents(repairedStep, ...events),
});

const leader = (name: string | null, term: number): LedgerEvent => ({ kind: "leader", leader: name, term });
const from = (node: string, message: LedgerMessage): LedgerEvent => ({
  kind: "message",
  from: node,
  message,
});
const registration = from("S2", { kind: "RegistrationRequest", session: 0, lsn: [0, 0] });
const ack = (sequence: number): LedgerEvent => from("S2", { kind: "Ack", lsn: [1, sequence] });
/** The events after which S1 leads term 1 and its first snapshot is committed. */
const healingEvents: readonly LedgerEvent[] = [leader("S1", 1), registration, ack(1)];
const assign = (queue: string): LedgerEvent => ({ kind: "assign", queue, apps: [] });

describe("the ledger fixes", () => {
  test("switch: healing under the next leader restarts both timers", () => {
    const { state } = applyEvents(repairedStep, leader("S2", 1));
    expect(timerChange(state, repairedStep(state, leader("S3", 2)).state).armed).toEqual([
      "WATCHDOG",
      "REQUEST",
    ]);
  });

  test("switch: the state machine is notified of every new leader", () => {
    const { original, repaired } = runBoth(...healingEvents, leader("S2", 2));
    expect([original.state.fsm, repaired.state.fsm]).toEqual(["LDR_HEALED", "FOL_WAITING"]);
  });

  test("forget, gate: losing the leadership discards uncommitted records", () => {
    const { original, repaired } = runBoth(...healingEvents, assign("orders"), leader(null, 1));
    expect([original.state.uncommitted.length, repaired.state.uncommitted.length]).toEqual([1, 0]);
  });

  test("order: a record that is acknowledged early is not committed before its predecessor", () => {
    const pendingEvents = [
      ...healingEvents,
      assign("orders"),
      { kind: "unassign", queue: "orders" } as const,
      assign("mails"),
    ];
    const { original, repaired } = runBoth(...pendingEvents, ack(4));
    expect([original, repaired].map(({ state }) => namesOf(state.memory.queues))).toEqual([["mails"], []]);
    const afterBothAcks = runBoth(...pendingEvents, ack(4), ack(3)).repaired.state;
    expect(namesOf(afterBothAcks.memory.queues)).toEqual(["mails", "orders"]);
    expect(afterBothAcks.uncommitted).toEqual([]);
  });

  test("order: a snapshot includes the records that were written before it", () => {
    const { state, sent } = runBoth(...healingEvents, assign("orders"), registration, ack(4)).repaired;
    expect(namesOf(state.memory.queues)).toEqual(["orders"]);
    expect(state.uncommitted).toEqual([]);
    expect(sent.filter(({ kind }) => kind === "Commit")).toHaveLength(3);
  });

  test("source: the log of an unavailable node is ignored", () => {
    const results = runBoth(
      leader("S1", 2),
      { kind: "setQuorum", quorum: 3 },
      from("S2", { kind: "RegistrationRequest", session: 0, lsn: [1, 5] }),
      { kind: "nodeUnavailable", node: "S2" },
      from("S3", { kind: "RegistrationRequest", session: 0, lsn: [1, 4] }),
    );
    expect([results.original.state.fsm, results.repaired.state.fsm]).toEqual([
      "SOURCE_GONE",
      "LDR_HEALING_STG1",
    ]);
  });

  test("rollover: a new file ends at the same LSN as the old file", () => {
    const { original, repaired } = runBoth(...healingEvents, assign("orders"), assign("mails"), ack(4), {
      kind: "rollover",
    });
    expect(original.state.log.lsn).toEqual([1, 3]);
    expect(repaired.state.log.lsn).toEqual([1, 4]);
    expect(namesOf(repaired.state.log.state.queues)).toEqual(["mails", "orders"]);
  });

  test("quorum: the ledger requires a majority, whatever quorum an operator sets", () => {
    const { original, repaired } = runBoth({ kind: "setQuorum", quorum: 1 }, leader("S1", 1));
    expect([original.state.fsm, repaired.state.fsm]).toEqual(["LDR_HEALED", "LDR_HEALING_STG1"]);
  });
});
