import { randomUUID, createHash } from "node:crypto";
import { readdirSync, rmSync, statSync, constants } from "node:fs";
import { rename, rm, utimes, open, writeFile, type FileHandle } from "node:fs/promises";
import { endianness } from "node:os";
import path from "node:path";
import { parseJson } from "../../../traces/format/parseJson.ts";
import type { Problem } from "../../../traces/problem.ts";
import { isNotFoundError, makeDirectory } from "../../common/files.ts";
import { canonicalText } from "../../spec/values/value.ts";
import { parseTlaValue } from "../../spec/values/valueParser.ts";
import { errorToString } from "../../common/text.ts";
import { pruneDirectory } from "../../tlc/cache/store.ts";
import type { GraphLabel, TableGraph } from "./stateGraph.ts";
import { WorkDirectory } from "./workDirectory.ts";

/** The result of an exploration, as stored in the cache. */
export interface CachedGraph {
  readonly table: TableGraph;
  /** The number of states on the longest shortest path. Null if a limit has truncated the graph. */
  readonly depth: number | null;
  /** The reasons why the graph is incomplete; empty if it is complete. */
  readonly problems: readonly Problem[];
}

/** The cache holds at most 4 GiB. A graph of a million states takes about 300 MiB. */
const LIMITS = { maxEntries: 64, maxTotalBytes: 4 * 2 ** 30 };

/**
 * Opens the graph cache. Keys must cover everything that a graph depends on. Any error in the directory or in
 * a cached file is treated as a cache miss.
 */
export const openGraphStore = (directory: string) => {
  const problems: Problem[] = [];
  const fileOf = (key: string): string => path.join(directory, `${key}.graph`);
  const warn = (code: string, message: string): void => {
    problems.push({ code, file: directory, message, repair: "Pass --no-cache, or check the disk." });
  };
  return {
    get: async (key: string): Promise<CachedGraph | undefined> => {
      const file = fileOf(key);
      try {
        const cached = await readCachedGraph(file, key);
        if (cached !== undefined) return cached;
      } catch (error) {
        if (!isNotFoundError(error)) warn("CAC002", `a cached graph cannot be read: ${errorToString(error)}`);
        return undefined;
      }
      warn("CAC001", "a cached graph was discarded: it is corrupt or was not written by tla-conformance");
      await rm(file, { recursive: true, force: true }).catch(() => undefined);
      return undefined;
    },
    put: async (key: string, cached: CachedGraph): Promise<void> => {
      const partial = `${fileOf(key)}.${process.pid}.${randomUUID()}.part`;
      try {
        await makeDirectory(directory);
        await writeCachedGraph(partial, key, cached);
        await rename(partial, fileOf(key));
        pruneDirectory(directory, LIMITS);
      } catch (error) {
        await rm(partial, { force: true }).catch(() => undefined);
        warn("CAC002", `the graph cannot be cached: ${errorToString(error)}`);
      }
    },
    /** Claims a directory for a search that may have to be resumed. */
    claimWorkDirectory: (key: string): Promise<WorkDirectory | undefined> =>
      claimWorkDirectory(directory, key).catch((error: unknown) => {
        warn("CAC002", `an unfinished search cannot be saved for resuming: ${errorToString(error)}`);
        return undefined;
      }),
    /** Returns the warnings so far: CAC001 for a corrupt graph, and CAC002 for an unusable directory. */
    problems: (): readonly Problem[] => problems,
  };
};

const claimWorkDirectory = async (directory: string, key: string): Promise<WorkDirectory | undefined> => {
  await makeDirectory(directory);
  removeAbandoned(directory);
  return WorkDirectory.open(path.join(directory, `${key}.work`));
};

/** The age at which an unfinished search is deleted: one week. */
const ABANDONED_AFTER_MS = 7 * 24 * 60 * 60 * 1000;

const removeAbandoned = (directory: string): void => {
  for (const name of readdirSync(directory).filter((entry) => /\.work(\.\d+)?$/.test(entry))) {
    const workDirectory = path.join(directory, name);
    const { mtimeMs = Infinity } = statSync(workDirectory, { throwIfNoEntry: false }) ?? {};
    if (Date.now() - mtimeMs > ABANDONED_AFTER_MS) rmSync(workDirectory, { recursive: true, force: true });
  }
};

// A cache file consists of a header, JSON that describes the graph, the integer arrays, and a checksum of all
// of these.

/**
 * The header identifies the format and the byte order, which must both match. The length of the JSON follows.
 */
const HEADER_PREFIX = `tla-state-graph 6 ${endianness()} `;
const HEADER_BYTES = 40;
const CHECKSUM_BYTES = 32;

/** Writes a graph to a new file. Rejects on I/O errors. */
export const writeCachedGraph = async (file: string, key: string, cached: CachedGraph): Promise<void> => {
  const arrays: Int32Array[] = [];
  const text = Buffer.from(JSON.stringify({ key, graph: cached }, createReplacer(arrays)));
  const header = Buffer.from(`${HEADER_PREFIX}${text.length}`.padEnd(HEADER_BYTES - 1) + "\n");
  const chunks = [header, text, ...arrays];
  const checksum = createHash("sha256");
  for (const chunk of chunks) checksum.update(chunk);
  await writeFile(file, [...chunks, checksum.digest()], { flag: "wx" });
};

/**
 * Creates a JSON replacer that stores arguments as TLA+ text. It replaces each integer array with its length
 * and appends the array to `arrays`.
 */
const createReplacer =
  (arrays: Int32Array[]) =>
  (field: string, value: unknown): unknown => {
    if (field === "columns") return [...(value as TableGraph["columns"])];
    if (field === "args")
      return Object.entries(value as GraphLabel["args"]).map(([name, arg]) => [name, canonicalText(arg)]);
    if (!(value instanceof Int32Array)) return value;
    arrays.push(value);
    return { int32ArrayLength: value.length };
  };

/**
 * Creates the matching JSON reviver. It appends empty arrays to `arrays` in the same order, for the caller to
 * fill.
 */
const createReviver =
  (arrays: Int32Array[]) =>
  (field: string, value: unknown): unknown => {
    if (field === "columns") return new Map(value as [string, Int32Array][]);
    if (field === "args")
      return Object.fromEntries(
        (value as [string, string][]).map(([name, arg]) => [name, parseTlaValue(arg)]),
      );
    if (!(value instanceof Object && "int32ArrayLength" in value)) return value;
    arrays.push(new Int32Array(Number(value.int32ArrayLength)));
    return arrays.at(-1);
  };

/** Reads the graph saved under a key. Returns undefined if the file is corrupt or not in this format. */
export const readCachedGraph = async (file: string, key: string): Promise<CachedGraph | undefined> => {
  // Opening must not block, even if the path is a pipe.
  const handle = await open(file, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const stats = await handle.stat();
    const end = stats.size - CHECKSUM_BYTES;
    if (!stats.isFile() || end < HEADER_BYTES || !(await hasValidChecksum(handle, end))) return undefined;
    let offset = 0;
    /** Reads the next bytes directly into their final buffer. */
    const readInto = async <T extends Uint8Array | Int32Array>(chunk: T): Promise<T> => {
      await handle.read(chunk, 0, chunk.byteLength, offset);
      offset += chunk.byteLength;
      return chunk;
    };
    const header = (await readInto(Buffer.alloc(HEADER_BYTES))).toString();
    if (!header.startsWith(HEADER_PREFIX)) return undefined;
    const text = await readInto(Buffer.alloc(Number(header.slice(HEADER_PREFIX.length))));
    const arrays: Int32Array[] = [];
    const saved = parseJson(text.toString(), createReviver(arrays)) as { key: string; graph: CachedGraph };
    if (saved.key !== key) return undefined;
    for (const array of arrays) await readInto(array);
    const now = new Date();
    await utimes(file, now, now).catch(() => undefined);
    return saved.graph;
  } finally {
    await handle.close();
  }
};

/** Verifies the checksum in a separate pass, so that nothing is built from a corrupt file. */
const hasValidChecksum = async (handle: FileHandle, end: number): Promise<boolean> => {
  const checksum = createHash("sha256");
  for await (const chunk of handle.createReadStream({ start: 0, end: end - 1, autoClose: false }))
    checksum.update(chunk as Buffer);
  const { buffer } = await handle.read(Buffer.alloc(CHECKSUM_BYTES), 0, CHECKSUM_BYTES, end);
  return checksum.digest().equals(buffer);
};
