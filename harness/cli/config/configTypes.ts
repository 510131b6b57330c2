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
  /** The code of the warning, such as VAC002. */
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
  /** The path of the TLC cfg file that is used for trace validation. Required for a TLA+ spec. */
  readonly cfg?: string;
  /** For a Quint spec, in place of `cfg`: `main`, `init`, `step` and `invariants` (docs/quint.md). */
  readonly quint?: QuintConfig;
  /** The name that `--project` selects. Default: the name of the spec's module. */
  readonly name?: string;
  /** What the system is, in a few words. `run --verbose` and the HTML report show it next to the name. */
  readonly description?: string;
  /** Directories and jar files that contain additional TLA+ modules. */
  readonly libraries?: readonly string[];
  /**
   * The cfg files to model-check, each with its expected result (docs/reference/config.md#models). Default: `cfg`,
   * with the result `"holds"`.
   */
  readonly models?: Readonly<Record<string, ModelConfig>>;
  /**
   * The source file that the `types` command generates from the names in the spec. `run` reports when it is out of
   * date.
   */
  readonly types?: string;
  /** Skip this system unless `run --all` is used or `--project` selects it. */
  readonly slow?: boolean;
  /**
   * Warnings that you have reviewed and accept. They are counted instead of printed, and do not fail `--strict`
   * (docs/reference/config.md#acknowledging-warnings).
   */
  readonly acknowledge?: readonly AcknowledgedWarning[];
  /**
   * The traces to validate: files, directories, or glob patterns such as `traces/*.ndjson`. A trace with `expect`
   * in its header is a negative trace, and must be rejected at that line.
   */
  readonly traces?: readonly string[];
  /** Records new traces: a function, or a shell command (docs/reference/config.md#recording-traces). */
  readonly record?: string | RecordFunction;
  /**
   * Treat the files in each directory as the logs of one run of several processes, and merge them
   * (docs/distributed-logs.md). If false, each file is a run. Required for several logs, but not for trace files.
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
  /**
   * Maps an event name to the steps that it represents: several steps, or one action with a different name
   * (docs/reference/config.md#composed-events).
   */
  readonly compose?: Readonly<Record<string, readonly StepConfig<Spec>[]>>;
  /**
   * Converts logged values such as dates, UUIDs and fractions to the type that the spec has: `{ "Take.t": "offset"
   * }`. A key names arguments, variables or constants (docs/reference/values.md).
   */
  readonly values?: Readonly<Record<string, string>>;
  /**
   * TLA+ definitions that are added to the spec for trace validation, such as the predicates that events name in
   * `where` (docs/reference/trace-specs.md).
   */
  readonly definitions?: string;
  /**
   * Declares that nothing happens after the last event of a run. A run then diverges if a liveness property of the
   * cfg is still pending at its end (docs/obligations.md).
   */
  readonly complete?: boolean;
  /**
   * Maps the name of a liveness property to the number of `steps` or `ms` for which it may be pending
   * (docs/obligations.md).
   */
  readonly deadlines?: Readonly<
    Record<
      string,
      {
        readonly steps?: number;
        readonly ms?: number;
      }
    >
  >;
  /**
   * Maps the name of a property to the known bugs that its violation may indicate. Reports name them
   * (docs/reference/config.md#known-weaknesses).
   */
  readonly findings?: Readonly<Record<string, readonly string[]>>;
  /**
   * Converts the lines of a text log to events: `{ "{s} became leader at term {term[s]}": "BecomeLeader" }`. The
   * first row that matches the whole message wins, and `null` marks lines that are not steps
   * (docs/reference/patterns.md).
   */
  readonly patterns?: Readonly<Record<string, string | null>>;
  /**
   * The pattern for the text before the message of a line, or a list of them. Its values, such as `{@time}` and
   * `{@node}`, apply to all rows of `patterns` (docs/reference/patterns.md#headers). Default: the usual layouts of
   * loggers, whose values are not read.
   */
  readonly header?: string | readonly string[];
  /**
   * Converts the records of an existing log to events: a function, or a program in any language
   * (docs/existing-logs.md). Applies to files in `traces` or on the command line that are not in the trace format.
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
   * The zone of the times that `{@time}` reads without one: `"UTC"`, a name such as `"Europe/Berlin"`, or an
   * offset such as `"+05:30"`. Required if `skew` or a deadline in milliseconds uses such a time
   * (docs/reference/patterns.md#time-zones).
   */
  readonly timeZone?: string;
  /**
   * Whether the converter may set `late`, which makes a divergence before a gap inconclusive
   * (docs/reference/event-order.md#gaps). The default is false.
   */
  readonly lateEvents?: boolean;
  /**
   * For logs that must be interpreted together. Receives the records that `fromLog` kept from all logs of a run,
   * and returns the run's events, and optionally its `constants` and a timeline for readers who do not know the
   * spec (docs/reference/logs.md).
   */
  readonly fromRun?: RunFunction<Spec>;
  /**
   * Constants that come from the logs of a run, and override the cfg. With `{ "Server": "ids" }`, the constant is
   * the set of ids in the events. A function computes constants from all records (docs/existing-logs.md).
   */
  readonly constants?: RecordsFunction | Readonly<Record<string, "ids">>;
  /**
   * For a program that does not start in an initial state of the spec. With `"logged"`, the variables of the Init
   * events replace those of Init. A function computes these variables from the records of all logs of a run
   * (docs/existing-logs.md).
   */
  readonly start?: "logged" | RecordsFunction;
  /**
   * The driver for model-based testing: the path of a module (docs/reference/drivers.md), or a program in any
   * language, such as `{ command: ["go", "run", "./model"] }` (docs/reference/driver-protocol.md).
   */
  readonly driver?:
    | string
    | {
        readonly command: readonly string[];
        readonly timeout?: number;
      };
  /**
   * Whether reports, coverage, graphs and the driver call a step `Close` (outer) or `Set` (inner), given `Close ==
   * Set(...)` (docs/reference/specs.md#actions-that-call-another-action). A driver requires it if the two differ.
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
   * The source files of the implementation: files, directories or glob patterns. Failures and `drift` search them
   * for the code of each action (default: the config file's directory). An empty list says that the code is not
   * available.
   */
  readonly code?: readonly string[];
  /**
   * The implementation's mutants (seeded bugs) that the checks must catch, as a map from name to description
   * (docs/reference/config.md#mutants).
   */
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
