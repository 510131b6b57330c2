import { appendFileSync, closeSync, openSync } from "node:fs";
import path from "node:path";
import { StringDecoder } from "node:string_decoder";
import { setTimeout as wait } from "node:timers/promises";
import type { Child, ChildEnd } from "./supervise.ts";
import type { TlcJob } from "./job.ts";
import {
  CODE,
  COVERAGE_CODES,
  createMessageParser,
  messageText,
  PROGRESS_CODES,
  type ToolMessage,
} from "./messages.ts";
import { createUserPrints } from "./userPrints.ts";

/** How a run of TLC ended, and what it printed besides the values of the spec. */
export interface Printed {
  readonly end: ChildEnd;
  /** All messages except superseded coverage reports and progress lines. */
  readonly messages: readonly ToolMessage[];
  /** What SANY printed, outside of messages. */
  readonly sanyText: string;
  /** The end of what Java wrote to stderr. */
  readonly stderrTail: string;
}

/** The file with all that TLC prints. */
export const outFileOf = ({ runDir }: TlcJob): string => path.join(path.resolve(runDir), "tlc.out");

const STDERR_TAIL = 8192;

/**
 * Reads both streams of TLC to their ends, into files and for the job's listeners. Bytes are written synchronously, so
 * that they have left this process before anybody reads them. If reading fails (disk full, a listener that throws), Java
 * must stop.
 */
export const readOutput = async (child: Child, job: TlcJob): Promise<Printed> => {
  const { keepPrints = true } = job;
  const out = openSync(outFileOf(job), "w");
  const user = openSync(path.join(job.runDir, "user.out"), "w");
  const isOver = afterLastMessage(job);
  const router = createOutputRouter((message) => {
    if (!keepPrints) appendFileSync(out, messageText(message));
    job.onMessage?.(message);
    if (isOver(message)) child.conclude();
  });
  let stderrTail = "";
  const handOn = (values: readonly string[]): void => {
    if (keepPrints && values.length > 0) appendFileSync(user, `${values.join("\n")}\n`);
    for (const value of values) job.onUserLine?.(value);
  };
  const readOut = async (): Promise<void> => {
    for await (const chunk of gathered(child.stdout)) {
      if (keepPrints) appendFileSync(out, chunk);
      handOn(router.push(chunk));
    }
    handOn(router.end());
  };
  const readError = async (): Promise<void> => {
    for await (const chunk of gathered(child.stderr)) {
      appendFileSync(out, chunk);
      stderrTail = (stderrTail + chunk.toString("utf8")).slice(-STDERR_TAIL);
    }
  };
  try {
    const [end] = await Promise.all([child.ended, readOut(), readError()]);
    return { end, messages: router.messages(), sanyText: router.sanyText(), stderrTail };
  } catch (error) {
    child.stop("aborted");
    child.stdout.resume();
    child.stderr.resume();
    await child.ended;
    throw error;
  } finally {
    if (!keepPrints) appendFileSync(out, router.sanyText());
    [out, user].forEach((file) => closeSync(file));
  }
};

/** A smaller chunk is what a program has printed since the last one, not the content of a full pipe. */
const LARGE = 16 * 1024;
const PAUSE_MILLISECONDS = 5;

/**
 * Merges the chunks of a stream into fewer, larger ones. TLC writes every line separately. Reading each at once costs
 * this process more than the line cost TLC, and slows TLC down as well. A flood of output is not delayed.
 */
export async function* gathered(stream: AsyncIterable<unknown>): AsyncGenerator<Buffer> {
  for await (const chunk of stream) {
    if (!Buffer.isBuffer(chunk)) continue;
    yield chunk;
    if (chunk.length < LARGE) await wait(PAUSE_MILLISECONDS);
  }
}

/**
 * Recognizes the last message of a run without errors. A thread of TLC waits for a connection then, for which Java's exit
 * takes 0.3 s more.
 */
const afterLastMessage = ({ dump, checkpoints }: TlcJob): ((message: ToolMessage) => boolean) => {
  const writes = dump !== undefined || checkpoints !== undefined;
  let isSuccess = false;
  return ({ code, complete }) => {
    isSuccess ||= code === CODE.success && complete;
    return isSuccess && !writes && code === CODE.finished && complete;
  };
};

const SANY_LIMIT = 1024 * 1024;

/**
 * Splits TLC's stdout: chunks of bytes in, out come the values that the spec has printed, each on one line. Loose lines
 * come from SANY until its message 2219, and from the spec (PrintT) afterwards. The output is read here and not with
 * TLC's `-userFile`, whose buffer is lost if TLC is killed (README.md).
 */
export const createOutputRouter = (onMessage?: (message: ToolMessage) => void) => {
  const splitter = createLineSplitter();
  const parser = createMessageParser();
  const store = createMessageStore();
  const prints = createUserPrints();
  let sanyText = "";
  let sanyDone = false;

  const route = (printed: ToolMessage | string): readonly string[] => {
    if (typeof printed !== "string") {
      if (printed.code === CODE.sanyEnd) sanyDone = true;
      store.add(printed);
      onMessage?.(printed);
      return prints.flush();
    }
    if (sanyDone) return prints.push(printed);
    if (sanyText.length < SANY_LIMIT) sanyText += `${printed}\n`;
    return [];
  };
  const push = (chunk: Buffer): readonly string[] => splitter.push(chunk).flatMap(parser.push).flatMap(route);
  /** An unterminated last line may be half a number: it counts as a truncated message, not as output of the spec. */
  const end = (): readonly string[] =>
    [...splitter.end().flatMap(parser.push), ...parser.end()]
      .filter((printed) => typeof printed !== "string" || !sanyDone)
      .flatMap(route);
  return { push, end, messages: store.all, sanyText: () => sanyText };
};

/**
 * Turns chunks of bytes into whole lines, without their ends (LF or CRLF); `end` returns the unfinished last one. A
 * multi-byte character split between two chunks comes out whole.
 */
export const createLineSplitter = () => {
  const decoder = new StringDecoder("utf8");
  let rest: string[] = [];
  const push = (chunk: Buffer): readonly string[] => {
    const [first = "", ...others] = decoder.write(chunk).split("\n");
    rest.push(first);
    const last = others.pop();
    if (last === undefined) return [];
    const lines = [rest.join(""), ...others].map(withoutReturn);
    rest = [last];
    return lines;
  };
  const end = (): readonly string[] => {
    const line = rest.join("") + decoder.end();
    return line === "" ? [] : [withoutReturn(line)];
  };
  return { push, end };
};

const withoutReturn = (line: string): string => (line.endsWith("\r") ? line.slice(0, -1) : line);

/**
 * Keeps the messages of a run, but only the latest progress line and coverage report: a long check with `-coverage 1`
 * prints a whole report every minute. Only a complete one replaces the previous one.
 */
export const createMessageStore = () => {
  let kept: ToolMessage[] = [];
  /** The coverage report that is being printed. */
  let report: ToolMessage[] = [];

  const add = (message: ToolMessage): void => {
    const { code } = message;
    if (code === CODE.coverageStart) report = [];
    if (PROGRESS_CODES.has(code)) kept = kept.filter((other) => other.code !== code);
    (COVERAGE_CODES.has(code) ? report : kept).push(message);
    if (code !== CODE.coverageEnd) return;
    kept = [...kept.filter((other) => !COVERAGE_CODES.has(other.code)), ...report];
    report = [];
  };
  const all = (): readonly ToolMessage[] =>
    kept.some(({ code }) => code === CODE.coverageEnd) ? kept : [...kept, ...report];
  return { add, all };
};
