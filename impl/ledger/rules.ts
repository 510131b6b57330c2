import { majorityOf } from "../elector/state.ts";
import type { NodeId } from "../elector/types.ts";
import { applyAdvisory, isLsnBefore, isSameLsn, toRecord } from "./log.ts";
import { toQueues } from "./queues.ts";
import { isAvailable, servesPartition } from "./statuses.ts";
import type { Advisory, ClusterState, LedgerRecord, LedgerState, Lsn, Partition } from "./types.ts";

/**
 * The decision rules of the protocol (docs/blazingmq/protocol.md, 3). They are collected in an object so that
 * a repair or a mutant (impl/mutants) can override a single rule.
 */
export interface Rules {
  /** Returns the quorum, which applies to both LSNs and acknowledgements. */
  readonly quorum: (state: LedgerState) => number;
  /**
   * Returns whether to commit. It is true only at exactly the quorum, so that no record is committed twice.
   */
  readonly hasCommitQuorum: (acks: number, quorum: number) => boolean;
  /**
   * Whether an advisory waits for earlier advisories. In BlazingMQ it does not, so an old advisory may undo a
   * newer one.
   */
  readonly commitsInOrder: boolean;
  /**
   * Returns whether an acknowledgement counts. A leader counts it regardless of the sender and of its own
   * healing state.
   */
  readonly countsAck: (state: LedgerState, from: NodeId, lsn: Lsn) => boolean;
  /**
   * Returns whether a record is new and comes from the node's leader. Gaps in the sequence are not detected.
   */
  readonly isNewRecord: (state: LedgerState, from: NodeId, lsn: Lsn) => boolean;
  /** Returns whether an update must be ignored because the first snapshot of its term has not arrived. */
  readonly isGated: (state: LedgerState, lsn: Lsn) => boolean;
  /**
   * Returns whether the leases are valid: a lease never decreases, and it increases with each new primary.
   */
  readonly hasValidLeases: (current: readonly Partition[], next: readonly Partition[]) => boolean;
  /**
   * Returns whether this node would lose a partition that it is the active primary of, which BlazingMQ does
   * not support.
   */
  readonly isDeposed: (
    state: LedgerState,
    current: readonly Partition[],
    next: readonly Partition[],
  ) => boolean;
  /**
   * Applies a committed advisory to the in-memory state. A snapshot is merged, so queues that it lacks are
   * kept.
   */
  readonly applyCommitted: (memory: ClusterState, advisory: Advisory) => ClusterState;
  /** Returns a healing leader's own state. It comes from the log, so it includes uncommitted advisories. */
  readonly localState: (state: LedgerState) => ClusterState;
  /**
   * Assigns primaries. A partition keeps its primary if that node is available. Otherwise the leader takes it
   * over with a new lease.
   */
  readonly assignPrimaries: (partitions: readonly Partition[], state: LedgerState) => readonly Partition[];
  /** Returns whether the leader has already assigned the partitions in this term. */
  readonly hasAssigned: (state: LedgerState) => boolean;
  /** QUORUM_LSN: returns the LSNs that count toward the quorum, including those of disconnected nodes. */
  readonly knownLsns: (state: LedgerState) => LedgerState["lsns"];
  /** SELF_HIGHEST_LSN: returns whether no other node has a higher LSN. */
  readonly hasHighestLsn: (state: LedgerState) => boolean;
  /**
   * Returns whether a follower serves a request. It serves only its leader, and only after it has registered.
   */
  readonly servesRequestFrom: (state: LedgerState, from: NodeId) => boolean;
  /** Returns whether a response belongs to a request that has not been canceled. */
  readonly isCurrentSession: (state: LedgerState, session: number) => boolean;
  /**
   * Returns whether observers are notified of a leader change, which happens only if the old or the new
   * leader is null.
   */
  readonly notifiesLeaderChange: (before: NodeId | null, after: NodeId | null) => boolean;
  /**
   * Returns the state to reset, in addition to the LSN, when the elector reports a change or healing
   * restarts. BlazingMQ resets nothing else.
   */
  readonly stateToReset: (state: LedgerState) => Partial<LedgerState>;
  /**
   * Returns the first records of a new file: a snapshot of the committed in-memory state, followed by all
   * uncommitted records with their old LSNs. LSNs can therefore decrease within a file.
   */
  readonly rolloverRecords: (state: LedgerState) => readonly LedgerRecord[];
}

export const isPending = ({ uncommitted }: LedgerState, lsn: Lsn): boolean =>
  uncommitted.some((entry) => isSameLsn(entry.lsn, lsn));

export const rules: Rules = {
  quorum: ({ quorum, nodes }) => (quorum === 0 ? majorityOf(nodes.length) : quorum),
  hasCommitQuorum: (acks, quorum) => acks === quorum,
  commitsInOrder: false,
  countsAck: ({ leader, self }) => leader === self,
  isNewRecord: (state, from, lsn) =>
    state.leader === from && !isPending(state, lsn) && !isLsnBefore(lsn, state.lsn),
  isGated: ({ snapshotTerm }, [term]) => snapshotTerm !== term,
  hasValidLeases: (current, next) =>
    current.length === next.length &&
    next.every(({ primary, lease }, index) => {
      const before = current[index] ?? { primary: null, lease: 0 };
      return before.primary === null || before.primary === primary
        ? lease >= before.lease
        : lease > before.lease;
    }),
  isDeposed: (state, current, next) =>
    next.some(
      ({ primary }, index) =>
        primary !== state.self && current[index]?.primary === state.self && servesPartition(state, index),
    ),
  applyCommitted: (memory, advisory) =>
    advisory.kind === "snapshot"
      ? { ...advisory.state, queues: toQueues([...memory.queues, ...advisory.state.queues]) }
      : applyAdvisory(memory, advisory),
  localState: ({ log }) => log.state,
  assignPrimaries: (partitions, state) =>
    partitions.map((partition) => {
      const { primary, lease } = partition;
      return primary !== null && isAvailable(state, primary)
        ? partition
        : { primary: state.self, lease: lease + 1 };
    }),
  hasAssigned: ({ fsm, term, uncommitted }) =>
    fsm === "LDR_HEALED" ||
    uncommitted.some(({ lsn, advisory }) => advisory.kind === "snapshot" && lsn[0] === term),
  knownLsns: ({ lsns }) => lsns,
  hasHighestLsn: ({ log, lsns }) => !Object.values(lsns).some((lsn) => isLsnBefore(log.lsn, lsn)),
  servesRequestFrom: ({ fsm, leader }, from) =>
    (fsm === "FOL_HEALING" || fsm === "FOL_HEALED") && leader === from,
  isCurrentSession: (state, session) => state.session === session,
  notifiesLeaderChange: (before, after) => before === null || after === null,
  stateToReset: () => ({}),
  rolloverRecords: ({ lsn, memory, uncommitted }) => [
    toRecord(lsn, { kind: "snapshot", state: memory }),
    ...uncommitted.map((entry) => toRecord(entry.lsn, entry.advisory)),
  ],
};
