import { isUtf8 } from "node:buffer";
import { getBOMEncoding } from "@exodus/bytes/encoding-lite.js";
import { excerpt } from "../format/jsonValue.ts";
import { UnreadableInput } from "./unreadableInput.ts";
import { MAX_LINE_BYTES } from "./lineSplitter.ts";

/**
 * Turns a file into the UTF-8 that all readers expect. A byte order mark names the encoding, and is removed. Without
 * one, the file is UTF-8. Invalid UTF-8 stays invalid, so that the reader can reject its line. Both functions throw
 * `UnreadableInput`.
 */
export interface TextNormalizer {
  /** Converts a chunk. UTF-8 is returned as is, without copying. */
  readonly push: (chunk: Buffer) => Buffer;
  /** Returns the remaining output at the end of the file. */
  readonly end: () => Buffer;
}

/** Creates a normalizer for one file. */
export const createTextNormalizer = (): TextNormalizer => {
  let decode: Decoder | undefined;
  let start: Buffer = EMPTY;
  const checkLineEnds = createLineEndCheck();
  const convert = (chunk: Buffer, isLast: boolean): Buffer => {
    let bytes = chunk;
    if (decode === undefined) {
      start = start.length === 0 ? chunk : Buffer.concat([start, chunk]);
      // A pipe or a growing file may deliver its first bytes one at a time.
      if (!isLast && start.length < START_BYTES && !start.includes("\n")) {
        start = Buffer.from(start);
        return EMPTY;
      }
      const encoding = getBOMEncoding(start);
      if (encoding === null) refuseUnmarkedUtf16(start);
      decode = encoding === null || encoding === "utf-8" ? (text) => text : createDecoder(encoding);
      [bytes, start] = [encoding === "utf-8" ? start.subarray(3) : start, EMPTY];
    }
    const text = decode(bytes, isLast);
    checkLineEnds(text, isLast);
    return text;
  };
  return { push: (chunk) => convert(chunk, false), end: () => convert(EMPTY, true) };
};

/** Normalizes a file that arrives in chunks. */
export async function* normalizeChunks(bytes: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const normalizer = createTextNormalizer();
  for await (const chunk of bytes) yield normalizer.push(chunk);
  yield normalizer.end();
}

/** Normalizes a whole file. */
export const normalizeText = (bytes: Buffer): Buffer => {
  const normalizer = createTextNormalizer();
  const [body, rest] = [normalizer.push(bytes), normalizer.end()];
  return rest.length === 0 ? body : Buffer.concat([body, rest]);
};

/** Returns whether a file with these first bytes is UTF-16. */
export const isUtf16 = (start: Buffer): boolean => getBOMEncoding(start)?.startsWith("utf-16") === true;

const EMPTY = Buffer.alloc(0);
const START_BYTES = 4;

type Decoder = (bytes: Buffer, isLast: boolean) => Buffer;

const createDecoder = (encoding: string): Decoder => {
  // Replacing invalid characters could make two different values equal.
  const decoder = new TextDecoder(encoding, { fatal: true });
  return (bytes, isLast) => {
    let text: string;
    try {
      text = decoder.decode(bytes, { stream: !isLast });
    } catch {
      throw invalidUtf16("an incomplete character");
    }
    if (text.includes(SINGLE_BYTE_LINE_END)) throw invalidUtf16("lines in a single-byte encoding");
    return Buffer.from(text);
  };
};

/** Read as UTF-16LE, the bytes of CRLF are this code point, which Unicode has not assigned. */
const SINGLE_BYTE_LINE_END = "\u0a0d";

const invalidUtf16 = (fault: string): UnreadableInput =>
  new UnreadableInput(
    "TRC013",
    `the text is marked as UTF-16, but has ${fault}`,
    "Write the whole file in one encoding. In Windows PowerShell, > writes UTF-16, and Add-Content does not.",
  );

// Two kinds of text are valid UTF-8, but would be misread without an error.

/** A directory's files with NUL bytes are skipped as binary. Unlike them, text has no NUL character. */
const refuseUnmarkedUtf16 = (start: Buffer): void => {
  const match = /^(?:(?<little>[^\0]\0[^\0]\0)|\0[^\0]\0[^\0])/.exec(
    start.toString("latin1", 0, START_BYTES),
  );
  if (match === null || start.toString("utf16le").includes("\0")) return;
  throw new UnreadableInput(
    "TRC013",
    "expected UTF-8, found what seems to be UTF-16 without a byte order mark",
    `Convert it: iconv -f UTF-16${match.groups?.["little"] === undefined ? "BE" : "LE"} -t UTF-8 OLD > NEW`,
  );
};

/** Refuses a file that would be one line. A first line with a progress bar has a newline in the end, and is not refused. */
const createLineEndCheck = (): ((text: Buffer, isLast: boolean) => void) => {
  let [length, firstReturn, isSettled] = [0, Infinity, false];
  return (text, isLast) => {
    // A binary file is no text at all.
    isSettled ||= text.includes("\n") || text.includes("\0");
    if (isSettled) return;
    if (text.includes("\r")) firstReturn = Math.min(firstReturn, length + text.indexOf("\r"));
    length += text.length;
    if (firstReturn < length - 1 && (isLast || length > MAX_LINE_BYTES))
      throw new UnreadableInput(
        "TRC013",
        "expected lines that end in a newline, found only carriage returns",
        "Convert it: tr '\\r' '\\n' < OLD > NEW",
      );
  };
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
  return {
    line: linesUpToError.length,
    message: `expected UTF-8, found the byte ${byte.toString("hex").toUpperCase()} (${excerpt(WINDOWS_1252.decode(byte))} in Windows-1252) ${where}`,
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
