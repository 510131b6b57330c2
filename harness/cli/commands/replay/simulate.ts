import { createModelDriveRequest } from "../../../replay/driveRequest.ts";
import { uncomparedWarnings } from "../../../replay/replayVerdict.ts";
import { replaySimulation, type SimulationTest } from "../../../replay/simulation/replaySimulation.ts";
import { reportFindings, type FindingsContext } from "../../../replay/simulation/reportFindings.ts";
import { withSimulator, type SimulationRequest } from "../../../replay/simulation/simulate.ts";
import {
  simulationReplayReport,
  type SimulationResult,
} from "../../../replay/simulation/simulationReport.ts";
import { formatSimulatedReplayReport } from "../../../report/text/simulationText.ts";
import { formatShard } from "../../../common/shard.ts";
import type { Flags } from "../../../common/text.ts";
import { digestOf } from "../../../tlc/cache/store.ts";
import { exitCode } from "../../../common/verdict.ts";
import { orFail } from "../../session/command.ts";
import { parseDuration, type CommandResult } from "../../session/options.ts";
import type { Session } from "../../session/session.ts";
import type { DriverUnderTest } from "../../session/testDriver.ts";
import { addReplaySides } from "../../sourcePointers/addSides.ts";
import {
  DEFAULT_RANDOM_DEPTH,
  formatReplayCommand,
  type RandomOptions,
  type ReplayCommandOptions,
  type ReplayJob,
} from "./replayJob.ts";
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

interface DriverSimulation
  extends SimulationTest, Pick<FindingsContext, "save">, Pick<SimulationResult, "acknowledge"> {
  /** Formats a `replay` command for the same model and driver. */
  readonly commandFor: (flags: Flags) => string;
}

/** Tests a driver with random behaviours, and shrinks the failures. It is shared by `replay` and `run`. */
export const simulateDriver = async (
  { spec, session, driver }: DriverUnderTest & { readonly session: Session },
  request: SimulationRequest,
  { save, commandFor, acknowledge, ...test }: DriverSimulation,
): Promise<SimulationResult> => {
  const startTime = performance.now();
  const outcome = await withSimulator(spec, session, request, (generator) =>
    driver.use(createModelDriveRequest(spec), async (activeDriver) => {
      const { replayed, findings } = await replaySimulation(
        generator,
        activeDriver,
        { ...request, ...test },
        session,
      );
      const reported = await reportFindings(findings, activeDriver, {
        ...session,
        generator,
        save,
        repeatCommand: (behaviours) =>
          commandFor(simulateFlags({ ...request, behaviours }, replayed.negativeRate)),
      });
      return { ...replayed, ...reported };
    }),
  );
  const simulation = orFail(outcome);
  return {
    ...simulation,
    warnings: uncomparedWarnings(simulation.compared, spec, driver),
    acknowledge,
    spec: { file: spec.specFile, cfg: spec.cfgFile },
    runDir: session.runDir,
    durationMs: Math.round(performance.now() - startTime),
  };
};

/** Runs `tla-conformance replay --simulate`, which tests random behaviours of a model without its graph. */
export const replaySimulated = async (job: ReplayJob): Promise<CommandResult> => {
  const { spec, session, options, blobRequest, project } = job;
  const request = { ...createSimulationRequest(options, session), shard: blobRequest?.shard };
  const simulation = await simulateDriver(job, request, {
    negative: options.negative,
    acknowledge: project.acknowledge,
    save: (path) => savePath(path, job),
    commandFor: (flags) => formatReplayCommand(options, flags),
  });
  const part = await addReplaySides(simulation, job);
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
export const formatSimulateCommand = (options: ReplayCommandOptions, request: SimulationRequest): string =>
  formatReplayCommand(options, simulateFlags(request, options.negative));

const simulateFlags = ({ behaviours, depth, seed, shard }: SimulationRequest, negative?: number): Flags => ({
  "--simulate": behaviours,
  "--depth": depth,
  "--seed": seed,
  "--negative": negative === 0 ? "none" : negative,
  "--shard": shard && formatShard(shard),
});
