import type { Problem } from "../../../../traces/problem.ts";
import type { PathFile } from "../../../replay/simulation/pathFile.ts";
import { commandLine, type Flags } from "../../../common/text.ts";
import type { DriverReference } from "../../config/project.ts";
import type { OpenedModel } from "../../session/openProject.ts";
import { pickFlags, usageProblem, type BlobRequest } from "../../session/options.ts";
import type { GraphOptions } from "../../session/session.ts";
import type { DriverUnderTest } from "../../session/testDriver.ts";
import { parseQuintOptions, quintFlags } from "../../session/quintOptions.ts";

/** The options for random testing, as an alternative to covering the whole graph. */
export interface RandomOptions {
  /** The number of random behaviours, or a time budget such as `60s`. */
  readonly simulate?: number | string;
  /** The number of steps in each behaviour. */
  readonly depth?: number;
}

/** The default length of a random behaviour. */
export const DEFAULT_RANDOM_DEPTH = 100;

/** Returns USE025 if `--depth` is given without `--simulate`. */
export const validateDepthOption = ({ simulate, depth }: RandomOptions): Problem | null =>
  depth !== undefined && simulate === undefined
    ? usageProblem("USE025", "--depth sets the length of random behaviours, so it needs --simulate")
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
export interface ReplayJob extends OpenedModel<DriverReference>, DriverUnderTest {
  readonly options: ReplayCommandOptions;
  readonly blobRequest: BlobRequest | undefined;
  /** The file that `--path` names. */
  readonly saved?: PathFile;
}
