import type { Trace } from "../../../traces/format/trace.ts";
import type { MergedRun } from "./mergedRuns.ts";

/** A run to validate: the path of a trace or log, several logs to merge, or a trace in memory. */
export type Run = string | MergedRun | Trace;

export const isFile = (run: unknown): run is string => typeof run === "string";

/** Reports list single files before runs with several files, however they were validated. */
export const inReportOrder = <Input extends Run>(runs: readonly Input[]): readonly Input[] =>
  runs.toSorted((left, right) => Number(isFile(right)) - Number(isFile(left)));
