import {
  withNotification,
  type Effect,
  effect,
  electionProposal,
  electionResponse,
  unavailableStatus,
  heartbeatResponse,
  leaderHeartbeat,
  leadershipCession,
  withoutOutput,
  scoutingRequest,
  scoutingResponse,
  toAll,
  toNode,
} from "./effect.ts";
import {
  toCandidate,
  effectiveQuorum,
  toFollower,
  toLeaderlessFollower,
  isFollowing,
  isScouting,
  toLeader,
  noRound,
  toVoter,
  withoutSupporter,
  withSupporter,
} from "./state.ts";
import type { ElectorActionName, ElectorMessage, ElectorState, NodeId } from "./types.ts";

/** The actions that a timer triggers. */
export type TimerActionName =
  | "StartScouting"
  | "RequestVote"
  | "ScoutingTimeout"
  | "ElectionTimeout"
  | "BecomeLeader"
  | "SendHeartbeat"
  | "HeartbeatTimeout";

/** The actions that a wire message triggers, one per message kind. */
export type MessageActionName =
  | "ApplyElectionProposalEvent"
  | "ApplyElectionResponseEvent"
  | "ApplyScoutingRequestEvent"
  | "ApplyScoutingResponseEvent"
  | "ApplyLeaderHeartbeatEvent"
  | "ApplyHeartbeatResponseEvent"
  | "ApplyLeadershipCessionEvent"
  | "ApplyNodeStatusEvent";

/** A received wire message. `now` is in milliseconds. */
export interface ReceivedMessage {
  readonly from: NodeId;
  readonly message: ElectorMessage;
  readonly now: number;
}

/**
 * An action that depends only on the elector's state: a timer action (guarded by `timerAction`), start() or
 * stop().
 */
type LocalAction = (state: ElectorState) => Effect;
type MessageAction = (state: ElectorState, received: ReceivedMessage) => Effect;
type NodeAction = (state: ElectorState, node: NodeId) => Effect;
type QuorumAction = (state: ElectorState, quorum: number) => Effect;

/**
 * Starts a scouting round for the next term when the wait expires without a leader. The node's own term does
 * not change.
 */
export const StartScouting: LocalAction = (state) => {
  const term = state.term + 1;
  return effect(
    { ...state, reason: "NONE", scouting: { term, responses: { [state.self]: true } } },
    { message: scoutingRequest(term), destination: toAll, timer: "SCOUTING_RESULT" },
  );
};

/** Starts an election directly, because a quorum of 1 makes scouting unnecessary. */
export const RequestVote: LocalAction = (state) => startElection(state, state.term + 1);

/** Ends the scouting round without a decision. */
export const ScoutingTimeout: LocalAction = (state) =>
  effect({ ...state, scouting: noRound }, { timer: "RANDOM_WAIT" });

/** Responds to a scouting request. A node that has a leader, or is the leader, responds with "no". */
const ApplyScoutingRequestEvent: MessageAction = (state, { from, message }) => {
  const willVote = state.leaderId === null && message.term > state.term;
  return effect(state, { message: scoutingResponse(state.term, willVote), destination: toNode(from) });
};

/** Records a scouting response regardless of its term and round, so a late "yes" still counts. */
const ApplyScoutingResponseEvent: MessageAction = (state, { from, message }) => {
  if (state.role !== "Follower" || isFollowing(state) || !isScouting(state)) return withoutOutput(state);
  const responses = { ...state.scouting.responses, [from]: message.willVote === true };
  return decideRound({ ...state, scouting: { ...state.scouting, responses } });
};

const decideRound = (state: ElectorState): Effect => {
  const responses = Object.values(state.scouting.responses);
  const yesCount = responses.filter((willVote) => willVote).length;
  if (yesCount >= effectiveQuorum(state)) return startElection(state, state.scouting.term);
  if (responses.length === state.nodes.length)
    return effect({ ...state, scouting: noRound }, { cancelAllTimers: true, timer: "RANDOM_WAIT" });
  return withoutOutput(state);
};

const startElection = (state: ElectorState, term: number): Effect =>
  withNotification(toCandidate(state, term), {
    message: electionProposal(term),
    destination: toAll,
    timer: "ELECTION_RESULT",
  });

/** Makes the node the leader and sends the first heartbeat in the same step. */
export const BecomeLeader: LocalAction = (state) =>
  withNotification(toLeader(state), {
    message: leaderHeartbeat(state.term),
    destination: toAll,
    timer: "HEARTBEAT_BROADCAST",
  });

/** Ends an election with too few supporters. The incremented term is kept. */
export const ElectionTimeout: LocalAction = (state) =>
  withNotification(toLeaderlessFollower(state, "QUORUM_NOT_ACHIEVED"), { timer: "RANDOM_WAIT" });

/**
 * Handles a proposal. A node that has a leader, or is the leader, ignores it regardless of its term ("sticky
 * leader").
 */
const ApplyElectionProposalEvent: MessageAction = (state, received) => {
  const { from, message, now } = received;
  if (state.leaderId !== null || message.term <= state.term) return withoutOutput(state);
  const voter = toVoter(state, { leader: from, term: message.term, now });
  return state.role === "Candidate"
    ? withNotification({ ...voter, reason: "ELECTION_PREEMPTED" }, voteOutput(received))
    : effect(voter, { cancelAllTimers: true, ...voteOutput(received) });
};

const ApplyElectionResponseEvent: MessageAction = (state, received) => {
  if (received.message.term < state.term) return withoutOutput(state);
  switch (state.role) {
    case "Candidate":
      return countVote(state, received);
    case "Leader":
      return handleVoteAsLeader(state, received);
    case "Follower":
    case "Dormant":
      return withoutOutput(state);
  }
};

/** Steps down after a response to a proposal or a heartbeat reveals a higher term. */
const stepDownForHigherTerm = (state: ElectorState, term: number): Effect =>
  withNotification(
    { ...toLeaderlessFollower(state, "LEADER_PREEMPTED"), term },
    { message: leadershipCession(term), destination: toAll, timer: "RANDOM_WAIT" },
  );

const voteOutput = ({ from, message }: ReceivedMessage) =>
  ({
    message: electionResponse(message.term),
    destination: toNode(from),
    timer: "HEARTBEAT_CHECK",
  }) as const;

/**
 * Counts a vote. The test is `==`, not `>=`, so with a quorum of 1 or a quorum lowered below the vote count,
 * only ELECTION_RESULT decides the election.
 */
const countVote = (state: ElectorState, { from }: ReceivedMessage): Effect => {
  const after = withSupporter(state, from);
  if (after === state) return withoutOutput(state);
  return after.supporters.length === effectiveQuorum(after) ? BecomeLeader(after) : withoutOutput(after);
};

const handleVoteAsLeader = (state: ElectorState, { from, message }: ReceivedMessage): Effect =>
  message.term > state.term
    ? stepDownForHigherTerm(state, message.term)
    : withoutOutput(withSupporter(state, from));

export const SendHeartbeat: LocalAction = (state) =>
  effect(state, { message: leaderHeartbeat(state.term), destination: toAll });

/** Drops a silent leader. Observers are notified only if the leader was confirmed rather than tentative. */
export const HeartbeatTimeout: LocalAction = (state) => dropLeader(state);

/** Drops a FOLLOWER's leader or tentative leader, because the heartbeat check expired or the leader ceded. */
const dropLeader = (state: ElectorState): Effect =>
  state.leaderId !== null
    ? withNotification(toLeaderlessFollower(state, "LEADER_NO_HEARTBEAT"), { timer: "RANDOM_WAIT" })
    : effect(toLeaderlessFollower(state, "NONE"), { cancelAllTimers: true, timer: "RANDOM_WAIT" });

const ApplyLeaderHeartbeatEvent: MessageAction = (state, received) => {
  switch (state.role) {
    case "Follower":
      return handleHeartbeatAsFollower(state, received);
    case "Candidate":
      return received.message.term < state.term
        ? replyWithTerm(state, received)
        : adoptLeader(state, received);
    case "Leader":
      return handleHeartbeatAsLeader(state, received);
    case "Dormant":
      return withoutOutput(state);
  }
};

/** Makes a leader step down if the response has a higher term. Other roles ignore the response. */
const ApplyHeartbeatResponseEvent: MessageAction = (state, { message }) =>
  state.role === "Leader" && message.term > state.term
    ? stepDownForHigherTerm(state, message.term)
    : withoutOutput(state);

const handleHeartbeatAsFollower = (state: ElectorState, received: ReceivedMessage): Effect => {
  const { from, message, now } = received;
  if (message.term < state.term) return replyWithTerm(state, received);
  // A higher term overrides the sticky leader, whichever node that is.
  if (message.term > state.term || !isFollowing(state)) return adoptLeader(state, received);
  if (from === state.leaderId) return withoutOutput({ ...state, lastLeaderHeartbeat: now });
  return from === state.tentativeLeaderId ? confirmLeader(state, received) : withoutOutput(state);
};

const handleHeartbeatAsLeader = (state: ElectorState, received: ReceivedMessage): Effect => {
  const { from, message } = received;
  // This includes an equal term, so two leaders of the same term reply to each other forever.
  if (message.term <= state.term)
    return effect(state, { message: leaderHeartbeat(state.term), destination: toNode(from) });
  // The new leader receives only the cession, not an electionResponse.
  return withNotification(followSender(state, received), {
    message: leadershipCession(message.term),
    destination: toAll,
    timer: "HEARTBEAT_CHECK",
  });
};

const replyWithTerm = (state: ElectorState, { from }: ReceivedMessage): Effect =>
  effect(state, { message: heartbeatResponse(state.term), destination: toNode(from) });

/** Follows the sender and sends it a fake vote. */
const adoptLeader = (state: ElectorState, received: ReceivedMessage): Effect =>
  withNotification(followSender(state, received), {
    message: electionResponse(received.message.term),
    destination: toNode(received.from),
    timer: "HEARTBEAT_CHECK",
  });

/**
 * Handles the first heartbeat from the tentative leader. It already has this node's vote, so no message is
 * sent.
 */
const confirmLeader = (state: ElectorState, received: ReceivedMessage): Effect =>
  withNotification(followSender(state, received), { timer: "HEARTBEAT_CHECK" });

const followSender = (state: ElectorState, { from, message, now }: ReceivedMessage): ElectorState =>
  toFollower(state, { leader: from, term: message.term, now });

/** Handles a cession. The receiver's term never changes. */
const ApplyLeadershipCessionEvent: MessageAction = (state, received) => {
  switch (state.role) {
    case "Follower":
      return handleCessionAsFollower(state, received);
    case "Leader":
      return handleCessionAsLeader(state, received);
    case "Candidate":
    case "Dormant":
      return withoutOutput(state);
  }
};

const handleCessionAsFollower = (state: ElectorState, { from, message }: ReceivedMessage): Effect => {
  if (message.term < state.term) return withoutOutput(state);
  const isFromLeader = from === state.leaderId || from === state.tentativeLeaderId;
  return isFromLeader ? dropLeader(state) : withoutOutput(state);
};

const handleCessionAsLeader = (state: ElectorState, { from, message }: ReceivedMessage): Effect =>
  message.term <= state.term
    ? effect(state, { message: leaderHeartbeat(state.term), destination: toNode(from) })
    : withoutOutput(state);

/** Handles the loss of the connection to `node`. */
// tla: ApplyNodeUnavailable, ApplyAvailability
const ApplyNodeUnavailable: NodeAction = (state, node) => {
  switch (state.role) {
    case "Follower":
      return handleNodeLossAsFollower(state, node);
    case "Candidate":
      return withoutOutput(withoutSupporter(state, node));
    case "Leader":
      return handleNodeLossAsLeader(withoutSupporter(state, node));
    case "Dormant":
      return withoutOutput(state);
  }
};

/** Makes a leader send a heartbeat to the node. The node does not count as a supporter until it responds. */
const ApplyNodeAvailable: NodeAction = (state, node) =>
  state.role === "Leader"
    ? effect(state, { message: leaderHeartbeat(state.term), destination: toNode(node) })
    : withoutOutput(state);

/** Handles the wire message electorNodeStatus, which has the same effect as a local connection event. */
const ApplyNodeStatusEvent: MessageAction = (state, { from, message }) =>
  message.isAvailable === true ? ApplyNodeAvailable(state, from) : ApplyNodeUnavailable(state, from);

const handleNodeLossAsFollower = (state: ElectorState, node: NodeId): Effect => {
  if (node === state.leaderId)
    return withNotification(toLeaderlessFollower(state, "LEADER_UNAVAILABLE"), { timer: "RANDOM_WAIT" });
  // Observers are not notified, no timer is canceled and the reason is unchanged. The old heartbeat check
  // keeps running but has no effect.
  if (node === state.tentativeLeaderId)
    return effect(toLeaderlessFollower(state, state.reason), { timer: "RANDOM_WAIT" });
  return withoutOutput(withoutResponseFrom(state, node));
};

/**
 * Rechecks the leader's quorum whenever any node is lost. A raised quorum takes effect only at this point.
 */
const handleNodeLossAsLeader = (state: ElectorState): Effect =>
  state.supporters.length >= effectiveQuorum(state)
    ? withoutOutput(state)
    : withNotification(toLeaderlessFollower(state, "QUORUM_NOT_ACHIEVED"), {
        message: leadershipCession(state.term),
        destination: toAll,
        timer: "RANDOM_WAIT",
      });

const withoutResponseFrom = (state: ElectorState, node: NodeId): ElectorState => {
  if (!Object.hasOwn(state.scouting.responses, node)) return state;
  const remaining = Object.entries(state.scouting.responses).filter(([responder]) => responder !== node);
  return { ...state, scouting: { ...state.scouting, responses: Object.fromEntries(remaining) } };
};

/** Starts the elector. It keeps its initial term and any scouting round. */
// tla: Start, Restart
export const Start: LocalAction = (state) =>
  effect(toLeaderlessFollower(state, "STARTED"), { stateChanged: true, timer: "INITIAL_WAIT" });

/** Stops the elector and resets its state, including the term. Only the scouting round is kept. */
// tla: Stop, MakeUnavailable
export const Stop: LocalAction = (state) =>
  withNotification(
    { ...toLeaderlessFollower(state, "NONE"), role: "Dormant", term: 0 },
    { message: unavailableStatus, destination: toAll },
  );

/** Sets the quorum for future decisions. A leader checks it only when a node becomes unavailable. */
const SetQuorum: QuorumAction = (state, quorum) => withoutOutput({ ...state, quorum });

/** The function for each spec action. A missing or misspelled key is a compile error. */
export const actions = {
  StartScouting,
  RequestVote,
  ScoutingTimeout,
  ElectionTimeout,
  BecomeLeader,
  SendHeartbeat,
  HeartbeatTimeout,
  ApplyElectionProposalEvent,
  ApplyElectionResponseEvent,
  ApplyScoutingRequestEvent,
  ApplyScoutingResponseEvent,
  ApplyLeaderHeartbeatEvent,
  ApplyHeartbeatResponseEvent,
  ApplyLeadershipCessionEvent,
  ApplyNodeUnavailable,
  ApplyNodeAvailable,
  ApplyNodeStatusEvent,
  Start,
  Stop,
  SetQuorum,
} satisfies Readonly<Record<ElectorActionName, unknown>>;
