import { pathToFileURL } from "node:url";
import { describe, expect, test } from "vitest";
import { packageFile } from "../../harness/files.ts";

// Tests the converter of docs/example/zookeeper-spec, without Java or the spec.

type Fields = Readonly<Record<string, unknown>>;
type Convert = (lines: readonly Fields[]) => readonly Fields[];

const load = (file: string): Promise<unknown> =>
  import(pathToFileURL(packageFile("docs", "example", "zookeeper-spec", file)).href);
const { parseLine } = (await load("lines.mjs")) as { parseLine: (text: string) => Fields | null };
const { eventsOf, fromRun } = (await load("mapping.mjs")) as { eventsOf: Convert; fromRun: Convert };

const start = (id: number): string => `main|Starting quorum peer, myid=${id}`;

/** Parses the log of a server that starts, and then writes one "thread|message" every millisecond. */
const logOf = (id: number, ...entries: readonly string[]): readonly Fields[] =>
  [start(id), ...entries].map((entry, index) => ({
    ...parseLine(`2027-01-01 10:00:00,${100 + index} [${entry.replace("|", "] INFO Logger - ")}`),
    file: `${id}.log`,
    line: index + 1,
  }));

const eventsAfterStart = (...entries: readonly string[]) => eventsOf(logOf(1, ...entries)).slice(1);
const propose = (zxid: string): string =>
  `prep|Proposing:: sessionid:0x1 type:setData cxid:0x9 zxid:0x${zxid} txntype:5 reqpath:n/a`;

const FOLLOWER = "handler|Follower sid: 2 : info : 127.0.0.1:1:2:participant";
const ACK = ["handler|i ACK 100000001 null", "handler|Ack zxid: 0x100000001"];
const COMPARE = "peer|id: 3, proposed id: 1, zxid: 0x0, proposed zxid: 0x0";
const COUNT = "peer|Adding vote: from=2, proposed leader=3, proposed zxid=0x0, proposed election epoch=0x1";
const VOTE =
  "receiver|Notification: my state:LEADING; n.sid:2, n.state:LOOKING, n.leader:2, n.round:0x2, n.peerEpoch:0x1, n.zxid:0x0, message format version:0x2";
const REPLY = "receiver|Sending new notification. My id =1 recipient=2 zxid=0x0 leader=1 config version = 0";

describe("lines", () => {
  test.each([
    "[QuorumPeer[myid=2](plain=[0:0]:1)] TRACE Learner",
    "[myid:] - TRACE [QuorumPeer[myid=2](plain=[0:0]:1):o.a.z.s.ZooTrace@78]",
  ])("are read with the header %s", (header) => {
    expect(parseLine(`2027-01-01 10:00:00,250 ${header} - i COMMIT a0000001f null`)).toEqual({
      kind: "read",
      at: Date.UTC(2027, 0, 1, 10, 0, 0, 250),
      thread: "QuorumPeer[myid=2](plain=[0:0]:1)",
      packet: "COMMIT",
      zxid: [10, 31],
    });
  });

  test.each([
    "i INFORM 100000001 null",
    "Peer state changed: observing",
    "Oracle indicates to follow",
    "Ack zxid: 7",
  ])("of an unknown shape are refused: %s", (message) =>
    expect(() => logOf(1, `peer|${message}`)).toThrow("unknown shape"),
  );

  test("without a header are skipped, unless they have a known message", () => {
    expect(parseLine("java.io.EOFException")).toBeNull();
    expect(() => parseLine("[main] INFO QuorumPeer - Peer state changed: leading")).toThrow("unknown layout");
  });
});

describe("events", () => {
  test("a restart has the zxid of the next election", () => {
    expect(
      eventsAfterStart(start(1), "peer|New election. My id = 1, proposed zxid=0x100000002"),
    ).toMatchObject([{ action: "Restart", args: { i: "s1", zxid: [1, 2] }, line: 2, also: [3] }]);
  });

  test("a vote that is compared but not counted was taken while waiting", () => {
    expect(eventsAfterStart(COMPARE, COMPARE, COUNT)).toMatchObject([
      { action: "FLEWaitNewNotmsg" },
      { action: "FLEHandleNotmsg", where: { TakesFrom: { j: "s2", round: 1 } } },
    ]);
  });

  test("a vote that arrives as a role ends is queued, in either order of the lines", () => {
    const vote =
      "receiver|Notification: my state:FOLLOWING; n.sid:2, n.state:LOOKING, n.leader:2, n.round:0x2, n.peerEpoch:0x1, n.zxid:0x0, message format version:0x2";
    const change = "peer|Peer state changed: looking";
    for (const entries of [
      [vote, change],
      [change, vote],
    ]) {
      const events = eventsAfterStart(...entries, "peer|LOOKING");
      expect(events).toMatchObject([{ action: "Look" }, { action: "Receive" }]);
      expect(events[1]).not.toHaveProperty("before");
    }
  });

  test("a reply may have the old epoch only while its server starts to serve", () => {
    const ack = "handler|Received NEWLEADER-ACK message from 2";
    const replyAfter = (...entries: readonly string[]) =>
      eventsAfterStart(...entries, "receiver|Receive new notification message.", VOTE, REPLY).at(-1);
    expect(replyAfter()).toMatchObject({ action: "Receive" });
    expect(replyAfter(ack)).toMatchObject({ action: "ReceiveWithOldEpoch" });
    expect(replyAfter(ack)).not.toHaveProperty("late");
    expect(replyAfter(ack, "peer|Peer state changed: leading - broadcast", ack)).toMatchObject({
      action: "Receive",
    });
  });

  test("a follower's ACK waits for the leader's own", () => {
    const entries = [
      FOLLOWER,
      propose("100000001"),
      ...ACK,
      propose("100000002"),
      "sender|o PROPOSAL 100000002 null",
    ];
    expect(eventsAfterStart(...entries).map(({ action }) => action)).not.toContain("LeaderProcessACK");
    expect(eventsAfterStart(...entries, "disk|Ack zxid: 0x100000001").at(-1)).toMatchObject({
      action: "LeaderProcessACK",
      args: { i: "s1", j: "s2" },
      line: 4,
    });
  });

  test("a proposal is late only if it races with another step", () => {
    const sent = "sender|o PROPOSAL 100000002 null";
    expect(eventsAfterStart(propose("100000002"), sent)[0]).not.toHaveProperty("late");
    expect(eventsAfterStart(propose("100000002"), "disk|Ack zxid: 0x100000001", sent)[0]).toHaveProperty(
      "late",
    );
  });

  test.each([
    ["has no follower", ACK],
    ["was not compared", [COUNT]],
    ["without a synchronization", ["handler|Sending NEWLEADER message to 2"]],
    ["a line of s2 in the log of s1", [start(2)]],
  ])("contradictory lines are refused: %s", (message, entries) => {
    expect(() => eventsAfterStart(...entries)).toThrow(message);
  });
});

const joined = (id: number, packet = "COMMIT"): readonly Fields[] =>
  logOf(
    id,
    `peer|Sending Notification: 3 (n.leader), 0x0 (n.zxid), 0x1 (n.round), 1 (recipient), ${id} (myid), 0x0 (n.peerEpoch) `,
    `peer|i ${packet} 100000001 null`,
  );

test.each([
  ["but has: s1, s2", [joined(1), joined(2)]],
  ["at TRACE", [joined(1), joined(2), logOf(3)]],
  ["first start", [joined(1), joined(2), joined(3).slice(1)]],
  ["no transaction", [1, 2, 3].map((id) => joined(id, "PING"))],
])("an incomplete run is refused: %s", (message, logs) => {
  expect(() => fromRun(logs.flat())).toThrow(message);
});
