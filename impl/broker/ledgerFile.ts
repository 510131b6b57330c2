import crc32c from "crc-32/crc32c.js";
import { isObject, MAX_FRAME_BYTES } from "../cluster/tcp/channel.ts";
import { readOrEmpty } from "../cluster/tcp/nodeFiles.ts";
import { type FileSystem, realPlatform } from "../cluster/tcp/platform.ts";
import { appendRecord, emptyLog, recordsAfter } from "../ledger/log.ts";
import type { LedgerRecord, Log } from "../ledger/types.ts";
import { decodeLedgerMessage } from "./codec.ts";

// A ledger file contains a header followed by entries. Each consists of a four-byte length, the CRC32-C of the length,
// the CRC32-C of the payload, and a JSON payload. A step appends one entry with all its records and its vote, so a
// crash leaves either the whole step or nothing of it.

export interface LedgerFileOptions {
  /** The name of the cluster. A file that belongs to another cluster is rejected. */
  readonly cluster: string;
  readonly partitions: number;
  /** Whether to sync to disk after each write. BlazingMQ never does. */
  readonly flushes?: boolean;
  readonly files?: FileSystem;
}

export interface LedgerContents {
  readonly log: Log;
  /** The last term in which the node has voted, or 0 if it does not persist votes. */
  readonly votedIn: number;
  /** The size of the header and all complete entries. */
  readonly bytes: number;
  /** The size of a partially written last entry. */
  readonly tornBytes: number;
}

/** An open file, and the contents that it had when it was opened. A torn entry has been truncated. */
export interface LedgerFile extends LedgerContents {
  /** Appends the records of `log` that are not in the file yet. After a rollover, replaces the file. */
  readonly write: (log: Log, votedIn?: number) => void;
  readonly close: () => void;
}

/**
 * Thrown for a file that cannot be appended to. The file is left unchanged, and `intactLog` contains the
 * records before the corruption.
 */
export class LedgerFileError extends Error {
  readonly intactLog: Log;

  constructor(message: string, intactLog: Log) {
    super(message);
    this.name = "LedgerFileError";
    this.intactLog = intactLog;
  }
}

const VERSION = 2;
const PREFIX_BYTES = 12;
/** A larger length indicates corruption. A step writes at most one snapshot of its own, and one in a rollover. */
const MAX_ENTRY_BYTES = 2 * MAX_FRAME_BYTES;

/** Opens or creates a ledger file. Throws a LedgerFileError or a file system error. */
export const openLedgerFile = (path: string, options: LedgerFileOptions): LedgerFile => {
  const { files = realPlatform.files, flushes = false } = options;
  const append = (target: number, entries: readonly object[]): void => {
    const bytes = Buffer.concat(entries.map(encodeEntry));
    for (let written = 0; written < bytes.length;) written += files.writeSync(target, bytes, written);
    if (flushes) files.fdatasyncSync(target);
  };
  const contents = readLedger(path, options);
  // Windows can neither truncate a file that is open for appending, nor replace an open file.
  if (contents.tornBytes > 0) files.truncateSync(path, contents.bytes);
  let file = files.openSync(path, "a");
  if (contents.bytes === 0) append(file, [createHeader(options)]);
  let { log: writtenLog, votedIn: writtenVote } = contents;
  const write = (log: Log, term = 0): void => {
    const votedIn = Math.max(writtenVote, term);
    const { records, extendsBase } = recordsAfter(writtenLog, log);
    if (!extendsBase) {
      // The old file stays in place until the new file is complete.
      const newFile = files.openSync(`${path}.new`, "w");
      append(newFile, [createHeader(options), ...records.map((record) => ({ records: [record], votedIn }))]);
      files.closeSync(file);
      file = newFile;
      files.renameSync(`${path}.new`, path);
    } else if (records.length > 0 || votedIn > writtenVote) append(file, [{ records, votedIn }]);
    writtenLog = log;
    writtenVote = votedIn;
  };
  return { ...contents, write, close: () => files.closeSync(file) };
};

const createHeader = ({ cluster }: LedgerFileOptions) => ({
  format: "tla-ledger",
  version: VERSION,
  cluster,
});

const encodeEntry = (entry: object): Buffer => {
  const payload = Buffer.from(JSON.stringify(entry));
  if (payload.length > MAX_ENTRY_BYTES) throw new Error(`cannot write an entry of ${payload.length} bytes`);
  const prefix = Buffer.alloc(PREFIX_BYTES);
  prefix.writeUInt32BE(payload.length, 0);
  prefix.writeInt32BE(crc32c.buf(prefix.subarray(0, 4)), 4);
  prefix.writeInt32BE(crc32c.buf(payload), 8);
  return Buffer.concat([prefix, payload]);
};

/** Reads a ledger file without changing it. If the file has only grown since `earlier`, reads only the rest. */
export const readLedger = (
  path: string,
  options: LedgerFileOptions,
  earlier?: LedgerContents,
): LedgerContents => {
  const bytes = readOrEmpty(options.files ?? realPlatform.files, path);
  let {
    log,
    votedIn,
    bytes: offset,
  } = earlier ?? { log: emptyLog(options.partitions), votedIn: 0, bytes: 0 };
  while (offset < bytes.length) {
    const payload = readPayload(bytes, { offset, path, log });
    if (payload === null) break;
    const value = tryParseJson(payload);
    if (offset === 0) checkHeader(value, { ...options, path, log });
    else if (isEntry(value)) {
      log = value.records.reduce(appendRecord, log);
      votedIn = value.votedIn;
    } else throw corruptionError({ offset, path, log }, "has no valid records");
    offset += PREFIX_BYTES + payload.length;
  }
  return { log, votedIn, bytes: offset, tornBytes: bytes.length - offset };
};

/**
 * Returns the payload at the cursor, or null if the rest of the file is an entry torn by a crash or power
 * failure.
 */
const readPayload = (bytes: Buffer, cursor: Cursor): Buffer | null => {
  const { offset } = cursor;
  if (offset + PREFIX_BYTES > bytes.length) return null;
  const length = bytes.readUInt32BE(offset);
  if (length > MAX_ENTRY_BYTES)
    throw corruptionError(
      cursor,
      `declares a length of ${length} bytes, but the maximum is ${MAX_ENTRY_BYTES}`,
    );
  // A damaged length must not be taken for a torn entry, because the rest of the file would then be truncated.
  if (crc32c.buf(bytes.subarray(offset, offset + 4)) !== bytes.readInt32BE(offset + 4))
    throw corruptionError(cursor, "has a damaged length");
  const end = offset + PREFIX_BYTES + length;
  if (end > bytes.length) return null;
  const payload = bytes.subarray(offset + PREFIX_BYTES, end);
  if (crc32c.buf(payload) === bytes.readInt32BE(offset + 8)) return payload;
  if (end === bytes.length) return null;
  throw corruptionError(cursor, "has a wrong checksum, and more entries follow");
};

/** The reader's position, and the log read so far. */
interface Cursor {
  readonly offset: number;
  readonly path: string;
  readonly log: Log;
}

const corruptionError = ({ offset, path, log: intactLog }: Cursor, problem: string): LedgerFileError =>
  new LedgerFileError(
    `${path}: the entry at byte ${offset} ${problem}; the ${intactLog.records} records before it are intact, last LSN ${intactLog.lsn.join(".")}`,
    intactLog,
  );

const isEntry = (
  value: unknown,
): value is { readonly records: readonly LedgerRecord[]; readonly votedIn: number } =>
  isObject(value) &&
  Number.isSafeInteger(value["votedIn"]) &&
  Array.isArray(value["records"]) &&
  value["records"].every(isRecord);

const isRecord = (value: unknown): boolean => {
  const message = decodeLedgerMessage(value);
  return typeof message !== "string" && ["Snapshot", "Update", "Commit"].includes(message.kind);
};

const checkHeader = (
  value: unknown,
  { cluster, path, log }: LedgerFileOptions & { readonly path: string; readonly log: Log },
): void => {
  const {
    format,
    version,
    cluster: owner,
  }: { format?: unknown; version?: unknown; cluster?: unknown } = typeof value === "object" && value !== null
    ? value
    : {};
  if (format !== "tla-ledger") throw new LedgerFileError(`${path} is not a ledger file`, log);
  if (version !== VERSION)
    throw new LedgerFileError(
      `${path} has version ${JSON.stringify(version)}, but only version ${VERSION} is supported`,
      log,
    );
  if (owner !== cluster)
    throw new LedgerFileError(
      `${path} belongs to the cluster ${JSON.stringify(owner)}, not to "${cluster}"`,
      log,
    );
};

const tryParseJson = (payload: Buffer): unknown => {
  try {
    return JSON.parse(payload.toString("utf8"));
  } catch {
    return undefined;
  }
};
