import type { Incarnation } from "./cluster.ts";
import type { Advisory, LogEntry } from "./logEntry.ts";

/** The ledger's alarm. The similar alarm of a partition's state machine comes after the record was written. */
export const DEPOSED_ALARM = /downgrade from primary to replica/;

/** A broker logs a record before it examines the record. Marks those that it then did not write as ignored. */
export const markUnwrittenRecords = (incarnation: Incarnation): Incarnation => {
  const lines = [...incarnation.lines];
  let recordIndex = -1;
  for (const [index, { entry }] of incarnation.lines.entries()) {
    if (entry.kind === "record") recordIndex = index;
    if (entry.kind === "ackNotSent" || entry.kind === "advisoryCommitted") recordIndex = -1;
    const record = lines[recordIndex];
    if (record?.entry.kind === "record" && isRejection(entry, record.entry.advisory))
      lines[recordIndex] = { ...record, entry: { ...record.entry, isIgnored: true } };
  }
  return { ...incarnation, lines };
};

const isRejection = (entry: LogEntry, advisory: Advisory | null): boolean =>
  entry.kind === "recordNotApplied" ||
  (entry.kind === "alarm" && DEPOSED_ALARM.test(entry.text) && (advisory?.partitions.length ?? 0) > 0);
