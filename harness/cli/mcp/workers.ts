import { statSync } from "node:fs";
import { execaNode } from "execa";
import { glob } from "tinyglobby";
import { tryOrNull } from "../../common/files.ts";
import { stopWorkerAtExit } from "../../tlc/leftovers.ts";
import { NON_SOURCE_GLOBS } from "../drift/git.ts";
import type { CommandContext } from "../session/options.ts";
import type { ToolResponse } from "./responses.ts";
import type { ToolExecutor } from "./tools.ts";
import { WORKER_ENV_VAR, type ServerMessage, type WorkerMessage } from "./toolWorker.ts";

// Node never reloads a module, so the tools run in a worker process, which is replaced when the user's code changes.

/** A worker exits when it is disconnected, unless user code is stuck in a loop. */
const KILL_DELAY_MS = 1500;

/** `startDirectory` is the directory to which the server's command line is relative. */
export const createWorkers = (startDirectory: string, tempDirectory: string) => {
  const running = new Set<Worker>();
  let current: Worker | undefined;
  const start = (): Worker => {
    const worker = new Worker(startDirectory, tempDirectory);
    running.add(worker);
    void worker.exited.then(() => running.delete(worker));
    return worker;
  };
  const execute: ToolExecutor = async (tool, args, context) => {
    // The worker does not know the modules that another thread has loaded, or those that were missing.
    const otherFiles = await listProjectModules();
    if (context.signal.aborted) return errorResponse("cancelled");
    // An implementation can keep state and load any file, so each test of it gets a new process.
    if (
      tool.runsProgram === true ||
      current === undefined ||
      !running.has(current) ||
      current.isStale(otherFiles)
    ) {
      if (current?.isIdle === true) void current.stop();
      current = start();
    }
    const worker = current;
    const response = await worker.execute(tool, args, context);
    if (response === null && worker === current) current = undefined;
    if (worker !== current && worker.isIdle) void worker.stop();
    return response ?? execute(tool, args, context);
  };
  return { execute, close: () => Promise.all([...running].map((worker) => worker.stop())) };
};

const listProjectModules = (): Promise<readonly string[]> =>
  glob(["**/*.{js,mjs,cjs,jsx,ts,mts,cts,tsx}", "{package,tsconfig}.json"], { ignore: NON_SOURCE_GLOBS });

const errorResponse = (text: string): ToolResponse => ({ text, data: {}, isError: true });

interface PendingCall extends Pick<CommandContext, "progress"> {
  readonly resolve: (response: ToolResponse | null) => void;
}

class Worker {
  readonly exited: Promise<void>;
  readonly #child;
  readonly #startTime = Date.now();
  readonly #loadedFiles = new Set<string>();
  readonly #calls = new Map<number, PendingCall>();
  #callCount = 0;

  constructor(cwd: string, tempDirectory: string) {
    // oxlint-disable-next-line no-restricted-properties -- The command line is repeated, not parsed.
    const [, script = "", ...args] = process.argv;
    this.#child = execaNode(script, args, {
      cwd,
      env: { [WORKER_ENV_VAR]: tempDirectory },
      // The server's stdin and stdout carry the protocol.
      stdio: ["ignore", 2, 2],
      serialization: "json",
      buffer: false,
      reject: false,
      cleanup: false,
    });
    this.#child.nodeChildProcess.on("message", (message: WorkerMessage) => {
      if (message.kind === "loaded") for (const file of message.files) this.#loadedFiles.add(file);
      if (message.kind === "progress") this.#calls.get(message.id)?.progress(message.text);
      if (message.kind === "response") this.#calls.get(message.id)?.resolve(message.response);
    });
    void this.#child.then(stopWorkerAtExit(this.#child.pid));
    this.exited = this.#child.then(({ signal, exitCode }) => {
      const text = `the process that ran the call has ended (${signal ?? `exit code ${String(exitCode)}`}); see the server's stderr`;
      for (const { resolve } of this.#calls.values()) resolve(errorResponse(text));
    });
  }

  get isIdle(): boolean {
    return this.#calls.size === 0;
  }

  /** Compares with the start of the process, so that an edit also counts while the file is being loaded. */
  isStale(otherFiles: readonly string[]): boolean {
    return [...this.#loadedFiles, ...otherFiles].some(
      (file) => (tryOrNull(() => statSync(file).ctimeMs) ?? Infinity) > this.#startTime,
    );
  }

  readonly execute = async (
    ...[{ name }, args, { signal, progress }]: Parameters<ToolExecutor>
  ): Promise<ToolResponse | null> => {
    const id = (this.#callCount += 1);
    const cancel = (): void => this.#send({ kind: "cancel", id });
    signal.addEventListener("abort", cancel);
    this.#send({ kind: "call", id, name, args });
    const response = await new Promise<ToolResponse | null>((resolve) =>
      this.#calls.set(id, { resolve, progress }),
    );
    this.#calls.delete(id);
    signal.removeEventListener("abort", cancel);
    return response;
  };

  async stop(): Promise<void> {
    if (this.#child.nodeChildProcess.connected) this.#child.nodeChildProcess.disconnect();
    const timer = setTimeout(() => this.#child.kill("SIGKILL"), KILL_DELAY_MS);
    await this.exited;
    clearTimeout(timer);
  }

  /** If the process has ended, `exited` answers the call. */
  #send(message: ServerMessage): void {
    this.#child.nodeChildProcess.send(message, () => undefined);
  }
}
