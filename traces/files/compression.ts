import { gunzipSync } from "node:zlib";
import type { ZSTDDecoder } from "zstddec/stream";
import { thresholds } from "../thresholds.ts";
import { UnreadableInput } from "./unreadableInput.ts";

// Compressed input is decompressed completely before any of it is used. Its checksum comes last, and damaged data
// could otherwise be validated as if the program had logged it.

type Format = "gzip" | "zstd";

/** A pipe has no extension, so the two formats that are read are told by their magic numbers. */
const formatOf = (start: Buffer): Format | undefined => {
  const magic = start.toString("hex", 0, MAGIC_BYTES);
  if (magic.startsWith("1f8b")) return "gzip";
  // The files of pzstd start with a skippable frame.
  return /^(?:28b52ffd|5.2a4d18)/.test(magic) ? "zstd" : undefined;
};

const MAGIC_BYTES = 4;

/** Returns whether a file with these first bytes is compressed. */
export const isCompressed = (start: Buffer): boolean => formatOf(start) !== undefined;

const COMPRESSION_SUFFIX = /\.(?:gz|gzip|Z|bz2|xz|zstd?|lz4|lzma|lz|lzo|br|zip|7z)$/u;

/** Strips a compression suffix from a file name. */
export const uncompressedName = (file: string): string => file.replace(COMPRESSION_SUFFIX, "");

/** Throws `UnreadableInput` if a file has the extension of an archive, or of a compression that is not read. */
export const requireSupportedName = (file: string): void => {
  const extension = /\.(?:tar|tgz|Z|bz2|xz|lz4|lzma|lz|lzo|br|zip|7z)(?:\.gz|\.zst)?$/u.exec(file)?.[0];
  if (extension !== undefined)
    throw unreadable(
      `it is a ${extension} file, and only plain text, gzip and zstd are supported`,
      "Extract it, and pass its content instead.",
    );
};

/** The size limit for compressed input, before and after decompression, since it is held in memory. */
const MAX_BYTES = 256 * 1024 * 1024;

/**
 * Yields the content of gzip or zstd input, and passes plain input through without delaying a complete line. A chunk
 * of the input need only be valid until the next one is requested. Throws `UnreadableInput`.
 */
export async function* decompressChunks(bytes: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let format: Format | undefined;
  let isPlain = false;
  const held: Buffer[] = [];
  let size = 0;
  for await (const chunk of bytes) {
    if (isPlain) {
      yield chunk;
      continue;
    }
    size += chunk.length;
    if (format === undefined) {
      const start = held.length === 0 ? chunk : Buffer.concat([...held, chunk]);
      format = formatOf(start);
      isPlain = format === undefined && (size >= MAGIC_BYTES || start.includes("\n"));
      if (isPlain) yield refuseTar(start);
    } else if (size > MAX_BYTES) throw tooLarge(format);
    if (!isPlain) held.push(Buffer.from(chunk));
  }
  if (isPlain || size === 0) return;
  const text = await decompress(Buffer.concat(held));
  for (let offset = 0; offset < text.length; offset += thresholds.chunkBytes)
    yield text.subarray(offset, offset + thresholds.chunkBytes);
}

/** Returns the content of a whole file, which may be plain. Throws `UnreadableInput`. */
export const decompress = async (bytes: Buffer): Promise<Buffer> => {
  if (formatOf(bytes) === "zstd") await loadZstd();
  return decompressSync(bytes);
};

/** Like `decompress`, for a file that this process has read before. Loading the zstd decoder is asynchronous. */
export const decompressSync = (bytes: Buffer): Buffer => {
  const format = formatOf(bytes);
  if (format === undefined) return bytes;
  const content = tryDecoding(format, bytes);
  if (isCompressed(content)) throw unreadable("it is compressed twice", decompressFirst(format));
  return refuseTar(content);
};

/** Unlike other archives, tar is valid UTF-8. `docker cp` writes it to a pipe. */
const refuseTar = (start: Buffer): Buffer => {
  if (start.toString("latin1", 256, 262) !== "\0ustar") return start;
  throw unreadable("it is a tar archive", "Extract it with tar -xf FILE, and pass its files.");
};

const unreadable = (reason: string, repair: string): UnreadableInput =>
  new UnreadableInput("TRC002", `cannot read the input as text: ${reason}`, repair);

const decompressFirst = (format: Format): string =>
  `Replace the file with its content: ${format} -dc FILE > NEW, where NEW is its name without the last suffix.`;

const tooLarge = (format: Format): UnreadableInput =>
  unreadable(`it is a ${format} file that decompresses to more than 256 MiB`, decompressFirst(format));

const tryDecoding = (format: Format, bytes: Buffer): Buffer => {
  try {
    return format === "gzip" ? gunzipSync(bytes, { maxOutputLength: MAX_BYTES }) : decodeZstd(bytes);
  } catch (error) {
    if (error instanceof RangeError) throw tooLarge(format);
    const otherCause = format === "zstd" ? ", or needs a dictionary or a window over 128 MiB" : "";
    throw unreadable(
      `it is a ${format} file that is damaged or incomplete${otherCause}`,
      `If it is still being written, wait. Otherwise ${format} -dc FILE prints what is readable, or the reason.`,
    );
  }
};

let zstdDecoder: ZSTDDecoder | undefined;

/** Loads the reference decoder, compiled to WebAssembly. Node's own decoder may drop later frames without an error. */
const loadZstd = async (): Promise<void> => {
  const decoder = new (await import("zstddec/stream")).ZSTDDecoder();
  await decoder.init();
  zstdDecoder = decoder;
};

const SLICE_BYTES = 8 * 1024;
const MIN_FRAME_BYTES = 8;

const decodeZstd = (bytes: Buffer): Buffer => {
  if (zstdDecoder === undefined) throw new Error("the zstd decoder is not loaded");
  // The library does not report damaged data, but repeats the failing step forever. A step that succeeds without output
  // ends a frame or a slice, so more of these than a slice has room for mean an error.
  let emptySteps = 0;
  function* slices(): Generator<Buffer> {
    for (let offset = 0; offset < bytes.length; offset += SLICE_BYTES) {
      emptySteps = 0;
      yield bytes.subarray(offset, offset + SLICE_BYTES);
    }
  }
  const parts: Uint8Array[] = [];
  let size = 0;
  for (const part of zstdDecoder.decodeStreaming(slices())) {
    size += part.length;
    if (size > MAX_BYTES) throw new RangeError("the content is too large");
    if (part.length > 0) parts.push(part);
    else if (++emptySteps > SLICE_BYTES / MIN_FRAME_BYTES + 2) throw new Error("the data is damaged");
  }
  return Buffer.concat(parts);
};
