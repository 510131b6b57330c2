import { createHash, type Hash } from "node:crypto";
import { closeSync, constants, fstatSync, openSync, readSync } from "node:fs";
import { fileStamp } from "../../../traces/files/regularFile.ts";
import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import { parseExactJson } from "../../../traces/format/exactJson.ts";
import { tryOrNull } from "../../common/files.ts";
import type { VerdictStore, TraceOutcome } from "./traceOutcome.ts";
import { digestOf, type Store } from "../../tlc/cache/store.ts";

export interface VerdictStoreOptions {
  /** A key for everything that a verdict depends on other than the trace. */
  readonly context: string;
  /** Returns whether the inputs that `context` identifies are still unchanged. */
  readonly isUnchanged: () => boolean;
}

/**
 * Creates a verdict cache keyed by the content of the trace. Inconclusive verdicts may change and are not
 * cached.
 */
export const createVerdictStore = (
  store: Store,
  { context, isUnchanged }: VerdictStoreOptions,
): VerdictStore => {
  const isStillUnchanged = memoizeForOneTurn(isUnchanged);
  const keyByDigest = new Map<string, string>();
  return {
    find: (file) => {
      const hashes = hashTraceFile(file);
      if (hashes === undefined) return Promise.resolve(undefined);
      const key = digestOf(context, hashes.withoutProcessId ?? hashes.digest);
      keyByDigest.set(hashes.digest, key);
      return Promise.resolve(store.get(key, (payload) => payload as TraceOutcome));
    },
    save: (digest, outcome) => {
      const isConclusive = outcome.report.verdict !== "inconclusive";
      if (isConclusive && isStillUnchanged())
        store.put(keyByDigest.get(digest) ?? digestOf(context, digest), outcome);
    },
  };
};

/** Memoizes a check for one turn of the event loop, because the verdicts of a TLC run all arrive at once. */
const memoizeForOneTurn = (check: () => boolean): (() => boolean) => {
  let result: boolean | undefined;
  return () => {
    if (result === undefined) setImmediate(() => (result = undefined));
    return (result ??= check());
  };
};

const OPEN_FLAGS = constants.O_RDONLY | constants.O_NONBLOCK;
const CHUNK_BYTES = 1024 * 1024;

interface TraceHashes {
  /** The SHA-256 of the file. */
  readonly digest: string;
  /** A recorder writes its process id into the header. No verdict depends on it, and it changes with every run. */
  readonly withoutProcessId: string | undefined;
}

/** Hashes a regular file. Returns undefined for any other path, for which other code reports the error. */
const hashTraceFile = (file: string): TraceHashes | undefined => {
  try {
    const descriptor = openSync(file, OPEN_FLAGS);
    try {
      const initialStats = fstatSync(descriptor, { bigint: true });
      if (!initialStats.isFile()) return undefined;
      const hashes = hashOpenFile(descriptor, Number(initialStats.size));
      return fileStamp(initialStats) === fileStamp(fstatSync(descriptor, { bigint: true }))
        ? hashes
        : undefined;
    } finally {
      closeSync(descriptor);
    }
  } catch {
    return undefined;
  }
};

const buffer = Buffer.alloc(CHUNK_BYTES);

/**
 * Hashes an open file up to its size at the time it was opened, because the file may grow as fast as it is
 * read.
 */
const hashOpenFile = (descriptor: number, size: number): TraceHashes => {
  const hash = createHash("sha256");
  let withoutProcessId: Hash | undefined;
  for (let position = 0; position < size;) {
    const bytes = readSync(descriptor, buffer, 0, Math.min(CHUNK_BYTES, size - position), position);
    if (bytes === 0) break;
    const chunk = buffer.subarray(0, bytes);
    hash.update(chunk);
    if (position === 0) withoutProcessId = hashWithoutProcessId(chunk);
    else withoutProcessId?.update(chunk);
    position += bytes;
  }
  return { digest: hash.digest("hex"), withoutProcessId: withoutProcessId?.digest("hex") };
};

/** Starts a hash with the first chunk of a file. Returns undefined unless its header has a process id. */
const hashWithoutProcessId = (chunk: Buffer): Hash | undefined => {
  const end = Math.max(0, chunk.indexOf("\n"));
  const header = chunk.toString("latin1", 0, end);
  const masked = header.replace(/(?<="driver":"process )[\d.]+(?=")/, "");
  const driverOf = (line: string): unknown =>
    tryOrNull(() => (parseExactJson(line) as TraceHeader).producer?.driver);
  // The pattern could also match within a constant.
  if (masked === header || driverOf(masked) === driverOf(header)) return undefined;
  return createHash("sha256").update(masked, "latin1").update(chunk.subarray(end));
};
