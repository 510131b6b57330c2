import { gunzipSync } from "node:zlib";
import type { ZSTDDecoder } from "zstddec/stream";
import { traceProblem } from "../format/codes.ts";
import type { Problem } from "../problem.ts";
import { thresholds } from "../thresholds.ts";

// Compressed input is decompressed completely before any of it is used. Its checksum comes last, and damaged data
// could otherwise be validated as if the program had logged it.

/** Thrown for input that cannot be turned into text. */
export class CompressionError extends Error {
  readonly #repair: string;

  constructor(message: string, repair: string) {
    super(message);
    this.#repair = repair;
  }

  toProblem(file: string): Problem {
    const message = `cannot read the input as text: ${this.message}`;
    return { ...traceProblem("TRC002", { file }, message), repair: this.#repair };
  }
}

interface Format {
  readonly name: string;
  /** Matches the first bytes, read as Latin-1. */
  readonly magic: RegExp;
  /** A command that writes the content of FILE to standard output. */
  readonly command: string;
}

const GZIP: Format = { name: "gzip", magic: /^\x1f\x8b/, command: "gzip -dc FILE" };
/** A file may also start with a skippable frame, as those of pzstd do. */
const ZSTD: Format = {
  name: "zstd",
  magic: /^(?:\x28\xb5\x2f\xfd|[\x50-\x5f]\x2a\x4d\x18)/,
  command: "zstd -dc FILE",
};
const TAR: Format = { name: "tar", magic: /^[^\0]{1,99}\0[^]{0,255}(?<=^[^]{257})ustar/, command: "" };

const FORMATS: readonly Format[] = [
  GZIP,
  ZSTD,
  TAR,
  { name: "xz", magic: /^\xfd7zXZ\0/, command: "xz -dc FILE" },
  { name: "lzma", magic: /^\x5d\0\0/, command: "xz -dc FILE" },
  { name: "lzip", magic: /^LZIP\x01/, command: "lzip -dc FILE" },
  { name: "bzip2", magic: /^BZh[1-9](?:1AY|\x17rE)/, command: "bzip2 -dc FILE" },
  { name: "zip", magic: /^PK\x03\x04/, command: "unzip -p FILE" },
  { name: "7z", magic: /^7z\xbc\xaf\x27\x1c/, command: "7z x -so FILE" },
  { name: "lz4", magic: /^(?:\x04\x22\x4d|\x02\x21\x4c)\x18/, command: "lz4 -dc FILE" },
  { name: "lzop", magic: /^\x89LZO/, command: "lzop -dc FILE" },
  { name: "compress", magic: /^\x1f\x9d/, command: "gzip -dc FILE" },
];

/** The number of bytes that are enough to recognize any format. */
const MAGIC_BYTES = 262;

const formatOf = (start: Buffer): Format | undefined => {
  const text = start.toString("latin1", 0, MAGIC_BYTES);
  return FORMATS.find(({ magic }) => magic.test(text));
};

/** Returns whether a file with these first bytes is compressed or an archive. */
export const isCompressed = (start: Buffer): boolean => formatOf(start) !== undefined;

const COMPRESSION_SUFFIX = /\.(?:gz|gzip|Z|bz2|xz|zstd?|lz4|lzma|lz|lzo|br|zip|7z)$/u;

/** Strips a compression suffix from a file name. */
export const uncompressedName = (file: string): string => file.replace(COMPRESSION_SUFFIX, "");

/** The size limit for compressed input, before and after decompression, since it is held in memory. */
const MAX_BYTES = 256 * 1024 * 1024;

/**
 * Yields the content of gzip or zstd input, and passes plain input through without delaying a complete line. A chunk
 * of the input need only be valid until the next one is requested. Throws `CompressionError`.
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
      if (format !== undefined) requireSupported(format);
      isPlain = format === undefined && (size >= MAGIC_BYTES || /[\n\r]/.test(start.toString("latin1")));
      if (isPlain) yield start;
    } else if (size > MAX_BYTES) throw tooLarge(format);
    if (!isPlain) held.push(Buffer.from(chunk));
  }
  if (isPlain || size === 0) return;
  const text = await decompress(Buffer.concat(held));
  for (let offset = 0; offset < text.length; offset += thresholds.chunkBytes)
    yield text.subarray(offset, offset + thresholds.chunkBytes);
}

/** Returns the content of a whole file, which may be plain. Throws `CompressionError`. */
export const decompress = async (bytes: Buffer): Promise<Buffer> => {
  if (formatOf(bytes) === ZSTD) await loadZstd();
  return decompressAgain(bytes);
};

/** Like `decompress`, for a file that this process has read before. Loading the zstd decoder is asynchronous. */
export const decompressAgain = (bytes: Buffer): Buffer => {
  const format = formatOf(bytes);
  if (format === undefined) return bytes;
  requireSupported(format);
  const content = tryDecoding(format, bytes);
  const inner = formatOf(content);
  if (inner === undefined) return content;
  if (inner === TAR) requireSupported(inner);
  throw new CompressionError(
    `it is compressed twice, with ${inner.name} and then with ${format.name}`,
    decompressFirst(format),
  );
};

const requireSupported = (format: Format): void => {
  if (format === TAR)
    throw new CompressionError("it is a tar archive", "Extract it with tar -xf FILE, and pass its files.");
  if (format !== GZIP && format !== ZSTD)
    throw new CompressionError(
      `it is compressed with ${format.name}, and only gzip and zstd are supported`,
      decompressFirst(format),
    );
};

const decompressFirst = ({ command }: Format): string =>
  `Replace the file with its content: ${command} > NEW, where NEW is its name without the last suffix.`;

const tooLarge = (format: Format): CompressionError =>
  new CompressionError(
    `it is a ${format.name} file that decompresses to more than 256 MiB`,
    decompressFirst(format),
  );

const tryDecoding = (format: Format, bytes: Buffer): Buffer => {
  try {
    return format === GZIP ? gunzipSync(bytes, { maxOutputLength: MAX_BYTES }) : decodeZstd(bytes);
  } catch (error) {
    if (error instanceof RangeError) throw tooLarge(format);
    const otherCause = format === ZSTD ? ", or needs a dictionary or a window over 128 MiB" : "";
    throw new CompressionError(
      `it is a ${format.name} file that is damaged or incomplete${otherCause}`,
      `If it is still being written, wait. Otherwise ${format.command} prints what is readable, or the reason.`,
    );
  }
};

let zstdDecoder: ZSTDDecoder | undefined;

/** Loads the reference decoder, compiled to WebAssembly. Node 20 has none. */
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
