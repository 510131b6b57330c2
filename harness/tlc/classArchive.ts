import { access, constants, open, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import path from "node:path";
import { crc32 } from "node:zlib";
import { once } from "../common/collections.ts";
import { makeDirectory, replaceFile, type Environment } from "../common/files.ts";
import { digestOf } from "./cache/store.ts";
import type { TlcBuild } from "./probe.ts";
import { type Java, writeCachedJson, readCachedJson } from "./java.ts";
import { finishBeforeExit, withScratch } from "./shutdown.ts";
import {
  bundledSpecProgram,
  shortRunJavaArguments,
  RESIDENT_ARGUMENTS,
  residentRequest,
  runProgram,
  trainingSpec,
} from "./program.ts";

/**
 * A class-data sharing (CDS) archive of the classes of TLC and SANY. The JVM maps it into memory instead of
 * loading a thousand classes one by one, which would take most of a short run. There is one archive for each
 * combination of jar and JVM.
 */
export interface ClassArchive {
  /**
   * Returns the path of the archive, building it first if necessary. Returns undefined if it cannot be built.
   */
  readonly ensureBuilt: () => Promise<string | undefined>;
  /**
   * Returns the archive if it exists, without waiting for a build. The first command that finds no archive
   * only leaves a marker, and the second builds it in the background. Building slows a short check by 50%,
   * and a container may only ever run one command.
   */
  readonly getIfBuilt: () => Promise<string | undefined>;
}

/** A JVM and a TLC jar that have been located. */
export interface Installation {
  readonly java: Java;
  readonly jar: TlcBuild;
  readonly env: Environment;
  /** The tool's cache directory. */
  readonly directory: string;
}

/** Creates a handle that looks up the archive once, on first use. */
export const createClassArchive = (installation: Installation): ClassArchive => {
  const getState = once(() => findArchive(installation));
  let isBuildStarted = false;
  let builtFile: string | undefined;
  const ensureBuilt = once(async () => {
    isBuildStarted = true;
    const { file, basePath } = await getState();
    // The archive is only an optimization, so a failure to build it is ignored.
    if (basePath !== undefined) builtFile = await buildArchive(installation, basePath).catch(() => undefined);
    return file ?? builtFile;
  });
  const requestBuild = once(async () => {
    const { basePath, isNew } = await getState();
    // The marker would overwrite the checksum of the archive that this command builds.
    if (basePath === undefined || isBuildStarted) return;
    if (isNew === true) await writeCachedJson(`${basePath}.json`, { checksum: BUILD_REQUESTED });
    else finishBeforeExit(ensureBuilt());
  });
  return {
    ensureBuilt,
    getIfBuilt: async () => {
      await requestBuild();
      return (await getState()).file ?? builtFile;
    },
  };
};

/**
 * Returns the JVM options for using an archive. Logging to stdout is disabled, because the JVM would report
 * an incompatible archive there.
 */
export const archiveOptions = (file: string | undefined): readonly string[] =>
  file === undefined ? [] : [`-XX:SharedArchiveFile=${file}`, "-Xshare:auto", "-Xlog:all=off:stdout"];

/** Returns the directory for archives inside the tool's cache directory. */
export const archiveDirectory = (cacheDirectory: string): string => path.join(cacheDirectory, "classes");

interface ArchiveState {
  readonly file?: string;
  /** The path at which to build the archive, without an extension. */
  readonly basePath?: string;
  /** True if this is the first command that looks for the archive. */
  readonly isNew?: true;
}

const findArchive = async ({ java, jar, directory }: Installation): Promise<ArchiveState> => {
  if (java.identity === undefined) return {};
  // The JVM would treat the text after a path delimiter as a second archive.
  if (directory.includes(path.delimiter)) return {};
  const times = await Promise.all([jar.path, jar.support.path].map(modificationTime));
  const name = digestOf(java.identity, jar.path, jar.sha256, jar.support.path, times);
  const basePath = path.join(archiveDirectory(directory), name);
  const metadata = await readCachedJson(`${basePath}.json`, { checksum: 0 });
  if (metadata === undefined) return { basePath, isNew: true };
  if (metadata.checksum === UNSUPPORTED) return {};
  const file = archivePath(basePath, metadata.checksum);
  return (await checksumOf(file)) === metadata.checksum ? { file } : { basePath };
};

const modificationTime = (file: string): Promise<number> =>
  stat(file).then(
    ({ mtimeMs }) => mtimeMs,
    () => 0,
  );

/** Stored instead of a checksum if this JVM cannot build an archive. */
const UNSUPPORTED = -1;

/** Stored instead of a checksum when a command finds no archive, so that the next command builds one. */
const BUILD_REQUESTED = -2;

/**
 * Returns the path of an archive. The name includes the checksum, so two processes that build at the same
 * time do not conflict.
 */
const archivePath = (basePath: string, checksum: number): string =>
  `${basePath}-${checksum.toString(16)}.jsa`;

/** Computes the checksum of an archive. The JVM does not verify archives and crashes on a truncated one. */
const checksumOf = async (file: string): Promise<number | undefined> => {
  // Reading the whole file at once would take longer, and keep 12 MB of memory.
  const buffer = Buffer.allocUnsafe(512 * 1024);
  try {
    await using handle = await open(file);
    let checksum = 0;
    for (let count; (count = (await handle.read(buffer)).bytesRead) > 0;)
      checksum = crc32(buffer.subarray(0, count), checksum);
    return checksum;
  } catch {
    return undefined;
  }
};

const buildArchive = async (installation: Installation, basePath: string): Promise<string | undefined> => {
  const directory = path.dirname(basePath);
  await makeDirectory(directory);
  await access(directory, constants.W_OK);
  const archive = await withScratch((scratch) => runTraining(installation, scratch));
  const checksum = archive === undefined ? UNSUPPORTED : crc32(archive);
  const file = archivePath(basePath, checksum);
  if (archive !== undefined) await replaceFile(file, archive);
  await writeCachedJson(`${basePath}.json`, { checksum });
  await removeOldArchives(directory);
  return archive && file;
};

/**
 * Removes archives that are older than a month, whose JVM or jar may be gone. An archive that is still needed
 * is rebuilt.
 */
const removeOldArchives = async (directory: string): Promise<void> => {
  for (const name of await readdir(directory)) {
    const file = path.join(directory, name);
    // A file that another command has just renamed is treated as new.
    const time = await stat(file).then(({ mtimeMs }) => mtimeMs, Date.now);
    // On Windows, an archive that another command has mapped cannot be removed.
    if (Date.now() - time > MONTH_MS) await rm(file, { force: true }).catch(() => undefined);
  }
};

const MONTH_MS = 30 * 24 * 60 * 60 * 1000;

const TRAINING_TIMEOUT_SECONDS = 60;

/**
 * Builds an archive by running TLC on a small spec while the JVM records the classes that it loads. Returns
 * undefined if this JVM cannot build one. A real check cannot double as this run, because a JVM that fails to
 * write its archive exits with status 1 regardless of TLC's result.
 */
const runTraining = async (
  { java, jar, env }: Installation,
  scratch: string,
): Promise<Buffer | undefined> => {
  const spec = trainingSpec();
  const archive = path.join(scratch, "classes.jsa");
  const tlc = bundledSpecProgram(spec, path.join(scratch, "states"), jar.noGenerateSpecTE);
  const requests = [["tla2sany.xml.XMLExporter", "-o", spec], tlc].map((program) =>
    residentRequest(scratch, program),
  );
  await writeFile(path.join(scratch, "requests"), requests.join(""));
  const args = [
    ...[`-XX:ArchiveClassesAtExit=${archive}`, ...shortRunJavaArguments({ java, jar }, scratch)],
    ...(jar.supportsResidentJvm === true ? [...RESIDENT_ARGUMENTS, "requests"] : tlc),
  ];
  const run = await runProgram({
    file: java.path,
    args,
    cwd: scratch,
    env,
    timeoutSeconds: TRAINING_TIMEOUT_SECONDS,
  });
  if (run.stopped !== undefined || run.status === null) throw new Error("Java was stopped");
  return run.status === 0 ? readFile(archive).catch(() => undefined) : undefined;
};
