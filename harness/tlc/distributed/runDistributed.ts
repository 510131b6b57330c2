import { patchLibraries } from "../integers/libraryPatches.ts";
import { jarFiles } from "../jar.ts";
import { once } from "node:events";
import { createServer } from "node:net";
import path from "node:path";
import { appendFileSync } from "node:fs";
import { mkdir, readFile } from "node:fs/promises";
import { setTimeout as wait } from "node:timers/promises";
import { parseStatistics } from "../statistics.ts";
import type { TlcJob } from "../job.ts";
import { CODE, type ToolMessage } from "../messages.ts";
import { coalesceChunks } from "../output.ts";
import { tlcJavaArguments } from "../program.ts";
import { runTlc, type TlcRun } from "../run.ts";
import { withScratch } from "../shutdown.ts";
import {
  joinInstructions,
  type ServerEndpoint,
  distributedArguments,
  LOOPBACK,
} from "./distributedArguments.ts";
import { startChild } from "../childProcess.ts";

export interface DistributedRun {
  readonly run: TlcRun;
  /** The reason why all workers were lost, if the run was aborted because of that. */
  readonly workersLostReason?: string;
}

/**
 * Runs a job in TLC's distributed mode, with a server and `job.workers` workers on this machine. Unless the
 * address is the loopback address, workers on other machines may join, and `progress` receives the command
 * that starts them. On an error, TLC prints only the states that lead to it, so `classifyRun` cannot determine
 * what was violated.
 */
export const runDistributed = (
  job: TlcJob,
  { address, progress }: { readonly address: string; readonly progress: (text: string) => void },
): Promise<DistributedRun> =>
  withScratch(async (scratch) => {
    const server = { address, port: await findFreePort(address) };
    const classPath = await patchLibraries(job, scratch);
    const [serverAbort, workersAbort] = [new AbortController(), new AbortController()];
    const showStatus = createStatusReporter(progress);
    let isSearchDone = false;
    let workerCount = 0;
    let workersDone = Promise.resolve();
    // Without workers, the server would wait forever. After the search, however, it shuts down its workers and
    // may keep computing for a long time.
    const onWorkersLost = (): void => {
      if (!isSearchDone && address === LOOPBACK) serverAbort.abort();
    };
    const startWorkers = (): void => {
      workersDone = runWorkers({ ...job, server, classPath }, { scratch, signal: workersAbort.signal });
      workersDone.then(onWorkersLost, onWorkersLost);
      if (address !== LOOPBACK)
        progress(
          joinInstructions(server, [
            job.toolchain.jar.support.path,
            ...jarFiles(job.toolchain.jar).map((file) => file.path),
            ...classPath,
          ]),
        );
    };
    const onMessage = (message: ToolMessage): void => {
      if (message.code === CODE.serverReady) startWorkers();
      if (message.code === CODE.workerSummary) isSearchDone = true;
      if (message.code === CODE.workerConnected) workerCount += 1;
      if (message.code === CODE.workerDisconnected) workerCount -= 1;
      if (message.code === CODE.workerDisconnected && workerCount === 0) onWorkersLost();
      showStatus(message, workerCount);
    };
    const callerSignals = job.signal === undefined ? [] : [job.signal];
    const signal = AbortSignal.any([serverAbort.signal, ...callerSignals]);
    const run = await runTlc({ ...job, server, signal, onMessage }).finally(() => {
      isSearchDone = true;
      workersAbort.abort();
      return workersDone;
    });
    const endedForAnotherReason = callerSignals.some(({ aborted }) => aborted) || run.ended !== "aborted";
    if (!serverAbort.signal.aborted || endedForAnotherReason) return { run };
    return {
      run,
      workersLostReason: explainLostWorkers(
        await readFile(path.join(job.runDir, "worker.out"), "utf8").catch(() => ""),
      ),
    };
  });

/** Returns a port that is not in use. */
const findFreePort = async (address: string): Promise<number> => {
  const server = createServer().listen(0, address);
  await once(server, "listening");
  const endpoint = server.address();
  server.close();
  await once(server, "close");
  return typeof endpoint === "object" && endpoint !== null ? endpoint.port : 0;
};

/** Creates a listener that reports the number of workers and the progress of the search. */
const createStatusReporter = (
  progress: (text: string) => void,
): ((message: ToolMessage, workers: number) => void) => {
  let statistics = "";
  return (message, workers) => {
    if (message.code === CODE.progress) {
      const { distinct, queue } = parseStatistics({ messages: [message], durationMs: 0 });
      statistics = `, ${distinct ?? 0} distinct states, ${queue ?? 0} left on queue`;
    } else if (message.code !== CODE.workerConnected && message.code !== CODE.workerDisconnected) return;
    progress(`${workers === 0 ? "waiting for workers" : `workers: ${workers}`}${statistics}`);
  };
};

/**
 * How long to wait for the server's last messages, which may arrive after the workers have exited.
 */
const LAST_MESSAGES_MILLISECONDS = 1000;

/**
 * Runs the job's workers in one local process until the server shuts them down or the signal aborts. Their
 * output goes to `worker.out`.
 */
const runWorkers = async (
  job: TlcJob & { readonly server: ServerEndpoint },
  { scratch, signal }: { readonly scratch: string; readonly signal: AbortSignal },
): Promise<void> => {
  const directory = path.join(scratch, "worker");
  await mkdir(directory);
  const child = startChild({
    file: job.toolchain.java.path,
    args: [
      ...tlcJavaArguments(job, directory),
      `-Dtlc2.tool.distributed.TLCWorker.threadCount=${job.workers}`,
      ...distributedArguments("TLCWorker", job.server),
      job.server.address,
    ],
    cwd: path.resolve(job.workingDirectory ?? path.dirname(job.module)),
    signal,
  });
  const saveOutput = async (stream: AsyncIterable<unknown>): Promise<void> => {
    for await (const chunk of coalesceChunks(stream))
      appendFileSync(path.join(job.runDir, "worker.out"), chunk);
  };
  await Promise.all([child.ended, saveOutput(child.stdout), saveOutput(child.stderr)]);
  await wait(LAST_MESSAGES_MILLISECONDS, undefined, { signal }).catch(() => undefined);
};

const WORKERS_LOST = "TLC has lost all its workers";

/** Matches a Java exception and its message. */
const EXCEPTION = /\b(?:[a-z]\w*\.)+[A-Z][\w$]*(?:Exception|Error)\b.*/g;

/** Explains why a run lost all its workers, as far as their output shows. */
export const explainLostWorkers = (output: string): string => {
  // The last exception is the root cause.
  const cause = output.match(EXCEPTION)?.at(-1)?.trim();
  const unserializableClass = /NotSerializableException: (tlc2\.(?!value\.)[\w.$]+)/.exec(output)?.[1];
  if (unserializableClass !== undefined)
    return `The distributed mode of this TLC version is broken: its server cannot send ${unserializableClass} to a worker. Use another version (--tla2tools), or run without --distributed`;
  if (cause?.includes("OutOfMemoryError") === true) return `${WORKERS_LOST}: they need more --memory`;
  if (cause !== undefined) return `${WORKERS_LOST}: ${cause}`;
  return `${WORKERS_LOST}. They may need more --memory, or a variable may have a value that they cannot serialize, such as SUBSET S`;
};
