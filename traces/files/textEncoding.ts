import { isUtf8 } from "node:buffer";
import { excerpt } from "../format/jsonValue.ts";

/**
 * Normalizes a text file, as saved by editors, shells or Windows, to the UTF-8 that all readers expect. It
 * removes a byte order mark, converts UTF-16, and replaces classic Mac OS carriage returns with newlines.
 * Invalid bytes stay invalid, so that the line is rejected later.
 */
export interface TextNormalizer {
  /** Converts a chunk. Plain UTF-8 is returned as is, without copying. */
  readonly push: (chunk: Buffer) => Buffer;
  /** Returns the remaining output at the end of the file. */
  readonly end: () => Buffer;
}

/**
 * Creates a normalizer for one file. It detects the encoding from the first bytes, and the line endings from the first
 * chunk that has these bytes.
 */
export const createTextNormalizer = (): TextNormalizer => {
  let decoder: TextNormalizer | undefined;
  let usesCarriageReturns = false;
  let start: Buffer = EMPTY;
  const decodeStart = (chunk: Buffer): Buffer => {
    const bytes = start.length === 0 ? chunk : Buffer.concat([start, chunk]);
    // A pipe or a growing file may deliver its first bytes one at a time.
    const isTooShort = bytes.length < DETECTION_BYTES && !bytes.includes(NEWLINE);
    start = isTooShort ? Buffer.from(bytes) : EMPTY;
    return isTooShort ? EMPTY : decodeFirstChunk(bytes);
  };
  const decodeFirstChunk = (chunk: Buffer): Buffer => {
    const byteOrder = detectUtf16(chunk);
    decoder = byteOrder === undefined ? PASS_THROUGH : createUtf16Decoder(byteOrder);
    const decoded = decoder.push(chunk);
    const text = decoded.subarray(0, BYTE_ORDER_MARK.length).equals(BYTE_ORDER_MARK)
      ? decoded.subarray(BYTE_ORDER_MARK.length)
      : decoded;
    usesCarriageReturns = hasBareCarriageReturns(text);
    return text;
  };
  const convertLineEnds = (text: Buffer): Buffer => (usesCarriageReturns ? withNewlines(text) : text);
  return {
    push: (chunk) => convertLineEnds(decoder?.push(chunk) ?? decodeStart(chunk)),
    end: () => {
      const text = decoder === undefined ? convertLineEnds(decodeFirstChunk(start)) : EMPTY;
      return Buffer.concat([text, decoder?.end() ?? EMPTY]);
    },
  };
};

/** Normalizes a file that arrives in chunks. */
export async function* normalizeChunks(bytes: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const normalizer = createTextNormalizer();
  // The normalizer decides by its first chunk, which must therefore not depend on the size of the reads.
  const start: Buffer[] = [];
  let [length, limit] = [0, MAX_LINE_BYTES];
  for await (const chunk of bytes) {
    const isStart = length <= limit;
    if (isStart && chunk.includes(NEWLINE)) limit = 0;
    else if (isStart && chunk.includes(CARRIAGE_RETURN))
      limit = Math.min(limit, length + chunk.length + SAMPLE_BYTES);
    length += chunk.length;
    if (length <= limit) start.push(Buffer.from(chunk));
    else yield normalizer.push(start.length === 0 ? chunk : Buffer.concat([...start.splice(0), chunk]));
  }
  if (start.length > 0) yield normalizer.push(Buffer.concat(start));
  yield normalizer.end();
}

/** Normalizes a whole file. */
export const normalizeText = (bytes: Buffer): Buffer => {
  const normalizer = createTextNormalizer();
  const [body, rest] = [normalizer.push(bytes), normalizer.end()];
  return rest.length === 0 ? body : Buffer.concat([body, rest]);
};

const EMPTY = Buffer.alloc(0);
const DETECTION_BYTES = 4;
const SAMPLE_BYTES = 64 * 1024;
const BYTE_ORDER_MARK = Buffer.from("\ufeff");

const PASS_THROUGH: TextNormalizer = { push: (chunk) => chunk, end: () => EMPTY };

const NEWLINE = 0x0a;
const CARRIAGE_RETURN = 0x0d;

/**
 * Returns whether lines end in bare carriage returns. The last byte is ignored, because a newline may follow
 * it.
 */
const hasBareCarriageReturns = (text: Buffer): boolean => {
  const index = text.indexOf(CARRIAGE_RETURN);
  return (
    index !== -1 && index < text.length - 1 && !text.subarray(0, index + SAMPLE_BYTES / 2).includes(NEWLINE)
  );
};

/** No line of a trace is longer. */
export const MAX_LINE_BYTES = 8 * 1024 * 1024;

const withNewlines = (text: Buffer): Buffer =>
  text.map((byte) => (byte === CARRIAGE_RETURN ? NEWLINE : byte)) as Buffer;

type ByteOrder = "little" | "big";

/**
 * Detects UTF-16 from a byte order mark, or from two ASCII characters that are each paired with a zero byte,
 * which no UTF-8 text starts with. PowerShell's `>` writes the mark, but other programs often omit it.
 */
export const detectUtf16 = ([first, second, third, fourth]: Buffer): ByteOrder | undefined => {
  if (first === 0xff && second === 0xfe) return "little";
  if (first === 0xfe && second === 0xff) return "big";
  if (first === undefined || second === undefined || third === undefined) return undefined;
  if (first !== 0 && second === 0 && third !== 0 && fourth === 0) return "little";
  return first === 0 && second !== 0 && third === 0 && fourth !== 0 ? "big" : undefined;
};

const createUtf16Decoder = (byteOrder: ByteOrder): TextNormalizer => {
  // A chunk may end in the middle of a code unit or of a surrogate pair.
  let pendingByte: Buffer = EMPTY;
  let pendingSurrogate = "";
  return {
    push: (chunk) => {
      const bytes = Buffer.concat([pendingByte, chunk]);
      const units = bytes.subarray(0, bytes.length - (bytes.length % 2));
      pendingByte = bytes.subarray(units.length);
      const text = pendingSurrogate + (byteOrder === "big" ? units.swap16() : units).toString("utf16le");
      pendingSurrogate = /[\ud800-\udbff]/.exec(text.slice(-1))?.[0] ?? "";
      return encodeUtf8(text.slice(0, text.length - pendingSurrogate.length));
    },
    end: () => (pendingByte.length + pendingSurrogate.length === 0 ? EMPTY : INVALID_BYTE),
  };
};

/** A byte that never occurs in valid UTF-8. */
const INVALID_BYTE = Buffer.from([0xff]);

/**
 * Encodes text as UTF-8, with an invalid byte for each lone surrogate. `Buffer.from` would silently
 * substitute U+FFFD.
 */
const encodeUtf8 = (text: string): Buffer => {
  const [head = "", ...rest] = text.split(/[\ud800-\udfff]/u);
  return rest.length === 0
    ? Buffer.from(head)
    : Buffer.concat([Buffer.from(head), ...rest.flatMap((part) => [INVALID_BYTE, Buffer.from(part)])]);
};

/** The first invalid UTF-8 sequence in a text. */
export interface EncodingError {
  /** The 1-based line number. */
  readonly line: number;
  /** A message that states what was expected and found. */
  readonly message: string;
}

/** Returns the first encoding error, or undefined if the text is valid UTF-8. */
export const findEncodingError = (text: Buffer): EncodingError | undefined => {
  if (isUtf8(text)) return undefined;
  const start = firstInvalidByte(text);
  const linesUpToError = text.subarray(0, start).toString().split("\n");
  const before = (linesUpToError.at(-1) ?? "").slice(-20);
  const byte = text.subarray(start, start + 1);
  const where = before === "" ? "at the start of the line" : `after ${excerpt(before)}`;
  // This byte marks a lone UTF-16 surrogate, so a code page hint would be misleading.
  const codePageHint = byte.equals(INVALID_BYTE)
    ? ""
    : ` (${excerpt(WINDOWS_1252.decode(byte))} in Windows-1252)`;
  return {
    line: linesUpToError.length,
    message: `expected UTF-8, found the byte ${byte.toString("hex").toUpperCase()}${codePageHint} ${where}`,
  };
};

const WINDOWS_1252 = new TextDecoder("windows-1252");

/**
 * Returns the offset of the first invalid byte. Decoding turns it into U+FFFD, but the text may also contain
 * that character legitimately.
 */
const firstInvalidByte = (bytes: Buffer): number => {
  const text = bytes.toString();
  let from = 0;
  let start = 0;
  for (;;) {
    const index = text.indexOf(REPLACEMENT, from);
    start += Buffer.byteLength(text.slice(from, index));
    if (!bytes.subarray(start, start + 3).equals(Buffer.from(REPLACEMENT))) return start;
    start += 3;
    from = index + 1;
  }
};

const REPLACEMENT = "\ufffd";

/** One line of a file as bytes, without its newline. */
export interface RawLine {
  /** The 1-based line number. */
  readonly number: number;
  /** Empty if the line is too long. */
  readonly bytes: Buffer;
  /** False only for a last line without a newline. */
  readonly terminated: boolean;
  readonly tooLong: boolean;
}

/**
 * Creates a splitter that breaks a byte stream at newlines and buffers at most one line. A line longer than
 * `maxLineBytes` is discarded. A line that lies within one chunk shares that chunk's memory.
 */
export const createLineSplitter = (maxLineBytes: number) => {
  let number = 0;
  let parts: Buffer[] = [];
  let length = 0;

  const append = (part: Buffer): void => {
    length += part.length;
    if (length > maxLineBytes) parts = [];
    else if (part.length > 0) parts.push(part);
  };
  const take = (terminated: boolean): RawLine => {
    const bytes = parts.length === 1 && parts[0] !== undefined ? parts[0] : Buffer.concat(parts);
    const line = { number: ++number, bytes, terminated, tooLong: length > maxLineBytes };
    parts = [];
    length = 0;
    return line;
  };

  return {
    push: (chunk: Buffer): readonly RawLine[] => {
      const lines: RawLine[] = [];
      let start = 0;
      for (let end = chunk.indexOf(NEWLINE); end !== -1; end = chunk.indexOf(NEWLINE, start)) {
        const bytes = chunk.subarray(start, end);
        const isWhole = length === 0 && end - start <= maxLineBytes;
        if (!isWhole) append(bytes);
        lines.push(isWhole ? { number: ++number, bytes, terminated: true, tooLong: false } : take(true));
        start = end + 1;
      }
      // Copy the partial line, because the reader may reuse the chunk's buffer.
      if (length + chunk.length - start <= maxLineBytes) append(Buffer.from(chunk.subarray(start)));
      else append(chunk.subarray(start));
      return lines;
    },
    /** Returns whether the line that has no newline yet is already too long. */
    isOverflowing: (): boolean => length > maxLineBytes,
    /** Returns the last line if it had no newline. */
    end: (): readonly RawLine[] => (length > 0 ? [take(false)] : []),
  };
};

/** Decodes a line that may end in CRLF. */
export const lineText = ({ bytes }: RawLine): string =>
  bytes.toString("utf8", 0, bytes.at(-1) === CARRIAGE_RETURN ? bytes.length - 1 : bytes.length);

/**
 * Yields the lines of a text, grouped by the chunk in which they end. Each group is valid until the next one
 * is requested.
 */
export async function* splitLines(
  text: Iterable<Buffer> | AsyncIterable<Buffer>,
  maxLineBytes: number,
): AsyncGenerator<readonly RawLine[]> {
  const splitter = createLineSplitter(maxLineBytes);
  for await (const chunk of text) yield splitter.push(chunk);
  yield splitter.end();
}

const SPACE = 0x20;

/** Returns whether a line contains only whitespace. */
export const isBlank = (line: Buffer): boolean => {
  return (line[0] ?? SPACE) <= SPACE && line.toString("latin1").trim() === "";
};
