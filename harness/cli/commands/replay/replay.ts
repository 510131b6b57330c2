import { failure, success, type Problem, type Result } from "../../../../traces/problem.ts";
import type { LoadedDriver } from "../../../replay/driverFile/loadDriver.ts";
import { createDriveRequest } from "../../../replay/driveRequest.ts";
import { buildGraph, openGraph, type BuiltGraph } from "../../../replay/graph/graph.ts";
import { graphDigest } from "../../../replay/graph/stateDigest.ts";
import { breadthFirstSearch, type StateGraph } from "../../../replay/graph/stateGraph.ts";
import { walkStepsFromEnvironment } from "../../../replay/random/walkSteps.ts";
import { replayUntilStopped, replayWith, type ReplayOptions } from "../../../replay/replay.ts";
import { buildReplayReport, type ReplayShardResult } from "../../../replay/shardResult.ts";
import type { ReplayReport } from "../../../replay/replayReport.ts";
import { uncomparedWarnings } from "../../../replay/replayVerdict.ts";
import { formatReplayReport } from "../../../report/text/replayText.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { problemLines } from "../../../common/text.ts";
import { applyAcknowledgements, type Acknowledgement } from "../../../common/warnings.ts";
import { warningLines } from "../../../common/warningText.ts";
import { exitCode, EXIT_CODES } from "../../../common/verdict.ts";
import { prepareBlob } from "../../session/blob.ts";
import { defineCommand, orFail } from "../../session/command.ts";
import type { DriverReference, Project } from "../../config/project.ts";
import { openModel } from "../../session/openProject.ts";
import {
  failedResult,
  pickFlags,
  MAX_RANDOM_DEPTH,
  usageProblem,
  type CommandContext,
  type CommandResult,
} from "../../session/options.ts";
import { parseDriverOption } from "../../session/driverOption.ts";
import { addReplaySides, addShardSides } from "../../sourcePointers/addSides.ts";
import { emitSuite, validateEmitOptions } from "./emit.ts";
import { parseRaceSeconds, replayParallel } from "./parallel.ts";
import {
  DEFAULT_RANDOM_DEPTH,
  validateDepthOption,
  formatReplayCommand,
  type ReplayCommandOptions,
  type ReplayJob,
} from "./replayJob.ts";
import { openSavedPath, replaySavedPath } from "./savedPath.ts";
import { formatSimulateCommand, replaySimulated } from "./simulate.ts";
import { replayTypedPath } from "./typedPath.ts";
import { createGraphRequest, type Session } from "../../session/session.ts";
import { specForDriver } from "../../session/specForDriver.ts";
import { openSpecDriver, testDriver, type TestedDriver } from "../../session/testDriver.ts";
import { runInSlices } from "../../../replay/pausableTask.ts";

/**
 * Runs `tla-conformance replay`, which tests an implementation against a model's state graph, or against
 * paths or behaviours of the model.
 */
export const replay = defineCommand(
  "replay",
  async (givenOptions: ReplayCommandOptions, context: CommandContext) => {
    const { saved, options } = await openSavedPath(givenOptions);
    const blobRequest = await prepareBlob("replay", [], options);
    // With `--parallel`, `--timeout` limits the search for races, and TLC keeps its default limit.
    const tlcOptions = options.parallel === true ? { ...options, timeout: undefined } : options;
    const openedProject = await openModel("replay", tlcOptions, context, {
      purpose: "graph",
      model: saved,
      resolveInput: (project) => orFail(validateReplayOptions(project, options)),
    });
    const { mutant } = options;
    const { project, input, session } = openedProject;
    const spec = orFail(specForDriver(openedProject.spec, project));
    const driver = await openSpecDriver({ ...project, driver: input }, spec, session, mutant);
    return toCommandResult(
      await testDriver(spec, driver, (subject) =>
        runReplay({ ...openedProject, ...subject, options, blobRequest, saved }),
      ),
      project.acknowledge,
    );
  },
);

/**
 * Selects the driver and validates the options. Returns all usage problems together, before anything runs.
 */
export const validateReplayOptions = (
  project: Project,
  options: ReplayCommandOptions,
): Result<DriverReference> => {
  const driver = selectDriver(project, options);
  const optionProblems = [
    driver.ok ? validateEmitOptions(driver.value, options) : null,
    validateDepthOption(options),
  ];
  const seconds = parseRaceSeconds(options);
  const problems = [
    ...(driver.ok ? [] : driver.problems),
    ...optionProblems.flatMap((problem) => problem ?? []),
    ...(options.parallel !== true || seconds.ok ? [] : seconds.problems),
  ];
  return problems.length > 0 ? failure(...problems) : driver;
};

/**
 * Returns the driver from `--driver` or the config file. A value that is not a module path is treated as a
 * command.
 */
const selectDriver = (
  project: Project,
  { mutant, driver }: ReplayCommandOptions,
): Result<DriverReference> => {
  const selected = driver === undefined ? success(project.driver) : parseDriverOption(driver);
  if (!selected.ok) return selected;
  const file = selected.value;
  if (file === null) {
    const repair =
      "Pass --driver FILE, or add `driver` to the config file. See docs/model-based-testing.md for an example.";
    return failure(usageProblem("USE012", "replay needs a driver for your implementation", repair));
  }
  if (mutant === undefined || Object.hasOwn(project.mutants, mutant)) return success(file);
  const mutantNames = Object.keys(project.mutants).join(", ");
  const repair =
    mutantNames === ""
      ? "Declare mutants in the config file. See docs/reference/config.md."
      : `Mutants: ${mutantNames}.`;
  return failure(usageProblem("USE020", `unknown mutant ${mutant}`, repair));
};

/** An error while driving becomes the result, and an error while stopping is added to the result. */
export const toCommandResult = (
  { result, errors, warnings }: TestedDriver<CommandResult>,
  acknowledgements: readonly Acknowledgement[],
): CommandResult => {
  const commandResult = result.ok ? result.value : failedResult("replay", result.problems);
  const driverWarnings = applyAcknowledgements(warnings, acknowledgements);
  return errors.reduce(withError, withWarnings(commandResult, driverWarnings));
};

const withWarnings = (result: CommandResult, warnings: readonly Problem[]): CommandResult =>
  warnings.length === 0
    ? result
    : {
        ...result,
        json: { ...result.json, warnings: [...(result.json.warnings ?? []), ...warnings] },
        text: [result.text, ...warningLines(warnings)].join("\n"),
      };

const withError = (result: CommandResult, problem: Problem): CommandResult => ({
  json: { ...result.json, errors: [...(result.json.errors ?? []), problem] },
  text: [result.text, ...problemLines("error", problem)].join("\n"),
  exitCode: Math.max(result.exitCode, EXIT_CODES.input),
  // Write no shard result, because the combined report would not contain this error.
  shardResult: null,
});

/** Runs the requested kind of replay. */
const runReplay = async (job: ReplayJob): Promise<CommandResult> => {
  const { spec, session, options } = job;
  const { simulate, path, parallel } = options;
  if (simulate !== undefined) return replaySimulated(job);
  if (job.saved !== undefined) return replaySavedPath(job.saved, job);
  if (path !== undefined && parallel !== true) return replayTypedPath(path, job);
  if (parallel !== true) return replayFullGraph(job);
  return replayParallel(
    orFail(await openGraph(spec, session, createGraphRequest(spec, session, options))),
    job,
  );
};

/**
 * The number of random behaviours to suggest for a truncated graph. They take about as long as one or two JVM
 * starts.
 */
const SUGGESTED_BEHAVIOURS = 200;

/**
 * Replays the whole graph and, if requested, writes its test suite. The suite is written regardless of the
 * verdict, and fails until the implementation conforms.
 */
const replayFullGraph = async (job: ReplayJob): Promise<CommandResult> => {
  const { spec, session, options, blobRequest } = job;
  const { seed, progress, signal } = session;
  const { negative, walkSteps = orFail(walkStepsFromEnvironment(process.env)) } = options;
  const builtGraph = orFail(await buildGraph(spec, session, createGraphRequest(spec, session, options)));
  const { graph, problems } = builtGraph;
  const suite =
    options.emit === undefined ? undefined : orFail(await emitSuite(job.input, options, { ...job, graph }));
  const shardResults: ReplayShardResult[] = [];
  const graphReport = await replayBuiltGraph(builtGraph, job, {
    negative,
    walkSteps,
    seed,
    progress,
    signal,
    commandFor: createRerunFormatter(options),
    ...(blobRequest && {
      shard: blobRequest.shard,
      onShardResult: (shardResult: ReplayShardResult) => shardResults.push(shardResult),
    }),
  });
  const simulateCommand = graph.isUnexplored
    ? formatSimulateCommand(options, { behaviours: SUGGESTED_BEHAVIOURS, depth: suggestedDepth(graph), seed })
    : undefined;
  const errors = [...(graphReport.errors ?? []), ...problems];
  const allWarnings = applyAcknowledgements(
    [...graphReport.warnings, ...builtGraph.report.warnings, ...(session.cache?.close() ?? [])],
    job.project.acknowledge,
  );
  const report: ReplayReport = {
    ...(await addReplaySides(graphReport, job)),
    suite,
    further: simulateCommand,
    warnings: allWarnings,
    errors,
  };
  const result = toReplayResult(report, errors);
  const [shardResult] = shardResults;
  if (blobRequest === undefined || shardResult === undefined) return result;
  // Omit the leading warnings, because `merge` recomputes them from all shards.
  const warnings = report.warnings.slice(buildReplayReport(shardResult, blobRequest.shard).warnings.length);
  const extraFields = { warnings, errors, further: simulateCommand, spec: report.spec };
  const input = { graph: graphDigest(graph) };
  return {
    ...result,
    shardResult: {
      ...blobRequest,
      input,
      found: {
        kind: "replay",
        part: await addShardSides(shardResult, job),
        remarks: extraFields,
        acknowledge: job.project.acknowledge,
      },
    },
  };
};

type GraphDriver = Pick<LoadedDriver, "use" | "isImmutable" | "hasTimeout" | "variablesOf">;

/**
 * Drives an implementation through a whole graph and returns the report. It is shared by the `replay` and
 * `run` commands.
 */
export const replayBuiltGraph = async (
  builtGraph: BuiltGraph,
  { spec, driver }: { readonly spec: LoadedSpec; readonly driver: GraphDriver },
  { signal, sharesThread, ...replayOptions }: ReplayOptions & Pick<Session, "sharesThread">,
) => {
  const request = { ...builtGraph, ...replayOptions };
  const isSliced = sharesThread === true && driver.isImmutable === true;
  const report = await driver.use(createDriveRequest(builtGraph.graph), (activeDriver) =>
    signal !== undefined && (isSliced || driver.hasTimeout())
      ? replayUntilStopped({ ...request, signal }, activeDriver, isSliced ? runInSlices : undefined)
      : replayWith({ ...request, signal }, activeDriver),
  );
  return {
    ...report,
    spec: { file: spec.specFile, cfg: spec.cfgFile },
    warnings: [...report.warnings, ...uncomparedWarnings(report.compared, spec, driver)],
  };
};

/** Builds the command result for a report, which may have been combined from several shards. */
export const toReplayResult = (report: ReplayReport, problems: readonly Problem[]): CommandResult => ({
  json: report,
  text: formatReplayReport(report),
  exitCode: exitCode([report.verdict], problems),
});

/**
 * Returns twice the depth of the graph, within limits, so that about half of a random behaviour can lie
 * beyond it.
 */
const suggestedDepth = (graph: StateGraph): number => {
  const graphDepth = breadthFirstSearch(graph).depth.reduce((max, depth) => Math.max(max, depth), 0);
  return Math.min(MAX_RANDOM_DEPTH, Math.max(DEFAULT_RANDOM_DEPTH, 2 * graphDepth));
};

/** The maximum length of a `--path` value. Shells do not accept a longer argument. */
const MAX_PATH_LENGTH = 100_000;

/**
 * Returns a function that formats the command to run one test path, or to repeat the whole replay if the path
 * is null.
 */
export const createRerunFormatter =
  (options: ReplayCommandOptions) =>
  (path: string | null): string | null => {
    if (path !== null && path.length > MAX_PATH_LENGTH) return null;
    return formatReplayCommand(options, {
      ...pickFlags(options, "maxStates", "maxDepth", "seed"),
      ...(path === null ? pickFlags(options, "negative", "walkSteps") : { "--path": path }),
    });
  };
