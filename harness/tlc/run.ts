import { randomUUID } from "node:crypto";
import { mkdir, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import type { Problem } from "../../traces/problem.ts";
import { archiveOptions } from "./classArchive.ts";
import { patchLibraries } from "./integers/libraryPatches.ts";
import { checkInputFile, tlcProgram, type TlcJob } from "./job.ts";
import {
  findImpureNames,
  IMPURE_OPERATORS,
  readJobModules,
  outputKey,
  type ModuleTexts,
} from "./outputCache.ts";
import { CODE } from "./messages.ts";
import { outFileOf, readOutput, type TlcOutput } from "./output.ts";
import { startProcess, tlcJavaArguments } from "./program.ts";
import { canUseResidentJvm, startInResidentJvm } from "./resident/residents.ts";
import { detectMemoryShortage } from "./java.ts";
import { forUserShell } from "./javaEnvironment.ts";
import { withScratch } from "./shutdown.ts";
import { quoteCommand } from "../common/text.ts";

/** The raw result of a TLC run, which `classifyRun` interprets. */
export interface TlcRun extends Omit<TlcOutput, "end"> {
  readonly command: readonly string[];
  /** The exit status of the JVM, or null if it was killed by a signal or never started. */
  readonly status: number | null;
  /**
   * How the run ended. `killed` means an external kill. `timeout` and `aborted` mean that this tool stopped
   * TLC, at the job's time limit or on its AbortSignal.
   */
  readonly ended: "finished" | "timeout" | "killed" | "outOfMemory" | "aborted";
  readonly durationMs: number;
  /** The path of the file with the complete stdout and stderr. */
  readonly outFile: string;
  readonly module: string;
  readonly config: string;
  /** The problems that prevented TLC from starting. */
  readonly problems?: readonly Problem[];
}

/**
 * Runs TLC once, without a shell. The output is written to disk as it arrives, so it survives however the run
 * ends. No Java process and no file outside `runDir` is left behind. Rejects only if `runDir` is not writable
 * or a callback throws.
 */
export const runTlc = async (job: TlcJob): Promise<TlcRun> => {
  // TLC would append a missing extension itself and then look for a different file.
  const problems = [
    ...(await checkInputFile(job.module, ".tla")),
    ...(await checkInputFile(job.config, ".cfg")),
  ];
  await mkdir(job.runDir, { recursive: true });
  if (problems.length > 0) return { ...emptyRun(job), problems };
  const run = async (): Promise<TlcRun> => {
    // After Ctrl-C, no further runs are started.
    if (job.signal?.aborted === true) return { ...emptyRun(job), ended: "aborted" };
    const modules = await readJobModules(job);
    const shortJob = shortAttemptOf(job) ?? job;
    if (canRunInResidentJvm(shortJob, modules)) {
      // A resident JVM has its own directory, which it removes even if this process is killed.
      const scratch = path.join(os.tmpdir(), `tla-conformance-${randomUUID()}`);
      const result = await runInJvm(shortJob, modules, scratch, true);
      if (shortJob === job || result.ended !== "timeout") return result;
    }
    return withScratch((scratch) => runInJvm(job, modules, scratch, false));
  };
  const isShort = job.isShortRun || job.shortAttemptSeconds !== undefined;
  const limiter = (isShort ? job.shortRunLimiter : undefined) ?? job.limiter;
  return limiter === undefined ? run() : limiter(run);
};

const shortAttemptOf = (job: TlcJob): TlcJob | undefined =>
  job.shortAttemptSeconds !== undefined && job.shortAttemptSeconds < (job.timeoutSeconds ?? Infinity)
    ? { ...job, isShortRun: true, timeoutSeconds: job.shortAttemptSeconds }
    : undefined;

/** The main class that runs TLC until its standard input ends. */
const ATTACHED_TLC = "conformance.resident.Conf_Attached";

const runInJvm = async (
  job: TlcJob,
  modules: ModuleTexts,
  scratch: string,
  usesResidentJvm: boolean,
): Promise<TlcRun> => {
  const startTime = performance.now();
  const { java, classArchive, outputCache } = job.toolchain;
  const program = tlcProgram(job, scratch);
  const archive = usesResidentJvm ? undefined : await classArchive?.ensureBuilt();
  const options = [
    ...archiveOptions(archive),
    `-Dtlaconformance.scratch=${scratch}`,
    ...tlcJavaArguments({ ...job, classPath: await patchLibraries(job, scratch) }, scratch),
  ];
  const command = [java.path, ...options, ...program];
  const cwd = path.resolve(job.workingDirectory ?? path.dirname(job.module));
  await writeFile(path.join(job.runDir, "command.txt"), commandText(command, cwd, scratch, job));
  const key = outputCache && (await outputKey(job, modules));
  const cached = key === undefined ? undefined : outputCache?.get(key);
  const { timeoutSeconds, signal } = job;
  const start = () =>
    usesResidentJvm
      ? // A resident JVM keeps TLC's files in its own directory. TLC leaves some open, so Windows cannot delete them.
        startInResidentJvm(job, cwd, tlcProgram(job, path.basename(scratch)))
      : startProcess({
          file: java.path,
          args: [...options, ...(job.dialogue === undefined ? program : program.with(0, ATTACHED_TLC))],
          cwd,
          timeoutSeconds,
          signal,
          hasInput: job.dialogue !== undefined,
        });
  const { end, ...output } = await readOutput(cached ?? (await start()), job);
  const isRepeatable =
    output.stderrTail === "" && output.messages.every(({ code }) => code !== CODE.sideEffect);
  if (key !== undefined && cached === undefined && end.stopped === undefined && isRepeatable)
    outputCache?.put(key, end.status, outFileOf(job));
  return {
    ...emptyRun(job),
    ...output,
    command,
    status: end.status,
    ended: determineEnding({ end, ...output }),
    durationMs: performance.now() - startTime,
    problems: end.failure === undefined ? undefined : [spawnFailedProblem(job, end.failure)],
  };
};

/**
 * Matches the strings whose meaning depends on when the JVM started: the clock of TLCGet, and the rank of
 * names that SANY and the records of TLCGet intern.
 */
const JVM_DEPENDENT_STRINGS = /"(?:duration|LAMBDA)"|TLCGet\w*\(\s*"(?:stats|config|spec|revision|action)"/;

/** These are impure, but unlike IOUtils or CSV they use neither the working directory nor the standard input. */
const RESIDENT_SAFE_NAMES = new Set([...IMPURE_OPERATORS, "Randomization"]);

/** For the modules that are safe except for a few operators, a pattern that matches these operators. */
const UNSAFE_OPERATORS = new Map([
  ["Json", /Json(?:Des|S)erialize/],
  ["TLCExt", /PickSuccessor/],
]);

const isResidentSafe = (name: string, { texts }: ModuleTexts): boolean =>
  RESIDENT_SAFE_NAMES.has(name) || texts.every((text) => UNSAFE_OPERATORS.get(name)?.test(text) === false);

/**
 * Returns whether a job can run in a resident JVM. For example, TLC decides once per JVM whether to collect
 * coverage. See resident/README.md.
 */
const canRunInResidentJvm = (job: TlcJob, modules: ModuleTexts): boolean =>
  job.isShortRun &&
  job.coverage !== true &&
  job.server === undefined &&
  (job.classPath ?? []).length === 0 &&
  !modules.texts.some((text) => JVM_DEPENDENT_STRINGS.test(text)) &&
  findImpureNames(modules, job.toolchain.jar).every((name) => isResidentSafe(name, modules)) &&
  canUseResidentJvm(job);

/**
 * The JVM's name for the error. TLC reports it under several codes, and a dying JVM reports it only on
 * stderr.
 */
const OUT_OF_MEMORY = "java.lang.OutOfMemoryError";
const OUT_OF_MEMORY_CODES: readonly number[] = [
  CODE.outOfMemory,
  CODE.outOfMemoryInitial,
  CODE.outOfMemoryLiveness,
];

const determineEnding = ({ end, messages, stderrTail }: TlcOutput): TlcRun["ended"] => {
  if (end.stopped !== undefined) return end.stopped;
  const reportsOutOfMemory = messages.some(
    ({ code, severity, text }) =>
      OUT_OF_MEMORY_CODES.includes(code) ||
      (code === CODE.general && severity === "error" && text.includes(OUT_OF_MEMORY)),
  );
  if (reportsOutOfMemory || stderrTail.includes(OUT_OF_MEMORY)) return "outOfMemory";
  if (end.status !== 0 && detectMemoryShortage(stderrTail) !== null) return "outOfMemory";
  return end.status === null ? "killed" : "finished";
};

const commandText = (
  command: readonly string[],
  cwd: string,
  scratch: string,
  { dialogue }: TlcJob,
): string => {
  const quote = (...words: readonly string[]): string => quoteCommand(words, "posix");
  const input = dialogue === undefined ? "" : ` < ${quote(path.resolve(dialogue.inputFile))}`;
  return `mkdir -p ${quote(scratch)} && cd ${quote(cwd)} && ${quote(...forUserShell(command, cwd, process.env))}${input}\n`;
};

const spawnFailedProblem = (job: TlcJob, reason: string): Problem => ({
  code: "JAV004",
  message: `Java could not be started: ${reason}`,
  file: job.toolchain.java.path,
  repair: "Run the doctor command to check Java and the jar.",
});

/** Returns a run without any output. */
export const emptyRun = (job: Pick<TlcJob, "module" | "config" | "runDir">): TlcRun => ({
  command: [],
  status: null,
  ended: "finished",
  messages: [],
  durationMs: 0,
  stderrTail: "",
  sanyText: "",
  outFile: outFileOf(job),
  module: path.resolve(job.module),
  config: path.resolve(job.config),
});
