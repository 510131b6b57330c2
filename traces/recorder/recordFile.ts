import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  ftruncateSync,
  lstatSync,
  mkdirSync,
  openSync,
  readlinkSync,
  readSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeSync,
} from "node:fs";
import { dirname, resolve } from "node:path";
import { isMainThread, threadId } from "node:worker_threads";
import { isOpenInProcess, isSameFile, statsOf } from "./openFiles.ts";
import { gapLine, MAX_REASON_LENGTH } from "./recordLine.ts";

/** The environment variable that tells vitest's workers which directory to record traces in. */
export const TRACES = "TLA_CONFORMANCE_TRACES";

/** The destination of a recording. */
export interface Output {
  /**
   * Hands a line to the operating system immediately, without syncing to disk. The line survives if the
   * process dies.
   */
  readonly write: (line: string) => void;
  /** Stops the recording. If a reason is given, emits it as a process warning. */
  readonly close: (reason?: string) => void;
  /** Returns whether the recording has stopped. */
  readonly isClosed: () => boolean;
  /** The 1-based incarnation number for this file, or 0 if another process is recording to it. */
  readonly incarnation: number;
}

interface FileOptions {
  readonly maxBytes: number;
  readonly keep: number | undefined;
}

/** Opens a new file, or the stream or device at that path. Throws on system errors. */
export const openOutput = (file: string, { maxBytes, keep }: FileOptions): Output => {
  const target = openTarget(file, { maxBytes, keep });
  // The program may change its working directory later.
  const absolutePath = resolve(file);
  let written = 0;
  let isClosed = false;
  const close = (reason?: string): void => {
    if (isClosed) return;
    isClosed = true;
    if (reason !== undefined) warn(`stopped recording to ${file}: ${reason}`);
    // Never close the program's stdout or stderr.
    if (target.descriptor > 2) tryOrUndefined(() => closeSync(target.descriptor));
  };
  const endWithGap = (reason: string): void => {
    writeFinalGap(target, absolutePath, reason);
    close(reason);
  };
  return {
    incarnation: target.incarnation,
    isClosed: () => isClosed,
    close,
    write: (line) => {
      if (isClosed) return;
      try {
        written += writeFully(target, `${line}\n`);
      } catch (error) {
        endWithGap(errorReason(error));
        return;
      }
      if (target.isFile && written >= maxBytes)
        endWithGap(`the file has reached its limit of ${maxBytes} bytes`);
    },
  };
};

/** Writes the whole text, retrying partial writes, and returns the number of bytes. */
const writeFully = ({ descriptor }: RecordTarget, text: string): number => {
  const size = Buffer.byteLength(text);
  for (let [bytesWritten, waitedMs] = [0, 0]; bytesWritten < size;) {
    try {
      // Write the string directly, because a buffer per line would burden the garbage collector.
      bytesWritten +=
        bytesWritten === 0
          ? writeSync(descriptor, text)
          : writeSync(descriptor, Buffer.from(text), bytesWritten);
    } catch (error) {
      if (codeOf(error) !== "EAGAIN" || waitedMs >= MAX_WAIT_MS) throw error;
      waitedMs += 10;
      waitMs(10);
    }
  }
  return size;
};

/** How long to wait for the reader of a full pipe. After that, the program continues without recording. */
const MAX_WAIT_MS = 1000;

/**
 * Ends the file with a gap. The disk may be full, so the gap overwrites the last events. If that fails too,
 * the last line is left incomplete, which validation rejects, so a partial trace is never mistaken for a
 * complete one.
 */
const writeFinalGap = ({ descriptor, isFile }: RecordTarget, file: string, reason: string): void => {
  // Data already written to a stream cannot be changed.
  if (!isFile) return;
  try {
    const { size } = fstatSync(descriptor);
    const tail = Buffer.alloc(Math.min(size, 4 * MAX_REASON_LENGTH));
    readSync(descriptor, tail, 0, tail.length, size - tail.length);
    // Decode as Latin-1, so that string indexes are byte offsets.
    const text = tail.toString("latin1");
    const lineStarts = [...text.matchAll(/\n\{"seq":(\d+)/g)].reverse();
    const lastFitting = lineStarts.find(({ index }) => text.length - index > gapLine(0, reason).length + 20);
    if (lastFitting === undefined) throw new Error("there is no room");
    const position = size - tail.length + lastFitting.index + 1;
    truncate(descriptor, file, position);
    const line = Buffer.from(`${gapLine(Number(lastFitting[1]), reason)}\n`);
    if (writeSync(descriptor, line, 0, line.length, position) < line.length)
      throw new Error("there is no room");
  } catch {
    tryOrUndefined(() => truncate(descriptor, file, Math.max(0, fstatSync(descriptor).size - 2)));
  }
};

/** Truncates an open file. Windows does not allow that through a descriptor in append mode. */
const truncate = (descriptor: number, file: string, size: number): void => {
  if (process.platform !== "win32") ftruncateSync(descriptor, size);
  else if (isSameFile(statsOf(file), fstatSync(descriptor, { bigint: true }))) truncateSync(file, size);
};

/** Returns the function's result, or undefined if it throws, so that the application keeps running. */
export const tryOrUndefined = <T>(action: () => T): T | undefined => {
  try {
    return action();
  } catch {
    return undefined;
  }
};

export const errorReason = (error: unknown): string => {
  if (error instanceof RangeError) return "a value refers to itself, or is too deep";
  return error instanceof Error ? error.message : "unknown";
};

const warned = new Set<string>();

/** Emits each distinct warning once, since an application may take the same step a million times. */
export const warn = (text: string): void => {
  if (warned.has(text) || warned.size > 100) return;
  warned.add(text);
  process.emitWarning(text, "TraceWarning");
};

/** The file or stream that a recording is written to. */
interface RecordTarget {
  readonly descriptor: number;
  /**
   * Whether this is a newly created regular file. Any other target is only written to, and is never moved,
   * replaced, truncated or read.
   */
  readonly isFile: boolean;
  /** The 1-based incarnation number for this file, or 0 if another process is recording to it. */
  readonly incarnation: number;
}

/** Opens the target, rotating any existing file first. Throws on system errors. */
const openTarget = (path: string, options: FileOptions): RecordTarget => {
  const stats = statsOf(path);
  // /dev/stdout may be redirected to a file that belongs to the parent process, which must not be moved.
  // Either stream may also be closed.
  const stream = STREAMS.find((descriptor) =>
    tryOrUndefined(() => isSameFile(stats, fstatSync(descriptor, { bigint: true }))),
  );
  if (stream !== undefined) return { descriptor: stream, isFile: false, incarnation: 1 };
  if (stats !== undefined && !stats.isFile())
    return { descriptor: openSync(path, STREAM_FLAGS), isFile: false, incarnation: 1 };
  const file = resolveLinks(path);
  makeDirectory(dirname(file));
  return createFile(file, options);
};

/** Identifies this process, or this thread, in the header of a trace. */
export const WRITER_ID = `process ${process.pid}${isMainThread ? "" : `.${threadId}`}`;

/** Returns whether the process that started a trace still has it open. */
const isInUse = (file: string): boolean => {
  const [, writer, pid] = /"driver":"(process (\d+)[.\d]*)"/.exec(readHeaderLine(file)) ?? [];
  return writer !== undefined && writer !== WRITER_ID && isOpenInProcess(file, Number(pid));
};

/** The file descriptors of stdout and stderr. */
const STREAMS = [1, 2];

/**
 * The flags for an existing non-regular file. Without O_NONBLOCK, opening a FIFO with no reader would block
 * the program.
 */
const STREAM_FLAGS = constants.O_WRONLY | constants.O_APPEND | constants.O_NONBLOCK;

/** Resolves symbolic links, even dangling ones, so that the links themselves are preserved. */
const resolveLinks = (path: string): string => {
  const file = resolve(path);
  if (!lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink()) return file;
  return existsSync(file)
    ? realpathSync(file)
    : resolveLinks(resolve(realpathSync(dirname(file)), readlinkSync(file)));
};

/**
 * Creates a directory and its parents. `mkdirSync` with `recursive` is avoided because it loops forever under
 * /proc.
 */
const makeDirectory = (directory: string): void => {
  if (existsSync(directory)) return;
  if (dirname(directory) !== directory) makeDirectory(dirname(directory));
  try {
    mkdirSync(directory);
  } catch (error) {
    // Another process may have created it in the meantime.
    if (!existsSync(directory)) throw error;
  }
};

const MAX_ATTEMPTS = 40;
/** The flags for a new file. Without append mode, the next step would overwrite another process's gap. */
const CREATE_FLAGS = "ax+";

/**
 * Creates the file exclusively. Another process may create or move it at the same time, and two must never
 * record to one file.
 */
const createFile = (file: string, options: FileOptions): RecordTarget => {
  let incarnation = 1;
  for (let tries = 1; ; tries += 1) {
    try {
      return { descriptor: openSync(file, CREATE_FLAGS), isFile: true, incarnation };
    } catch (error) {
      if (codeOf(error) !== "EEXIST" || tries === MAX_ATTEMPTS) throw error;
    }
    try {
      // An empty file is probably still being created by another process.
      if (statSync(file).size === 0 && tries < MAX_ATTEMPTS / 2) waitMs(1);
      else if (isInUse(file))
        return { descriptor: openSync(file, APPEND_FLAGS), isFile: false, incarnation: 0 };
      else incarnation = rotateFiles(file, options);
    } catch (error) {
      if (codeOf(error) !== "ENOENT") throw error;
    }
  }
};

const APPEND_FLAGS = constants.O_WRONLY | constants.O_APPEND;

const codeOf = (error: unknown): unknown =>
  error instanceof Error && "code" in error ? error.code : undefined;

const waitMs = (time: number): void =>
  void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, time);

/** The default number of earlier files to keep for a program that restarts repeatedly. */
const MAX_EARLIER_FILES = 100;
/** The limit on the total size of earlier files, as a multiple of `maxBytes`. */
const MAX_TOTAL_SIZE_FACTOR = 5;

/**
 * Renames run.ndjson to run.ndjson.1, run.ndjson.1 to run.ndjson.2, and so on. Checking the directory skips
 * these files, whereas --merge reads them as earlier incarnations. Returns the new incarnation number.
 */
const rotateFiles = (file: string, { keep, maxBytes }: FileOptions): number => {
  const earlier = listEarlierFiles(file);
  if (!existsSync(file)) return 1;
  const incarnation = keep === 0 ? 1 : nextIncarnation(file, earlier.length);
  const files = [file, ...earlier];
  const keepCount = keep ?? countWithinSize(files, MAX_TOTAL_SIZE_FACTOR * maxBytes);
  for (const name of files.slice(keepCount)) rmSync(name, { force: true });
  for (const [index, name] of [...files.slice(0, keepCount).entries()].reverse())
    renameSync(name, `${file}.${index + 1}`);
  return incarnation;
};

/** Lists run.ndjson.1, run.ndjson.2 and so on, newest first. */
const listEarlierFiles = (file: string): readonly string[] => {
  const names: string[] = [];
  for (;;) {
    const name = `${file}.${names.length + 1}`;
    const stats = lstatSync(name, { throwIfNoEntry: false });
    if (stats === undefined) return names;
    if (!stats.isFile()) throw new Error(`${name} exists and is not a regular file`);
    names.push(name);
  }
};

/**
 * Returns how many files fit within the size limit. At least one is kept, so that a restart never loses the
 * previous incarnation.
 */
const countWithinSize = (files: readonly string[], bytes: number): number => {
  let remainingBytes = bytes;
  const firstExcess = files.findIndex((name, index) => {
    remainingBytes -= statSync(name).size;
    return index > 0 && remainingBytes < 0;
  });
  return Math.min(MAX_EARLIER_FILES, firstExcess < 0 ? files.length : firstExcess);
};

/**
 * Returns the next incarnation number. The existing file counts as the first if no earlier files were kept,
 * and is not counted if its header has no number.
 */
const nextIncarnation = (file: string, earlierFileCount: number): number => {
  const last = Number(INCARNATION.exec(readHeaderLine(file))?.[1] ?? 0);
  return 1 + (earlierFileCount === 0 ? Math.min(last, 1) : last);
};

const readHeaderLine = (file: string): string => {
  const descriptor = openSync(file, "r");
  try {
    const bytes = Buffer.alloc(64 * 1024);
    return bytes.toString("utf8", 0, readSync(descriptor, bytes)).split("\n")[0] ?? "";
  } finally {
    closeSync(descriptor);
  }
};

const INCARNATION = /"details":\{"start":(\d{1,9})\}/;
