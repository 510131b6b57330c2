// The records that a process wrote to its ledger, but whose lines did not reach its log.
import { linesOf, type Cluster, type Incarnation, type TimedLine } from "./cluster.ts";
import { isSnapshot } from "./ledgerValues.ts";
import { lsnKey, type Advisory, type LogEntry, type Lsn } from "./logEntry.ts";
import { endsBeforeOwnCommit, isKilledBeforeWrite } from "./unfinishedSteps.ts";
import { markUnwrittenRecords } from "./unwrittenRecords.ts";

/** The LSNs after `logged`, up to and including `recovered`, with which the broker restarted. */
interface UnloggedRange {
  readonly logged: Lsn;
  readonly recovered: Lsn;
}

export const findUnloggedRange = (
  incarnation: Incarnation,
  next: Incarnation | undefined,
): UnloggedRange | undefined => {
  const logged = lastLsn(incarnation) ?? firstLsn(incarnation) ?? EMPTY_LEDGER;
  const recovered = next && firstLsn(next);
  return recovered !== undefined && isLsnBefore(logged, recovered) ? { logged, recovered } : undefined;
};

const EMPTY_LEDGER: Lsn = [0, 0];

/** A log that has lost more records has a gap. */
const MAX_INFERRED_RECORDS = 8;

/**
 * Counts the unlogged records. A process that had written none in their term began with a snapshot: the first that it
 * acknowledged, or else the last one.
 */
export const countUnloggedRecords = (
  i: number,
  incarnation: Incarnation,
  range: UnloggedRange,
  cluster: Cluster,
): number => {
  if (isWrittenByRollover(incarnation, range)) return 1;
  const [term, sequence] = range.recovered;
  const start = range.logged[0] === term ? range.logged[1] : 0;
  if (lastLsn(incarnation)?.[0] === term) return sequence - start;
  const snapshots = broadcasts(cluster.brokers.flatMap(linesOf)).filter(
    (advisory) => isSnapshot(advisory) && advisory.lsn[0] === term && isInRange(advisory.lsn, range),
  );
  const acknowledged = new Set(recordsFrom(i, range, cluster).map(({ lsn }) => lsnKey(lsn)));
  const snapshot = snapshots.find(({ lsn }) => acknowledged.has(lsnKey(lsn))) ?? snapshots.at(-1);
  return sequence - (snapshot === undefined ? start : snapshot.lsn[1] - 1);
};

/** A rollover writes the broker's current LSN, which may be that of a rejected record or of the start of a term. */
const isWrittenByRollover = ({ lines }: Incarnation, { recovered }: UnloggedRange): boolean => {
  const entries = lines.map(({ entry }) => entry);
  const last = entries.findLast(({ kind }) => ["rollover", "record", "advisoryBroadcast"].includes(kind));
  return (
    last?.kind === "rollover" &&
    (recovered[1] === 0 ||
      entries.some((entry) => entry.kind === "record" && lsnKey(entry.lsn) === lsnKey(recovered)))
  );
};

/** Returns whether a process of broker i ends within a step, or has lost steps that `Unseen` in logs.ts cannot supply. */
export const endsWithGap = (
  i: number,
  incarnation: Incarnation,
  next: Incarnation | undefined,
  cluster: Cluster,
): boolean => {
  if (endsBeforeOwnCommit(incarnation, cluster)) return true;
  const range = findUnloggedRange(incarnation, next);
  if (range === undefined || isWrittenByRollover(incarnation, range))
    return next !== undefined && isKilledBeforeWrite(incarnation, cluster);
  return (
    countUnloggedRecords(i, incarnation, range, cluster) > MAX_INFERRED_RECORDS ||
    recoversRejectedRecord(incarnation, range) ||
    lacksLeaderChange(incarnation, range) ||
    lacksConnection(i, incarnation, range, cluster) ||
    lacksOwnUpdate(i, incarnation, range, cluster)
  );
};

/** No later step shows whether the spec too rejects the last record, so it must not count as an unlogged one. */
const recoversRejectedRecord = (incarnation: Incarnation, range: UnloggedRange): boolean => {
  const entries = incarnation.lines.map(({ entry }) => entry);
  const [record, ...later] = entries.slice(entries.findLastIndex(({ kind }) => kind === "record"));
  return (
    record?.kind === "record" &&
    isInRange(record.lsn, range) &&
    later.some(({ kind }) => kind === "recordNotApplied")
  );
};

const lacksLeaderChange = (incarnation: Incarnation, { recovered }: UnloggedRange): boolean => {
  const state = lastElectorState(incarnation);
  return (
    state !== undefined && (state.leader === null ? state.term > recovered[0] : state.term !== recovered[0])
  );
};

/** Returns whether another broker sent the last record, to which the process is not connected according to its log. */
const lacksConnection = (
  i: number,
  { lines }: Incarnation,
  { recovered }: UnloggedRange,
  { brokers }: Cluster,
): boolean => {
  const sender = brokers.find(
    (peer) => peer.id !== i && broadcasts(linesOf(peer)).some(({ lsn }) => lsnKey(lsn) === lsnKey(recovered)),
  );
  if (sender === undefined) return false;
  return (
    lines
      .flatMap(({ entry }) => (entry.kind === "connection" && entry.node === sender.id ? entry.isUp : []))
      .at(-1) !== true
  );
};

/** Returns whether a leader has lost an update: a peer received one, or snapshots and commits do not fill the range. */
const lacksOwnUpdate = (
  i: number,
  incarnation: Incarnation,
  range: UnloggedRange,
  cluster: Cluster,
): boolean => {
  if (lastElectorState(incarnation)?.leader !== i) return false;
  const received = recordsFrom(i, range, cluster);
  const snapshots = new Set(received.filter(({ type }) => type === "SNAPSHOT").map(({ lsn }) => lsnKey(lsn)));
  const sent = broadcasts(incarnation.lines).filter(({ lsn }) => lsn[0] === range.recovered[0]);
  const uncommitted = sent.length - 2 * sent.filter(({ committed }) => committed !== undefined).length;
  return (
    received.some(({ type }) => type === "UPDATE") ||
    countUnloggedRecords(i, incarnation, range, cluster) > uncommitted + 2 * snapshots.size
  );
};

/** Returns the records and acknowledgements of a range that the peers of broker i received from it. */
const recordsFrom = (
  i: number,
  range: UnloggedRange,
  { brokers }: Cluster,
): readonly Extract<LogEntry, { kind: "record" }>[] =>
  brokers
    .flatMap(linesOf)
    .flatMap(({ entry }) =>
      entry.kind === "record" && entry.from === i && isInRange(entry.lsn, range) ? [entry] : [],
    );

const broadcasts = (lines: readonly TimedLine[]): readonly Advisory[] =>
  lines.flatMap(({ entry }) => (entry.kind === "advisoryBroadcast" ? [entry.advisory] : []));

const lastElectorState = ({ lines }: Incarnation): Extract<LogEntry, { kind: "state" }> | undefined =>
  lines.map(({ entry }) => entry).findLast((entry) => entry.kind === "state");

const isInRange = (lsn: Lsn, { logged, recovered }: UnloggedRange): boolean =>
  isLsnBefore(logged, lsn) && !isLsnBefore(recovered, lsn);

export const isLsnBefore = ([term, sequence]: Lsn, [otherTerm, otherSequence]: Lsn): boolean =>
  term < otherTerm || (term === otherTerm && sequence < otherSequence);

/** Returns the last LSN that an incarnation wrote to its ledger, according to its log. */
export const lastLsn = (incarnation: Incarnation): Lsn | undefined =>
  markUnwrittenRecords(incarnation)
    .lines.flatMap(({ entry }) =>
      entry.kind === "advisoryBroadcast" ||
      (entry.kind === "record" && entry.type !== "ACK" && !entry.isIgnored)
        ? [entry.kind === "advisoryBroadcast" ? entry.advisory.lsn : entry.lsn]
        : [],
    )
    .at(-1);

export const firstLsn = ({ lines }: Incarnation): Lsn | undefined =>
  lines.flatMap(({ entry }) => (entry.kind === "latestLsn" ? [entry.lsn] : []))[0];
