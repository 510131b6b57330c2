import { electionResponse, toNode } from "../elector/effect.ts";
import {
  stepFromPatchedState,
  type MutationContext,
  mutateStep,
  patchState,
  type Mutant,
  receivedMessage,
  patchMessage,
  ignoreEvent,
  dropMessage,
} from "./mutant.ts";

// Mutants of leaders and their followers.

const ignoresHigherHeartbeat: Mutant = {
  name: "ignores-higher-heartbeat",
  description:
    "a follower with a leader ignores a higher-term heartbeat from another leader (1.5: whatever the leader)",
  step: mutateStep((context) => {
    const heartbeat = receivedMessage(context, "LeaderHeartbeat");
    const { role, leaderId, term } = context.before;
    if (heartbeat === undefined || role !== "Follower" || leaderId === null) return undefined;
    return heartbeat.from !== leaderId && heartbeat.message.term > term ? ignoreEvent(context) : undefined;
  }),
};

const obeysHigherProposal: Mutant = {
  name: "obeys-higher-proposal",
  description: "a leader steps down for a proposal of a higher term and votes for it (1.5: sticky leader)",
  step: mutateStep((context) => {
    const proposal = receivedMessage(context, "ElectionProposal");
    const { role, term } = context.before;
    if (proposal === undefined || role !== "Leader" || proposal.message.term <= term) return undefined;
    return stepFromPatchedState(context, { role: "Candidate", leaderId: null });
  }),
};

const yieldsToEqualTerm: Mutant = {
  name: "yields-to-equal-term",
  description: "a leader follows another leader of its own term instead of answering with a heartbeat (E1)",
  step: mutateStep((context) => {
    const heartbeat = receivedMessage(context, "LeaderHeartbeat");
    const { role, term } = context.before;
    if (role !== "Leader" || heartbeat?.message.term !== term) return undefined;
    return stepFromPatchedState(context, { role: "Candidate", leaderId: null });
  }),
};

const keepsSupporters: Mutant = {
  name: "keeps-supporters",
  description: "a node that steps down keeps its supporters (1.5: supporters cleared)",
  step: mutateStep((context) => {
    const { before, reference } = context;
    const stepsDown = before.supporters.length > 0 && reference.state.role === "Follower";
    return stepsDown ? patchState(context, { supporters: before.supporters }) : undefined;
  }),
};

const cedesSilently: Mutant = {
  name: "cedes-silently",
  description: "a leader that steps down sends no cession (1.4: cession on every loss of leadership)",
  step: mutateStep((context) =>
    context.reference.output.message?.kind === "LeadershipCession" ? dropMessage(context) : undefined,
  ),
};

const sparesStaleLeader: Mutant = {
  name: "spares-stale-leader",
  description: "a heartbeat of a lower term is not answered (1.5: heartbeatResponse)",
  step: mutateStep((context) =>
    context.reference.output.message?.kind === "HeartbeatResponse" ? dropMessage(context) : undefined,
  ),
};

const forgetsToStamp: Mutant = {
  name: "forgets-to-stamp",
  description: "a follower does not update its last-heartbeat time on repeated heartbeats (1.5: stamp time)",
  step: mutateStep((context) => {
    const { leaderId, lastLeaderHeartbeat } = context.before;
    const isFromLeader = receivedMessage(context, "LeaderHeartbeat")?.from === leaderId;
    return isFromLeader && !context.reference.output.stateChanged
      ? patchState(context, { lastLeaderHeartbeat })
      : undefined;
  }),
};

const adoptsTermOfCession: Mutant = {
  name: "adopts-term-of-cession",
  description: "a follower adopts the higher term of its leader's cession (1.5: T unchanged even if t > T)",
  step: mutateStep((context) => {
    const cession = receivedMessage(context, "LeadershipCession");
    const { before, reference } = context;
    if (cession === undefined || reference.state === before) return undefined;
    return cession.message.term > before.term
      ? patchState(context, { term: cession.message.term })
      : undefined;
  }),
};

export const leadershipMutants: readonly Mutant[] = [
  ignoresHigherHeartbeat,
  obeysHigherProposal,
  yieldsToEqualTerm,
  keepsSupporters,
  cedesSilently,
  sparesStaleLeader,
  forgetsToStamp,
  adoptsTermOfCession,
];

// Mutants of a change of leader: following a new leader, meeting a rival, and ceding.

const desertsLeaderForProposal: Mutant = {
  name: "deserts-leader-for-proposal",
  description: "a follower with a leader votes for a proposal of a higher term (1.5: sticky leader)",
  step: mutateStep((context) => {
    const { role, leaderId } = context.before;
    const isSticky = role === "Follower" && leaderId !== null;
    return isSticky && receivedMessage(context, "ElectionProposal") !== undefined
      ? stepFromPatchedState(context, { leaderId: null })
      : undefined;
  }),
};

const obeysOldHeartbeat: Mutant = {
  name: "obeys-old-heartbeat",
  description: "a follower without a leader follows a leader of a lower term (1.5 LEADER_HEARTBEAT: t < T)",
  step: mutateStep((context) => {
    const heartbeat = receivedMessage(context, "LeaderHeartbeat");
    const { role, leaderId, tentativeLeaderId, term } = context.before;
    const isLeaderless = role === "Follower" && leaderId === null && tentativeLeaderId === null;
    if (!isLeaderless || heartbeat === undefined || heartbeat.message.term >= term) return undefined;
    return stepFromPatchedState(context, { term: heartbeat.message.term });
  }),
};

const followsSilently: Mutant = {
  name: "follows-silently",
  description: "a node that follows a leader it did not vote for does not notify it (1.4: fake vote)",
  step: mutateStep((context) => (isFakeVote(context) ? dropMessage(context) : undefined)),
};

const votesWhenConfirmed: Mutant = {
  name: "votes-when-confirmed",
  description: "a voter votes again on the first heartbeat of its candidate (1.5: no message)",
  step: mutateStep((context) => {
    const { before, reference } = context;
    const heartbeat = receivedMessage(context, "LeaderHeartbeat");
    if (heartbeat === undefined || before.tentativeLeaderId !== heartbeat.from) return undefined;
    if (heartbeat.message.term !== before.term) return undefined;
    const message = electionResponse(before.term);
    return { ...reference, output: { ...reference.output, message, destination: toNode(heartbeat.from) } };
  }),
};

const followsInOldTerm: Mutant = {
  name: "follows-in-old-term",
  description:
    "a node that follows a leader of a higher term keeps its old term (1.5 LEADER_HEARTBEAT(t > T): T := t)",
  step: mutateStep((context) => {
    const { before, reference } = context;
    const isHigher = (receivedMessage(context, "LeaderHeartbeat")?.message.term ?? 0) > before.term;
    return isHigher && reference.state.role === "Follower"
      ? patchState(context, { term: before.term })
      : undefined;
  }),
};

const keepsTentative: Mutant = {
  name: "keeps-tentative",
  description:
    "a voter that starts following a leader keeps its tentative leader (1.5 LEADER_HEARTBEAT: tentative none)",
  step: mutateStep((context) => {
    const { before, reference } = context;
    const { tentativeLeaderId } = before;
    const startsFollowing = tentativeLeaderId !== null && reference.state.leaderId !== null;
    return startsFollowing ? patchState(context, { tentativeLeaderId }) : undefined;
  }),
};

const rivalsEqualLeader: Mutant = {
  name: "rivals-equal-leader",
  description: "a candidate ignores the leader of its own term (1.5 CANDIDATE, LEADER_HEARTBEAT: t >= T)",
  step: mutateStep((context) => {
    const { role, term } = context.before;
    const isEqual = receivedMessage(context, "LeaderHeartbeat")?.message.term === term;
    return role === "Candidate" && isEqual ? ignoreEvent(context) : undefined;
  }),
};

const outranksHigherLeader: Mutant = {
  name: "outranks-higher-leader",
  description: "a leader treats a heartbeat of a higher term as stale (1.5 LEADER_HEARTBEAT: t > T)",
  step: mutateStep((context) => {
    const heartbeat = receivedMessage(context, "LeaderHeartbeat");
    const { role, term } = context.before;
    if (role !== "Leader" || heartbeat === undefined || heartbeat.message.term <= term) return undefined;
    const mutated = stepFromPatchedState(context, { term: heartbeat.message.term });
    return patchMessage({ ...mutated, state: context.before }, { term });
  }),
};

const votesInsteadOfCeding: Mutant = {
  name: "votes-instead-of-ceding",
  description:
    "a leader that yields to a higher term sends a vote instead of a cession (1.5: no electionResponse; E8)",
  step: mutateStep((context) => {
    const { before, reference } = context;
    const heartbeat = receivedMessage(context, "LeaderHeartbeat");
    if (before.role !== "Leader" || heartbeat === undefined || reference.state.role === "Leader")
      return undefined;
    const message = electionResponse(heartbeat.message.term);
    return { ...reference, output: { ...reference.output, message, destination: toNode(heartbeat.from) } };
  }),
};

const clingsToLeadership: Mutant = {
  name: "clings-to-leadership",
  description:
    "a leader ignores responses of a higher term (1.5 HEARTBEAT_RESPONSE, ELECTION_RESPONSE: t > T)",
  step: mutateStep((context) =>
    context.reference.state.reason === "LEADER_PREEMPTED" && isLeader(context)
      ? ignoreEvent(context)
      : undefined,
  ),
};

const keepsTermWhenPreempted: Mutant = {
  name: "keeps-term-when-preempted",
  description: "a leader preempted by a response of a higher term keeps its old term (1.5 LEADER: T := t)",
  step: mutateStep((context) =>
    context.reference.state.reason === "LEADER_PREEMPTED" && isLeader(context)
      ? patchState(context, { term: context.before.term })
      : undefined,
  ),
};

const cedesInOldTerm: Mutant = {
  name: "cedes-in-old-term",
  description: "a cession carries the old term instead of the new term (1.4: own term after the transition)",
  step: mutateStep((context) =>
    context.reference.output.message?.kind === "LeadershipCession"
      ? patchMessage(context.reference, { term: context.before.term })
      : undefined,
  ),
};

const ignoresCession: Mutant = {
  name: "ignores-cession",
  description: "a follower keeps following a leader that has ceded (1.5 LEADERSHIP_CESSION: s = leader)",
  step: mutateStep((context) => {
    const cession = receivedMessage(context, "LeadershipCession");
    const { role, leaderId } = context.before;
    return role === "Follower" && cession !== undefined && cession.from === leaderId
      ? ignoreEvent(context)
      : undefined;
  }),
};

const obeysOldCession: Mutant = {
  name: "obeys-old-cession",
  description:
    "a follower drops its leader on a cession of a lower term (1.5 LEADERSHIP_CESSION: t < T ignored)",
  step: mutateStep((context) => {
    const cession = receivedMessage(context, "LeadershipCession");
    const { role, term } = context.before;
    if (role !== "Follower" || cession === undefined || cession.message.term >= term) return undefined;
    const mutated = stepFromPatchedState(context, { term: cession.message.term });
    return { ...mutated, state: { ...mutated.state, term } };
  }),
};

const snubsCedingPeer: Mutant = {
  name: "snubs-ceding-peer",
  description: "a leader does not answer a cession (1.5 LEADER, LEADERSHIP_CESSION(t <= T))",
  step: mutateStep((context) =>
    isLeader(context) && receivedMessage(context, "LeadershipCession") !== undefined
      ? dropMessage(context)
      : undefined,
  ),
};

const countsNoFollowers: Mutant = {
  name: "counts-no-followers",
  description:
    "a leader does not add late voters to its supporters (1.5 LEADER, ELECTION_RESPONSE(t = T): add s)",
  step: mutateStep((context) => {
    const { before } = context;
    const isSameTerm = receivedMessage(context, "ElectionResponse")?.message.term === before.term;
    return isLeader(context) && isSameTerm
      ? patchState(context, { supporters: before.supporters })
      : undefined;
  }),
};

const yieldsToEqualAnswer: Mutant = {
  name: "yields-to-equal-answer",
  description: "a leader steps down on a late response of its own term (1.5 HEARTBEAT_RESPONSE: t > T)",
  step: mutateStep((context) => {
    const { term } = context.before;
    const isEqual = receivedMessage(context, "HeartbeatResponse")?.message.term === term;
    return isLeader(context) && isEqual ? stepFromPatchedState(context, { term: term - 1 }) : undefined;
  }),
};

export const leaderChangeMutants: readonly Mutant[] = [
  desertsLeaderForProposal,
  obeysOldHeartbeat,
  followsSilently,
  votesWhenConfirmed,
  followsInOldTerm,
  keepsTentative,
  rivalsEqualLeader,
  outranksHigherLeader,
  votesInsteadOfCeding,
  clingsToLeadership,
  keepsTermWhenPreempted,
  cedesInOldTerm,
  ignoresCession,
  obeysOldCession,
  snubsCedingPeer,
  countsNoFollowers,
  yieldsToEqualAnswer,
];

const isLeader = ({ before }: MutationContext): boolean => before.role === "Leader";

/** Returns whether the step responds to a heartbeat with an electionResponse. */
const isFakeVote = (context: MutationContext): boolean =>
  receivedMessage(context, "LeaderHeartbeat") !== undefined &&
  context.reference.output.message?.kind === "ElectionResponse";
