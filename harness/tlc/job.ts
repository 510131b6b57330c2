import { access, constants } from "node:fs/promises";
import path from "node:path";
import type { Problem } from "../../traces/problem.ts";
import { distributedArguments, type ServerEndpoint } from "./distributed/distributedArguments.ts";
import type { ToolMessage } from "./messages.ts";
import type { Toolchain } from "./toolchain.ts";

/** The settings that all TLC runs of one command share. */
export interface TlcSession {
  readonly toolchain: Toolchain;
  /** The directory for all output of the command. Each TLC run gets its own subdirectory. */
  readonly runDir: string;
  readonly memoryMiB: number;
  readonly timeoutSeconds?: number;
  readonly jobs: number;
  /**
   * Limits the number of concurrent TLC runs across the whole command to `jobs`. If it is absent, there is no
   * limit.
   */
  readonly limiter?: ConcurrencyLimiter;
  /** Replaces `limiter` for short runs, if fewer of them may run at a time. */
  readonly shortRunLimiter?: ConcurrencyLimiter;
  readonly signal?: AbortSignal;
  /** Prints one line of progress for long-running work. */
  readonly progress: (text: string) => void;
  /** On a terminal, shows a line of progress after a bar that is filled to a fraction. It may be called often. */
  readonly progressBar?: ((fraction: number, text: string) => void) | undefined;
}

/**
 * The options of one TLC run. Relative paths are resolved against the current directory. `runDir` is created
 * if necessary and receives tlc.out, user.out and command.txt.
 */
export interface TlcJob extends Omit<TlcSession, "jobs" | "progress" | "progressBar"> {
  /** Receives progress while TLC is slow to parse or load the spec. */
  readonly progress?: TlcSession["progress"];
  /** The root module, a `.tla` file. */
  readonly module: string;
  /** The path of the `.cfg` file. */
  readonly config: string;
  readonly workers: number;
  /** True for a run that takes only seconds, which starts faster with less JIT compilation. */
  readonly isShortRun: boolean;
  /**
   * For a run that is probably short: the seconds for which a resident JVM may try it. The run then starts again as a
   * long one.
   */
  readonly shortAttemptSeconds?: number | undefined;
  /** Whether a state without successors is an error. */
  readonly checkDeadlock: boolean;
  /** Whether to count the steps of each action. */
  readonly coverage?: boolean;
  /** Makes this run the server of TLC's distributed mode, which waits for workers (see distributed/). */
  readonly server?: ServerEndpoint;
  /** Receives each value that PrintT prints, joined into one line. */
  readonly onUserLine?: (line: string) => void;
  /** Makes the run answer requests. Its output is then not cached. */
  readonly dialogue?: Dialogue;
  /** Receives each message as it arrives. */
  readonly onMessage?: (message: ToolMessage) => void;
  /** The directories and jars with the user's Java classes, which may override operators. */
  readonly classPath?: readonly string[];
  /**
   * TLC's working directory, which matters if the spec reads files by relative path. The default is the
   * module's directory.
   */
  readonly workingDirectory?: string;
}

/** The client of a TLC run that answers requests on its standard input. */
export interface Dialogue {
  /** The file that replaces the client in command.txt. */
  readonly inputFile: string;
  /** Called when TLC has been started, with the function that writes to its standard input. */
  readonly onStart: (write: (text: string) => void) => void;
  /** Receives each reply, after all earlier output has been handled. Returns whether to save it in tlc.out. */
  readonly onReply: (line: string) => boolean;
}

/** TLC reports coverage at this interval and, whatever the interval, once more at the end. */
const COVERAGE_MINUTES = "1";

/** Returns the main class and arguments for a job. `scratch` is a directory that only this run uses. */
export const tlcProgram = (job: TlcJob, scratch: string): readonly string[] => [
  ...(job.server === undefined ? ["tlc2.TLC"] : distributedArguments("TLCServer", job.server)),
  "-tool",
  ...["-metadir", path.join(scratch, "states")],
  // TLC resolves the cfg relative to the module's directory, even if its path is absolute.
  ...["-config", path.relative(path.dirname(job.module), job.config)],
  ...(job.checkDeadlock ? [] : ["-deadlock"]),
  ...(job.server === undefined ? standaloneOptions(job) : ["-checkpoint", "0"]),
  path.resolve(job.module),
];

/** Returns the options that only standalone TLC accepts, and the distributed server does not. */
const standaloneOptions = (job: TlcJob): readonly string[] => [
  ...["-workers", String(job.workers)],
  ...(job.toolchain.jar.noGenerateSpecTE === true ? ["-noGenerateSpecTE"] : []),
  ...(job.coverage === true ? ["-coverage", COVERAGE_MINUTES] : []),
];

/** Checks that a file for TLC or SANY is readable and has the expected extension. */
export const checkInputFile = async (
  file: string,
  extension: ".tla" | ".cfg",
): Promise<readonly Problem[]> => {
  const isModule = extension === ".tla";
  if (path.extname(file) !== extension) {
    const message = `TLC reads only files that end in ${extension}`;
    return [
      { code: isModule ? "SPC036" : "CFG031", message, file, repair: `Rename it to end in ${extension}.` },
    ];
  }
  const isReadable = await access(file, constants.R_OK).then(
    () => true,
    () => false,
  );
  if (isReadable) return [];
  const repair = "Check the path and its permissions.";
  return [{ code: isModule ? "SPC001" : "CFG002", message: "the file cannot be read", file, repair }];
};

/** Runs a task under a concurrency limit. Tasks beyond the limit wait in FIFO order. */
export type ConcurrencyLimiter = <Result>(task: () => Promise<Result>) => Promise<Result>;
