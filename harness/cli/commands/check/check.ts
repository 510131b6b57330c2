import path from "node:path";
import type { Problem } from "../../../../traces/problem.ts";
import { traceProblem } from "../../../../traces/format/codes.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import { findTraces } from "../../../../traces/files/traceFile.ts";
import { unreadIncarnationWarnings } from "../../../../traces/files/unreadFiles.ts";
import type { CheckReport, TraceReport } from "../../../check/checkReport.ts";
import { buildCheckReport, type ValidationResult } from "../../../check/result/validationResult.ts";
import { MANY_RUNS } from "../../../check/result/shownRuns.ts";
import type { ValidatedRuns } from "../../../check/validate/validateRuns.ts";
import { inReportOrder, isFile } from "../../../check/input/run.ts";
import { validateTraces } from "../../../check/validateTraces.ts";
import type { MergedRun } from "../../../check/input/mergedRuns.ts";
import {
  type RunPrefetcher,
  createRunPrefetcher,
  createTracePrefetcher,
  type Prefetcher,
} from "../../../check/validate/prefetch.ts";
import type { DisplayedRun } from "../../../report/behaviour/behaviour.ts";
import { formatCheckReport } from "../../../report/text/checkText.ts";
import type { MultiSpecReport, FailedReport } from "../../../report/report.ts";
import { formatShard, SINGLE_SHARD, type Shard } from "../../../shard.ts";
import { specDigests } from "../../../spec/load/modelCache.ts";
import { commandLine, pluralize } from "../../../text.ts";
import { exitCode, strictVerdicts } from "../../../verdict.ts";
import { defineCommand, usageError, orFail } from "../../session/command.ts";
import {
  checkMergedFiles,
  groupIntoRuns,
  mayHaveLogs,
  mergesLogs,
  warnUnreadFiles,
} from "../../session/groupRuns.ts";
import type { Project } from "../../config/project.ts";
import { prepareBlob } from "../../session/blob.ts";
import { copyStreams, findStreams } from "../../session/copyStreams.ts";
import { hashFiles, planShard, type ShardPlan } from "../../session/shardPlan.ts";
import type { CoverageOptions } from "../coverage.ts";
import { resolveGroup, openProject, type OpenedProject } from "../../session/openProject.ts";
import {
  pickFlags,
  type CommandContext,
  type CommandResult,
  type CommonOptions,
} from "../../session/options.ts";
import { expandGlobs, rereadRun } from "../../session/userFiles.ts";
import { addTraceSides } from "../../sides/addSides.ts";
import { annotate } from "./annotate.ts";
import { markNegativeRuns, withProjectWarnings, withTruncationWarnings } from "./evidence.ts";
import type { LogScan } from "./repeatCheck.ts";
import { needsRunRecords } from "../../../spec/actions/actionContext.ts";
import { parseQuintOptions, quintFlags } from "../../session/quintOptions.ts";

export interface CheckOptions extends CommonOptions, CoverageOptions {
  /** Whether any warning fails the command like a divergence. */
  readonly strict?: boolean;
  /** Whether to merge the named files into one run. Each directory is a separate run. */
  readonly merge?: boolean;
  /** Whether every interleaving that the logs of a run allow must match the spec. */
  readonly everyOrder?: boolean;
  /** Whether to validate the files live, as they grow. */
  readonly follow?: boolean;
  /** With `follow`, whether to go on with the other runs after one has diverged. */
  readonly keepGoing?: boolean;
  /** Set by `--follow` when it repeats a check: the doubts about the logs. */
  readonly doubts?: readonly Problem[];
  /** The directory to write the witnesses of conforming runs to. */
  readonly witness?: string;
  /** Set by `explain`, which concerns single runs and therefore ignores `mustReach`. */
  readonly isExplaining?: boolean;
  /** Set for tests, whose failures must be quick: no correction, other order or change of the config file is tried. */
  readonly skipsTrials?: boolean;
  /** The runs that the files form if they are merged, for a caller that knows them. */
  readonly mergedRuns?: readonly MergedRun[];
}

type CheckResult = CommandResult<CheckReport | MultiSpecReport | FailedReport<"check">>;

type CheckCommand = (
  paths: readonly string[],
  options: CheckOptions,
  context: CommandContext,
) => Promise<CheckResult>;

/**
 * Runs `tla-conformance explain TRACE ...`, which is `check` with all details, including the frontier states.
 */
export const explain: CheckCommand = (traces, options, context) =>
  check(traces, { ...options, verbose: true, isExplaining: true }, context);

/** Runs `tla-conformance check TRACE|DIR ...`. */
export const check: CheckCommand = defineCommand("check", async (paths, options, context) => {
  if (options.follow === true) return checkGrowingLogs(paths, options, context);
  const copies = await copyStreams(paths, options, context);
  if (copies !== undefined)
    return check(copies.paths, { ...options, copyDirectory: copies.copyDirectory }, context);
  const group = await resolveGroup(options);
  if (group.length === 0) return checkSystem(paths, options, context);
  const { checkGroup } = await import("./checkGroup.ts");
  return checkGroup(group, {
    checkSystem: (project) => {
      const progress = (message: string): void => context.progress(`${project}: ${message}`);
      return check(paths, { ...options, project }, { ...context, progress });
    },
    verbose: options.verbose === true,
    strict: options.strict === true,
    blobRequest: await prepareBlob("check", paths, options),
  });
});

/** Validates traces against the spec of a single system. */
const checkSystem: CheckCommand = async (paths, options, context) => {
  const coverage = wantsCoverage(options);
  const blobRequest = await prepareBlob("check", paths, { ...options, ...(coverage && { coverage }) });
  const opened = await openProject("check", options, context, {
    purpose: "traces",
    resolveInput: (project) => findInput(paths, project, options, context.previouslyFailed),
    prefetch: ({ prefetcher, runPrefetcher }) => prefetcher ?? runPrefetcher,
  });
  const warnings = [
    ...opened.input.warnings,
    ...(options.doubts ?? []),
    ...(await warnUncheckedGroup(opened.project, options)),
  ];
  return checkOpened({ ...opened, input: { ...opened.input, warnings } }, paths, options, blobRequest);
};

/** Without `--project`, only the first system is used, even if the others of its group describe the same logs. */
export const warnUncheckedGroup = async (
  { name }: Project,
  options: CheckOptions,
): Promise<readonly Problem[]> => {
  const [group = name] = name.split("/");
  if (options.project !== undefined || group === name) return [];
  const others = (await resolveGroup({ ...options, project: group })).filter((other) => other !== name);
  if (others.length === 0) return [];
  const message = `only ${name} was checked, and not ${others.join(", ")}`;
  return [{ code: "CFG112", message, repair: `Pass --project ${group}.`, advisory: true }];
};

/** Any option that names a coverage output file implies `--coverage`. */
const wantsCoverage = ({ coverage, coverageOut, lcov }: CheckOptions): boolean =>
  coverage === true || coverageOut !== undefined || lcov !== undefined;

/** Validates the traces that `findInput` has found, and builds the report. */
export const checkOpened = async (
  { session, spec, input, project }: OpenedProject<CheckInput>,
  paths: readonly string[],
  options: CheckOptions,
  blobRequest?: Awaited<ReturnType<typeof prepareBlob>>,
): Promise<CommandResult<CheckReport>> => {
  const { everyOrder, skipsTrials = false } = options;
  const coverage = wantsCoverage(options);
  const { prefetcher, runPrefetcher, runs, plan, traces, files } = input;
  // A cached verdict includes the results of the trials.
  const verdicts = skipsTrials ? undefined : session.cache?.verdicts(spec, { coverage });
  const trials = { triesOtherOrder: !skipsTrials, includeLikelyCauses: !skipsTrials };
  const searchOptions = { everyOrder, ...trials, showProgress: true, coverage, verdicts };
  const runSession = { ...session, ...searchOptions, prefetcher, runPrefetcher, ownsRun: plan.ownsRun };
  const { reordered, ...runResults } = await (options.witness === undefined
    ? validateTraces(runs, spec, runSession)
    : (await import("./witnesses.ts")).validateWithWitnesses(
        runs,
        { directory: options.witness, project, spec, toolchain: session.toolchain },
        runSession,
      ));
  const marked = await markNegativeRuns(runResults, plan.withOwnNegativeRuns(project), runs);
  const annotated = await annotate(marked, runs, { project, spec, session }, options);
  const unreadWarnings = await warnUnreadFiles(paths, files, project);
  const validation = withProjectWarnings(
    input.hasLogs ? await withTruncationWarnings(annotated) : annotated,
    project,
    [...input.warnings, ...unreadWarnings],
  );
  // Import coverage lazily, because loading its dependencies takes longer than a fully cached check.
  const writeErrors = coverage
    ? await (await import("../coverage.ts")).writeCoverage(buildCheckReport(validation), spec, options)
    : [];
  const validated: ValidationResult = {
    spec: validation.spec,
    traces: validation.traces,
    totals: validation.totals,
    report: {
      ...validation.report,
      explain: formatExplainCommand(options),
      warnings: [...validation.report.warnings, ...(session.cache?.close() ?? [])],
      errors: [...validation.report.errors, ...writeErrors],
    },
  };
  const report = buildCheckReport(validated, { isShard: (blobRequest?.shard.of ?? 1) > 1 });
  const rereaders = createRereaders({ reordered, traces: validated.traces }, runs, { spec, session });
  if (blobRequest === undefined) return { ...toCheckResult(report, options), ...rereaders };
  return {
    ...toCheckResult(blobRequest.shard.of === 1 ? report : toShardReport(report, blobRequest.shard), options),
    ...rereaders,
    shardResult: {
      ...blobRequest,
      input: {
        ...specDigests(spec),
        cfg: await hashFiles([spec.cfgFile]),
        ...(await plan.inputDigests(files, project)),
      },
      found: { kind: "check", part: validated, traces, strict: options.strict === true },
    },
  };
};

/** One of many runs is not worth reading a larger log into memory. The check keeps the runs that reports show. */
const MAX_BYTES_AMONG_MANY_RUNS = 4 * 1024 * 1024;

/** Creates the functions with which reports read a run again. */
const createRereaders = (
  { reordered, traces }: Pick<ValidatedRuns, "reordered" | "traces">,
  runs: CheckInput["runs"],
  { spec, session }: Pick<OpenedProject<unknown>, "spec" | "session">,
): Pick<CommandResult, "traceOf" | "specStates"> => {
  const limit = traces.length > MANY_RUNS ? { maxBytes: MAX_BYTES_AMONG_MANY_RUNS } : {};
  const traceOf = async (file: string): Promise<Trace | null> =>
    reordered.get(file) ?? rereadRun(file, { runs, traces }, { spec, ...limit });
  const specStates = async ({ file, matched }: TraceReport): Promise<DisplayedRun | null> => {
    const trace = await traceOf(file);
    const { computeSpecStates } = await import("../../../debug/counterexampleSteps.ts");
    return trace && computeSpecStates(trace, { spec, session, matched });
  };
  return { traceOf, specStates };
};

/** Returns the traces in the config file, which are the default if no paths are given. */
const findConfiguredTraces = async ({ traces }: Project): Promise<readonly string[]> => {
  if (traces.length > 0) return orFail(await findTraces(await expandGlobs(traces)));
  throw usageError(
    "USE010",
    "there is nothing to check",
    "Pass traces or logs as arguments, or add `traces` to the config file.",
  );
};

/** Runs `check --follow`. */
const checkGrowingLogs: CheckCommand = async (paths, options, context) => {
  const pipes = findStreams(paths, context);
  // All systems of a group validate the same logs, so the first system is enough to find them.
  const [system] = await resolveGroup(options);
  const systemOptions = system === undefined ? options : { ...options, project: system };
  const opened = await openProject("check", systemOptions, context, {
    purpose: "traces",
    resolveInput: (project) => (paths.length > 0 ? paths : findConfiguredTraces(project)),
  });
  const { shard = SINGLE_SHARD } = options;
  if (system === undefined && opened.spec.declarations?.fromRun === undefined) {
    const { followLogs } = await import("./follow.ts");
    const result = await addTraceSides(await followLogs(opened, { ...options, pipes }), opened);
    const warned = withProjectWarnings(
      result,
      opened.project,
      await warnUncheckedGroup(opened.project, options),
    );
    const report = buildCheckReport(warned, { isShard: shard.of > 1 });
    return toCheckResult(shard.of === 1 ? report : toShardReport(report, shard), options);
  }
  if (pipes.length > 0 || options.keepGoing === true) {
    const message = "with fromRun or a group of systems, --follow supports neither pipes nor --keep-going";
    throw usageError("USE025", message, "Omit --follow.");
  }
  const { repeatCheckOnChange } = await import("./repeatCheck.ts");
  const validate = (checkContext: CommandContext, { rotatedFiles, doubts }: LogScan): Promise<CheckResult> =>
    check(
      paths.length > 0 ? [...paths, ...rotatedFiles] : paths,
      { ...options, follow: false, doubts, ...(system === undefined && { merge: true }) },
      checkContext,
    );
  const pendingCodes = ["INC062", "VAC014", ...(needsRunRecords(opened.spec.declarations) ? ["CFG074"] : [])];
  return repeatCheckOnChange(opened.input, validate, context, pendingCodes);
};

/**
 * Marks a report as that of one shard. Vacuity warnings are removed, because only `merge` sees all traces.
 */
const toShardReport = (report: CheckReport, shard: Shard): CheckReport => ({
  ...report,
  shard: formatShard(shard),
  warnings: report.warnings.filter(({ code }) => !code.startsWith("VAC")),
});

/** Builds the command result for a report, which may have been combined from several shards. */
export const toCheckResult = (
  baseReport: CheckReport,
  { strict = false, verbose = false }: Pick<CheckOptions, "strict" | "verbose">,
): CommandResult<CheckReport> => {
  const report = { ...baseReport, ...(strict && { strict }) };
  const verdicts = report.traces.map(({ verdict }) => verdict);
  // A shard may be empty, because there can be more shards than traces.
  if (report.shard !== undefined && verdicts.length === 0) verdicts.push("conforms");
  return {
    json: report,
    text: formatCheckReport(report, verbose),
    exitCode: exitCode([...verdicts, ...strictVerdicts(strict, report.warnings)], report.errors),
  };
};

const formatExplainCommand = (options: CheckOptions): string => {
  const flags = pickFlags(options, "project", "spec", "cfg", "config", "library", "silent", "maxSilent");
  const everyOrder = options.everyOrder === true || undefined;
  const line = commandLine("explain", {
    ...flags,
    ...quintFlags(parseQuintOptions(options)),
    "--complete": options.complete === true || undefined,
    "--every-order": everyOrder,
  });
  return `${line}${options.merge === true ? " --merge" : ""}`;
};

/** The traces that the given paths resolve to. */
interface CheckInput {
  /** The runs that this shard reads. */
  readonly runs: readonly (string | MergedRun)[];
  readonly plan: ShardPlan;
  readonly prefetcher?: Prefetcher | undefined;
  readonly runPrefetcher?: RunPrefetcher | undefined;
  /** The names that reports use for the traces of all shards, in order. */
  readonly traces: readonly string[];
  /** The files of all shards. */
  readonly files: readonly string[];
  /** Whether any of the files may be a log rather than a trace. */
  readonly hasLogs: boolean;
  readonly warnings: readonly Problem[];
}

/** Resolves paths to the runs to validate. The traces in `previouslyFailed` are ordered first. */
export const findInput = async (
  explicitPaths: readonly string[],
  project: Project,
  options: CheckOptions,
  previouslyFailed: ReadonlySet<string> = new Set(),
): Promise<CheckInput> => {
  const { merge, everyOrder = false } = options;
  const { declarations } = project;
  if (everyOrder && declarations.silent.length > 0) {
    const message = "--every-order requires every step to be logged, but silent actions are declared";
    throw usageError("USE025", message, "Log the silent actions, or remove --every-order.");
  }
  const paths =
    explicitPaths.length > 0 ? await expandGlobs(explicitPaths) : await findConfiguredTraces(project);
  // `fromRun` needs all logs of a run together to derive its events.
  const needsWholeRun = declarations.fromRun !== undefined;
  const grouping = { ...declarations, merge: merge ?? (everyOrder || declarations.merge) };
  if (mergesLogs(grouping)) {
    const { findRuns, findRunsForFromRun, runName, groupByDirectory } =
      await import("../../../check/input/mergedRuns.ts");
    const discoverRuns = needsWholeRun ? findRunsForFromRun : findRuns;
    const allRuns =
      options.mergedRuns ??
      (explicitPaths.length > 0 ? orFail(await discoverRuns(paths)) : await groupByDirectory(paths));
    const files = allRuns.flatMap((run) => run.files);
    const hasLogs = mayHaveLogs(files, declarations);
    const rotationWarnings = await checkMergedFiles(allRuns, grouping);
    const plan = await planShard(allRuns, project, options);
    return {
      ...withRunPrefetcher(
        plan.runs.filter((run) => typeof run !== "string"),
        project,
      ),
      plan,
      traces: allRuns.map(runName),
      files,
      hasLogs,
      warnings: [...(merge === true ? [] : allRuns.flatMap(mixedDirectoryWarnings)), ...rotationWarnings],
    };
  }
  const traceFiles = orFail(await findTraces(paths));
  const files = traceFiles.toSorted(
    (left, right) => Number(previouslyFailed.has(right)) - Number(previouslyFailed.has(left)),
  );
  const hasLogs = mayHaveLogs(files, declarations);
  const { runs: allRuns, warnings } = await groupIntoRuns(files, grouping);
  const filesOf = (run: string | MergedRun) => (typeof run === "string" ? [run] : run.files);
  const plan = await planShard(allRuns, project, options);
  const { runs } = plan;
  return {
    runs,
    plan,
    files,
    hasLogs,
    // Composed events cannot be scanned ahead, because their meaning depends on the spec.
    prefetcher: declarations.compose.size > 0 ? undefined : createTracePrefetcher(runs.filter(isFile)),
    traces: inReportOrder(allRuns).flatMap((run) => filesOf(run).slice(-1)),
    warnings: [...warnings, ...unreadIncarnationWarnings(explicitPaths, files, options.watch)],
  };
};

const withRunPrefetcher = (runs: readonly MergedRun[], { declarations }: Project) => {
  const { fromLog, fromRun } = declarations;
  if (fromLog === undefined || fromRun === undefined || needsRunRecords(declarations)) return { runs };
  return { runs, runPrefetcher: createRunPrefetcher(runs, { fromLog, fromRun }) };
};

/**
 * Warns if one run has files from several directories. The shell expands `runs/*\/*.log` into a flat list of
 * files, which hides that they belong to different runs.
 */
const mixedDirectoryWarnings = ({ directory, files }: MergedRun): readonly Problem[] => {
  const directories = new Set(files.map((file) => path.dirname(file)));
  if (directory !== undefined || directories.size < 2) return [];
  const message = `these ${pluralize(files.length, "log")} from ${directories.size} directories are validated as one run`;
  return [traceProblem("TRC070", { file: files[0] }, message)];
};
