import type { Trace } from "../format/trace.ts";

/** Consecutive text of a log. */
export interface FileText {
  /** The file that contains the text. */
  readonly file: string;
  /** The number of lines before the text in that file. It may be absent if the text continues the previous one. */
  readonly lineOffset?: number | undefined;
  readonly text: string | Buffer;
}

/** Consecutive lines of a log that are in the same file. */
export interface Span {
  file: string;
  /** The number of lines that precede the span in the log, and in its file. */
  readonly logOffset: number;
  readonly fileOffset: number;
}

interface Located {
  readonly file?: string | undefined;
  readonly line?: number | undefined;
  readonly also?: readonly number[] | undefined;
}

/** Translates the consecutive line numbers of a rotated log to its files. */
export class LineMap {
  readonly #log: string;
  readonly #spans: Span[] = [];
  #count = 0;
  #isInLine = false;

  constructor(log: string) {
    this.#log = log;
  }

  /** Counts the lines of a text. Unless it continues the previous text, also returns the span that it starts. */
  add({ file, lineOffset, text }: FileText): { readonly bytes: Buffer; readonly started: Span | undefined } {
    const latest = this.#spans.at(-1);
    const expectedOffset = latest && latest.fileOffset + this.#count - latest.logOffset;
    const isNewSpan = lineOffset !== undefined && (lineOffset === 0 || lineOffset !== expectedOffset);
    if (isNewSpan && this.#isInLine) this.#count += 1;
    if (isNewSpan) this.#spans.push({ file, logOffset: this.#count, fileOffset: lineOffset });
    else if (latest !== undefined) latest.file = file;
    const bytes = typeof text === "string" ? Buffer.from(text) : text;
    for (let end = bytes.indexOf(NEWLINE); end >= 0; end = bytes.indexOf(NEWLINE, end + 1)) this.#count += 1;
    this.#isInLine = bytes.length > 0 ? bytes.at(-1) !== NEWLINE : this.#isInLine && !isNewSpan;
    return { bytes, started: isNewSpan ? this.#spans.at(-1) : undefined };
  }

  /** Whether the last line has no newline yet. */
  get isInLine(): boolean {
    return this.#isInLine;
  }

  /** Whether no line needs to be translated. */
  get isIdentity(): boolean {
    return this.#spans.every(
      ({ file, logOffset, fileOffset }) => file === this.#log && logOffset + fileOffset === 0,
    );
  }

  /** The files that have been read, oldest first. */
  get files(): readonly string[] {
    return this.#spans.map(({ file }) => file);
  }

  locate<Item extends Located>(item: Item): Item {
    const { line, also } = item;
    const span = this.spanOf(line);
    if (span === undefined || line === undefined) return item;
    const shift = span.fileOffset - span.logOffset;
    if (shift === 0 && span.file === this.#log) return item;
    const sameFile = also?.filter((other) => this.spanOf(other) === span).map((other) => other + shift);
    return { ...item, file: span.file, line: line + shift, ...(sameFile && { also: sameFile }) };
  }

  locateTrace<Part extends Pick<Trace, "events" | "gap" | "afterLeadingGap">>(trace: Part): Part {
    if (this.isIdentity) return trace;
    const { events, gap, afterLeadingGap } = trace;
    return {
      ...trace,
      events: events.map((located) => this.locate(located)),
      ...(gap && { gap: this.locate(gap) }),
      ...(afterLeadingGap && { afterLeadingGap: this.locateTrace(afterLeadingGap) }),
    };
  }

  spanOf(line: number | undefined): Span | undefined {
    return line === undefined ? undefined : this.#spans.findLast(({ logOffset }) => logOffset < line);
  }
}

const NEWLINE = 0x0a;
