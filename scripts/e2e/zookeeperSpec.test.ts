import { pathToFileURL } from "node:url";
import { describe, expect, test } from "vitest";
import { packageFile } from "../../harness/common/files.ts";

// Tests the converter of docs/example/zookeeper-spec, without Java or the spec.

type Fields = Readonly<Record<string, unknown>>;
type Convert = (lines: readonly Fields[]) => readonly Fields[];

const load = (file: string): Promise<unknown> =>
  import(pathToFileURL(packageFile("docs", "example", "zookeeper-spec", file)).href);
const { parseLine } = (await load("lines.mjs")) as { parseLine: (text: string) => Fields | null };
const { eventsOf, fromRun } = (await load("mapping.mjs")) as { eventsOf: Convert; fromRun: Convert };
const { inconsistenciesOf } = (await load("consistency.mjs")) as {
  inconsistenciesOf: (logs: readonly (readonly Fields[])[]) => ReadonlyMap<Fields, readonly string[]>;
};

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
const commit = (thread: string): string =>
  propose("100000001").replace("prep|Proposing", `${thread}|Committing request`);

const QUORUM =
  "peer|Have quorum of supporters, sids: [[1, 2]]; starting up and setting last processed zxid: 0x100000000";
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

  test.each([
    ["HasCommitted", commit("handler")],
    ["HasCommitted", "sender|o DIFF 100000001 null"],
    ["StartsEpoch", "sender|o NEWLEADER 100000000 null"],
    ["StartsEpoch", QUORUM],
    ["EndsBeforeEpoch", "peer|i SNAP 200000000 null"],
  ])("%s is asserted for %s", (predicate, entry) => {
    expect(eventsAfterStart(entry).at(-1)).toHaveProperty(["before", predicate]);
  });

  test("a client's sync request is no commit", () => {
    expect(eventsAfterStart(commit("peer").replace("txntype:5", "txntype:unknown"))).toEqual([]);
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

const LEADER_LOG = `peer|Peer state changed: leading
${VOTE}
${REPLY}
peer|Peer state changed: leading - discovery
LearnerHandler-a|Follower sid: 2 : info : participant
peer|Peer state changed: leading - synchronization
LearnerHandler-a|Sending TRUNC to follower zxidToSend=0x0 for peer sid:2
LearnerHandler-a|Sending NEWLEADER message to 2
Sender-a|o TRUNC 0 null
Sender-a|o NEWLEADER 100000000 null
LearnerHandler-a|Received NEWLEADER-ACK message from 2
${QUORUM}
Sender-a|o UPTODATE ffffffffffffffff null
LearnerHandler-a|i ACK 100000000 null
${propose("100000001")}
Sender-a|o PROPOSAL 100000001 null
disk|Ack zxid: 0x100000001
LearnerHandler-a|i ACK 100000001 null
LearnerHandler-a|Ack zxid: 0x100000001
Sender-a|o COMMIT 100000001 null`;

const FOLLOWER_LOG = `receiver|Notification: my state:LOOKING; n.sid:1, n.state:LEADING, n.leader:1, n.round:0x1, n.peerEpoch:0x0, n.zxid:0x0, message format version:0x2
peer|Peer state changed: following
peer|Peer state changed: following - discovery
peer|i UNKNOWN17 100000000 null
peer|Peer state changed: following - synchronization
peer|i TRUNC 0 null
peer|Peer state changed: following - synchronization - trunc
peer|Truncating log to get in sync with the leader 0x0
peer|Snapshot loaded in 1 ms, highest zxid is 0x0, digest is 1
peer|i NEWLEADER 100000000 null
peer|i UPTODATE ffffffffffffffff null
peer|Peer state changed: following - broadcast
peer|i PROPOSAL 100000001 null
peer|i COMMIT 100000001 null
${commit("peer")}
peer|i PING 100000001 null`;

/** The requirements that the two logs break after a replacement. All lines have the same time. */
function brokenAfter(pattern: string, replacement: string): string {
  const logs = [LEADER_LOG, FOLLOWER_LOG].map((text, index) => {
    const entries = text.replace(new RegExp(pattern, "u"), replacement).split("\n");
    return logOf(index + 1, ...entries).map((line) => Object.assign(line, { at: 0 }));
  });
  return [...inconsistenciesOf(logs).values()].flat().join("\n");
}

describe("requirements", () => {
  test("are met by consistent logs", () => expect(brokenAfter("", "")).toBe(""));

  test.each([
    ["while the role lasts", ".*my state:LEADING.*\n", "$&$&"],
    ["only a vote", "n.state:LOOKING", "n.state:FOLLOWING"],
    ["reply was sent", ".*Sending new notification.*\n", ""],
    ["phases are in order", "(.*)broadcast\n", "$&$1discovery\n"],
    ["message of discovery", ".*UNKNOWN17.*\n", ""],
    ["in that phase", "(.*i UPTODATE.*\n)(.*\n)", "$2$1"],
    ["broadcasts after", ".*broadcast\n", ""],
    ["as it was told", "- trunc", "- diff"],
    ["applies the packet", "the leader 0x0", "the leader 0x1"],
    ["loaded data", "is 0x0", "is 0x1"],
    ["supporters", "1, 2", "1, 3"],
    ["serves one follower", "from 2", "from 3"],
    ["as announced", "zxidToSend=0x0", "zxidToSend=0x1"],
    ["NEWLEADER is written once", ".*o NEWLEADER.*\n", "$&$&"],
    ["after the ACK of NEWLEADER", "(.*NEWLEADER-ACK.*\n.*\n)(.*\n)", "$2$1"],
    ["as they were written", "o NEWLEADER 1", "o NEWLEADER 2"],
    ["as they were written", "(.*o UPTODATE.*\n)", "$1Sender-a|o COMMIT 100000001 null\n"],
    ["ACK of an epoch", "i ACK 100000000", "i ACK 900000000"],
    ["its follower has read", ".*i PROPOSAL.*\n", ""],
    ["has just read", "LearnerHandler-a.Ack zxid.*\n", "$&$&"],
    ["has just read", ".*i ACK 100000001.*\n", ""],
    ["own proposal once", "disk.*\n", "$&$&"],
    ["the proposed one", "(Committing.*)cxid:0x9", "$1cxid:0x8"],
    ["committed in order", ".*Committing.*\n", "$&$&"],
    ["before it reads on", ".*Committing.*\n", ""],
  ])("are broken by a falsified log: %s", (requirement, pattern, replacement) => {
    expect(brokenAfter(pattern, replacement)).toContain(requirement);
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
