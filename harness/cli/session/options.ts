import { errorCode } from "../../common/files.ts";
import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import type { SpecFiles, TraceReport } from "../../check/checkReport.ts";
import type { ValidationResult } from "../../check/decide/validationResult.ts";
import type { SimulationResult } from "../../replay/simulation/simulationReport.ts";
import type { ReplayShardResult } from "../../replay/shardResult.ts";
import type { ReplayReport } from "../../replay/replayReport.ts";
import type { DisplayedRun } from "../../report/behaviour/behaviour.ts";
import type { FailedReport, Report, RunReport } from "../../report/report.ts";
import type { Reporter } from "../../report/reporter.ts";
import type { Shard } from "../../common/shard.ts";
import { problemLines, errorToString, type Flags } from "../../common/text.ts";
import type { TlcSession } from "../../tlc/job.ts";
import { exitCode } from "../../common/verdict.ts";
import type { Acknowledgement } from "../../common/warnings.ts";

/**
 * The options that commands share, as they come from the command line. Numbers are still unparsed strings.
 */
export interface CommonOptions {
  /** The name of a system in the config file. */
  readonly project?: string;
  readonly spec?: string;
  readonly cfg?: string;
  /** For a Quint spec, the options of `quint run`. `--no-invariant` sets `invariant` to false. */
  readonly main?: string;
  readonly init?: string;
  readonly step?: string;
  readonly invariant?: readonly string[] | false;
  readonly config?: string;
  /** Directories and jars with TLA+ modules. Each entry may be a list in class path syntax. */
  readonly library?: readonly string[];
  /** The codes of the warnings to accept, in addition to those of the config file. */
  readonly acknowledge?: readonly string[];
  /**
   * The comma-separated names of the silent actions. `maxSilent` limits the silent steps before each event.
   */
  readonly silent?: string;
  readonly maxSilent?: string;
  /** Whether nothing happens after the last event, so that a pending liveness property is a divergence. */
  readonly complete?: boolean;
  /** `exhaustive` disables all search reductions. */
  readonly search?: "default" | "exhaustive";
  /** `--no-advice` sets this to false. */
  readonly advice?: boolean;
  readonly json?: boolean;
  /** Whether the JSON document lists only one example of each cause, instead of every trace. */
  readonly compact?: boolean;
  readonly outDir?: string;
  readonly jobs?: string;
  readonly timeout?: string;
  readonly memory?: string;
  readonly seed?: string;
  readonly cache?: boolean;
  readonly tla2tools?: string;
  readonly verbose?: boolean;
  /** The reporters, for commands that produce a verdict. */
  readonly reporter?: readonly Reporter[];
  /** The shard of the work to run on this machine. */
  readonly shard?: Shard;
  /** Set by `check` to the directory in which it has saved standard input and pipes. */
  readonly copyDirectory?: string;
  /** Whether to rerun the command whenever a file changes. */
  readonly watch?: boolean;
}

/** The environment that a command runs in. */
export interface CommandContext {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly progress: (text: string) => void;
  readonly progressBar?: TlcSession["progressBar"];
  readonly signal: AbortSignal;
  /** In `--watch` mode, the traces that did not conform in the previous run. They are validated first. */
  readonly previouslyFailed?: ReadonlySet<string>;
  /** Whether the command may read standard input and pipes. */
  readonly readsStreams?: boolean;
  /** Asks the user a yes-or-no question. Resolves to null if there is no terminal. */
  readonly confirm?: (question: string) => Promise<boolean | null>;
}

/** The result of a command. Only harness/cli/program prints it and sets the exit code. */
export interface CommandResult<Json extends Report = Report> {
  readonly json: Json;
  readonly text: string;
  readonly exitCode: number;
  /**
   * Returns a validated run by the name that the report uses. It is absent if all runs are plain trace files.
   */
  readonly traceOf?: (file: string, spec?: SpecFiles) => Promise<Trace | null>;
  /** Uses TLC to compute the spec's states along a trace. Resolves to null if TLC finds none. */
  readonly specStates?: (trace: TraceReport) => Promise<DisplayedRun | null>;
  /**
   * The shard result for `merge`, if the command can be sharded. It is null after an interrupt, so that a
   * partial result is not mistaken for a complete one.
   */
  readonly shardResult?: (ShardResult & BlobRequest) | null;
  /** Reads the files that reports show. By default, they are read from disk. */
  readonly read?: ReadFile;
}

/** Reads a file for a report. Returns null if the file is unreadable or too large. */
export type ReadFile = (file: string) => Buffer | null;

/** The result of one shard, from which `merge` computes the reports. It is stored in blobs as JSON. */
export interface ShardResult {
  readonly shard: Shard;
  /** The command and all options that affect its result, in canonical order. */
  readonly words: readonly string[];
  /** The digests of the command's inputs, by kind of input. */
  readonly input: Readonly<Record<string, string>>;
  /** The results that the shard computed. */
  readonly found: ShardFindings;
}

export type ShardFindings =
  | CheckFindings
  /** The same traces were validated against several specs. */
  | { readonly kind: "checks"; readonly systems: readonly SystemFindings[] }
  /** `remarks` holds the fields that the command adds to the replay report. */
  | {
      readonly kind: "replay";
      /** The replay result of this shard. */
      readonly part: ReplayShardResult;
      readonly remarks: Pick<ReplayReport, "warnings" | "errors" | "further" | "spec">;
      /** Applies to the warnings that `merge-shards` computes from all shards. */
      readonly acknowledge?: readonly Acknowledgement[] | undefined;
    }
  | { readonly kind: "simulation"; readonly part: SimulationResult }
  /** `units` lists the work units of all shards, in order. */
  | { readonly kind: "run"; readonly report: RunReport; readonly units: readonly string[] }
  /** The complete result of a command that cannot be sharded. */
  | ({ readonly kind: "result" } & Pick<CommandResult, "json" | "text" | "exitCode">);

interface CheckFindings {
  readonly kind: "check";
  /** The validation result of this shard. */
  readonly part: ValidationResult;
  /** The traces of all shards, in order. */
  readonly traces: readonly string[];
  readonly strict: boolean;
}

/** The findings for one system of a group. */
export interface SystemFindings extends CheckFindings {
  readonly name: string;
}

/** A request to write a shard result to a file. */
export interface BlobRequest extends Pick<ShardResult, "shard" | "words"> {
  readonly file: string;
  /** The blob omits this directory from paths, because its name differs between shards. */
  readonly copyDirectory?: string | undefined;
}

/** Builds the result of a command that failed to start. Its JSON document contains only the problems. */
export const failedResult = <Command extends string>(
  command: Command,
  problems: readonly Problem[],
): CommandResult<FailedReport<Command>> => ({
  json: { command, verdict: null, errors: problems, warnings: [] },
  text: problems.flatMap((problem) => problemLines("error", problem)).join("\n"),
  exitCode: exitCode([], problems),
});

/** Creates a problem for incorrect command-line usage. */
export const usageProblem = (code: string, message: string, repair?: string): Problem => ({
  code,
  message,
  repair: repair ?? "See tla-conformance help for the commands and their options.",
});

/** Converts an option name to its flag, such as `maxStates` to `--max-states`. */
export const toFlag = (name: string): string =>
  `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;

/** Converts the named options to flags, for printing a command that repeats this one. */
export const pickFlags = <Option extends string>(
  options: { readonly [Name in Option]?: Flags[string] },
  ...names: readonly Option[]
): Flags => Object.fromEntries(names.map((name) => [toFlag(name), options[name]]));

/** Returns the system error code, such as ENOSPC, or else the error's message. */
export const errorReason = (error: unknown): string => errorCode(error) ?? errorToString(error);

export const MAX_OPTION_VALUE = 1_000_000_000;

/** Parses a positive integer option. Fails with USE001 if it is invalid or out of range. */
export const parsePositiveInteger = (
  flag: string,
  text: string | undefined,
  defaultValue: number,
  max = Infinity,
): Result<number> => {
  if (text === undefined) return success(defaultValue);
  const value = Number(text);
  if (!/^\d+$/.test(text) || value < 1 || value > MAX_OPTION_VALUE)
    return failure(
      usageProblem("USE001", `${flag} expects an integer from 1 to ${MAX_OPTION_VALUE}, found "${text}"`),
    );
  return value > max ? failure(usageProblem("USE001", `${flag} must be at most ${max}`)) : success(value);
};

/** The maximum length of one random behaviour or walk. */
export const MAX_RANDOM_DEPTH = 10_000;

const UNIT_SECONDS: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600 };

/** Converts a duration such as `90s`, `10m` or `1h` to seconds. Returns NaN for any other text. */
export const parseDuration = (text: string): number =>
  Number(/^[1-9]\d{0,5}(?=.$)/.exec(text)?.[0]) * (UNIT_SECONDS[text.slice(-1)] ?? NaN);
