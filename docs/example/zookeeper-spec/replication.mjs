// Maps the lines of discovery, synchronization and broadcast. A leader has a handler thread for each follower.
import { atKey, withFields } from "tla-conformance";
import { is, isCommit, isRoleChange, refuse, sameZxid } from "./context.mjs";

/** @typedef {import("./context.mjs").Rule} Rule */

const CONNECT = { action: "ConnectAndFollowerSendFOLLOWERINFO", times: [0, 1] };

export const compose = {
  Connect: ["Dial", CONNECT],
  Propose: ["AcceptRequest", "LeaderProcessRequest"],
  // The server was killed before or after it stored the epoch.
  InterruptedLEADERINFO: [{ action: "FollowerProcessLEADERINFO", times: [0, 1] }],
  InterruptedNEWLEADER: [{ action: "FollowerProcessNEWLEADER", times: [0, 1] }],
};

const holds = (predicate, i, zxid) => ({ before: atKey([i, zxid], { [predicate]: true }) });

/** @type {Rule} */
function readAck(line, { i, previous, next, inThread, nextInThread }) {
  const { zxid } = line;
  // The spec leaves out the ACK of UPTODATE.
  if (zxid[1] === 0) return null;
  const handler = previous((other) => inThread(other) && other.kind === "followerInfo");
  if (!handler) refuse(line, "an ACK in a thread that has no follower");
  const counted = nextInThread();
  if (!counted) return null;
  const isCount = (other) => other.kind === "countAck" && sameZxid(other, line);
  if (!isCount(counted)) refuse(line, "the leader did not count this ACK");

  // In the spec, a leader acknowledges its proposal at once, so the first follower's ACK commits it.
  // A real leader may be slower than that follower, whose ACK then takes effect with the second ACK.
  const isOpen =
    previous((other) => is("propose", "countAck")(other) && sameZxid(other, line))?.kind === "propose";
  const second = isOpen ? next((other) => isCount(other) && !inThread(other)) : counted;
  if (!second) return null;
  const until = second.index > counted.index ? second : counted;
  // A handler can outlive the leadership, but can no longer send anything.
  if (previous(isRoleChange).index > handler.index || next(isRoleChange)?.index < until.index) return null;
  return {
    action: "LeaderProcessACK",
    args: { i, j: handler.peer },
    where: { Reads: { i, zxid } },
    until,
    uses: [counted],
  };
}

/** @type {Rule} */
const readEpoch = ({ packet, zxid }, { i, next, inThread }) =>
  next((other) => inThread(other) && (other.kind === "read" || isRoleChange(other)))
    ? { action: `FollowerProcess${packet}`, args: { i }, where: { Reads: { i, zxid } } }
    : {
        action: `Interrupted${packet}`,
        args: { i },
        before: atKey(i, { NextPacket: { mtype: packet, mzxid: zxid } }),
      };

/** @type {Rule} */
function readSyncMode({ packet, zxid }, { i }) {
  // The spec's DIFF has the follower's last zxid instead of the leader's, and its SNAP never has [epoch, 0].
  const isComparable = packet === "TRUNC" || (packet === "SNAP" && zxid[1] > 0);
  const position = isComparable ? { lastProcessed: withFields({ zxid }) } : {};
  const state = atKey(i, { connectInfo: withFields({ syncMode: packet }), ...position });
  const step = { action: "FollowerProcessSyncMessage", args: { i }, state };
  return packet === "SNAP" && !isComparable ? [step, holds("EndsBeforeEpoch", i, zxid)] : step;
}

/** @type {Rule} */
const readTransaction = ({ packet, zxid }, { i }) => ({
  action: `FollowerProcess${packet} | FollowerProcess${packet}InSync`,
  args: { i },
  where: { Reads: { i, zxid } },
});

/**
 * The spec has no PING, REQUEST, REVALIDATE or SYNC.
 * @type {Record<string, Rule>}
 */
const READ = {
  LEADERINFO: readEpoch,
  DIFF: readSyncMode,
  TRUNC: readSyncMode,
  SNAP: readSyncMode,
  NEWLEADER: readEpoch,
  UPTODATE: (_, { i }) => ({ action: "FollowerProcessUPTODATE", args: { i } }),
  PROPOSAL: readTransaction,
  COMMIT: readTransaction,
  ACK: readAck,
};

/** @type {Record<string, Rule>} */
export const rules = {
  // A partition accepts a connection, which can reach a server that only leads later, or never.
  connected: (_, { i }) => ({
    action: "Connect",
    args: { j: i },
    state: atKey(i, { IsConnectedIfPossible: true }),
  }),

  followerInfo: ({ peer: j }, { i }) => ({
    action: "LeaderProcessFOLLOWERINFO",
    args: { i, j },
    silent: [{ ...CONNECT, args: { i, j } }],
  }),

  sync(line, { i, inThread, nextInRole, race }) {
    const args = { i, j: line.peer };
    const until = nextInRole((other) => inThread(other) && other.kind === "synced");
    return [
      { action: "LeaderProcessACKEPOCH", args, where: { Reads: { i, zxid: line.zxid } } },
      { action: "LeaderSyncFollower", args, ...race(line, until, is("propose", "countAck")) },
    ];
  },

  synced: (line, { previous, inThread }) =>
    previous((other) => inThread(other) && other.kind === "sync")?.peer === line.peer
      ? null
      : refuse(line, "NEWLEADER without a synchronization"),

  syncAck: ({ peer: j }, { i }) => ({ action: "LeaderProcessACKLD", args: { i, j } }),

  // The line is written before the leader takes its lock, so a commit can still overtake the proposal.
  propose: (line, { i, nextInRole, race }) => ({
    action: "Propose",
    args: { i },
    state: atKey(i, { LastProposed: withFields({ zxid: line.zxid }) }),
    ...race(
      line,
      nextInRole((other) => other.kind === "propose" || sameZxid(other, line)),
      (other) => is("countAck", "sync", "synced")(other) && !sameZxid(other, line),
    ),
  }),

  // See readAck.
  countAck: () => null,

  read: (line, context) => READ[line.packet]?.(line, context) ?? null,

  quorum: ({ zxid }, { i }) => holds("StartsEpoch", i, zxid),

  commit: (line, { i }) => (isCommit(line) ? holds("HasCommitted", i, line.zxid) : null),

  // A packet is compared when it is read. These are also checked if they never arrive.
  write({ packet, zxid }, { i }) {
    if (packet === "NEWLEADER") return holds("StartsEpoch", i, zxid);
    if (packet === "PROPOSAL") return holds("HasProposed", i, zxid);
    const isCommitted = packet === "COMMIT" || (["DIFF", "TRUNC"].includes(packet) && zxid[1] > 0);
    return isCommitted ? holds("HasCommitted", i, zxid) : null;
  },
};
