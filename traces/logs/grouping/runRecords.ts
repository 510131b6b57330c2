import { callUserFunction, type CallResult } from "../converters/callUserFunction.ts";
import { snapshotRecords } from "../converters/snapshot.ts";
import type { FromRecords, LogEvent } from "../logEvent.ts";
import type { LogRecord } from "../logRecords.ts";

/** Receives each record of a log, with the events that it was converted to. */
export type RecordListener = (record: LogRecord, events: readonly LogEvent[]) => void;

/** The keys `constants` and `start` of the config file, if they are functions. */
export interface SetupFunctions {
  /** Computes the constants of a run. */
  readonly constantsOf?: FromRecords | undefined;
  /** Computes the state of an Init event that the logs do not have. */
  readonly startOf?: FromRecords | undefined;
}

/** What these functions have returned for the records of a run. */
export interface RunSetup {
  readonly constants: CallResult<unknown> | undefined;
  readonly start: CallResult<unknown> | undefined;
}

/** Collects the records of logs by run. */
export interface RunRecords {
  /** Returns the listener for one more log. */
  readonly addLog: () => RecordListener;
  /**
   * Returns the setup of a run, or undefined if it has no records. The functions get its records log by log, including
   * those before a log's first run name. They are called again only if the run has grown.
   */
  readonly setupOf: (run: string | undefined) => RunSetup | undefined;
}

export const createRunRecords = ({ constantsOf, startOf }: SetupFunctions): RunRecords => {
  // Without a function, one record is enough to show that a run is from a log.
  const limit = (constantsOf ?? startOf) === undefined ? 1 : Infinity;
  const setups = new Map<string | undefined, RunSetup & { readonly count: number }>();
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
  const setupOf = (run: string | undefined): RunSetup | undefined => {
    const records = logs.flatMap((log) =>
      [...new Set([undefined, run])].flatMap((name) => log.get(name) ?? []),
    );
    const call = (compute: FromRecords | undefined): CallResult<unknown> | undefined =>
      compute && callUserFunction(() => snapshotRecords(compute([...records])));
    if (records.length > (setups.get(run)?.count ?? 0))
      setups.set(run, { count: records.length, constants: call(constantsOf), start: call(startOf) });
    return setups.get(run);
  };
  return { addLog, setupOf };
};
