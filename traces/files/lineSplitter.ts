/** No line of a trace is longer. */
export const MAX_LINE_BYTES = 8 * 1024 * 1024;

const NEWLINE = 0x0a;
const CARRIAGE_RETURN = 0x0d;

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
