import { appendFileSync, closeSync, existsSync, mkdtempSync, openSync, realpathSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { withUserFrames } from "../../traces/stacks/userFrames.ts";
import { errorCode, tryOrNull, type Environment } from "../common/files.ts";
import { readLines, spawnGuarded } from "../replay/driverFile/spawnGuarded.ts";
import { quoteCommand, truncateText } from "../common/text.ts";
import { killGroup } from "../tlc/killGroup.ts";
import { runAtExit } from "../tlc/leftovers.ts";
import type { Namespace } from "./gateway.ts";
import type { ClusterOptions, Command } from "./options.ts";
import { toPrintable } from "./printable.ts";
import { listProcesses, MARKER_VARIABLE, type ProcessSet } from "./procfs.ts";
import { ClusterError, optionError } from "./settings.ts";

/** Kills the processes that have a marker in the directory `$1`, and deletes it. Dying processes may still write there. */
const CLEAN_UP = `for attempt in 1 2 3 4 5; do
  for process in /proc/[0-9]*; do
    case $(readlink "$process/fd/3") in "$1"/*.marker*) kill_tree "\${process#/proc/}";; esac
  done
  for file in $(grep -lF "${MARKER_VARIABLE}=$1/" /proc/[0-9]*/environ); do
    process=\${file%/environ}
    kill_tree "\${process#/proc/}"
  done
  sleep 0.2
  rm -rf "$1" && break
done`;

/** Creates a directory that is deleted, after the programs in it are killed, however this process ends. */
export const createWorkDirectory = (): { readonly directory: string; readonly remove: () => void } => {
  const directory = realpathSync(mkdtempSync(path.join(os.tmpdir(), "tla-cluster-")));
  const cancelCleanup = runAtExit(CLEAN_UP, directory);
  const remove = (): void => {
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
    cancelCleanup();
  };
  return { directory, remove };
};

export interface ProgramOptions {
  readonly name: string;
  readonly workDirectory: string;
  /** The working directory of the programs. */
  readonly directory: string;
  /** The directory to which the path of a program is relative. */
  readonly configDir: string;
  /** The log of the first program, without its extension. Further programs get a number. */
  readonly log: string;
  readonly environment: () => Environment;
  readonly user?: ClusterOptions["user"];
  readonly namespace?: Namespace | undefined;
  readonly onLine: (line: string) => void;
  /** Called when the run cannot go on. */
  readonly onError: (error: unknown) => void;
}

const LAST_LINES = 10;
/** Leaves room for the stack frames that are not shown. */
const BUFFERED_LINES = 40;
const MAX_LOG_BYTES = 1024 * 1024 * 1024;
/** The time for which the output of a program that has exited is awaited. A child may keep it open. */
const OUTPUT_MS = 200;
const STOP_INTERVAL_MS = 50;
/** The ways in which a program obeys SIGTERM. Shells and the JVM exit with 143. */
const STOPPED: readonly unknown[] = [0, 143, "SIGTERM"];

/** Keeps a program that exits at every start from taking a whole processor. */
const RESTART_DELAY_MS = 500;

type Program = ReturnType<typeof spawnGuarded> & { readonly ended: Promise<unknown>; isRestarting?: true };

/** `awaitRestart` declares the exit as expected. It resolves to false if the programs were stopped during its delay. */
type ExitListener = (code: number | null, text: string, awaitRestart: () => Promise<boolean>) => void;

/** The processes of one node or client. */
export class Programs {
  readonly #options: ProgramOptions;
  readonly #marker: string;
  readonly #running = new Set<Program>();
  readonly #lastLines: string[] = [];
  #logBytes = 0;
  /** Increases when the programs are told to stop, so that their exits are expected. */
  #generation = 0;
  #isPaused = false;

  constructor(options: ProgramOptions) {
    this.#options = options;
    this.#marker = path.join(options.workDirectory, `${options.name.replace(" ", "-")}.marker`);
  }

  get isRunning(): boolean {
    return this.#running.size > 0;
  }

  /** The number of programs that were started and have not exited. */
  get liveCount(): number {
    return [...this.#running].filter(({ child }) => child.exitCode === null && child.signalCode === null)
      .length;
  }

  get processes(): ProcessSet {
    const groups = [...this.#running].flatMap(({ child }) => child.pid ?? []);
    return { marker: this.#marker, groups, gateway: this.#options.namespace?.pid };
  }

  /** Returns the end of the output, for an error message. */
  get output(): string {
    const { name } = this.#options;
    return this.#lastLines.length === 0
      ? `\n    ${name} has logged nothing`
      : [`\n    the last lines of ${name}:`, ...withUserFrames(this.#lastLines).slice(-LAST_LINES)].join(
          "\n      ",
        );
  }

  /** Starts a program. Unless it is stopped, `onExit` receives its exit code and a description. */
  start(command: Command, index: number, onExit: ExitListener): void {
    const { directory, configDir, environment, user, namespace, log, onError } = this.#options;
    const words = toWords(command).map((word, position) =>
      position === 0 && word.includes("/") ? path.resolve(configDir, word) : word,
    );
    const variables = { ...environment(), [MARKER_VARIABLE]: this.#marker };
    const [program = ""] = words;
    // In a namespace, the program that is spawned is nsenter, which would only exit.
    if (namespace && !exists(program, { ...process.env, ...variables }, directory))
      throw this.#startError(program, NO_SUCH_PROGRAM);
    const marker = openSync(this.#marker, "a");
    const guarded = spawnGuarded({
      ...(namespace ? { command: [...enterCommand(namespace, user), ...words] } : { command: words, user }),
      directory,
      environment: variables,
      descriptor: marker,
    });
    closeSync(marker);
    const { child } = guarded;
    const generation = this.#generation;
    const file = `${log}${index === 0 ? "" : `@${index + 1}`}.log`;
    for (const stream of [child.stdout, child.stderr]) readLines(stream, (line) => this.#addLine(file, line));
    child.stdin.on("error", () => undefined);
    child.on("error", (error) =>
      onError(this.#startError(program, errorCode(error) === "ENOENT" ? NO_SUCH_PROGRAM : error.message)),
    );
    const ended = new Promise((resolve) => {
      child.on("close", resolve).on("exit", () => setTimeout(resolve, OUTPUT_MS).unref());
    });
    const started = { ...guarded, ended };
    this.#running.add(started);
    child.on("exit", (code, signal) => {
      const text = `${quoteCommand(words.slice(0, 1))} exited with ${code ?? signal ?? "no status"}`;
      if (generation === this.#generation)
        void ended.then(() => onExit(code, text, () => this.#awaitRestart(started, generation)));
    });
  }

  signal(signal: NodeJS.Signals): readonly number[] {
    this.#isPaused = signal === "SIGSTOP";
    const [pids = []] = listProcesses([this.processes]);
    for (const group of this.processes.groups) killGroup(group, signal);
    for (const pid of pids) tryOrNull(() => process.kill(pid, signal));
    return pids;
  }

  /** Asks the programs to exit, and returns when they have. Reports those that fail instead, unless they are killed. */
  async stop(onCrash: (text: string) => void): Promise<void> {
    const generation = (this.#generation += 1);
    const running = [...this.#running];
    for (const { child } of running) child.stdin.end();
    this.signal("SIGTERM");
    this.signal("SIGCONT");
    await Promise.all(
      running.map(async (program) => {
        await program.ended;
        const status = program.child.exitCode ?? program.child.signalCode;
        if (generation === this.#generation && !program.isRestarting && !STOPPED.includes(status))
          onCrash(
            `${this.#options.name} exited with ${status ?? "no status"} when it was stopped. Make it exit with 0 on SIGTERM${this.output}`,
          );
      }),
    );
    // A launcher may exit before the program that it has started.
    while (generation === this.#generation && listProcesses([this.processes]).flat().length > 0)
      await sleep(STOP_INTERVAL_MS);
  }

  /** Kills all processes, and waits until they are gone. */
  async kill(): Promise<void> {
    this.#generation += 1;
    const running = [...this.#running];
    // A process in uninterruptible sleep dies later.
    for (let round = 0; round < 500 && this.signal("SIGKILL").length > 0; round++) await sleep(10);
    for (const program of running) {
      await program.ended;
      program.kill();
      this.#running.delete(program);
    }
  }

  /** The program counts as running during the delay, so that `heal` does not start it a second time. */
  async #awaitRestart(program: Program, generation: number): Promise<boolean> {
    program.isRestarting = true;
    do await sleep(RESTART_DELAY_MS);
    while (generation === this.#generation && this.#isPaused);
    if (generation !== this.#generation) return false;
    program.kill();
    this.#running.delete(program);
    return true;
  }

  #addLine(file: string, line: string): void {
    const { name, onLine, onError } = this.#options;
    if (this.#lastLines.push(toPrintable(truncateText(line, 400))) > BUFFERED_LINES) this.#lastLines.shift();
    try {
      if ((this.#logBytes += line.length + 1) > MAX_LOG_BYTES)
        throw new ClusterError(
          `${name} has logged more than 1 GiB`,
          "Lower its log level, or shorten the schedule.",
        );
      appendFileSync(file, `${line}\n`);
      onLine(line);
    } catch (error) {
      onError(error);
    }
  }

  #startError(program: string, reason: string): ClusterError {
    return new ClusterError(
      `${this.#options.name} cannot start ${program}: ${reason}`,
      "Install the program and put it on the PATH, or give its absolute path.",
    );
  }
}

const NO_SUCH_PROGRAM = "there is no such program";

/** Without a PATH, the system has a default, so the program may exist. */
const exists = (program: string, variables: Environment, directory: string): boolean =>
  (path.isAbsolute(program) ? [""] : variables["PATH"]?.split(path.delimiter))?.some((entry) =>
    existsSync(path.resolve(directory, entry, program)),
  ) ?? true;

/** Returns the words that run a program in a node's network. `nsenter` replaces itself with the program. */
const enterCommand = ({ nsenter, pid }: Namespace, user: ClusterOptions["user"]): readonly string[] => [
  nsenter,
  `--target=${pid}`,
  "--user",
  "--net",
  ...(user ? [`--setuid=${user.uid}`, `--setgid=${user.gid}`] : ["--preserve-credentials"]),
  "--",
];

const toWords = (command: Command): readonly string[] => {
  const isWord = (word: unknown): boolean => typeof word === "string" || Number.isFinite(word);
  if (Array.isArray(command) && command.length > 0 && command.every(isWord)) return command.map(String);
  throw optionError(`a command must be a list of strings and numbers, found ${JSON.stringify(command)}`);
};
