import { existsSync, readdirSync } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import path from "node:path";
import { traceProblem } from "../../../traces/format/codes.ts";
import { withoutUnsuccessfulHistories } from "../../../traces/histories/failedOperations.ts";
import { endOfLogs } from "../../../traces/logs/logEnd.ts";
import { decodeTrace, readTrace } from "../../../traces/format/decode.ts";
import { listClusterLogs, runDirectoryOf } from "../../../traces/files/clusterRun.ts";
import { IGNORE_FILE } from "../../../traces/files/generatedDirectory.ts";
import { isBinaryFile } from "../../../traces/files/binaryFile.ts";
import { findTraces } from "../../../traces/files/findTraces.ts";
import { incarnationOf } from "../../../traces/ordering/processes.ts";
import { mergeTraces, type MergeOptions } from "../../../traces/ordering/merge.ts";
import {
  allOf,
  failure,
  partitionResults,
  success,
  type Problem,
  type Result,
} from "../../../traces/problem.ts";
import { gapLine } from "../../../traces/recorder/recordLine.ts";
import { groupRotatedFiles } from "../../../traces/files/rotatedLogs.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import type { RunTraces } from "../../../traces/logs/converters/fromRun.ts";
import { groupBy } from "../../../traces/groupBy.ts";
import type { RunFilter } from "../../common/shard.ts";
import { isInside } from "../../common/files.ts";
import { memoize } from "../../common/collections.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { declaredArgumentsOf } from "../../spec/actions/branchPicks.ts";
import { withListsAsSets } from "../convert/listsAsSets.ts";
import { readIfItf, withHeader } from "./traceSource.ts";
import { mergeWithClocks } from "./nodeClocks.ts";
import type { ClockOwner } from "../../../traces/ordering/fileClocks.ts";
import { composedArguments } from "../convert/composition.ts";
import { sumRecordCounts } from "../../../traces/logs/recordCounts.ts";
import { readHeader } from "../../../traces/files/fileStart.ts";
import { setsInitialState } from "../convert/loggedStart.ts";
import { withRunSetup } from "./runSetup.ts";
import { fromAuthoredTrace } from "../convert/authoredForms.ts";
import { classifyFiles, FROM_RUN_PRODUCER } from "../read/fileKind.ts";
import { nameInInput, runName, type FileGroup, type ReadLogs } from "../read/run.ts";
import { hasLateEvents } from "../../../traces/ordering/lateEvents.ts";
import { lineOrderOf } from "../../../traces/ordering/lineOrder.ts";
import { withoutUnloggedPredecessors } from "../../../traces/ordering/unloggedPredecessors.ts";
import { withEventObjects, withEventTable, type ListedTrace } from "../../../traces/table/eventTable.ts";
import { signatureOf } from "../../spec/actions/specSignature.ts";
import { checkLogClocks } from "./logClocks.ts";

/**
 * Finds the runs to merge in the given paths. Files passed directly form one run, and so does each directory
 * or subdirectory that contains traces. Problems: TRC001, TRC002, TRC005.
 */
export const findRuns = async (paths: readonly string[]): Promise<Result<readonly FileGroup[]>> => {
  const { directories, files } = await partitionPaths(paths);
  const explicitFiles = files.length > 0 || directories.length === 0 ? await findTraces(files) : success([]);
  const nestedFiles = directories.length === 0 ? success([]) : await findTraces(directories);
  if (!explicitFiles.ok || !nestedFiles.ok)
    return failure(...partitionResults([explicitFiles, nestedFiles]).problems);
  const explicitRuns = explicitFiles.value.length === 0 ? [] : [{ files: explicitFiles.value }];
  const directoryRuns = await groupByDirectory(nestedFiles.value);
  return success([...(await Promise.all(explicitRuns.map(withEarlierIncarnations))), ...directoryRuns]);
};

/**
 * Finds the runs for `fromRun`, which needs all logs of a run together. Each directory is one run that
 * includes every text file below it, unless it has several runs of a cluster, which stay separate.
 */
export const findRunsForFromRun = async (paths: readonly string[]): Promise<Result<readonly FileGroup[]>> => {
  const { directories, files } = await partitionPaths(paths);
  const runs: FileGroup[] = [];
  for (const directory of directories) {
    const textFiles = await findTextFiles(directory);
    if (textFiles.length === 0)
      return failure(
        traceProblem("TRC005", { file: directory }, "expected logs in the directory, found none"),
      );
    const clusterRuns = listClusterLogs(textFiles).map((logs) => path.join(logs, ".."));
    const runOf = (file: string): string =>
      (clusterRuns.length > 1 ? clusterRuns.find((run) => isInside(run, file)) : undefined) ?? directory;
    for (const [name, group] of groupBy(textFiles, runOf)) runs.push({ directory: name, files: group });
  }
  if (files.length === 0) return success(runs);
  const explicitFiles = await findTraces(files);
  return explicitFiles.ok ? success([{ files: explicitFiles.value }, ...runs]) : explicitFiles;
};

/** Lists the text files below a directory. */
const findTextFiles = async (directory: string): Promise<readonly string[]> => {
  const textFiles: string[] = [];
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    const file = path.join(directory, entry.name);
    if (entry.isDirectory()) textFiles.push(...(await findTextFiles(file)));
    else if (entry.name !== IGNORE_FILE && !(await isBinaryFile(file))) textFiles.push(file);
  }
  return textFiles.sort();
};

/** Groups files into one run per directory. The logs of a cluster's run are one run, in whatever directories. */
export const groupByDirectory = async (files: readonly string[]): Promise<readonly FileGroup[]> => {
  const runs = new Map<string, string[]>();
  // A log's rotated files may have been moved to a separate directory.
  const directoryByFile = new Map(
    groupRotatedFiles(files).logs.flatMap((log) =>
      log.map((file) => [file, runDirectoryOf(log.at(-1) ?? file)]),
    ),
  );
  for (const file of files) {
    const directory = directoryByFile.get(file) ?? runDirectoryOf(file);
    runs.set(directory, [...(runs.get(directory) ?? []), file]);
  }
  return Promise.all(
    [...runs].map(([directory, group]) => withEarlierIncarnations({ directory, files: group })),
  );
};

/**
 * Adds the files of earlier incarnations, whose number the recorder writes in each header. Files passed
 * explicitly always stay in the run.
 */
const withEarlierIncarnations = async (run: FileGroup): Promise<FileGroup> => {
  const earlier = await Promise.all(run.files.map(findEarlierIncarnations));
  return { ...run, files: [...new Set([...run.files, ...earlier.flat()])] };
};

/** Returns the files of the program's earlier incarnations: `s1.ndjson.1`, `s1.ndjson.2` and so on. */
export const findEarlierIncarnations = async (file: string): Promise<readonly string[]> => {
  const names: string[] = [];
  if (!existsSync(`${file}.1`)) return names;
  const header = await readHeader(file);
  const incarnation = header === undefined ? 1 : incarnationOf(header);
  while (names.length < incarnation - 1 && existsSync(`${file}.${names.length + 1}`))
    names.push(`${file}.${names.length + 1}`);
  return names;
};

/**
 * Splits paths into directories and files. Inaccessible paths count as files, so that `findTraces` reports
 * the error.
 */
const partitionPaths = async (paths: readonly string[]) => {
  const stats = await Promise.all(paths.map((entry) => stat(entry).catch(() => null)));
  const isDirectory = (index: number): boolean => stats[index]?.isDirectory() === true;
  return {
    directories: paths.filter((_, index) => isDirectory(index)),
    files: paths.filter((_, index) => !isDirectory(index)),
  };
};

/**
 * Returns the paths to pass to a command to read this run again, or undefined if the run's name is that path.
 * The directory is used only if it contains exactly the run's files, since a glob may have selected a subset.
 */
export const pathsForRun = async (
  name: string,
  { directory, files }: FileGroup,
  { declarations }: Pick<DeclaredSpec, "declarations">,
): Promise<readonly string[] | undefined> => {
  const find = declarations.conversion === "fromRun" ? findRunsForFromRun : findRuns;
  const directoryRuns = directory === undefined ? undefined : await find([directory]);
  const [rediscovered, ...extraRuns] = directoryRuns?.ok === true ? directoryRuns.value : [];
  const isSameRun =
    extraRuns.length === 0 &&
    rediscovered?.files.length === files.length &&
    rediscovered.files.every((file) => files.includes(file));
  const paths = directory !== undefined && isSameRun ? [directory] : files;
  return paths.length === 1 && paths[0] === name ? undefined : paths;
};

/** Reads the trace files of one input unless they have been read, and merges each of its runs that `ownsRun` selects. */
export const mergeInput = async (
  run: FileGroup | ReadLogs,
  spec: DeclaredSpec,
  ownsRun: RunFilter = () => true,
) => {
  const names = new Set<string | undefined>();
  const others = new Set<string | undefined>();
  const isSelected: RunFilter = (name, file) => {
    names.add(name);
    if (!ownsRun(name, file)) others.add(name);
    return !others.has(name);
  };
  const read = await withTraceFiles(run, spec);
  const { values, problems } = partitionResults([mergeLogs(read, spec, isSelected)]);
  const baseName = runName(read.input);
  /** For logs that have several runs, the index of each by its name in reports, counting those of other shards. */
  const positions = new Map(
    names.size > 1 ? [...names].map((name, index) => [nameInInput(baseName, name), index]) : [],
  );
  // A doubt about a line concerns all runs of its log, also if another shard has the run that it is counted for.
  const ofOthers = (read.logs.ok ? read.logs.value.traces : []).flatMap(({ run: name, records }) =>
    others.has(name) ? (records?.warnings ?? []) : [],
  );
  const warnings = [...(read.logs.ok ? warnNotValidated(baseName, read.logs.value) : []), ...ofOthers];
  return { traces: values.flat(), problems, warnings, positions };
};

/** Logs for which `fromRun` returns only a timeline have no verdict, so nothing else in the report names them. */
const warnNotValidated = (
  file: string,
  { traces, story: timeline }: RunTraces<ListedTrace>,
): readonly Problem[] => {
  if (traces.length > 0 || timeline === undefined) return [];
  const reason = timeline[0]?.text ?? "fromRun returned no event";
  return [
    {
      code: "VAC019",
      file,
      message: `this run was not validated: ${reason}`,
      about: [reason],
      repair: "Pass only logs for which fromRun returns events.",
    },
  ];
};

/** Merges the logs of a run. The result has several traces if the logs name several runs. */
const mergeLogs = (run: ReadLogs, spec: DeclaredSpec, ownsRun: RunFilter): Result<readonly ListedTrace[]> => {
  const { input, logs: runTraces } = run;
  if (!runTraces.ok) return runTraces;
  // The logs may have been read before SANY reported the module's name.
  const withSpecName = (trace: Trace): Trace => ({
    ...trace,
    header: {
      ...trace.header,
      spec: spec.model.rootModule,
      producer: trace.header.producer ?? { name: FROM_RUN_PRODUCER },
    },
  });
  const traces = withoutUnsuccessfulHistories(runTraces.value.traces)
    .filter((trace) => ownsRun(trace.run, input.files[0] ?? ""))
    .map((trace): ListedTrace => {
      if (spec.declarations.conversion === "fromRun")
        return withListsAsSets(withSpecName(withEventObjects(trace)), spec);
      const named = withHeader(trace, spec);
      return signatureOf(spec) === null ? named : fromAuthoredTrace(withEventObjects(named), spec);
    });
  const losses = new Set(runTraces.value.traces.flatMap(({ unassignedLoss }) => unassignedLoss ?? []));
  const cutLines = [
    ...new Set([...(run.cutLines ?? []), ...runTraces.value.traces.flatMap((trace) => trace.cutLines ?? [])]),
  ];
  const logEnds = run.logEnds ?? [
    ...new Set(
      runTraces.value.traces.flatMap(
        (trace): NonNullable<ReadLogs["logEnds"]> => trace.logEnds ?? [undefined],
      ),
    ),
  ];
  return mergeByRunName({ ...run, cutLines, logEnds }, { ...runTraces.value, traces }, [...losses], spec);
};

const withTraceFiles = async (run: FileGroup | ReadLogs, spec: DeclaredSpec): Promise<ReadLogs> => {
  const read: ReadLogs =
    "logs" in run ? run : { input: run, logs: success({ traces: [] }), otherFiles: run.files };
  const { logs, otherFiles = [] } = read;
  const results: Result<Trace>[] = [];
  for (const [file, kind] of await classifyFiles(groupRotatedFiles(otherFiles).logs.flat()))
    results.push((await readIfItf(file, kind, spec)) ?? (await readRunFile(file)));
  const { values, problems } = partitionResults(results);
  if (!logs.ok || problems.length > 0)
    return { ...read, logs: failure(...(logs.ok ? [] : logs.problems), ...problems) };
  return { ...read, logs: success({ ...logs.value, traces: [...logs.value.traces, ...values] }) };
};

export const mergeOptionsFor = (
  spec: DeclaredSpec,
  clockOwner = spec.declarations.clockOwner,
): MergeOptions => {
  const declarations = spec.declarations;
  return {
    clockOwner,
    parametersOf: memoize(
      (action: string) => composedArguments(action, declarations) ?? declaredArgumentsOf(action, spec),
      String,
    ),
    setsInitialState: (event) => setsInitialState({ event }, spec),
  };
};

/**
 * Adds the happens-before relation to a trace in memory that needs it. Any other such trace, like an interleaving that
 * the search has found, is meant to be validated in the order of its events.
 */
export const withOrder = (trace: Trace, spec: DeclaredSpec, needsOrder = hasLateEvents): Result<Trace> => {
  if (trace.order !== undefined || !needsOrder(trace.events)) return success(trace);
  const { skew, silent } = spec.declarations;
  const log = lineOrderOf(trace, skew) === "possible" ? withoutUnloggedPredecessors(trace) : trace;
  return mergeWithClocks([log], spec, (clockOwner) => {
    const merged = mergeTraces([log], skew, silent, mergeOptionsFor(spec, clockOwner));
    return merged.ok ? success({ ...trace, ...merged.value, file: trace.file }) : merged;
  });
};

/** Merges the traces that have the same run name. `losses` are the unassigned losses of all logs. */
const mergeByRunName = (
  { input: run, lossReason, checkRun, cutLines = [], logEnds = [] }: ReadLogs,
  { traces, story: timeline, records }: RunTraces<ListedTrace>,
  losses: readonly string[],
  spec: DeclaredSpec,
): Result<readonly ListedTrace[]> => {
  const { skew, silent } = spec.declarations;
  const inputName = runName(run);
  // Every converter counts its records.
  const areConverted = traces.some((trace) => trace.records !== undefined);
  const mergeRun = (
    name: string | undefined,
    logTraces: readonly ListedTrace[],
    clockOwner: ClockOwner | undefined,
  ): Result<ListedTrace> => {
    const refusals = areConverted ? checkLogClocks(logTraces.map(withEventObjects), spec.declarations) : [];
    if (refusals.length > 0) return failure(...refusals);
    const merged = mergeTraces(logTraces, skew, silent, { ...mergeOptionsFor(spec, clockOwner), checkRun });
    if (!merged.ok) return merged;
    // An empty run would conform to any spec.
    if (merged.value.events.length === 0 && merged.value.gap === undefined) {
      const file = run.directory ?? run.files[0] ?? "";
      return failure(traceProblem("TRC011", { file }, "expected events, found headers only"));
    }
    const file = nameInInput(inputName, name);
    const counts = sumRecordCounts(logTraces.map((trace) => trace.records));
    const logEnd = endOfLogs(logEnds, name);
    const isInOtherLog = (loss: string): boolean => logTraces.every((trace) => trace.unassignedLoss !== loss);
    const missingPredecessor = lossReason ?? losses.find(isInOtherLog);
    const events = merged.value.events.map((located) =>
      missingPredecessor === undefined ? located : { ...located, missingPredecessor },
    );
    // The line that a negative trace names is unambiguous if the run has no other file.
    const expect = logTraces.length === 1 ? logTraces[0]?.header.expect : undefined;
    const trace = withRunSetup(
      {
        ...merged.value,
        ...(expect && { header: { ...merged.value.header, expect } }),
        events,
        file,
        ...(counts && { records: counts }),
        ...(cutLines.length > 0 && { cutLines }),
        ...(logEnd && { logEnd }),
        ...(timeline && { story: timeline }),
      },
      records?.setupOf(name),
      spec,
    );
    return trace.ok ? success(withEventTable(trace.value)) : trace;
  };
  return allOf(
    [...groupBy(traces, (trace) => trace.run)].map(([name, logs]) =>
      mergeWithClocks(logs, spec, (clockOwner) => mergeRun(name, logs, clockOwner)),
    ),
  );
};

/**
 * Reads one trace of a run. Its process may have been killed, so the file may have a truncated last line or no
 * events.
 */
const readRunFile = async (file: string): Promise<Result<Trace>> => {
  const result = await readTrace(file);
  if (result.ok || !result.problems.every(({ code }) => TRUNCATION_CODES.has(code))) return result;
  const text = await readFile(file, "utf8");
  const completeLines = text.slice(0, text.lastIndexOf("\n") + 1);
  const gap =
    text === completeLines
      ? ""
      : gapLine(completeLines.split("\n").length - 1, `${file} ${TRUNCATED_REASON}`);
  return decodeTrace(file, completeLines + gap, { allowNoEvents: true });
};

const TRUNCATION_CODES = new Set(["TRC011", "TRC019"]);
const TRUNCATED_REASON = "ends in the middle of a line: the program was killed while writing this event";
