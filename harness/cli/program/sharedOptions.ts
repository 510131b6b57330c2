import { formatReporterHelp } from "../../report/reporter.ts";
import { MAX_RANDOM_DEPTH } from "../session/options.ts";
import { GROUPS } from "./optionGroups.ts";
import {
  integerParser,
  parseInvariantName,
  parseProblemCode,
  parseReporterOption,
  parseShard,
} from "./optionParsers.ts";

// The options that several commands accept. Each is one object, so the reference can state it once.

const { general, validation, coverage, graph, random, spec, quint, output, execution } = GROUPS;

export const STRICT = general("--strict", "exit with code 1 on any warning (see docs/reference/results.md)");
export const MERGE = general(
  "--merge",
  "merge the named files into one run; each directory is a separate run",
);
export const NO_MERGE = general("--no-merge", "validate each file as a run of its own");
export const WATCH = general("--watch", "rerun whenever a spec, trace, log or program changes").conflicts(
  "json",
);
export const DRIVER = general("--driver <file>", "the driver: a .mjs, .js or .ts module, or a command");
export const MUTANT = general(
  "--mutant <name>",
  "enable a mutant (seeded bug) that the config file declares",
);
export const FORCE = general("--force", "overwrite existing files");

export const EVERY_ORDER = validation(
  "--every-order",
  "merge the logs into one run, and require every interleaving that they allow to match the spec",
);

/** The options of every command that validates traces. */
export const VALIDATION_OPTIONS = [
  validation(
    "--silent <names>",
    "comma-separated actions of the spec that are never logged (see docs/unlogged-actions.md)",
  ),
  validation(
    "--max-silent <n>",
    "maximum number of silent steps before each event; the verdict assumes this bound",
  ),
  validation(
    "--complete",
    "nothing happens after the last event, so a pending liveness property is a divergence (see docs/obligations.md)",
  ),
  validation(
    "--search <mode>",
    "exhaustive disables all search reductions; it is slower, and more often inconclusive",
  ).choices(["default", "exhaustive"]),
];

export const LCOV = coverage("--lcov <file>", "write line coverage of the spec in lcov format");

/** The options that limit how much of the state graph is explored. */
export const GRAPH_LIMITS = [
  graph(
    "--max-states <n>",
    "stop exploring after n states; a truncated graph makes the verdict inconclusive (default: 2000000)",
  ).argParser(integerParser()),
  graph("--max-depth <n>", "explore only states within n steps of an initial state").argParser(
    integerParser(),
  ),
];

export const DEPTH = random(
  "--depth <n>",
  "number of steps in a random behaviour (default: 100, or 300 with a time)",
).argParser(integerParser(MAX_RANDOM_DEPTH));

export const CONFIG = spec(
  "--config <file>",
  "the config file (default: conformance.config.* in the current directory or a parent)",
);
export const PROJECT = spec(
  "--project <name>",
  "the system to use from the config file (default: the first; for run, all of them)",
);
export const LIBRARY = spec(
  "--library <path>",
  "an additional directory or jar with modules; TLC may run its classes (repeatable)",
).argParser((path: string, previous?: readonly string[]) => [...(previous ?? []), path]);

export const JSON_OUTPUT = output("--json", "print only a JSON document on stdout");
export const COMPACT = output(
  "--compact",
  "like --json, but list only one example of each cause instead of every trace",
)
  .implies({ json: true })
  .conflicts("watch");
export const REPORTER = output(
  "--reporter <name[=file]>",
  `report format, written to stdout or to a file (repeatable; default: text, plus github in GitHub Actions): ${formatReporterHelp()}`,
).argParser(parseReporterOption);
export const VERBOSE = output("--verbose", "print more detail");
export const OUT_DIR = output(
  "--out-dir <dir>",
  "where to create the run directory, <time>-<command> (default: runs)",
);

export const NO_ADVICE = execution(
  "--no-advice",
  "after a mismatch, skip trying whether silent or start would help (up to 30 seconds)",
);
export const SEED = execution("--seed <n>", "the seed for all random choices (default: 1)");
export const SHARD = execution(
  "--shard <n/of>",
  "run one shard of the work, such as 2/5, for merge-shards (see docs/ci.md)",
)
  .argParser(parseShard)
  .conflicts("watch");
export const MEMORY = execution("--memory <mib>", "heap size per TLC run (default: 2048)");
export const TLA2TOOLS = execution("--tla2tools <path>", "the tla2tools.jar to use");

/** The options that replace the cfg for a Quint spec. */
export const QUINT_OPTIONS = [
  quint("--main <module>", "the main module (default: the only module, or the one named like the file)"),
  quint("--init <action>", "the initializer (default: init)"),
  quint("--step <action>", "the step action (default: step)"),
  quint(
    "--invariant <name>",
    "a val or an expression to check in every state (repeatable; default: only those declared with the keyword invariant)",
  ).argParser((name: string, previous?: readonly string[] | false) => [...(previous || []), name]),
  Object.assign(
    quint(
      "--invariants <names...>",
      "like --invariant, for several space-separated names; put files before it, or after --",
    ).argParser(parseInvariantName),
    // Both options add to one list.
    { attributeName: () => "invariant" },
  ),
  quint("--no-invariant", "check no invariants"),
];

/** The options that select the spec. */
export const SPEC_OPTIONS = [
  spec("--spec <file>", "the TLA+ module or Quint file; no config file applies, unless --config names one"),
  spec("--cfg <file>", "the TLC cfg file; a bare name refers to a cfg next to the project's spec"),
  CONFIG,
  PROJECT,
  LIBRARY,
  spec("--acknowledge <code>", "accept the warnings or doubts with this code (repeatable)").argParser(
    parseProblemCode,
  ),
  ...QUINT_OPTIONS,
];

/** The options for the output and the limits of a command that runs TLC. */
export const RUN_OPTIONS = [
  JSON_OUTPUT,
  OUT_DIR,
  execution(
    "--timeout <seconds>",
    "time limit per TLC run, not for the whole command; a trace that exceeds it is inconclusive (default: 600)",
  ),
  MEMORY,
  execution(
    "--jobs <n>",
    "number of parallel TLC runs, or of workers in a single run (default: number of cores; run leaves one to your code)",
  ),
  execution("--no-cache", "neither read nor write the cache"),
  TLA2TOOLS,
];

export const TLC_OPTIONS = [...SPEC_OPTIONS, ...RUN_OPTIONS];

export const HELP = output("-h, --help", "show this help");
