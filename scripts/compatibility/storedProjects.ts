import { cpSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { buffer } from "node:stream/consumers";
import { brotliCompressSync, constants } from "node:zlib";
import { create, extract } from "tar";

const ARCHIVES = path.join(import.meta.dirname, "stored");

/** Returns the path of the archive with the projects of all releases that have this version. */
export const archiveOf = (version: string): string => path.join(ARCHIVES, `${version}.tar.br`);

/** Writes an archive with the given subdirectories of `directory`, each of which is named after a release. */
export const writeArchive = async (
  file: string,
  directory: string,
  releases: readonly string[],
): Promise<void> => {
  const tar = await buffer(create({ cwd: directory, portable: true, noMtime: true }, [...releases]));
  // The largest window finds the many files that occur several times.
  const params = { [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS };
  writeFileSync(file, brotliCompressSync(tar, { params }));
};

/** Extracts the project of every release into `directory`, and returns the names of the releases. */
export const extractStoredProjects = async (directory: string): Promise<readonly string[]> => {
  mkdirSync(directory);
  for (const name of readdirSync(ARCHIVES).filter((file) => file.endsWith(".tar.br")))
    await extract({ file: path.join(ARCHIVES, name), cwd: directory, strict: true });
  const releases = readdirSync(directory).toSorted();
  const vitest = path.join(directory, "node_modules", "vitest");
  cpSync(path.join(import.meta.dirname, "vitestStub"), vitest, { recursive: true });
  return releases;
};
