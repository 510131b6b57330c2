import type { Problem } from "../../../../traces/problem.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import type { CheckReport, TraceReport } from "../../../check/checkReport.ts";
import type { DisplayedRun } from "../../../report/behaviour/behaviour.ts";
import { formatCheckReport } from "../../../report/text/checkText.ts";
import type { MultiSpecReport, FailedReport } from "../../../report/report.ts";
import { formatShard, SINGLE_SHARD, type Shard } from "../../../common/shard.ts";
import { specDigests } from "../../../spec/load/modelCache.ts";
import { commandLine } from "../../../common/text.ts";
import { exitCode, strictVerdicts } from "../../../common/verdict.ts";
import { defineCommand, usageError } from "../../session/command.ts";
import { prepareBlob } from "../../session/blob.ts";
import { copyStreams, findStreams } from "../../session/copyStreams.ts";
import { hashFiles } from "../../session/shardPlan.ts";
import type { CoverageOptions } from "../coverage.ts";
import { resolveGroup, openProject, selectProject, type OpenedProject } from "../../session/openProject.ts";
import { pickFlags, type CommandContext, type CommandResult } from "../../session/options.ts";
import { addTraceSides } from "../../sourcePointers/addSides.ts";
import { findConfiguredTraces, findInput, type CheckInput, type InputOptions } from "./findInput.ts";
import { expandGlobs } from "../../session/userFiles.ts";
import { refuseUnconvertedLogs } from "./unconvertedLogs.ts";
import { withInputWarnings, type ValidationResult } from "../../../check/decide/validationResult.ts";
import { findDefaultGroup, refuseUncheckedSystems } from "./uncheckedSystems.ts";
import type { LogScan } from "./repeatCheck.ts";
import { needsRunRecords } from "../../../spec/load/declarations.ts";
import { parseQuintOptions, quintFlags } from "../../session/quintOptions.ts";
import { quoteReport } from "../../session/quoteLines.ts";
import { withQuotes } from "../../../check/decide/storedQuotes.ts";
import { withProposals } from "../../propose/withProposals.ts";
import { isStream } from "../../../../traces/files/streams.ts";
import { checkRuns } from "../../../check/checkRuns.ts";
import { planCheck } from "./checkPlan.ts";

export interface CheckOptions extends InputOptions, CoverageOptions {
  /** Whether any warning fails the command like a divergence. */
  readonly strict?: boolean;
  /** Whether to validate the files live, as they grow. */
  readonly follow?: boolean;
  /** With `follow`, whether to go on with the other runs after one has diverged. */
  readonly keepGoing?: boolean;
  /** Set by `--follow` when it repeats a check: the doubts about the logs. */
  readonly doubts?: readonly Problem[];
  /** The directory to write the witnesses of conforming runs to. */
  readonly witness?: string;
  /** Set if these are only some runs of a test suite. Others may meet `mustReach`, and take a step. */
  readonly isPartOfSuite?: boolean;
  /** Set for tests, whose failures must be quick: no correction, other order or change of the config file is tried. */
  readonly skipsTrials?: boolean;
}

type CheckResult = CommandResult<CheckReport | MultiSpecReport | FailedReport<"check">>;

type CheckCommand = (
  paths: readonly string[],
  options: CheckOptions,
  context: CommandContext,
) => Promise<CheckResult>;

/** Runs `tla-conformance check TRACE|DIR ...`. */
export const check: CheckCommand = async (paths, options, context) => {
  const result = await checkPaths(paths, options, context);
  // A pipe cannot be read again, and the copy that `check` makes of it gets its own proposals.
  if (paths.some(isStream)) return result;
  return withProposals(result, { paths, options, context });
};

const checkPaths: CheckCommand = defineCommand("check", async (paths, options, context) => {
  const defaultGroup = await findDefaultGroup(options, paths.length > 0 ? "given" : "configured");
  if (defaultGroup !== undefined) return checkPaths(paths, { ...options, project: defaultGroup }, context);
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
    resolveInput: (project) => findInput(paths, project, options, context.previouslyFailed),
    prefetch: ({ prefetcher, runPrefetcher }) => prefetcher ?? runPrefetcher,
  });
  const warnings = [
    ...opened.input.warnings,
    ...(options.doubts ?? []),
    ...(await refuseUncheckedSystems(opened.project, options, paths.length > 0 ? "given" : "configured")),
  ];
  return checkOpened({ ...opened, input: { ...opened.input, warnings } }, options, blobRequest);
};

/** `--lcov` implies `--coverage`. */
const wantsCoverage = ({ coverage, lcov }: CheckOptions): boolean => coverage === true || lcov !== undefined;

/** Validates the traces that `findInput` has found, and builds the report. */
export const checkOpened = async (
  { session, spec, converters, input, project }: OpenedProject<CheckInput>,
  options: CheckOptions,
  blobRequest?: Awaited<ReturnType<typeof prepareBlob>>,
): Promise<CommandResult<CheckReport>> => {
  const { everyOrder, skipsTrials = false, isPartOfSuite = false, witness: directory } = options;
  const coverage = wantsCoverage(options);
  const { prefetcher, runPrefetcher, store, plan: shardPlan, traces, files } = input;
  const ownProject = shardPlan.withOwnNegativeRuns(project);
  const plan = planCheck(store, { project: ownProject, spec, converters, session });
  const target =
    directory === undefined ? undefined : { directory, project, spec, toolchain: session.toolchain };
  const witnesses = target && (await import("./witnesses.ts")).planWitnesses(target, session);
  const shard = blobRequest?.shard ?? SINGLE_SHARD;
  const checked = await checkRuns(store, spec, {
    ...plan,
    search: {
      everyOrder,
      coverage,
      prefetcher,
      runPrefetcher,
      ownsRun: shardPlan.ownsRun,
      showProgress: true,
      includeLikelyCauses: !skipsTrials,
      triesOtherOrder: !skipsTrials,
      // A cached verdict includes the results of the trials.
      verdicts: skipsTrials ? undefined : session.cache?.verdicts(spec, { coverage }),
      ...witnesses?.search,
    },
    addProblems: async (result) => withInputWarnings(await input.addProblems(result), input.warnings),
    addWitnesses: witnesses?.addWitnesses,
    // `--every-order` allows no silent actions.
    advice: everyOrder === true || skipsTrials ? undefined : plan.advice,
    evidence: isPartOfSuite ? undefined : plan.evidence,
    annotate: (found) => annotate(found, { project, spec, session }, options),
    scope: { isShard: shard.of > 1, requiresStep: shard.of === 1 && !isPartOfSuite, select: input.select },
  });
  const report = await quoteReport(checked.report, session.startedAt);
  const result = {
    ...toCheckResult(toShardReport(report, shard), options),
    ...createRunAccessors(store, { spec, session }),
  };
  if (blobRequest === undefined) return result;
  return {
    ...result,
    shardResult: {
      ...blobRequest,
      input: {
        ...specDigests(spec),
        cfg: await hashFiles([spec.cfgFile]),
        ...(await shardPlan.inputDigests(files, project)),
      },
      found: {
        kind: "check",
        part: withQuotes(checked.result, report),
        traces,
        strict: options.strict === true,
      },
    },
  };
};

/** Adds the lines of the spec and the code, writes the coverage, and closes the cache. */
const annotate = async (
  found: ValidationResult,
  { project, spec, session }: Pick<OpenedProject<unknown>, "project" | "spec" | "session">,
  options: CheckOptions,
): Promise<ValidationResult> => {
  // A test knows the line that recorded each event.
  const result = await addTraceSides(found, {
    spec,
    session,
    project: options.skipsTrials === true ? undefined : project,
  });
  // Import coverage lazily, because loading its dependencies takes longer than a fully cached check.
  const writeErrors = wantsCoverage(options)
    ? await (await import("../coverage.ts")).writeCoverage(result, spec, options)
    : [];
  const warnings = [...result.report.warnings, ...(session.cache?.close() ?? [])];
  const errors = [...result.report.errors, ...writeErrors];
  return {
    ...result,
    report: { ...result.report, explain: formatExplainCommand(options), warnings, errors },
  };
};

/** Creates the functions with which reports get the events of a run. */
const createRunAccessors = (
  store: CheckInput["store"],
  { spec, session }: Pick<OpenedProject<unknown>, "spec" | "session">,
): Pick<CommandResult, "traceOf" | "specStates"> => {
  const traceOf = async (file: string): Promise<Trace | null> => {
    const trace = await store.inSearchOrder(file);
    return trace && (await import("../../../check/assemble/leadIn.ts")).validatedPartOf(trace, spec);
  };
  const specStates = async ({ file, matched }: TraceReport): Promise<DisplayedRun | null> => {
    const trace = await store.inSearchOrder(file);
    const { computeSpecStates } = await import("../../../debug/counterexampleSteps.ts");
    return trace && computeSpecStates(trace, { spec, session, matched });
  };
  return { traceOf, specStates };
};

/** Runs `check --follow`. */
const checkGrowingLogs: CheckCommand = async (paths, options, context) => {
  const pipes = findStreams(paths, context);
  // All systems of a group validate the same logs, so the first system is enough to find them.
  const [system] = await resolveGroup(options);
  const systemOptions = system === undefined ? options : { ...options, project: system };
  const isRepeated = system !== undefined || (await selectProject(options)).converters.fromRun !== undefined;
  const opened = await openProject("check", systemOptions, context, {
    convertsNoLogs: isRepeated,
    resolveInput: (project) => (paths.length > 0 ? paths : findConfiguredTraces(project)),
  });
  await refuseUnconvertedLogs(await expandGlobs(opened.input), options, pipes);
  const { shard = SINGLE_SHARD } = options;
  if (!isRepeated) {
    const { followLogs } = await import("./follow.ts");
    const warnings = await refuseUncheckedSystems(
      opened.project,
      options,
      paths.length > 0 ? "given" : "configured",
    );
    const report = await followLogs(opened, { ...options, pipes }, warnings);
    return toCheckResult(toShardReport(await quoteReport(report, opened.session.startedAt), shard), options);
  }
  if (pipes.length > 0 || options.keepGoing === true) {
    const message = "with fromRun or a group of systems, --follow supports neither pipes nor --keep-going";
    throw usageError("USE025", message, "Omit --follow.");
  }
  const { reloadConfig } = await import("../../config/readConfig.ts");
  const { repeatCheckOnChange } = await import("./repeatCheck.ts");
  const { file: configFile } = opened.project;
  let isFirst = true;
  const validate = async (
    checkContext: CommandContext,
    { rotatedFiles, doubts }: LogScan,
  ): Promise<CheckResult> => {
    // The config file may list the logs, of which there may be more by now.
    if (!isFirst && configFile != null) await reloadConfig(configFile);
    isFirst = false;
    return check(
      paths.length > 0 ? [...paths, ...rotatedFiles] : paths,
      { ...options, follow: false, doubts, ...(system === undefined && { merge: true }) },
      checkContext,
    );
  };
  const pendingCodes = [
    "INC062",
    "VAC012",
    "INC066",
    "VAC014",
    "VAC016",
    ...(needsRunRecords(opened.spec.declarations) ? ["CFG074"] : []),
  ];
  return repeatCheckOnChange(opened.input, validate, context, pendingCodes);
};

/**
 * Marks a report as that of one of several shards. Vacuity warnings are removed, because only `merge` sees all traces.
 */
const toShardReport = (report: CheckReport, shard: Shard): CheckReport =>
  shard.of === 1
    ? report
    : {
        ...report,
        shard: formatShard(shard),
        warnings: report.warnings.filter(({ code }) => !code.startsWith("VAC") || code === "VAC019"),
      };

/** Builds the command result for a report, which may have been combined from several shards. */
export const toCheckResult = (
  decided: CheckReport,
  { strict = false, verbose = false }: Pick<CheckOptions, "strict" | "verbose">,
): CommandResult<CheckReport> => {
  const report = { ...decided, ...(strict && { strict }) };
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
  const flags = pickFlags(
    options,
    "project",
    "spec",
    "cfg",
    "config",
    "library",
    "silent",
    "maxSilent",
    "acknowledge",
  );
  const everyOrder = options.everyOrder === true || undefined;
  const line = commandLine("check", {
    "--verbose": true,
    ...flags,
    ...quintFlags(parseQuintOptions(options)),
    "--complete": options.complete === true || undefined,
    "--every-order": everyOrder,
  });
  return options.merge === undefined ? line : `${line} ${options.merge ? "--merge" : "--no-merge"}`;
};
