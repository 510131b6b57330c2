// Ties the lines that are no step of the spec to those that are. Threads race, so each requirement relies
// only on the order within a thread, or on a cause that is logged before its effect.
import { contextOf, is, isCommit, isRoleChange, sameZxid } from "./context.mjs";

/** @typedef {import("./lines.mjs").Line} Line */
/** @typedef {import("./context.mjs").Test} Test */
/** @typedef {Line & { context: import("./context.mjs").Context }} Entry */

const SYNC_MODES = ["DIFF", "TRUNC", "SNAP"];
/** The packets of the spec that a leader logs when it writes them. */
const QUEUED = ["DIFF", "TRUNC", "NEWLEADER", "UPTODATE", "PROPOSAL", "COMMIT"];
const PHASES = [undefined, "discovery", "synchronization", "broadcast"];

const reads =
  (...packets) =>
  (line) =>
    line.kind === "read" && packets.includes(line.packet);
const writes =
  (...packets) =>
  (line) =>
    line.kind === "write" && packets.includes(line.packet);
const same = (a, b, ...fields) => fields.every((field) => String(a?.[field]) === String(b?.[field]));
const phaseOf = (line) => line?.phase?.split(" - ")[0];
const currentPhase = (line) => phaseOf(line.context.previous(is("state")));

const lastInThread = ({ context }, test) =>
  context.previous((other) => context.inThread(other) && test(other));

function lastInRole({ context }, test) {
  const last = context.previous((other) => isRoleChange(other) || test(other));
  return last && test(last) ? last : undefined;
}

/** A leader has two threads for each connection, which are named after the follower's address. */
function lastOnConnection({ context, thread }, test) {
  const threads = ["LearnerHandler-", "Sender-"].map((name) => thread.replace(/^\w+-/, name));
  const last = context.previous(
    (other) => threads.includes(other.thread) && (other.kind === "followerInfo" || test(other)),
  );
  return last && test(last) ? last : undefined;
}

const followerOf = (line) => lastOnConnection(line, is("followerInfo"))?.peer;

/**
 * For each requirement, the lines to which it applies, and its condition. `run` has the lines of all servers.
 * @type {Record<string, [Test, (line: Entry, run: Entry[]) => unknown]>}
 */
const REQUIREMENTS = {
  "a vote is answered while the role lasts": [
    (line) => line.kind === "notification" && line.state !== "LOOKING" && line.peerState === "LOOKING",
    ({ state, context }) => {
      const next = context.next((other) => is("reply", "notification")(other) || isRoleChange(other));
      return (
        next?.kind !== "notification" ||
        next.state !== state ||
        context.previous(isRoleChange).state !== state
      );
    },
  ],
  "only a vote is answered": [
    is("reply"),
    (line) => lastInThread(line, is("notification"))?.peerState === "LOOKING",
  ],
  "a received reply was sent": [
    (line) => line.kind === "notification" && line.peerState !== "LOOKING",
    (line, run) =>
      run.some((sent) => {
        if (sent.self !== line.peer || !same(sent, line, "leader", "zxid")) return false;
        if (sent.kind === "reply") return sent.peer === line.context.i && sent.at <= line.at;
        // A reply to an older round is not logged. If the election ends meanwhile, it has the new state.
        const vote =
          sent.kind === "elected" &&
          sent.context.previous((other) => other.kind === "notification" && other.state === "LOOKING");
        return vote && vote.peer === line.context.i && vote.round < line.round;
      }),
  ],

  "the phases are in order": [
    phaseOf,
    (line) => {
      const step = PHASES.indexOf(phaseOf(line)) - PHASES.indexOf(currentPhase(line));
      return line.state !== "LOOKING" && (step === 1 || (step === 0 && phaseOf(line) === "synchronization"));
    },
  ],
  "synchronization follows a message of discovery": [
    (line) => line.phase === "synchronization",
    (line) => lastInRole(line, line.state === "LEADING" ? is("followerInfo") : reads("LEADERINFO")),
  ],
  "a follower synchronizes in that phase": [
    reads(...SYNC_MODES, "NEWLEADER", "UPTODATE"),
    (line) => currentPhase(line) === "synchronization",
  ],
  "a follower broadcasts after UPTODATE": [
    reads("PROPOSAL", "COMMIT"),
    (line) => currentPhase(line) === "broadcast" || !lastInRole(line, reads("UPTODATE")),
  ],
  "a follower synchronizes as it was told": [
    reads("NEWLEADER"),
    (line) => {
      const told = lastInRole(line, reads(...SYNC_MODES));
      const isMode = ({ phase }) => phase === `synchronization - ${told.packet.toLowerCase()}`;
      return told && lastInRole(line, isMode) && lastInRole(line, is(`apply${told.packet}`));
    },
  ],
  "a follower applies the packet that it has read": [
    is("applyDIFF", "applyTRUNC", "applySNAP"),
    (line) => {
      const told = lastInRole(line, is("read"));
      return line.kind === `apply${told?.packet}` && sameZxid(told, line);
    },
  ],
  "the loaded data ends at the truncation or the first vote": [
    is("loaded"),
    (line) => {
      const { kind } = line.context.previous(isRoleChange);
      const expected =
        kind === "start" ? line.context.next(is("election")) : lastInRole(line, is("applyTRUNC"));
      // A snapshot at the start of an epoch hides the zxid of its last transaction.
      return !expected || sameZxid(expected, line) || (line.zxid[1] === 0 && line.zxid[0] > expected.zxid[0]);
    },
  ],
  "the supporters are a quorum that has acknowledged NEWLEADER": [
    is("quorum"),
    (line) =>
      line.supporters.length >= 2 &&
      line.supporters.every(
        (j) => j === line.context.i || lastInRole(line, ({ kind, peer }) => kind === "syncAck" && peer === j),
      ),
  ],

  "a handler serves one follower": [is("sync", "syncAck"), (line) => followerOf(line) === line.peer],
  "DIFF and TRUNC are written first, and as announced": [
    writes("DIFF", "TRUNC"),
    (line) =>
      !lastOnConnection(line, writes(...QUEUED)) &&
      same(lastOnConnection(line, is(`send${line.packet}`)), line, "zxid"),
  ],
  "NEWLEADER is written once, after the synchronization": [
    writes("NEWLEADER"),
    (line) => lastOnConnection(line, is("synced")) && !lastOnConnection(line, writes("NEWLEADER")),
  ],
  "UPTODATE is written once, after the ACK of NEWLEADER": [
    writes("UPTODATE"),
    (line) => lastOnConnection(line, is("syncAck")) && !lastOnConnection(line, writes("UPTODATE")),
  ],
  "packets are read as they were written": [
    reads(...QUEUED),
    (line, run) =>
      run.some(
        (sent) =>
          writes(line.packet)(sent) &&
          sameZxid(sent, line) &&
          sent.at <= line.at &&
          followerOf(sent) === line.context.i &&
          same(
            lastOnConnection(sent, writes(...QUEUED)),
            lastInRole(line, reads(...QUEUED)),
            "packet",
            "zxid",
          ),
      ),
  ],

  "the ACK of an epoch has the zxid of NEWLEADER": [
    (line) => reads("ACK")(line) && line.zxid[1] === 0,
    (line) => same(lastOnConnection(line, writes("NEWLEADER")), line, "zxid"),
  ],
  "an ACK is for a proposal that its follower has read": [
    (line) => reads("ACK")(line) && line.zxid[1] > 0,
    (line, run) =>
      run.some(
        (read) =>
          reads("PROPOSAL")(read) &&
          sameZxid(read, line) &&
          read.at <= line.at &&
          read.context.i === followerOf(line),
      ),
  ],
  "a handler counts the ACK that it has just read": [
    (line) => line.kind === "countAck" && followerOf(line),
    (line) => {
      const last = lastInThread(line, is("read", "countAck"));
      return last?.packet === "ACK" && sameZxid(last, line);
    },
  ],
  "a leader acknowledges its own proposal once": [
    (line) => line.kind === "countAck" && !followerOf(line),
    (line) => {
      const isOwn = (other) => other.kind === "propose" || (other.kind === "countAck" && !followerOf(other));
      return line.context.previous((other) => sameZxid(other, line) && isOwn(other))?.kind === "propose";
    },
  ],

  "a committed request is the proposed one": [
    isCommit,
    (line, run) =>
      run.some((other) => other.kind === "propose" && same(other, line, "zxid", "session", "cxid", "type")),
  ],
  "requests are committed in order": [
    isCommit,
    (line) => {
      const last = lastInRole(line, isCommit)?.zxid;
      const [epoch, counter] = line.zxid;
      return !last || (epoch === last[0] ? counter === last[1] + 1 : epoch > last[0] && counter === 1);
    },
  ],
  "a follower commits before it reads on": [
    (line) => reads("COMMIT")(line) && currentPhase(line) === "broadcast",
    (line) => line.context.nextInThread()?.kind !== "read",
  ],
};

/**
 * @param {Line[][]} logs The log of each server.
 * @returns {Map<Line, string[]>} The requirements that each line breaks.
 */
export function inconsistenciesOf(logs) {
  const run = logs.flatMap((log) => {
    const { self } = log.find(is("start"));
    const entries = log
      .filter(({ kind }) => kind !== "other")
      .map((line, index) => ({ ...line, index, source: line }));
    for (const entry of entries) entry.context = contextOf(self, entries, entry.index);
    return entries;
  });
  const brokenBy = (entry) =>
    Object.entries(REQUIREMENTS)
      .filter(([, [applies, isMet]]) => applies(entry) && !isMet(entry, run))
      .map(([text]) => text);
  return new Map(run.map((entry) => [entry.source, brokenBy(entry)]));
}
