import { once } from "node:events";
import { writeFileSync } from "node:fs";
import path from "node:path";
import type { Result } from "../../../traces/problem.ts";
import type { CheckReport } from "../../check/checkReport.ts";
import { serveDebugger, type DebugServer } from "../../debug/browser/server.ts";
import { Debugger } from "../../debug/debugger.ts";
import type { SystemSettings } from "../../debug/save.ts";
import { runTerminal } from "../../debug/terminal/terminal.ts";
import { EvaluatorPool } from "../../evaluator/pool.ts";
import { toCases } from "../../report/cases/cases.ts";
import { write } from "../../report/html/page.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { catchProblems, defineCommand, commandError, orFail, usageError } from "../session/command.ts";
import type { Project } from "../config/project.ts";
import type { OpenedProject } from "../session/openProject.ts";
import type { CommandContext, CommandResult, CommonOptions } from "../session/options.ts";
import { createReportSources } from "../session/reportFormats.ts";
import type { GraphOptions } from "../session/session.ts";
import type { ReplayCommandOptions } from "./replay/replayJob.ts";
import { canOpenBrowser, openBrowser } from "./show.ts";
import { happensBeforeOf, openRuns, type NamedRuns } from "../../check/openRuns.ts";
import { createLineReader } from "../../report/behaviour/caseBehaviour.ts";
import { openInput, type InputOptions } from "./check/findInput.ts";
import { readReportFile, readReportText } from "../session/userFiles.ts";
import { mapKeepingDigits } from "../../check/convert/values/mapValues.ts";
import { parseQuintOptions } from "../session/quintOptions.ts";
import { removeTemporary } from "../../tlc/removeTemporary.ts";

interface DebugOptions
  extends GraphOptions, InputOptions, Pick<ReplayCommandOptions, "path" | "driver" | "mutant"> {
  /**
   * Whether to use a terminal prompt. This is the default if no browser can be started or the commands are
   * piped in.
   */
  readonly terminal?: boolean;
}

/** Runs `tla-conformance debug TRACE|DIR ...` or `debug --path`. */
export const debug = defineCommand(
  "debug",
  async (
    paths: readonly string[],
    debugOptions: DebugOptions,
    context: CommandContext,
  ): Promise<CommandResult> => {
    const { terminal, ...options } = debugOptions;
    if ((paths.length === 0) === (options.path === undefined))
      throw usageError("USE003", "debug needs either a trace or --path", "See `debug --help`.");
    if (
      paths.length > 0 &&
      (options.driver ?? options.mutant ?? options.maxStates ?? options.maxDepth) !== undefined
    )
      throw usageError(
        "USE003",
        "--driver, --mutant, --max-states and --max-depth need --path",
        "Omit them for a trace.",
      );
    const debugSession =
      paths.length === 0
        ? await openPath(options, context)
        : orFail(await openDebugger(paths, options, context));
    if ("exitCode" in debugSession) return debugSession;
    const { traceDebugger } = debugSession;
    try {
      const isInteractive = process.stdin.isTTY && process.stdout.isTTY;
      const { signal } = context;
      if (terminal ?? !(isInteractive && canOpenBrowser(context.env)))
        await runTerminal(traceDebugger, {
          input: process.stdin,
          output: process.stdout,
          isInteractive,
          signal,
        });
      else await runBrowser(debugSession, context);
    } finally {
      await traceDebugger.close();
    }
    const { report } = traceDebugger.openedTrace;
    return {
      json: { command: "debug", verdict: report.verdict, traces: [report], errors: [], warnings: [] },
      text: "",
      exitCode: 0,
    };
  },
);

interface DebugSession {
  readonly traceDebugger: Debugger;
  readonly validationReport: CheckReport;
  readonly spec: LoadedSpec;
}

/**
 * Validates a trace and opens a debugger on it. The verdict is usually cached, because the user has just
 * checked the trace.
 */
export const openDebugger = (
  paths: readonly string[],
  options: InputOptions,
  context: CommandContext,
): Promise<Result<DebugSession>> =>
  catchProblems(async () => openTrace(await openInput("debug", paths, options, context), options));

/** Opens the failure of a test path. If it has none, returns the result of its replay. */
const openPath = async (
  options: DebugOptions,
  context: CommandContext,
): Promise<DebugSession | CommandResult> => {
  const { traceFailingPath } = await import("./replay/failureTrace.ts");
  const { result, trace } = await traceFailingPath(options, context);
  if (trace === undefined) return result;
  context.progress(`${result.text}\n`);
  const opened = await openTrace(
    { ...trace, converters: {}, input: { runs: [trace.file] } },
    {
      ...options,
      config: undefined,
      cfg: trace.project.cfgFile,
    },
  );
  if (opened.validationReport.verdict === "conforms")
    context.progress(
      "a trace cannot express this failure, so it conforms; the failing step is its last event\n",
    );
  return opened;
};

const openTrace = async (
  { project, session, spec: loadedSpec, input }: OpenedProject<NamedRuns>,
  options: CommonOptions,
): Promise<DebugSession> => {
  const verdicts = session.cache?.verdicts(loadedSpec, { coverage: false });
  // The debugger continues with the module that the validation has loaded.
  const evaluators = new EvaluatorPool();
  try {
    const opened = await openRuns(input, loadedSpec, { ...session, verdicts, evaluators });
    session.cache?.close();
    const { spec, runs } = opened;
    const { verdict, errors } = opened.report;
    const run = runs.find(({ report }) => report.verdict === verdict) ?? runs[0];
    // A run that cannot be read may be the one that the user is looking for.
    if (run === undefined || (run.report.verdict === "conforms" && errors.length > 0))
      throw commandError(...errors);
    const { report } = run;
    if (runs.length > 1)
      session.progress(
        `opening ${report.file}, of ${runs.length} runs; to open another, pass its path, or "PATH (RUN)"\n`,
      );
    const trace = orFail(mapKeepingDigits(run.trace, spec, "debug"));
    const validationReport = { ...opened.report, traces: [report] };
    const traceDebugger = new Debugger({ trace, report, order: happensBeforeOf(run) }, spec, {
      linesOf: report.records && createLineReader(readReportText),
      // Suppress TLC's progress, which would be printed over the prompt.
      session: { ...session, evaluators, progress: () => undefined },
      system: describeSystem(project, options),
    });
    return { traceDebugger, validationReport, spec };
  } catch (error) {
    await evaluators.close();
    throw error;
  }
};

/** Returns the options that a generated test needs to select the same system. */
const describeSystem = (
  { file, name, specFile, cfgFile, driver }: Project,
  options: CommonOptions,
): SystemSettings => {
  const { config, spec, cfg, library, silent, maxSilent, complete, acknowledge } = options;
  const { invariants, ...names } = parseQuintOptions(options) ?? {};
  const isConfigured = file !== null && spec === undefined;
  return {
    hasDriver: driver !== null,
    options: {
      files: {
        ...(isConfigured ? { config: file } : { spec: specFile, ...(config !== undefined && { config }) }),
        ...(cfg !== undefined && { cfg: cfgFile }),
      },
      values: {
        ...(isConfigured && { project: name }),
        ...names,
        ...(invariants && { invariant: invariants }),
        ...(library && { library }),
        ...(acknowledge && { acknowledge }),
        ...(complete === true && { complete }),
        ...(silent !== undefined && { silent: silent.split(",") }),
        ...(maxSilent !== undefined && { maxSilent: Number(maxSilent) }),
      },
    },
  };
};

/** Runs the debugger in a browser until the user presses Ctrl-C. */
const runBrowser = async (
  { traceDebugger, validationReport, spec }: DebugSession,
  { signal, progress }: CommandContext,
) => {
  const { url, close } = await serveTrace(traceDebugger, validationReport, spec);
  // Pass the URL through a private file, because other users on this machine can read the browser's command
  // line.
  const redirectFile = path.resolve(validationReport.runDir, "debug.html");
  writeFileSync(redirectFile, `<meta http-equiv="refresh" content="0; url=${url}">`, { mode: 0o600 });
  const isOpen = await openBrowser(redirectFile);
  progress(`${isOpen ? "opened" : "open this in a browser:"} ${url} (press Ctrl-C to stop)\n`);
  if (!signal.aborted) await once(signal, "abort");
  await close();
  await removeTemporary(redirectFile);
};

/** Serves the HTML report for a trace, backed by the debugger. */
export const serveTrace = async (
  traceDebugger: Debugger,
  validationReport: CheckReport,
  { modelValues }: Pick<LoadedSpec, "modelValues">,
): Promise<DebugServer> => {
  const { file, header, events } = traceDebugger.openedTrace;
  const trace = { file, header, events, interleaving: traceDebugger.interleaving };
  const baseSources = createReportSources(readReportFile, () => Promise.resolve(trace));
  const sources = { ...baseSources, modelValuesOf: () => modelValues };
  return serveDebugger(
    traceDebugger,
    await write({ cases: toCases(validationReport), json: validationReport, sources }, true),
  );
};
