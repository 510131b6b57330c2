import type { EndOfRun, Trace } from "../../../traces/format/trace.ts";
import type { LogConverter } from "../../../traces/logs/converters/converter.ts";
import type { RunTraces } from "../../../traces/logs/converters/fromRun.ts";
import type { Result } from "../../../traces/problem.ts";
import type { ListedTrace } from "../../../traces/table/eventTable.ts";
import { latestFiles } from "../../../traces/files/rotatedLogs.ts";

/**
 * The files of one run, usually one per node and incarnation. A run found in a directory is named after the
 * directory.
 */
export interface FileGroup {
  readonly files: readonly string[];
  readonly directory?: string | undefined;
}

/** Logs that have been read, but not merged. They may be only those parts of the input that belong to one run. */
export interface ReadLogs {
  readonly input: FileGroup;
  readonly logs: Result<RunTraces<ListedTrace>>;
  /** The trace files of the input, which are still to be read. */
  readonly otherFiles?: readonly string[];
  readonly checkRun?: LogConverter["checkRun"];
  /** Why the logs may be missing lines anywhere, in which case a mismatch is inconclusive. */
  readonly lossReason?: string | undefined;
  /** The cut lines of all logs of the input, including those that have no event of these runs. */
  readonly cutLines?: Trace["cutLines"];
  /** How long each of these logs goes on. */
  readonly logEnds?: readonly (EndOfRun | undefined)[];
}

/** An input with one or more runs: the path of a trace or log, files to read and merge, logs to merge, or a trace. */
export type RunInput = string | FileGroup | ReadLogs | Trace;

export const isTrace = (run: RunInput): run is Trace => typeof run === "object" && "events" in run;

export const inputOf = (run: FileGroup | ReadLogs): FileGroup => ("logs" in run ? run.input : run);

export const isFile = (run: unknown): run is string => typeof run === "string";

export const hasFiles = (run: RunInput): run is string | FileGroup => isFile(run) || "files" in run;

/** Reports list single files before runs with several files, however they were validated. */
export const inReportOrder = <Input extends RunInput>(runs: readonly Input[]): readonly Input[] =>
  runs.toSorted((left, right) => Number(isFile(right)) - Number(isFile(left)));

export const filesOf = (run: string | FileGroup): readonly string[] => (isFile(run) ? [run] : run.files);

/** Returns the name of an input in reports. */
export const runName = (run: string | FileGroup): string =>
  typeof run === "string" ? run : (run.directory ?? latestFiles(run.files.toSorted()).join(" + "));

/** Returns the name in reports of one of the runs that an input contains. */
export const nameInInput = (input: string, run: string | undefined): string =>
  run === undefined ? input : `${input} (${run})`;

/** The names by which a result refers to its run. */
export interface RunNames {
  readonly file: string;
  /** The name of the input, if it differs from `file`. Results that were read from a blob may lack it. */
  readonly input?: string | undefined;
}

export const inputNameOf = ({ file, input }: RunNames): string => input ?? file;

/** Returns the inputs that contain any of the traces, in their own order. */
export const inputsOf = <Input extends string | FileGroup>(
  traces: readonly RunNames[],
  runs: readonly Input[],
): readonly Input[] => {
  const names = new Set(traces.map(inputNameOf));
  return runs.filter((run) => names.has(runName(run)));
};
