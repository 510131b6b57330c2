import { existsSync, lstatSync, statSync, type Stats } from "node:fs";
import path from "node:path";
import { tryOrNull } from "./files.ts";

// A config file, a lock file or a wrapper script decides which code runs. The user chose the directory in which a
// search starts, but may not even know what its parents contain.

export interface FoundFile {
  readonly file: string;
  /** Why the file must not be used. Absent if it is trusted. */
  readonly distrust?: string;
}

/** Returns the files with these names in a directory and in all its parents, nearest first. */
export const searchUpwards = (directory: string, names: readonly string[]): readonly FoundFile[] => {
  const start = path.resolve(directory);
  const found: FoundFile[] = [];
  for (
    let current = start, child = "";
    current !== child;
    [child, current] = [current, path.dirname(current)]
  )
    for (const file of names.map((name) => path.join(current, name)))
      if (existsSync(file)) found.push({ file, distrust: findDistrust(file, current, start) });
  return found;
};

/** Returns the trusted files with these names in a directory and in its parents, nearest first. */
export const trustedFiles = (directory: string, names: readonly string[]): readonly string[] =>
  searchUpwards(directory, names).flatMap(({ file, distrust }) => (distrust === undefined ? [file] : []));

/** Describes the files that would have been used if they were trusted. */
export const ignoredFileMessages = (directory: string, names: readonly string[]): readonly string[] => {
  const found = searchUpwards(directory, names);
  const used = found.findIndex(({ distrust }) => distrust === undefined);
  return found
    .slice(0, used < 0 ? undefined : used)
    .map(({ file, distrust = "" }) => `${file} is ignored, because ${distrust}`);
};

const [STICKY, WRITABLE_BY_ALL, ROOT_USER] = [0o1000, 0o002, 0];

/**
 * In a sticky directory such as /tmp, even the owner proves nothing, because anyone can create a hard link. A
 * directory that is merely writable by all does not count as shared: that is how WSL shows Windows drives.
 */
const findDistrust = (file: string, directory: string, start: string): string | undefined => {
  const statsOf = (name: string): Stats | null => tryOrNull(() => statSync(name));
  const mode = statsOf(directory)?.mode ?? 0;
  if (directory !== start && (mode & STICKY) !== 0) return "it is in a directory that all users share";
  if (directory === start && (mode & WRITABLE_BY_ALL) === 0) return undefined;
  // A container or sudo may run as another user than the one who owns the checkout. On Windows, every uid is 0.
  const owners = [ROOT_USER, process.geteuid?.(), statsOf(start)?.uid];
  const linkAndTarget = [tryOrNull(() => lstatSync(file)), statsOf(file)];
  return linkAndTarget.every((stats) => stats !== null && owners.includes(stats.uid))
    ? undefined
    : "it belongs to another user";
};
