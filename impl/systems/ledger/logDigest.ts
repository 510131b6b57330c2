import { createHash } from "node:crypto";
import { emptyLog, recordsAfter } from "../../ledger/log.ts";
import type { Log } from "../../ledger/types.ts";

/**
 * Returns a function that identifies a log by its records, and reads only those that are new since its last call.
 * The LSN does not identify a log, because a rollover may change the state and keep the LSN.
 */
export const createLogDigester = (): ((log: Log) => string) => {
  let previous = emptyLog(0);
  let digest = "";
  return (log) => {
    const { records, extendsBase } = recordsAfter(previous, log);
    if (!extendsBase) digest = "";
    for (const record of records)
      digest = createHash("sha256").update(digest).update(JSON.stringify(record)).digest("hex");
    previous = log;
    return digest;
  };
};
