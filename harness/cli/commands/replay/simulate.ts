import { createModelDriveRequest } from "../../../replay/driveRequest.ts";
import { uncomparedWarnings } from "../../../replay/replayVerdict.ts";
import { replaySimulation } from "../../../replay/simulation/replaySimulation.ts";
import { reportFindings } from "../../../replay/simulation/reportFindings.ts";
import { withSimulator, type SimulationRequest } from "../../../replay/simulation/simulate.ts";
import {
  simulationReplayReport,
  type SimulationResult,
} from "../../../replay/simulation/simulationReport.ts";
import { formatSimulatedReplayReport } from "../../../report/simulationText.ts";
import { formatShard } from "../../../shard.ts";
import { digestOf } from "../../../tlc/cache/store.ts";
import { exitCode } from "../../../verdict.ts";
import { orFail } from "../../session/command.ts";
import { parseDuration, type CommandResult } from "../../session/options.ts";
import type { Session } from "../../session/session.ts";
import {
  DEFAULT_RANDOM_DEPTH,
  formatReplayCommand,
  type RandomOptions,
  type ReplayCommandOptions,
  type ReplayJob,
} from "./random.ts";
import { savePath } from "./savedPath.ts";

/** A time budget does not grow with the depth, so its default can be one that deep bugs need. */
const DEFAULT_TIMED_DEPTH = 300;

export const createSimulationRequest = (
  { simulate = 1, depth }: RandomOptions,
  { seed }: Session,
): SimulationRequest =>
  typeof simulate === "number"
    ? { behaviours: simulate, depth: depth ?? DEFAULT_RANDOM_DEPTH, seed }
    : { seconds: parseDuration(simulate), depth: depth ?? DEFAULT_TIMED_DEPTH, seed };

/** Runs `tla-conformance replay --simulate`, which tests random behaviours of a model without its graph. */
export const replaySimulated = async (job: ReplayJob): Promise<CommandResult> => {
  const startTime = performance.now();
  const { spec, session, driver, options, blobRequest, project } = job;
  const request = { ...createSimulationRequest(options, session), shard: blobRequest?.shard };
  const outcome = await withSimulator(spec, session, request, (generator) =>
    driver.use(createModelDriveRequest(spec, options.mutant), async (activeDriver) => {
      const { replayed, findings } = await replaySimulation(
        generator,
        activeDriver,
        { ...request, negative: options.negative },
        session,
      );
      const reported = await reportFindings(findings, activeDriver, {
        ...session,
        generator,
        save: (path) => savePath(path, job),
        repeatCommand: (behaviours) =>
          formatSimulateCommand({ ...options, negative: replayed.negativeRate }, { ...request, behaviours }),
      });
      return { ...replayed, ...reported };
    }),
  );
  const simulation = orFail(outcome);
  const variables = driver.isNative ? [] : spec.model.variables.map(({ name }) => name);
  const part: SimulationResult = {
    ...simulation,
    warnings: uncomparedWarnings(simulation.compared, variables),
    acknowledge: project.acknowledge,
    spec: { file: spec.specFile, cfg: spec.cfgFile },
    runDir: session.runDir,
    durationMs: Math.round(performance.now() - startTime),
  };
  const input = {
    model: digestOf(
      [...spec.modules.byName.values()].map(({ bytes }) => String(bytes)),
      spec.cfg.text,
    ),
  };
  return {
    ...toSimulationResult(part),
    shardResult: blobRequest && { ...blobRequest, input, found: { kind: "simulation", part } },
  };
};

/** Builds the command result for a simulation, which may have been combined from several shards. */
export const toSimulationResult = (result: SimulationResult): CommandResult => {
  const report = simulationReplayReport(result);
  return {
    json: report,
    text: formatSimulatedReplayReport(report),
    exitCode: exitCode([report.verdict], report.errors),
  };
};

/** Formats the command that runs the first behaviours of a simulation. */
export const formatSimulateCommand = (
  options: ReplayCommandOptions,
  { behaviours, depth, seed, shard }: SimulationRequest,
): string =>
  formatReplayCommand(options, {
    "--simulate": behaviours,
    "--depth": depth,
    "--seed": seed,
    "--negative": options.negative === 0 ? "none" : options.negative,
    "--shard": shard && formatShard(shard),
  });
