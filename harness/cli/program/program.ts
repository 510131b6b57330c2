import { Command, CommanderError } from "commander";
import { existsSync, writeSync } from "node:fs";
import path from "node:path";
import { addCommands, COMMAND_NAMES, EXAMPLES } from "./commands.ts";
import { ignoredConfigMessages } from "../config/findConfig.ts";
import { INTERRUPTED, isInterrupted } from "../session/command.ts";
import { adaptToInstallation } from "../session/installation.ts";
import { fileSystemProblem } from "./fileSystemProblem.ts";
import { copyResultsToOutDir, removeStaleVerdicts } from "./outDirResults.ts";
import { interruptSignal, isForcedExit } from "./interrupt.ts";
import {
  failedResult,
  errorReason,
  type CommandContext,
  type CommandResult,
  type CommonOptions,
} from "../session/options.ts";
import { reserveStdout } from "../session/reserveStdout.ts";
import { isClaimed } from "../../cluster/uncaught.ts";
import { packageFile, packageVersion } from "../../common/files.ts";
import type { Report } from "../../report/report.ts";
import { awaitBackgroundTasks } from "../../tlc/shutdown.ts";
import { EXIT_CODES, exitCode } from "../../common/verdict.ts";
import {
  escapeCiCommands,
  hangingLines,
  problemLines,
  suggestName,
  errorToString,
} from "../../common/text.ts";
import type { Problem } from "../../../traces/problem.ts";
import { userCode } from "../../spec/load/userCode.ts";

/**
 * Parses the command line and runs the command. However the process ends, its exit code reflects the outcome.
 */
export const runCommandLine = async (): Promise<void> => {
  process.on("exit", () => {
    if (activeOptions !== null && !isForcedExit())
      process.exitCode = reportAbnormalEnd(PREMATURE_EXIT, activeOptions);
  });
  process.on("uncaughtException", (error) => {
    if (!isClaimed(error)) process.exit(reportAbnormalEnd(uncaughtError(error), activeOptions ?? {}));
  });
  handleOutputErrors();
  const program = new Command("tla-conformance")
    .description("Trace validation, linearizability checking and model-based testing for TLA+ specs.")
    .version(packageVersion())
    .exitOverride()
    .configureOutput({
      writeOut: (text) => process.stdout.write(adaptToInstallation(text)),
      writeErr: (text) => process.stderr.write(escapeCiCommands(adaptToInstallation(text))),
    })
    .showHelpAfterError("(run tla-conformance --help for usage)")
    .addHelpText("after", EXAMPLES);
  addCommands(program, createAction);
  program
    .command(CHECK_HOST, { hidden: true })
    .description("validate the traces of tests for a test integration (see docs/reference/tests.md)")
    .action(async () => (await import("./serveCheckHost.ts")).serveCheckHost({ parseCheck, errorToProblem }));
  try {
    rejectUnknownCommand(program);
    await program.parseAsync(process.argv.map(resolveExamplePath));
  } catch (error) {
    handleError(error);
  }
};

/** Only programs run this command, so it is neither listed nor suggested. */
const CHECK_HOST = "check-host";

/** Parses the arguments of `check` without running it or printing anything. */
const parseCheck = (flags: readonly string[]): Command => {
  const ignore = (): void => undefined;
  const program = new Command().exitOverride().configureOutput({ writeOut: ignore, writeErr: ignore });
  addCommands(program, () => () => Promise.resolve());
  program.parse(["", "", "check", ...flags]);
  return program.commands.find((command) => command.name() === "check") ?? program;
};

/**
 * Resolves a `docs/example/` path against the installed package, so that the README's examples work in any
 * directory.
 */
const resolveExamplePath = (arg: string): string =>
  arg.startsWith("docs/example/") && !existsSync(arg) && existsSync(packageFile(arg))
    ? path.relative(process.cwd(), packageFile(arg))
    : arg;

/** Reports an unknown command, which commander would otherwise pass as an argument to the default command. */
const rejectUnknownCommand = (program: Command): void => {
  const [, , firstArg = ""] = process.argv;
  if (!/^[a-z]/i.test(firstArg) || firstArg === CHECK_HOST || COMMAND_NAMES.includes(firstArg)) return;
  const [hint = ""] = /^Did you mean .*\?/.exec(suggestName(firstArg, COMMAND_NAMES)) ?? [];
  program.error(`error: unknown command '${firstArg}'. ${hint}`.trimEnd(), { exitCode: EXIT_CODES.usage });
};

/** The options of the running command, or null if no command is running. */
let activeOptions: CommonOptions | null = null;

type RunCommand = (context: CommandContext) => Promise<CommandResult>;

/**
 * Creates the action for a command. Commander passes the arguments, the options and finally its own `Command`
 * object.
 */
const createAction: Parameters<typeof addCommands>[1] =
  (load) =>
  async (...actionArgs) => {
    const args = actionArgs.slice(0, -1);
    const options = args.at(-1) as CommonOptions;
    const name = (actionArgs.at(-1) as Command).name();
    const paths = Array.isArray(args[0]) ? (args[0] as string[]) : [];
    const run: RunCommand = async (context) => {
      await removeStaleVerdicts(name, options);
      // A shard deletes its stale blob before the config file runs. Its reports are guarded when they are written.
      if ((options.reporter ?? options.shard) === undefined) {
        const command = name === "merge-shards" ? "merge" : name;
        const { findConfiguredConflicts } = await import("./reporters.ts");
        const conflicts = await findConfiguredConflicts({ command, paths, options });
        if (conflicts.length > 0) return failedResult(command, conflicts) as CommandResult;
      }
      return (await load())(...([...args, context] as never[]));
    };
    if (options.config === undefined)
      for (const message of ignoredConfigMessages(process.cwd())) writeLineSync(2, message);
    await (options.watch === true ? runWatching(options, paths, run) : runOnce(options, paths, run));
  };

/** Runs a command, prints its result and exits, even if user code has left something running. */
const runOnce = async (options: CommonOptions, paths: readonly string[], run: RunCommand): Promise<void> => {
  const progress = createProgress(process.stderr);
  const restoreStdout = options.json === true ? reserveStdout().restore : (): void => undefined;
  activeOptions = options;
  try {
    const context = {
      env: process.env,
      progress: progress.show,
      progressBar: progress.showBar,
      signal: interruptSignal,
      confirm,
    };
    const rawResult = await run({ ...context, readsStreams: true });
    const copyProblems = await copyResultsToOutDir(rawResult, options);
    const result = (await isInterrupted(interruptSignal))
      ? toInterruptedResult(rawResult, options)
      : rawResult;
    // Wait for background work before printing. Waiting afterwards would let user code corrupt the output or
    // the exit code.
    if (!interruptSignal.aborted) await awaitBackgroundTasks();
    progress.clear();
    restoreStdout();
    const { text, writeErrors } = await runReporters(result, options, paths);
    if (result.json.command === "check" && result.exitCode === EXIT_CODES.conforms)
      await (await import("../session/copyStreams.ts")).removeStreamCopies();
    copyProblems.forEach(writeError);
    if (options.json === true) writeErrors.forEach(writeError);
    await (options.json === true ? printJson(result.json, options) : print(text));
    activeOptions = null;
    const failures = [...copyProblems, ...writeErrors].filter(({ advisory }) => advisory !== true);
    process.exit(failures.length > 0 ? exitCode([], failures) : result.exitCode);
  } finally {
    activeOptions = null;
    progress.clear();
    restoreStdout();
  }
};

/** Runs the reporters. They are imported lazily, so that `--help` and `--version` are fast. */
const runReporters = async (result: CommandResult, options: CommonOptions, paths: readonly string[]) =>
  (await import("./reporters.ts")).writeReports(result, options, paths);

/** Runs a command in `--watch` mode, which continues until it is interrupted. */
const runWatching = async (
  options: CommonOptions,
  paths: readonly string[],
  run: RunCommand,
): Promise<void> => {
  const { isWorker, repeatCommand, superviseCommand } = await import("./watch.ts");
  if (!isWorker()) return superviseCommand(options);
  const progress = createProgress(process.stderr);
  let previouslyFailed: ReadonlySet<string> = new Set();
  return repeatCommand(options, async () => {
    const rawResult = await run({
      env: process.env,
      progress: progress.show,
      progressBar: progress.showBar,
      signal: interruptSignal,
      previouslyFailed,
    });
    const result = (await isInterrupted(interruptSignal))
      ? toInterruptedResult(rawResult, options)
      : rawResult;
    (await copyResultsToOutDir(rawResult, options)).forEach(writeError);
    previouslyFailed = failedTraces(result.json);
    progress.clear();
    await print((await runReporters(result, options, paths)).text);
    if (interruptSignal.aborted) process.exit(result.exitCode);
  });
};

const failedTraces = (report: Report): ReadonlySet<string> => {
  const traces = report.command === "check" && "traces" in report ? report.traces : [];
  return new Set(traces.flatMap(({ file, verdict }) => (verdict === "conforms" ? [] : [file])));
};

/**
 * Reports an abnormal end of the process and returns the exit code. It is synchronous because it also runs in
 * the exit handler.
 */
const reportAbnormalEnd = (cause: AbnormalEnd, options: CommonOptions): number => {
  activeOptions = null;
  const problem = abnormalEndProblem(cause, options);
  reportError(problem);
  return exitCode([], [problem]);
};

const reportError = (problem: Problem): void => {
  writeError(problem);
  reportJson(problem);
};

const writeError = (problem: Problem): void =>
  writeLineSync(2, problemLines(problem.advisory ? "warning" : "error", problem).join("\n"));

/**
 * Handles an error thrown by a command. Commander has already printed usage errors. Any other error is
 * reported as a tool failure, without a stack trace, and ends the process with whatever the command still has running.
 */
const handleError = (error: unknown): void => {
  if (error instanceof CommanderError) {
    process.exitCode = error.exitCode === 0 ? EXIT_CODES.conforms : EXIT_CODES.usage;
    if (error.exitCode !== 0)
      reportJson({ code: "USE003", message: error.message.replace(/^error: /, ""), repair: "See --help." });
    return;
  }
  if (interruptSignal.aborted) {
    reportError(INTERRUPTED);
    process.exit(EXIT_CODES.inconclusive);
  }
  reportError(errorToProblem(error));
  if (process.env["CONFORMANCE_DEBUG"] !== undefined) console.error(error);
  process.exit(EXIT_CODES.tool);
};

/** Prints a problem as JSON, because `--json` must produce a document even if no command started. */
const reportJson = (problem: Problem): void => {
  if (!process.argv.some((arg) => arg === "--json" || arg === "--compact")) return;
  const document = { command: null, verdict: null, errors: [problem], warnings: [] };
  writeLineSync(1, JSON.stringify(document, null, 2));
};

/**
 * Adjusts the result of an interrupted command. The result is never a success, because the command may have
 * skipped work. Subprocesses that the signal killed look broken (a JVM that prints no version, a driver that
 * never starts), but this is not reported as a tool failure. Findings from before the interrupt are kept.
 */
export const toInterruptedResult = (rawResult: CommandResult, options: object = {}): CommandResult => {
  const result = { ...rawResult, shardResult: null };
  const isNormalEnd = "follow" in options || INTERACTIVE_COMMANDS.has(result.json.command);
  const isDriverStartAborted =
    result.json.command === "replay" &&
    result.json.errors?.[0]?.code === "DRV007" &&
    result.json.verdict === null;
  if ((result.exitCode === EXIT_CODES.conforms && !isNormalEnd) || isDriverStartAborted)
    return { ...failedResult(result.json.command, [INTERRUPTED]), shardResult: null };
  if (result.exitCode !== EXIT_CODES.tool) return result;
  return (result.json.verdict ?? null) === null
    ? failedResult(result.json.command, [INTERRUPTED])
    : { ...result, exitCode: EXIT_CODES.inconclusive };
};

/** The commands that, like `check --follow`, normally end with an interrupt. */
const INTERACTIVE_COMMANDS: ReadonlySet<string> = new Set(["debug", "mcp"]);

interface Output {
  readonly isTTY?: boolean;
  readonly columns?: number;
  readonly write: (text: string) => unknown;
}

const ERASE_LINE = "\r\u001B[2K";

const BAR_WIDTH = 12;

/**
 * Creates a progress display. On a terminal, it updates a single line in place; otherwise it prints one line
 * per message. A message that ends with a newline stays on the terminal in full.
 */
export const createProgress = (output: Output) => {
  const isTerminal = output.isTTY === true;
  const startTime = performance.now();
  const show = (text: string): void => {
    const line = `[${((performance.now() - startTime) / 1000).toFixed(1).padStart(5)} s] ${hangingLines(text).join("\n")}`;
    if (!isTerminal) output.write(`${escapeCiCommands(line.trimEnd())}\n`);
    else output.write(ERASE_LINE + (text.endsWith("\n") ? line : line.slice(0, (output.columns || 80) - 1)));
  };
  const showBar = (fraction: number, text: string): void =>
    show(`[${"#".repeat(Math.floor(Math.min(1, fraction) * BAR_WIDTH)).padEnd(BAR_WIDTH, "-")}] ${text}`);
  return {
    show,
    showBar: isTerminal ? showBar : undefined,
    clear: (): void => {
      if (isTerminal) output.write(ERASE_LINE);
    },
  };
};

/** The reason why a command ended without a result, with the problem code to use if a driver caused it. */
type AbnormalEnd = Pick<Problem, "code" | "message">;

export const PREMATURE_EXIT: AbnormalEnd = {
  code: "DRV006",
  message:
    "the process exited before producing a result: something called process.exit, or awaited a promise that never settles",
};

export const uncaughtError = (error: unknown): AbnormalEnd => ({
  code: "DRV003",
  message: `uncaught exception or unhandled rejection: ${errorToString(error)}`,
});

/**
 * Attributes an abnormal end to user code if any runs in this process. Returns CFG060 if `--config` names a
 * module and `--driver` nothing, the driver's problem code for other user code, and BUG001 otherwise.
 */
export const abnormalEndProblem = (
  { code, message }: AbnormalEnd,
  { driver, config }: { readonly driver?: string; readonly config?: string },
): Problem => {
  if (driver !== undefined) {
    const repair =
      "A driver must respond promptly, clean up whatever it starts, and never exit the process. See docs/reference/drivers.md.";
    return { code, file: driver, message, repair };
  }
  if (config !== undefined && /\.[mc]?[jt]s$/.test(config))
    return {
      code: "CFG060",
      file: config,
      message,
      repair: "Make the module export plain data, without waiting for anything.",
    };
  return userCode.hasRun
    ? {
        code,
        message,
        repair:
          "A driver, recorder or config file must clean up whatever it starts, and never exit the process.",
      }
    : { code: "BUG001", message, repair: REPORT_BUG_ADVICE };
};

/**
 * Converts an error thrown by a command to a problem. File system errors are reported as such, and anything
 * else is a bug in the tool.
 */
export const errorToProblem = (error: unknown): Problem =>
  fileSystemProblem(error) ?? { code: "BUG001", message: errorToString(error), repair: REPORT_BUG_ADVICE };

const REPORT_BUG_ADVICE = "Please report this as a bug in tla-conformance.";

/**
 * The exit code that a shell reports for a process that wrote to a closed pipe: 128 plus the number of
 * SIGPIPE.
 */
const BROKEN_PIPE_EXIT_CODE = 141;

/**
 * Makes a failed write to stdout or stderr change the exit code, because a verdict that was never delivered
 * is not a success. If the reader closes the pipe (head, less), the process exits silently with the usual
 * Unix exit code.
 */
const handleOutputErrors = (): void => {
  let stdoutError = "";
  let stderrError = "";
  process.stdout.on("error", (error: Error) => (stdoutError ||= errorReason(error)));
  process.stderr.on("error", (error: Error) => (stderrError ||= errorReason(error)));
  process.on("exit", (code) => {
    if (stdoutError === "EPIPE") process.exitCode = BROKEN_PIPE_EXIT_CODE;
    else if (stdoutError !== "") {
      const repair = "Check the disk that stdout is redirected to, then run the command again.";
      writeError({
        code: "TLC003",
        message: `the result cannot be written to stdout: ${stdoutError}`,
        repair,
      });
      process.exitCode = EXIT_CODES.tool;
    } else if (stderrError !== "" && stderrError !== "EPIPE" && code === 0)
      process.exitCode = EXIT_CODES.tool;
  });
};

const print = async (text: string): Promise<void> => {
  await write(text === "" ? "" : `${adaptToInstallation(text)}\n`);
};

const printJson = async (report: Report, { compact = false }: CommonOptions): Promise<void> => {
  const { jsonChunks, toJsonDocument } = await import("../../report/text/jsonText.ts");
  const escape = (json: string): string => adaptToInstallation(escapeCiCommands(json));
  for (const chunk of jsonChunks(toJsonDocument(report, compact), escape)) if (!(await write(chunk))) return;
  await write("\n");
};

/** Writes to stdout, and resolves once the text and all earlier output have been written (true) or have failed. */
const write = (text: string): Promise<boolean> =>
  new Promise((resolve) => {
    process.stdout.write(text, (error) => {
      // The stream emits its error event after this callback, so wait for that event.
      if (error == null) resolve(true);
      else setImmediate(resolve, false);
    });
  });

/** Asks a yes-or-no question. Returns null if there is no terminal to answer it. */
const confirm = async (question: string): Promise<boolean | null> => {
  if (!process.stdin.isTTY || !process.stderr.isTTY) return null;
  const { createInterface } = await import("node:readline/promises");
  const readline = createInterface({ input: process.stdin, output: process.stderr });
  const answer = await readline.question(`${question} [y/N] `);
  readline.close();
  return /^y(es)?$/i.test(answer.trim());
};

/** Writes a line synchronously, which also works in the exit handler. */
const writeLineSync = (descriptor: number, text: string): void => {
  try {
    writeSync(descriptor, `${escapeCiCommands(text)}\n`);
  } catch {
    // The stream is closed, so there is nowhere to report the error.
  }
};
