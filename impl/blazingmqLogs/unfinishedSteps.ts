// Recognizes a process that ends in the middle of a step, which the spec can only take whole.
import type { Cluster, Incarnation } from "./cluster.ts";
import { lsnKey, type LogEntry, type Lsn } from "./logEntry.ts";
import { withQuorumChanges } from "./steps.ts";

/** Under a quorum of 1, an advisory and its commit are one step of the spec. */
export const endsBeforeOwnCommit = (incarnation: Incarnation, cluster: Cluster): boolean => {
  const last = lastEntryOfStep(incarnation);
  return (
    last?.kind === "advisoryBroadcast" &&
    last.advisory.committed === undefined &&
    lastQuorum(incarnation, cluster) === 1
  );
};

/** Returns whether a process was killed when it was about to write a record. */
export const isKilledBeforeWrite = (incarnation: Incarnation, cluster: Cluster): boolean => {
  if (incarnation.end.kind !== "crashed") return false;
  if (hasJustLostPrimary(incarnation)) return true;
  const last = lastEntryOfStep(incarnation);
  if (last?.kind === "fsm")
    return (
      ["QUORUM_LSN", "SELF_HIGHEST_LSN"].includes(last.event) ||
      (last.event === "FOL_CSL_RSPN" && last.from === "LDR_HEALING_STG2") ||
      (last.event === "REGISTRATION_RQST" && ["LDR_HEALING_STG3", "LDR_HEALED"].includes(last.from))
    );
  if (last?.kind !== "record") return false;
  return last.type === "ACK" ? isCommitDue(last.lsn, incarnation, cluster) : last.isUnconfirmed === true;
};

const hasJustLostPrimary = ({ lines }: Incarnation): boolean => {
  const entries = lines.map(({ entry }) => entry);
  const last = entries.at(-1);
  if (!((last?.kind === "connection" && !last.isUp) || (last?.kind === "nodeStatus" && !last.isAvailable)))
    return false;
  const partitions = entries.flatMap((entry) =>
    entry.kind === "advisoryBroadcast" ? entry.advisory.partitions : [],
  );
  const primaries = new Map(partitions.map(({ id, primary }) => [id, primary]));
  return (
    entries.findLast((entry) => entry.kind === "fsm")?.to === "LDR_HEALED" &&
    last.node !== null &&
    [...primaries.values()].includes(last.node)
  );
};

const isCommitDue = (lsn: Lsn, incarnation: Incarnation, cluster: Cluster): boolean => {
  const entries = incarnation.lines.map(({ entry }) => entry);
  const isSame = (other: Lsn | undefined): boolean => other !== undefined && lsnKey(other) === lsnKey(lsn);
  const acks = entries.filter(
    (entry) => entry.kind === "record" && entry.type === "ACK" && isSame(entry.lsn),
  );
  return (
    entries.findLast((entry) => entry.kind === "state")?.role === "LEADER" &&
    acks.length + 1 >= lastQuorum(incarnation, cluster) &&
    !entries.some((entry) => entry.kind === "advisoryBroadcast" && isSame(entry.advisory.committed))
  );
};

/** Other threads may log in the middle of a step. */
const lastEntryOfStep = ({ lines }: Incarnation): LogEntry | undefined =>
  lines.findLast(({ entry }) =>
    ["advisoryBroadcast", "record", "recordNotApplied", "fsm", "state", "connection", "quorum"].includes(
      entry.kind,
    ),
  )?.entry;

const lastQuorum = (incarnation: Incarnation, { nodes }: Cluster): number => {
  const entries = withQuorumChanges(incarnation, 0).lines.map(({ entry }) => entry);
  const quorum = entries.findLast((entry) => entry.kind === "quorum")?.quorum ?? 0;
  return quorum === 0 ? Math.floor(nodes.size / 2) + 1 : quorum;
};
