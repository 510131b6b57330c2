import type { ChildProcess } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import path from "node:path";
import { watch } from "chokidar";
import { execaNode } from "execa";
import { tryOrNull, isInside } from "../../common/files.ts";
import { escapeCiCommands, escapeLine } from "../../common/text.ts";
import { stopWorkerAtExit } from "../../tlc/leftovers.ts";
import { DUPLICATE_SIGNAL_MS } from "../../tlc/signalWatchdog.ts";
import { findConfig } from "../config/project.ts";
import { interruptSignal } from "./interrupt.ts";
import { type CommonOptions } from "../session/options.ts";
import { createConfigReloader } from "../watch/configReloader.ts";
import { createDataFileTracker } from "../watch/dataFiles.ts";
import { findWatchInputs, matchesInput, type WatchInput } from "../watch/inputs.ts";
import { mayLoadAny } from "../watch/unloadedFiles.ts";
import { trackLoadedModules } from "../watch/loadedModules.ts";
import { userCode } from "../../spec/load/userCode.ts";

// `--watch` uses two processes. A supervisor watches the files, and a worker reruns the command, which keeps
// its modules and its JVM warm. Node never reloads a module, so the worker is restarted if it has executed the user's
// code. Only `check`, which executes nothing but the config file, tries to load a copy instead.

/** Asks the worker to run the command again, after it has reloaded `config` if that is given. */
interface RerunRequest {
  readonly config?: string;
  /** The files that have changed since the last finished run. */
  readonly changes?: readonly string[];
}

/** The inputs of a finished run, or the refusal to reload the config file. */
type WorkerMessage = readonly WatchInput[] | "restart";

const WORKER_ENV_VAR = "TLA_CONFORMANCE_WORKER";

/** Returns whether this process is the worker that runs the command. */
export const isWorker = (): boolean => process.env[WORKER_ENV_VAR] !== undefined;

/**
 * The files that can affect a result wherever they are: specs, traces, and source files in the languages that
 * support drivers.
 */
const WATCHED_FILES = /\.(?:tla|qnt|cfg|ndjson|json|[cm]?[jt]s|go|rs|py|sh|java|class|[ch](?:pp|xx|c|h)?)$/;
const MODULE_FILES = /\.(?:json|[cm]?[jt]sx?)$/;
const IGNORED_DIRECTORIES = new Set(["node_modules", "runs", "states", ".git"]);

const KILL_DELAY_MS = DUPLICATE_SIGNAL_MS + 200;

/** The debounce delay, because several files may be saved at once. */
const DEBOUNCE_MS = 30;

/** Runs the command in a worker, and reruns it after each change until the process is interrupted. */
export const superviseCommand = async (options: CommonOptions): Promise<never> => {
  const config = options.config ?? findConfig(process.cwd());
  const root = config === null ? process.cwd() : path.dirname(path.resolve(config));
  const outputPaths = [options.outDir, ...(options.reporter ?? []).map(({ file }) => file)].flatMap((file) =>
    file === undefined ? [] : [path.resolve(file)],
  );
  const isIgnored = (file: string): boolean =>
    outputPaths.includes(path.resolve(file)) ||
    path
      .relative(root, file)
      .split(path.sep)
      .some((part) => IGNORED_DIRECTORIES.has(part));
  const watcher = watch(root, { ignored: isIgnored, ignoreInitial: true });
  const watchedPaths = new Set([root]);
  let inputs: readonly WatchInput[] = [];
  const isChanged = createChangeCheck();
  const dataFiles = createDataFileTracker();
  const reloadable = config !== null && mayReloadConfig() ? path.resolve(config) : undefined;
  const onChange = createChangeDebouncer((files) => {
    worker.addChanges(files);
    const code = files.filter((file) => MODULE_FILES.test(file) || dataFiles.has(file));
    if (code.length === 0) worker.rerun({});
    else if (code.length === 1 && code[0] === reloadable && !worker.isBusy())
      worker.rerun({ config: reloadable });
    else worker.restart();
  });
  const worker = createWorker((newInputs) => {
    inputs = newInputs;
    const externalPaths = newInputs
      .map(({ location }) => location)
      .filter((location) => !watchedPaths.has(location) && !isInside(root, location));
    for (const location of externalPaths) watchedPaths.add(location);
    watcher.add(externalPaths);
    const referencedData = newInputs.flatMap(({ location, isData }) =>
      isData === true && !isIgnored(location) ? [location] : [],
    );
    dataFiles
      .afterRun(referencedData.filter((file) => !(MODULE_FILES.test(file) && isInside(root, file))))
      .forEach(onChange);
  });
  watcher.on("all", (_, name) => {
    const file = path.resolve(name);
    if (inputs.some(({ location, isOutput }) => isOutput === true && isInside(location, file))) return;
    const hasChanged = dataFiles.has(file)
      ? !worker.isBusy() && dataFiles.hasChanged(file)
      : (WATCHED_FILES.test(file) || inputs.some((input) => matchesInput(file, input))) && isChanged(file);
    if (hasChanged) onChange(file);
  });
  if (!interruptSignal.aborted) await once(interruptSignal, "abort");
  await watcher.close();
  await worker.stop();
  return process.exit(0);
};

/**
 * Returns a function that collects changed files. Once the changes settle, it prints their names and calls
 * `onSettled`.
 */
const createChangeDebouncer = (onSettled: (files: readonly string[]) => void): ((file: string) => void) => {
  const changes = new Set<string>();
  let timer: NodeJS.Timeout | undefined;
  return (file) => {
    changes.add(file);
    clearTimeout(timer);
    timer = setTimeout(() => {
      const files = [...changes];
      changes.clear();
      process.stdout.write(`\n${new Date().toLocaleTimeString()}  ${formatFiles(files)}\n`);
      onSettled(files);
    }, DEBOUNCE_MS);
  };
};

const formatFiles = (files: readonly string[]): string => {
  const names = files.slice(0, 3).map((file) => path.relative(process.cwd(), file));
  return `${escapeCiCommands(escapeLine(names.join(", ")))}${files.length > 3 ? " ..." : ""}`;
};

/**
 * Returns a function that checks whether a file's content has changed. This keeps a command that rewrites the
 * same file on every run from triggering itself.
 */
const createChangeCheck = (): ((file: string) => boolean) => {
  const digests = new Map<string, string | null>();
  return (file) => {
    const digest = tryOrNull(() => createHash("sha256").update(readFileSync(file)).digest("hex"));
    const hasChanged = digests.get(file) !== digest;
    digests.set(file, digest);
    return hasChanged;
  };
};

/**
 * Disconnecting makes a worker exit, which also stops its JVM. Only if user code is stuck in a loop does the worker get
 * two signals, which its watchdog obeys.
 */
const dismiss = (worker: ChildProcess): void => {
  if (worker.connected) worker.disconnect();
  const timer = setInterval(() => worker.kill("SIGTERM"), KILL_DELAY_MS).unref();
  worker.once("exit", () => clearInterval(timer));
};

const createWorker = (onDone: (inputs: readonly WatchInput[]) => void) => {
  let isBusy = true;
  let isRerunPending = false;
  const changes = new Set<string>();
  const running = new Set<Promise<unknown>>();
  const start = () => {
    const worker = execaNode(process.argv[1] ?? "", process.argv.slice(2), {
      env: { [WORKER_ENV_VAR]: "1" },
      stdio: "inherit",
      serialization: "json",
      buffer: false,
      reject: false,
      // The worker exits by itself when the IPC channel closes, which lets it stop its JVM first.
      cleanup: false,
    });
    const child = worker.nodeChildProcess;
    void worker.then(stopWorkerAtExit(worker.pid));
    const exited: Promise<unknown> = worker.then(() => running.delete(exited));
    running.add(exited);
    isBusy = true;
    isRerunPending = false;
    child.send({ changes: [...changes] } satisfies RerunRequest);
    child.on("message", (message: WorkerMessage) => {
      if (message === "restart") {
        restart();
        return;
      }
      isBusy = false;
      if (!isRerunPending) changes.clear();
      onDone(message);
      process.stderr.write("watching for changes; press Ctrl-C to stop\n");
      if (isRerunPending) rerun({});
    });
    child.on("exit", (code) => {
      // The current worker exits only if it is interrupted or the command cannot continue.
      if (child === current && !interruptSignal.aborted) process.exit(code ?? 1);
    });
    return child;
  };
  const restart = (): void => {
    if (interruptSignal.aborted) return;
    dismiss(current);
    current = start();
  };
  const stop = async (): Promise<void> => {
    dismiss(current);
    await Promise.all(running);
  };
  const rerun = (request: RerunRequest): void => {
    if (isBusy || interruptSignal.aborted) isRerunPending = true;
    else {
      [isBusy, isRerunPending] = [true, false];
      current.send({ ...request, changes: [...changes] });
    }
  };
  let current = start();
  const addChanges = (files: readonly string[]): void => files.forEach((file) => changes.add(file));
  return { addChanges, rerun, restart, stop, isBusy: () => isBusy };
};

/** Runs the command in the worker process, first immediately and then whenever the supervisor requests it. */
export const repeatCommand = async (options: CommonOptions, run: () => Promise<void>): Promise<never> => {
  process.once("disconnect", () => process.exit(0));
  // The supervisor may have replaced this worker while it was starting.
  if (!process.connected) process.exit(0);
  let [request] = (await once(process, "message")) as [RerunRequest];
  (await import("../../spec/load/modelCache.ts")).keepModelsInMemory();
  trackLoadedModules();
  const reloadConfig = createConfigReloader();
  for (;;) {
    await run();
    const inputs = await findWatchInputs(options, process.argv.slice(2));
    const { changes = [] } = request;
    if (changes.length > 0 && !(await mayLoadAny(changes, inputs, options, process.argv[2])))
      process.stderr.write(
        `note: found no check that loads ${formatFiles(changes)}, so this result may not reflect the change. If the checks use a build or recorded traces, update those.\n`,
      );
    request = await askSupervisor(inputs);
    if (userCode.hasRun && !mayReloadConfig()) await askSupervisor("restart");
    const { config = (await import("../config/readConfig.ts")).findUsedConfig() } = request;
    if (config !== undefined && !(await reloadConfig(config))) await askSupervisor("restart");
  }
};

/** The other commands load drivers and recorders, which may share modules with the config file. */
const mayReloadConfig = (): boolean => process.argv[2] === "check";

const askSupervisor = (message: WorkerMessage): Promise<RerunRequest> =>
  new Promise((resolve) => {
    process.once("message", resolve);
    process.send?.(message);
  });
