import { readRegularFile, requireUnchanged } from "../files/regularFile.ts";
import { findEncodingError } from "../files/textEncoding.ts";
import { traceProblem } from "../format/codes.ts";
import { failure, success, type Problem, type Result } from "../problem.ts";
import { CutCharacterJoiner, hasLostCharacter, PARTIAL_CHARACTER } from "./containerBytes.ts";
import { ContainerLineJoiner } from "./containerLines.ts";
import { continuesLine, isSelfDelimited } from "./cutLines.ts";
import { LeadingZeros } from "./leadingZeros.ts";
import { LineMap, type FileText, type Span } from "./lineMap.ts";
import { countNewlines, RecordParser, type Continuation, type Flaw, type LogRecord } from "./logRecords.ts";
import { LogClock } from "./times/logClock.ts";

/** The size limit of what must be in memory at once: a line, a record, or a log that is one JSON document. */
const MAX_RECORD_LENGTH = 256 * 1024 * 1024;

const NEWLINE = 0x0a;
const NO_BYTES = Buffer.alloc(0);

/** Consecutive records of one file. */
export interface FileRecords {
  readonly file: string;
  /** The number of a line in the log, minus its number in the file. */
  readonly lineShift: number;
  readonly records: readonly LogRecord[];
  /** Whether more lines of this file follow. */
  readonly continuation: Continuation;
  readonly hasNextFile: boolean;
}

/** What the config file says about the lines of a log. */
interface LineRules {
  /** Returns whether the log may have a line that is no step, such as the banner of a restart. */
  readonly allowsLine?: (line: string) => boolean;
  readonly hasPatterns?: boolean;
}

/** The bytes after the last newline. */
class PartialLine {
  chunks: Buffer[] = [];
  length = 0;

  /** Adds a chunk, and returns the lines that it completes, or else all bytes. */
  takeLines(chunk: Buffer, takesAll = false): Buffer {
    const end = takesAll ? chunk.length : chunk.lastIndexOf(NEWLINE) + 1;
    const lines = Buffer.concat(
      end > 0 || takesAll ? [...this.chunks.splice(0), chunk.subarray(0, end)] : [],
    );
    if (end < chunk.length) this.chunks.push(Buffer.from(chunk.subarray(end)));
    this.length += chunk.length - lines.length;
    return lines;
  }
}

/**
 * Turns the UTF-8 bytes of a log into records, and gives each its printed time and its flaw. The files of a rotated log
 * are one stream: a chunk or a file may end anywhere. A line belongs to the file in which it begins. The memory of a
 * chunk may be reused after the call. Problems: CFG073, TRC013.
 */
export class RecordStream {
  readonly lines: LineMap;
  /** Whether the log has only whitespace so far. */
  isBlank = true;
  readonly #zeros = new LeadingZeros();
  readonly #characters = new CutCharacterJoiner();
  readonly #joiner = new ContainerLineJoiner();
  readonly #clock = new LogClock();
  readonly #partial = new PartialLine();
  #parser: RecordParser;
  #span: Span;
  #linesRead = 0;
  /** A file that waits for its first newline, because the previous file has ended within a line. */
  #next: { readonly span: Span; readonly start: PartialLine } | undefined;
  #firstFlaw: Flaw | undefined;
  #firstLine: string | undefined;
  #timedLine = "";
  #continuedLine: number | undefined;
  readonly #rules: LineRules;

  constructor(log: string, rules: LineRules = {}) {
    this.#rules = rules;
    this.#parser = new RecordParser(1, rules.hasPatterns);
    this.lines = new LineMap(log);
    this.#span = { file: log, logOffset: 0, fileOffset: 0 };
  }

  /** Returns the records that are complete after this text. */
  push(text: FileText): Result<readonly FileRecords[]> {
    const { bytes, started } = this.lines.add(text);
    const parts = started === undefined ? [] : this.#endText();
    if (started !== undefined) this.#next = { span: started, start: new PartialLine() };
    return toResult([...parts, ...this.#add(this.#zeros.push(bytes))]);
  }

  /** For a growing log that has no more data for now, returns all records but those of an unfinished line or object. */
  flush(): Result<readonly FileRecords[]> {
    return toResult([this.#read(NO_BYTES, "paused")]);
  }

  end(): Result<readonly FileRecords[]> {
    return toResult([...this.#endText(), this.#read(NO_BYTES, "none")]);
  }

  #add(bytes: Buffer): Result<FileRecords>[] {
    const next = this.#next;
    if (next === undefined) return [this.#read(bytes, "follows")];
    if (this.#partial.length === 0 || bytes.includes(NEWLINE) || next.start.length > MAX_RECORD_LENGTH)
      return this.#openNext(bytes);
    next.start.takeLines(bytes);
    return [];
  }

  /** Reads what is held back of the latest file, which has no more text. */
  #endText(): Result<FileRecords>[] {
    const rest = this.#zeros.endFile();
    return [...(rest.length > 0 ? this.#add(rest) : []), ...this.#openNext(NO_BYTES)];
  }

  /** Ends the current file, and reads the start of the one that waits, if there is one. */
  #openNext(chunk: Buffer): Result<FileRecords>[] {
    if (this.#next === undefined) return [];
    const { span, start } = this.#next;
    this.#next = undefined;
    const bytes = start.takeLines(chunk, true);
    const end = bytes.indexOf(NEWLINE);
    const rest = bytes.toString("utf8", 0, end < 0 ? undefined : end);
    const continues =
      this.#partial.length > 0 &&
      continuesLine(Buffer.concat(this.#partial.chunks).toString(), rest, {
        first: this.#firstLine ?? "",
        timed: this.#timedLine,
      });
    if (continues === "likely" && this.#rules.allowsLine?.(rest.trimEnd()) !== false)
      this.#continuedLine = this.#linesRead + 1;
    if (continues && end < 0) return [this.#read(bytes, "follows")];
    const ended = this.#read(continues ? bytes.subarray(0, end + 1) : NO_BYTES, "none", true);
    this.#span = span;
    this.#parser = new RecordParser(span.fileOffset + 1, this.#rules.hasPatterns);
    this.#joiner.update({ line: span.fileOffset + 1 });
    this.#linesRead = span.fileOffset;
    this.#firstFlaw = continues === undefined ? "rest" : undefined;
    this.#firstLine = undefined;
    this.#continuedLine = undefined;
    // The rest of a continued line leaves an empty line, so that the later lines keep their numbers.
    return [ended, this.#read(continues ? bytes.subarray(end) : bytes, "follows")];
  }

  #read(chunk: Buffer, continuation: Continuation, hasNextFile = false): Result<FileRecords> {
    const { file, logOffset, fileOffset } = this.#span;
    const bytes = this.#characters.push(this.#partial.takeLines(chunk, continuation === "none"));
    const lines = decodeText(bytes, file, this.#linesRead);
    if (!lines.ok) return lines;
    this.#linesRead += countNewlines(lines.value);
    this.isBlank &&= lines.value.trim() === "";
    try {
      const parsed = this.#parser.push(lines.value, continuation);
      const last = parsed.at(-1);
      const isCut =
        last !== undefined &&
        last.line > this.#linesRead &&
        !lines.value.endsWith("\r") &&
        !isSelfDelimited(last);
      const records = this.#joiner.push(parsed);
      if (continuation === "none" && !hasNextFile) records.push(...this.#joiner.end());
      for (const record of records) this.#addFacts(record);
      if (isCut && hasNextFile) this.#joiner.update({ flaw: "split" });
      if (isCut && this.#joiner.pendingLength === 0)
        for (const record of records.slice(-1)) record.flaw = hasNextFile ? "split" : "cut";
      if (this.#partial.length + this.#parser.pendingLength + this.#joiner.pendingLength <= MAX_RECORD_LENGTH)
        return success({ file, lineShift: logOffset - fileOffset, records, continuation, hasNextFile });
      const repair = "Write one record per line, for example with jq -c.";
      return failure(tooLarge("this record", { file, line: this.#parser.line, repair }));
    } catch (error) {
      return failure(overflowProblem(error, { file, line: this.#parser.line }));
    }
  }

  #addFacts(record: LogRecord): void {
    record.printed = this.#clock.read(record.value);
    if (hasLostCharacter(record.text)) record.flaw ??= "replaced";
    if (record.line === this.#continuedLine) record.flaw = "continued";
    if (this.#clock.isJoined) record.flaw = "joined";
    if (record.printed !== undefined) this.#timedLine = record.text;
    if (this.#firstLine !== undefined) return;
    this.#firstLine = record.text;
    if (!isSelfDelimited(record)) record.flaw ??= this.#firstFlaw;
  }
}

/** Later problems may only follow from the first. */
const toResult = (parts: readonly Result<FileRecords>[]): Result<readonly FileRecords[]> =>
  parts.find((part) => !part.ok) ?? success(parts.flatMap((part) => (part.ok ? part.value : [])));

/** Converts a stack overflow to a problem, and rethrows any other error. */
export const overflowProblem = (error: unknown, location: Pick<Problem, "file" | "line">): Problem => {
  if (!(error instanceof RangeError)) throw error;
  const message = "cannot convert a record to an event: it is too long or too deeply nested";
  return { code: "CFG073", ...location, message };
};

const tooLarge = (subject: string, details: Pick<Problem, "file" | "line" | "repair">): Problem => ({
  code: "CFG073",
  message: `${subject} is larger than 256 MiB`,
  ...details,
});

const decodeText = (rawBytes: Buffer, file: string, linesBefore: number): Result<string> => {
  if (findEncodingError(rawBytes) === undefined) return success(rawBytes.toString());
  const bytes = markIncompleteCharacters(rawBytes);
  const error = findEncodingError(bytes);
  return error === undefined
    ? success(bytes.toString())
    : failure(traceProblem("TRC013", { file, line: linesBefore + error.line }, error.message));
};

/**
 * Replaces incomplete UTF-8 sequences that a crash left at the end of a line with a NUL byte, which marks the
 * record as truncated.
 */
const markIncompleteCharacters = (text: Buffer): Buffer =>
  Buffer.from(text.toString("latin1").replace(INCOMPLETE_CHARACTER, "\0"), "latin1");

const INCOMPLETE_CHARACTER = new RegExp(String.raw`${PARTIAL_CHARACTER}(?=\r?\n|$|\0|\{\s*")`, "g");

/** Reads a file that is one JSON document. Reports CFG073 if it is too large. */
export const readDocument = async (file: string): Promise<Result<string>> => {
  const bytes = await readWhole(file, "Write a shorter trace.");
  return bytes.ok ? decodeText(bytes.value, file, 0) : bytes;
};

/** Reads all records of a log, for `fromRun`, which receives them at once. Reports CFG073 if a file is too large. */
export const readLogRecords = async (
  files: readonly string[],
  rules?: LineRules,
): Promise<Result<readonly FileRecords[]>> => {
  const stream = new RecordStream(files.at(-1) ?? "", rules);
  const parts: FileRecords[] = [];
  for (const file of files) {
    const bytes = await readWhole(file, "Keep only the lines that fromLog uses, for example with grep.");
    const read = bytes.ok ? stream.push({ file, lineOffset: 0, text: bytes.value }) : bytes;
    if (!read.ok) return read;
    parts.push(...read.value);
  }
  const rest = stream.end();
  return rest.ok ? success([...parts, ...rest.value]) : rest;
};

const readWhole = async (file: string, repair: string): Promise<Result<Buffer>> =>
  requireUnchanged(
    await readRegularFile(file, async (source): Promise<Result<Buffer>> => {
      const chunks: Buffer[] = [];
      let size = 0;
      for await (const chunk of source) {
        size += chunk.length;
        if (size > MAX_RECORD_LENGTH) return failure(tooLarge("the log", { file, repair }));
        // Copy the chunk, because the reader reuses its buffer.
        chunks.push(Buffer.from(chunk));
      }
      return success(Buffer.concat(chunks));
    }),
  );
