import { appsOf, withoutQueue, withQueue } from "./queues.ts";
import type { Advisory, ClusterState, LedgerRecord, Log, Lsn, Partition } from "./types.ts";

/** Creates an empty log for a cluster with the given number of partitions. */
export const emptyLog = (partitions: number): Log => ({
  lsn: [0, 0],
  state: emptyState(partitions),
  last: null,
  records: 0,
  snapshotQueues: 0,
});

/**
 * Appends a record. A commit changes only the LSN, because the log's state includes every written advisory,
 * committed or not.
 */
export const appendRecord = (log: Log, record: LedgerRecord): Log => ({
  lsn: record.lsn,
  state: record.kind === "Commit" ? log.state : applyAdvisory(log.state, record.advisory),
  last: { record, previous: log.last },
  records: log.records + 1,
  snapshotQueues:
    log.snapshotQueues +
    (record.kind !== "Commit" && record.advisory.kind === "snapshot"
      ? record.advisory.state.queues.length
      : 0),
});

/**
 * Returns the records that `log` has after `base`, oldest first, or all of its records if it does not extend
 * `base`.
 */
export const recordsAfter = (
  base: Log,
  log: Log,
): { readonly records: readonly LedgerRecord[]; readonly extendsBase: boolean } => {
  const records: LedgerRecord[] = [];
  let entry = log.last;
  for (; entry !== null && entry !== base.last; entry = entry.previous) records.push(entry.record);
  return { records: records.reverse(), extendsBase: entry === base.last };
};

export const toRecord = (lsn: Lsn, advisory: Advisory): Extract<LedgerRecord, { advisory: Advisory }> => ({
  kind: advisory.kind === "snapshot" ? "Snapshot" : "Update",
  lsn,
  advisory,
});

/** Truncates a log to its first `records` records. */
export const truncateLog = (log: Log, records: number): Log => {
  if (records >= log.records) return log;
  const empty = emptyLog(log.state.partitions.length);
  return recordsAfter(empty, log).records.slice(0, records).reduce(appendRecord, empty);
};

export const isLsnBefore = (left: Lsn, right: Lsn): boolean =>
  left[0] < right[0] || (left[0] === right[0] && left[1] < right[1]);

export const isSameLsn = (left: Lsn, right: Lsn): boolean => left[0] === right[0] && left[1] === right[1];

export const nextLsn = ([term, sequence]: Lsn): Lsn => [term, sequence + 1];

/** Returns the cluster state of an empty log. */
export const emptyState = (partitions: number): ClusterState => ({
  queues: [],
  partitions: Array.from({ length: partitions }, () => ({ primary: null, lease: 0 })),
});

export const hasQueue = ({ queues }: ClusterState, queue: string): boolean =>
  appsOf(queues, queue) !== undefined;

/** Applies an advisory to the state of a log. A snapshot replaces the state. */
export const applyAdvisory = (state: ClusterState, advisory: Advisory): ClusterState => {
  switch (advisory.kind) {
    case "snapshot":
      return advisory.state;
    case "queue":
      return { ...state, queues: withQueue(state.queues, advisory.queue, advisory.apps) };
    case "unassign":
      return { ...state, queues: withoutQueue(state.queues, advisory.queue) };
    case "primaries":
      return { ...state, partitions: advisory.partitions };
  }
};

/** Returns the partitions in an advisory, or undefined if it has none. */
export const partitionsIn = (advisory: Advisory): readonly Partition[] | undefined => {
  switch (advisory.kind) {
    case "snapshot":
      return advisory.state.partitions;
    case "primaries":
      return advisory.partitions;
    case "queue":
    case "unassign":
      return undefined;
  }
};
