import type { Admission } from "../cluster/core.ts";
import { hasQueue } from "../ledger/log.ts";
import type { LedgerRequest, LedgerState, Log } from "../ledger/types.ts";

// The limits of a complete node. They apply before a request reaches the ledger, so that every state can be sent and
// read back: the largest snapshot fills half a frame. impl/README.md lists them.

export const MAX_QUEUES = 16_000;

/** The size of a queue's name and apps as JSON. */
export const MAX_QUEUE_BYTES = 1024;

export const MAX_NAME_LENGTH = 256;

/** Further requests wait, so that heartbeats are never sent behind a long backlog. */
export const MAX_UNCOMMITTED = 128;

/** The limits at which the ledger rolls over to a new file. BlazingMQ's limit is 64 MiB. */
export const MAX_RECORDS_PER_FILE = 50_000;
export const MAX_SNAPSHOT_QUEUES_PER_FILE = 500_000;

export const isFileFull = ({ records, snapshotQueues }: Log): boolean =>
  records >= MAX_RECORDS_PER_FILE || snapshotQueues >= MAX_SNAPSHOT_QUEUES_PER_FILE;

/** Decides when the ledger gets a request. An operator never waits, because a new quorum may end the backlog. */
export const admitRequest = (ledger: LedgerState, request: LedgerRequest): Admission => {
  if (request.kind !== "assign" && request.kind !== "unassign") return "now";
  // Entries of earlier terms may stay uncommitted forever.
  const uncommitted = ledger.uncommitted.filter(({ lsn }) => lsn[0] === ledger.term);
  if (ledger.leader === ledger.self && uncommitted.length >= MAX_UNCOMMITTED) return "later";
  if (request.kind === "unassign") return "now";
  const { queue, apps } = request;
  const refuse = (reason: string): Admission => ({
    refusal: `cannot assign ${JSON.stringify(queue.slice(0, MAX_NAME_LENGTH))}: ${reason}`,
  });
  if ([queue, ...apps].some((name) => name.length > MAX_NAME_LENGTH))
    return refuse(`a name may have at most ${MAX_NAME_LENGTH} characters`);
  if (Buffer.byteLength(JSON.stringify([queue, apps])) > MAX_QUEUE_BYTES)
    return refuse(`the names of a queue and its apps may have at most ${MAX_QUEUE_BYTES} bytes`);
  // The log includes the queues that are not committed yet.
  const { state } = ledger.log;
  return ledger.leader === ledger.self && state.queues.length >= MAX_QUEUES && !hasQueue(state, queue)
    ? refuse(`a cluster may have at most ${MAX_QUEUES} queues`)
    : "now";
};
