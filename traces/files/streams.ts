import { constants, openSync, statSync } from "node:fs";
import { addAbortSignal, type Readable } from "node:stream";
import { traceProblem } from "../format/codes.ts";
import { failure, success, type Problem, type Result } from "../problem.ts";
import { decompressChunks } from "./compression.ts";
import { systemProblem } from "./regularFile.ts";
import { MAX_LINE_BYTES } from "./lineSplitter.ts";
import { normalizeChunks } from "./textEncoding.ts";

// A stream is standard input or a named pipe. Unlike a file, it can be read only once. The generators here read
// only as fast as their consumer asks for data, so a faster producer blocks on the full pipe.

const STANDARD_INPUT_NAMES: ReadonlySet<string> = new Set(["-", "/dev/stdin", "/dev/fd/0"]);

export const isStandardInput = (path: string): boolean => STANDARD_INPUT_NAMES.has(path);

/** Returns whether a path names standard input or a pipe, such as the shell's `<(command)`. */
export const isStream = (path: string): boolean => {
  try {
    return isStandardInput(path) || statSync(path).isFIFO();
  } catch {
    // The file reader reports why the path is inaccessible.
    return false;
  }
};

const NEWLINE = 0x0a;

/**
 * Yields the bytes of a stream until it ends or the signal is aborted. A failure is the last item: TRC014 for a line
 * that is too long, or TRC002.
 */
export async function* readStream(
  path: string,
  signal?: AbortSignal,
): AsyncGenerator<Result<Buffer>, void, void> {
  let line = 1;
  let lineBytes = 0;
  try {
    const stream = await openStream(path);
    if (signal !== undefined) addAbortSignal(signal, stream);
    for await (const chunk of stream as AsyncIterable<Buffer>) {
      // A chunk is much shorter than the limit, so only its first line can exceed it.
      const firstEnd = chunk.indexOf(NEWLINE);
      lineBytes += firstEnd < 0 ? chunk.length : firstEnd;
      if (lineBytes > MAX_LINE_BYTES) return yield failure(longLineProblem(path, line));
      for (let end = firstEnd; end >= 0; end = chunk.indexOf(NEWLINE, end + 1)) {
        line += 1;
        lineBytes = chunk.length - end - 1;
      }
      yield success(chunk);
    }
  } catch (error) {
    if (signal?.aborted !== true) yield failure(systemProblem(path, error));
  }
}

const openStream = async (path: string): Promise<Readable> => {
  if (isStandardInput(path)) return process.stdin;
  const { Socket } = await import("node:net");
  // A blocking read would occupy a thread until the producer writes, and Ctrl-C could not cancel it.
  return new Socket({ fd: openSync(path, constants.O_RDONLY | constants.O_NONBLOCK), writable: false });
};

const longLineProblem = (file: string, line: number): Problem => ({
  ...traceProblem("TRC014", { file, line }, "expected a line of at most 8 MiB, found a longer line"),
  repair: "Make the producer end each record with a newline, or save its output and pass the file.",
});

/**
 * Yields the complete lines of a stream as UTF-8, as soon as they arrive. At the end of the stream, it also yields an
 * unterminated last line. After an abort it does not, because the rest of that line is merely unread. The lines of a
 * compressed stream arrive when it has ended.
 */
export async function* readStreamLines(
  path: string,
  signal?: AbortSignal,
): AsyncGenerator<Result<Buffer>, void, void> {
  const failures: Result<Buffer>[] = [];
  async function* readBytes(): AsyncGenerator<Buffer> {
    for await (const chunk of readStream(path, signal))
      if (chunk.ok) yield chunk.value;
      else failures.push(chunk);
  }
  const partialLine: Buffer[] = [];
  try {
    for await (const text of normalizeChunks(decompressChunks(readBytes()))) {
      const end = text.lastIndexOf(NEWLINE) + 1;
      if (end > 0) yield success(Buffer.concat([...partialLine.splice(0), text.subarray(0, end)]));
      partialLine.push(text.subarray(end));
    }
  } catch (error) {
    failures.push(failure(systemProblem(path, error)));
  }
  const lastLine = Buffer.concat(partialLine);
  if (failures.length > 0) yield* failures.slice(0, 1);
  else if (lastLine.length > 0 && signal?.aborted !== true) yield success(lastLine);
}
