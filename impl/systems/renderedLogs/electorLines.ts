import type { ElectorAction, ElectorMessage, ElectorState, NodeId } from "../../elector/types.ts";
import { effectiveQuorum } from "../../elector/state.ts";
import { nodeNumber } from "./notation.ts";

/** One step of an elector. */
export interface ElectorStep {
  readonly action: ElectorAction;
  readonly before: ElectorState;
  readonly after: ElectorState;
  readonly message: ElectorMessage | undefined;
}

/**
 * Formats a log line. The source line numbers come from real logs, or are approximate if no real log has the
 * message.
 */
const line = (sourceLine: number, text: string, severity = "INFO"): string =>
  `${severity} MQBNET.ELECTORSTATEMACHINE mqbnet_elector.cpp:${sourceLine} ${text}`;

const roleText = ({ role }: ElectorState): string => role.toUpperCase();

/**
 * Returns the lines that an elector logs for a step, before any resulting state change. Many steps log
 * nothing.
 */
export const electorLines = (step: ElectorStep): readonly string[] => {
  const { action, message } = step;
  const { j } = action.args;
  if (j !== undefined && message !== undefined) return messageLines(step, j, message);
  if (j !== undefined && action.name === "ApplyNodeUnavailable") return peerLossLines(step, j);
  const formatLine = TIMER_LINES[action.name];
  return formatLine === undefined ? [] : [formatLine(step)];
};

/** The log line for each action that a timer triggers. */
const TIMER_LINES: Readonly<Partial<Record<ElectorAction["name"], (step: ElectorStep) => string>>> = {
  StartScouting: ({ after }) =>
    line(
      1575,
      `Elector:FOLLOWER sending pre-election scouting request with term [${after.scouting.term}] to peers after waiting random time because of no leader.`,
    ),
  RequestVote: ({ after }) => candidacyLine(1548, "achieved", after),
  ScoutingTimeout: ({ before }) =>
    line(
      1619,
      `Elector:FOLLOWER didn't get scouting support from at least ${effectiveQuorum(before)} nodes for term [${before.scouting.term}].`,
    ),
  BecomeLeader: ({ after }) => electionWonLine(1419, after),
  ElectionTimeout: ({ before }) =>
    line(
      1439,
      `Elector:CANDIDATE couldn't achieve quorum. Achieved number [${before.supporters.length}], expected [${effectiveQuorum(before)}]`,
    ),
};

const candidacyLine = (sourceLine: number, verb: string, after: ElectorState): string =>
  line(
    sourceLine,
    `Elector:FOLLOWER ${verb} pre-election scouting support from ${effectiveQuorum(after)} peer nodes. Transitioning to candidate and proposing an election with term [${after.term}].`,
  );

const electionWonLine = (sourceLine: number, after: ElectorState): string =>
  line(
    sourceLine,
    `Elector:CANDIDATE achieved quorum of ${effectiveQuorum(after)}. Transitioning to LEADER.`,
  );

/** Returns the lines for a message from j. A stopped elector logs nothing. */
const messageLines = (step: ElectorStep, j: NodeId, message: ElectorMessage): readonly string[] => {
  const { before, after } = step;
  if (before.role === "Dormant") return [];
  const from = `from node [${nodeNumber(before, j)}]`;
  const term = `term [${message.term}]`;
  switch (message.kind) {
    case "ScoutingRequest":
      return [scoutingRequestLine(before, `${from} with ${term}`, message.term)];
    case "ScoutingResponse":
      return scoutingResponseLines(before, after);
    case "ElectionProposal":
      return [proposalLine(step, from, term)];
    case "ElectionResponse":
      return voteLines(step, from, term);
    case "LeaderHeartbeat":
      return heartbeatLines(step, j, message.term);
    case "HeartbeatResponse":
      return after.reason === "LEADER_PREEMPTED" && before.role === "Leader"
        ? [preemptionLine("HEARTBEAT_RESPONSE", from, term)]
        : [];
    case "LeadershipCession":
      return before.role === "Follower"
        ? []
        : [
            line(
              468,
              `#ELECTOR_LEADERSHIP_CESSION ${roleText(before)} received LEADERSHIP_CESSION with ${term} ${from}. Current term [${before.term}].`,
            ),
          ];
    // Only a stopping elector sends this message.
    case "NodeStatus":
      return peerLossLines(step, j);
  }
};

const scoutingRequestLine = (before: ElectorState, request: string, term: number): string => {
  const { leaderId, term: ownTerm } = before;
  if (leaderId !== null)
    return line(
      1299,
      `Elector received SCOUTING_REQUEST ${request}. But self perceives node [${nodeNumber(before, leaderId)}] as a valid leader, with term [${ownTerm}]. Not supporting the scouting node.`,
    );
  const decision = term > ownTerm ? "Supporting" : "Not supporting";
  return line(
    1308,
    `Elector received SCOUTING_REQUEST ${request}. Self term [${ownTerm}]. ${decision} the scouting node.`,
  );
};

/** Individual scouting responses are not logged, only the outcome of the round. */
const scoutingResponseLines = (before: ElectorState, after: ElectorState): readonly string[] => {
  if (after.role === "Candidate" && before.role === "Follower")
    return [candidacyLine(1357, "received", after)];
  if (before.scouting.term === 0 || after.scouting.term !== 0) return [];
  return [
    line(
      1391,
      `Elector:FOLLOWER received pre-election scouting responses from all [${before.nodes.length}] nodes but majority of the nodes did not express support for scouting term [${before.scouting.term}].  Elector will wait random time before initiating scouting round if applicable.`,
    ),
  ];
};

const proposalLine = ({ before, after }: ElectorStep, from: string, term: string): string => {
  const prefix = `Elector:${roleText(before)} received ELECTION_PROPOSAL ${from} with`;
  const { leaderId, term: ownTerm } = before;
  if (after.term !== ownTerm)
    return line(745, `${prefix} newer ${term}. Current term [${ownTerm}] Supporting this node.`);
  if (before.role === "Leader")
    return line(
      813,
      `${prefix} ${term}. But self is a healthy leader with term [${ownTerm}]. Ignoring this event.`,
    );
  return leaderId === null
    ? line(738, `${prefix} ${term}. Current term [${ownTerm}]. Ignoring this event.`)
    : line(
        727,
        `${prefix} ${term}. But self perceives node [${nodeNumber(before, leaderId)}] as a valid leader, with term [${ownTerm}]. Ignoring this event.`,
      );
};

const voteLines = ({ before, after }: ElectorStep, from: string, term: string): readonly string[] => {
  const prefix = `Elector:${roleText(before)} received ELECTION_RESPONSE ${from}`;
  if (after.reason === "LEADER_PREEMPTED" && before.role === "Leader")
    return [preemptionLine("ELECTION_RESPONSE", from, term)];
  if (before.role === "Leader" && after.supporters !== before.supporters)
    return [
      line(
        912,
        `${prefix} for ${term} Current term [${before.term}]. Quorum already achieved but adding this node to the list of supporters.`,
      ),
    ];
  if (before.role !== "Candidate" || after.supporters === before.supporters)
    return [line(880, `${prefix} with ${term}, current term [${before.term}]. Ignoring this event.`)];
  const votes = after.supporters.length;
  return [
    line(861, `${prefix} with ${term}, current term [${before.term}]. New quorum: ${votes}`),
    ...(after.role === "Leader" ? [electionWonLine(868, after)] : []),
  ];
};

const preemptionLine = (message: string, from: string, term: string): string =>
  line(
    890,
    `#ELECTOR_${message} LEADER received ${message} ${from} with higher ${term}. Giving up leadership.`,
    "WARN",
  );

/** Only heartbeats from a new leader or a stale leader are logged. */
const heartbeatLines = ({ before, after }: ElectorStep, j: NodeId, term: number): readonly string[] => {
  const node = `node [${nodeNumber(before, j)}]`;
  const from = `from ${node}`;
  const role = roleText(before);
  const prefix = `Elector:${role} received LEADER_HEARTBEAT ${from}`;
  const suffix = "Following new node as the leader.";
  const ownTermText = `Current term [${before.term}]`;
  if (term < before.term || (before.role === "Leader" && term === before.term))
    return [
      line(
        before.role === "Leader" ? 672 : 570,
        `[THROTTLED] #ELECTOR_LEADER_HEARTBEAT ${role} received LEADER_HEARTBEAT with stale term [${term}] ${from}. ${ownTermText}. Ignoring this heartbeat.`,
        "WARN",
      ),
    ];
  if (before.role === "Leader")
    return [line(688, `${prefix} with newer term [${term}]. ${ownTermText}. ${suffix}`)];
  if (before.role === "Candidate")
    return [line(639, `${prefix} with equal or higher term [${term}]. ${ownTermText}. ${suffix}`)];
  if (term > before.term) {
    const [leader, tentative] = [before.leaderId, before.tentativeLeaderId].map((id) =>
      nodeNumber(before, id),
    );
    return [
      line(
        589,
        `${prefix} with newer term [${term}]. ${ownTermText}, current leader [${leader}], current tentative leader [${tentative}]. ${suffix}`,
      ),
    ];
  }
  const isNonLeader = before.leaderId !== j && after.leaderId !== j;
  return isNonLeader
    ? [
        line(
          600,
          `Elector:${role} received LEADER_HEARTBEAT from a non-leader ${node} with same term [${term}]. Ignoring this event.`,
        ),
      ]
    : [];
};

/** Returns the lines for a peer that has disconnected or announced that it is stopping. */
const peerLossLines = ({ before, after }: ElectorStep, j: NodeId): readonly string[] => {
  const node = `node [${nodeNumber(before, j)}]`;
  const prefix = `Elector:${roleText(before)} received NODE_UNAVAILABLE from`;
  const hasVoted = before.supporters.includes(j);
  const votes = before.supporters.length - (hasVoted ? 1 : 0);
  switch (before.role) {
    case "Dormant":
      return [];
    case "Follower":
      return before.leaderId === j
        ? [line(1017, `${prefix} ${node}, current leader ${node}. No leader from this point.`)]
        : [line(1058, `${prefix} a FOLLOWER ${node}. Ignoring this event.`)];
    case "Candidate":
      return hasVoted
        ? [
            line(
              1100,
              `${prefix} ${node} which voted for this CANDIDATE. Removed node from list of voters. Updated quorum: ${votes}`,
            ),
          ]
        : [];
    case "Leader":
      return [
        ...(hasVoted
          ? [
              line(
                1134,
                `${prefix} ${node} which voted for this LEADER. Removed node from list of voters. Updated quorum: ${votes}`,
              ),
            ]
          : []),
        ...(after.role === "Leader"
          ? []
          : [
              line(
                1146,
                `Elector:LEADER lost quorum due to ${node} unavailability. Expected quorum [${effectiveQuorum(before)}], new quorum [${votes}]. Will wait random time before proposing election`,
              ),
            ]),
      ];
  }
};
