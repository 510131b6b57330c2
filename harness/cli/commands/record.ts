import { existsSync } from "node:fs";
import { mkdir, readFile } from "node:fs/promises";
import path from "node:path";
import { inspect } from "node:util";
import { glob } from "tinyglobby";
import { formatUserFrames, stackOf, withSourceFrames } from "../../../traces/stacks/userFrames.ts";
import { findPython } from "../../../languages/python/interpreter.ts";
import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { isObject } from "../../../traces/format/jsonValue.ts";
import { listClusterRuns, SCHEDULE_FILE, TIMELINE_FILE } from "../../../traces/files/clusterRun.ts";
import { findTraces } from "../../../traces/files/findTraces.ts";
import { escapeLine, hangingLines, problemLines, errorToString, quoteCommand } from "../../common/text.ts";
import { findEarlierIncarnations } from "../../check/assemble/mergedRuns.ts";
import { idleFaultWarnings } from "../../cluster/evidence.ts";
import { mutantVariable } from "../../common/mutantVariable.ts";
import { selectCrash } from "../../replay/driverFile/driverOutput.ts";
import { exitCode } from "../../common/verdict.ts";
import { applyAcknowledgements } from "../../common/warnings.ts";
import { warningLines } from "../../common/warningText.ts";
import { defineCommand, failOn, usageError, orFail } from "../session/command.ts";
import type { RecordFunction, RecordRequest, RecordResult } from "../config/defineConfig.ts";
import type { Project } from "../config/project.ts";
import { selectProject } from "../session/openProject.ts";
import { parsePositiveInteger, type CommandContext, type CommonOptions } from "../session/options.ts";
import { awaitUserCode } from "../../tlc/signalWatchdog.ts";
import { makeRunDir } from "../session/runDirectory.ts";
import { recordedKind } from "../session/outputKinds.ts";
import { writeText } from "../session/userFiles.ts";
import { countRecorded, describeRecorded, type RecordedCounts } from "./recordedCounts.ts";

interface RecordOptions extends CommonOptions {
  readonly mutant?: string;
  /** The output file for a single trace, or an output directory. */
  readonly out?: string;
  readonly force?: boolean;
}

/**
 * Runs `tla-conformance record [ARGS ...]`, which calls the project's recorder. Unknown arguments are passed
 * on to the recorder.
 */
export const record = defineCommand(
  "record",
  async (args: readonly string[], options: RecordOptions, { signal, progress }: CommandContext) => {
    const { mutant } = options;
    const project = await selectProject(options);
    const seed = orFail(parsePositiveInteger("--seed", options.seed, 1));
    // Check the options first, because recording may take a long time.
    checkOptions(project, options);
    const directory = path.join(await makeRunDir("record", options.outDir), "traces");
    const request = { seed, folder: directory, all: false, args, mutant, signal, progress };
    const { files, failures, notes, problems, clusterRuns, warnings } = orFail(
      await recordTraces(project, request),
    );
    const traces = await copyTraces(files, directory, options);
    // Traces that were recorded before an interrupt are kept.
    const errors = [...problems, ...(signal.aborted ? [INTERRUPTED] : [])];
    return {
      json: {
        command: "record",
        ...traces[0],
        traces,
        failures,
        notes,
        ...(clusterRuns.length > 0 && { clusterRuns }),
        errors,
        warnings,
      },
      text: [
        ...traces.map((trace) => escapeLine(`${describeRecorded(trace)} recorded to ${trace.file}`)),
        ...[...notes, ...failures.map((text) => `failed: ${text}`)].flatMap(hangingLines),
        ...warningLines(warnings),
        ...errors.flatMap((problem) => problemLines("error", problem)),
      ].join("\n"),
      exitCode: exitCode([failures.length === 0 ? "conforms" : "diverges"], errors),
    };
  },
);

const checkOptions = (project: Project, { mutant }: RecordOptions) => {
  if (project.record === null)
    throw usageError("USE010", `${project.name} has no recorder`, "Add `record` to the config file.");
  checkMutant(project, mutant);
};

export const checkMutant = ({ mutants }: Project, mutant: string | undefined): void => {
  if (mutant !== undefined && !Object.hasOwn(mutants, mutant))
    throw usageError("USE020", `unknown mutant ${mutant}`, `Mutants: ${Object.keys(mutants).join(", ")}.`);
};

/**
 * Copies traces, including those of earlier incarnations, to the `--out` path. Without `--out`, they stay in
 * the run directory.
 */
const copyTraces = async (files: readonly string[], directory: string, { out, force }: RecordOptions) => {
  const kind = recordedKind(force);
  const isSingleFile = out?.endsWith(".ndjson") === true;
  if (isSingleFile && files.length > 1)
    throw usageError("USE022", `the recorder wrote ${files.length} traces`, "Pass a directory to --out.");
  const outputs: (RecordedCounts & { readonly file: string })[] = [];
  const problems: Problem[] = [];
  const runs = listClusterRuns(files);
  // In one directory, the logs of several runs of a cluster would become one run.
  const isFlat = runs.length <= 1 && new Set(files.map((file) => path.basename(file))).size === files.length;
  const nameOf = (source: string): string =>
    isFlat ? path.basename(source) : path.relative(directory, source);
  // The schedule also marks the logs next to it as one run.
  const runFiles = runs.flatMap((run) => [SCHEDULE_FILE, TIMELINE_FILE].map((name) => path.join(run, name)));
  if (out !== undefined && !isSingleFile)
    for (const source of runFiles.filter((file) => existsSync(file)))
      failOn(await writeText(path.join(out, nameOf(source)), await readFile(source, "utf8"), kind));
  for (const source of files) {
    const file = out === undefined ? source : isSingleFile ? out : path.join(out, nameOf(source));
    const texts: string[] = [];
    for (const incarnation of [source, ...(await findEarlierIncarnations(source))]) {
      const text = await readFile(incarnation, "utf8");
      const target = file + incarnation.slice(source.length);
      const problem = target === incarnation ? null : await writeText(target, text, kind);
      if (problem !== null) problems.push(problem);
      texts.push(text);
    }
    outputs.push({ file, ...countRecorded(texts) });
  }
  failOn(...problems);
  return outputs;
};

type Recorder = Pick<Project, "record"> & {
  readonly declaredIn: Pick<Project["declaredIn"], "file">;
} & Partial<Pick<Project, "name" | "declarations" | "specFile" | "regressions" | "acknowledge">>;

export interface Recording extends Required<Pick<RecordResult, "failures" | "notes" | "clusterRuns">> {
  readonly files: readonly string[];
  readonly warnings: readonly Problem[];
  /** The reasons why the runs cannot pass (INC063). */
  readonly problems: readonly Problem[];
}

/**
 * Runs a project's recorder, which writes traces into the requested directory. Fails with CFG070 if the
 * recorder fails, CFG071 if it writes no traces, CFG072 if it ignores its arguments, or INC061 if it is
 * interrupted.
 */
export const recordTraces = async (project: Recorder, request: RecordRequest): Promise<Result<Recording>> => {
  const result = await runRecorder(project, request);
  // A failure after an interrupt is not the recorder's fault.
  return !result.ok && request.signal.aborted ? failure(INTERRUPTED) : result;
};

const INTERRUPTED: Problem = {
  code: "INC061",
  message: "the command was interrupted while recording traces",
  repair: "Run it again.",
};

const runRecorder = async (
  { record, declaredIn, name, declarations, specFile, regressions, acknowledge }: Recorder,
  request: RecordRequest,
): Promise<Result<Recording>> => {
  const { folder: directory } = request;
  const { file } = declaredIn;
  const location = file === undefined ? {} : { file };
  await mkdir(directory, { recursive: true });
  const configDir = path.dirname(file ?? ".");
  const context = {
    project: name,
    configDir,
    regressions: regressions ?? undefined,
    ...(specFile !== undefined && { spec: path.parse(specFile).name }),
  };
  const result =
    typeof record === "string"
      ? await runCommand(record, configDir, request)
      : await callFunction(record, { ...context, ...request });
  if (!result.ok) return failure(...result.problems.map((problem) => ({ ...location, ...problem })));
  const { failures = [], notes = [], inconclusive = [], clusterRuns = [], tracePaths: paths } = result.value;
  const problems = inconclusive.map(doubtProblem);
  const traces = await findTraces(paths ?? [directory]);
  const warnings = applyAcknowledgements(idleFaultWarnings(clusterRuns), acknowledge);
  const remarks = { failures: failures.map(withSourceFrames), notes, clusterRuns, warnings, problems };
  if (traces.ok) return success({ files: traces.value, ...remarks });
  if (problems.length > 0) return success({ files: [], ...remarks });
  // Logs may have any file name.
  const logs =
    declarations?.conversion === undefined || paths !== undefined
      ? []
      : await glob("**/*", { cwd: directory, absolute: true });
  if (logs.length > 0) return success({ files: logs.toSorted(), ...remarks });
  return failure({
    code: "CFG071",
    ...location,
    message: ["the recorder wrote no traces", ...failures].join("; "),
    repair: "Make the recorder write .ndjson files into the directory that is passed to it.",
  });
};

const doubtProblem = (message: string): Problem => ({
  code: "INC063",
  message,
  repair: "Read the logs of the run. Then correct the test, or give the system more time.",
});

const recorderFailed = (
  reason: string,
  repair = "Fix the recorder. See docs/reference/config.md for the inputs that it receives.",
): Problem => ({ code: "CFG070", message: `the recorder failed: ${reason}`, repair });

const FRAME_INDENT = "      ";

const callFunction = async (
  record: RecordFunction | null,
  request: RecordRequest,
): Promise<Result<RecordResult>> => {
  if (record === null) throw new Error("no recorder is declared");
  // Detect whether the recorder reads its arguments, so that they are not silently ignored.
  let wereArgsRead = request.args.length === 0;
  // A recorder that takes the signal gets as much time to stop as it needs.
  let wasSignalRead = false;
  const trackedRequest = {
    ...request,
    get signal() {
      wasSignalRead = true;
      return request.signal;
    },
    get args() {
      wereArgsRead = true;
      return request.args;
    },
  };
  try {
    const result: unknown = await awaitUserCode(record(trackedRequest), () => wasSignalRead);
    return wereArgsRead ? success(toRecordResult(result)) : failure(unusedArgumentsProblem(request));
  } catch (error) {
    const repair =
      error instanceof Error && "repair" in error && typeof error.repair === "string"
        ? error.repair
        : undefined;
    // An error that suggests its own fix is a message to the user, not a crash.
    const frames = repair === undefined ? formatUserFrames(stackOf(error), FRAME_INDENT) : "";
    return failure(recorderFailed(errorToString(error) + frames, repair));
  }
};

const isString = (item: unknown): boolean => typeof item === "string";

const RESULT_ITEMS: Readonly<Record<keyof RecordResult, (item: unknown) => boolean>> = {
  failures: isString,
  inconclusive: isString,
  tracePaths: isString,
  notes: isString,
  clusterRuns: (item) => isObject(item) && Array.isArray(item["faults"]) && Array.isArray(item["links"]),
};

/** A recorder may list the errors that it has caught, or return one text. Ignoring them would let the run pass. */
const toTexts = (value: unknown): readonly string[] => {
  const isSingle = value instanceof Error || (typeof value === "string" && value !== "");
  const items: readonly unknown[] = Array.isArray(value) ? value : isSingle ? [value] : [];
  return items.flatMap((item) => {
    if (typeof item === "string") return item;
    // As in `[isWrong && "text"]`.
    if (item === false || item === null || item === undefined) return [];
    return item instanceof Error ? errorToString(item) : inspect(item);
  });
};

/** A function may return other fields too, and one of another type must not hide its failures. */
const toRecordResult = (result: unknown): RecordResult =>
  Object.fromEntries(
    Object.entries(RESULT_ITEMS).flatMap(([key, isItem]) => {
      const value: unknown = isObject(result) ? result[key] : undefined;
      const items = key === "failures" || key === "inconclusive" ? toTexts(value) : value;
      return Array.isArray(items) && items.every(isItem) ? [[key, items]] : [];
    }),
  );

const unusedArgumentsProblem = ({ args }: RecordRequest): Problem => ({
  code: "CFG072",
  message: `the recorder takes no arguments, found ${args.join(" ")}`,
  repair: "Remove the arguments.",
});

/** Replaces the word `{python}`, as in a driver's command. The shell's own `${python}` is left alone. */
const expandPython = (commandLine: string, directory: string): string =>
  commandLine.replace(/(?<![^\s;&|(])\{python\}(?!\S)/g, () =>
    quoteCommand([findPython(directory)], process.platform === "win32" ? "cmd" : "posix"),
  );

/** Runs a recorder command from the user's config file through the shell, as npm runs scripts. */
const runCommand = async (
  commandLine: string,
  cwd: string,
  request: RecordRequest,
): Promise<Result<RecordResult>> => {
  const { seed, folder: directory, all, args, signal } = request;
  if (args.length > 0) return failure(unusedArgumentsProblem(request));
  const env = {
    CONFORMANCE_SEED: String(seed),
    CONFORMANCE_FOLDER: path.resolve(directory),
    CONFORMANCE_ALL: all ? "1" : "",
    ...mutantVariable(request.mutant),
  };
  // Import lazily, because most commands do not need execa, which is slow to load.
  const { runShellCommand } = await import("../session/runShellCommand.ts");
  const run = await runShellCommand(expandPython(commandLine, cwd), { cwd, env, signal });
  if (run.status === 0) return success({});
  const lastLine = `${run.stdout}\n${run.stderr}`.trim().split("\n").at(-1) ?? "";
  const [cause = "", ...stack] = selectCrash(run.stderr.split(/\r?\n/));
  const frames = formatUserFrames(stack.join("\n"), FRAME_INDENT);
  const exitMessage = `\`${commandLine}\` exited with ${run.status ?? run.signal ?? "no status"}: ${frames === "" ? lastLine : cause + frames}`;
  return failure(recorderFailed(run.failure ?? exitMessage));
};
