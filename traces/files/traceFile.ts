import { createHash } from "node:crypto";
import { constants, realpathSync } from "node:fs";
import { open, stat, readdir } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { groupBy } from "../groupBy.ts";
import { traceProblem } from "../format/codes.ts";
import {
  decodeEvents,
  OMITTED_HEADER,
  withSeq,
  type DecodedEvents,
  type EventOptions,
} from "../format/decode.ts";
import { isBlank, splitLines } from "./lineSplitter.ts";
import { normalizeChunks } from "./textEncoding.ts";
import { success, type Problem, type Result, failure } from "../problem.ts";
import {
  fileStamp,
  readRegularFile,
  readTextPrefix,
  systemProblem,
  requireUnchanged,
} from "./regularFile.ts";
import { isCompressed } from "./compression.ts";
import { withoutCopies } from "./logCopies.ts";
import { selectJepsenHistories } from "./jepsenStore.ts";
import { parseLogParts } from "./rotatedLogs.ts";
import type { TraceEvent } from "../format/traceTypes.ts";
import { isTraceEvent } from "../format/validateLine.ts";
import type { LocatedEvent } from "../format/trace.ts";
import { thresholds } from "../thresholds.ts";
import { parseTraceLine } from "../format/exactLine.ts";
import { isTraceStart } from "./fileStart.ts";

/**
 * A trace file that has been scanned and is well-formed. Its events are read again on demand instead of being
 * kept in memory.
 */
interface TraceFile extends DecodedEvents {
  readonly file: string;
  readonly bytes: number;
  /** The SHA-256 of the file, in hexadecimal. */
  readonly digest: string;
  /** Returns a cursor at the first event. */
  readonly read: () => EventCursor;
}

/** An iterator over events in file order. */
export interface EventCursor {
  /** Returns the next event, or undefined at the end. Throws FileChangedError if the file has changed. */
  readonly next: () => Promise<LocatedEvent | undefined>;
}

/** Thrown if a file has changed since it was scanned (TRC004). */
export class FileChangedError extends Error {
  readonly problem: Problem;
  constructor(file: string) {
    super(`${file} was changed`);
    this.problem = traceProblem("TRC004", { file }, "the file has changed since it was first read");
  }
}

/** Scans a whole trace file and checks every event. Reports the same problems as `readTrace`. */
export const scanTraceFile = async (file: string, options?: EventOptions): Promise<Result<TraceFile>> => {
  const hash = createHash("sha256");
  const text: Buffer[] = [];
  let bytes = 0;
  // A compressed file cannot be read in independent blocks.
  let wasCompressed = false;
  const isTextCached = (): boolean => wasCompressed || bytes <= thresholds.keptTextBytes;
  async function* cacheChunks(source: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of source) {
      if (isTextCached()) text.push(Buffer.from(chunk));
      else text.length = 0;
      yield chunk;
    }
  }
  const isSmallFile = (): boolean => !wasCompressed && bytes <= thresholds.decodedTraceBytes;
  const decodedEvents: LocatedEvent[] = [];
  const onEvent = (located: LocatedEvent): void => {
    if (isSmallFile()) decodedEvents.push(located);
    options?.onEvent?.(located);
  };
  const result = await readRegularFile(
    file,
    (source) => decodeEvents(file, cacheChunks(source), { ...options, onEvent }),
    (chunk) => {
      wasCompressed ||= bytes === 0 && isCompressed(chunk);
      hash.update(chunk);
      bytes += chunk.length;
    },
  );
  if (!result.ok) return result;
  const decoded = requireUnchanged(result);
  if (!decoded.ok) return decoded;
  const { stamp } = result.value;
  return success({
    file,
    bytes,
    ...decoded.value,
    digest: hash.digest("hex"),
    read: () => {
      if (isSmallFile()) return listCursor(decodedEvents);
      const events = readEvents(
        isTextCached() ? text : normalizeChunks(readBlocks(file, stamp)),
        decoded.value,
      );
      return { next: async () => (await events.next()).value };
    },
  });
};

/** Returns a cursor over events in memory. */
export const listCursor = (events: readonly LocatedEvent[]): EventCursor => {
  let index = 0;
  return { next: () => Promise.resolve(events[index++]) };
};

/** Yields the events of a trace's text that precede its first gap. */
async function* readEvents(
  text: Iterable<Buffer> | AsyncIterable<Buffer>,
  { header, gap, events }: DecodedEvents,
): AsyncGenerator<LocatedEvent, undefined> {
  const end = gap?.line ?? Infinity;
  let seq = header === OMITTED_HEADER ? 1 : 0;
  for await (const lines of splitLines(text, Infinity))
    for (const { number, bytes } of lines) {
      if (number >= end) return;
      if (isBlank(bytes)) continue;
      if (seq > 0) yield new RawEvent(number, seq, bytes);
      seq += 1;
    }
  // A trace whose last events were not validated would conform.
  if (seq !== events + 1)
    throw new Error(`a trace of ${events} events had ${seq - 1} when it was read again`);
}

/** The latest decoded events. Preparing a search reads each event of its batch about ten times. */
let recent = { events: new WeakMap<RawEvent, TraceEvent>(), bytes: 0 };

/**
 * An event stored as the bytes of its line and parsed on demand, which takes a fraction of the memory.
 * It holds an offset and a length, because a separate Buffer would be larger than most lines.
 */
class RawEvent implements LocatedEvent {
  readonly line: number;
  declare readonly event: TraceEvent;
  readonly #seq: number;
  readonly #memory: ArrayBufferLike;
  readonly #start: number;
  readonly #length: number;
  constructor(line: number, seq: number, { buffer, byteOffset, length }: Buffer) {
    this.line = line;
    this.#seq = seq;
    this.#memory = buffer;
    this.#start = byteOffset;
    this.#length = length;
    Object.defineProperty(this, "event", RawEvent.#EVENT);
  }

  /** The getter is an own property, so that `{ ...located }` keeps the event, as it does for a short trace. */
  static readonly #EVENT = {
    enumerable: true,
    get(this: RawEvent): TraceEvent {
      return recent.events.get(this) ?? this.#decode();
    },
  };

  #decode(): TraceEvent {
    const bytes = Buffer.from(this.#memory, this.#start, this.#length);
    const value = withSeq(parseTraceLine(bytes.toString("utf8")), this.#seq);
    if (!isTraceEvent(value)) throw new Error("a previously validated event is no longer valid");
    recent.events.set(this, value);
    recent.bytes += this.#length;
    if (recent.bytes > thresholds.recentEventBytes) recent = { events: new WeakMap(), bytes: 0 };
    return value;
  }
}

/**
 * Reads a file block by block and closes it in between, because TLC may run for hours before the next block
 * is needed.
 */
async function* readBlocks(file: string, stamp: string): AsyncGenerator<Buffer> {
  for (let position = 0; ;) {
    const block = await readBlock(file, position, stamp);
    if (block.length === 0) return;
    position += block.length;
    yield block;
  }
}

const readBlock = async (file: string, position: number, stamp: string): Promise<Buffer> => {
  const currentStamp = await stat(file, { bigint: true }).then(fileStamp, () => "");
  if (currentStamp !== stamp) throw new FileChangedError(file);
  const handle = await open(file, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const { bytesRead, buffer } = await handle.read(Buffer.allocUnsafe(thresholds.blockBytes), { position });
    return buffer.subarray(0, bytesRead);
  } finally {
    await handle.close();
  }
};

/**
 * Expands paths to trace files, in order and without duplicates. A file is used whatever its name. A
 * directory expands to the sorted `*.ndjson` files below it, or else to its logs, or else to its ITF files. The
 * directory of a Jepsen test has one log, its history. Problems: TRC001, TRC002, TRC005.
 */
export const findTraces = async (paths: readonly string[]): Promise<Result<readonly string[]>> => {
  if (paths.length === 0) return failure(traceProblem("TRC005", {}, "expected a path, found none"));
  const problems: Problem[] = [];
  const files: string[] = [];
  for (const path of paths) {
    const traces = await expandPath(path);
    if (!traces.ok) problems.push(...traces.problems);
    else for (const file of traces.value) files.push(file);
  }
  if (problems.length > 0) return failure(...problems);
  const distinctFiles = withoutAliases(files);
  // Only rotation leaves copies among the files that a user names.
  const hasLogs = distinctFiles.some((file) => !file.endsWith(".ndjson"));
  const hasRotation = hasLogs && parseLogParts(distinctFiles).some(({ key }) => key.length > 0);
  return success(hasRotation ? await withoutCopies(distinctFiles) : distinctFiles);
};

/** Keeps the first path of each file. Its directory may have several names, such as Jepsen's `store/latest`. */
const withoutAliases = (files: readonly string[]): readonly string[] => {
  const directories = new Set(files.map((file) => dirname(file)));
  const realPaths = new Map([...directories].map((directory) => [directory, realDirectory(directory)]));
  const aliases = groupBy(files, (file) => join(realPaths.get(dirname(file)) ?? "", basename(file)));
  return [...aliases.values()].flatMap((paths) => paths.slice(0, 1));
};

const realDirectory = (directory: string): string => {
  try {
    return realpathSync(directory);
  } catch {
    // The reader reports why the file is inaccessible.
    return resolve(directory);
  }
};

const expandPath = async (path: string): Promise<Result<readonly string[]>> => {
  try {
    if (!(await stat(path)).isDirectory()) return success([path]);
    const files = await listFiles(path);
    const traces = files.filter((file) => file.endsWith(".ndjson"));
    if (traces.length > 0) return success(traces);
    const logs = await selectJepsenHistories(files, await selectLogs(files));
    if (!logs.ok || logs.value.length > 0) return logs;
    const itfFiles = files.filter((file) => file.endsWith(".itf.json"));
    if (itfFiles.length > 0) return success(itfFiles);
    const message =
      "expected *.ndjson, *.log, *.jsonl, *.edn or *.itf.json files in the directory, found none";
    return failure(traceProblem("TRC005", { file: path }, message));
  } catch (error) {
    return failure(systemProblem(path, error));
  }
};

/**
 * Selects the logs and their rotated files, without duplicates. Earlier incarnations of a trace are excluded,
 * because its header determines which belong to it.
 */
const selectLogs = async (files: readonly string[]): Promise<readonly string[]> => {
  const logs: string[] = [];
  for (const { file, log } of parseLogParts(files))
    if (
      LOG_EXTENSION.test(file) ||
      (LOG_EXTENSION.test(log) && !isTraceStart((await readTextPrefix(file)) ?? ""))
    )
      logs.push(file);
  return withoutCopies(logs);
};

/** Matches the files that are read from a directory without traces. */
export const LOG_EXTENSION = /\.(log|jsonl|edn)$/;

/** The file that a check writes to its run directory, which is not a trace. */
const VERDICTS_FILE = "verdicts.ndjson";

/**
 * Lists all files below a directory. Symbolic links to directories are not followed, because they may form
 * cycles. Node's recursive `readdir` follows them in some versions.
 */
export const listFiles = async (directory: string): Promise<readonly string[]> => {
  const [directories, files]: [string[], string[]] = [[directory], []];
  // Directories are added during the iteration.
  for (const parent of directories)
    for (const entry of await readdir(parent, { withFileTypes: true }))
      if (entry.isDirectory()) directories.push(join(parent, entry.name));
      else if (entry.name !== VERDICTS_FILE) files.push(join(parent, entry.name));
  return files.sort();
};
