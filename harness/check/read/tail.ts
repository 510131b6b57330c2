import { isUtf8 } from "node:buffer";
import { createHash } from "node:crypto";
import { constants, type BigIntStats } from "node:fs";
import { open, stat, type FileHandle } from "node:fs/promises";
import { failure, success, type Result } from "../../../traces/problem.ts";
import {
  decompress,
  decompressChunks,
  isCompressed,
  requireSupportedName,
} from "../../../traces/files/compression.ts";
import {
  fileStamp,
  notRegularProblem,
  readChunks,
  readRegularFile,
  systemProblem,
} from "../../../traces/files/regularFile.ts";
import { createTextNormalizer, normalizeChunks } from "../../../traces/files/textEncoding.ts";
import { thresholds } from "../../../traces/thresholds.ts";

/** An open file that a program is writing to. It stays valid if the file is renamed. */
export interface Tail {
  readonly inode: bigint;
  readonly isCompressed: boolean;
  /** Whether the file was empty when it was opened. */
  readonly wasEmpty: boolean;
  readonly stat: () => Promise<BigIntStats>;
  /** Returns the digest of the file's text up to `maxLength`, however much of it has been read. */
  readonly digest: (maxLength: number) => Promise<Result<Digest>>;
  /** Whether the name now belongs to another file with the same inode, which happens only without inode numbers. */
  readonly isReplaced: () => Promise<boolean>;
  /**
   * Reads the complete lines appended since the last call, up to the offset `end`. Set `isFinished` once the
   * program has moved on to another file, so that an unterminated last line is returned too.
   */
  readonly read: (options?: { readonly end?: number; readonly isFinished?: boolean }) => Promise<TailRead>;
  readonly consumed: () => ConsumedContent;
  readonly close: () => Promise<void>;
}

interface TailRead {
  readonly text: string | Buffer;
  /** Whether more data is available immediately. */
  readonly hasMore: boolean;
  /** The previous content, if the file was truncated. The next read starts at the beginning of the file. */
  readonly truncatedContent?: ConsumedContent;
}

/** Identifies a text, after decompression and conversion to UTF-8. */
export interface Digest {
  readonly length: number;
  readonly hash: string;
}

/** A fingerprint of the content read from a file. */
export interface ConsumedContent {
  readonly digest: () => Digest;
  /** Returns the text that follows this content in another file, or undefined if that file does not start with it. */
  readonly readRemainder: (copy: string) => Promise<string | Buffer | undefined>;
  /** Returns the last line if it was unterminated. */
  readonly takeUnterminatedLine: () => string | Buffer;
}

/** Opens a file for tailing. Problems: TRC001, TRC002, TRC003. */
export const openTail = async (file: string): Promise<Result<Tail>> => {
  let handle: FileHandle | undefined;
  try {
    if (!(await stat(file)).isFile()) return failure(notRegularProblem(file));
    requireSupportedName(file);
    handle = await open(file, constants.O_RDONLY | constants.O_NONBLOCK);
    return success(await createTail(file, handle));
  } catch (error) {
    await handle?.close();
    return failure(systemProblem(file, error));
  }
};

const createTail = async (file: string, handle: FileHandle): Promise<Tail> => {
  const bytesAt = async (from: number, length: number): Promise<Buffer> => {
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(length), 0, length, from);
    return buffer.subarray(0, bytesRead);
  };
  const identity = await identify(file, handle);
  const isReadWhole = isCompressed(await bytesAt(0, 8));
  let consumed = createConsumedContent();
  let mayHaveHole = false;
  const size = async (): Promise<number> => (await handle.stat()).size;
  const wasTruncated = async (): Promise<boolean> => {
    const { offset, headSample, tailSample } = consumed.sample();
    if ((await size()) < offset) return true;
    return (
      !headSample.equals(await bytesAt(0, headSample.length)) ||
      !tailSample.equals(await bytesAt(offset - tailSample.length, tailSample.length))
    );
  };
  const read: Tail["read"] = async ({ end = Infinity, isFinished = false } = {}) => {
    const limit = Math.min(end, await size());
    const { offset } = consumed.sample();
    const bytes = await bytesAt(
      offset,
      Math.max(0, isReadWhole ? limit - offset : Math.min(thresholds.blockBytes, limit - offset)),
    );
    // The size alone does not reveal truncation, because the file may have grown again.
    if (await wasTruncated()) {
      const truncatedContent = consumed;
      consumed = createConsumedContent();
      mayHaveHole = true;
      return { text: "", hasMore: true, truncatedContent };
    }
    // A program that does not use append mode continues at its old offset, which leaves a hole of NUL bytes.
    const holeLength = mayHaveHole ? bytes.findIndex((byte) => byte !== 0) : 0;
    mayHaveHole &&= holeLength < 0;
    consumed.add(
      bytes,
      isReadWhole && bytes.length > 0
        ? await decompress(bytes)
        : bytes.subarray(holeLength < 0 ? bytes.length : holeLength),
    );
    const hasMore = offset + bytes.length < limit;
    return { text: consumed.takeLines(isFinished && !hasMore), hasMore };
  };
  const close = (): Promise<void> => handle.close();
  const digest: Tail["digest"] = (maxLength) =>
    digestOf(handle, maxLength).then(success, (error: unknown) => failure(systemProblem(file, error)));
  return { ...identity, isCompressed: isReadWhole, digest, read, consumed: () => consumed, close };
};

const identify = async (
  file: string,
  handle: FileHandle,
): Promise<Pick<Tail, "inode" | "wasEmpty" | "stat" | "isReplaced">> => {
  const statOpened = (): Promise<BigIntStats> => handle.stat({ bigint: true });
  const { ino, size } = await statOpened();
  const isReplaced = async (): Promise<boolean> => {
    if (ino !== 0n) return false;
    const before = fileStamp(await statOpened());
    const named = await stat(file, { bigint: true }).catch(() => undefined);
    return named !== undefined && fileStamp(named) !== before && fileStamp(await statOpened()) === before;
  };
  return { inode: ino, wasEmpty: size === 0n, stat: statOpened, isReplaced };
};

const digestOf = async (handle: FileHandle, maxLength: number): Promise<Digest> => {
  const hash = createHash("sha256");
  let length = 0;
  for await (const chunk of normalizeChunks(
    decompressChunks(readChunks(handle.fd, (await handle.stat()).size)),
  )) {
    const text = chunk.subarray(0, maxLength - length);
    hash.update(text);
    length += text.length;
    if (length === maxLength) break;
  }
  return { length, hash: hash.digest("hex") };
};

/** The number of bytes compared at each end of the content read so far, to detect truncation. */
const SAMPLE_BYTES = 4096;

/** A rotation or a container runtime may have cut a character in two, which only the reader of the log can join. */
const decodeIfValid = (bytes: Buffer): string | Buffer => (isUtf8(bytes) ? bytes.toString() : bytes);

const createConsumedContent = () => {
  const decoder = createTextNormalizer();
  const hash = createHash("sha256");
  let offset = 0;
  let length = 0;
  let headSample = Buffer.alloc(0);
  let tailSample = Buffer.alloc(0);
  /** The text that has not been returned, and the number of its chunks that are known to have no newline. */
  let pending: Buffer[] = [];
  let searched = 0;
  /** Adds bytes read from the file. `content` is the same data after decompression or hole removal. */
  const add = (bytes: Buffer, content: Buffer): void => {
    offset += bytes.length;
    if (headSample.length < SAMPLE_BYTES)
      headSample = Buffer.concat([headSample, bytes.subarray(0, SAMPLE_BYTES - headSample.length)]);
    tailSample = Buffer.concat([tailSample.subarray(-SAMPLE_BYTES), bytes.subarray(-SAMPLE_BYTES)]).subarray(
      -SAMPLE_BYTES,
    );
    if (content.length > 0) addText(decoder.push(content));
  };
  const addText = (text: Buffer): void => {
    hash.update(text);
    length += text.length;
    pending.push(text);
  };
  /** Returns the new complete lines. If `isFinished` is set, includes an unterminated last line. */
  const takeLines = (isFinished: boolean): string | Buffer => {
    // The decoder holds back a start that is too short to show its encoding.
    if (isFinished && length === 0 && offset > 0) addText(decoder.end());
    const hasLines = isFinished || pending.slice(searched).some((chunk) => chunk.includes("\n"));
    searched = hasLines ? 1 : pending.length;
    if (!hasLines) return "";
    const bytes = Buffer.concat(pending);
    const lines = bytes.subarray(0, isFinished ? bytes.length : bytes.lastIndexOf("\n") + 1);
    pending = [bytes.subarray(lines.length)];
    return decodeIfValid(lines);
  };
  const readRemainder: ConsumedContent["readRemainder"] = async (copy) => {
    const copyHash = createHash("sha256");
    const remainderChunks: Buffer[] = [...pending];
    let bytesToCompare = length;
    const result = await readRegularFile(copy, async (text) => {
      for await (const chunk of text) {
        copyHash.update(chunk.subarray(0, bytesToCompare));
        remainderChunks.push(Buffer.from(chunk.subarray(bytesToCompare)));
        bytesToCompare = Math.max(0, bytesToCompare - chunk.length);
      }
    });
    const isCopy = result.ok && length > 0 && copyHash.digest("hex") === digest().hash;
    return isCopy ? decodeIfValid(Buffer.concat(remainderChunks)) : undefined;
  };
  const digest = (): Digest => ({ length, hash: hash.copy().digest("hex") });
  return {
    add,
    digest,
    takeLines,
    readRemainder,
    takeUnterminatedLine: () => takeLines(true),
    sample: () => ({ offset, headSample, tailSample }),
  };
};
