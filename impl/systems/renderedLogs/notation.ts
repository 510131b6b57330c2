import { createHash } from "node:crypto";
import { isSameLsn } from "../../ledger/log.ts";
import { hasQueue } from "../../ledger/log.ts";
import type { Advisory, ClusterState, LedgerState, Lsn, Partition } from "../../ledger/types.ts";
import type { NodeId } from "../../cluster/core.ts";

// Formats values and messages the way brokers print them: `[ field = value ... ]`.

/** Returns a node's numeric id: 1 for the first node in the configuration, and -1 for no node. */
export const nodeNumber = ({ nodes }: Membership, node: NodeId | null): number =>
  node === null ? -1 : nodes.indexOf(node) + 1;

interface Membership {
  readonly nodes: readonly NodeId[];
}

export const brokerName = (membership: Membership, node: NodeId): string =>
  `node${nodeNumber(membership, node)}`;

/** Formats a peer as `[node2, 2]`. */
export const peerText = (membership: Membership, node: NodeId): string =>
  `[${brokerName(membership, node)}, ${nodeNumber(membership, node)}]`;

export const lsnText = ([term, sequence]: Lsn): string =>
  `[ electorTerm = ${term} sequenceNumber = ${sequence} ]`;

const listText = (items: readonly string[]): string => `[ ${items.map((item) => `${item} `).join("")}]`;

/** Formats a tagged union as `[ choice = [ KIND = [ ... ] ] ]`. */
export const choiceText = (kind: string, fields: string): string =>
  `[ choice = [ ${kind} = [ ${fields} ] ] ]`;

const partitionsText = (partitions: readonly Partition[], membership: Membership): string =>
  listText(
    partitions.map(
      ({ primary, lease }, id) =>
        `[ partitionId = ${id} primaryNodeId = ${nodeNumber(membership, primary)} primaryLeaseId = ${lease} ]`,
    ),
  );

/** Returns the key of a queue or an app. */
export const hashKey = (name: string): string =>
  createHash("sha256").update(name).digest("hex").slice(0, 10).toUpperCase();

const appsText = (apps: readonly string[]): string =>
  listText(apps.map((app) => `[ appId = "${app}" appKey = [ ${hashKey(app)} ] ]`));

/** The app that consumes a queue for which no apps are configured. */
const DEFAULT_APPS = ["__default"];

const queueFields = (queue: string): string => {
  const uri = `bmq://bmq.demo/${queue}`;
  return `uri = "${uri}" key = [ ${hashKey(uri)} ] partitionId = 0`;
};

const queueText = (queue: string, apps: readonly string[]): string =>
  `[ ${queueFields(queue)} appIds = ${appsText(apps.length === 0 ? DEFAULT_APPS : apps)} ]`;

const queuesText = ({ queues }: ClusterState): string =>
  listText(queues.map(([queue, apps]) => queueText(queue, apps)));

/**
 * Formats a ledger record. Whether a queue record is an assignment or an update depends on the committed
 * state.
 */
export const advisoryText = (
  lsn: Lsn,
  advisory: Advisory,
  { memory, ...membership }: Pick<LedgerState, "memory" | "nodes">,
): string => {
  const lsnField = `sequenceNumber = ${lsnText(lsn)}`;
  switch (advisory.kind) {
    case "snapshot": {
      const { state } = advisory;
      const partitions = partitionsText(state.partitions, membership);
      return choiceText(
        "leaderAdvisory",
        `${lsnField} partitions = ${partitions} queues = ${queuesText(state)}`,
      );
    }
    case "primaries":
      return choiceText(
        "partitionPrimaryAdvisory",
        `${lsnField} partitions = ${partitionsText(advisory.partitions, membership)}`,
      );
    case "queue": {
      const { queue, apps } = advisory;
      return hasQueue(memory, queue)
        ? choiceText("queueUpdateAdvisory", `${lsnField} queueUpdates = [ ${queueText(queue, apps)} ]`)
        : choiceText("queueAssignmentAdvisory", `${lsnField} queues = [ ${queueText(queue, apps)} ]`);
    }
    case "unassign": {
      const { primary, lease } = memory.partitions[0] ?? { primary: null, lease: 0 };
      const primaryFields = `partitionId = 0 primaryLeaseId = ${lease} primaryNodeId = ${nodeNumber(membership, primary)}`;
      return choiceText(
        "queueUnAssignmentAdvisory",
        `${lsnField} ${primaryFields} queues = [ [ ${queueFields(advisory.queue)} appIds = [ ] ] ]`,
      );
    }
  }
};

export const commitText = (lsn: Lsn, committed: Lsn): string =>
  choiceText(
    "leaderAdvisoryCommit",
    `sequenceNumber = ${lsnText(lsn)} sequenceNumberCommitted = ${lsnText(committed)}`,
  );

export const ackText = (lsn: Lsn): string =>
  choiceText("leaderAdvisoryAck", `sequenceNumberAcked = ${lsnText(lsn)}`);

/** Returns the uncommitted advisory with the given LSN. */
export const pendingAdvisory = (
  { uncommitted }: Pick<LedgerState, "uncommitted">,
  lsn: Lsn,
): Advisory | undefined => uncommitted.find((entry) => isSameLsn(entry.lsn, lsn))?.advisory;
