import { readFile, stat } from "node:fs/promises";
import path from "node:path";
import { normalizeText } from "../../../traces/files/textEncoding.ts";
import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { makeDirectory, replaceFile, sha256OfFile } from "../../common/files.ts";
import { trustedFiles } from "../../common/searchUpwards.ts";
import { PROXY_HINT } from "../advice.ts";
import { digestOf, sha256 } from "../cache/store.ts";
import { describeError, MAX_JAR_BYTES, openJarAt, type Jar } from "../jar.ts";
import type { Download } from "./httpGet.ts";
import type { JarCache } from "./releases.ts";

export const LOCK_FILE_NAME = "tlc.lock.json";

/** TLC's manifest names the second file, so the JVM loads it if the two are in the same directory. */
export const LOCKED_JARS = ["tla2tools.jar", "CommunityModules-deps.jar"] as const;

export type LockedJar = (typeof LOCKED_JARS)[number];

export interface Pin {
  /** A URL, or a path relative to the lock file. */
  readonly from: string;
  readonly sha256: string;
}

export type Pins = Readonly<Record<LockedJar, Pin>>;

/** Returns the trusted lock file in a directory or its nearest parent that has one. */
export const findLockFile = (directory: string): string | undefined =>
  trustedFiles(directory, [LOCK_FILE_NAME])[0];

/** Writes a lock file. TLC's version is only there for readers. */
export const writeLockFile = (file: string, version: string, jars: Pins): Promise<void> =>
  replaceFile(file, `${JSON.stringify({ lock: 1, version, jars }, null, 2)}\n`);

const readLockFile = async (file: string): Promise<Result<Pins>> => {
  try {
    const text = normalizeText(await readLocalFile(file)).toString();
    const { lock, jars } = (JSON.parse(text) ?? {}) as {
      readonly lock?: unknown;
      readonly jars?: Partial<Pins>;
    };
    if (lock !== 1) throw new Error('this version of tla-conformance expects "lock": 1');
    for (const name of LOCKED_JARS)
      if (typeof jars?.[name]?.from !== "string" || !/^[0-9a-f]{64}$/.test(jars[name].sha256))
        throw new Error(`${name} needs "from", and a "sha256" of 64 lowercase hexadecimal digits`);
    return success(jars as Pins);
  } catch (error) {
    const message = `the lock file cannot be read: ${describeError(error)}`;
    const repair =
      "Restore it from version control, or replace it with `npx tla-conformance doctor --install-tlc`.";
    return failure({ code: "JAR007", file, message, repair });
  }
};

/** Returns the place of a pinned jar in the cache. Each pair of jars has its own directory. */
export const cachedJarPath = (cacheDirectory: string, pins: Pins, name: LockedJar): string =>
  path.join(cacheDirectory, "tlc", digestOf(LOCKED_JARS.map((jar) => pins[jar].sha256)).slice(0, 16), name);

export const storeJar = async (file: string, bytes: Buffer): Promise<void> => {
  // Windows cannot replace a jar that another command is running.
  if (await hasChecksum(file, sha256(bytes))) return;
  await makeDirectory(path.dirname(file));
  await replaceFile(file, bytes);
};

const hasChecksum = async (file: string, checksum: string): Promise<boolean> =>
  (await sha256OfFile(file).catch(() => undefined)) === checksum;

/**
 * Opens the TLC that a lock file pins, and fetches the jars that are missing from the cache or damaged. Fails
 * with JAR001 (not available), JAR006 (other bytes) or JAR007 (invalid lock file).
 */
export const openLockedJar = async (
  lockFile: string,
  { directory, progress }: JarCache,
): Promise<Result<Jar>> => {
  const pins = await readLockFile(lockFile);
  if (!pins.ok) return pins;
  for (const name of LOCKED_JARS) {
    const [pin, file] = [pins.value[name], cachedJarPath(directory, pins.value, name)];
    if (await hasChecksum(file, pin.sha256)) continue;
    try {
      progress(`fetching ${pin.from}`);
      const { bytes } = await fetchJar(pin.from, path.dirname(lockFile));
      if (sha256(bytes) !== pin.sha256) return failure(changedProblem(lockFile, pin, sha256(bytes)));
      await storeJar(file, bytes);
    } catch (error) {
      return failure({ ...unavailableProblem(`${pin.from}: ${describeError(error)}`), file: lockFile });
    }
  }
  return openJarAt(cachedJarPath(directory, pins.value, LOCKED_JARS[0]), "lock file");
};

export const isUrl = (location: string): boolean => /^https?:\/\//i.test(location);

/** Reads a jar from a URL, or from a path relative to a directory. Rejects with the reason. */
export const fetchJar = async (location: string, directory: string): Promise<Download> =>
  isUrl(location)
    ? (await import("./httpGet.ts")).httpGet(location)
    : { bytes: await readLocalFile(path.resolve(directory, location)), redirects: [] };

const readLocalFile = async (file: string): Promise<Buffer> => {
  const stats = await stat(file);
  if (!stats.isFile() || stats.size > MAX_JAR_BYTES)
    throw new Error(`it is not a regular file of at most ${MAX_JAR_BYTES} bytes`);
  return readFile(file);
};

const MIRROR_FIX = `put ${LOCKED_JARS.join(" and ")} in a directory or on a server, and run \`npx tla-conformance doctor --install-tlc DIRECTORY-OR-URL\``;

export const unavailableProblem = (reason: string): Problem => ({
  code: "JAR001",
  message: `TLC could not be installed: ${reason}`,
  repair: `${PROXY_HINT} Or ${MIRROR_FIX}.`,
});

const changedProblem = (file: string, pin: Pin, checksum: string): Problem => ({
  code: "JAR006",
  file,
  message: `${pin.from} is not the pinned file: its checksum is ${checksum}, expected ${pin.sha256}`,
  repair:
    "The current TLC build is replaced in place. To move to the new build, run `npx tla-conformance doctor --install-tlc` " +
    `and commit the lock file. To keep a build, ${MIRROR_FIX}.`,
});
