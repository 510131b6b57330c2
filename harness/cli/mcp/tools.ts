import { mkdirSync, readdirSync, statSync } from "node:fs";
import path from "node:path";
import pLimit from "p-limit";
import { findTraces } from "../../../traces/files/findTraces.ts";
import type { StateChange, State } from "../../debug/protocol.ts";
import type { Debugger } from "../../debug/debugger.ts";
import { isPathFileName, readPathFile } from "../../replay/simulation/pathFile.ts";
import { isInside, realPath, tryOrNull } from "../../common/files.ts";
import { joinLines } from "../../report/lines.ts";
import { formatCoverage } from "../../report/text/coverageText.ts";
import { toDisplayed } from "../../report/display.ts";
import { pluralize, truncateText, truncateAroundDifference } from "../../common/text.ts";
import { catchProblems, usageError, orFail } from "../session/command.ts";
import type { CommandContext, CommandResult, CommonOptions } from "../session/options.ts";
import type { InputOptions } from "../commands/check/findInput.ts";
import { splitRunName } from "../session/namedRun.ts";
import { expandGlobs } from "../session/userFiles.ts";
import type { InputName, ToolArguments } from "./inputs.ts";
import { resultToResponse, problemsToResponse, type ToolResponse } from "./responses.ts";
import { removeTemporary } from "../../tlc/removeTemporary.ts";

/** An MCP tool that an agent can call. */
export interface Tool {
  readonly name: string;
  readonly description: string;
  readonly input: readonly InputName[];
  /** Whether the tool runs the implementation that the config file names. */
  readonly runsProgram?: boolean;
  readonly handle: (args: ToolArguments, context: CommandContext) => Promise<ToolResponse>;
}

export type ToolExecutor = (
  tool: Tool,
  args: ToolArguments,
  context: CommandContext,
) => Promise<ToolResponse>;

interface ToolHooks {
  /** Runs a call when its turn has come, by default in this process. */
  readonly execute?: ToolExecutor;
  /** Called before a tool loads the project. */
  readonly beforeLoad?: () => Promise<void>;
}

/** The number of recent requests whose TLC files are retained, because responses may refer to them. */
const MAX_RETAINED_RUNS = 10;

/**
 * Creates the tools for the project in `root`. They write to `tempDirectory`, unless the user has passed
 * `--out-dir`.
 */
export const createTools = (
  options: CommonOptions,
  root: string,
  tempDirectory: string,
  { execute = (tool, args, context) => tool.handle(args, context), beforeLoad }: ToolHooks = {},
) => {
  const debuggerCache = createDebuggerCache(
    options,
    root,
    path.join(tempDirectory, `debug-${process.pid}`),
    beforeLoad,
  );
  const runCommand = createCommandRunner(options, root, tempDirectory, beforeLoad);
  const traceTools = createTraceTools(runCommand, createEventInspector(debuggerCache, root));
  return {
    all: [traceTools, createModelTools(runCommand)].flatMap((group) => serializeTools(group, execute)),
    close: debuggerCache.close,
  };
};

type CommandRunner = ReturnType<typeof createCommandRunner>;

/**
 * Returns a function that handles a request by running a command, after checking that all its files are
 * inside the project.
 */
const createCommandRunner = (
  options: CommonOptions,
  root: string,
  tempDirectory: string,
  beforeLoad: ToolHooks["beforeLoad"],
) => {
  const onFiles = (files: readonly string[]): void => requireRealPathsInside(root, files);
  return async (
    { paths = [], cfg, merge, path: pathText }: ToolArguments,
    command: (paths: readonly string[], options: InputOptions) => Promise<CommandResult>,
    toResponse: (result: CommandResult) => ToolResponse = resultToResponse,
  ): Promise<ToolResponse> => {
    // An earlier request may have saved the path in its run directory.
    const pathFiles = (await filesOfPath(pathText)).filter(
      (file) => !isInside(tempDirectory, path.resolve(file)),
    );
    await requireInsideProject(root, paths.concat(cfg ?? [], pathFiles));
    await beforeLoad?.();
    const requestCount = claimRequestNumber(tempDirectory);
    const outDir = options.outDir ?? path.join(tempDirectory, String(requestCount));
    await removeTemporary(path.join(tempDirectory, String(requestCount - MAX_RETAINED_RUNS)));
    return toResponse(await command(paths, { ...options, outDir, cfg: cfg ?? options.cfg, merge, onFiles }));
  };
};

/** The numbers are kept as directories, so that they continue when a worker is replaced. */
const claimRequestNumber = (tempDirectory: string): number => {
  const names = tryOrNull(() => readdirSync(tempDirectory)) ?? [];
  let number = Math.max(0, ...names.map(Number).filter(Number.isInteger)) + 1;
  while (mkdirSync(path.join(tempDirectory, String(number)), { recursive: true }) === undefined) number += 1;
  return number;
};

/** Returns a function that handles a request by opening the debugger at an event of a trace. */
const createEventInspector =
  (debuggerCache: ReturnType<typeof createDebuggerCache>, root: string) =>
  async (
    { trace = "", merge, event }: ToolArguments,
    context: CommandContext,
    inspect: (eventState: EventState) => Promise<ToolResponse>,
  ) => {
    await requireInsideProject(root, [trace]);
    const stop = (): void => void debuggerCache.close();
    context.signal.addEventListener("abort", stop, { once: true });
    try {
      return await inspect(await findEventState(await debuggerCache.open(trace, merge, context), event));
    } finally {
      context.signal.removeEventListener("abort", stop);
    }
  };

/** Returns the file that a test path names, if any, and the files that this file refers to. */
const filesOfPath = async (text: string | undefined): Promise<readonly string[]> => {
  if (!isPathFileName(text)) return [];
  const saved = await readPathFile(text);
  return saved.ok ? [text, saved.value.specFile, saved.value.cfgFile] : [text];
};

/**
 * Fails with USE072 unless every file that the paths resolve to is inside `root`, also after following
 * symbolic links.
 */
const requireInsideProject = async (root: string, paths: readonly string[]): Promise<void> => {
  // Check the paths as written first, so that nothing outside the project is even searched.
  const outsidePath = paths.find(
    (name) => !isInside(root, path.resolve(root, name)) || /(^|[\\/,{])\.\.([\\/,}]|$)/.test(name),
  );
  if (outsidePath !== undefined) throw outsideProjectError(outsidePath);
  const expandedPaths = await expandGlobs((await splitRunName(paths)).paths);
  const traces = await findTraces(expandedPaths);
  requireRealPathsInside(root, [...expandedPaths, ...(traces.ok ? traces.value : [])]);
};

const requireRealPathsInside = (root: string, files: readonly string[]): void => {
  const escapingFile = files.find((file) => !isInside(realPath(root), realPath(path.resolve(root, file))));
  if (escapingFile !== undefined) throw outsideProjectError(escapingFile);
};

const outsideProjectError = (file: string): Error =>
  usageError(
    "USE072",
    `${file} is outside the project directory`,
    "Only files inside the project can be read.",
  );

/**
 * Serializes the calls to a group of tools, because TLC uses all the memory that it is allowed. Trace tools
 * and model tools are separate groups, so that validation does not wait for a slow model check.
 */
const serializeTools = (tools: readonly Tool[], execute: ToolExecutor): readonly Tool[] => {
  const enqueue = pLimit(1);
  return tools.map((tool) => ({
    ...tool,
    handle: async (args, context) => {
      const result = await catchProblems(() => enqueue(() => execute(tool, args, context)));
      return result.ok ? result.value : problemsToResponse(result.problems);
    },
  }));
};

const createTraceTools = (
  runCommand: CommandRunner,
  inspectEvent: ReturnType<typeof createEventInspector>,
): readonly Tool[] => [
  {
    name: "check",
    description:
      "Validates recorded traces or logs against the TLA+ spec, and checks histories for linearizability. For a divergence, reports the event that does not match, its file and line, and the reason.",
    input: ["paths", "merge"],
    handle: (args, context) =>
      runCommand(args, async (paths, commandOptions) =>
        (await import("../commands/check/check.ts")).check(paths, commandOptions, context),
      ),
  },
  {
    name: "explain",
    description:
      "Explains in detail why a trace diverges: the states before the failing event, the false condition with its values, and the steps that the spec allows instead.",
    input: ["trace", "merge"],
    handle: ({ trace = "", merge }, context) =>
      runCommand({ paths: [trace], merge }, async (paths, commandOptions) =>
        (await import("../commands/check/check.ts")).check(
          paths,
          { ...commandOptions, verbose: true, isPartOfSuite: true },
          context,
        ),
      ),
  },
  {
    name: "possible_steps",
    description:
      "Lists every step that is enabled in the state before an event of a trace, and how each step changes the state.",
    input: ["trace", "merge", "event"],
    handle: (args, context) => inspectEvent(args, context, listEnabledSteps),
  },
  {
    name: "evaluate",
    description:
      "Evaluates an expression in the state before an event of a trace, such as one conjunct of a guard or, in TLA+, ENABLED Acquire(c).",
    input: ["trace", "merge", "event", "expression"],
    handle: ({ expression = "", ...args }, context) =>
      inspectEvent(args, context, async ({ traceDebugger, state }) => {
        const value = orFail(await traceDebugger.evaluate(state, expression));
        return { text: value, data: { value: truncateText(value) } };
      }),
  },
];

const createModelTools = (runCommand: CommandRunner): readonly Tool[] => [
  {
    name: "check_model",
    description:
      "Model-checks the project's spec with TLC. Reports whether its invariants hold, with a counterexample if one is violated.",
    input: ["cfg"],
    handle: (args, context) =>
      runCommand(args, async (_, commandOptions) =>
        (await import("../commands/model.ts")).model(commandOptions, context),
      ),
  },
  {
    name: "replay",
    description:
      "Runs model-based tests: drives the implementation named in the config file through every transition of the state graph, and checks that it rejects disabled actions.",
    input: ["cfg", "path", "behaviours", "steps"],
    runsProgram: true,
    handle: (args, context) =>
      runCommand(args, async (_, commandOptions) => {
        const replayOptions = { path: args.path, simulate: args.behaviours, depth: args.steps };
        return (await import("../commands/replay/replay.ts")).replay(
          { ...commandOptions, ...replayOptions },
          context,
        );
      }),
  },
  {
    name: "uncovered",
    description: "Lists the actions and branches of the spec that no trace covers.",
    input: ["paths"],
    handle: (args, context) =>
      runCommand(
        args,
        async (paths, commandOptions) =>
          (await import("../commands/check/check.ts")).check(
            paths,
            { ...commandOptions, coverage: true },
            context,
          ),
        coverageToResponse,
      ),
  },
];

/** Builds a response with only the coverage. Divergences are reported by the other tools. */
const coverageToResponse = (result: CommandResult): ToolResponse => {
  const report = toDisplayed(result.json);
  const coverage = "coverage" in report ? report.coverage : undefined;
  if (coverage === undefined) return resultToResponse(result);
  const { actions } = coverage;
  return {
    text: formatCoverage(coverage).join("\n"),
    data: {
      neverTaken: actions.filter(({ taken }) => taken === 0).map(({ action }) => action),
      branches: actions
        .flatMap(({ action, branches }) => branches.map((branch) => ({ action, ...branch })))
        .filter(({ taken }) => taken === 0)
        .slice(0, 50)
        .map(({ action, text, at }) => ({ action, text: truncateText(text), ...at })),
    },
  };
};

/** A state that matches a trace up to an event. */
interface EventState {
  readonly traceDebugger: Debugger;
  readonly event: number;
  readonly state: State;
  /** The number of other states that also match. */
  readonly otherStateCount: number;
}

const findEventState = async (traceDebugger: Debugger, event?: number): Promise<EventState> => {
  const { report, events, number: trace } = traceDebugger.openedTrace;
  const { firstSeq } = traceDebugger;
  const position = event === undefined ? report.matched : event - firstSeq;
  if (position < 0)
    throw usageError("USE073", `the log starts mid-run, and is validated from event ${firstSeq}`);
  if (position > events.length)
    throw usageError("USE073", `the trace has only ${pluralize(firstSeq - 1 + events.length, "event")}`);
  const { states, incompleteReason: truncationNote } = orFail(
    await traceDebugger.states({ trace, position }),
  );
  const [state] = states;
  if (state !== undefined)
    return { traceDebugger, event: position + firstSeq, state, otherStateCount: states.length - 1 };
  throw usageError(
    "USE073",
    `no state matches the trace up to event ${position + firstSeq - 1}${truncationNote === undefined ? "" : `: ${truncationNote}`}`,
    `Use event ${report.matched + firstSeq}, the first one that does not match the spec.`,
  );
};

const listEnabledSteps = async ({
  traceDebugger,
  event,
  state,
  otherStateCount,
}: EventState): Promise<ToolResponse> => {
  const { steps, incompleteReason: truncationNote } = traceDebugger.display(
    orFail(await traceDebugger.steps(state)),
  );
  const locatedEvent = traceDebugger.openedTrace.events[event - traceDebugger.firstSeq];
  const location =
    locatedEvent === undefined
      ? "at the end"
      : `before event ${event} (${locatedEvent.file === undefined ? "line " : `${locatedEvent.file}:`}${locatedEvent.line})`;
  const lines = [
    `${location}${otherStateCount === 0 ? "" : `, in one of ${otherStateCount + 1} matching states`}:`,
    ...Object.entries(traceDebugger.display(state).variables).map(
      ([name, value]) => `  ${name} = ${truncateText(value)}`,
    ),
    steps.length === 0 && truncationNote === undefined ? "no step is enabled" : "enabled steps:",
    ...steps.map(
      ({ text, changes, violates }) =>
        `  ${text}: ${changes.map(formatChange).join("; ") || "changes nothing"}${violates.length === 0 ? "" : `; violates ${violates.join(", ")}`}`,
    ),
    ...(truncationNote === undefined ? [] : [`could not determine all enabled steps: ${truncationNote}`]),
  ];
  const texts = steps.slice(0, 50).map(({ text }) => truncateText(text));
  return {
    text: joinLines(lines),
    data: {
      event,
      ...(locatedEvent && { file: locatedEvent.file, line: locatedEvent.line }),
      steps: texts,
      ...(truncationNote !== undefined && { incomplete: truncationNote }),
    },
  };
};

const formatChange = ({ path, before, after }: StateChange): string =>
  `${path}: ${truncateAroundDifference(before, after).join(" -> ")}`;

const versionOf = (files: readonly string[]): string =>
  files
    .map((file) => {
      const stats = tryOrNull(() => statSync(file));
      return JSON.stringify([file, stats?.mtimeMs, stats?.size]);
    })
    .join("");

/**
 * Keeps the debugger for the most recent trace open, because the next request is usually about the same
 * trace. It is opened again if the trace or the spec has changed.
 */
const createDebuggerCache = (
  options: CommonOptions,
  root: string,
  directory: string,
  beforeLoad: ToolHooks["beforeLoad"],
) => {
  let cached: {
    readonly key: string;
    readonly files: readonly string[];
    readonly traceDebugger: Debugger;
  } | null = null;
  const close = async (): Promise<void> => {
    const { traceDebugger } = cached ?? {};
    cached = null;
    await traceDebugger?.close();
    await removeTemporary(directory);
  };
  const open = async (
    name: string,
    merge: boolean | undefined,
    context: CommandContext,
  ): Promise<Debugger> => {
    // The time of a directory changes when it gets a new file.
    let key =
      JSON.stringify([name, merge]) +
      versionOf((await expandGlobs((await splitRunName([name])).paths)).concat(options.config ?? []));
    if (cached !== null && cached.key === key + versionOf(cached.files)) return cached.traceDebugger;
    let logs: readonly string[] = [];
    const onFiles = (files: readonly string[]): void => {
      requireRealPathsInside(root, files);
      logs = [...files, ...new Set(files.map((file) => path.dirname(file)))];
      key += versionOf(logs);
    };
    await close();
    await beforeLoad?.();
    const { openDebugger } = await import("../commands/debug.ts");
    // The debugger outlives this request, so it must not report progress to it.
    const quietContext = { ...context, progress: () => undefined };
    const { traceDebugger } = orFail(
      await openDebugger([name], { outDir: directory, ...options, merge, onFiles }, quietContext),
    );
    const { specFiles } = traceDebugger;
    cached = { key: key + versionOf(specFiles), files: [...logs, ...specFiles], traceDebugger };
    return traceDebugger;
  };
  return { open, close };
};
