import { access, constants, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import path from "node:path";
import { crc32 } from "node:zlib";
import { makeFolder, replaceFile, type Environment } from "../files.ts";
import { digestOf } from "./cache/store.ts";
import { canRunTwice, type Jar } from "./jar.ts";
import { type Java, remember, remembered } from "./java.ts";
import { finishBeforeExit, withScratch } from "./shutdown.ts";
import {
  ownJar,
  quickJavaArguments,
  RESIDENT,
  residentRequest,
  runProgram,
  trainingSpec,
} from "./program.ts";

/**
 * A file with the classes of TLC and SANY as Java lays them out in memory (class-data sharing). Java maps it instead of
 * loading a thousand classes one by one, which takes most of a short run. One per jar and Java.
 */
export interface ClassArchive {
  /** The file; built first if there is none yet. Undefined if none can be built. */
  readonly made: () => Promise<string | undefined>;
  /**
   * Returns the archive if it exists, and never waits for one. The first command that finds none only makes a note. The
   * second one builds it in the background. Building slows a short check by half, and a container may run only one.
   */
  readonly kept: () => Promise<string | undefined>;
}

/** A Java and a TLC that were found. */
export interface Installation {
  readonly java: Java;
  readonly jar: Jar;
  readonly env: Environment;
  /** The tool's cache folder. */
  readonly folder: string;
}

/** Looks for the archive once, on first use. */
export const classArchive = (request: Installation): ClassArchive => {
  const found = once(() => find(request));
  const made = once(async () => {
    const { file, place } = await found();
    // An archive only saves time.
    return place === undefined ? file : make(request, place).catch(() => undefined);
  });
  return {
    made,
    kept: once(async () => {
      const { file, place, isNew } = await found();
      if (isNew === true) await remember(`${place}.json`, { checksum: WANTED });
      else if (place !== undefined) finishBeforeExit(made());
      return file;
    }),
  };
};

/** Java's options to use an archive. Logging to stdout is off: Java would report an archive that does not fit there. */
export const archiveOptions = (file: string | undefined): readonly string[] =>
  file === undefined ? [] : [`-XX:SharedArchiveFile=${file}`, "-Xshare:auto", "-Xlog:all=off:stdout"];

/** Location of the archives in the tool's cache folder. */
export const archiveFolder = (folder: string): string => path.join(folder, "classes");

const once = <T>(work: () => Promise<T>): (() => Promise<T>) => {
  let result: Promise<T> | undefined;
  return () => (result ??= work());
};

/** The first Java that can archive the classes of a program automatically. */
const OLDEST_JAVA = 13;

interface ArchiveState {
  readonly file?: string;
  /** Where to build one: the path without its extension. */
  readonly place?: string;
  /** True if this is the first command that looks for the archive. */
  readonly isNew?: true;
}

const find = async ({ java, jar, folder }: Installation): Promise<ArchiveState> => {
  if (java.identity === undefined || java.major < OLDEST_JAVA) return {};
  // Java takes whatever follows a colon for a second archive.
  if (folder.includes(path.delimiter)) return {};
  const times = await Promise.all([jar.path, ownJar()].map(timeOf));
  const name = digestOf(java.identity, jar.path, jar.sha256, ownJar(), times);
  const place = path.join(archiveFolder(folder), name);
  const answer = await remembered(`${place}.json`, { checksum: 0 });
  if (answer === undefined) return { place, isNew: true };
  if (answer.checksum === NONE) return {};
  const file = fileOf(place, answer.checksum);
  return (await checksumOf(file)) === answer.checksum ? { file } : { place };
};

const timeOf = (file: string): Promise<number> =>
  stat(file).then(
    ({ mtimeMs }) => mtimeMs,
    () => 0,
  );

/** In the place of a checksum: this Java cannot make an archive. */
const NONE = -1;

/** We store this instead of a checksum when a command has found no archive. The next command builds it. */
const WANTED = -2;

/** The checksum is part of the name: if two processes build one at once, each finds its own. */
const fileOf = (place: string, checksum: number): string => `${place}-${checksum.toString(16)}.jsa`;

/** Java trusts an archive: it crashes on a truncated one. */
const checksumOf = (file: string): Promise<number | undefined> => readFile(file).then(crc32, () => undefined);

const make = async (installation: Installation, place: string): Promise<string | undefined> => {
  const folder = path.dirname(place);
  await makeFolder(folder);
  await access(folder, constants.W_OK);
  const archive = await withScratch((scratch) => train(installation, scratch));
  const checksum = archive === undefined ? NONE : crc32(archive);
  const file = fileOf(place, checksum);
  if (archive !== undefined) await replaceFile(file, archive);
  await remember(`${place}.json`, { checksum });
  await removeOld(folder);
  return archive && file;
};

/** Removes archives of Javas and jars that are gone. One that is still needed is rebuilt. */
const removeOld = async (folder: string): Promise<void> => {
  for (const name of await readdir(folder)) {
    const file = path.join(folder, name);
    // A file that another command has just renamed is not old.
    const time = await stat(file).then(({ mtimeMs }) => mtimeMs, Date.now);
    if (Date.now() - time > MONTH) await rm(file, { force: true });
  }
};

const MONTH = 30 * 24 * 60 * 60 * 1000;

const SECONDS = 60;

/**
 * Lets TLC check a small spec while Java archives the classes it loads. This must not be a run that somebody needs: a
 * Java that cannot write its archive exits with status 1, whatever TLC found. Undefined: this Java cannot make one.
 */
const train = async ({ java, jar, env }: Installation, scratch: string): Promise<Buffer | undefined> => {
  const spec = trainingSpec();
  const archive = path.join(scratch, "classes.jsa");
  const tlc = ["tlc2.TLC", "-tool", "-deadlock", "-metadir", path.join(scratch, "states"), spec];
  const requests = [["tla2sany.xml.XMLExporter", "-o", spec], tlc].map((run) =>
    residentRequest(scratch, run),
  );
  await writeFile(path.join(scratch, "requests"), requests.join(""));
  const args = [
    ...[`-XX:ArchiveClassesAtExit=${archive}`, ...quickJavaArguments(jar.path, scratch)],
    ...(canRunTwice(jar) ? [...RESIDENT, "requests"] : tlc),
  ];
  const run = await runProgram({ file: java.path, args, cwd: scratch, env, timeoutSeconds: SECONDS });
  if (run.stopped !== undefined || run.status === null) throw new Error("Java was stopped");
  return run.status === 0 ? readFile(archive).catch(() => undefined) : undefined;
};
