import {
  closeSync,
  constants,
  fstatSync,
  openSync,
  read,
  readSync,
  statSync,
  type BigIntStats,
} from "node:fs";
import { promisify } from "node:util";
import { traceProblem } from "../format/codes.ts";
import { failure, success, type Problem, type Result } from "../problem.ts";
import { decompressChunks, requireSupportedName } from "./compression.ts";
import { MAX_LINE_BYTES } from "./lineSplitter.ts";
import { normalizeChunks } from "./textEncoding.ts";
import { thresholds } from "../thresholds.ts";
import { findSimilarPath } from "./similarPath.ts";
import { UnreadableInput } from "./unreadableInput.ts";

/** The consumer's result for a file, and a TRC004 problem if the file changed while it was being read. */
interface FileReadResult<T> {
  readonly value: T;
  readonly changed: Problem | undefined;
}

/** Returns a stamp that changes when the file is modified or replaced. */
export const fileStamp = ({ size, mtimeNs, ino }: BigIntStats): string => [size, mtimeNs, ino].join(" ");

/**
 * Streams the text of a regular file to a consumer, decompressing it (compression.ts) and converting to UTF-8
 * (textEncoding.ts). For files over 256 KiB, a chunk is valid only until the next one is requested. `onBytes`
 * receives the raw bytes of the file.
 *
 * Directories, FIFOs and devices are rejected without being opened, because opening a FIFO waits for a writer
 * and reading a device may never end. Problems: TRC001, TRC002, TRC003.
 */
export const readRegularFile = async <T>(
  path: string,
  consume: (text: AsyncIterable<Buffer>) => Promise<T>,
  onBytes?: (chunk: Buffer) => void,
): Promise<Result<FileReadResult<T>>> => {
  let handle: number | undefined;
  // The consumer may fail too, for example when it writes to a full disk. That is no problem of this file.
  let isInputError = true as boolean;
  async function* readText(descriptor: number, size: number): AsyncGenerator<Buffer> {
    try {
      yield* normalizeChunks(decompressChunks(readChunks(descriptor, size, onBytes)));
    } catch (error) {
      isInputError = true;
      throw error;
    }
  }
  try {
    // Synchronous calls read a small file faster than dispatching each call to the thread pool.
    if (!statSync(path).isFile()) return failure(notRegularProblem(path));
    requireSupportedName(path);
    // Open without blocking, because the path may have been replaced by a FIFO since the check.
    handle = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const before = fstatSync(handle, { bigint: true });
    if (!before.isFile()) return failure(notRegularProblem(path));
    isInputError = false;
    const value = await consume(readText(handle, Number(before.size)));
    isInputError = true;
    const after = fstatSync(handle, { bigint: true });
    const isUnchanged = before.size === after.size && before.mtimeNs === after.mtimeNs;
    const message = `the file changed while it was being read (${before.size} bytes before, ${after.size} after)`;
    const changed = isUnchanged ? undefined : traceProblem("TRC004", { file: path }, message);
    return success({ value, changed });
  } catch (error) {
    if (!isInputError) throw error;
    return failure(systemProblem(path, error));
  } finally {
    if (handle !== undefined) closeSync(handle);
  }
};

/**
 * Returns the consumer's result if the file did not change. Otherwise returns TRC004 along with any other
 * problems.
 */
export const requireUnchanged = <T>(result: Result<FileReadResult<Result<T>>>): Result<T> => {
  if (!result.ok) return result;
  const { value, changed } = result.value;
  return changed === undefined ? value : failure(changed, ...(value.ok ? [] : value.problems));
};

/** Converts an error of the file system, of decompression or of decoding to a problem. Any other error is a bug and is rethrown. */
export const systemProblem = (path: string, error: unknown): Problem => {
  if (error instanceof UnreadableInput) return error.toProblem(path);
  if (!(error instanceof Error) || !("syscall" in error) || !("code" in error)) throw error;
  return error.code === "ENOENT" || error.code === "ENOTDIR"
    ? missingPathProblem(path)
    : traceProblem("TRC002", { file: path }, `cannot read the path: ${error.message}`);
};

const missingPathProblem = (path: string): Problem => {
  const problem = traceProblem("TRC001", { file: path }, "there is no such file or directory");
  const similar = findSimilarPath(path);
  return similar === undefined ? problem : { ...problem, repair: `Did you mean ${similar}?` };
};

export const notRegularProblem = (path: string): Problem =>
  traceProblem("TRC003", { file: path }, "expected a regular file, found a directory or special file");

const readAsync = promisify(read);

/**
 * Yields the file's bytes up to its size when opened. Otherwise, a file that grows as fast as it is read
 * would never end.
 */
export async function* readChunks(
  handle: number,
  size: number,
  onBytes?: (chunk: Buffer) => void,
): AsyncGenerator<Buffer> {
  // Reuse one buffer, because a large file would otherwise allocate hundreds before they are collected.
  const buffer = Buffer.allocUnsafeSlow(Math.min(thresholds.chunkBytes, size));
  for (let position = 0; position < size;) {
    const length = Math.min(thresholds.chunkBytes, size - position);
    const bytesRead =
      size <= thresholds.chunkBytes
        ? readSync(handle, buffer, 0, length, position)
        : (await readAsync(handle, buffer, 0, length, position)).bytesRead;
    if (bytesRead === 0) return;
    position += bytesRead;
    const chunk = buffer.subarray(0, bytesRead);
    onBytes?.(chunk);
    yield chunk;
  }
}

const PREFIX_BYTES = 64 * 1024;

/**
 * Returns the start of a file, decompressed if necessary, or undefined if the file cannot be read. It has the whole
 * first line, because the `format` of a header may follow its constants.
 */
export const readTextPrefix = async (
  file: string,
  { bytes = PREFIX_BYTES }: { readonly bytes?: number } = {},
): Promise<string | undefined> => {
  const result = await readRegularFile(file, async (text) => {
    let prefix = Buffer.alloc(0);
    for await (const chunk of text) {
      prefix = Buffer.concat([prefix, chunk]);
      if (prefix.length >= (prefix.includes("\n") ? bytes : MAX_LINE_BYTES)) break;
    }
    const lineLength = prefix.includes("\n") ? prefix.indexOf("\n") + 1 : MAX_LINE_BYTES;
    return prefix.toString("utf8", 0, Math.max(bytes, lineLength));
  });
  return result.ok ? result.value.value : undefined;
};
