import type { Problem } from "../../../../traces/problem.ts";
import { createDriveRequest } from "../../../replay/driveRequest.ts";
import type { LoadedDriver } from "../../../replay/driverFile/loadDriver.ts";
import type { StateGraph } from "../../../replay/graph/stateGraph.ts";
import { randomReport, type RandomReport } from "../../../replay/random/randomReport.ts";
import { runRandomWalks } from "../../../replay/random/randomWalks.ts";
import type { PathFile } from "../../../replay/simulation/pathFile.ts";
import { formatRandomReport } from "../../../report/text/replayText.ts";
import { commandLine, type Flags } from "../../../common/text.ts";
import { exitCode } from "../../../common/verdict.ts";
import type { DriverReference } from "../../config/project.ts";
import type { OpenedProject } from "../../session/openProject.ts";
import { pickFlags, usageProblem, type BlobRequest, type CommandResult } from "../../session/options.ts";
import type { GraphOptions, Session } from "../../session/session.ts";
import type { DriverUnderTest } from "../../session/testDriver.ts";
import { parseQuintOptions, quintFlags } from "../../session/quintOptions.ts";
import { translatedSpecKey } from "../../../spec/load/authoredSource.ts";

/** The options for random testing, as an alternative to covering the whole graph. */
export interface RandomOptions {
  /** The number of random behaviours, or a time budget such as `60s`. */
  readonly simulate?: number | string;
  /** The number of random walks through the state graph. */
  readonly random?: number;
  /** The number of steps in each behaviour or walk. */
  readonly depth?: number;
}

/** The default length of a random behaviour or walk. */
export const DEFAULT_RANDOM_DEPTH = 100;

/** Returns USE090 if `--depth` is given without `--simulate` or `--random`. */
export const validateDepthOption = ({ simulate, random, depth }: RandomOptions): Problem | null =>
  depth !== undefined && simulate === undefined && random === undefined
    ? usageProblem("USE090", "--depth sets the length of random behaviours, so it needs --simulate")
    : null;

/** The command-line options of `tla-conformance replay`. */
export interface ReplayCommandOptions extends GraphOptions, RandomOptions {
  readonly mutant?: string;
  readonly driver?: string;
  /** The fraction of disabled actions to try as negative tests. */
  readonly negative?: number;
  /** The number of steps in the random walks after the cover, or 0 for none. */
  readonly walkSteps?: number;
  /**
   * A single test path to run step by step (`pathText`). With `parallel`, its last steps start concurrently
   * (`formatConcurrentPath`).
   */
  readonly path?: string;
  /** Whether to run steps concurrently to find race conditions. */
  readonly parallel?: boolean;
  /** The kind of test suite to write into the `out` directory. */
  readonly emit?: string;
  readonly out?: string;
}

/** Formats a `replay` command for the same system and driver, with different flags for what to test. */
export const formatReplayCommand = (options: ReplayCommandOptions, extraFlags: Flags): string =>
  commandLine("replay", {
    ...pickFlags(options, "project", "spec", "cfg", "config", "library", "driver", "mutant"),
    ...quintFlags(parseQuintOptions(options)),
    ...extraFlags,
  });

/** Everything that a replay needs: the opened project, its driver and the options. */
export interface ReplayJob extends OpenedProject<DriverReference>, DriverUnderTest {
  readonly options: ReplayCommandOptions;
  readonly blobRequest: BlobRequest | undefined;
  /** The file that `--path` names. */
  readonly saved?: PathFile;
}

/** Runs `tla-conformance replay --random N`, which tests random walks through the state graph. */
export const replayRandomWalks = async (
  graph: StateGraph,
  {
    driver,
    options,
    spec,
  }: Pick<ReplayJob, "options"> &
    Partial<Pick<ReplayJob, "spec">> & { readonly driver: Pick<LoadedDriver, "use"> },
  { seed, timeoutSeconds, signal }: Pick<Session, "seed" | "timeoutSeconds" | "signal">,
  addSides?: (report: RandomReport) => Promise<RandomReport>,
): Promise<CommandResult> => {
  const startTime = performance.now();
  const { random = 1, depth, mutant } = options;
  const walkOptions = { walks: random, length: depth ?? DEFAULT_RANDOM_DEPTH, seed, timeoutSeconds, signal };
  const walkResult = await driver.use(createDriveRequest(graph, mutant), (activeDriver) =>
    runRandomWalks(graph, activeDriver, walkOptions),
  );
  const result = randomReport(graph, walkResult, {
    options: walkOptions,
    commands: {
      repeatWalks: (rerun) =>
        formatReplayCommand(options, { "--random": rerun.walks, "--depth": depth, "--seed": rerun.seed }),
      replayPath: (path) => formatReplayCommand(options, { "--path": path }),
    },
    durationMs: Math.round(performance.now() - startTime),
  });
  const report = { ...((await addSides?.(result)) ?? result), ...(spec && translatedSpecKey(spec)) };
  return { json: report, text: formatRandomReport(report), exitCode: exitCode([report.verdict], []) };
};
