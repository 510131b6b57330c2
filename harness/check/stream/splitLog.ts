import type { LocatedEvent, Trace } from "../../../traces/format/trace.ts";
import type { LogLine, RecordCounts } from "../../../traces/logs/logEvent.ts";
import type { LogEndWatch } from "../../../traces/logs/logEnd.ts";
import type { LineMap } from "../../../traces/logs/lineMap.ts";
import type { SplitRun } from "../../../traces/logs/grouping/runSplitter.ts";
import type { Problem, Result } from "../../../traces/problem.ts";
import type { HoldReason } from "../checkReport.ts";
import type { Payload } from "./journal.ts";
import type { RecordSummary } from "./windowOrder.ts";

/** What one log has of a run. */
export type LogRun = Pick<
  SplitRun,
  "index" | "name" | "isHeld" | "header" | "steps" | "gap" | "lossBefore" | "watch"
>;

export const hasTrace = ({ isHeld, steps, gap }: LogRun): boolean => isHeld || steps > 0 || gap !== undefined;

export interface RunListener {
  /** Receives everything from which the log's runs can be built again. A record may belong to no single run. */
  readonly record: (payload: Payload, run: LogRun | undefined) => void;
  /** Receives the next step of a run that is sequential so far, after its record. */
  readonly step: (run: LogRun, located: LocatedEvent) => void;
  /** A gap has ended the steps of a sequential run. */
  readonly gap: (run: LogRun) => void;
  /** The run is not sequential, so it can only be validated as a whole. */
  readonly hold: (run: LogRun, reason: HoldReason) => void;
}

/** The new events of a run in one log, or why they cannot be built without the earlier ones. */
export type Continuation = { readonly traces: readonly Trace[]; readonly commit: () => void } | string;

/**
 * Splits one log or trace file into runs. In steps, gaps and records, the lines of all files of a rotated
 * log are numbered consecutively, and `lines` translates those numbers. Traces and problems are already translated.
 */
export interface SplitLog {
  /** The name of the log, which is that of its newest file. */
  readonly file: string;
  /** Whether the constants in its headers have arrays in the place of sets. Its events are already converted. */
  readonly hasPlainLists: boolean;
  readonly lines: LineMap;
  /** The last line, if it has no newline and may be the step of any run. */
  readonly cutLines: readonly LogLine[];
  /** Set if the log is converted, and a deadline is in milliseconds. */
  readonly endWatch?: LogEndWatch | undefined;
  /** What was assumed in reading its records so far. */
  readonly warnings: readonly Problem[];
  /** Builds the traces of a run, one for each file in which it has steps, from all its records. */
  readonly build: (run: LogRun, records: readonly Payload[]) => Result<readonly Trace[]>;
  readonly buildContinuation: (
    run: LogRun,
    records: readonly Payload[],
    earlier: RecordSummary,
  ) => Continuation;
  /** Returns the steps of a sequential run again, from all its records. */
  readonly steps: (records: Iterable<Payload>) => Iterable<LocatedEvent>;
  /** Returns false if later lines have changed how earlier ones must be assigned to runs. */
  readonly isConfirmed: () => boolean;
  /** Splits all records again, with what is known about the log now. Yields after each batch. */
  readonly splitAgain: (records: Iterable<Payload>, listener: RunListener) => Iterable<readonly Problem[]>;
  /** The first run also gets the records that belong to no run, so that each record is counted once. */
  readonly countsOf: (run: LogRun) => RecordCounts | undefined;
  /** Returns why events may be missing anywhere in the log. */
  readonly lossReason: () => string | undefined;
  /** Describes a lost record that may belong to a run of which only other logs have events. */
  readonly unassignedLoss: () => string | undefined;
  /** Returns whether the run may have an operation without a response so far, which only `build` includes. */
  readonly hasPendingOperation: (run: LogRun) => boolean;
  /** The number of runs that have an event or a gap, including those of other shards. */
  readonly countRuns: () => number;
  /** Returns the result for a log that has ended without an event. */
  readonly withoutEvents: () => Result<readonly Trace[]>;
}
