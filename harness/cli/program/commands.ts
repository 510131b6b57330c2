import { Argument, type Command, type Option } from "commander";
import type { CommandResult } from "../session/options.ts";
import { COMMAND_EXAMPLES } from "./helpExamples.ts";
import { arrangeOptions, GROUPS } from "./optionGroups.ts";
import { integerParser, parseFraction, parseSimulationSize, parseTimeLimit } from "./optionParsers.ts";
import { LANGUAGE_NAMES } from "../../../languages/language.ts";
import * as shared from "./sharedOptions.ts";

// The definitions of the commands. After changing them, run `npm run schemas`, which generates the tables of
// docs/reference/cli.md.

export const EXAMPLES = `
Examples:
  # Find your spec, and write a config file and a driver
  tla-conformance init

  # Run every check that the config file declares
  tla-conformance run

  # Validate recorded traces against the spec
  tla-conformance check traces/valid

  # Validate a trace, or check a history for linearizability, without a config file
  tla-conformance check run.ndjson --spec Queue.tla --cfg Queue.cfg

  # Explain in full why a trace diverges
  tla-conformance check run.ndjson --verbose

  # Generate tests from the spec's state graph and run them against your code
  tla-conformance replay

Start with docs/tutorial.md. For the options of a command, run tla-conformance help COMMAND.
The config file is conformance.config.ts, .js, .mjs or .json (see docs/reference/config.md).
Exit codes: 0 conforms, 1 diverges, 2 inconclusive (see docs/reference/results.md),
64 usage error, 65 invalid input, 70 tool failure.`;

export interface CommandDefinition {
  readonly name: string;
  /** The text in the list of commands. It fits on one line of 80 columns. */
  readonly summary: string;
  readonly description: string;
  readonly argument?: Argument;
  /** The few options that most users of the command need. The help shows them first, in this order. */
  readonly commonFlags: readonly string[];
  readonly options: readonly Option[];
  readonly allowsUnknownOptions?: boolean;
  /** Imports the command's code, which happens only when the command runs, so that `--help` is fast. */
  readonly load: () => Promise<(...args: never[]) => Promise<CommandResult>>;
}

const { general, coverage, graph, output, random, suite } = GROUPS;

const MAIN_COMMANDS: readonly CommandDefinition[] = [
  {
    name: "init",
    summary: "set up a project",
    description:
      "set up a project: config file, recorder, driver and CI workflow (see docs/reference/init.md)",
    commonFlags: ["--spec", "--cfg", "--log", "--language"],
    options: [
      general(
        "--spec <file>",
        "the TLA+ module or Quint file (default: the one in the config file, the only one that has a cfg, or the only Quint file)",
      ),
      general("--cfg <file>", "the TLC cfg file (default: the one named after the module, or its only one)"),
      general(
        "--log <path>",
        "write only a config file, with a row for each kind of line in this log or directory",
      ).conflicts("language"),
      general("--language <name>", "the project's language (default: detected from its files)").choices(
        LANGUAGE_NAMES,
      ),
      general("--agents", "add the files for coding agents: instructions and the MCP server configuration"),
      general("--vscode", "add a VS Code task that shows failures in the editor"),
      shared.LIBRARY,
      ...shared.QUINT_OPTIONS,
      shared.JSON_OUTPUT,
      shared.MEMORY,
    ],
    load: async () => (await import("../commands/init.ts")).init,
  },
  {
    name: "run",
    summary: "run every check in the config file (the default)",
    description:
      "run every check in the config file: model checking, model-based testing, trace validation and mutation testing (see docs/reference/config.md)",
    commonFlags: ["--project", "--all", "--bail", "--watch", "--verbose"],
    options: [
      general("--all", "include the checks that are marked as slow, and all mutants"),
      general("--bail", "stop at the first check that does not pass"),
      general("--no-mutation", "skip the seeded mutants and the trace mutations"),
      general(
        "--since <commit>",
        "also report what has changed since this commit (default in a GitHub pull request: its base)",
      ),
      shared.WATCH,
      ...shared.TLC_OPTIONS,
      shared.VERBOSE,
      shared.REPORTER,
      shared.COMPACT,
      shared.NO_ADVICE,
      shared.SEED,
      shared.SHARD,
    ],
    load: async () => (await import("../commands/run/run.ts")).run,
  },
  {
    name: "check",
    summary: "validate traces and logs; check linearizability",
    description:
      "validate traces against the spec (see docs/instrumenting.md), and check histories for linearizability (see docs/linearizability.md)",
    argument: new Argument(
      "[paths...]",
      "traces, logs, directories of them, or - for standard input (default: the traces in the config file)",
    ),
    commonFlags: ["--spec", "--cfg", "--config", "--merge", "--verbose", "--watch"],
    options: [
      shared.MERGE,
      shared.NO_MERGE,
      shared.STRICT,
      general(
        "--follow",
        "live checking: validate logs as they grow, until a divergence, Ctrl-C or the end of standard input",
      ),
      general(
        "--keep-going",
        "with --follow, go on after a divergence or an invalid record, and fail at the end",
      ),
      shared.WATCH,
      ...shared.SPEC_OPTIONS,
      ...shared.VALIDATION_OPTIONS,
      shared.EVERY_ORDER,
      coverage("--coverage", "also count how often each action and each branch of the spec is taken"),
      shared.LCOV,
      coverage(
        "--witness <dir>",
        "write a witness behaviour for each conforming run, as ITF and as a module for plain TLC (see docs/reference/witnesses.md)",
      ).conflicts("follow"),
      ...shared.RUN_OPTIONS,
      output(
        "--verbose",
        "list every trace, and explain each divergence in full, with the spec's state before it",
      ),
      shared.REPORTER,
      shared.COMPACT,
      shared.NO_ADVICE,
      shared.SHARD,
    ],
    load: async () => (await import("../commands/check/check.ts")).check,
  },
  {
    name: "replay",
    summary: "run model-based tests against your code",
    description:
      "model-based testing: run every transition of the state graph against an implementation (see docs/model-based-testing.md)",
    commonFlags: ["--driver", "--spec", "--cfg", "--path", "--simulate", "--watch"],
    options: [
      shared.DRIVER,
      general(
        "--path <steps|file>",
        "run only this test path, from a failure or a .path.json file, and show every step",
      ).conflicts(["simulate", "emit", "shard"]),
      shared.MUTANT,
      shared.WATCH,
      ...shared.SPEC_OPTIONS,
      ...shared.GRAPH_LIMITS,
      graph(
        "--negative <which>",
        "how many disabled actions to try as negative tests: all, none or a fraction such as 0.01 (default: all, up to 3 million)",
      ).argParser(parseFraction),
      graph(
        "--walk-steps <n>",
        "the number of steps in the random walks that follow the cover, or 0 for none (default: 50 for each transition and negative test, up to 10,000)",
      )
        .argParser(integerParser(undefined, 0))
        .conflicts(["simulate", "parallel", "path"]),
      random(
        "--simulate <n|time>",
        "test a model that is too large to explore with n random behaviours, or for a time such as 60s, 10m or 1h",
      ).argParser(parseSimulationSize),
      shared.DEPTH,
      random(
        "--parallel",
        "find race conditions: repeatedly run two or three steps concurrently, for --timeout seconds (default: 10)",
      ).conflicts(["simulate", "emit", "shard", "negative"]),
      suite(
        "--emit <kind>",
        "also write a test suite that runs without Java: for vitest, or as JSON for any language",
      )
        .choices(["vitest", "json"])
        .conflicts(["mutant", "simulate", "shard"]),
      suite("--out <dir>", "the output directory for --emit"),
      ...shared.RUN_OPTIONS,
      shared.REPORTER,
      shared.SEED,
      shared.SHARD,
    ],
    load: async () => (await import("../commands/replay/replay.ts")).replay,
  },
];

const RUN_PATHS = 'paths as for check, or one run as "LOG (RUN)"';

const TRACE_OPTIONS = [...shared.SPEC_OPTIONS, ...shared.VALIDATION_OPTIONS, ...shared.RUN_OPTIONS];

const FAILURE_COMMANDS: readonly CommandDefinition[] = [
  {
    name: "debug",
    summary: "step through a trace",
    description: "step through a trace, evaluate expressions and try out edits (see docs/debugging.md)",
    argument: new Argument("[paths...]", RUN_PATHS),
    commonFlags: ["--spec", "--cfg", "--config", "--merge", "--terminal", "--path"],
    options: [
      shared.MERGE,
      shared.NO_MERGE,
      general("--terminal", "use this terminal instead of the browser"),
      general(
        "--path <steps|file>",
        "instead of a trace, run this test path as replay does, and open its first failure",
      ).conflicts(["silent", "maxSilent", "complete", "merge"]),
      shared.DRIVER,
      shared.MUTANT,
      ...TRACE_OPTIONS,
      ...shared.GRAPH_LIMITS,
      shared.SEED,
    ],
    load: async () => (await import("../commands/debug.ts")).debug,
  },
  {
    name: "shrink",
    summary: "minimize a diverging trace or schedule of faults",
    description:
      "reduce a diverging trace to the shortest one that diverges for the same reason (see docs/debugging.md), or a cluster's schedule to the steps that cause a divergence (see docs/reference/clusters.md)",
    argument: new Argument("<paths...>", `${RUN_PATHS}, or a schedule in a .scenario file`),
    commonFlags: ["--spec", "--cfg", "--config", "--merge", "--out"],
    options: [
      shared.MERGE,
      shared.NO_MERGE,
      general(
        "--out <file>",
        "the output file (default: <trace>.shrunk.ndjson in the run directory; for a schedule, a file in regressions/)",
      ),
      general(
        "--time-limit <time>",
        "for a schedule, the total time, such as 90s or 1h (default: 15m)",
      ).argParser(parseTimeLimit),
      shared.MUTANT,
      shared.FORCE,
      ...TRACE_OPTIONS,
      shared.VERBOSE,
    ],
    load: async () => (await import("../commands/shrink.ts")).shrink,
  },
  {
    name: "show",
    summary: "open the HTML report",
    description: "open an HTML report in the browser",
    argument: new Argument("[report]", "the report file (default: the report of the last run)"),
    commonFlags: ["--out-dir"],
    options: [
      general("--out-dir <dir>", "where to look for run directories (default: runs)"),
      shared.JSON_OUTPUT,
    ],
    load: async () => (await import("../commands/show.ts")).show,
  },
];

const SPEC_COMMANDS: readonly CommandDefinition[] = [
  {
    name: "model",
    summary: "model-check the spec with TLC",
    description:
      "model-check a cfg with TLC; by default, the models in the config file, except slow ones (see docs/reference/model-checking.md)",
    commonFlags: ["--spec", "--cfg", "--all", "--timeout"],
    options: [
      general("--all", "include the models that are marked as slow"),
      general(
        "--distributed [address]",
        "use TLC's distributed mode; the address is where workers on other machines reach this one (see docs/reference/model-checking.md)",
      ).hideHelp(),
      ...shared.TLC_OPTIONS,
      shared.VERBOSE,
      shared.REPORTER,
    ],
    load: async () => (await import("../commands/model.ts")).model,
  },
  {
    name: "graph",
    summary: "build the state graph, and find dead actions",
    description:
      "build the state graph, report its size and test paths, and find actions and branches that are never taken (see docs/reference/model-checking.md)",
    commonFlags: ["--spec", "--cfg", "--out", "--max-states"],
    options: [
      general(
        "--out <file>",
        "write the graph to a file: JSON for *.json (for tests in any language), otherwise TLC's dot format",
      ),
      shared.STRICT,
      ...shared.SPEC_OPTIONS,
      ...shared.GRAPH_LIMITS,
      graph(
        "--no-branches",
        "skip the search for branches that are never taken, which explores the model again",
      ),
      random(
        "--simulate <n|time>",
        "instead of the graph, generate n random behaviours (or for a time such as 60s), and report what they cover",
      )
        .argParser(parseSimulationSize)
        .conflicts("out"),
      shared.DEPTH,
      ...shared.RUN_OPTIONS,
      shared.SEED,
    ],
    load: async () => (await import("../commands/graph.ts")).graph,
  },
  {
    name: "types",
    summary: "generate types for the spec's actions and variables",
    description: "generate types for the spec's actions and variables",
    commonFlags: ["--out", "--language"],
    options: [
      general("--out <file>", "the output file"),
      general(
        "--language <name>",
        "the output language (default: inferred from the file extension, or typescript)",
      ).choices(LANGUAGE_NAMES.filter((name) => name !== "javascript")),
      ...shared.TLC_OPTIONS,
    ],
    load: async () => (await import("../commands/types.ts")).types,
  },
];

const TEST_QUALITY_COMMANDS: readonly CommandDefinition[] = [
  {
    name: "coverage",
    summary: "combine the spec coverage of several checks",
    description: "combine the spec coverage of several runs of check --coverage",
    argument: new Argument("<paths...>", "coverage files, or run directories"),
    commonFlags: ["--out", "--lcov"],
    options: [
      general("--out <file>", "add the coverage to this file, creating it if necessary"),
      shared.LCOV,
      shared.JSON_OUTPUT,
    ],
    load: async () => (await import("../commands/coverage.ts")).coverage,
  },
  {
    name: "mutate",
    summary: "measure how many trace mutations are detected",
    description:
      "mutate conforming traces, and measure how many of the mutations are detected (see docs/reference/results.md)",
    argument: new Argument("<paths...>", RUN_PATHS),
    commonFlags: ["--spec", "--cfg", "--config", "--merge", "--min-score"],
    options: [
      shared.MERGE,
      shared.NO_MERGE,
      general("--operators <names>", "comma-separated mutation operators to apply (default: all ten)"),
      general("--limit <n>", "maximum number of mutants per trace and operator (default: 10)"),
      general("--min-score <percent>", "exit with code 1 if the mutation score is below this percentage"),
      general("--out <dir>", "write the surviving, non-equivalent mutants to this directory"),
      ...TRACE_OPTIONS,
      shared.VERBOSE,
      shared.SEED,
    ],
    load: async () => (await import("../commands/mutate.ts")).mutate,
  },
  {
    name: "drift",
    summary: "find code that has changed while the spec has not",
    description:
      "find drift between code and spec: unlinked actions, links to unknown actions, changes to linked code (see docs/ci.md)",
    commonFlags: ["--since", "--strict"],
    options: [
      general(
        "--since <commit>",
        "also report linked code that has changed since this commit while the spec has not",
      ),
      shared.STRICT,
      ...shared.TLC_OPTIONS,
    ],
    load: async () => (await import("../commands/drift.ts")).drift,
  },
];

const OTHER_COMMANDS: readonly CommandDefinition[] = [
  {
    name: "record",
    summary: "run the config file's recorder to produce traces",
    description: "run the config file's recorder to produce traces (see docs/reference/config.md)",
    argument: new Argument("[args...]", "unrecognized options and arguments are passed on to the recorder"),
    allowsUnknownOptions: true,
    commonFlags: ["--out", "--force", "--project", "--seed"],
    options: [
      general("--out <path>", "the output file or directory (default: the run directory)"),
      shared.FORCE,
      shared.MUTANT,
      shared.CONFIG,
      shared.PROJECT,
      shared.JSON_OUTPUT,
      shared.OUT_DIR,
      shared.SEED,
    ],
    load: async () => (await import("../commands/record.ts")).record,
  },
  {
    name: "merge-shards",
    summary: "combine the results of shards into one report",
    description: "combine the results of --shard into one report and one exit code (see docs/ci.md)",
    argument: new Argument("<paths...>", "files, or directories of *.blob files"),
    commonFlags: ["--reporter"],
    options: [shared.REPORTER, shared.JSON_OUTPUT, shared.COMPACT, shared.VERBOSE],
    load: async () => (await import("../commands/merge.ts")).merge,
  },
  {
    name: "mcp",
    summary: "start the MCP server for coding agents",
    description: "start a Model Context Protocol server for coding agents (see docs/reference/agents.md)",
    commonFlags: ["--config", "--project"],
    options: shared.TLC_OPTIONS,
    load: async () => (await import("../mcp/mcp.ts")).mcp,
  },
  {
    name: "doctor",
    summary: "check or install Java and TLC",
    description:
      "check Java, TLC and the cache, and suggest a fix for each problem (see docs/reference/installation.md)",
    commonFlags: ["--install-java", "--install-tlc", "--clear-cache"],
    options: [
      general(
        "--install-tlc [mirror]",
        "download the current TLC and CommunityModules, from GitHub or from a URL or directory, and pin them in tlc.lock.json",
      ),
      general("--install-java", "download a JRE into the cache directory first (asks for confirmation)"),
      general("--yes", "skip the confirmation for --install-java"),
      general("--clear-cache", "clear the cache first"),
      shared.CONFIG,
      shared.JSON_OUTPUT,
      shared.TLA2TOOLS,
    ],
    load: async () => (await import("../commands/doctor.ts")).doctor,
  },
];

/** All commands by their heading in the help, the common ones first. */
export const COMMAND_GROUPS: Readonly<Record<string, readonly CommandDefinition[]>> = {
  "Main commands:": MAIN_COMMANDS,
  "Understand a failure:": FAILURE_COMMANDS,
  "Work on the spec:": SPEC_COMMANDS,
  "Assess your tests:": TEST_QUALITY_COMMANDS,
  "Other commands:": OTHER_COMMANDS,
};

export const COMMAND_NAMES: readonly string[] = [
  ...Object.values(COMMAND_GROUPS).flatMap((definitions) => definitions.map(({ name }) => name)),
  "help",
];

/**
 * Turns a lazily imported command into a commander action. The command receives its arguments, its options
 * and a `CommandContext`.
 */
type CreateAction = (load: CommandDefinition["load"]) => (...args: readonly unknown[]) => Promise<void>;

/** Registers all subcommands with their options and help texts. */
export const addCommands = (program: Command, createAction: CreateAction): void => {
  // Arguments are left to the help of each command, so that every summary fits next to its name.
  program.configureHelp({ subcommandTerm: (command) => command.name() });
  for (const [heading, definitions] of Object.entries(COMMAND_GROUPS)) {
    program.commandsGroup(heading);
    for (const definition of definitions) {
      const { name, summary, description, argument, options, allowsUnknownOptions, load } = definition;
      const command = program
        .command(name, { isDefault: name === "run" })
        .summary(summary)
        .description(description)
        .allowUnknownOption(allowsUnknownOptions === true)
        .addHelpOption(shared.HELP)
        .action(createAction(load));
      if (argument !== undefined) command.addArgument(argument);
      for (const option of arrangeOptions(options, definition.commonFlags)) command.addOption(option);
      const examples = COMMAND_EXAMPLES[name];
      if (examples !== undefined) command.addHelpText("after", examples);
    }
  }
  program.helpCommand("help [command]", "show the options and examples of a command");
};
