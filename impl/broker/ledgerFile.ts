import {
  closeSync,
  fdatasyncSync,
  openSync,
  readFileSync,
  renameSync,
  writeSync,
  truncateSync,
} from "node:fs";
import crc32c from "crc-32/crc32c.js";
import { appendRecord, emptyLog } from "../ledger/log.ts";
import type { LedgerRecord, Log } from "../ledger/types.ts";
import { decodeLedgerMessage } from "./core.ts";

// A ledger file contains a header followed by the records in order. Each entry is a four-byte length, a
// four-byte CRC32-C and a JSON payload.

export interface LedgerFileOptions {
  /** The name of the cluster. A file that belongs to another cluster is rejected. */
  readonly cluster: string;
  readonly partitions: number;
  /** Whether to sync to disk after each write. BlazingMQ never does. */
  readonly flushes?: boolean;
}

export interface LedgerFile {
  /** The log that was read when the file was opened. */
  readonly log: Log;
  /** The size of a partially written last record, which has been truncated. */
  readonly tornBytes: number;
  /** Appends the records of `log` that are not in the file yet. After a rollover, replaces the file. */
  readonly write: (log: Log) => void;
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

const VERSION = 1;
const PREFIX_BYTES = 8;
/** A larger record length indicates corruption. */
const MAX_RECORD_BYTES = 2 ** 24;

/** Opens or creates a ledger file. Throws a LedgerFileError or a file system error. */
export const openLedgerFile = (path: string, options: LedgerFileOptions): LedgerFile => {
  const contents = readLedger(path, options);
  // Windows can neither truncate a file that is open for appending, nor replace an open file.
  if (contents.tornBytes > 0) truncateSync(path, contents.bytes);
  let file = openSync(path, "a");
  if (contents.bytes === 0) append(file, [createHeader(options)], options);
  let writtenLog = contents.log;
  const write = (log: Log): void => {
    const { records, extendsBase } = recordsAfter(writtenLog, log);
    if (!extendsBase) {
      // The old file stays in place until the new file is complete.
      const newFile = openSync(`${path}.new`, "w");
      append(newFile, [createHeader(options), ...records], options);
      closeSync(file);
      file = newFile;
      renameSync(`${path}.new`, path);
    } else if (records.length > 0) append(file, records, options);
    writtenLog = log;
  };
  return { log: contents.log, tornBytes: contents.tornBytes, write, close: () => closeSync(file) };
};

const createHeader = ({ cluster }: LedgerFileOptions) => ({
  format: "tla-ledger",
  version: VERSION,
  cluster,
});

/**
 * Returns the records that `log` has after `base`, oldest first, or all of its records if it does not extend
 * `base`.
 */
const recordsAfter = (base: Log, log: Log) => {
  const records: LedgerRecord[] = [];
  let current: Log | null = log;
  while (current !== null && current !== base) {
    if (current.record !== null) records.unshift(current.record);
    current = current.previous;
  }
  return { records, extendsBase: current === base };
};

const append = (file: number, records: readonly object[], { flushes = false }: LedgerFileOptions): void => {
  const bytes = Buffer.concat(records.map(encodeRecord));
  for (let written = 0; written < bytes.length;) written += writeSync(file, bytes, written);
  if (flushes) fdatasyncSync(file);
};

const encodeRecord = (record: object): Buffer => {
  const payload = Buffer.from(JSON.stringify(record));
  const prefix = Buffer.alloc(PREFIX_BYTES);
  prefix.writeUInt32BE(payload.length, 0);
  prefix.writeInt32BE(crc32c.buf(payload), 4);
  return Buffer.concat([prefix, payload]);
};

interface LedgerContents {
  readonly log: Log;
  /** The size of the header and all complete records. */
  readonly bytes: number;
  readonly tornBytes: number;
}

const readLedger = (path: string, options: LedgerFileOptions): LedgerContents => {
  const bytes = readFileOrEmpty(path);
  let log = emptyLog(options.partitions);
  let offset = 0;
  while (offset < bytes.length) {
    const payload = readPayload(bytes, { offset, path, log });
    if (payload === null) break;
    const value = tryParseJson(payload);
    if (offset === 0) checkHeader(value, { ...options, path, log });
    else {
      const record = decodeLedgerMessage(value);
      if (typeof record === "string" || !isRecord(record))
        throw corruptionError({ offset, path, log }, "is not a ledger record");
      log = appendRecord(log, record);
    }
    offset += PREFIX_BYTES + payload.length;
  }
  return { log, bytes: offset, tornBytes: bytes.length - offset };
};

/**
 * Returns the payload at the cursor, or null if the rest of the file is a record torn by a crash or power
 * failure.
 */
const readPayload = (bytes: Buffer, cursor: Cursor): Buffer | null => {
  const { offset } = cursor;
  if (offset + PREFIX_BYTES > bytes.length) return null;
  const length = bytes.readUInt32BE(offset);
  if (length > MAX_RECORD_BYTES)
    throw corruptionError(
      cursor,
      `declares a length of ${length} bytes, but the maximum is ${MAX_RECORD_BYTES}`,
    );
  const end = offset + PREFIX_BYTES + length;
  if (end > bytes.length) return null;
  const payload = bytes.subarray(offset + PREFIX_BYTES, end);
  if (crc32c.buf(payload) === bytes.readInt32BE(offset + 4)) return payload;
  if (end === bytes.length) return null;
  throw corruptionError(cursor, "has a wrong checksum, and more records follow");
};

/** The reader's position, and the log read so far. */
interface Cursor {
  readonly offset: number;
  readonly path: string;
  readonly log: Log;
}

const corruptionError = ({ offset, path, log: intactLog }: Cursor, problem: string): LedgerFileError =>
  new LedgerFileError(
    `${path}: the record at byte ${offset} ${problem}; the ${intactLog.records} records before it are intact, last LSN ${intactLog.lsn.join(".")}`,
    intactLog,
  );

const isRecord = (message: { readonly kind: string }): message is LedgerRecord =>
  message.kind === "Snapshot" || message.kind === "Update" || message.kind === "Commit";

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

const readFileOrEmpty = (path: string): Buffer => {
  try {
    return readFileSync(path);
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return Buffer.alloc(0);
    throw error;
  }
};
