import type { EndOfRun, Trace } from "../../../traces/format/trace.ts";
import type { RunTraces } from "../../../traces/logs/converters/fromRun.ts";
import type { Result } from "../../../traces/problem.ts";

/**
 * The files of one run, usually one per node and incarnation. A run found in a directory is named after the
 * directory.
 */
export interface MergedRun {
  readonly files: readonly string[];
  readonly directory?: string | undefined;
}

/** Logs that have been read, but not merged. They may be only those parts of the input that belong to one run. */
export interface ReadLogs {
  readonly input: MergedRun;
  readonly logs: Result<RunTraces>;
  /** Why the logs may be missing lines anywhere, in which case a mismatch is inconclusive. */
  readonly lossReason?: string | undefined;
  /** The cut lines of all logs of the input, including those that have no event of these runs. */
  readonly cutLines?: Trace["cutLines"];
  /** How long each of these logs goes on. */
  readonly logEnds?: readonly (EndOfRun | undefined)[];
}

/** A run to validate: the path of a trace or log, logs to read and merge, logs to merge, or a trace in memory. */
export type Run = string | MergedRun | ReadLogs | Trace;

export const isTrace = (run: Run): run is Trace => typeof run === "object" && "events" in run;

export const inputOf = (run: MergedRun | ReadLogs): MergedRun => ("logs" in run ? run.input : run);

export const isFile = (run: unknown): run is string => typeof run === "string";

/** Reports list single files before runs with several files, however they were validated. */
export const inReportOrder = <Input extends Run>(runs: readonly Input[]): readonly Input[] =>
  runs.toSorted((left, right) => Number(isFile(right)) - Number(isFile(left)));
