// Generated from configDefinition.ts by `npm run schemas`. Do not edit.
import type { ActionOf, SpecTypes } from "../../../traces/recorder/specTypes.ts";
import type {
  LogFunction,
  RecordFunction,
  RecordsFunction,
  RunFunction,
  SkipFunction,
} from "./configFunctions.ts";

/** The options of `quint run` that take the place of a cfg. */
export interface QuintConfig {
  /** The main module. Default: the only module, or the one that is named like the file. */
  readonly main?: string;
  /** The initializer. Default: `init`. */
  readonly init?: string;
  /** The step action. Default: `step`. */
  readonly step?: string;
  /** The `val`s or expressions to check in every state. Default: only those declared with the keyword `invariant`. */
  readonly invariants?: readonly string[];
}

/** The expected result of model checking: all invariants and properties hold, or a specific one is violated. */
export type ModelConfig =
  | "holds"
  | {
      /** The invariant or property that must be violated. */
      readonly violates?: string;
      /** Actions that the counterexample must contain. */
      readonly through?: readonly string[];
      /** The counterexample must be infinite (a lasso). */
      readonly lasso?: true;
      /** The expected numbers of `generated` and `distinct` states, and optionally the search `depth`. */
      readonly figures?: {
        readonly generated: number;
        readonly distinct: number;
        readonly depth?: number;
      };
      /**
       * Whether a deadlock is a violation. Default: `CHECK_DEADLOCK` in the cfg, otherwise true, but false for a Quint
       * spec.
       */
      readonly checkDeadlock?: boolean;
      /** A module that extends the spec, to be checked in its place. */
      readonly spec?: string;
      /** For a Quint spec: the options in which this model differs from the system. */
      readonly quint?: QuintConfig;
      /** For a Quint spec: stop model checking after this many steps. Some versions of TLC check one more step. */
      readonly maxSteps?: number;
      /** Use this model's state graph for model-based testing. By default, the state graph of `cfg` is used. */
      readonly replay?: boolean;
      /**
       * Test the driver with this many random behaviours of the model, which `--seed` determines. The model is then
       * model-checked only if it also sets `violates`, `figures`, `maxSteps` or `replay`.
       */
      readonly simulate?: number;
      /** The maximum number of steps in a behaviour of `simulate`. Default: 100. */
      readonly depth?: number;
      /** Check this model only with `--all`. */
      readonly slow?: boolean;
    };

/** A warning that has been reviewed and accepted. */
export interface AcknowledgedWarning {
  /** The code of the warning. */
  readonly code: string;
  /**
   * The variables, actions, arguments or properties that the warning may name. If it names any other, it is
   * reported as usual. Default: any.
   */
  readonly about?: readonly string[];
  /** Why the warning is acceptable. */
  readonly reason: string;
}

/** One step of a composed event: an action name, or an action with arguments and repetitions. */
export type StepConfig<Spec extends SpecTypes = SpecTypes> =
  | ActionOf<Spec>
  | {
      /** The action that the step takes. */
      readonly action: ActionOf<Spec>;
      /** Maps each parameter of the action to the event argument that supplies its value. */
      readonly args?: Readonly<Record<string, string>>;
      /** The minimum and maximum number of repetitions of the step. */
      readonly times?: readonly [min: number, max: number];
    };

/** A log that is kept as a negative test. */
export interface NegativeRunConfig {
  /** The log that has the line. If the logs of a directory are merged, it stands for their run. */
  readonly file: string;
  /** The line at which the run must be rejected. */
  readonly line: number;
  /** The name of the run, if the log contains several. */
  readonly run?: string;
  /** What is wrong with the run. */
  readonly reason?: string;
}

/** A system: its spec, and how to test that the implementation conforms to the spec. */
export interface SystemConfig<Spec extends SpecTypes = SpecTypes> {
  /** The path of the TLA+ module or the Quint file. */
  readonly spec: string;
  /** The path of the TLC cfg file for trace validation. Required for a TLA+ spec. */
  readonly cfg?: string;
  /** For a Quint spec, in place of `cfg`: `main`, `init`, `step` and `invariants` (docs/quint.md). */
  readonly quint?: QuintConfig;
  /** The name that `--project` selects. Default: the name of the spec's module. */
  readonly name?: string;
  /** What the system is, in a few words, for reports. */
  readonly description?: string;
  /** Directories and jar files with additional TLA+ modules. */
  readonly libraries?: readonly string[];
  /**
   * The cfg files to model-check, each with its expected result (docs/reference/config.md#models). Default: `cfg`,
   * with the result `"holds"`.
   */
  readonly models?: Readonly<Record<string, ModelConfig>>;
  /** The source file that the `types` command generates. `run` reports when it is out of date. */
  readonly types?: string;
  /** Skip this system unless `run --all` is used or `--project` selects it. */
  readonly slow?: boolean;
  /** Warnings that you have reviewed and accept (docs/reference/config.md#acknowledging-warnings). */
  readonly acknowledge?: readonly AcknowledgedWarning[];
  /**
   * The traces and logs to validate: files, directories or glob patterns. A trace with `expect` in its header must
   * be rejected at that line.
   */
  readonly traces?: readonly string[];
  /** Records new traces: a function, or a shell command (docs/reference/config.md#recording-traces). */
  readonly record?: string | RecordFunction;
  /**
   * Whether the files in each directory form one run, or each is a run of its own (docs/distributed-logs.md).
   * Required for several logs, but not for trace files.
   */
  readonly merge?: boolean;
  /**
   * The maximum clock skew between processes, in milliseconds. Events that are further apart are ordered by their
   * timestamps. With `"unknown"`, timestamps do not order events. Required for merged logs that no messages or
   * vector clocks order, but not for trace files.
   */
  readonly skew?: number | "unknown";
  /** Silent actions: actions that the implementation does not log (docs/unlogged-actions.md). */
  readonly silent?: readonly ActionOf<Spec>[];
  /**
   * The maximum number of silent steps before an event. Without it, a trace that may need more than the search
   * tries is inconclusive.
   */
  readonly maxSilent?: number;
  /** Maps an event name to the step or steps that it represents (docs/reference/config.md#composed-events). */
  readonly compose?: Readonly<Record<string, readonly StepConfig<Spec>[]>>;
  /**
   * Converts logged values such as dates, UUIDs and fractions to the types of the spec, as in `{ "Take.t":
   * "offset" }` (docs/reference/values.md).
   */
  readonly values?: Readonly<Record<string, string>>;
  /** TLA+ definitions that are added to the spec for trace validation (docs/reference/trace-specs.md). */
  readonly definitions?: string;
  /**
   * Declares that nothing happens after the last event of a run, so that a pending liveness property is a
   * divergence (docs/obligations.md).
   */
  readonly complete?: boolean;
  /** Maps a liveness property to the number of `steps` or `ms` for which it may be pending (docs/obligations.md). */
  readonly deadlines?: Readonly<
    Record<
      string,
      {
        readonly steps?: number;
        readonly ms?: number;
      }
    >
  >;
  /** Maps a property to the known bugs that its violation may indicate (docs/reference/config.md#known-weaknesses). */
  readonly findings?: Readonly<Record<string, readonly string[]>>;
  /**
   * Converts the lines of a text log to events: `{ "{s} became leader at term {term[s]}": "BecomeLeader" }`
   * (docs/reference/patterns.md).
   */
  readonly patterns?: Readonly<Record<string, string | null>>;
  /**
   * The pattern for the text before the message of a line, or a list of them. Its values apply to all rows of
   * `patterns` (docs/reference/patterns.md#headers). Default: the usual layouts of loggers, whose values are not
   * read.
   */
  readonly header?: string | readonly string[];
  /**
   * A function or a program that converts the records of a log to events (docs/existing-logs.md). It is not
   * applied to trace files.
   */
  readonly fromLog?:
    | LogFunction<Spec>
    | {
        readonly command: readonly string[];
      };
  /**
   * The log records that may give no event: their kinds as reports name them, with `*` for any text, or a
   * function. Any other skipped record is an error.
   */
  readonly maySkip?: readonly string[] | SkipFunction;
  /**
   * The zone of the times that `{@time}` reads without one: `"UTC"`, `"Europe/Berlin"` or `"+05:30"`, for example.
   * Required if `skew` or a deadline in milliseconds uses such a time (docs/reference/patterns.md#time-zones).
   */
  readonly timeZone?: string;
  /**
   * Whether the converter may set `late`, which makes a divergence before a gap inconclusive
   * (docs/reference/event-order.md#gaps). Default: false.
   */
  readonly lateEvents?: boolean;
  /** Converts the records that `fromLog` kept from all logs of a run to its events (docs/reference/logs.md). */
  readonly fromRun?: RunFunction<Spec>;
  /**
   * Constants that override the cfg. `{ "Server": "ids" }` takes the set of ids in the events of a run, and a
   * function computes constants from its records (docs/existing-logs.md).
   */
  readonly constants?: RecordsFunction | Readonly<Record<string, "ids">>;
  /**
   * Variables that replace those of Init. `"logged"` takes them from the Init events, and a function computes them
   * from the records of a run (docs/existing-logs.md).
   */
  readonly start?: "logged" | RecordsFunction;
  /**
   * The path of a driver module (docs/reference/drivers.md), or a program such as `{ command: ["go", "run",
   * "./model"] }` (docs/reference/driver-protocol.md).
   */
  readonly driver?:
    | string
    | {
        readonly command: readonly string[];
        readonly timeout?: number;
      };
  /**
   * Whether a step of `Close == Set(...)` is named `Close` (outer) or `Set` (inner)
   * (docs/reference/specs.md#actions-that-call-another-action). A driver requires it if the two differ.
   */
  readonly actionNames?: "inner" | "outer";
  /**
   * State predicates and actions, each of which some conforming run must reach. Otherwise `check` and `run` are
   * inconclusive.
   */
  readonly mustReach?: readonly string[];
  /**
   * Logs that `run` validates as negative tests, in addition to `traces`
   * (docs/reference/config.md#negative-tests).
   */
  readonly mustReject?: readonly NegativeRunConfig[];
  /**
   * The files, directories or glob patterns in which failures and `drift` look for the code of an action, or `[]`
   * for none. Default: the config file's directory.
   */
  readonly code?: readonly string[];
  /** Maps the name of each seeded bug to its description (docs/reference/config.md#mutants). */
  readonly mutants?: Readonly<Record<string, string>>;
  /**
   * The number of conforming traces whose witnesses `run` verifies with plain TLC (docs/reference/witnesses.md).
   * Default: 0.
   */
  readonly witnesses?: number;
}

/** Settings that apply to all systems in a config file. */
export interface GlobalConfig {
  /** The version of the config format. It may be omitted. */
  readonly edition?: 2027;
  /**
   * The reports that every command writes, in the syntax of `--reporter`: `["text", "junit=reports/junit.xml"]`.
   * Default: `["text"]`.
   */
  readonly reporters?: readonly string[];
}
