import { systemProblem } from "../../../traces/files/regularFile.ts";
import type { Problem } from "../../../traces/problem.ts";
import { countNewlines } from "../../../traces/logs/logRecords.ts";
import { listRotatedFiles, versionOf } from "./logListing.ts";
import type { ConsumedContent, Tail } from "./tail.ts";

/** Lines appended to a log. */
export interface NewLines {
  /** The name of the log when it was first found. It does not change when the log's files are renamed. */
  readonly log: string;
  readonly text: string | Buffer;
  /** The file that currently contains the lines. */
  readonly file: string;
  /** The number of lines that precede them in that file. */
  readonly lineOffset: number;
}

/** A file of a growing log that is being read, or has been read. */
export interface LiveFile {
  readonly id: string;
  /** The file's most recent name. */
  name: string;
  /** Undefined once the file is closed. */
  tail: Tail | undefined;
  closedVersion?: string;
  content: ConsumedContent;
  /** What had been read before each of the latest truncations. */
  readonly truncated: ConsumedContent[];
  linesRead: number;
  /** Whether a listing has shown that no file lies between the previous file and this one. */
  isContiguous: boolean;
  /** Whether the file is compressed, or has been replaced by a compressed copy. */
  isCompressed: boolean;
}

export interface LiveLog {
  readonly name: string;
  /** The files in the order in which they are read. */
  readonly files: LiveFile[];
  /** Evidence that lines were lost or repeated. */
  lossReason?: string;
  /** Why a loss cannot be ruled out, although there is no evidence of one. */
  doubt?: string;
}

/** The number of files kept open per log. A program may keep writing to a file for a while after it is renamed. */
const MAX_OPEN_FILES = 3;

/** The number of truncations after which a copy of the earlier content is still recognized. */
const MAX_TRUNCATIONS = 3;

/** Appends the log's new lines to `newLines`, and why a file cannot be read to `problems`. Returns whether more data is available. */
export const readNewLines = async (
  log: LiveLog,
  newLines: NewLines[],
  problems: Problem[],
): Promise<boolean> => {
  const emit = (text: string | Buffer, file: LiveFile, name = file.name): void => {
    if (text === "") return;
    newLines.push({ log: log.name, text, file: name, lineOffset: file.linesRead });
    file.linesRead += countNewlines(text.toString());
  };
  const openFiles = log.files.flatMap((file) => (file.tail ? { file, tail: file.tail } : []));
  // A program that has started a new file no longer writes to the old one, so check the new file's size
  // before reading the old one.
  const stats = await Promise.all(openFiles.map(({ tail }) => tail.stat()));
  for (const [index, { file, tail }] of openFiles.entries()) {
    const isFinished = stats.slice(index + 1).some(({ size }) => size > 0);
    const end = isFinished ? Infinity : Number(stats[index]?.size);
    const read = await tail
      .read({ isFinished, end })
      .catch((error: unknown) => void problems.push(systemProblem(file.name, error)));
    if (read === undefined) return false;
    const { text, hasMore, truncatedContent } = read;
    emit(text, file);
    if (truncatedContent !== undefined) {
      const copy = await findCopy(file, truncatedContent);
      emit(copy?.remainder ?? truncatedContent.takeUnterminatedLine(), file, copy?.name);
      if (file.truncated.push(truncatedContent) > MAX_TRUNCATIONS) file.truncated.shift();
      file.content = tail.consumed();
      file.linesRead = 0;
      log.lossReason = `${file.name} was truncated during live checking, so lines written just before may be lost`;
    }
    if (hasMore) return true;
  }
  for (const [index, { file, tail }] of openFiles.slice(0, -MAX_OPEN_FILES).entries()) {
    const before = stats[index];
    // A program that never reopens its log leaves all later files empty.
    if (index === stats.findLastIndex(({ size }) => size > 0)) continue;
    if (before !== undefined) file.closedVersion = versionOf(file.id, before);
    emit(file.content.takeUnterminatedLine(), file);
    file.tail = undefined;
    await tail.close();
  }
  return false;
};

/** Finds the copy that copy-and-truncate rotation makes before it truncates a log. */
const findCopy = async (
  original: LiveFile,
  content: ConsumedContent,
): Promise<{ readonly name: string; readonly remainder: string | Buffer } | undefined> => {
  // The caller reports a possible loss whether or not there is a copy.
  for (const { id, file } of (await listRotatedFiles(original.name))?.toReversed() ?? []) {
    const remainder = id === original.id ? undefined : await content.readRemainder(file);
    if (remainder !== undefined) return { name: file, remainder };
  }
  return undefined;
};
