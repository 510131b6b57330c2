import type { Destination, NodeId } from "../elector/types.ts";

/**
 * The types of the replicated ledger, which follow section 3 of docs/blazingmq/protocol.md. All types are
 * immutable, and the names match spec/ledger.
 */

/** The log sequence number of a record: the leader's term and a sequence number within that term. */
export type Lsn = readonly [term: number, sequence: number];

/** The replicated state: the queues with the apps that consume them, and the primary of each partition. */
export interface ClusterState {
  readonly queues: Queues;
  /** The partitions, indexed by partition number. */
  readonly partitions: readonly Partition[];
}

/** A queue and its sorted apps. */
export type Queue = readonly [name: string, apps: readonly string[]];

/** Queues with distinct names, sorted by name. */
export type Queues = readonly Queue[];

export interface Partition {
  readonly primary: NodeId | null;
  /** A number that increases with each new primary. */
  readonly lease: number;
}

/** A state change that the leader issues. */
export type Advisory =
  | { readonly kind: "snapshot"; readonly state: ClusterState }
  | { readonly kind: "queue"; readonly queue: string; readonly apps: readonly string[] }
  | { readonly kind: "unassign"; readonly queue: string }
  | { readonly kind: "primaries"; readonly partitions: readonly Partition[] };

/**
 * A message between ledgers. Records (SNAPSHOT, UPDATE, COMMIT) are sent in the same form in which they are
 * written.
 */
export type LedgerMessage =
  | { readonly kind: "LsnRequest" | "StateRequest" | "RegistrationResponse"; readonly session: number }
  | { readonly kind: "RegistrationRequest"; readonly session: number; readonly lsn: Lsn }
  | { readonly kind: "LsnResponse"; readonly session: number; readonly ok: boolean; readonly lsn: Lsn }
  | {
      readonly kind: "StateResponse";
      readonly session: number;
      readonly ok: boolean;
      readonly lsn: Lsn;
      readonly state: ClusterState;
    }
  | { readonly kind: "Snapshot" | "Update"; readonly lsn: Lsn; readonly advisory: Advisory }
  | { readonly kind: "Commit"; readonly lsn: Lsn; readonly committed: Lsn }
  | { readonly kind: "Ack"; readonly lsn: Lsn };

/** A state of the cluster state machine. */
export type Fsm =
  | "UNKNOWN"
  | "FOL_WAITING"
  | "FOL_HEALING"
  | "FOL_HEALED"
  | "LDR_HEALING_STG1"
  | "LDR_HEALING_STG2"
  | "LDR_HEALING_STG3"
  | "LDR_HEALED"
  | "STOPPED";

/** The reason why a process terminated itself. */
export type ExitReason =
  | "UNEXPECTED_COMMIT"
  | "UNEXPECTED_TERM"
  | "SOURCE_GONE"
  | "NEVER_HEALED"
  /** The node is an active primary, and an advisory named another primary for its partition. */
  | "DEPOSED";

/** An advisory that has been written but not yet committed. */
export interface UncommittedEntry {
  readonly lsn: Lsn;
  readonly advisory: Advisory;
  /** The number of acknowledgements. A leader counts them without tracking their senders. */
  readonly acks: number;
}

/** A record in a ledger file, which has the same form as on the wire. */
export type LedgerRecord = Extract<LedgerMessage, { kind: "Snapshot" | "Update" | "Commit" }>;

/** The records of one ledger file, with the LSN and the state after the last one. */
export interface Log {
  readonly lsn: Lsn;
  readonly state: ClusterState;
  /** The last record, or null if the log is empty. */
  readonly last: LogEntry | null;
  /** The number of records in the log. */
  readonly records: number;
  /** The total number of queues in the snapshots that were appended since the rollover. */
  readonly snapshotQueues: number;
}

/** A persistent linked list. It has no earlier states, which would need quadratic memory. */
export interface LogEntry {
  readonly record: LedgerRecord;
  readonly previous: LogEntry | null;
}

/** The results of partition healing that decide who stays primary (3.6). */
export interface Statuses {
  /** The nodes whose last known status is "available", which may include this node. */
  readonly available: readonly NodeId[];
  /** The partitions of which this node is only a passive primary. */
  readonly passive: readonly number[];
}

export interface LedgerState {
  readonly self: NodeId;
  /** All configured nodes, including this one. */
  readonly nodes: readonly NodeId[];
  /** The connected nodes. */
  readonly peers: readonly NodeId[];
  /** The state machine's state. CRASHED means that there is no process yet. */
  readonly fsm: Fsm | ExitReason | "CRASHED";
  readonly leader: NodeId | null;
  readonly term: number;
  readonly status: "UNDEFINED" | "PASSIVE" | "ACTIVE";
  /** The LSNs that a healing leader has collected, including its own. */
  readonly lsns: Readonly<Record<NodeId, Lsn>>;
  /** The node whose state a healing leader has requested. */
  readonly source: NodeId | null;
  /** Incremented whenever requests are canceled. Responses with an older session number are ignored. */
  readonly session: number;
  /** The number of times that healing has restarted. */
  readonly retries: number;
  /** The configured quorum, or 0 for a majority. */
  readonly quorum: number;
  /**
   * The LSN of the last issued or accepted record. Its sequence number is reset to 0 when the elector reports
   * a change.
   */
  readonly lsn: Lsn;
  readonly uncommitted: readonly UncommittedEntry[];
  /** The LSNs of updates that arrived before the snapshot of their term. */
  readonly gated: readonly Lsn[];
  readonly snapshotTerm: number;
  /** The committed in-memory state. */
  readonly memory: ClusterState;
  readonly log: Log;
  /** Null until the first status event. Until then, connected nodes count as available, and primaries as active. */
  readonly statuses: Statuses | null;
}

/** The ledger's timers: the request timeout (10 s) and the healing watchdog (300 s). */
export type LedgerTimer = "REQUEST" | "WATCHDOG";

/** A request from a client or an operator. */
export type LedgerRequest =
  | { readonly kind: "assign"; readonly queue: string; readonly apps: readonly string[] }
  | { readonly kind: "unassign"; readonly queue: string }
  | { readonly kind: "setQuorum"; readonly quorum: number }
  /** Starts a new log file. */
  | { readonly kind: "rollover" };

export type LedgerEvent =
  | { readonly kind: "start" | "stop" }
  /** The elector's callback. */
  | { readonly kind: "leader"; readonly leader: NodeId | null; readonly term: number }
  | { readonly kind: "message"; readonly from: NodeId; readonly message: LedgerMessage }
  /** An advisory whose connection closed after it was read, so that it cannot be acknowledged. */
  | {
      readonly kind: "advisoryAfterClose";
      readonly from: NodeId;
      readonly message: Extract<LedgerRecord, { advisory: Advisory }>;
    }
  /** A peer has announced its status, or this node's own status has changed. */
  | { readonly kind: "nodeStatus"; readonly node: NodeId; readonly isAvailable: boolean }
  /** This node has become the active or a passive primary of a partition. */
  | { readonly kind: "primaryStatus"; readonly partition: number; readonly isActive: boolean }
  | { readonly kind: "timer"; readonly timer: LedgerTimer }
  | { readonly kind: "nodeAvailable" | "nodeUnavailable"; readonly node: NodeId }
  | LedgerRequest;

/** The names of the actions in spec/ledger that a ledger takes itself. */
export type LedgerActionName =
  | "Lead"
  | "Follow"
  | "NoLeader"
  | `Apply${LedgerMessage["kind"]}`
  | "FailsToAcknowledge"
  | "LearnsNodeStatus"
  | "ChangesPrimaryStatus"
  | "RequestTimeout"
  | "WatchdogTimeout"
  | "AssignQueue"
  | "UpdateQueue"
  | "UnassignQueue"
  | "SetQuorum"
  | "Rollover"
  | "ApplyNodeUnavailable"
  | "ApplyNodeAvailable"
  | "Stop"
  | "Start";

export interface LedgerAction {
  readonly name: LedgerActionName;
  readonly args: {
    readonly i: NodeId;
    readonly j?: NodeId;
    readonly term?: number;
    readonly queue?: string;
    readonly apps?: readonly string[];
    readonly quorum?: number;
    readonly p?: number;
    readonly isAvailable?: boolean;
    readonly isActive?: boolean;
  };
}

export interface Envelope {
  readonly to: Destination;
  readonly message: LedgerMessage;
}

export interface LedgerStep {
  readonly state: LedgerState;
  /** The action taken, or null if the step had no observable effect. */
  readonly action: LedgerAction | null;
  readonly messages: readonly Envelope[];
}

/** The type of the ledger's transition function and of its mutants. */
export type LedgerStepFunction = (state: LedgerState, event: LedgerEvent) => LedgerStep;
