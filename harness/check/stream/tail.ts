import { createHash } from "node:crypto";
import { constants, type BigIntStats } from "node:fs";
import { open, stat, type FileHandle } from "node:fs/promises";
import path from "node:path";
import { success, type Result } from "../../../traces/problem.ts";
import { decompress, isCompressed } from "../../../traces/files/compression.ts";
import { fileStamp, readRegularFile } from "../../../traces/files/regularFile.ts";
import { createTextNormalizer } from "../../../traces/files/textEncoding.ts";
import { thresholds } from "../../../traces/thresholds.ts";

/** An open file that a program is writing to. It stays valid if the file is renamed. */
export interface Tail {
  /** The device and inode, which are unique while the file is open. */
  readonly id: string;
  readonly size: () => Promise<number>;
  readonly isDeleted: () => Promise<boolean>;
  /** Whether the name now belongs to another file with the same `id`, which happens only without inode numbers. */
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
  readonly text: string;
  /** Whether more data is available immediately. */
  readonly hasMore: boolean;
  /** The previous content, if the file was truncated. The next read starts at the beginning of the file. */
  readonly truncatedContent?: ConsumedContent;
}

/** A fingerprint of the content read from a file. */
export interface ConsumedContent {
  /**
   * Returns the text that follows this content in a copy of the file, which may be compressed. Returns
   * `notACopy` if the file starts with other content, and `incomplete` if the copy may still be in progress.
   */
  readonly readRemainder: (
    copy: string,
  ) => Promise<{ readonly remainder: string } | "notACopy" | "incomplete">;
  /** Returns the last line if it was unterminated. */
  readonly takeUnterminatedLine: () => string;
}

/**
 * Opens a file for tailing. Returns undefined if the file no longer exists. Reports the same problems as
 * `readRegularFile`.
 */
export const openTail = async (file: string): Promise<Result<Tail | undefined>> => {
  const readable = await readRegularFile(file, async (text) => {
    for await (const chunk of text) return chunk.length;
    return 0;
  });
  if (!readable.ok)
    return readable.problems.some(({ code }) => code === "TRC001") ? success(undefined) : readable;
  const handle = await open(file).catch(() => undefined);
  if (handle === undefined) return success(undefined);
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
  return success<Tail>({ ...identity, size, read, consumed: () => consumed, close });
};

const identify = async (
  file: string,
  handle: FileHandle,
): Promise<Pick<Tail, "id" | "isDeleted" | "isReplaced">> => {
  const stats = await handle.stat({ bigint: true });
  const stamp = async (): Promise<string> => fileStamp(await handle.stat({ bigint: true }));
  return {
    id: fileIdOf(file, stats),
    isDeleted: async () => (await handle.stat()).nlink === 0,
    isReplaced: async () => {
      if (stats.ino !== 0n) return false;
      const [before, named, after] = [await stamp(), await statAsOpened(file), await stamp()];
      return before === after && named !== undefined && fileStamp(named) !== before;
    },
  };
};

/** Some network file systems give every file the inode 0, so that only the name tells two logs apart. */
export const fileIdOf = (file: string, { dev, ino }: BigIntStats): string =>
  ino === 0n ? path.resolve(file) : `${dev} ${ino}`;

/**
 * Returns the status of a file as its tail would see it. On Windows, some versions of Node report one device for a path
 * and another for the open file (libuv#4698).
 */
export const statAsOpened = async (file: string): Promise<BigIntStats | undefined> => {
  const stats = await stat(file, { bigint: true }).catch(() => undefined);
  if (stats?.isFile() !== true) return stats;
  const handle = await open(file, constants.O_RDONLY | constants.O_NONBLOCK).catch(() => undefined);
  return handle === undefined ? stats : handle.stat({ bigint: true }).finally(() => handle.close());
};

/** The number of bytes compared at each end of the content read so far, to detect truncation. */
const SAMPLE_BYTES = 4096;

const createConsumedContent = () => {
  const decoder = createTextNormalizer();
  const hash = createHash("sha256");
  let offset = 0;
  let length = 0;
  let headSample = Buffer.alloc(0);
  let tailSample = Buffer.alloc(0);
  let pendingBytes = Buffer.alloc(0);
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
    pendingBytes = Buffer.concat([pendingBytes, text]);
  };
  /** Returns the new complete lines. If `isFinished` is set, includes an unterminated last line. */
  const takeLines = (isFinished: boolean): string => {
    // The decoder holds back a start that is too short to show its encoding.
    if (isFinished && length === 0 && offset > 0) addText(decoder.end());
    const completeLength = isFinished ? pendingBytes.length : pendingBytes.lastIndexOf("\n") + 1;
    const text = pendingBytes.toString("utf8", 0, completeLength);
    pendingBytes = pendingBytes.subarray(completeLength);
    return text === "" || text.endsWith("\n") ? text : `${text}\n`;
  };
  const readRemainder: ConsumedContent["readRemainder"] = async (copy) => {
    const copyHash = createHash("sha256");
    const remainderChunks: Buffer[] = [pendingBytes];
    let bytesToCompare = length;
    const result = await readRegularFile(copy, async (text) => {
      for await (const chunk of text) {
        copyHash.update(chunk.subarray(0, bytesToCompare));
        remainderChunks.push(Buffer.from(chunk.subarray(bytesToCompare)));
        bytesToCompare = Math.max(0, bytesToCompare - chunk.length);
      }
    });
    // The copy may have been removed, or may use an unsupported compression format.
    if (!result.ok || bytesToCompare > 0) return "incomplete";
    const isCopy = length > 0 && copyHash.digest("hex") === hash.copy().digest("hex");
    return isCopy ? { remainder: Buffer.concat(remainderChunks).toString() } : "notACopy";
  };
  return {
    add,
    takeLines,
    readRemainder,
    takeUnterminatedLine: () => takeLines(true),
    sample: () => ({ offset, headSample, tailSample }),
  };
};
