import path from "node:path";
import type { Problem } from "../../../../traces/problem.ts";
import { traceProblem } from "../../../../traces/format/codes.ts";
import { findTraces } from "../../../../traces/files/findTraces.ts";
import { unreadIncarnationWarnings } from "../../../../traces/files/unreadFiles.ts";
import { type FileGroup, filesOf, inReportOrder, runName, isFile } from "../../../check/read/run.ts";
import {
  type RunPrefetcher,
  createRunPrefetcher,
  createTracePrefetcher,
  type Prefetcher,
} from "../../../check/schedule/prefetch.ts";
import { pluralize } from "../../../common/text.ts";
import { failOn, usageError, orFail } from "../../session/command.ts";
import {
  checkMergedFiles,
  groupIntoRuns,
  separateSavedTraces,
  mergesLogs,
  warnUnreadFiles,
} from "../../session/groupRuns.ts";
import type { Project } from "../../config/project.ts";
import { copyStreams } from "../../session/copyStreams.ts";
import { planShard, type ShardPlan } from "../../session/shardPlan.ts";
import { openProject, type OpenedProject } from "../../session/openProject.ts";
import type { CommandContext, CommonOptions } from "../../session/options.ts";
import { expandGlobs } from "../../session/userFiles.ts";
import { withInputWarnings, type ValidationResult } from "../../../check/decide/validationResult.ts";
import { refuseUnconvertedLogs } from "./unconvertedLogs.ts";
import { needsRunRecords } from "../../../spec/load/declarations.ts";
import type { NamedRuns } from "../../../check/openRuns.ts";
import type { CheckReport } from "../../../check/checkReport.ts";
import { countRuns } from "../../../check/decide/causes.ts";
import { splitRunName } from "../../session/namedRun.ts";
import { refuseUncheckedSystems } from "./uncheckedSystems.ts";
import { RunStore } from "../../../check/runStore.ts";

export interface InputOptions extends CommonOptions {
  /** Whether to merge the named files into one run. Each directory is a separate run. */
  readonly merge?: boolean;
  /** Whether every interleaving that the logs of a run allow must match the spec. */
  readonly everyOrder?: boolean;
  /** The runs that the files form if they are merged, for a caller that knows them. */
  readonly mergedRuns?: readonly FileGroup[];
  /** Receives the files that explicit paths resolve to, before they are parsed. It may throw to refuse them. */
  readonly onFiles?: (files: readonly string[]) => void;
}

/** Returns the traces in the config file, which are the default if no paths are given. */
export const findConfiguredTraces = async ({ traces }: Project): Promise<readonly string[]> => {
  if (traces.length > 0) return orFail(await findTraces(await expandGlobs(traces)));
  throw usageError(
    "USE010",
    "there is nothing to check",
    "Pass traces or logs as arguments, or add `traces` to the config file.",
  );
};

/** The traces that the given paths resolve to. */
interface FoundFiles {
  /** The runs that this shard reads. */
  readonly runs: readonly (string | FileGroup)[];
  readonly store: RunStore;
  readonly plan: ShardPlan;
  readonly prefetcher?: Prefetcher | undefined;
  readonly runPrefetcher?: RunPrefetcher | undefined;
  /** The names that reports use for the traces of all shards, in order. */
  readonly traces: readonly string[];
  /** The files of all shards. */
  readonly files: readonly string[];
  readonly warnings: readonly Problem[];
}

export type CheckInput = FoundFiles & Required<Pick<NamedRuns, "select" | "addProblems">>;

/** Resolves paths to runs, for every command that takes traces or logs. Those in `previouslyFailed` come first. */
export const findInput = async (
  args: readonly string[],
  project: Project,
  options: InputOptions,
  previouslyFailed?: ReadonlySet<string>,
): Promise<CheckInput> => {
  const { paths, name } = await splitRunName(args);
  const found = await findFiles(paths, project, options, previouslyFailed);
  await refuseUnconvertedLogs(found.files, options);
  if (name !== undefined && (found.runs.length !== 1 || options.shard !== undefined))
    throw usageError(
      "USE025",
      `the run ${name} can only be selected from one log or one set of merged logs, and not with --shard`,
    );
  const addProblems = async (result: ValidationResult): Promise<ValidationResult> =>
    withInputWarnings(result, await warnUnreadFiles(paths, found.files, project));
  const select = (report: CheckReport): CheckReport => {
    if (name === undefined) return report;
    // The name of another run may end with this one.
    const named = report.traces.filter(({ file }) => file.endsWith(` (${name})`));
    const traces = named.toSorted((left, right) => left.file.length - right.file.length).slice(0, 1);
    if (traces.length === 0 && report.errors.length === 0)
      failOn(traceProblem("TRC068", { file: paths.at(-1) }, `there is no run named ${name} among several`));
    const causes = traces.flatMap(({ file, verdict, divergence, reason = "" }) =>
      verdict === "conforms"
        ? []
        : { verdict, summary: divergence?.summary ?? reason, count: 1, example: file, others: [] },
    );
    return { ...report, counts: countRuns(traces), causes, traces, verdict: traces[0]?.verdict ?? null };
  };
  return { ...found, addProblems, select };
};

/** Opens the project and finds the runs for `debug`, `mutate` or `shrink`. */
export const openInput = async (
  command: string,
  paths: readonly string[],
  options: InputOptions,
  context: CommandContext,
): Promise<OpenedProject<NamedRuns>> => {
  const copies = await copyStreams(paths, options, context);
  const opened = await openProject(command, { ...options, copyDirectory: copies?.copyDirectory }, context, {
    resolveInput: (project) => findInput(copies?.paths ?? paths, project, options),
  });
  const { input, project, converters } = opened;
  const warnings = [...input.warnings, ...(await refuseUncheckedSystems(project, options, "given"))];
  const addProblems = async (result: ValidationResult): Promise<ValidationResult> =>
    withInputWarnings(await input.addProblems(result), warnings);
  const mayBypass = project.converters.fromRun !== undefined && options.merge !== true;
  const plainTraces = mayBypass ? await findPlainTraces(input.files) : [];
  return { ...opened, input: { ...input, converters, addProblems, plainTraces } };
};

/** Returns the trace files and ITF files that `fromRun` has not produced. */
const findPlainTraces = async (files: readonly string[]): Promise<readonly string[]> => {
  const { areLogs, areFromRunResults } = await import("../../../check/read/fileKind.ts");
  const traces: string[] = [];
  for (const file of files)
    if (!(await areLogs([file])) && !(await areFromRunResults([file]))) traces.push(file);
  return traces;
};

const findFiles = async (
  explicitPaths: readonly string[],
  project: Project,
  options: InputOptions,
  previouslyFailed: ReadonlySet<string> = new Set(),
): Promise<FoundFiles> => {
  const { merge, everyOrder = false } = options;
  const { declarations } = project;
  if (everyOrder && declarations.silent.length > 0) {
    const message = "--every-order requires every step to be logged, but silent actions are declared";
    throw usageError("USE025", message, "Log the silent actions, or remove --every-order.");
  }
  const paths =
    explicitPaths.length > 0 ? await expandGlobs(explicitPaths) : await findConfiguredTraces(project);
  const grouping = await chooseGrouping(paths, project, options);
  if (mergesLogs(grouping)) {
    const { findRuns, findRunsForFromRun, groupByDirectory } =
      await import("../../../check/assemble/mergedRuns.ts");
    const discoverRuns = grouping.conversion === "fromRun" ? findRunsForFromRun : findRuns;
    const find = async () =>
      explicitPaths.length > 0 ? orFail(await discoverRuns(paths)) : groupByDirectory(paths);
    const allRuns = options.mergedRuns ?? (await separateSavedTraces(await find(), grouping));
    const files = allRuns.flatMap((run) => run.files);
    if (explicitPaths.length > 0) options.onFiles?.(files);
    const isAccepted = project.acknowledge.some(({ code }) => code === "TRC070");
    if (merge !== true && !isAccepted) failOn(...allRuns.flatMap(mixedDirectoryProblems));
    const written = explicitPaths.length > 0 ? explicitPaths : project.traces;
    const rotationWarnings = await checkMergedFiles(allRuns, grouping, written);
    const plan = await planShard(allRuns, project, options);
    return {
      ...withRunPrefetcher(
        plan.runs.filter((run) => typeof run !== "string"),
        project,
      ),
      plan,
      traces: allRuns.map(runName),
      files,
      warnings: rotationWarnings,
    };
  }
  const traceFiles = orFail(await findTraces(paths));
  if (explicitPaths.length > 0) options.onFiles?.(traceFiles);
  const files = traceFiles.toSorted(
    (left, right) => Number(previouslyFailed.has(right)) - Number(previouslyFailed.has(left)),
  );
  const { runs: allRuns, warnings } = await groupIntoRuns(files, grouping);
  const plan = await planShard(allRuns, project, options);
  const { runs } = plan;
  return {
    runs,
    store: new RunStore(runs),
    plan,
    files,
    prefetcher: createTracePrefetcher(runs.filter(isFile)),
    traces: inReportOrder(allRuns).flatMap((run) => filesOf(run).slice(-1)),
    warnings: [...warnings, ...unreadIncarnationWarnings(explicitPaths, files)],
  };
};

/** `fromRun` needs all logs of a run together to derive its events, but must not get its own results again. */
const chooseGrouping = async (
  paths: readonly string[],
  { declarations }: Project,
  { merge, everyOrder = false }: InputOptions,
): Promise<Project["declarations"]> => {
  const grouping = { ...declarations, merge: merge ?? (everyOrder || declarations.merge) };
  if (declarations.conversion !== "fromRun" || merge === true) return grouping;
  const { findRunsForFromRun } = await import("../../../check/assemble/mergedRuns.ts");
  const { areFromRunResults } = await import("../../../check/read/fileKind.ts");
  const asTraces = { ...grouping, conversion: undefined, merge: false };
  const traces = await findTraces(paths);
  if (!traces.ok || !(await areFromRunResults(traces.value))) return grouping;
  // A trace that was saved among the logs must not hide them.
  const files = orFail(await findRunsForFromRun(paths)).flatMap((run) => run.files);
  return (await areFromRunResults(files)) ? asTraces : grouping;
};

const withRunPrefetcher = (
  runs: readonly FileGroup[],
  { declarations, converters: { fromLog, fromRun } }: Project,
) => {
  const store = new RunStore(runs);
  if (fromLog === undefined || fromRun === undefined || needsRunRecords(declarations)) return { runs, store };
  const converters = { fromLog: store.skipped.watch(fromLog), fromRun };
  return { runs, store, runPrefetcher: createRunPrefetcher(runs, converters) };
};

/**
 * Returns TRC070 if one run has files from several directories. The shell expands `runs/*\/*.log` into a flat list of
 * files, which hides that they belong to different runs.
 */
const mixedDirectoryProblems = ({ directory, files }: FileGroup): readonly Problem[] => {
  const directories = new Set(files.map((file) => path.dirname(file)));
  if (directory !== undefined || directories.size < 2) return [];
  const message = `these ${pluralize(files.length, "log")} from ${directories.size} directories would be validated as one run`;
  return [traceProblem("TRC070", { file: files[0] }, message)];
};
