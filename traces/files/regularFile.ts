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
import { gunzipSync } from "node:zlib";
import { traceProblem } from "../format/codes.ts";
import { failure, success, type Problem, type Result } from "../problem.ts";
import { normalizeChunks } from "./textEncoding.ts";

/** The consumer's result for a file, and a TRC004 problem if the file changed while it was being read. */
interface FileReadResult<T> {
  readonly value: T;
  readonly changed: Problem | undefined;
  /** Identifies this version of the file (see `fileStamp`). */
  readonly stamp: string;
}

/** Returns a stamp that changes when the file is modified or replaced. */
export const fileStamp = ({ size, mtimeNs, ino }: BigIntStats): string => [size, mtimeNs, ino].join(" ");

/**
 * Streams the text of a regular file to a consumer, decompressing gzip and converting to UTF-8
 * (textEncoding.ts). For files over 256 KiB, a chunk is valid only until the next one is requested. `onBytes`
 * receives the raw bytes of the file.
 *
 * Directories, FIFOs and devices are rejected without being opened, because opening a FIFO waits for a writer
 * and reading a device may never end. Problems: TRC001, TRC002, TRC003.
 */
export const readRegularFile = async <T>(
  path: string,
  consume: (text: AsyncIterable<Buffer>) => Promise<T>,
  onBytes: (chunk: Buffer) => void = () => undefined,
): Promise<Result<FileReadResult<T>>> => {
  let handle: number | undefined;
  try {
    // Synchronous calls read a small file faster than dispatching each call to the thread pool.
    if (!statSync(path).isFile()) return failure(notRegularProblem(path));
    // Open without blocking, because the path may have been replaced by a FIFO since the check.
    handle = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const before = fstatSync(handle, { bigint: true });
    if (!before.isFile()) return failure(notRegularProblem(path));
    const value = await consume(
      normalizeChunks(decompress(readChunks(handle, Number(before.size)), onBytes)),
    );
    const after = fstatSync(handle, { bigint: true });
    const isUnchanged = before.size === after.size && before.mtimeNs === after.mtimeNs;
    const message = `the file changed while it was being read (${before.size} bytes before, ${after.size} after)`;
    const changed = isUnchanged ? undefined : traceProblem("TRC004", { file: path }, message);
    return success({ value, changed, stamp: fileStamp(before) });
  } catch (error) {
    return failure(
      error instanceof CompressionError ? compressionProblem(path, error) : systemProblem(path, error),
    );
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

/** Converts a file system error to a problem. Any other error is a bug and is rethrown. */
export const systemProblem = (path: string, error: unknown): Problem => {
  if (!(error instanceof Error) || !("syscall" in error) || !("code" in error)) throw error;
  return error.code === "ENOENT" || error.code === "ENOTDIR"
    ? traceProblem("TRC001", { file: path }, "expected a file or directory, found nothing")
    : traceProblem("TRC002", { file: path }, `cannot read the path: ${error.message}`);
};

const notRegularProblem = (path: string): Problem =>
  traceProblem("TRC003", { file: path }, "expected a regular file, found a directory or special file");

/** The magic numbers of unsupported compression formats that log rotation may produce. */
const UNSUPPORTED_COMPRESSION: readonly (readonly [start: RegExp, name: string])[] = [
  [/^\x28\xb5\x2f\xfd/, "zstd"],
  [/^\xfd7zXZ\0/, "xz"],
  [/^BZh[1-9]1AY/, "bzip2"],
  [/^PK\x03\x04/, "zip"],
  [/^\x04\x22\x4d\x18/, "lz4"],
];

/** Returns whether a file with these first bytes is gzip-compressed. */
export const isGzip = ([first, second]: Buffer): boolean => first === 0x1f && second === 0x8b;

/** The size limit for a gzip file, both compressed and decompressed, since it is held in memory. */
const MAX_GZIP_BYTES = 256 * 1024 * 1024;

class CompressionError extends Error {}

async function* decompress(
  bytes: AsyncIterable<Buffer>,
  onBytes: (chunk: Buffer) => void,
): AsyncGenerator<Buffer> {
  let compressed: Buffer[] | undefined;
  let size = 0;
  for await (const chunk of bytes) {
    if (size === 0) {
      const start = chunk.toString("latin1", 0, 8);
      const [, name] = UNSUPPORTED_COMPRESSION.find(([magic]) => magic.test(start)) ?? [];
      if (name !== undefined) throw new CompressionError(`it is compressed with ${name}`);
      if (isGzip(chunk)) compressed = [];
    }
    onBytes(chunk);
    size += chunk.length;
    if (compressed === undefined) yield chunk;
    else if (size > MAX_GZIP_BYTES) throw new CompressionError("it is compressed and larger than 256 MiB");
    else compressed.push(Buffer.from(chunk));
  }
  if (compressed === undefined) return;
  const text = gunzip(Buffer.concat(compressed));
  for (let offset = 0; offset < text.length; offset += CHUNK_BYTES)
    yield text.subarray(offset, offset + CHUNK_BYTES);
}

/** Decompresses gzip data. Throws if the data is damaged or exceeds the size limit. */
export const gunzip = (compressed: Buffer): Buffer => {
  try {
    return gunzipSync(compressed, { maxOutputLength: MAX_GZIP_BYTES });
  } catch (error) {
    const isLarge = error instanceof RangeError;
    const reason = isLarge ? "decompresses to more than 256 MiB" : "is damaged or incomplete";
    throw new CompressionError(`it is a gzip file that ${reason}`);
  }
};

const compressionProblem = (path: string, { message }: CompressionError): Problem => ({
  ...traceProblem("TRC002", { file: path }, `cannot read the file as text: ${message}`),
  repair: "Decompress it first.",
});

const CHUNK_BYTES = 256 * 1024;

const readAsync = promisify(read);

/**
 * Yields the file's bytes up to its size when opened. Otherwise, a file that grows as fast as it is read
 * would never end.
 */
async function* readChunks(handle: number, size: number): AsyncGenerator<Buffer> {
  // Reuse one buffer, because a large file would otherwise allocate hundreds before they are collected.
  const buffer = Buffer.allocUnsafeSlow(Math.min(CHUNK_BYTES, size));
  for (let position = 0; position < size;) {
    const length = Math.min(CHUNK_BYTES, size - position);
    const bytesRead =
      size <= CHUNK_BYTES
        ? readSync(handle, buffer, 0, length, position)
        : (await readAsync(handle, buffer, 0, length, position)).bytesRead;
    if (bytesRead === 0) return;
    position += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}

/**
 * Returns the first characters of a file, decompressed if necessary, or undefined if the file cannot be read.
 */
export const readTextPrefix = async (file: string): Promise<string | undefined> => {
  const result = await readRegularFile(file, async (text) => {
    for await (const chunk of text) return chunk.toString("utf8", 0, 64 * 1024);
    return "";
  });
  return result.ok ? result.value.value : undefined;
};
