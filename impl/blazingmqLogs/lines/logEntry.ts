// Parses the messages about elections and the cluster state in a BlazingMQ broker's log.

/** A log sequence number: the leader's term, and a sequence number within that term. */
export type Lsn = readonly [term: number, sequence: number];

export const lsnKey = (lsn: Lsn): string => lsn.join(".");

/** A node id, or null for no node, which brokers log as -1. */
type Node = number | null;

/** The meaning of one log message. In all variants, `ownTerm` is the term of the node that wrote the log. */
export type LogEntry =
  /** The cluster to which the process belongs. This entry precedes all others. */
  | {
      readonly kind: "clusterCreated";
      readonly name: string;
      readonly self: number;
      readonly nodes: ReadonlyMap<number, string>;
    }
  /** The quorum with which the process starts. Zero means a majority. */
  | { readonly kind: "configured"; readonly quorum: number }
  /** The elector's state after a change. */
  | {
      readonly kind: "state";
      readonly role: Role;
      readonly code: string;
      readonly leader: Node;
      readonly term: number;
      readonly before: { readonly role: Role; readonly leader: Node; readonly term: number };
    }
  | { readonly kind: "scoutingStarted"; readonly term: number }
  | { readonly kind: "scoutingSkipped" }
  /** The node responds to a peer's scouting request. */
  | {
      readonly kind: "scoutingRequestReceived";
      readonly by: number;
      readonly term: number;
      readonly ownTerm: number;
      readonly willVote: boolean;
    }
  /**
   * A scouting round ends: with enough support, with responses from all peers but too little support, or with
   * a timeout. With a quorum of 1, the node skips scouting.
   */
  | { readonly kind: "becameCandidate"; readonly term: number; readonly skipsScouting: boolean }
  | { readonly kind: "scoutingRejected"; readonly term: number }
  | { readonly kind: "scoutingTimedOut"; readonly term: number }
  | {
      readonly kind: "voteGranted";
      readonly candidate: number;
      readonly term: number;
      readonly ownTerm: number;
      readonly role: Role;
    }
  | {
      readonly kind: "proposalIgnored";
      readonly candidate: number;
      readonly term: number;
      readonly ownTerm: number;
    }
  /** A vote arrives. `votes` is the new total, or null if the vote no longer affects the result. */
  | {
      readonly kind: "voteReceived";
      readonly from: number;
      readonly term: number;
      readonly ownTerm: number;
      readonly votes: number | null;
    }
  | { readonly kind: "electionWon"; readonly quorum: number }
  | { readonly kind: "electionLost"; readonly votes: number }
  /** A heartbeat from another leader, which the node either follows or ignores as stale. */
  | { readonly kind: "leaderAdopted"; readonly leader: number; readonly term: number; readonly role: Role }
  | {
      readonly kind: "staleHeartbeat";
      readonly leader: number;
      readonly term: number;
      readonly ownTerm: number | null;
    }
  | { readonly kind: "preempted"; readonly by: number; readonly term: number; readonly message: string }
  | { readonly kind: "cessionReceived"; readonly by: number; readonly term: number; readonly role: Role }
  /** The elector's reaction to a lost connection. */
  | {
      readonly kind: "nodeUnavailable";
      readonly node: number;
      readonly votes: number | null;
      readonly isLeader: boolean;
    }
  | { readonly kind: "quorumLost" }
  /** The broker can now write to a peer. The elector is notified slightly later. */
  | { readonly kind: "channelOpened"; readonly peer: string }
  | { readonly kind: "connection"; readonly node: number; readonly isUp: boolean }
  | {
      readonly kind: "quorum";
      readonly quorum: number;
      readonly isForAll: boolean;
      readonly cluster?: string;
    }
  /** The start and the end of the process. */
  | { readonly kind: "processStarted"; readonly pid: number | null }
  | { readonly kind: "signal"; readonly name: string }
  | { readonly kind: "stopped" }
  | { readonly kind: "alarm"; readonly text: string }
  | { readonly kind: "fatalExit"; readonly text: string }
  /** A warning or an error of the elector or the ledger that no pattern matches. */
  | { readonly kind: "unknownWarning"; readonly text: string; readonly sourceLocation: string }
  /** The status that a peer has announced or, if `node` is null, the broker's own status. */
  | { readonly kind: "nodeStatus"; readonly node: Node; readonly isAvailable: boolean }
  | {
      readonly kind: "primaryStatus";
      readonly primary: number;
      readonly partition: number;
      readonly isActive: boolean;
      /** Present if the line also sets the primary. */
      readonly lease?: number;
    }
  /** A transition of the cluster state machine. */
  | { readonly kind: "fsm"; readonly event: string; readonly from: string; readonly to: string }
  /** The message that the state machine handles next, or the failure of its own request to get a response. */
  | {
      readonly kind: "message";
      readonly from: number;
      readonly isResponse: boolean;
      /** The event that the state machine must handle, if the line says which. */
      readonly event?: string;
      /** The LSN in a registration. */
      readonly lsn?: Lsn;
      /** How an LSN request of this node ended. */
      readonly lsnOutcome?: LsnOutcome;
      /** Only a broker that handles LSN responses one by one logs the request's id with a failure. */
      readonly hasRequestId?: boolean;
    }
  /** Entries about the ledger. */
  | { readonly kind: "latestLsn"; readonly lsn: Lsn }
  | { readonly kind: "advisoryBroadcast"; readonly advisory: Advisory }
  | {
      readonly kind: "record";
      readonly type: "SNAPSHOT" | "UPDATE" | "COMMIT" | "ACK";
      readonly lsn: Lsn;
      readonly from: number;
      readonly advisory: Advisory | null;
      readonly isIgnored: boolean;
      /** The record counts as ignored only because the log ends before it shows the outcome. */
      readonly isUnconfirmed?: boolean;
    }
  /** A record or an acknowledgement of unknown type and LSN, whose sender is not this node's leader. */
  | { readonly kind: "recordDropped"; readonly from: number }
  | { readonly kind: "ackSent"; readonly lsn: Lsn; readonly to: number }
  /** The record in the previous line was written, but the connection to the leader has closed. */
  | { readonly kind: "ackNotSent" }
  /** The ledger starts a new file while writing a record. */
  | { readonly kind: "rollover" }
  /** The record in the previous line was rejected, had no effect or could not be acknowledged. */
  | { readonly kind: "recordNotApplied" }
  /** A commit callback with another status than SUCCESS. */
  | { readonly kind: "commitFailed" }
  | { readonly kind: "advisoryCommitted"; readonly advisory: Advisory };

/** A request has "failed" if it could not be sent, was canceled or timed out. */
export type LsnOutcome = "answered" | "refused" | "failed";

export type Role = "FOLLOWER" | "CANDIDATE" | "LEADER" | "DORMANT";

/** A change to the cluster state, with the queues and partition primaries that it contains. */
export interface Advisory {
  readonly type: string;
  readonly lsn: Lsn;
  /** For a commit, the LSN of the record that it commits. */
  readonly committed?: Lsn;
  /** The line ends before the advisory does, as it may if the broker was killed. */
  readonly isCutOff?: boolean;
  readonly queues: readonly Queue[];
  readonly partitions: readonly { readonly id: number; readonly primary: number; readonly lease: number }[];
}

/** Returns the record that a line adds to the broker's own ledger. */
export const writtenAdvisory = (entry: LogEntry): Advisory | undefined =>
  entry.kind === "advisoryBroadcast" || (entry.kind === "record" && entry.type !== "ACK" && !entry.isIgnored)
    ? (entry.advisory ?? undefined)
    : undefined;

export const entriesOf = (lines: readonly { readonly entry: LogEntry }[]): readonly LogEntry[] =>
  lines.map(({ entry }) => entry);

export const broadcasts = (entries: readonly LogEntry[]): readonly Advisory[] =>
  entries.flatMap((entry) => (entry.kind === "advisoryBroadcast" ? [entry.advisory] : []));

export const lastElectorState = (
  entries: readonly LogEntry[],
): Extract<LogEntry, { kind: "state" }> | undefined => entries.findLast((entry) => entry.kind === "state");

export interface Queue {
  readonly uri: string;
  readonly key: string | null;
  readonly partition: number | null;
  readonly apps: readonly string[];
}

type Groups = Readonly<Record<string, string>>;

const LSN = String.raw`\[ electorTerm = (?<term>\d+) sequenceNumber = (?<sequence>\d+) \]`;

const parseNode = (text = "-1"): Node => (text.startsWith("-") ? null : Number(text));
const parseLsn = ({ term, sequence }: Groups): Lsn => [Number(term), Number(sequence)];
const parseNumber = (text = ""): number => Number(text);

const parsePrimaryStatus = ({ primary, partition, status, lease }: Groups): LogEntry => ({
  kind: "primaryStatus",
  primary: parseNumber(primary),
  partition: parseNumber(partition),
  isActive: status === "E_ACTIVE",
  ...(lease !== undefined && { lease: parseNumber(lease) }),
});

/** The patterns and their parsers. The first matching pattern applies. */
const PATTERNS: readonly (readonly [
  pattern: RegExp,
  parse: (groups: Groups, text: string) => LogEntry | undefined,
])[] = [
  [
    /^Cluster \(\S+\): ElectorStateChangeCb new state: (?<role>\w+), new code: (?<code>\w+), new leaderNodeId: (?<leader>-?\d+), new term: (?<term>\d+), old state: (?<oldRole>\w+), old leaderNodeId: (?<oldLeader>-?\d+), old term: (?<oldTerm>\d+)/,
    ({ role, code = "", leader, term, oldRole, oldLeader, oldTerm }) => ({
      kind: "state",
      role: role as Role,
      code,
      leader: parseNode(leader),
      term: parseNumber(term),
      before: { role: oldRole as Role, leader: parseNode(oldLeader), term: parseNumber(oldTerm) },
    }),
  ],
  [
    /sending pre-election scouting request with term \[(?<term>\d+)\]/,
    ({ term }) => ({ kind: "scoutingStarted", term: parseNumber(term) }),
  ],
  [
    /^Elector Configuration: .* quorum = (?<quorum>\d+)/,
    ({ quorum }) => ({ kind: "configured", quorum: parseNumber(quorum) }),
  ],
  [/not sending pre-election scouting request/, () => ({ kind: "scoutingSkipped" })],
  [
    /^Elector received SCOUTING_REQUEST from node \[(?<by>\d+)\] with term \[(?<term>\d+)\].*?(?:Self term|with term) \[(?<ownTerm>\d+)\]\. (?<decision>Supporting|Not)/,
    ({ by, term, ownTerm, decision }) => ({
      kind: "scoutingRequestReceived",
      by: parseNumber(by),
      term: parseNumber(term),
      ownTerm: parseNumber(ownTerm),
      willVote: decision === "Supporting",
    }),
  ],
  [
    /(?<verb>received|achieved) pre-election scouting support from .* proposing an election with term \[(?<term>\d+)\]/,
    ({ verb, term }) => ({
      kind: "becameCandidate",
      term: parseNumber(term),
      skipsScouting: verb === "achieved",
    }),
  ],
  [
    /scouting responses from all .* scouting term \[(?<term>\d+)\]/,
    ({ term }) => ({ kind: "scoutingRejected", term: parseNumber(term) }),
  ],
  [
    /didn't get scouting support from at least \d+ nodes for term \[(?<term>\d+)\]/,
    ({ term }) => ({ kind: "scoutingTimedOut", term: parseNumber(term) }),
  ],
  [
    /^Elector:(?<role>\w+) received ELECTION_PROPOSAL from node \[(?<by>\d+)\] with newer term \[(?<term>\d+)\]\. Current term \[(?<ownTerm>\d+)\]/,
    ({ role, by, term, ownTerm }) => ({
      kind: "voteGranted",
      candidate: parseNumber(by),
      term: parseNumber(term),
      ownTerm: parseNumber(ownTerm),
      role: role as Role,
    }),
  ],
  [
    /^Elector:\w+ received ELECTION_PROPOSAL from node \[(?<by>\d+)\] with term \[(?<term>\d+)\].*?(?:Current term|with term) \[(?<ownTerm>\d+)\]\. Ignoring/,
    ({ by, term, ownTerm }) => ({
      kind: "proposalIgnored",
      candidate: parseNumber(by),
      term: parseNumber(term),
      ownTerm: parseNumber(ownTerm),
    }),
  ],
  [
    /#ELECTOR_(?:HEARTBEAT|ELECTION)_RESPONSE .*received (?<message>\w+) from node \[(?<by>\d+)\] .*?term \[(?<term>\d+)\].*Giving up/,
    ({ by, term, message = "" }) => ({
      kind: "preempted",
      by: parseNumber(by),
      term: parseNumber(term),
      message,
    }),
  ],
  [
    /^Elector:\w+ received ELECTION_RESPONSE from node \[(?<from>\d+)\] (?:with|for) term \[(?<term>\d+)\],? [Cc]urrent term \[(?<ownTerm>\d+)\](?:.*New quorum: (?<votes>\d+))?/,
    ({ from, term, ownTerm, votes }) => ({
      kind: "voteReceived",
      from: parseNumber(from),
      term: parseNumber(term),
      ownTerm: parseNumber(ownTerm),
      votes: votes === undefined ? null : parseNumber(votes),
    }),
  ],
  [
    /^Elector:CANDIDATE achieved quorum of (?<quorum>\d+)/,
    ({ quorum }) => ({ kind: "electionWon", quorum: parseNumber(quorum) }),
  ],
  [
    /^Elector:CANDIDATE couldn't achieve quorum\. Achieved number \[(?<votes>\d+)\]/,
    ({ votes }) => ({ kind: "electionLost", votes: parseNumber(votes) }),
  ],
  [
    /^Elector:(?<role>\w+) received LEADER_HEARTBEAT from node \[(?<by>\d+)\] with (?:newer|equal or higher) term \[(?<term>\d+)\]/,
    ({ role, by, term }) => ({
      kind: "leaderAdopted",
      leader: parseNumber(by),
      term: parseNumber(term),
      role: role as Role,
    }),
  ],
  [
    /received LEADER_HEARTBEAT (?:with stale term \[(?<term>\d+)\] from node \[(?<by>\d+)\]|from a non-leader node \[(?<nonLeader>\d+)\] with same term \[(?<sameTerm>\d+)\])(?:.*?Current term \[(?<ownTerm>\d+)\])?/,
    ({ by, nonLeader, term, sameTerm, ownTerm }) => ({
      kind: "staleHeartbeat",
      leader: parseNumber(by ?? nonLeader),
      term: parseNumber(term ?? sameTerm),
      ownTerm: ownTerm === undefined ? null : parseNumber(ownTerm),
    }),
  ],
  [
    /#ELECTOR_LEADERSHIP_CESSION (?<role>\w+) received LEADERSHIP_CESSION with term \[(?<term>\d+)\] from node \[(?<by>\d+)\]/,
    ({ role, by, term }) => ({
      kind: "cessionReceived",
      by: parseNumber(by),
      term: parseNumber(term),
      role: role as Role,
    }),
  ],
  [
    /^Elector:\w+ received NODE_UNAVAILABLE from (?:a FOLLOWER )?node \[(?<by>\d+)\](?:.*Updated quorum: (?<votes>\d+))?(?<leaderLost>.*No leader from this point)?/,
    ({ by, votes, leaderLost }) => ({
      kind: "nodeUnavailable",
      node: parseNumber(by),
      votes: votes === undefined ? null : parseNumber(votes),
      isLeader: leaderLost !== undefined,
    }),
  ],
  [/^Elector:LEADER lost quorum due to/, () => ({ kind: "quorumLost" })],
  [/^Connected (?<peer>\S+) - /, ({ peer = "" }) => ({ kind: "channelOpened", peer })],
  [
    /received node state change notification for node \[.*, (?<by>\d+)\]\. Status: (?<status>available|unavailable)/,
    ({ by, status }) => ({ kind: "connection", node: parseNumber(by), isUp: status === "available" }),
  ],
  [
    /^Received command '.*?(?:CLUSTER (?<cluster>\S+) )?STATE ELECTOR SET(?<all>_ALL)? quorum (?<quorum>\d+)'/,
    ({ all, quorum, cluster }) => ({
      kind: "quorum",
      quorum: parseNumber(quorum),
      isForAll: all !== undefined,
      cluster,
    }),
  ],
  [
    /^Cluster FSM on Event '(?<event>\w+)', transition: State '(?<from>\w+)' =>\s+State '(?<to>\w+)'/,
    ({ event = "", from = "", to = "" }) => ({ kind: "fsm", event, from, to }),
  ],
  [
    /: Received failed follower LSN response (?<requestId>\[ rId )?.*?category = (?<category>\w+).*from \[.*?, (?<by>\d+)\]/,
    ({ by, category, requestId }) => ({
      kind: "message",
      from: parseNumber(by),
      isResponse: category === "E_REFUSED",
      event: "FAIL_FOL_LSN_RSPN",
      lsnOutcome: category === "E_REFUSED" ? "refused" : "failed",
      hasRequestId: requestId !== undefined,
    }),
  ],
  [
    new RegExp(String.raw`: Received Registration Request: .*?${LSN}.* from \[.*?, (?<by>\d+)\]`),
    (groups) => ({
      kind: "message",
      from: parseNumber(groups["by"]),
      isResponse: true,
      event: "REGISTRATION_RQST",
      lsn: parseLsn(groups),
    }),
  ],
  [
    /: Received follower LSN response.*from (?:node )?\[.*?, (?<by>\d+)\]/,
    ({ by }) => ({
      kind: "message",
      from: parseNumber(by),
      isResponse: true,
      event: "FOL_LSN_RSPN",
      lsnOutcome: "answered",
    }),
  ],
  [
    /: Received (?:failed )?(?:[Ff]ollower|[Rr]egistration|cluster) .*?(?:category = (?<category>\w+).*)?from (?:node )?\[.*?, (?<by>\d+)\](?:.*, rc = (?<code>\w+))?/,
    ({ by, category = "E_REFUSED", code }, text) => ({
      kind: "message",
      from: parseNumber(by),
      isResponse: category === "E_REFUSED" && code === undefined,
      event: MESSAGE_EVENTS.find(([pattern]) => pattern.test(text))?.[1],
    }),
  ],
  [
    /^Unable to send request to '\[.*?, (?<by>\d+)\]'.* clusterStateFSMMessage /,
    ({ by }) => ({ kind: "message", from: parseNumber(by), isResponse: false }),
  ],
  [
    new RegExp(`Latest LSN fetched from the cluster state ledger: ${LSN}`),
    (groups) => ({ kind: "latestLsn", lsn: parseLsn(groups) }),
  ],
  [
    new RegExp(
      String.raw`Applying cluster message with type = (?<type>\w+) and LSN = ${LSN} from '\[.*?, (?<from>\d+)\]': (?<rest>.*)`,
    ),
    (groups) => ({
      kind: "record",
      type: groups["type"] as "ACK",
      lsn: parseLsn(groups),
      from: parseNumber(groups["from"]),
      advisory: parseAdvisory(groups["rest"] ?? ""),
      isIgnored: false,
    }),
  ],
  [
    new RegExp(
      String.raw`Ignoring (?:cluster state record (?:ack|event)|e_(?<gated>\w+) record) with LSN = ${LSN} from '\[.*?, (?<from>\d+)\]'(?:.*of type: (?<type>\w+))?`,
    ),
    (groups) => ({
      kind: "record",
      type: (groups["gated"] ?? groups["type"] ?? "ACK") as "ACK",
      lsn: parseLsn(groups),
      from: parseNumber(groups["from"]),
      advisory: null,
      isIgnored: true,
    }),
  ],
  [
    /Ignoring cluster state record event from '\[.*?, (?<from>\d+)\]'.* not the leader/,
    ({ from }) => ({ kind: "recordDropped", from: parseNumber(from) }),
  ],
  [
    new RegExp(String.raw`^Sent ack '.*?${LSN}.*' back to leader node \[.*?, (?<to>\d+)\]`),
    (groups) => ({ kind: "ackSent", lsn: parseLsn(groups), to: parseNumber(groups["to"]) }),
  ],
  [/^#CLUSTER_SEND_FAILURE Failed to send ack/, () => ({ kind: "ackNotSent" })],
  // Any other status that starts like E_AVAILABLE is cut off.
  [
    /(?:received node status advisory from \[.*?, (?<by>\d+)\].*new status|onSelfNodeStatus: self node status): (?<status>E_AVAILABLE|E_[^A]\w*)/,
    ({ by, status }) => ({ kind: "nodeStatus", node: parseNode(by), isAvailable: status === "E_AVAILABLE" }),
  ],
  // A broker reads its ledger into a temporary state, whose name ends in _TEMP.
  [
    /(?<!_TEMP)\]: Setting primary of Partition \[(?<partition>\d+)\] to \[\[.*?, (?<primary>\d+)\]\](?:, leaseId: \[(?<lease>\d+)\])?.* primaryStatus: \[(?<status>\w+)\]/,
    parsePrimaryStatus,
  ],
  [
    /(?<!_TEMP)\]: Setting status of primary \[\[.*?, (?<primary>\d+)\]\] of Partition \[(?<partition>\d+)\] to \[(?<status>\w+)\]/,
    parsePrimaryStatus,
  ],
  [/: Rolling over from log with logId \[(?!0+\])/, () => ({ kind: "rollover" })],
  [/(?:Failed to apply|Ignoring) (?:'Leader|record from )/, () => ({ kind: "recordNotApplied" })],
  [
    /^Broadcasted (?:commit )?message '/,
    (_, text) => ({ kind: "advisoryBroadcast", advisory: parseAdvisory(text) }),
  ],
  [/: Committed advisory: .*, with status '(?!SUCCESS')[^']*'/, () => ({ kind: "commitFailed" })],
  [/: Committed advisory: /, (_, text) => ({ kind: "advisoryCommitted", advisory: parseAdvisory(text) })],
  [
    /^Creating new cluster '(?<name>.*)' \(selfNodeId: (?<self>\d+)\)/,
    ({ name = "", self }, text) => ({
      kind: "clusterCreated",
      name,
      self: parseNumber(self),
      nodes: parseNodes(text),
    }),
  ],
  [/^#(?:EXIT|SHUTDOWN) .* with error '(?<text>\w+)'/, ({ text = "" }) => ({ kind: "fatalExit", text })],
  [
    /^Assertion failed: (?<text>.*?)(?:, stack trace:)?$/,
    ({ text = "" }) => ({ kind: "fatalExit", text: `assertion failed: ${text}` }),
  ],
  [
    /^(?:ALARM \[(?!PLUGIN_MISSING|RECOVERY\])|.*Failed to send follower cluster state request)/,
    (_, text) => ({ kind: "alarm", text }),
  ],
  [
    /^STARTING bmqbrkr \[pid: (?<pid>\d+)\]/,
    ({ pid }) => ({ kind: "processStarted", pid: parseNumber(pid) }),
  ],
  [/^Shutting down \[received signal '(?<name>\w+)'/, ({ name = "" }) => ({ kind: "signal", name })],
  [/^STOPPED bmqbrkr/, () => ({ kind: "stopped" })],
];

/** The line about a failure has a reason, unlike the comment that follows the transition. */
const MESSAGE_EVENTS: readonly (readonly [pattern: RegExp, event: string])[] = [
  [/: Received follower LSN request/i, "FOL_LSN_RQST"],
  [/: Received follower cluster state request/, "FOL_CSL_RQST"],
  [/: Received follower cluster state response/, "FOL_CSL_RSPN"],
  [/: Received failed follower cluster state response.* (?:rc|category) = /, "FAIL_FOL_CSL_RSPN"],
  [/: Received registration request/i, "REGISTRATION_RQST"],
  [/: Received registration response/, "REGISTRATION_RSPN"],
  [/: Received failed registration response.* (?:rc|category) = /, "FAIL_REGISTRATION_RSPN"],
];

/** Parses a log message. Returns undefined if the message is irrelevant. */
export const parseLogEntry = (text: string): LogEntry | undefined => {
  if (!PREFILTER.test(text)) return undefined;
  for (const [pattern, parse] of PATTERNS) {
    const match = pattern.exec(text);
    if (match !== null) return parse(match.groups ?? {}, text);
  }
  return undefined;
};

export const isFailedAssertion = (entry: LogEntry): boolean =>
  entry.kind === "fatalExit" && entry.text.startsWith("assertion failed");

/** A fast prefilter for all patterns, since nearly all log lines are irrelevant. */
const PREFILTER =
  /Elector|ELECTOR|^Connected|^Sent ack|: Received |^Unable to send|Failed to apply|: Ignoring |Rolling over|Cluster FSM|node state change|node status|: Setting |quorum|cluster message|cluster state re|Broadcasted|Committed adv|Latest LSN|Creating new cluster|^#|Assertion|^ALARM|^ST|^Shutting/;

const parseNodes = (text: string): ReadonlyMap<number, string> =>
  new Map(
    [...text.matchAll(/\[ id = (\d+) name = "([^"]*)"/g)].map(([, id, name = ""]) => [Number(id), name]),
  );

/** Parses an advisory, which brokers print as `[ field = value ... ]`. */
const parseAdvisory = (text: string): Advisory => {
  const type = /choice = \[ (\w*[aA]dvisory\w*) = /.exec(text)?.[1] ?? "";
  const lsns = [...text.matchAll(/\[ electorTerm = (\d+) sequenceNumber = (\d+) \]/g)].map(
    ([, term, sequence]): Lsn => [Number(term), Number(sequence)],
  );
  const [lsn = [0, 0], committed] = lsns;
  return {
    type,
    lsn,
    ...(committed && { committed }),
    ...(isCutOff(text) && { isCutOff: true }),
    queues: text
      .split(/\[ uri = "/)
      .slice(1)
      .map(parseQueue),
    partitions: [...text.matchAll(/partitionId = (\d+) primaryNodeId = (-?\d+) primaryLeaseId = (\d+)/g)].map(
      ([, id, primary, lease]) => ({ id: Number(id), primary: Number(primary), lease: Number(lease) }),
    ),
  };
};

const isCutOff = (text: string): boolean =>
  !text.includes(", with status '") &&
  !text.includes("]'") &&
  (!text.includes("[") || text.split("[").length > text.split("]").length);

const parseQueue = (text: string): Queue => {
  const partition = /partitionId = (\d+)/.exec(text)?.[1];
  return {
    uri: text.slice(0, text.indexOf('"')),
    key: / key = \[ (\w+) \]/.exec(text)?.[1] ?? null,
    partition: partition === undefined ? null : Number(partition),
    apps: [...text.matchAll(/appId = "([^"]*)"/g)].map(([, app = ""]) => app),
  };
};
