import type { NodeId } from "../elector/types.ts";
import { appendRecord, emptyLog, isSameLsn, nextLsn, emptyState, partitionsIn, toRecord } from "./log.ts";
import { isPending, type Rules } from "./rules.ts";
import type {
  Advisory,
  ExitReason,
  UncommittedEntry,
  LedgerMessage,
  LedgerRecord,
  LedgerState,
  Envelope,
  Log,
  Lsn,
} from "./types.ts";

// The leader's side of the ledger (rules L1 to L7 in docs/blazingmq/protocol.md, 3.5), and the code it shares
// with followers.

/** Writes an advisory and broadcasts it. With a quorum of 1, the advisory is committed immediately. */
export const issueAdvisory = (context: LedgerContext, advisory: Advisory): LedgerContext => {
  const { state, rules } = context;
  const lsn = nextLsn(state.lsn);
  if (isPending(state, lsn)) return raiseEvent(context, "CSL_CMT_FAIL");
  const entry = { lsn, advisory, acks: 1 };
  const record = toRecord(lsn, advisory);
  const withEntry = updateState(writeRecord(context, record), { uncommitted: [...state.uncommitted, entry] });
  const afterBroadcast = broadcast(withEntry, record);
  return rules.hasCommitQuorum(entry.acks, rules.quorum(state))
    ? commitEntry(afterBroadcast, entry)
    : afterBroadcast;
};

/** Counts a node's acknowledgement that it has written a record. */
// tla: ApplyAck
export const handleAck = (context: LedgerContext, from: NodeId, lsn: Lsn): LedgerContext => {
  const { state, rules } = context;
  const pendingEntry = state.uncommitted.find((entry) => isSameLsn(entry.lsn, lsn));
  if (pendingEntry === undefined || !rules.countsAck(state, from, lsn)) return context;
  const entry = { ...pendingEntry, acks: pendingEntry.acks + 1 };
  const afterAck = updateState(context, {
    uncommitted: state.uncommitted.map((candidate) => (candidate === pendingEntry ? entry : candidate)),
  });
  if (rules.commitsInOrder) return committablePrefix(afterAck).reduce(commitEntry, afterAck);
  return rules.hasCommitQuorum(entry.acks, rules.quorum(state)) ? commitEntry(afterAck, entry) : afterAck;
};

/** Sets the quorum and commits, in order, the advisories that now have enough acknowledgements. */
// tla: SetQuorum
export const setQuorum = (context: LedgerContext, quorum: number): LedgerContext => {
  const updated = updateState(context, { quorum });
  const { leader, self, uncommitted } = updated.state;
  if (leader !== self) return updated;
  const threshold = context.rules.quorum(updated.state);
  const committable = context.rules.commitsInOrder
    ? committablePrefix(updated)
    : uncommitted.filter(({ acks }) => acks >= threshold);
  return committable.reduce(commitEntry, updated);
};

/**
 * Returns the longest prefix of the uncommitted entries that can be committed. A snapshot subsumes the
 * entries written before it.
 */
const committablePrefix = ({ state, rules }: LedgerContext): readonly UncommittedEntry[] => {
  const { uncommitted } = state;
  const quorum = rules.quorum(state);
  const firstBelowQuorum = uncommitted.findIndex(({ acks }) => acks < quorum);
  const last = uncommitted.findLastIndex(
    ({ acks, advisory }, index) =>
      acks >= quorum && (advisory.kind === "snapshot" || firstBelowQuorum < 0 || index < firstBelowQuorum),
  );
  return uncommitted.slice(0, last + 1);
};

/** Writes and broadcasts the commit record for an entry that has reached the quorum. */
const commitEntry = (context: LedgerContext, entry: UncommittedEntry): LedgerContext => {
  const record = { kind: "Commit", lsn: nextLsn(context.state.lsn), committed: entry.lsn } as const;
  return applyCommit(broadcast(writeRecord(context, record), record), entry);
};

/** Applies a committed entry. This is the commit callback of both leaders and followers. */
const applyCommit = (context: LedgerContext, { lsn, advisory }: UncommittedEntry): LedgerContext => {
  const { memory, uncommitted } = context.state;
  const after = {
    memory: context.rules.applyCommitted(memory, advisory),
    uncommitted: uncommitted.filter((entry) => !isSameLsn(entry.lsn, lsn)),
  };
  return raiseEvent(updateState(context, after), "CSL_CMT_SUCCESS");
};

/** Appends a record to the log. */
const writeRecord = (context: LedgerContext, record: LedgerRecord): LedgerContext =>
  updateState(context, { lsn: record.lsn, log: appendRecord(context.state.log, record) });

/** Starts a new log file. */
// tla: Rollover
export const rollOver = (context: LedgerContext): LedgerContext => {
  const empty = emptyLog(context.state.log.state.partitions.length);
  const log = context.rules.rolloverRecords(context.state).reduce(appendRecord, empty);
  // If the copied snapshots counted, the new file could be full at once.
  return updateState(context, { log: { ...log, snapshotQueues: 0 } });
};

/** Makes an active leader assign new primaries to the partitions of an unavailable node. */
export const reassignPartitions = (context: LedgerContext, node: NodeId): LedgerContext => {
  const { leader, self, status, memory } = context.state;
  const isPrimary = memory.partitions.some(({ primary }) => primary === node);
  return leader === self && status === "ACTIVE" && isPrimary
    ? issueAdvisory(context, {
        kind: "primaries",
        partitions: context.rules.assignPrimaries(memory.partitions, context.state),
      })
    : context;
};

// The follower's side of the ledger (rules F1 to F6 in docs/blazingmq/protocol.md, 3.5).

/** The message type for the given record kind. */
type RecordOf<Kind extends LedgerMessage["kind"]> = Extract<LedgerMessage, { kind: Kind }>;

/**
 * Writes and acknowledges a snapshot, unless it is stale, comes from another leader, or contains older
 * leases.
 */
// tla: ApplySnapshot
export const handleSnapshot = (
  context: LedgerContext,
  from: NodeId,
  message: RecordOf<"Snapshot" | "Update">,
): LedgerContext => {
  const { lsn } = message;
  if (!context.rules.isNewRecord(context.state, from, lsn)) return context;
  const accepted = acceptAdvisory(context, from, message);
  if (accepted.outbox.length === context.outbox.length) return accepted;
  const gated = context.state.gated.filter(([term]) => term >= lsn[0]);
  return updateState(accepted, { snapshotTerm: lsn[0], gated });
};

/** Handles an update. Updates are gated until the first snapshot of their term has arrived. */
// tla: ApplyUpdate
export const handleUpdate = (
  context: LedgerContext,
  from: NodeId,
  message: RecordOf<"Snapshot" | "Update">,
): LedgerContext => {
  const { rules, state } = context;
  const { lsn } = message;
  if (!rules.isNewRecord(state, from, lsn)) return context;
  if (!rules.isGated(state, lsn)) return acceptAdvisory(context, from, message);
  const isAlreadyGated = state.gated.some((gatedLsn) => isSameLsn(gatedLsn, lsn));
  return isAlreadyGated ? context : updateState(context, { gated: [...state.gated, lsn] });
};

/**
 * Writes the commit of an uncommitted record. The commit of a gated record is skipped, and the commit of an
 * unknown record is a harmless error.
 */
// tla: ApplyCommit
export const handleCommit = (
  context: LedgerContext,
  from: NodeId,
  message: RecordOf<"Commit">,
): LedgerContext => {
  const { lsn, committed } = message;
  const { rules, state } = context;
  if (!rules.isNewRecord(state, from, lsn)) return context;
  const entry = state.uncommitted.find((candidate) => isSameLsn(candidate.lsn, committed));
  if (entry !== undefined) return applyCommit(writeRecord(context, message), entry);
  return updateState(context, { gated: state.gated.filter((gatedLsn) => !isSameLsn(gatedLsn, committed)) });
};

const acceptAdvisory = (
  context: LedgerContext,
  from: NodeId,
  message: RecordOf<"Snapshot" | "Update">,
): LedgerContext => {
  const { lsn, advisory } = message;
  const { rules, state } = context;
  const currentPartitions = state.memory.partitions;
  const nextPartitions = partitionsIn(advisory) ?? currentPartitions;
  if (rules.isDeposed(state, currentPartitions, nextPartitions)) return terminate(context, "DEPOSED");
  if (!rules.hasValidLeases(currentPartitions, nextPartitions)) return context;
  const recorded = writeRecord(context, message);
  const withEntry = updateState(recorded, {
    uncommitted: [...state.uncommitted, { lsn, advisory, acks: 0 }],
  });
  return send(withEntry, from, { kind: "Ack", lsn });
};

/** An event that the ledger or the elector raises for the cluster state machine. */
export type FsmEvent = "CSL_CMT_SUCCESS" | "CSL_CMT_FAIL" | "RST_UNKNOWN" | "SLCT";

/**
 * The intermediate result of handling one event: the server's state, the messages to send, and the queue of
 * events that the state machine has yet to process.
 */
export interface LedgerContext {
  readonly rules: Rules;
  readonly state: LedgerState;
  readonly outbox: readonly Envelope[];
  readonly pendingEvents: readonly FsmEvent[];
}

export const updateState = (context: LedgerContext, change: Partial<LedgerState>): LedgerContext => ({
  ...context,
  state: { ...context.state, ...change },
});

export const raiseEvent = (context: LedgerContext, event: FsmEvent): LedgerContext => ({
  ...context,
  pendingEvents: [...context.pendingEvents, event],
});

export const send = (context: LedgerContext, node: NodeId, message: LedgerMessage): LedgerContext => ({
  ...context,
  outbox: [...context.outbox, { to: { kind: "node", node }, message }],
});

const TO_ALL = { kind: "all" } as const;

export const broadcast = (context: LedgerContext, message: LedgerMessage): LedgerContext => ({
  ...context,
  outbox: [...context.outbox, { to: TO_ALL, message }],
});

/** A node's identity and connections when its process starts. */
export type NodeContext = Pick<LedgerState, "self" | "nodes" | "peers">;

/**
 * Returns the state of a new process. Its term is the term of its last record, and its in-memory state is
 * empty until a snapshot is committed.
 */
// tla: Init
export const initialLedgerState = (
  nodeContext: NodeContext,
  log: Log,
  fsm: LedgerState["fsm"] = "UNKNOWN",
): LedgerState => ({
  self: nodeContext.self,
  nodes: nodeContext.nodes,
  peers: nodeContext.peers,
  fsm,
  leader: null,
  term: log.lsn[0],
  status: "UNDEFINED",
  lsns: {},
  source: null,
  session: 0,
  retries: 0,
  quorum: 0,
  lsn: [log.lsn[0], 0],
  uncommitted: [],
  gated: [],
  snapshotTerm: 0,
  memory: emptyState(log.state.partitions.length),
  log,
  statuses: null,
});

/** Terminates the process. Messages that are already in the outbox are still sent. */
export const terminate = (context: LedgerContext, reason: ExitReason): LedgerContext => ({
  ...context,
  state: initialLedgerState(context.state, context.state.log, reason),
  pendingEvents: [],
});
