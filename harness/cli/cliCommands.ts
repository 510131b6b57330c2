import { type Command, InvalidArgumentError, Option } from "commander";
import { LANGUAGES } from "../../languages/languages.ts";
import type { Shard } from "../shard.ts";
import { parseReporter, reporterHelp, REPORTERS, type Reporter } from "../report/reporter.ts";
import { MOST_NUMBER, MOST_STEPS, type CommandResult } from "./options.ts";

// A command's code is loaded when it runs: help must appear at once.

export const EXAMPLES = `
Examples:
  tla-conformance                                      everything that the project file declares
  tla-conformance check traces/valid                   are these traces behaviours of the spec?
  tla-conformance check run.ndjson --spec Queue.tla --cfg Queue.cfg    without a project file
  tla-conformance explain run.ndjson                   why not?
  tla-conformance replay                               the state graph against the implementation

The project file is conformance.config.ts, .js, .mjs or .json; docs/projectFile.md.
Exit codes: 0 conforms, 1 diverges, 2 inconclusive (docs/verdicts.md), 64 usage, 65 bad input, 70 tool failure.`;

/** All subcommands, with their options and help. */
export const addCommands = (program: Command, perform: Perform): void => {
  addChecks(program, perform);
  addResults(program, perform);
  addTraceTools(program, perform);
  addModels(program, perform);
  addReplay(program, perform);
  addCode(program, perform);
  addSetup(program, perform);
  addTools(program, perform);
};

const CHECK_EXAMPLE = `
Examples: which rows of the spec did these traces never take? the same, kept, and no warning allowed;
the network may lose messages; one file a node; a cluster that is running
  tla-conformance check traces/valid --coverage
  tla-conformance check traces/valid --strict --coverage-out all.json --lcov spec.info
  tla-conformance check run.ndjson --spec Net.tla --cfg Net.cfg --silent Lose --max-silent 4
  tla-conformance check --merge s1.ndjson s2.ndjson s3.ndjson --config conformance.config.json
  tla-conformance check --follow "logs/*.log"
A branch is a way through \\/, IF or CASE in an action, also inside the operators it applies.`;

const addChecks = (program: Command, perform: Perform): void => {
  reporting(sharding(watching(seeded(verbose(common(program.command("run", { isDefault: true })))))))
    .description(
      "everything that the project file declares: models, fresh traces, validation, replay, self-test",
    )
    .option("--all", "include what is slow")
    .option(
      "--since <commit>",
      "also say what is new since then (default in a pull request on GitHub: its base)",
    )
    .action(perform(async () => (await import("./run.ts")).run));
  reporting(sharding(watching(declaring(verbose(program.command("check"))))))
    .description("validate traces: files, or folders of *.ndjson")
    .argument("[paths...]", "default: the traces of the project file")
    .option("--coverage", "also count how often each action of the spec and each of its branches was taken")
    .option("--coverage-out <file>", "add the coverage to a file, which need not be there yet")
    .option("--lcov <file>", "write the coverage line by line, as lcov and genhtml read it")
    .option("--strict", "exit 1 if there is any warning (docs/verdicts.md)")
    .option("--merge", "the files named, and those of each folder, are one run each: one file a node, say")
    .option("--every-order", "the logs are one run, and each order that they allow must fit")
    .option("--follow", "judge the logs of one run while they grow, until an event does not fit or Ctrl-C")
    .addOption(
      new Option(
        "--witness <dir>",
        "write each conforming run's behaviour as ITF, and as a module that plain TLC checks (docs/witness.md)",
      ).conflicts("follow"),
    )
    .addHelpText("after", CHECK_EXAMPLE)
    .action(perform(async () => (await import("./check.ts")).check));
  declaring(verbose(program.command("explain")))
    .description("why a trace diverges: event, frontier, false conjunct, values")
    .argument("<traces...>")
    .option("--merge", "the files named, and those of each folder, are one run each")
    .option("--every-order", "the logs are one run, and each order that they allow must fit")
    .option("--strict", "exit 1 if there is any warning, too")
    .action(perform(async () => (await import("./check.ts")).explain));
};

const MERGE_EXAMPLE = `
Examples: five machines share a check, and one puts their results together
  tla-conformance check traces --shard 1/5             on the first machine; 2/5 on the second, and so on
  tla-conformance merge runs/shards --reporter junit=junit.xml
It needs neither Java nor the traces. Every shard must be there, with the same files (docs/commandLine.md).`;

const COVERAGE_EXAMPLE = `
Examples: what did these checks take of the spec, all together?
  tla-conformance coverage runs
  tla-conformance coverage monday.json tuesday.json --lcov spec.info --out all.json
A folder stands for its coverage.json, or for those of the folders in it.`;

/** Commands that put the results of others together. */
const addResults = (program: Command, perform: Perform): void => {
  reporting(verbose(program.command("merge")))
    .description("put together what several machines have found with --shard: one report, one exit code")
    .argument("<paths...>", "files, or folders of *.blob")
    .option("--json", "one JSON document on stdout, nothing else")
    .addHelpText("after", MERGE_EXAMPLE)
    .action(perform(async () => (await import("./merge.ts")).merge));
  program
    .command("coverage")
    .description("add up what several checks with --coverage have covered of one spec")
    .argument("<paths...>")
    .option("--lcov <file>", "write it line by line, as lcov and genhtml read it")
    .option("--out <file>", "add it to a file, which need not be there yet")
    .option("--json", "one JSON document on stdout, nothing else")
    .addHelpText("after", COVERAGE_EXAMPLE)
    .action(perform(async () => (await import("./coverage.ts")).coverage));
};

const MUTATE_EXAMPLES = `
Examples: how much would these traces notice?
  tla-conformance mutate traces/valid --seed 7
  tla-conformance mutate run.ndjson --spec Queue.tla --cfg Queue.cfg --operators value,argument --limit 50 --out survivors
A survivor is a trace with a mistake that the spec still allows; docs/verdicts.md says how to read the score.`;

const SHRINK_EXAMPLE = `
Example: the shortest trace that diverges for the same reason
  tla-conformance shrink traces/invalid/votes-twice.ndjson --out shorter.ndjson
It drops what comes after the divergence, nodes, ways back to the same states, events and logged values, and looks for a
shorter behaviour of the spec in the place of what comes before. Ctrl-C keeps the best so far. It is made for reading: your program may not
be able to take these steps.`;

const DEBUG_EXAMPLES = `
Examples: why does this trace diverge, and what else could have happened? the same from a script
  tla-conformance debug run.ndjson
  echo "steps" | tla-conformance debug run.ndjson --spec Queue.tla --cfg Queue.cfg
It starts at the event that does not fit. Write help there; docs/report.md shows a session.`;

const addTraceTools = (program: Command, perform: Perform): void => {
  declaring(seeded(verbose(program.command("mutate"))))
    .description("make mistakes in conforming traces: which would go unnoticed, and how many?")
    .argument("<paths...>")
    .option("--operators <names>", "only these, joined by commas (default: all ten)")
    .option("--limit <n>", "mutants of each trace by each operator (default 10)")
    .option("--min-score <percent>", "exit 1 when a smaller share is noticed")
    .option("--out <dir>", "write the survivors that are not equivalent to their originals")
    .addHelpText("after", MUTATE_EXAMPLES)
    .action(perform(async () => (await import("./mutate.ts")).mutate));
  declaring(verbose(program.command("shrink")))
    .description("the shortest trace that still diverges for the same reason")
    .argument("<trace>")
    .option("--out <file>", "the file to write (default: <trace>.shrunk.ndjson in the run folder)")
    .option("--force", "replace an existing file")
    .addHelpText("after", SHRINK_EXAMPLE)
    .action(perform(async () => (await import("./shrink.ts")).shrink));
  declaring(program.command("debug"))
    .description("explore a trace: its states, the steps that are possible there, and changes to it")
    .argument("<trace>")
    .option("--terminal", "at a prompt in this terminal")
    .addHelpText("after", DEBUG_EXAMPLES)
    .action(perform(async () => (await import("./debug.ts")).debug));
};

const MODEL_EXAMPLES = `
Examples: a configuration; the same with workers on several machines, of which this one has the address 192.168.1.5
  tla-conformance model --cfg MC.cfg
  tla-conformance model --cfg MC.cfg --distributed 192.168.1.5 --timeout 86400
It prints the command for the other machines. They need no password: use --distributed with an address only in networks
that you trust. docs/graphs.md says what this mode cannot check.`;

const GRAPH_EXAMPLES = `
Examples: what does the spec do, and what in it never happens? only so far; by chance, for five servers
  tla-conformance graph --spec Queue.tla --cfg Queue.cfg --strict
  tla-conformance graph --project published --max-depth 12 --no-branches
  tla-conformance graph --project published --cfg simulate-five-servers --simulate 100 --depth 100
A graph is kept, so that the next command need not explore it; docs/graphs.md.`;

const addModels = (program: Command, perform: Perform): void => {
  reporting(verbose(common(program.command("model"))))
    .description("model-check a configuration, or a target's quick ones")
    .option("--all", "all of the target's configurations")
    .option("--distributed [address]", "TLC's distributed mode, with the address of this machine for others")
    .addHelpText("after", MODEL_EXAMPLES)
    .action(perform(async () => (await import("./model.ts")).model));
  seeded(limiting(common(program.command("graph"))))
    .description("the state graph with parameters on its edges, its figures, its cover")
    .option(
      "--out <file>",
      "write the graph: *.json for programs and tests in any language, else dot, as TLC does",
    )
    .option(
      "--no-branches",
      "do not look for branches of actions that no step takes, which takes a run of TLC",
    )
    .option("--strict", "exit 1 if there is any warning: actions and branches that are never taken, too")
    .addOption(
      new Option(
        "--simulate <n>",
        "not the graph, but n random behaviours: what they take, and what none of them ever could",
      )
        .argParser(wholeNumber())
        .conflicts("out"),
    )
    .option("--depth <n>", "steps of a random behaviour (default: 100)", wholeNumber(MOST_STEPS))
    .addHelpText("after", GRAPH_EXAMPLES)
    .action(perform(async () => (await import("./graph.ts")).graph));
};

const REPLAY_EXAMPLES = `
Examples: a system of the project file; any other; as tests that need no Java; larger models; a bug; races
  tla-conformance replay --project election
  tla-conformance replay --spec Queue.tla --cfg Queue.cfg --driver driver.mjs
  tla-conformance replay --spec Queue.tla --cfg Queue.cfg --driver driver.mjs --emit vitest --out tests/model
  tla-conformance replay --project election --cfg simulate-five-servers --simulate 100 --depth 100 --seed 1
  tla-conformance replay --project election --cfg three-servers --max-states 20000
  tla-conformance replay --project election --mutant votes-in-the-past
  tla-conformance replay --spec Queue.tla --cfg Queue.cfg --driver "python3 model.py" --parallel --timeout 60
Each failure names the command that follows its path again (--path); docs/replay.md.
Where a limit cuts the graph off (--max-states, --max-depth, --timeout, --memory), the verdict is inconclusive, and the report
names the command that looks further at random (--simulate); docs/graphs.md.`;

const addReplay = (program: Command, perform: Perform): void => {
  reporting(sharding(watching(seeded(limiting(common(program.command("replay")))))))
    .description("replay the state graph of a model against an implementation")
    .option("--mutant <name>", "replay against a deliberate bug")
    .option(
      "--driver <file>",
      "drives your implementation: a .mjs, .js or .ts module, or a command (docs/replay.md)",
    )
    .option(
      "--negative <which>",
      "ask for all or none of the steps that the spec does not have, or a share: 0.01 (default: all, up to 3 million)",
      share,
    )
    .addOption(
      new Option(
        "--path <steps>",
        "follow this one path and print every step; each failure names its path",
      ).conflicts(["random", "simulate", "emit", "shard"]),
    )
    .addOption(
      new Option(
        "--emit <kind>",
        "also write a suite that replays the graph without Java: for vitest, or as data for any language",
      )
        .choices(["vitest", "json"])
        .conflicts(["mutant", "random", "simulate", "shard"]),
    )
    .option("--out <dir>", "with --emit: the suite's folder")
    .addOption(
      new Option("--simulate <n>", "n random behaviours of the model, which may be too large for a graph")
        .argParser(wholeNumber())
        .conflicts(["random", "shard"]),
    )
    .addOption(
      new Option("--random <n>", "n random walks through the graph; a failing one is made as short as can be")
        .argParser(wholeNumber())
        .conflicts("shard"),
    )
    .addOption(
      new Option(
        "--parallel",
        "find races: two or three steps at the same time, again and again, for 10 seconds or as --timeout says",
      ).conflicts(["random", "simulate", "emit", "shard", "negative"]),
    )
    .option("--depth <n>", "steps of a random behaviour or walk (default: 100)", wholeNumber(MOST_STEPS))
    .addHelpText("after", REPLAY_EXAMPLES)
    .action(perform(async () => (await import("./replay.ts")).replay));
};

const RECORD_EXAMPLES = `
Examples: what the recorder does by default; with arguments of its own; with a deliberate bug
  tla-conformance record --seed 7 --out traces/fresh
  tla-conformance record --random --nodes 3 --faults --out runs/random.ndjson
  tla-conformance record --mutant votes-twice --random --out runs/wrong.ndjson
The arguments are those of your recorder; docs/projectFile.md says how it gets them.`;

const DRIFT_EXAMPLE = `
Examples: does the code still name the actions of the spec? what has changed on this branch?
  tla-conformance drift
  tla-conformance drift --since main --strict
Code names an action by the comment "tla: Acquire" at a function, in any language, or by a call of the recorder.`;

/** Commands about the implementation. */
const addCode = (program: Command, perform: Perform): void => {
  choosing(program.command("record"))
    .description("have the project's recorder run the implementation and write traces")
    .argument("[args...]", "options that this command does not know: the recorder gets them")
    .allowUnknownOption()
    .option("--mutant <name>", "run with a deliberate bug that the project file declares")
    .option("--out <path>", "the trace's file, or a folder (default: the run folder)")
    .option("--force", "replace existing files")
    .option("--seed <n>", "seed of everything random (default: 1)")
    .addHelpText("after", RECORD_EXAMPLES)
    .action(perform(async () => (await import("./record.ts")).record));
  common(program.command("drift"))
    .description(
      "actions that no code names, code that names none of the spec's, and linked code that has changed",
    )
    .option("--since <commit>", "also report linked code that has changed since then, while the spec has not")
    .option("--strict", "exit 1 if there is any warning")
    .addHelpText("after", DRIFT_EXAMPLE)
    .action(perform(async () => (await import("./drift.ts")).drift));
};

const INIT_EXAMPLES = `
Examples: in a project with a spec; which one, where there are several
  tla-conformance init
  tla-conformance init --spec spec/Queue.tla --cfg spec/Queue.cfg
  tla-conformance init --agents
It writes a project file, a recorder and a driver for your spec's actions, a workflow for GitHub, and adds a script to package.json.
It never changes a file that is there.`;

const TYPES_EXAMPLE = `
Examples: a file that your recorder and driver import, so that a renamed action no longer compiles
  tla-conformance types --out src/spec.ts
  tla-conformance types --out conformance/spec.go
Without --out it writes the file that the project file names (types), or to stdout.`;

const addSetup = (program: Command, perform: Perform): void => {
  program
    .command("init")
    .description("set up this project: project file, recorder, driver, workflow")
    .option("--spec <file>", "the TLA+ module (default: the only one with a configuration)")
    .option("--cfg <file>", "its TLC configuration (default: the one of the same name)")
    .addOption(libraryOption())
    .addOption(
      new Option(
        "--language <name>",
        "what the project is written in (default: what its files show)",
      ).choices(LANGUAGES.map(({ name }) => name)),
    )
    .option("--agents", "only write what coding agents read: instructions, and how to start mcp")
    .option("--json", "one JSON document on stdout, nothing else")
    .addHelpText("after", INIT_EXAMPLES)
    .action(perform(async () => (await import("./init.ts")).init));
  common(program.command("types"))
    .description("the names of the spec as types, for TypeScript and other languages")
    .option("--out <file>", "the file to write")
    .addOption(
      new Option("--language <name>", "default: what the file's name says, or typescript").choices(
        LANGUAGES.flatMap(({ name, types }) => (types === undefined ? [] : [name])),
      ),
    )
    .addHelpText("after", TYPES_EXAMPLE)
    .action(perform(async () => (await import("./types.ts")).types));
};

const MCP_EXAMPLE = `
Example: how a coding agent starts it, in a file such as .mcp.json
  { "mcpServers": { "tla-conformance": { "command": "npx", "args": ["tla-conformance", "mcp"] } } }
It reads only files of the project, and runs only what the project file names (docs/agents.md).`;

const addTools = (program: Command, perform: Perform): void => {
  common(program.command("mcp"))
    .description(
      "answer a coding agent: judge and explain logs, look into states, replay (Model Context Protocol)",
    )
    .addHelpText("after", MCP_EXAMPLE)
    .action(perform(async () => (await import("./mcp/mcp.ts")).mcp));
  program
    .command("show")
    .description("open an HTML report in the browser")
    .argument("[report]", "the file (default: that of the last run)")
    .option("--out-dir <dir>", "where run keeps its folders (default: runs)")
    .option("--json", "one JSON document on stdout, nothing else")
    .action(perform(async () => (await import("./show.ts")).show));
  program
    .command("doctor")
    .description("Java, TLC, versions, features, cache; one line of repair each")
    .option("--json", "one JSON document on stdout, nothing else")
    .option("--tla2tools <path>", "the tla2tools.jar to use")
    .option("--clear-cache", "first forget all verdicts that checks have kept")
    .option("--install-java", "first download a JRE into this tool's own cache, after a question")
    .option("--yes", "with --install-java: do not ask")
    .action(perform(async () => (await import("./doctor.ts")).doctor));
};

/** For commands that follow traces: what their events stand for. */
const declaring = (command: Command): Command =>
  common(command)
    .option("--silent <names>", "actions of the spec that no event logs, joined by commas")
    .option("--max-silent <n>", "silent steps before one event; then a part of the verdict (default 3)")
    .addOption(searchOption());

const searchOption = (): Option =>
  new Option(
    "--search <mode>",
    "exhaustive turns off every reduction: slower, with the same verdicts",
  ).choices(["default", "exhaustive"]);

/** For commands on a state graph: how much of it to explore. */
const limiting = (command: Command): Command =>
  command
    .option(
      "--max-states <n>",
      "stop TLC there; the rest is reported, and the verdict inconclusive (default: 2000000)",
      wholeNumber(),
    )
    .option("--max-depth <n>", "only what lies within n steps of an initial state", wholeNumber());

/** Runs a command: it gets its arguments and options as commander gives them, and a `CommandContext`. */
type Perform = (load: () => Promise<(...given: never[]) => Promise<CommandResult>>) => Action;

type Action = (...given: readonly unknown[]) => Promise<void>;

/** Which system a command is about, and where its output goes. */
const choosing = (command: Command): Command =>
  command
    .option("--project <name>", "a system of the project file (default: the first; run: all of them)")
    .option("--config <file>", "the project file (default: conformance.config.* of this folder or one above)")
    .option("--json", "one JSON document on stdout, nothing else")
    .option(
      "--out-dir <dir>",
      "every run keeps its files in a new folder below this one: <time>-<command> (default: runs)",
    );

const libraryOption = (): Option =>
  new Option(
    "--library <path>",
    "a folder or jar with further modules (CommunityModules-deps.jar), whose classes TLC may run; may be repeated",
  ).argParser((path: string, others?: readonly string[]) => [...(others ?? []), path]);

/** Options of every command that runs TLC. */
const common = (command: Command): Command =>
  choosing(command)
    .option("--spec <file>", "a TLA+ module, without a project file")
    .option("--cfg <file>", "a TLC configuration; its name alone where it stands beside the project's spec")
    .addOption(libraryOption())
    .option("--jobs <n>", "parallel runs of TLC, or workers of one (default: cores)")
    .option(
      "--timeout <seconds>",
      "limit of one run of TLC, not of the command (default: 600); a trace that needs more is inconclusive",
    )
    .option("--memory <mib>", "heap of one TLC run (default: 2048)")
    .option("--no-cache", "ask TLC everything anew, and keep nothing (docs/commandLine.md)")
    .option("--tla2tools <path>", "the tla2tools.jar to use");

/** For commands with something random in them. */
const seeded = (command: Command): Command =>
  command.option("--seed <n>", "seed of everything random (default: 1)");

/** For commands that judge something. */
const reporting = (command: Command): Command =>
  command.option(
    "--reporter <name[=file]>",
    `on stdout or in a file; may be repeated (default: text, in GitHub Actions also github): ${reporterHelp()}`,
    readReporter,
  );

/** For commands whose work several machines can share. */
const sharding = (command: Command): Command =>
  command.addOption(
    new Option(
      "--shard <n/of>",
      "only one part of the work, such as 2/5; merge puts all together (docs/commandLine.md)",
    )
      .argParser(readShard)
      .conflicts("watch"),
  );

/** For commands that people run while they edit. */
const watching = (command: Command): Command =>
  command.addOption(new Option("--watch", "run again whenever a file changes").conflicts("json"));

/** For commands that can print more. */
const verbose = (command: Command): Command => command.option("--verbose", "say more");

// Values that commander refuses before a command starts.

/** For options that take a whole number of at least 1. */
export const wholeNumber =
  (most = MOST_NUMBER) =>
  (text: string): number => {
    const value = Number(text);
    if (/^\d+$/.test(text) && value >= 1 && value <= most) return value;
    throw new InvalidArgumentError(`It takes a whole number from 1 to ${most}.`);
  };

/** For an option that takes all, none or a share. */
export const share = (text: string): number => {
  const value = text === "all" ? 1 : text === "none" ? 0 : Number(text);
  if (value === 1 || value === 0 || /^0?\.\d+$/.test(text)) return value;
  throw new InvalidArgumentError("It takes all, none or a share such as 0.01.");
};

const MOST_SHARDS = 1000;

/** Reads `--shard 2/5`. */
const readShard = (text: string): Shard => {
  const [, index = 0, of = 0] = (/^(\d+)\/(\d+)$/.exec(text) ?? []).map(Number);
  if (index >= 1 && index <= of && of <= MOST_SHARDS) return { index, of };
  throw new InvalidArgumentError("It takes a number and how many there are: 2/5 is the second of five.");
};

/** Reads one `--reporter`, and adds it to the others. */
const readReporter = (text: string, others: readonly Reporter[] = []): readonly Reporter[] => {
  const reporter = parseReporter(text);
  if (reporter === null) throw new InvalidArgumentError(`Reporters are ${REPORTERS.join(", ")}.`);
  if (reporter.name === "blob" && reporter.file === undefined)
    throw new InvalidArgumentError("A blob goes to a file: blob=FILE.");
  return [...others, reporter];
};
