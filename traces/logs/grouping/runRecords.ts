import type { LogEvent } from "../logEvent.ts";
import type { LogRecord } from "../logRecords.ts";

/** Receives each record of a log, with the events that it was converted to. */
export type RecordListener = (record: LogRecord, events: readonly LogEvent[]) => void;

/** Collects the records of logs by run. */
export interface RunRecords {
  /** Returns the listener for one more log. */
  readonly addLog: () => RecordListener;
  /** Returns the records of a run, log by log. Those before a log's first run name belong to every run. */
  readonly of: (run: string | undefined) => readonly unknown[];
}

/** `limit` bounds the records that are kept for each run of a log. */
export const createRunRecords = (limit = Infinity): RunRecords => {
  const logs: Map<string | undefined, unknown[]>[] = [];
  const addLog = (): RecordListener => {
    const recordsByRun = new Map<string | undefined, unknown[]>();
    logs.push(recordsByRun);
    let currentRun: string | undefined;
    return ({ value }, events) => {
      const names = events.flatMap(({ run }) => (run === undefined ? [] : String(run)));
      currentRun = names.at(-1) ?? currentRun;
      for (const run of new Set([...names, currentRun])) {
        const records = recordsByRun.get(run) ?? [];
        recordsByRun.set(run, records);
        if (records.length < limit) records.push(value);
      }
    };
  };
  return {
    addLog,
    of: (run) => logs.flatMap((log) => [...new Set([undefined, run])].flatMap((name) => log.get(name) ?? [])),
  };
};
