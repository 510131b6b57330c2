import { isUtf8 } from "node:buffer";
import { excerpt } from "./jsonValue.ts";

/**
 * Turns the bytes of a text file, as editors, shells and Windows save it, into the UTF-8 that all readers here expect:
 * without a byte order mark, out of UTF-16, with newlines in the place of the carriage returns of old Macs. Bytes that
 * are no character stay wrong, so that whoever reads the line refuses it.
 */
export interface SavedText {
  /** The text in a chunk. Plain UTF-8 comes back as it is, in the same memory. */
  readonly push: (chunk: Buffer) => Buffer;
  /** What is left at the end of the file. */
  readonly end: () => Buffer;
}

/** A decoder at the start of a file. It decides by the first chunk, which has to hold `SAMPLE` bytes if the file does. */
export const createSavedText = (): SavedText => {
  let encoded: SavedText | undefined;
  let ofOldMac = false;
  const start = (chunk: Buffer): Buffer => {
    const order = utf16Order(chunk);
    encoded = order === undefined ? PLAIN : createUtf16(order);
    const marked = encoded.push(chunk);
    const text = marked.subarray(0, MARK.length).equals(MARK) ? marked.subarray(MARK.length) : marked;
    ofOldMac = hasReturnsOnly(text.subarray(0, SAMPLE / 2));
    return text;
  };
  return {
    push: (chunk) => {
      const text = encoded?.push(chunk) ?? start(chunk);
      return ofOldMac ? withNewlines(text) : text;
    },
    end: () => encoded?.end() ?? NOTHING,
  };
};

/** The text of a file that comes in chunks. */
export async function* savedChunks(bytes: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const text = createSavedText();
  for await (const chunk of bytes) yield text.push(chunk);
  yield text.end();
}

/** The text of a whole file. */
export const savedText = (bytes: Buffer): Buffer => {
  const text = createSavedText();
  const [most, rest] = [text.push(bytes), text.end()];
  return rest.length === 0 ? most : Buffer.concat([most, rest]);
};

const NOTHING = Buffer.alloc(0);
const SAMPLE = 64 * 1024;
const MARK = Buffer.from("\ufeff");

const PLAIN: SavedText = { push: (chunk) => chunk, end: () => NOTHING };

const NEWLINE = 0x0a;
const RETURN = 0x0d;

/** The last byte does not count: a newline may follow it. */
const hasReturnsOnly = (text: Buffer): boolean => {
  const at = text.indexOf(RETURN);
  return at !== -1 && at < text.length - 1 && !text.includes(NEWLINE);
};

const withNewlines = (text: Buffer): Buffer =>
  text.map((byte) => (byte === RETURN ? NEWLINE : byte)) as Buffer;

type ByteOrder = "little" | "big";

/**
 * By the mark, or by two characters of ASCII, each beside a zero: no text in UTF-8 starts like that. PowerShell's `>`
 * writes the mark, other programs often leave it out.
 */
export const utf16Order = ([first, second, third, fourth]: Buffer): ByteOrder | undefined => {
  if (first === 0xff && second === 0xfe) return "little";
  if (first === 0xfe && second === 0xff) return "big";
  if (first === undefined || second === undefined || third === undefined) return undefined;
  if (first !== 0 && second === 0 && third !== 0 && fourth === 0) return "little";
  return first === 0 && second !== 0 && third === 0 && fourth !== 0 ? "big" : undefined;
};

const createUtf16 = (order: ByteOrder): SavedText => {
  // The rest of a character may be in the next chunk: its second byte, or its second half.
  let odd: Buffer = NOTHING;
  let half = "";
  return {
    push: (chunk) => {
      const bytes = Buffer.concat([odd, chunk]);
      const units = bytes.subarray(0, bytes.length - (bytes.length % 2));
      odd = bytes.subarray(units.length);
      const text = half + (order === "big" ? units.swap16() : units).toString("utf16le");
      half = /[\ud800-\udbff]/.exec(text.slice(-1))?.[0] ?? "";
      return utf8Of(text.slice(0, text.length - half.length));
    },
    end: () => (odd.length + half.length === 0 ? NOTHING : NO_CHARACTER),
  };
};

/** No text in UTF-8 has this byte. */
const NO_CHARACTER = Buffer.from([0xff]);

/** `Buffer.from` would replace half a character by another one, without a word. */
const utf8Of = (text: string): Buffer => {
  const [whole = "", ...rest] = text.split(/[\ud800-\udfff]/u);
  return rest.length === 0
    ? Buffer.from(whole)
    : Buffer.concat([Buffer.from(whole), ...rest.flatMap((part) => [NO_CHARACTER, Buffer.from(part)])]);
};

/** The first place in a text that is no UTF-8. */
export interface EncodingFault {
  /** 1-based. */
  readonly line: number;
  /** What was expected and found. */
  readonly message: string;
}

/** Undefined if the text is UTF-8. */
export const encodingFault = (text: Buffer): EncodingFault | undefined => {
  if (isUtf8(text)) return undefined;
  const start = firstWrongByte(text);
  const line = text.subarray(0, start).toString().split("\n");
  const before = (line.at(-1) ?? "").slice(-20);
  const byte = text.subarray(start, start + 1);
  const where = before === "" ? "at the start of the line" : `after ${excerpt(before)}`;
  // Half a character of UTF-16 is no character in any code page.
  const meant = byte.equals(NO_CHARACTER) ? "" : ` (${excerpt(WINDOWS.decode(byte))} in Windows-1252)`;
  return {
    line: line.length,
    message: `expected UTF-8, found the byte ${byte.toString("hex").toUpperCase()}${meant} ${where}`,
  };
};

const WINDOWS = new TextDecoder("windows-1252");

/** Decoding puts U+FFFD there, which the text itself may have before. */
const firstWrongByte = (bytes: Buffer): number => {
  const text = bytes.toString();
  let [from, start] = [0, 0];
  for (;;) {
    const at = text.indexOf(REPLACEMENT, from);
    start += Buffer.byteLength(text.slice(from, at));
    if (!bytes.subarray(start, start + 3).equals(Buffer.from(REPLACEMENT))) return start;
    start += 3;
    from = at + 1;
  }
};

const REPLACEMENT = "\ufffd";

/** One line of a file as bytes, without its newline. */
export interface RawLine {
  /** 1-based. */
  readonly number: number;
  /** Empty if the line is too long. */
  readonly bytes: Buffer;
  /** False only for a last line without a newline. */
  readonly terminated: boolean;
  readonly tooLong: boolean;
}

/**
 * Splits a stream of bytes at newlines and holds at most one line: one longer than `maxLineBytes` is skipped, not kept. A
 * line that is whole in one chunk shares its memory.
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
        append(chunk.subarray(start, end));
        lines.push(take(true));
        start = end + 1;
      }
      // A copy: the reader may reuse the chunk's memory for the next.
      if (length + chunk.length - start <= maxLineBytes) append(Buffer.from(chunk.subarray(start)));
      else append(chunk.subarray(start));
      return lines;
    },
    /** The last line, if it had no newline. */
    end: (): readonly RawLine[] => (length > 0 ? [take(false)] : []),
  };
};

/** The lines of a text, those that end in the same chunk together. They are valid until the next ones are requested. */
export async function* linesIn(
  text: Iterable<Buffer> | AsyncIterable<Buffer>,
  maxLineBytes: number,
): AsyncGenerator<readonly RawLine[]> {
  const splitter = createLineSplitter(maxLineBytes);
  for await (const chunk of text) yield splitter.push(chunk);
  yield splitter.end();
}

const SPACE = 0x20;

/** Whether a line has nothing but white space. */
export const isBlank = (line: Buffer): boolean => {
  // Not by a pattern: that takes an iterator for each line.
  const first = line.at(0) ?? SPACE;
  return first <= SPACE && line.toString("latin1").trim() === "";
};
