/** The topics of the "Differences" table in docs/blazingmq/findings.md. */
export const TOPICS = [
  "election proposal",
  "becoming leader, first heartbeat",
  "heartbeat",
  "own leader's repeated heartbeat",
  "scouting",
  "scouting answer",
  "ignored messages",
  "cession",
  "leader receiving a cession",
  "node available again",
  "node unavailable",
  "leader losing quorum",
  "restart",
  "network",
  "quorum",
  "README's claim",
] as const;

type Topic = (typeof TOPICS)[number];

/** A run that demonstrates a row of the table. It is translated for both specs and validated against both. */
export interface DifferenceRow {
  /**
   * The name of its two traces: traces/deviations/election/ID.ndjson and
   * traces/deviations/published/ID.ndjson.
   */
  readonly id: string;
  readonly topic: Topic;
  /** The name of a file in traces/deviations/scenarios. */
  readonly scenario: string;
  /** The earlier differences that are bridged to reach this one. */
  readonly bridges: readonly Bridge[];
  /**
   * Which spec rejects the trace, and where. Both traces end at that step. Null if both specs accept the run.
   */
  readonly rejection: Rejection | null;
  /** The lines to remove from the election trace, to simulate messages that are overtaken. */
  readonly overtakenLines?: readonly number[];
  /** The last line of the election trace, if the published spec accepts the run. */
  readonly lastLine?: number;
  readonly description: string;
}

export interface Rejection {
  readonly by: "published" | "election";
  readonly line: number;
  /** Absent if the published spec has no such action. */
  readonly action?: string;
  readonly args?: Readonly<Record<string, string>>;
  /** A handler of the published spec has its message as the only argument. */
  readonly message?: { readonly mdest: string; readonly msource: string };
  /** The strings that the explanation must contain. */
  readonly explanationTexts: readonly string[];
}

/**
 * The differences between the implementation and the published spec that a translation can bridge in order to
 * reach the next difference. A bridged step is translated into the observably equivalent steps of the
 * published spec.
 */
export const BRIDGES = {
  "candidate-at-once":
    "the deciding scouting response and the candidacy become two steps, the second of which is RequestVote",
  "proposal-to-all": "only the proposal to the first peer that votes for the candidate is included",
  "leader-at-once": "the deciding vote, BecomeLeader and SendHeartbeat become three steps",
  "heartbeat-repeated": "a leader's second and later heartbeat broadcasts in a term are omitted",
  "ignored-messages-consumed":
    "the receipt of a message that has no effect is omitted, so the message stays pending",
  "scouting-refused": "a negative scouting response is omitted, so the request stays pending",
  "cession-to-all": "only the cession to the node that caused it is included",
  "cession-answered": "a leader's response to a cession is omitted, so the cession stays pending",
  "available-again": "the heartbeat sent on a new connection is omitted",
  "unavailability-is-local":
    "a closed connection becomes an unavailability notice from the peer, or is omitted if it changes nothing",
  "restart-loses-links": "messages lost in a crash stay pending",
  "network-loses": "messages lost by the network stay pending",
} as const;

export type Bridge = keyof typeof BRIDGES;

/** Returns whether a bridge with this name exists. */
export const isBridge = (name: string): name is Bridge => Object.hasOwn(BRIDGES, name);

// Rows that can be demonstrated with reliable links. The rejected lines were derived from the specs and
// confirmed by TLC.

const ELECTION_BRIDGES: readonly Bridge[] = ["candidate-at-once", "leader-at-once"];

/**
 * The bridges needed to reach two simultaneous leaders, the older of which has no connection to the third
 * node.
 */
const TWO_LEADER_BRIDGES: readonly Bridge[] = [
  ...ELECTION_BRIDGES,
  "proposal-to-all",
  "unavailability-is-local",
  "network-loses",
];

const RESUMED_LEADER_BRIDGES: readonly Bridge[] = [
  ...TWO_LEADER_BRIDGES,
  "available-again",
  "heartbeat-repeated",
  "scouting-refused",
];

const ELECTION_ROWS: readonly DifferenceRow[] = [
  {
    id: "candidate-at-once",
    topic: "election proposal",
    scenario: "two-nodes",
    bridges: [],
    rejection: {
      by: "published",
      line: 4,
      action: "ApplyScoutingResponseEvent",
      message: { mdest: "S1", msource: "S2" },
      explanationTexts: ["state[S1]: the spec expects Follower, the trace has Candidate"],
    },
    description:
      "the deciding scouting response makes S1 a candidate and sends its proposal; the published spec needs a separate step for this",
  },
  {
    id: "proposal-to-all",
    topic: "election proposal",
    scenario: "three-nodes",
    bridges: ["candidate-at-once"],
    rejection: {
      by: "published",
      line: 6,
      action: "RequestVote",
      args: { i: "S1", j: "S2" },
      explanationTexts: [
        "messages: the trace has extra [mdest |-> S3, msource |-> S1, mterm |-> 1, mtype |-> ElectionProposal] :> 1",
      ],
    },
    description:
      "S1 sends its proposal to S2 and S3; in the published spec a candidate sends it to only one peer",
  },
  {
    id: "second-vote",
    topic: "election proposal",
    scenario: "five-nodes",
    bridges: ["candidate-at-once", "proposal-to-all", "ignored-messages-consumed"],
    rejection: {
      by: "published",
      line: 11,
      action: "ApplyElectionProposalEvent",
      message: { mdest: "S3", msource: "S1" },
      explanationTexts: ["ElectionProposal"],
    },
    description:
      "a second server votes for S1; in the published spec that server receives no proposal, so a candidate among five servers never gets a third vote",
  },
  {
    id: "leader-at-once",
    topic: "becoming leader, first heartbeat",
    scenario: "two-nodes",
    bridges: ["candidate-at-once"],
    rejection: {
      by: "published",
      line: 7,
      action: "ApplyElectionResponseEvent",
      message: { mdest: "S1", msource: "S2" },
      explanationTexts: ["state[S1]: the spec expects Candidate, the trace has Leader"],
    },
    description:
      "the deciding vote makes S1 leader and sends its first heartbeat; the published spec needs three steps for this",
  },
  {
    id: "heartbeat-repeated",
    topic: "heartbeat",
    scenario: "two-nodes",
    bridges: ELECTION_BRIDGES,
    rejection: {
      by: "published",
      line: 11,
      action: "SendHeartbeat",
      args: { i: "S1" },
      explanationTexts: ["m \\notin DOMAIN messages"],
    },
    description:
      "S1 sends its second heartbeat of term 1; the published spec allows only one per server and term",
  },
  {
    id: "repeated-heartbeat-heard",
    topic: "own leader's repeated heartbeat",
    scenario: "stale-leader",
    bridges: [...RESUMED_LEADER_BRIDGES, "cession-to-all"],
    rejection: {
      by: "published",
      line: 22,
      action: "ApplyLeaderHeartbeatEvent",
      message: { mdest: "S1", msource: "S2" },
      explanationTexts: ["leaderId[i] = Nil, where leaderId[i] = S2"],
    },
    description:
      "S1 follows S2 and receives another heartbeat from it, which refreshes a timestamp; the published spec has no case for this",
  },
  {
    id: "second-round",
    topic: "scouting",
    scenario: "second-round",
    bridges: [],
    rejection: {
      by: "published",
      line: 4,
      action: "StartScouting",
      args: { i: "S1" },
      explanationTexts: ["m \\notin DOMAIN messages"],
    },
    description:
      "S1 scouts for term 1 again after an unsuccessful round; the published spec allows only one round per term",
  },
  {
    id: "scouting-refused",
    topic: "scouting answer",
    scenario: "scouted-candidate",
    bridges: ["candidate-at-once"],
    rejection: {
      by: "published",
      line: 7,
      action: "ApplyScoutingRequestEvent",
      message: { mdest: "S1", msource: "S2" },
      explanationTexts: ["m.mterm > currentTerm[i]"],
    },
    description:
      "S1 is in term 1 and answers no to a scouting request for term 1; the published spec answers yes or not at all",
  },
  {
    id: "ignored-messages-consumed",
    topic: "ignored messages",
    scenario: "three-nodes",
    bridges: ["candidate-at-once", "proposal-to-all"],
    rejection: {
      by: "published",
      line: 7,
      action: "ApplyScoutingResponseEvent",
      message: { mdest: "S1", msource: "S3" },
      explanationTexts: ["state[i] = Follower, where state[i] = Candidate"],
    },
    description:
      "a late scouting response is consumed and ignored; in the published spec it stays pending forever",
  },
  {
    id: "cession-to-all",
    topic: "cession",
    scenario: "stale-leader",
    bridges: RESUMED_LEADER_BRIDGES,
    rejection: {
      by: "published",
      line: 21,
      action: "ApplyLeaderHeartbeatEvent",
      message: { mdest: "S1", msource: "S2" },
      explanationTexts: [
        "messages: the trace has extra [mdest |-> S3, msource |-> S1, mterm |-> 2, mtype |-> LeadershipCession] :> 1",
      ],
    },
    description:
      "S1 learns of the leader of term 2 and sends a cession to all peers; the published spec sends it only to S2, which never followed S1",
  },
  {
    id: "cession-answered",
    topic: "leader receiving a cession",
    scenario: "stale-leader",
    bridges: [...RESUMED_LEADER_BRIDGES, "cession-to-all", "ignored-messages-consumed"],
    rejection: {
      by: "published",
      line: 22,
      action: "ApplyLeadershipCessionEvent",
      message: { mdest: "S2", msource: "S1" },
      explanationTexts: ["state[i] = Follower, where state[i] = Leader"],
    },
    description:
      "S2 is leader and answers S1's cession with a heartbeat; the published spec has no case for a leader that receives a cession",
  },
  {
    id: "two-leaders",
    topic: "README's claim",
    scenario: "stale-leader",
    bridges: TWO_LEADER_BRIDGES,
    rejection: null,
    lastLine: 19,
    description:
      "S1 leads term 1 while S2 leads term 2: both specs allow this, although the published spec's README rules it out",
  },
];

// Rows that need a fault or an operator command.

const FAULT_ROWS: readonly DifferenceRow[] = [
  {
    id: "available-again",
    topic: "node available again",
    scenario: "late-connection",
    bridges: ["candidate-at-once", "leader-at-once", "unavailability-is-local", "network-loses"],
    rejection: {
      by: "published",
      line: 11,
      explanationTexts: [
        "messages[[mdest |-> S3, msource |-> S1, mterm |-> 1, mtype |-> LeaderHeartbeat]]: the spec expects 1, the trace has 2",
      ],
    },
    description: "S1 connects to S3 and sends it a heartbeat; the published spec has no such step",
  },
  {
    id: "unavailability-is-local",
    topic: "node unavailable",
    scenario: "lost-leader",
    bridges: ["candidate-at-once", "leader-at-once"],
    rejection: {
      by: "published",
      line: 11,
      action: "ApplyAvailability",
      message: { mdest: "S2", msource: "S1" },
      explanationTexts: ["NodeUnavailable"],
    },
    description:
      "S2 detects that its connection to S1 has closed and no longer has a leader; in the published spec S1 must first announce that it is unavailable",
  },
  {
    id: "leader-cedes-below-quorum",
    topic: "leader losing quorum",
    scenario: "lost-quorum",
    bridges: ["candidate-at-once", "leader-at-once", "unavailability-is-local"],
    rejection: {
      by: "published",
      line: 12,
      action: "ApplyAvailability",
      message: { mdest: "S1", msource: "S2" },
      explanationTexts: ["this condition is false: messages' = messages @@"],
    },
    description:
      "S1 loses its quorum and steps down; the published spec's case for this requires two different values of messages' and is never enabled",
  },
  {
    id: "restart-forgets-term",
    topic: "restart",
    scenario: "forgotten-term",
    bridges: ["candidate-at-once", "unavailability-is-local", "restart-loses-links"],
    rejection: {
      by: "published",
      line: 7,
      action: "Restart",
      args: { i: "S2" },
      explanationTexts: ["currentTerm[S2]: the spec expects 1, the trace has 0"],
    },
    description:
      "S2 voted in term 1 and restarts in term 0, the term in its ledger; in the published spec it keeps term 1",
  },
  {
    id: "restart-loses-links",
    topic: "restart",
    scenario: "lost-vote",
    bridges: ["candidate-at-once", "unavailability-is-local"],
    rejection: {
      by: "published",
      line: 7,
      action: "Restart",
      args: { i: "S2" },
      explanationTexts: [
        "messages[[mdest |-> S1, msource |-> S2, mterm |-> 1, mtype |-> ElectionResponse]]: the spec expects 1, the trace has 0",
      ],
    },
    description:
      "S2's vote is lost with its connections; in the published spec messages survive the restart of their sender",
  },
  {
    id: "network-loses",
    topic: "network",
    scenario: "lost-request",
    bridges: [],
    rejection: {
      by: "published",
      line: 3,
      explanationTexts: [
        "messages[[mdest |-> S2, msource |-> S1, mterm |-> 1, mtype |-> ScoutingRequest]]: the spec expects 1, the trace has 0",
      ],
    },
    description:
      "S1's scouting request is lost with its connection; in the published spec the network never loses messages",
  },
  {
    id: "overtaking",
    topic: "network",
    scenario: "stale-leader",
    bridges: [
      "candidate-at-once",
      "leader-at-once",
      "proposal-to-all",
      "unavailability-is-local",
      "network-loses",
      "available-again",
      "heartbeat-repeated",
      "cession-to-all",
    ],
    overtakenLines: [22, 23],
    rejection: {
      by: "election",
      line: 22,
      action: "ApplyLeaderHeartbeatEvent",
      args: { i: "S1", j: "S2" },
      explanationTexts: ["LeaderHeartbeat"],
    },
    description:
      "S1 receives S2's heartbeat before messages that S2 sent earlier; the published spec allows this, but a connection preserves order",
  },
  {
    id: "quorum-one",
    topic: "quorum",
    scenario: "quorum-one",
    bridges: [],
    rejection: {
      by: "published",
      line: 2,
      action: "RequestVote",
      args: { i: "S1", j: "S2" },
      explanationTexts: ["scoutingInfo[i].term /= Nil, where scoutingInfo[i].term = Nil"],
    },
    description:
      "with its quorum set to 1, S1 becomes a candidate without scouting; in the published spec the quorum is a constant majority",
  },
];

/** All rows, at least one per topic. */
export const DIFFERENCE_ROWS: readonly DifferenceRow[] = [...ELECTION_ROWS, ...FAULT_ROWS];
