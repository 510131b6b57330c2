import type { FromLog, FromRun, LogPlace } from "../../../traces/logEvent.ts";
import type { ActionOf, SpecTypes } from "../../../traces/specTypes.ts";

/** The types of a driver, which `driver` names. */
export type {
  PlainDriver,
  PlainState,
  PlainStep,
  StatefulDriver,
} from "../../replay/driverFile/userDriver.ts";

export type { FromLog, LogEvent, LogPlace, RunEvent, StoryLine } from "../../../traces/logEvent.ts";
export type { SpecTypes } from "../../../traces/specTypes.ts";

/** What a project file exports: one system, or several with a name each. Paths are relative to the file. */
export type Config<Spec extends SpecTypes = SpecTypes> = (
  SystemConfig<Spec> | { readonly projects: readonly (SystemConfig<Spec> & { readonly name: string })[] }
) & {
  /** The reports that each command writes, as `--reporter` takes them: `["text", "junit=reports/junit.xml"]`. */
  readonly reporters?: readonly string[];
};

/** A method's parameters may be narrower: a function may expect records that have the fields of its log. */
type LogFunction<Spec extends SpecTypes> = {
  fromLog(record: object, place: LogPlace): ReturnType<FromLog<Spec>>;
}["fromLog"];

/** A system: its spec, and what shows that an implementation agrees with it. */
export interface SystemConfig<Spec extends SpecTypes = SpecTypes> {
  /** Selects it with `--project`. */
  readonly name?: string;
  /** The TLA+ module. */
  readonly spec: string;
  /** The TLC configuration by which traces are judged. */
  readonly cfg: string;
  /** Folders and jars with further modules. */
  readonly libraries?: readonly string[];
  /** TLC configurations to check, each with what is expected. Default: `cfg` holds. */
  readonly models?: Readonly<Record<string, ModelConfig>>;
  /** Recorded traces: files, folders or patterns such as `traces/**\/*.ndjson`. */
  readonly traces?: readonly string[];
  /**
   * Records fresh traces: a function, or a command for the shell, run where the project file is. The command finds the
   * request in CONFORMANCE_SEED, CONFORMANCE_FOLDER, CONFORMANCE_ALL and CONFORMANCE_MUTANT.
   */
  readonly record?: string | RecordFunction;
  /**
   * What the records of existing logs mean: for files in `traces`, or on the command line, that are not traces. A function,
   * or a program in any language (docs/logs.md).
   */
  readonly fromLog?: LogFunction<Spec> | { readonly command: readonly string[] };
  /**
   * For logs that only make sense together: gets what `fromLog` has kept of all logs of a run, and returns its events, and
   * a story for people who do not know the spec.
   */
  fromRun?(kept: readonly object[]): ReturnType<FromRun<Spec>>;
  /** The module that drives the implementation along state graphs (docs/replay.md). */
  readonly driver?: string | { readonly command: readonly string[]; readonly timeout?: number };
  /** Deliberate bugs of the implementation, by name: `driver` and `record` can be run with one of them. */
  readonly mutants?: Readonly<Record<string, string>>;
  /** Actions that no event logs, and how many of them may come before one event. */
  readonly silent?: readonly ActionOf<Spec>[];
  readonly maxSilent?: number;
  /** Events that stand for several steps, or for a step of another name. */
  readonly compose?: Readonly<Record<string, readonly StepConfig<Spec>[]>>;
  /** The system is several processes: the files of each folder are one run. */
  readonly merge?: boolean;
  /** How many milliseconds the clocks of several processes may be apart: events further apart keep their order. */
  readonly skew?: number;
  /** A source file with the names of the spec, which `types` writes. `run` says when it is out of date. */
  readonly types?: string;
  /** `run` has plain TLC check the witnesses of so many conforming traces. Default: none. */
  readonly witnesses?: number;
  /** Only with `run --all`, or with `--project`. */
  readonly slow?: boolean;
}

/** What is expected of a model: all of it holds, or it violates an invariant or property. */
export type ModelConfig =
  | "holds"
  | {
      readonly violates?: string;
      /** Actions that the counterexample must pass through. */
      readonly through?: readonly string[];
      /** The counterexample must go on for ever. */
      readonly lasso?: true;
      /** States that must be generated and distinct, and the depth. */
      readonly figures?: { readonly generated: number; readonly distinct: number; readonly depth?: number };
      /** A module of its own that extends the spec. */
      readonly spec?: string;
      /** Replay its state graph against the implementation. Default: the graph of `cfg` is replayed. */
      readonly replay?: boolean;
      /** Only with `run --all`. */
      readonly slow?: boolean;
    };

/** The name of an action, or an action with the event's arguments for its parameters and how often it happens. */
export type StepConfig<Spec extends SpecTypes = SpecTypes> =
  | ActionOf<Spec>
  | {
      readonly action: ActionOf<Spec>;
      readonly args?: Readonly<Record<string, string>>;
      readonly times?: readonly [least: number, most: number];
    };

/** Runs the implementation and writes traces (`.ndjson`) into a folder. What it throws is reported. */
export type RecordFunction =
  ((request: RecordRequest) => void) | ((request: RecordRequest) => RecordResult | Promise<RecordResult>);

export interface RecordResult {
  /** What was wrong in the runs themselves, such as an expectation that was not met: the verdict is then "diverges". */
  readonly failures?: readonly string[];
  /** Messages for the output. */
  readonly notes?: readonly string[];
}

export interface RecordRequest {
  /** The seed for everything random. */
  readonly seed: number;
  /** An empty folder for the traces. */
  readonly folder: string;
  /** With `run --all`: more and longer runs. */
  readonly all: boolean;
  /** One of `mutants`: the deliberate bug to run with. */
  readonly mutant?: string;
  /** The arguments of `record` after `--`. */
  readonly args: readonly string[];
  /** Aborted by Ctrl-C. */
  readonly signal: AbortSignal;
  /** Shows progress. */
  readonly progress: (text: string) => void;
}

/** Gives a project file its types, with those of its spec if they are named; returns its argument. */
export const defineConfig = <Spec extends SpecTypes = SpecTypes>(config: Config<Spec>): Config<Spec> =>
  config;
