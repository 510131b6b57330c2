import { readFileSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { findClusterLogs, SCHEDULE_FILE } from "../../../../traces/files/clusterRun.ts";
import { encodeTrace } from "../../../../traces/format/encode.ts";
import { failure, partitionResults, success, type Result } from "../../../../traces/problem.ts";
import type { TraceReport } from "../../../check/checkReport.ts";
import { findEarlierIncarnations } from "../../../check/assemble/mergedRuns.ts";
import { readRuns } from "../../../check/assemble/runReader.ts";
import type { ClusterOptions } from "../../../cluster/options.ts";
import { isInside, tryOrNull } from "../../../common/files.ts";
import type { ProjectReport } from "../../../report/report.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import { quoteCommand } from "../../../common/text.ts";
import type { TlcSession } from "../../../tlc/job.ts";
import type { RecordRequest } from "../../config/defineConfig.ts";
import type { Project } from "../../config/project.ts";
import { INTERRUPTED } from "../../session/command.ts";
import { mergesLogs } from "../../session/groupRuns.ts";
import { recordTraces, type Recording } from "../record.ts";
import { commandForProject, runExclusively } from "./projectSession.ts";

/** Returns the defaults for a request to the system's recorder. */
export const defaultRecordRequest = ({ progress, signal = new AbortController().signal }: TlcSession) => ({
  all: false,
  args: [],
  progress,
  signal,
});

export const NOTHING_RECORDED: Recording = {
  files: [],
  failures: [],
  notes: [],
  clusterRuns: [],
  warnings: [],
  problems: [],
};

export interface RecordingHooks {
  readonly onFailure?: () => void;
  /**
   * Called if the traces are outside the new directory, where the next recorder or driver could overwrite them. None
   * runs until the promise resolves.
   */
  readonly whileReading?: (() => Promise<void>) | undefined;
}

/**
 * Calls the system's recorder, and concatenates the incarnations of each restarted process into one trace. This
 * is safe because the output directory is new, so all its files belong to this recording.
 */
export const recordRuns = async (
  project: Project,
  request: RecordRequest,
  spec: DeclaredSpec,
  { onFailure, whileReading }: RecordingHooks = {},
): Promise<Recording> => {
  const recording = await new Promise<Result<Recording>>((resolve, reject) => {
    runExclusively(async () => {
      // The command may have been stopped while this recorder waited for its turn.
      const result = request.signal.aborted ? undefined : await recordTraces(project, request);
      // The next recorder may block this thread. The traces of this one are still validated.
      if (result && (!result.ok || result.value.failures.length + result.value.problems.length > 0))
        onFailure?.();
      const isOutside = (file: string): boolean =>
        !isInside(path.resolve(request.folder), path.resolve(file));
      const reading =
        result?.ok === true && result.value.files.some(isOutside) ? whileReading?.() : undefined;
      resolve(result ?? failure(INTERRUPTED));
      await reading;
    }).catch(reject);
  });
  if (!recording.ok) return { ...NOTHING_RECORDED, problems: recording.problems };
  if (mergesLogs(spec.declarations)) return recording.value;
  const { values, problems } = partitionResults(
    await Promise.all(recording.value.files.map((file) => joinIncarnations(file, request.folder, spec))),
  );
  return { ...recording.value, files: values, problems: [...recording.value.problems, ...problems] };
};

const joinIncarnations = async (
  file: string,
  directory: string,
  spec: DeclaredSpec,
): Promise<Result<string>> => {
  const earlierFiles = await findEarlierIncarnations(file);
  if (earlierFiles.length === 0) return success(file);
  const { traces, problems } = await readRuns([{ files: [file, ...earlierFiles] }], spec);
  const [trace] = traces;
  if (trace === undefined) return failure(...problems);
  const joinedFile = path.join(`${directory}-restarted`, path.relative(directory, file));
  await mkdir(path.dirname(joinedFile), { recursive: true });
  await writeFile(joinedFile, encodeTrace(trace));
  return success(joinedFile);
};

/** Returns the options of the system's cluster, or undefined if its recorder is neither a cluster nor its `logs`. */
export const clusterOptionsOf = ({ record }: Project): ClusterOptions | undefined =>
  typeof record === "function" && "options" in record ? (record.options as ClusterOptions) : undefined;

/** Returns what the report says about the recorded runs, or undefined if there is nothing to say. */
export const describeRecording = (
  project: Project,
  { notes, clusterRuns, warnings }: Recording,
  traces: readonly TraceReport[],
): ProjectReport["recording"] => {
  const shrink = listShrinkCommands(project, traces);
  if (notes.length + shrink.length + clusterRuns.length === 0) return undefined;
  return { notes, shrink, ...(clusterRuns.length > 0 && { clusterRuns, warnings }) };
};

/** Returns a `shrink` command for each distinct schedule under which a run of the system's cluster diverged. */
const listShrinkCommands = (project: Project, traces: readonly TraceReport[]): readonly string[] => {
  if (clusterOptionsOf(project) === undefined) return [];
  const fileBySchedule = new Map<string, string>();
  for (const trace of traces.filter(({ verdict }) => verdict === "diverges")) {
    // The trace is the history, the directory of the logs, or one log.
    const input = trace.files?.[0] ?? trace.file;
    const file = path.relative(".", path.join(findClusterLogs(input) ?? input, "..", SCHEDULE_FILE));
    const schedule = tryOrNull(() => readFileSync(file, "utf8"));
    if (schedule !== null && !fileBySchedule.has(schedule)) fileBySchedule.set(schedule, file);
  }
  return [...fileBySchedule.values()].map(
    (file) => `${commandForProject("shrink", project)} ${quoteCommand([file])}`,
  );
};
