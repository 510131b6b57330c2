import type { DeclarationSource } from "../../check/assemble/applyDeclarations.ts";
import type { NegativeRun } from "../../check/decide/negativeRuns.ts";
import type { ModelCheckRequest } from "../../spec/model/checkModels.ts";
import type { DriverCommand } from "../../replay/driverFile/commandDriver.ts";
import type { Declarations } from "../../spec/load/declarations.ts";
import type { Acknowledgement } from "../../common/warnings.ts";
import type { RecordFunction } from "./defineConfig.ts";
import type { ActionNames } from "../../spec/actions/actionNames.ts";
import type { QuintOptions } from "../../quint/origin.ts";
import type { Converters } from "../../check/convert/converters.ts";

/** A system defined by a config file or on the command line. Paths are absolute or relative to the working directory. */
export interface Project {
  readonly name: string;
  readonly description?: string | undefined;
  /** The config file, if there is one. */
  readonly file: string | null;
  readonly specFile: string;
  readonly cfgFile: string;
  readonly quint?: QuintOptions | undefined;
  readonly libraries: readonly string[];
  readonly models: readonly ProjectModel[];
  /** Files, directories or glob patterns. */
  readonly traces: readonly string[];
  /** The logs that are negative tests. */
  readonly mustReject?: readonly NegativeRun[] | undefined;
  /** The source files of the implementation, in the same forms. If absent, all files of the project. */
  readonly code?: readonly string[] | undefined;
  readonly record: RecordFunction | string | null;
  readonly driver: DriverReference | null;
  /** The naming of the steps that the driver receives. If absent, it is detected. */
  readonly actionNames?: ActionNames;
  readonly mutants: Readonly<Record<string, string>>;
  /** The source file that the `types` command generates from the spec. */
  readonly types: string | null;
  /** The directory of the saved failures that `run` repeats. Null without a config file. */
  readonly regressions: string | null;
  /** The number of witnesses that `run` verifies with plain TLC. */
  readonly witnesses: number;
  /** `run` skips the project unless `--all` or `--project` selects it. */
  readonly slow: boolean;
  /** The warnings that are expected for this system. */
  readonly acknowledge: readonly Acknowledgement[];
  /** The known bugs that a violation of each property may indicate. */
  readonly findings?: Readonly<Record<string, readonly string[]>> | undefined;
  readonly declarations: Declarations;
  readonly converters: Converters;
  /** Set if functions of the config file read the logs. They may keep state: see `claimFunctions`. */
  readonly hasLogFunctions?: boolean;
  readonly declaredIn: DeclarationSource;
}

/** The path of a driver module, or the command of a driver program. */
export type DriverReference = string | DriverCommand;

export interface ProjectModel extends ModelCheckRequest {
  /** Whether the model's state graph is used for model-based testing. */
  readonly replay: boolean;
  /** The number of random behaviours for model-based testing, and their maximum length. */
  readonly simulate?: number;
  readonly depth?: number;
  /** Whether the model is checked only with `run --all`. */
  readonly slow: boolean;
}

/** A simulated model may be too large to explore, unless another key says what exploring it must yield. */
export const isModelChecked = ({ simulate, replay, violates, figures, maxSteps }: ProjectModel): boolean =>
  simulate === undefined || replay || (violates ?? figures ?? maxSteps) !== undefined;

export { findConfig } from "./findConfig.ts";
