import { appendFileSync, closeSync, openSync } from "node:fs";
import path from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { createLineSplitter, lineText } from "../../traces/files/lineSplitter.ts";
import { repeatProgress } from "../common/throttleProgress.ts";
import type { Child, ChildExit } from "./supervise.ts";
import { separateReplies } from "./replies.ts";
import type { TlcJob } from "./job.ts";
import { findLoadingFormula, formatLoadingFormula } from "./loading.ts";
import {
  CODE,
  COVERAGE_CODES,
  createMessageParser,
  endsCoverage,
  PROGRESS_CODES,
  type ToolMessage,
} from "./messages.ts";
import { createPrintAssembler } from "./userPrints.ts";

/** The exit status of a TLC run and its output, excluding the values that the spec printed. */
export interface TlcOutput {
  readonly end: ChildExit;
  /** All messages except superseded coverage reports and progress lines. */
  readonly messages: readonly ToolMessage[];
  /** The output of SANY, which is not wrapped in messages. */
  readonly sanyText: string;
  /** The last part of the JVM's stderr. */
  readonly stderrTail: string;
}

/** Returns the path of the file that receives all of TLC's output. */
export const outFileOf = ({ runDir }: Pick<TlcJob, "runDir">): string =>
  path.join(path.resolve(runDir), "tlc.out");

const STDERR_TAIL_LENGTH = 8192;

/**
 * Reads TLC's stdout and stderr to the end, saving them to files and calling the job's listeners. Writes are
 * synchronous, so the bytes have left this process before any listener sees them. If reading fails, because
 * the disk is full or a listener throws, the JVM is stopped.
 */
export const readOutput = async (child: Child, job: TlcJob): Promise<TlcOutput> => {
  const outFile = openSync(outFileOf(job), "w");
  const userFile = openSync(path.join(job.runDir, "user.out"), "w");
  const isLastMessage = createLastMessageDetector();
  let stopProgress = repeatProgress(job.progress, () => "TLC is parsing the spec");
  const router = createOutputRouter((message) => {
    if (message.code === CODE.sanyEnd || message.code === CODE.loading) stopProgress();
    const formula = findLoadingFormula([message]);
    if (formula !== undefined)
      stopProgress = repeatProgress(job.progress, () => `TLC is evaluating ${formatLoadingFormula(formula)}`);
    job.onMessage?.(message);
    if (isLastMessage(message)) child.finishEarly();
  });
  let stderrTail = "";
  const emitValues = (values: readonly string[]): void => {
    if (values.length > 0) appendFileSync(userFile, `${values.join("\n")}\n`);
    for (const value of values) job.onUserLine?.(value);
  };
  const readStdout = async (): Promise<void> => {
    for await (const chunk of job.dialogue ? separateReplies(child.stdout) : coalesceChunks(child.stdout)) {
      if (typeof chunk === "string") {
        if (job.dialogue?.onReply(chunk) === true) appendFileSync(outFile, `${chunk}\n`);
        continue;
      }
      if (chunk.length > 0) appendFileSync(outFile, chunk);
      emitValues(router.push(chunk));
    }
    emitValues(router.end());
  };
  const readStderr = async (): Promise<void> => {
    for await (const chunk of coalesceChunks(child.stderr)) {
      appendFileSync(outFile, chunk);
      stderrTail = (stderrTail + chunk.toString("utf8")).slice(-STDERR_TAIL_LENGTH);
    }
  };
  try {
    if (child.write !== undefined) job.dialogue?.onStart(child.write);
    const [end] = await Promise.all([child.ended, readStdout(), readStderr()]);
    return { end, messages: router.messages(), sanyText: router.sanyText(), stderrTail };
  } catch (error) {
    child.stop("aborted");
    child.stdout.resume();
    child.stderr.resume();
    await child.ended;
    throw error;
  } finally {
    stopProgress();
    [outFile, userFile].forEach((file) => closeSync(file));
  }
};

/** A chunk below this size means that the pipe was not full, so the reader is keeping up with the writer. */
const LARGE_CHUNK_BYTES = 16 * 1024;
const PAUSE_MILLISECONDS = 5;

/**
 * Coalesces the chunks of a stream into fewer, larger ones. TLC writes each line separately, and reading each
 * line immediately costs this process more than the line cost TLC, which also slows TLC down. Heavy output is
 * not delayed.
 */
export async function* coalesceChunks(stream: AsyncIterable<unknown>): AsyncGenerator<Buffer> {
  for await (const chunk of stream) {
    if (!Buffer.isBuffer(chunk)) continue;
    yield chunk;
    if (chunk.length < LARGE_CHUNK_BYTES) await wait(PAUSE_MILLISECONDS);
  }
}

/**
 * Creates a predicate that detects the last message of a successful run. After that message, a thread of TLC
 * is still waiting for a connection, which delays the JVM's exit by 0.3 s.
 */
const createLastMessageDetector = (): ((message: ToolMessage) => boolean) => {
  let isSuccess = false;
  return ({ code, complete }) => {
    isSuccess ||= code === CODE.success && complete;
    return isSuccess && code === CODE.finished && complete;
  };
};

const SANY_LIMIT = 1024 * 1024;

/**
 * Creates a router that takes chunks of TLC's stdout and returns the values that the spec printed, one per
 * line. Lines outside messages come from SANY until message 2219, and from the spec (PrintT) after it. TLC's
 * `-userFile` option is not used, because its buffer is lost if TLC is killed. See README.md.
 */
export const createOutputRouter = (onMessage?: (message: ToolMessage) => void) => {
  const splitter = createLineSplitter(Infinity);
  const parser = createMessageParser();
  const store = createMessageStore();
  const prints = createPrintAssembler();
  let sanyText = "";
  let sanyDone = false;

  const route = (item: ToolMessage | string): readonly string[] => {
    if (typeof item !== "string") {
      if (item.code === CODE.sanyEnd) sanyDone = true;
      store.add(item);
      onMessage?.(item);
      return prints.flush();
    }
    if (sanyDone) return prints.push(item);
    if (sanyText.length < SANY_LIMIT) sanyText += `${item}\n`;
    return [];
  };
  const push = (chunk: Buffer): readonly string[] =>
    splitter.push(chunk).map(lineText).flatMap(parser.push).flatMap(route);
  /**
   * Flushes the remaining output. An unterminated last line may be a truncated value, so it does not count as
   * output of the spec.
   */
  const end = (): readonly string[] =>
    [...splitter.end().map(lineText).flatMap(parser.push), ...parser.end()]
      .filter((item) => typeof item !== "string" || !sanyDone)
      .flatMap(route);
  return { push, end, messages: store.all, sanyText: () => sanyText };
};

/**
 * Creates a store for the messages of a run that retains only the latest progress line and coverage report,
 * because a long check with `-coverage 1` prints a full report every minute. Only a complete report replaces
 * the previous one.
 */
export const createMessageStore = () => {
  let messages: ToolMessage[] = [];
  /** The coverage report that TLC is currently printing. */
  let report: ToolMessage[] = [];

  const add = (message: ToolMessage): void => {
    const { code } = message;
    if (code === CODE.coverageStart) report = [];
    if (PROGRESS_CODES.has(code)) messages = messages.filter((earlier) => earlier.code !== code);
    (COVERAGE_CODES.has(code) ? report : messages).push(message);
    if (!endsCoverage(message)) return;
    messages = [...messages.filter((earlier) => !COVERAGE_CODES.has(earlier.code)), ...report];
    report = [];
  };
  const all = (): readonly ToolMessage[] =>
    messages.some(endsCoverage) ? messages : [...messages, ...report];
  return { add, all };
};
