import { readdir } from "node:fs/promises";
import path from "node:path";
import { traceProblem } from "../../../traces/format/codes.ts";
import type { Problem } from "../../../traces/problem.ts";
import { uncompressedName } from "../../../traces/files/compression.ts";
import { groupRotatedFiles } from "../../../traces/files/rotatedLogs.ts";
import { fileIdOf, openTail, statAsOpened, type ConsumedContent, type Tail } from "./tail.ts";

/** Lines appended to a log. */
export interface NewLines {
  /** The name of the log when it was first found. It does not change when the log's files are renamed. */
  readonly log: string;
  readonly text: string;
  /** The file that currently contains the lines. */
  readonly file: string;
  /** The number of lines that precede them in that file. */
  readonly lineOffset: number;
}

interface PollResult {
  /** The new lines. Each line is returned once, in the order in which it was written to its log. */
  readonly newLines: readonly NewLines[];
  /** Whether more data is available immediately. */
  readonly hasMore: boolean;
  readonly problems: readonly Problem[];
}

/** A reader for logs that grow and may be rotated while they are read. */
export interface LiveLogs {
  readonly poll: () => Promise<PollResult>;
  /** Returns the reason why lines may have been missed, or undefined if none can have been. */
  readonly lossReason: () => string | undefined;
  readonly close: () => Promise<void>;
}

/** Creates a reader for growing logs. `findLogs` lists their files, and may return new ones on each call. */
export const createLiveLogs = (findLogs: () => Promise<readonly string[]>): LiveLogs => {
  const logs: LiveLog[] = [];
  const poll = async (): Promise<PollResult> => {
    const files = await statFiles(await findLogs());
    const newLines: NewLines[] = [];
    // The compressed copy of a deleted file is recognized by the content that has been read from the original.
    for (const log of logs) if (await hasUnreadDeletedFile(log)) await readLog(log, newLines);
    const problems = [...(await addFiles(logs, files)), ...(await replacedFileProblems(logs))];
    let hasMore = false;
    for (const log of logs) hasMore = (await readLog(log, newLines)) || hasMore;
    return { newLines, hasMore, problems };
  };
  const close = async (): Promise<void> => {
    for (const { tail } of logs.flatMap(({ openFiles }) => openFiles)) await tail.close();
  };
  return { poll, lossReason: () => logs.flatMap((log) => log.lossReason ?? [])[0], close };
};

interface LiveLog {
  readonly name: string;
  /** The log's open files, oldest first. */
  readonly openFiles: OpenFile[];
  /** The content read from files that have since been closed or truncated. */
  readonly closedFiles: ConsumedContent[];
  /**
   * The versions (`FileInfo.version`) of files that are not read: copies of content already read, and files
   * that appeared too late.
   */
  readonly ignoredVersions: Set<string>;
  lossReason?: string;
}

interface OpenFile {
  readonly tail: Tail;
  /** The file's most recent name. */
  file: string;
  /** The number of lines read. */
  linesRead: number;
  /** When the file was opened, in milliseconds. */
  readonly openedMs: number;
}

interface FileInfo {
  readonly file: string;
  readonly id: string;
  /** A stamp that changes whenever the content changes. */
  readonly version: string;
  /** The modification time, in milliseconds. */
  readonly modifiedMs: number;
}

/** Returns the identity and version of each file that exists. A file with several names is listed once. */
export const statFiles = async (names: readonly string[]): Promise<readonly FileInfo[]> => {
  const filesById = new Map<string, FileInfo>();
  for (const file of names) {
    const stats = await statAsOpened(file);
    if (stats === undefined) continue;
    const id = fileIdOf(file, stats);
    const version = `${id} ${stats.size} ${stats.mtimeNs}`;
    if (!filesById.has(id)) filesById.set(id, { file, id, version, modifiedMs: Number(stats.mtimeMs) });
  }
  return [...filesById.values()];
};

const hasUnreadDeletedFile = async ({ openFiles }: LiveLog): Promise<boolean> => {
  for (const { tail, linesRead } of openFiles) if (linesRead === 0 && (await tail.isDeleted())) return true;
  return false;
};

const replacedFileProblems = async (logs: readonly LiveLog[]): Promise<readonly Problem[]> => {
  const message = "the log was rotated, which cannot be followed on a file system without inode numbers";
  for (const { tail, file } of logs.flatMap(({ openFiles }) => openFiles))
    if (await tail.isReplaced()) return [traceProblem("TRC004", { file }, message)];
  return [];
};

/** Opens newly discovered files and adds each one to its log. */
const addFiles = async (logs: LiveLog[], files: readonly FileInfo[]): Promise<readonly Problem[]> => {
  const newFiles = files.filter((candidate) => !logs.some((log) => isKnown(log, candidate)));
  if (newFiles.length === 0) return [];
  const names = logs.flatMap(({ openFiles }) => openFiles.map(({ file }) => file));
  const problems: Problem[] = [];
  for (const group of groupRotatedFiles([...files.map(({ file }) => file), ...names]).logs) {
    const newInGroup = newFiles.filter(({ file }) => group.includes(file));
    if (newInGroup.length === 0) continue;
    let log = logs.find(({ openFiles }) => openFiles.some(({ file }) => group.includes(file)));
    if (log === undefined)
      logs.push(
        (log = { name: group.at(-1) ?? "", openFiles: [], closedFiles: [], ignoredVersions: new Set() }),
      );
    // Add the newest file first, because doing so may open the older ones as well.
    for (const candidate of newInGroup.toSorted(
      (left, right) => group.indexOf(right.file) - group.indexOf(left.file),
    ))
      problems.push(...(isKnown(log, candidate) ? [] : await addFile(log, candidate, group)));
  }
  return problems;
};

const isKnown = ({ openFiles, ignoredVersions }: LiveLog, { file, id, version }: FileInfo): boolean => {
  const openFile = openFiles.find(({ tail }) => tail.id === id);
  if (openFile !== undefined) openFile.file = file;
  return openFile !== undefined || ignoredVersions.has(version);
};

/** Adds a file to a log. `group` lists all files of the log, oldest first. */
const addFile = async (
  log: LiveLog,
  { file, version }: FileInfo,
  group: readonly string[],
): Promise<readonly Problem[]> => {
  const { openFiles, closedFiles, ignoredVersions } = log;
  const laterFiles = group.slice(group.indexOf(file) + 1);
  // A known file may have been copied or compressed. Until the program writes again, that copy is the newest file.
  const originals =
    laterFiles.length > 0
      ? [...openFiles.map(({ tail }) => tail.consumed()), ...closedFiles]
      : await findUncompressed(file, log);
  for (const content of originals) {
    const comparison = await content.readRemainder(file);
    if (comparison === "incomplete") return [];
    if (comparison === "notACopy") continue;
    ignoredVersions.add(version);
    return [];
  }
  if (laterFiles.length === 0) {
    const missedFiles = await findMissedFiles(file, log);
    const problems: Problem[] = [];
    for (const name of [...missedFiles, file]) problems.push(...(await insertFile(openFiles, name)));
    return problems;
  }
  // The log was rotated twice since the last poll.
  const firstLaterIndex = openFiles.findIndex((openFile) => laterFiles.includes(openFile.file));
  const position = firstLaterIndex < 0 ? openFiles.length : firstLaterIndex;
  if (closedFiles.length === 0 && openFiles.slice(position).every(({ linesRead }) => linesRead === 0))
    return insertFile(openFiles, file, position);
  ignoredVersions.add(version);
  log.lossReason = `${file} appeared after later lines of the same log had been read`;
  return [];
};

/** Returns the content of the log's newest open file, if `file` may be the result of compressing it. */
const findUncompressed = async (file: string, log: LiveLog): Promise<readonly ConsumedContent[]> => {
  const last = log.openFiles.at(-1);
  const name = uncompressedName(file);
  if (last === undefined || name === file || uncompressedName(last.file) !== last.file) return [];
  return last.file === name || (await last.tail.isDeleted()) ? [last.tail.consumed()] : [];
};

const insertFile = async (
  openFiles: OpenFile[],
  file: string,
  position = openFiles.length,
): Promise<readonly Problem[]> => {
  const tail = await openTail(file);
  if (!tail.ok) return tail.problems;
  if (tail.value === undefined) return [];
  // A rotation since the files were listed may have given this name to a file that is already open.
  const { id } = tail.value;
  if (openFiles.some((openFile) => openFile.tail.id === id)) await tail.value.close();
  else openFiles.splice(position, 0, { tail: tail.value, file, linesRead: 0, openedMs: Date.now() });
  return [];
};

/**
 * The number of files kept open per log. A program may keep writing to a file for a while after it is
 * renamed.
 */
const MAX_OPEN_FILES = 3;

/** The number of closed files tracked per log in order to recognize copies of them. */
const MAX_CLOSED_FILES = 100;

/** Appends the log's new lines to `newLines`. Returns whether more data is available. */
const readLog = async (log: LiveLog, newLines: NewLines[]): Promise<boolean> => {
  const { name, openFiles, closedFiles, ignoredVersions } = log;
  const emit = (text: string, openFile: OpenFile, file = openFile.file): void => {
    if (text === "") return;
    newLines.push({ log: name, text, file, lineOffset: openFile.linesRead });
    openFile.linesRead += text.split("\n").length - 1;
  };
  // A program that has started a new file no longer writes to the old one, so check the new file's size
  // before reading the old one.
  const sizes = await Promise.all(openFiles.map(({ tail }) => tail.size()));
  for (const [index, openFile] of openFiles.entries()) {
    const isFinished = sizes.slice(index + 1).some((size) => size > 0);
    const isLatest = index === openFiles.length - 1;
    const tailRead = await openFile.tail.read({ isFinished, ...(isLatest && { end: sizes[index] ?? 0 }) });
    emit(tailRead.text, openFile);
    if (tailRead.truncatedContent !== undefined) {
      const copy = await findCopy(openFile.file, tailRead.truncatedContent);
      emit(copy?.remainder ?? tailRead.truncatedContent.takeUnterminatedLine(), openFile, copy?.file);
      if (copy !== undefined) ignoredVersions.add(copy.version);
      closedFiles.push(tailRead.truncatedContent);
      openFile.linesRead = 0;
      log.lossReason = `${openFile.file} was truncated during live checking, so lines written just before may be lost`;
    }
    if (tailRead.hasMore) return true;
  }
  for (const { tail } of openFiles.splice(0, openFiles.length - MAX_OPEN_FILES)) {
    closedFiles.push(tail.consumed());
    await tail.close();
  }
  closedFiles.splice(0, closedFiles.length - MAX_CLOSED_FILES);
  return false;
};

/**
 * Lists all files in a log's directory that belong to the log, oldest first, even if the user did not pass
 * them. Returns undefined if the directory cannot be listed.
 */
export const listRotatedFiles = async (file: string): Promise<readonly FileInfo[] | undefined> => {
  const directory = path.dirname(file);
  const names = await readdir(directory).catch(() => undefined);
  if (names === undefined) return undefined;
  // While a file is being compressed, both forms exist.
  const distinctNames = names.filter(
    (name) => uncompressedName(name) === name || !names.includes(uncompressedName(name)),
  );
  const { logs } = groupRotatedFiles(distinctNames.map((name) => path.join(directory, name)));
  return statFiles(logs.find((log) => log.includes(path.join(file))) ?? []);
};

export const unlistedRotationProblem = (file: string): Problem =>
  traceProblem("TRC002", { file }, "the directory cannot be listed to find the rotated files of this log");

/**
 * Returns the files between the last one read and a new one. There are some if the log was rotated several
 * times between polls. If the last one read has been deleted, it is unknown which they are.
 */
const findMissedFiles = async (file: string, log: LiveLog): Promise<readonly string[]> => {
  const last = log.openFiles.at(-1);
  if (last === undefined) return [];
  const missedFiles: FileInfo[] = [];
  const candidates = await listRotatedFiles(file);
  if (candidates === undefined) {
    log.lossReason = `${file} was rotated, and its directory cannot be listed to find the files in between`;
    return [];
  }
  for (const candidate of candidates.toReversed()) {
    if (candidate.file === path.join(file)) continue;
    if (
      candidate.id === last.tail.id ||
      typeof (await last.tail.consumed().readRemainder(candidate.file)) === "object"
    )
      return missedFiles.map((missed) => missed.file);
    missedFiles.unshift(candidate);
  }
  const isUnread = ({ id, modifiedMs }: FileInfo): boolean =>
    modifiedMs >= last.openedMs - MODIFICATION_TIME_STEP_MS &&
    log.openFiles.every(({ tail }) => tail.id !== id);
  if (missedFiles.some(isUnread))
    log.lossReason = `rotated files of ${file} were deleted before they were read`;
  return [];
};

/** File systems round modification times down, by up to this much. */
const MODIFICATION_TIME_STEP_MS = 2000;

/** Finds the copy that copy-and-truncate rotation makes before it truncates a log. */
const findCopy = async (
  file: string,
  content: ConsumedContent,
): Promise<(FileInfo & { readonly remainder: string }) | undefined> => {
  // The caller reports a possible loss whether or not there is a copy.
  for (const candidate of (await listRotatedFiles(file))?.toReversed() ?? []) {
    const comparison =
      candidate.file === path.join(file) ? "notACopy" : await content.readRemainder(candidate.file);
    if (typeof comparison === "object") return { ...candidate, ...comparison };
  }
  return undefined;
};
