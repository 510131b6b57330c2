import { expect, test } from "vitest";
import {
  createFrameReader,
  decodeWire,
  encodeFrame,
  encodeWire,
  MAX_FRAME_BYTES,
} from "../cluster/tcp/channel.ts";
import { appendRecord, emptyLog, toRecord } from "../ledger/log.ts";
import { toQueues } from "../ledger/queues.ts";
import { initialLedgerState } from "../ledger/records.ts";
import { step } from "../ledger/step.ts";
import { broker } from "./core.ts";
import {
  admitRequest,
  isFileFull,
  MAX_QUEUE_BYTES,
  MAX_QUEUES,
  MAX_RECORDS_PER_FILE,
  MAX_UNCOMMITTED,
} from "./limits.ts";

const snapshotOf = (length: number, apps: readonly string[] = []) => {
  const queues = toQueues(Array.from({ length }, (_, index) => [`q${index}`, apps]));
  return toRecord([2, 1], { kind: "snapshot", state: { queues, partitions: [] } });
};

const leaderWith = (queues: number) => ({
  ...initialLedgerState(
    { self: "S1", nodes: ["S1"], peers: [] },
    appendRecord(emptyLog(0), snapshotOf(queues)),
  ),
  leader: "S1",
});

const assign = (queue: string) => ({ kind: "assign", queue, apps: [] }) as const;

test("a full cluster refuses a new queue, but changes and removes the others", () => {
  expect(admitRequest(leaderWith(MAX_QUEUES - 1), assign("new"))).toBe("now");
  const full = leaderWith(MAX_QUEUES);
  expect(admitRequest(full, assign("new"))).toEqual({
    refusal: 'cannot assign "new": a cluster may have at most 16000 queues',
  });
  expect(admitRequest(full, assign("q7"))).toBe("now");
  expect(admitRequest(full, { kind: "unassign", queue: "q7" })).toBe("now");
});

test.each([
  [MAX_UNCOMMITTED - 1, 2, "now"],
  [MAX_UNCOMMITTED, 2, "later"],
  [MAX_UNCOMMITTED, 1, "now"],
])(
  "with %i uncommitted entries of term %i, the leader of term 2 serves a client %s",
  (length, term, admission) => {
    const uncommitted = Array.from({ length }, (_, index) => ({
      ...snapshotOf(0),
      lsn: [term, index] as const,
      acks: 1,
    }));
    const leader = { ...leaderWith(0), uncommitted };
    expect(admitRequest(leader, assign("new"))).toBe(admission);
    expect(admitRequest(leader, { kind: "setQuorum", quorum: 1 })).toBe("now");
  },
);

test("the largest snapshot can be sent, and fills at most half a frame", () => {
  const message = snapshotOf(
    MAX_QUEUES,
    ["a", "b", "c", "d"].map((letter) => letter.repeat(251)),
  );
  const frame = encodeFrame(encodeWire({ kind: "message", from: "S1", id: "", message }));
  expect(frame.length).toBeGreaterThan(MAX_QUEUES * MAX_QUEUE_BYTES);
  expect(frame.length).toBeLessThan(MAX_FRAME_BYTES / 2);
  const decoded = createFrameReader()
    .push(frame)
    .frames.map((payload) => decodeWire(payload, broker.decode));
  expect(decoded.map((result) => typeof result)).toEqual(["object"]);
});

test("a file is full after many records or large snapshots, but not after a rollover that copies them", () => {
  expect([-1, 0].map((more) => isFileFull({ ...emptyLog(0), records: MAX_RECORDS_PER_FILE + more }))).toEqual(
    [false, true],
  );
  const snapshot = snapshotOf(10_000);
  const snapshots = Array.from({ length: 50 }, () => ({ ...snapshot, acks: 1 }));
  expect(isFileFull(snapshots.slice(1).reduce(appendRecord, emptyLog(0)))).toBe(false);
  expect(isFileFull(snapshots.reduce(appendRecord, emptyLog(0)))).toBe(true);
  const { log } = step({ ...leaderWith(0), uncommitted: snapshots }, { kind: "rollover" }).state;
  expect([log.records, isFileFull(log)]).toEqual([51, false]);
});
