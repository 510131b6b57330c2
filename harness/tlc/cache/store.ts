import { randomUUID, createHash } from "node:crypto";
import {
  mkdirSync,
  renameSync,
  rmSync,
  writeFileSync,
  closeSync,
  constants,
  fstatSync,
  futimesSync,
  openSync,
  readFileSync,
  existsSync,
  readdirSync,
  statSync,
} from "node:fs";
import path from "node:path";
import { parseJson } from "../../../traces/format/parseJson.ts";
import type { Problem } from "../../../traces/problem.ts";
import { errorCode, isNotFoundError, cacheAdvice } from "../../common/files.ts";
import { errorToString } from "../../common/text.ts";
import { makePrivateDirectory } from "./privateDirectory.ts";

/**
 * An on-disk cache with one file per key. A problem with the cache costs time but never changes a verdict.
 *
 * A checksum proves that this tool wrote an entry, and the key proves that the entry has the expected
 * meaning, so readers do not validate the shape of a payload. Changing that shape requires a new key or a new
 * `FORMAT`.
 */
export interface Store {
  /** Returns the cached value, or undefined if there is none. An invalid entry is deleted. */
  readonly get: <T>(key: string, decode: (payload: unknown) => T) => T | undefined;
  readonly put: (key: string, payload: unknown) => void;
  /** Evicts the oldest entries if this process has added entries and the cache now exceeds its limits. */
  readonly close: () => void;
  /**
   * Returns at most one warning of each kind: CAC001 for invalid entries and CAC002 for an unusable
   * directory.
   */
  readonly problems: () => readonly Problem[];
}

export interface StoreLimits {
  /** The limits on the number and the total size of the entries in one directory. */
  readonly maxEntries: number;
  readonly maxTotalBytes: number;
  /** Whether to shard entries into subdirectories by the first two digits of their keys. */
  readonly isSharded: boolean;
  /** The maximum size of an entry. Larger entries are not stored. */
  readonly maxEntryBytes: number;
}

/** Opens the store in a directory. Keys must be hexadecimal. */
export const openStore = async (directory: string, limits: StoreLimits): Promise<Store> => {
  const modifiedDirectories = new Set<string>();
  let discardedCount = 0;
  let failureReason = "";
  const disable = (error: unknown): void => void (failureReason ||= errorToString(error));
  await makePrivateDirectory(directory).catch(disable);
  /**
   * Runs a file operation. After the first failure, the store is disabled and skips all further operations.
   */
  const attempt = <T>(operation: () => T): T | undefined => {
    try {
      return failureReason === "" ? operation() : undefined;
    } catch (error) {
      disable(error);
      return undefined;
    }
  };
  const fileOf = (key: string): string =>
    path.join(directory, limits.isSharded ? key.slice(0, 2) : "", `${key}.json`);
  const get: Store["get"] = (key, decode) => {
    const text = attempt(() => readEntry(fileOf(key), limits.maxEntryBytes));
    if (text === undefined) return undefined;
    const payload = text === null ? undefined : decodeEntry(key, text);
    if (payload !== undefined) return decode(payload);
    discardedCount += 1;
    attempt(() => rmSync(fileOf(key), { recursive: true, force: true }));
    return undefined;
  };
  const put: Store["put"] = (key, payload) => {
    const text = encodeEntry(key, payload);
    if (Buffer.byteLength(text) > limits.maxEntryBytes) return;
    attempt(() => {
      writeEntry(fileOf(key), text);
      modifiedDirectories.add(path.dirname(fileOf(key)));
    });
  };
  const close = (): void => {
    for (const modifiedDirectory of modifiedDirectories)
      attempt(() => pruneDirectory(modifiedDirectory, limits));
    modifiedDirectories.clear();
  };
  const problems = (): readonly Problem[] => [
    ...(discardedCount === 0 ? [] : [discardedEntriesProblem(directory, discardedCount)]),
    ...(failureReason === "" ? [] : [unusableCacheProblem(directory, failureReason)]),
  ];
  return { get, put, close, problems };
};

/**
 * Writes to a unique temporary file and renames it atomically, so that concurrent processes never see a
 * partial entry.
 */
const writeEntry = (file: string, text: string): void => {
  const temporaryFile = `${file}.${process.pid}.${randomUUID()}.part`;
  mkdirSync(path.dirname(file), { recursive: true });
  try {
    writeFileSync(temporaryFile, text, { flag: "wx" });
    renameSync(temporaryFile, file);
  } catch (error) {
    rmSync(temporaryFile, { force: true });
    throw error;
  }
};

const discardedEntriesProblem = (file: string, count: number): Problem => ({
  code: "CAC001",
  file,
  message:
    `${count === 1 ? "a cache entry" : `${count} cache entries`} failed verification and ` +
    `${count === 1 ? "was" : "were"} discarded: corrupt, or not written by tla-conformance`,
  repair:
    "No action is needed: the affected traces were checked again. If this happens repeatedly, check the disk.",
});

const unusableCacheProblem = (file: string, reason: string): Problem => ({
  code: "CAC002",
  file,
  message: `the cache cannot be used, so everything is checked again: ${reason}`,
  repair: `${cacheAdvice()}, or pass --no-cache.`,
});

/**
 * Returns the text of an entry, undefined if the file is missing, or null if the path is not a regular file
 * within the size limit. Throws if access is denied. It never blocks, even on a pipe. Reading an entry
 * refreshes its timestamp, which delays its eviction.
 */
const readEntry = (file: string, maxBytes: number): string | null | undefined => {
  try {
    const descriptor = openSync(file, OPEN_FLAGS);
    try {
      const stats = fstatSync(descriptor);
      if (!stats.isFile() || stats.size > maxBytes) return null;
      if (Date.now() - stats.mtimeMs > DAY_MS) touch(descriptor);
      return readFileSync(descriptor, "utf8");
    } finally {
      closeSync(descriptor);
    }
  } catch (error) {
    if (isNotFoundError(error)) return undefined;
    const code = errorCode(error);
    // The path is a symbolic link, a socket, a directory or a pipe without a writer.
    if (code === "ELOOP" || code === "ENXIO" || code === "EISDIR") return null;
    throw error;
  }
};

const OPEN_FLAGS = constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW;
const DAY_MS = 24 * 60 * 60 * 1000;

/** Updates the timestamp. Errors are ignored, so that another user's cache can still be read. */
const touch = (descriptor: number): void => {
  try {
    futimesSync(descriptor, new Date(), new Date());
  } catch {
    return;
  }
};

/** The version of the file format. Increment it whenever the format changes. */
const FORMAT = "tla-conformance cache 1";

/**
 * Encodes an entry as a header line with the format, the key and the SHA-256 of the payload, followed by the
 * payload as JSON.
 */
const encodeEntry = (key: string, payload: unknown): string => {
  const text = JSON.stringify(payload);
  return `${headerLine(key, text)}\n${text}`;
};

/**
 * Returns the payload of an entry, or undefined unless the text is exactly what was stored under that key.
 */
const decodeEntry = (key: string, text: string): unknown => {
  const end = text.indexOf("\n");
  const payload = text.slice(end + 1);
  return end > 0 && text.slice(0, end) === headerLine(key, payload) ? parseJson(payload) : undefined;
};

const headerLine = (key: string, payload: string): string =>
  JSON.stringify({ format: FORMAT, key, digest: sha256(payload) });

/** Returns the SHA-256 digest in hexadecimal. */
export const sha256 = (content: string | Buffer): string =>
  createHash("sha256").update(content).digest("hex");

/** Returns a digest of the JSON encoding of the parts. */
export const digestOf = (...parts: readonly unknown[]): string => sha256(JSON.stringify(parts));

/**
 * The fraction of the limit that remains after pruning, so that the directory does not need pruning again
 * immediately.
 */
const RETAINED_FRACTION = 0.75;
/** The age at which a partially written file is considered abandoned. */
const ABANDONED_AFTER_MS = DAY_MS;

/** Matches the file names of complete entries. */
export const ENTRY_FILE_NAME = /\.(json|graph)$/;

/**
 * Evicts the oldest entries from a directory that exceeds its limits, and removes abandoned partial files.
 */
export const pruneDirectory = (
  directory: string,
  { maxEntries, maxTotalBytes }: Pick<StoreLimits, "maxEntries" | "maxTotalBytes">,
): void => {
  const files = listFiles(directory);
  const newestFirst = files
    .filter(({ name }) => ENTRY_FILE_NAME.test(name))
    .toSorted((a, b) => b.time - a.time);
  let total = 0;
  const entries = newestFirst.map(({ name, bytes }, index) => {
    total += bytes;
    return {
      name,
      isEvictable: index + 1 > maxEntries * RETAINED_FRACTION || total > maxTotalBytes * RETAINED_FRACTION,
    };
  });
  const isFull = entries.length > maxEntries || total > maxTotalBytes;
  const filesToRemove = [
    ...files.filter(({ name, time }) => name.endsWith(".part") && Date.now() - time > ABANDONED_AFTER_MS),
    ...entries.filter(({ isEvictable }) => isFull && isEvictable),
  ];
  for (const { name } of filesToRemove) rmSync(path.join(directory, name), { force: true });
};

/** Lists the files in a directory, skipping any that another process has just removed. */
const listFiles = (directory: string) =>
  (existsSync(directory) ? readdirSync(directory) : []).flatMap((name) => {
    const stats = statSync(path.join(directory, name), { throwIfNoEntry: false });
    return stats?.isFile() === true ? [{ name, bytes: stats.size, time: stats.mtimeMs }] : [];
  });
