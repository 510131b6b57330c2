import type { Result } from "../../../../traces/problem.ts";
import { createDriveRequest } from "../../../replay/driveRequest.ts";
import type { OpenGraph } from "../../../replay/graph/graph.ts";
import { findRaces } from "../../../replay/parallel/findRaces.ts";
import { parseConcurrentPath } from "../../../replay/parallel/concurrentPath.ts";
import { parallelReport } from "../../../replay/parallel/parallelReport.ts";
import { findPassingInIsolation } from "../../../replay/reproduce.ts";
import { uncomparedWarnings } from "../../../replay/replayVerdict.ts";
import { formatParallelReport } from "../../../report/text/replayText.ts";
import { exitCode } from "../../../common/verdict.ts";
import { commandError, orFail } from "../../session/command.ts";
import { pickFlags, parsePositiveInteger, type CommandResult } from "../../session/options.ts";
import { addReplaySides } from "../../sourcePointers/addSides.ts";
import { formatReplayCommand, type ReplayCommandOptions, type ReplayJob } from "./replayJob.ts";

/** Parses the time to spend searching for races, in seconds. Fails with USE001 if it is invalid. */
export const parseRaceSeconds = ({ timeout }: Pick<ReplayCommandOptions, "timeout">): Result<number> =>
  parsePositiveInteger("--timeout", timeout, 10);

/**
 * Runs `tla-conformance replay --parallel`, which executes steps of the graph concurrently to find race
 * conditions.
 */
export const replayParallel = async (
  { graph, problems }: OpenGraph,
  { project, spec, session, driver, options }: ReplayJob,
): Promise<CommandResult> => {
  const startTime = performance.now();
  const { seed, signal, progress } = session;
  const seconds = orFail(parseRaceSeconds(options));
  const onlyGroup = options.path === undefined ? undefined : orFail(parseConcurrentPath(graph, options.path));
  if (driver.createRacer === undefined) throw cannotOverlapError("its states are immutable values");
  const racer = await driver.createRacer();
  const request = createDriveRequest(graph);
  const driverSettings = driver.use(request, ({ ignores, exempt, chooses, deviations }) => ({
    exemptions: { ignores, exempt, chooses },
    deviations,
  }));
  const races = await findRaces(
    { graph, racer, ...driverSettings },
    { seed, seconds, signal, progress, fixedGroup: onlyGroup },
  );
  const hasFailed =
    races.propertyRuns.length > 0 || races.kinds.some(({ example }) => example.outcome.kind === "crashed");
  if (!races.canOverlap && races.runs > 0 && !hasFailed)
    throw cannotOverlapError("its perform function is synchronous");
  const uncompared = uncomparedWarnings(races.compared, spec, driver);
  const limits = pickFlags(options, "maxStates", "maxDepth");
  const parallelFlags = { ...limits, "--timeout": options.timeout, "--parallel": true } as const;
  const result = parallelReport(graph, races, {
    seed,
    spec: { file: spec.specFile, cfg: spec.cfgFile },
    commands: {
      concurrent: (path) => formatReplayCommand(options, { ...parallelFlags, "--path": path }),
      wholeSearch: formatReplayCommand(options, {
        ...parallelFlags,
        ...pickFlags(options, "seed"),
        "--path": options.path,
      }),
      sequential: (path) => formatReplayCommand(options, { ...limits, "--path": path }),
    },
    findPassing: (paths) =>
      driver.use(request, (activeDriver) => findPassingInIsolation({ graph, driver: activeDriver }, paths)),
    // A truncated graph is only a warning, because outcomes beyond its boundary are never reported as
    // failures.
    warnings: [...problems, ...uncompared, ...(session.cache?.close() ?? [])],
    durationMs: Math.round(performance.now() - startTime),
  });
  const report = await addReplaySides(result, { project, spec, session });
  return {
    json: report,
    text: formatParallelReport(report),
    exitCode: exitCode([report.verdict], races.errors),
  };
};

const cannotOverlapError = (reason: string): Error =>
  commandError({
    code: "DRV009",
    message: `this driver cannot run steps concurrently: ${reason}`,
    repair:
      'Use a driver with kind: "stateful" whose perform function returns a promise that waits for your implementation, or drive a multithreaded program (see languages/README.md).',
  });
