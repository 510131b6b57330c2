import { once } from "node:events";
import { writeFileSync } from "node:fs";
import path from "node:path";
import type { Result } from "../../../traces/problem.ts";
import { buildCheckReport } from "../../check/result/validationResult.ts";
import { validateTraces } from "../../check/validateTraces.ts";
import type { CheckReport } from "../../check/checkReport.ts";
import { readRun } from "../../check/input/traceSource.ts";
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
import { openProject, type OpenedProject } from "../session/openProject.ts";
import type { CommandContext, CommandResult, CommonOptions } from "../session/options.ts";
import { createReportSources } from "../session/reportFormats.ts";
import type { GraphOptions } from "../session/session.ts";
import type { ReplayCommandOptions } from "./replay/random.ts";
import { canOpenBrowser, openBrowser } from "./show.ts";
import { readReportFile } from "../session/userFiles.ts";
import { mapKeepingDigits } from "../../check/input/values/mapValues.ts";
import { parseQuintOptions } from "../session/quintOptions.ts";
import { removeTemporary } from "../../tlc/removeTemporary.ts";

interface DebugOptions extends GraphOptions, Pick<ReplayCommandOptions, "path" | "driver" | "mutant"> {
  /**
   * Whether to use a terminal prompt. This is the default if no browser can be started or the commands are
   * piped in.
   */
  readonly terminal?: boolean;
}

/** Runs `tla-conformance debug TRACE` or `debug --path`. */
export const debug = defineCommand(
  "debug",
  async (
    file: string | undefined,
    debugOptions: DebugOptions,
    context: CommandContext,
  ): Promise<CommandResult> => {
    const { terminal, ...options } = debugOptions;
    if ((file === undefined) === (options.path === undefined))
      throw usageError("USE003", "debug needs either a trace or --path", "See `debug --help`.");
    if (
      file !== undefined &&
      (options.driver ?? options.mutant ?? options.maxStates ?? options.maxDepth) !== undefined
    )
      throw usageError(
        "USE003",
        "--driver, --mutant, --max-states and --max-depth need --path",
        "Omit them for a trace.",
      );
    const debugSession =
      file === undefined
        ? await openPath(options, context)
        : orFail(await openDebugger(file, options, context));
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
  file: string,
  options: CommonOptions,
  context: CommandContext,
): Promise<Result<DebugSession>> =>
  catchProblems(async () =>
    openTrace(file, await openProject("debug", options, context, { purpose: "traces" }), options),
  );

/** Opens the failure of a test path. If it has none, returns the result of its replay. */
const openPath = async (
  options: DebugOptions,
  context: CommandContext,
): Promise<DebugSession | CommandResult> => {
  const { traceFailingPath } = await import("./replay/failureTrace.ts");
  const { result, trace } = await traceFailingPath(options, context);
  if (trace === undefined) return result;
  context.progress(`${result.text}\n`);
  const opened = await openTrace(trace.file, trace, {
    ...options,
    config: undefined,
    cfg: trace.project.cfgFile,
  });
  if (opened.validationReport.verdict === "conforms")
    context.progress(
      "a trace cannot express this failure, so it conforms; the failing step is its last event\n",
    );
  return opened;
};

const openTrace = async (
  file: string,
  { project, session, spec }: Omit<OpenedProject<never>, "input">,
  options: CommonOptions,
): Promise<DebugSession> => {
  const verdicts = session.cache?.verdicts(spec, { coverage: false });
  // The debugger continues with the module that the validation has loaded.
  const evaluators = new EvaluatorPool();
  try {
    const { reordered, ...validation } = await validateTraces([file], spec, {
      ...session,
      verdicts,
      evaluators,
    });
    session.cache?.close();
    // The operations of a history are shown in linearization order, or else in the order that matches the
    // longest prefix.
    const logged = reordered.get(file) ?? orFail(await readRun(file, spec));
    const trace = orFail(mapKeepingDigits(logged, spec, "debug"));
    const validationReport = buildCheckReport(validation);
    const [report] = validationReport.traces;
    if (report === undefined) throw commandError(...validationReport.errors);
    const traceDebugger = new Debugger({ trace, report }, spec, {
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
  const { config, spec, cfg, library, silent, maxSilent, complete } = options;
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
  const baseSources = createReportSources(readReportFile, () => Promise.resolve({ file, header, events }));
  const sources = { ...baseSources, modelValuesOf: () => modelValues };
  return serveDebugger(
    traceDebugger,
    await write({ cases: toCases(validationReport), json: validationReport, sources }, true),
  );
};
