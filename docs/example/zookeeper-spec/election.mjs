// Maps the lines of a leader election. One thread queues the notifications, and another handles them.
import { atKey, withFields } from "tla-conformance";
import { is, isRoleChange, refuse, sameZxid } from "./context.mjs";

/** @typedef {import("./context.mjs").Rule} Rule */

export const compose = {
  // FLEHandleNotmsg sends the first vote.
  Look: ["Reload", "Leave", "FLEHandleNotmsg"],
  Restart: ["Reload", "ForgetRound", "Leave", "NodeCrash", "NodeStart", "FLEHandleNotmsg"],
  Receive: ["Deliver", "FLEReceiveNotmsg"],
  ReceiveWithOldVote: ["Deliver", "FLEReceiveNotmsg", "ReplyWithOldVote"],
  ReceiveWithOldEpoch: ["Deliver", "FLEReceiveNotmsg", "ReplyWithOldEpoch"],
};

const candidate = ({ leader, zxid }) => ({ proposedLeader: leader, proposedZxid: zxid });
const voteOf = (line) => ({ ...candidate(line), proposedEpoch: line.epoch });
const isElectionStep = is("election", "compare", "oldRound", "notFollowing");
const startsServing = ({ kind, packet }) => kind === "syncAck" || (kind === "read" && packet === "UPTODATE");
const changesReply = (line) => isRoleChange(line) || startsServing(line);

/** A step that takes a notification from the queue. Those of followers are taken without a line. */
const take = (i, action, fields) => ({
  action,
  args: { i },
  state: atKey(i, { state: "LOOKING" }),
  silent: [
    {
      action: "FLEHandleNotmsg",
      args: { i },
      where: { TakesState: { i, sender: "FOLLOWING" } },
      times: [0, 50],
    },
  ],
  ...fields,
});

/** The zxid is unknown only if the server was killed before it voted. */
const beginElection = (action, { i, next }) => {
  const election = next(is("election"));
  return election ? { action, args: { i, zxid: election.zxid }, uses: [election] } : { action, args: { i } };
};

/** @type {Rule} */
function changeRole(line, context) {
  const { i, previous, inThread, race } = context;
  const { state } = line;
  const isSeenEarly = (other) => other.kind === "notification" && other.state === state;
  if (state === "LOOKING")
    return {
      ...beginElection("Look", context),
      before: atKey(i, { IsLooking: false }),
      ...race(previous(inThread) ?? line, line, isSeenEarly),
    };
  return take(i, "FLEWaitNewNotmsg | FLEHandleNotmsg", {
    state: atKey(i, { state }),
    ...race(previous(isElectionStep) ?? line, line, is("notification")),
  });
}

/**
 * Whether the election ended while this notification arrived. The server then logs LOOKING, although it
 * no longer reads its queue.
 * @param {import("./context.mjs").Context} context
 */
function overlapsDecision({ previous, next, inThread }) {
  const before = previous((line) => inThread(line) || is("elected")(line) || isRoleChange(line));
  const after = next((line) => isElectionStep(line) || line.kind === "elected");
  return (before !== undefined && !inThread(before)) || after?.kind === "elected";
}

/**
 * Whether the server was starting to serve when a notification arrived. The epoch in its replies changes
 * at some point before the broadcast phase, but in the spec at once.
 * @param {import("./context.mjs").Context} context
 */
function isStartingToServe({ previous }, arrival) {
  const last = (test) => previous((line) => line.index < arrival.index && test(line));
  const state = last(is("state"));
  return state?.phase !== "broadcast" && last(startsServing)?.index > last(isRoleChange).index;
}

/**
 * Whether a reply before the discovery phase has the result of the previous election, or the first vote.
 * @param {import("./context.mjs").Context} context
 */
function hasOldVote({ i, previous }, reply) {
  const election = previous(is("election"));
  if (!election || previous(is("state"))?.phase) return false;
  const old = previous((line) => line.kind === "elected" && line.index < election.index) ?? {
    ...election,
    leader: i,
  };
  return reply.leader === old.leader && sameZxid(reply, old);
}

/** @type {Record<string, Rule>} */
export const rules = {
  start: (_, context) => beginElection(context.previous(is("start")) ? "Restart" : "Look", context),

  state(line, context) {
    if (isRoleChange(line)) return changeRole(line, context);
    const phase = line.phase === "broadcast" ? { zabState: "BROADCAST" } : {};
    return { before: atKey(context.i, { state: line.state, ...phase }) };
  },

  election(line, { previous }) {
    const { kind, state } = previous(is("start", "state", "election"));
    return kind === "start" || state === "LOOKING"
      ? null
      : refuse(line, "an election without a change of state");
  },

  // The same vote goes to every server, and is repeated after a timeout.
  vote(line, { i, previous }) {
    const stateOf = (sent) => ({ state: "LOOKING", logicalClock: sent.round, currentVote: voteOf(sent) });
    const last = previous(is("vote", "state", "compare"));
    const isRepeated = last && JSON.stringify(stateOf(last)) === JSON.stringify(stateOf(line));
    return isRepeated ? null : { before: atKey(i, stateOf(line)) };
  },

  notification(line, context) {
    const { i, previous, next, inThread, nextInThread, race } = context;
    const { peer: j, peerState, round, state } = line;
    const note = { mtype: "NOTIFICATION", msource: j, mstate: peerState, mround: round, mvote: voteOf(line) };
    const receive = { action: "Receive", args: { i, j, note } };
    const before = state === "LOOKING" && overlapsDecision(context) ? {} : atKey(i, { state });
    const arrival = previous(inThread) ?? line;
    const reply = nextInThread();
    if (reply?.kind === "reply") {
      if (reply.peer !== j) refuse(reply, `a reply to ${reply.peer} for a notification of ${j}`);
      const after = atKey(i, { IsLooking: false, currentVote: withFields(candidate(reply)) });
      const action = isStartingToServe(context, arrival) ? "ReceiveWithOldEpoch" : "Receive";
      const step = hasOldVote(context, reply)
        ? { action: "ReceiveWithOldVote", args: { ...receive.args, leader: reply.leader, zxid: reply.zxid } }
        : { ...receive, action, state: after };
      return { ...step, before, ...race(arrival, reply, changesReply), uses: [reply] };
    }
    if (state === "LOOKING") return { ...receive, before };
    // A vote gets no reply if the role ends while this line is written. It is queued instead.
    const isBoundary = (other) => inThread(other) || isRoleChange(other);
    const change = [previous(isBoundary), next(isBoundary)].find((other) => other?.kind === "state");
    if (peerState === "LOOKING" && change?.state === "LOOKING")
      return change.index < line.index
        ? receive
        : { ...receive, until: next(({ index }) => index > change.index) };
    return { ...receive, before, ...race(arrival, line, isRoleChange) };
  },

  reply: (line, { previous, inThread }) =>
    previous(inThread)?.kind === "notification" ? null : refuse(line, "a reply without a notification"),

  compare(line, { i, previous, next, inThread, race }) {
    const TakesVote = { i, leader: line.leader, zxid: line.zxid };
    const count = next((other) => inThread(other) && !is("vote", "other")(other));
    if (!count) return take(i, "FLEHandleNotmsg | FLEWaitNewNotmsg", { where: { TakesVote } });
    if (count.kind !== "count") {
      // A server that has a quorum puts a better vote back, while the other thread adds to the queue.
      const resumes = next(is("count", "oldRound", "notFollowing", "state"));
      const isPutBack = resumes && resumes.kind !== "state";
      const interval = isPutBack ? race(line, next(inThread), is("notification")) : {};
      return take(i, "FLEWaitNewNotmsg", { where: { TakesVote }, ...interval });
    }
    if (count.leader !== line.leader || !sameZxid(count, line)) refuse(count, "another vote was compared");
    const TakesFrom = { i, j: count.peer, round: count.round };
    return take(i, "FLEHandleNotmsg", { where: { TakesVote, TakesFrom }, uses: [count] });
  },

  count: (line, { previous }) =>
    previous(is("compare", "count"))?.kind === "compare" ? null : refuse(line, "this vote was not compared"),

  oldRound: ({ round }, { i }) => take(i, "FLEHandleNotmsg", { where: { TakesOldRound: { i, round } } }),

  notFollowing: (_, { i }) =>
    take(i, "FLEHandleNotmsg | KeepLooking", { where: { TakesState: { i, sender: "LEADING" } } }),

  elected: (line, { i }) => ({
    before: atKey(i, { state: line.state, currentVote: withFields(candidate(line)) }),
  }),
};
