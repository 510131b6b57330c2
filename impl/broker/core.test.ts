import { describe, expect, test } from "vitest";
import { MAX_TERM } from "../election/core.ts";
import { appendRecord, toRecord } from "../ledger/log.ts";
import { toQueues } from "../ledger/queues.ts";
import { decodeLedgerMessage } from "./codec.ts";
import { broker } from "./core.ts";
import { createBrokerDisk } from "./simulate.ts";

// Tests what no run of correct nodes shows: the rejection of malformed messages, the limits, and the defaults.

const [session, lsn, apps] = [0, [1, MAX_TERM], ["audit", "billing"]];
const partitions = [
  { primary: "S1", lease: 1 },
  { primary: null, lease: 0 },
];
const state = {
  queues: [
    ["mails", []],
    ["orders", apps],
  ],
  partitions,
};
const update = (advisory: object) => ({ kind: "Update", lsn, advisory });
const snapshot = (queues: unknown) => ({
  kind: "Snapshot",
  lsn,
  advisory: { kind: "snapshot", state: { queues, partitions } },
});

const MESSAGES = [
  ...["LsnRequest", "StateRequest", "RegistrationResponse"].map((kind) => ({ kind, session })),
  { kind: "RegistrationRequest", session, lsn },
  { kind: "LsnResponse", session, ok: false, lsn },
  { kind: "StateResponse", session, ok: true, lsn, state },
  snapshot(state.queues),
  update({ kind: "queue", queue: "orders", apps }),
  update({ kind: "unassign", queue: "orders" }),
  update({ kind: "primaries", partitions }),
  { kind: "Commit", lsn, committed: lsn },
  { kind: "Ack", lsn },
];

/** Returns copies of a value, each with one part that is missing, surplus, out of range or of another type. */
const damage = (value: unknown): readonly unknown[] => {
  if (typeof value === "number") return [undefined, null, "1", -1, 1.5, MAX_TERM + 1];
  if (typeof value !== "object" || value === null) return [undefined, 7, ["a"], "x".repeat(257)];
  const parts = Object.entries(value).flatMap(([key, part]) =>
    damage(part).map((wrong) => Object.assign(structuredClone(value), { [key]: wrong })),
  );
  return [
    undefined,
    null,
    7,
    "ab",
    Array.isArray(value) ? [...(value as unknown[]), 7] : { ...value, more: 7 },
    ...parts,
  ];
};

describe("decoding a ledger message", () => {
  test.each(MESSAGES)("accepts $kind, and rejects every damaged copy", (message) => {
    expect(broker.decode(message)).toEqual(message);
    const errors: readonly unknown[] = ["malformed", "unknownKind", "badValue"];
    expect(damage(message).filter((wrong) => !errors.includes(broker.decode(wrong)))).toEqual([]);
  });

  test.each([
    ["malformed", null],
    ["malformed", { kind: 7 }],
    ["malformed", { kind: "Ack", lsn, more: 1 }],
    ["unknownKind", { kind: "LeaderHeartbeat", term: 1 }],
    ["badValue", { kind: "Ack", lsn: [1, -1] }],
    ["badValue", { kind: "Ack", lsn: [1] }],
    ["badValue", { kind: "Snapshot", lsn, advisory: { kind: "unassign", queue: "q" } }],
  ])("returns %s for %j", (error, message) => {
    expect(decodeLedgerMessage(message)).toBe(error);
  });

  test("accepts names of at most 256 characters", () => {
    expect(decodeLedgerMessage(snapshot([["q".repeat(256), []]]))).toMatchObject({ kind: "Snapshot" });
    expect(decodeLedgerMessage(snapshot([["q".repeat(257), []]]))).toBe("badValue");
  });

  test.each(["b a", "a a"])("rejects the queues %s, which a binary search would miss", (names) => {
    expect(decodeLedgerMessage(snapshot(names.split(" ").map((name) => [name, []])))).toBe("badValue");
  });
});

const disk = createBrokerDisk({ nodes: ["S1"] });

test("the ledger's timeouts are BlazingMQ's by default", () => {
  expect(broker.timer("REQUEST", disk).delay).toEqual({ min: 10_000, max: 10_000 });
  expect(broker.timer("WATCHDOG", disk).delay).toEqual({ min: 300_000, max: 300_000 });
});

test.each([
  [20, 0],
  [21, 1],
  [1000, 980],
])("the summary of a node with %i queues omits %i", (length, omittedQueues) => {
  const memory = { queues: toQueues(Array.from({ length }, (_, index) => [`q${index}`, []])), partitions };
  const log = appendRecord(disk.log, toRecord([1, 2], { kind: "snapshot", state: memory }));
  const { elector, ledger } = broker.create({ self: "S1", nodes: ["S1"], peers: [] }, { ...disk, log });
  const summary = broker.summary?.({ elector, ledger: { ...ledger, memory } });
  expect(summary).toMatchObject({ elector, omittedQueues, ledger: { log: { lsn: [1, 2] } } });
  expect(JSON.stringify(summary).match(/"q\d+"/gu)).toHaveLength(20);
});
