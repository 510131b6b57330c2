import { setTimeout as delay } from "node:timers/promises";
import { readRegularFile, requireUnchanged } from "../../../traces/files/regularFile.ts";
import { groupRotatedFiles } from "../../../traces/files/rotatedLogs.ts";
import { readStreamLines } from "../../../traces/files/streams.ts";
import { runExclusively } from "../../../traces/logs/converters/deferredResults.ts";
import type { FileText } from "../../../traces/logs/lineMap.ts";
import { partitionResults, success, type Problem, type Result } from "../../../traces/problem.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import { fileSize } from "../../common/files.ts";
import { LiveLogs } from "./liveLogs.ts";

export interface LogText extends FileText {
  /** The name of the log, which stays the same when its files are rotated. */
  readonly log: string;
}

export interface Delivery {
  readonly texts: readonly LogText[];
  /** Whether everything that has been written so far has now been delivered. */
  readonly isCaughtUp: boolean;
  /** The time since the previous delivery in which a missing line could have arrived. */
  readonly waitedMs: number;
  /** Whether the user has asked to stop. The logs are then read only to settle the events that do not match yet. */
  readonly isStopping?: boolean;
  /** A log that ends with this delivery, before the others. */
  readonly endedLog?: string;
  /** For finished files, the number of bytes read so far. */
  readonly bytesRead?: number;
}

/** Returns whether to go on reading. The source waits for the answer, so a slow check holds back its producer. */
export type Consumer = (delivery: Delivery) => Promise<boolean>;

export interface SourceEnd {
  /** Whether the logs have ended, so that no line can follow. */
  readonly isEnded: boolean;
  readonly problems: readonly Problem[];
}

/** The logs whose runs are merged by name. */
export interface LogSource {
  /** Whether verdicts are wanted before the logs end. */
  readonly isLive: boolean;
  /** The total size of finished files. */
  readonly bytes?: number;
  readonly read: (consume: Consumer) => Promise<SourceEnd>;
  /** Returns the reason why lines may have been missed, if there is one. */
  readonly lossReason: () => string | undefined;
}

export const INTERRUPTED: Problem = {
  code: "INC061",
  message: "the check was interrupted before all runs of the logs were validated",
  repair: "Run it again.",
};

/** Reads files that no longer change, one log after the other. If the consumer declines, the next log follows. */
export const finishedLogs = (files: readonly string[], signal?: AbortSignal): LogSource => {
  let bytesRead = 0;
  const readFile = async (log: string, file: string, consume: Consumer) => {
    const deliver = async (chunks: AsyncIterable<Buffer>) => {
      let lineOffset: number | undefined = 0;
      for await (const text of chunks) {
        const texts = [{ log, file, lineOffset, text }];
        if (
          signal?.aborted === true ||
          !(await consume({ texts, isCaughtUp: false, waitedMs: 0, bytesRead }))
        )
          return success(false);
        lineOffset = undefined;
      }
      return success(true);
    };
    return requireUnchanged(await readRegularFile(file, deliver, ({ length }) => (bytesRead += length)));
  };
  const readLog = async (parts: readonly string[], consume: Consumer): Promise<Result<boolean>> => {
    const log = parts.at(-1) ?? "";
    for (const file of parts) {
      const isRead = await readFile(log, file, consume);
      if (!isRead.ok || !isRead.value) return isRead;
    }
    return success(await consume({ texts: [], isCaughtUp: false, waitedMs: 0, endedLog: log }));
  };
  const read = async (consume: Consumer): Promise<SourceEnd> => {
    const logs: Result<boolean>[] = [];
    for (const parts of groupRotatedFiles(files).logs) logs.push(await readLog(parts, consume));
    return { isEnded: logs.every((log) => log.ok && log.value), problems: partitionResults(logs).problems };
  };
  const bytes = files.reduce((sum, file) => sum + fileSize(file), 0);
  // A stateful `fromLog` must not see two logs at a time.
  return {
    isLive: false,
    bytes,
    read: (consume) => runExclusively(() => read(consume)),
    lossReason: () => undefined,
  };
};

/** The interval at which growing logs are polled, in milliseconds. */
const POLL_INTERVAL_MS = 500;

export interface GrowingInput {
  /** Lists the log files, and may return new ones on each call. Absent if there are only pipes. */
  readonly findFiles?: (() => Promise<readonly string[]>) | undefined;
  /** Standard input and named pipes. */
  readonly pipes?: readonly string[];
}

/** Reads logs while they are being written, until the consumer declines, or until all of them are ended pipes. */
export class GrowingLogs implements LogSource {
  readonly isLive = true;
  readonly #files: LiveLogs | undefined;
  readonly #pipes: readonly string[];
  readonly #signal: AbortSignal | undefined;
  readonly #closing = new AbortController();
  readonly #logs = new Set<string>();
  readonly #problems: Problem[] = [];
  #queue: LogText[] = [];
  #queuedBytes = 0;
  #openPipes: number;
  /** Aborted to end the current pause early. */
  #pause = new AbortController();
  /** The pipes that wait for room in the queue. */
  #waitingPipes: (() => void)[] = [];

  constructor({ findFiles, pipes = [] }: GrowingInput, signal?: AbortSignal) {
    this.#files = findFiles && new LiveLogs(findFiles);
    this.#pipes = pipes;
    this.#openPipes = pipes.length;
    this.#signal = signal;
  }

  /** The names of the logs that have had lines. */
  get logs(): readonly string[] {
    return [...this.#logs];
  }

  lossReason(): string | undefined {
    return this.#files?.lossReason();
  }

  /** Returns a warning for each log that may not have been read whole. */
  doubts(): readonly Problem[] {
    return this.#files?.doubts() ?? [];
  }

  async read(consume: Consumer): Promise<SourceEnd> {
    const wake = (): void => this.#pause.abort();
    this.#signal?.addEventListener("abort", wake);
    const pipeReads = this.#pipes.map((pipe) => this.#readPipe(pipe));
    try {
      return { isEnded: await this.#deliver(consume), problems: this.#problems };
    } finally {
      this.#signal?.removeEventListener("abort", wake);
      this.#closing.abort();
      this.#takeQueue();
      await Promise.all([...pipeReads, this.#files?.close()]);
    }
  }

  /** Returns whether the logs have ended. */
  async #deliver(consume: Consumer): Promise<boolean> {
    for (let previousTime = performance.now(); ;) {
      this.#pause = new AbortController();
      const isAborted = this.#signal?.aborted === true;
      const isBehind = await this.#poll();
      const isDrained = this.#files === undefined && this.#openPipes === 0;
      const isCaughtUp = !isBehind && !isDrained && this.#waitingPipes.length === 0;
      // A machine too busy to run this process also delays the programs that write the logs, so extra time does not
      // count. Neither does the time to catch up with several logs, of which one may be far behind.
      const elapsedMs = Math.min(POLL_INTERVAL_MS, performance.now() - previousTime);
      const waitedMs = isCaughtUp || this.#logs.size < 2 ? elapsedMs : 0;
      previousTime = performance.now();
      const isStopping = isAborted && !isBehind;
      const delivery = { texts: this.#takeQueue(), isCaughtUp, waitedMs, isStopping };
      if (!(await this.#pollDuring(consume(delivery))) || this.#problems.length > 0) return false;
      // Ctrl-C may have ended the producer too.
      if (isDrained) return this.#signal?.aborted !== true;
      if (isCaughtUp)
        await delay(POLL_INTERVAL_MS, undefined, { signal: this.#pause.signal }).catch(() => undefined);
    }
  }

  /** Keeps polling, because logs may be rotated and deleted while TLC is working. */
  async #pollDuring(work: Promise<boolean>): Promise<boolean> {
    for (;;) {
      const tick = delay(POLL_INTERVAL_MS, "poll" as const, { ref: false });
      const result = await Promise.race([work, tick]);
      if (result !== "poll") return result;
      await this.#poll();
    }
  }

  /** Queues the new lines of the files. Returns whether they may have more. */
  async #poll(): Promise<boolean> {
    if (this.#files === undefined) return false;
    if (this.#queuedBytes >= thresholds.queuedBytes && this.#pipes.length === 0) return true;
    const { newLines, hasMore, problems } = await this.#files.poll({
      mayBeLate: this.#signal?.aborted !== true,
    });
    this.#problems.push(...problems);
    for (const lines of newLines) this.#enqueue(lines);
    return hasMore;
  }

  async #readPipe(pipe: string): Promise<void> {
    const signal = AbortSignal.any([this.#closing.signal, ...(this.#signal ? [this.#signal] : [])]);
    let lineOffset: number | undefined = 0;
    for await (const lines of readStreamLines(pipe, signal)) {
      if (lines.ok) this.#enqueue({ log: pipe, file: pipe, lineOffset, text: lines.value });
      else this.#problems.push(...lines.problems);
      lineOffset = undefined;
      if (this.#queuedBytes < thresholds.queuedBytes || signal.aborted) continue;
      this.#pause.abort();
      await new Promise<void>((resolve) => this.#waitingPipes.push(resolve));
    }
    this.#openPipes -= 1;
    this.#pause.abort();
  }

  #enqueue(text: LogText): void {
    this.#logs.add(text.log);
    this.#queue.push(text);
    this.#queuedBytes += text.text.length;
  }

  #takeQueue(): readonly LogText[] {
    const texts = this.#queue;
    this.#queue = [];
    this.#queuedBytes = 0;
    for (const resume of this.#waitingPipes.splice(0)) resume();
    return texts;
  }
}
