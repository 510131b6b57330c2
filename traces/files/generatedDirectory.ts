import { readFile } from "node:fs/promises";
import path from "node:path";

// The directories that the tool creates in `runs` are marked by their .gitignore.

export const IGNORE_FILE = ".gitignore";
export const IGNORE_ALL = "# Created by tla-conformance.\n*\n";

export const isGeneratedDirectory = async (directory: string): Promise<boolean> =>
  (await readFile(path.join(directory, IGNORE_FILE), "utf8").catch(() => "")) === IGNORE_ALL;

/** Removes the files in generated subdirectories from the list of all files below a directory. */
export const withoutGeneratedFiles = async (
  directory: string,
  files: readonly string[],
): Promise<readonly string[]> => {
  const prefixes: string[] = [];
  for (const file of files) {
    const parent = path.dirname(file);
    const isCandidate = path.basename(file) === IGNORE_FILE && path.relative(directory, parent) !== "";
    if (isCandidate && (await isGeneratedDirectory(parent))) prefixes.push(parent + path.sep);
  }
  return files.filter((file) => !prefixes.some((prefix) => file.startsWith(prefix)));
};
