import * as Schema from "@effect/schema/Schema";
import * as SchemaGetter from "@effect/schema/SchemaGetter";
import { MAX_REPETITIONS } from "../../check/convert/composition.ts";
import { MAX_SILENT_STEPS } from "../../check/matcher/silentSteps.ts";
import { REPORTERS } from "../../report/reporter.ts";

// The definition of the config file. After changing it, run `npm run schemas`, which generates configTypes.ts (where the
// descriptions become the doc comments that users see), config.schema.json (which drives the validator) and the tables
// of docs/reference/config.md.
//
// Two annotations are specific to this project: `x-expected` describes the valid values in error messages, and
// `x-tsType` overrides the generated TypeScript type.

const optional = <Field extends Schema.Top>(field: Field, description: string) =>
  Schema.optionalKey(field).annotateKey({ description });

const required = <Field extends Schema.Top>(field: Field, description: string) =>
  field.annotateKey({ description });

const Name = Schema.NonEmptyString;
const Names = Schema.Array(Name);
const Command = Names.check(Schema.isMinLength(1));
const ActionName = Name.annotate({ "x-tsType": "ActionOf<Spec>" });

const integerBetween = (minimum: number, maximum: number) =>
  Schema.Int.check(Schema.isBetween({ minimum, maximum }));

const isFunction = (value: unknown): value is (...args: never[]) => unknown => typeof value === "function";

/** `type` is declared in configFunctions.ts. No JSON value is a function, hence `not: {}`. */
const functionOf = (type: string) =>
  Schema.declare(isFunction, {
    toCodecJson: () => undefined,
    toCodecArbitrary: () =>
      Schema.link<() => unknown>()(Schema.Null, {
        decode: SchemaGetter.transform(() => () => undefined),
        encode: SchemaGetter.transform(() => null),
      }),
  }).check(
    Schema.makeFilter(isFunction, {
      toJsonSchema: () => ({ not: {}, "x-function": true, "x-tsType": type }),
    }),
  );

const Repetitions = Schema.Tuple([
  integerBetween(0, MAX_REPETITIONS).annotateKey({ title: "min" }),
  integerBetween(1, MAX_REPETITIONS).annotateKey({ title: "max" }),
]).check(
  Schema.makeFilter(([min, max]) => min <= max, {
    toJsonSchema: () => ({ "x-ascending": true, "x-expected": "[min, max] with min <= max" }),
  }),
);

const Step = Schema.Union([
  ActionName,
  Schema.Struct({
    action: required(ActionName, "The action that the step takes."),
    args: optional(
      Schema.Record(Schema.String, Name),
      "Maps each parameter of the action to the event argument that supplies its value.",
    ),
    times: optional(Repetitions, "The minimum and maximum number of repetitions of the step."),
  }),
]).annotate({
  identifier: "StepConfig",
  description: "One step of a composed event: an action name, or an action with arguments and repetitions.",
});

const Quint = Schema.Struct({
  main: optional(Name, "The main module. Default: the only module, or the one that is named like the file."),
  init: optional(Name, "The initializer. Default: `init`."),
  step: optional(Name, "The step action. Default: `step`."),
  invariants: optional(
    Names,
    "The `val`s or expressions to check in every state. Default: only those declared with the keyword `invariant`.",
  ),
}).annotate({
  identifier: "QuintConfig",
  description: "The options of `quint run` that take the place of a cfg.",
});

const Model = Schema.Union([
  Schema.Literal("holds"),
  Schema.Struct({
    violates: optional(Name, "The invariant or property that must be violated."),
    through: optional(Names, "Actions that the counterexample must contain."),
    lasso: optional(Schema.Literal(true), "The counterexample must be infinite (a lasso)."),
    figures: optional(
      Schema.Struct({ generated: Schema.Int, distinct: Schema.Int, depth: Schema.optionalKey(Schema.Int) }),
      "The expected numbers of `generated` and `distinct` states, and optionally the search `depth`.",
    ),
    checkDeadlock: optional(
      Schema.Boolean,
      "Whether a deadlock is a violation. Default: `CHECK_DEADLOCK` in the cfg, otherwise true, but false for a Quint spec.",
    ),
    spec: optional(Name, "A module that extends the spec, to be checked in its place."),
    quint: optional(Quint, "For a Quint spec: the options in which this model differs from the system."),
    maxSteps: optional(
      integerBetween(1, 1_000_000),
      "For a Quint spec: stop model checking after this many steps. Some versions of TLC check one more step.",
    ),
    replay: optional(
      Schema.Boolean,
      "Use this model's state graph for model-based testing. By default, the state graph of `cfg` is used.",
    ),
    simulate: optional(
      integerBetween(1, 1_000_000),
      "Test the driver with this many random behaviours of the model, which `--seed` determines. The model is then model-checked only if it also sets `violates`, `figures`, `maxSteps` or `replay`.",
    ),
    depth: optional(
      integerBetween(1, 10_000),
      "The maximum number of steps in a behaviour of `simulate`. Default: 100.",
    ),
    slow: optional(Schema.Boolean, "Check this model only with `--all`."),
  }),
]).annotate({
  identifier: "ModelConfig",
  description:
    "The expected result of model checking: all invariants and properties hold, or a specific one is violated.",
});

const AcknowledgedWarning = Schema.Struct({
  code: required(
    Schema.String.check(Schema.isPattern(/^[A-Z]{3}\d{3}$/u)).annotate({
      "x-expected": "a warning code such as VAC002",
    }),
    "The code of the warning.",
  ),
  about: optional(
    Names.check(Schema.isMinLength(1)),
    "The variables, actions, arguments or properties that the warning may name. If it names any other, it is reported as usual. Default: any.",
  ),
  reason: required(
    Schema.String.check(Schema.isPattern(/\S/u)).annotate({
      "x-expected": "a sentence that says why the warning is acceptable",
    }),
    "Why the warning is acceptable.",
  ),
}).annotate({
  identifier: "AcknowledgedWarning",
  description: "A warning that has been reviewed and accepted.",
});

const NegativeRun = Schema.Struct({
  file: required(
    Name,
    "The log that has the line. If the logs of a directory are merged, it stands for their run.",
  ),
  line: required(
    Schema.Int.check(Schema.isGreaterThanOrEqualTo(1)),
    "The line at which the run must be rejected.",
  ),
  run: optional(Name, "The name of the run, if the log contains several."),
  reason: optional(Name, "What is wrong with the run."),
}).annotate({
  identifier: "NegativeRunConfig",
  description: "A log that is kept as a negative test.",
});

const ValueMapping = Schema.String.check(
  Schema.isPattern(/^(?:id|order|offset(?:\/(?:0\.0{0,20})?[1-9]\d{0,20}(?:e-?\d{1,2})?)?)$/u),
).annotate({ "x-expected": '"id", "order", "offset", or an offset with a unit, such as "offset/1e6"' });

const ProjectName = Schema.String.check(Schema.isPattern(/^[\w-]+(?:\/[\w-]+)?$/u)).annotate({
  "x-expected": "letters, digits, - and _, as in shop or shop/orders",
});

const SPEC_KEYS = {
  spec: required(Name, "The path of the TLA+ module or the Quint file."),
  cfg: optional(Name, "The path of the TLC cfg file for trace validation. Required for a TLA+ spec."),
  quint: optional(
    Quint,
    "For a Quint spec, in place of `cfg`: `main`, `init`, `step` and `invariants` (docs/quint.md).",
  ),
  name: optional(ProjectName, "The name that `--project` selects. Default: the name of the spec's module."),
  description: optional(Name, "What the system is, in a few words, for reports."),
  libraries: optional(Names, "Directories and jar files with additional TLA+ modules."),
  models: optional(
    Schema.Record(Schema.String, Model),
    'The cfg files to model-check, each with its expected result (docs/reference/config.md#models). Default: `cfg`, with the result `"holds"`.',
  ),
  types: optional(
    Name,
    "The source file that the `types` command generates. `run` reports when it is out of date.",
  ),
  slow: optional(Schema.Boolean, "Skip this system unless `run --all` is used or `--project` selects it."),
  acknowledge: optional(
    Schema.Array(AcknowledgedWarning),
    "Warnings that you have reviewed and accept (docs/reference/config.md#acknowledging-warnings).",
  ),
};

const TRACE_KEYS = {
  traces: optional(
    Names,
    "The traces and logs to validate: files, directories or glob patterns. A trace with `expect` in its header must be rejected at that line.",
  ),
  record: optional(
    Schema.Union([Name, functionOf("RecordFunction")]).annotate({ "x-expected": "a function or a command" }),
    "Records new traces: a function, or a shell command (docs/reference/config.md#recording-traces).",
  ),
  merge: optional(
    Schema.Boolean,
    "Whether the files in each directory form one run, or each is a run of its own (docs/distributed-logs.md). Required for several logs, but not for trace files.",
  ),
  skew: optional(
    Schema.Union([Schema.Finite.check(Schema.isGreaterThanOrEqualTo(0)), Schema.Literal("unknown")]).annotate(
      {
        "x-expected": 'milliseconds, 0 or more, or "unknown"',
      },
    ),
    'The maximum clock skew between processes, in milliseconds. Events that are further apart are ordered by their timestamps. With `"unknown"`, timestamps do not order events. Required for merged logs that no messages or vector clocks order, but not for trace files.',
  ),
  silent: optional(
    Schema.Array(ActionName),
    "Silent actions: actions that the implementation does not log (docs/unlogged-actions.md).",
  ),
  maxSilent: optional(
    integerBetween(1, MAX_SILENT_STEPS),
    "The maximum number of silent steps before an event. Without it, a trace that may need more than the search tries is inconclusive.",
  ),
  compose: optional(
    Schema.Record(Schema.String, Schema.Array(Step).check(Schema.isMinLength(1))),
    "Maps an event name to the step or steps that it represents (docs/reference/config.md#composed-events).",
  ),
  values: optional(
    Schema.Record(Schema.String, ValueMapping),
    'Converts logged values such as dates, UUIDs and fractions to the types of the spec, as in `{ "Take.t": "offset" }` (docs/reference/values.md).',
  ),
  definitions: optional(
    Schema.String,
    "TLA+ definitions that are added to the spec for trace validation (docs/reference/trace-specs.md).",
  ),
  complete: optional(
    Schema.Boolean,
    "Declares that nothing happens after the last event of a run, so that a pending liveness property is a divergence (docs/obligations.md).",
  ),
  deadlines: optional(
    Schema.Record(
      Schema.String,
      Schema.Struct({
        steps: Schema.optionalKey(Schema.Int.check(Schema.isGreaterThanOrEqualTo(1))),
        ms: Schema.optionalKey(Schema.Finite.check(Schema.isGreaterThanOrEqualTo(0))),
      }).annotate({ "x-expected": '{ "steps": 10 } or { "ms": 500 }' }),
    ),
    "Maps a liveness property to the number of `steps` or `ms` for which it may be pending (docs/obligations.md).",
  ),
  findings: optional(
    Schema.Record(Schema.String, Names.check(Schema.isMinLength(1))),
    "Maps a property to the known bugs that its violation may indicate (docs/reference/config.md#known-weaknesses).",
  ),
};

const LOG_KEYS = {
  patterns: optional(
    Schema.Record(Schema.String, Schema.NullOr(Name).annotate({ "x-expected": "an action or null" })),
    'Converts the lines of a text log to events: `{ "{s} became leader at term {term[s]}": "BecomeLeader" }` (docs/reference/patterns.md).',
  ),
  header: optional(
    Schema.Union([Schema.String, Schema.Array(Schema.String).check(Schema.isMinLength(1))]).annotate({
      "x-expected": 'a pattern such as "{@time} {_}", or a list of patterns',
    }),
    "The pattern for the text before the message of a line, or a list of them. Its values apply to all rows of `patterns` (docs/reference/patterns.md#headers). Default: the usual layouts of loggers, whose values are not read.",
  ),
  fromLog: optional(
    Schema.Union([functionOf("LogFunction<Spec>"), Schema.Struct({ command: Command })]).annotate({
      "x-expected": 'a function or { "command": ["python3", "events.py"] }',
    }),
    "A function or a program that converts the records of a log to events (docs/existing-logs.md). It is not applied to trace files.",
  ),
  maySkip: optional(
    Schema.Union([Schema.Array(Schema.String), functionOf("SkipFunction")]).annotate({
      "x-expected": 'a list of kinds such as ["statistics", "connected to *"], or a function',
    }),
    "The log records that may give no event: their kinds as reports name them, with `*` for any text, or a function. Any other skipped record is an error.",
  ),
  timeZone: optional(
    Schema.String,
    'The zone of the times that `{@time}` reads without one: `"UTC"`, `"Europe/Berlin"` or `"+05:30"`, for example. Required if `skew` or a deadline in milliseconds uses such a time (docs/reference/patterns.md#time-zones).',
  ),
  lateEvents: optional(
    Schema.Boolean,
    "Whether the converter may set `late`, which makes a divergence before a gap inconclusive (docs/reference/event-order.md#gaps). Default: false.",
  ),
  fromRun: optional(
    functionOf("RunFunction<Spec>"),
    "Converts the records that `fromLog` kept from all logs of a run to its events (docs/reference/logs.md).",
  ),
  constants: optional(
    Schema.Union([
      functionOf("RecordsFunction"),
      Schema.Record(Schema.String, Schema.Literal("ids")),
    ]).annotate({
      "x-expected": '{ "Server": "ids" } or a function',
    }),
    'Constants that override the cfg. `{ "Server": "ids" }` takes the set of ids in the events of a run, and a function computes constants from its records (docs/existing-logs.md).',
  ),
  start: optional(
    Schema.Union([Schema.Literal("logged"), functionOf("RecordsFunction")]).annotate({
      "x-expected": '"logged" or a function',
    }),
    'Variables that replace those of Init. `"logged"` takes them from the Init events, and a function computes them from the records of a run (docs/existing-logs.md).',
  ),
};

const DRIVER_KEYS = {
  driver: optional(
    Schema.Union([
      Name,
      Schema.Struct({ command: Command, timeout: Schema.optionalKey(Schema.Int) }),
    ]).annotate({ "x-expected": 'a file or { "command": ["go", "run", "./model"] }' }),
    'The path of a driver module (docs/reference/drivers.md), or a program such as `{ command: ["go", "run", "./model"] }` (docs/reference/driver-protocol.md).',
  ),
  actionNames: optional(
    Schema.Literals(["inner", "outer"]),
    "Whether a step of `Close == Set(...)` is named `Close` (outer) or `Set` (inner) (docs/reference/specs.md#actions-that-call-another-action). A driver requires it if the two differ.",
  ),
};

const ASSESSMENT_KEYS = {
  mustReach: optional(
    Names,
    "State predicates and actions, each of which some conforming run must reach. Otherwise `check` and `run` are inconclusive.",
  ),
  mustReject: optional(
    Schema.Array(NegativeRun),
    "Logs that `run` validates as negative tests, in addition to `traces` (docs/reference/config.md#negative-tests).",
  ),
  code: optional(
    Schema.Array(Schema.String),
    "The files, directories or glob patterns in which failures and `drift` look for the code of an action, or `[]` for none. Default: the config file's directory.",
  ),
  mutants: optional(
    Schema.Record(Schema.String, Schema.String),
    "Maps the name of each seeded bug to its description (docs/reference/config.md#mutants).",
  ),
  witnesses: optional(
    Schema.Int.check(Schema.isGreaterThanOrEqualTo(0)),
    "The number of conforming traces whose witnesses `run` verifies with plain TLC (docs/reference/witnesses.md). Default: 0.",
  ),
};

/** The keys of a system, by their heading in the reference. */
export const KEY_GROUPS = {
  "The system and its spec": SPEC_KEYS,
  "Trace validation": TRACE_KEYS,
  "Existing logs": LOG_KEYS,
  "Model-based testing": DRIVER_KEYS,
  "Assessing the tests": ASSESSMENT_KEYS,
};

export const System = Schema.Struct({
  ...SPEC_KEYS,
  ...TRACE_KEYS,
  ...LOG_KEYS,
  ...DRIVER_KEYS,
  ...ASSESSMENT_KEYS,
}).annotate({
  identifier: "SystemConfig",
  description: "A system: its spec, and how to test that the implementation conforms to the spec.",
});

// A blob is only useful as the result of one command, so it is not allowed here.
const REPORTER_NAMES = REPORTERS.filter((name) => name !== "blob");

const Reporter = Schema.String.check(
  Schema.isPattern(new RegExp(`^(?:${REPORTER_NAMES.join("|")})(?:=[\\s\\S]*)?$`, "u")),
).annotate({ "x-expected": `NAME or NAME=FILE, where NAME is one of ${REPORTER_NAMES.join(", ")}` });

export const Global = Schema.Struct({
  edition: optional(Schema.Literal(2027), "The version of the config format. It may be omitted."),
  reporters: optional(
    Schema.Array(Reporter),
    'The reports that every command writes, in the syntax of `--reporter`: `["text", "junit=reports/junit.xml"]`. Default: `["text"]`.',
  ),
}).annotate({
  identifier: "GlobalConfig",
  description: "Settings that apply to all systems in a config file.",
});

/** `spec` and `cfg` may come from the command line instead. readConfig.ts checks when they are required. */
const partialSystem = {
  ...System.fields,
  spec: Schema.optionalKey(System.fields.spec),
};

export const ConfigFile = Schema.Union([
  Schema.Struct({ ...partialSystem, ...Global.fields }).annotate({ identifier: "SingleProject" }),
  Schema.Struct({
    projects: Schema.Array(Schema.Struct(partialSystem)).check(Schema.isMinLength(1)),
    ...Global.fields,
  }).annotate({ identifier: "MultiProject" }),
]).annotate({ title: "tla-conformance config file" });
