import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { glob } from "tinyglobby";
import { memoize } from "../../common/collections.ts";
import { fileSize, tryOrNull } from "../../common/files.ts";
import { listGitFiles, NON_SOURCE_GLOBS } from "./git.ts";

/**
 * Lists the files under a directory that belong to the project, as relative paths with forward slashes. A Python
 * virtual environment may have any name, and Git does not always ignore it.
 */
export const listProjectFiles = async (directory: string): Promise<readonly string[]> => {
  const files =
    (await listGitFiles(directory)) ?? (await glob("**/*", { cwd: directory, ignore: NON_SOURCE_GLOBS }));
  const isInEnvironment = memoize(
    (parent: string): boolean =>
      parent !== "." &&
      (isInEnvironment(path.posix.dirname(parent)) || existsSync(path.join(directory, parent, "pyvenv.cfg"))),
  );
  return [...new Set(files)].filter((file) => !isInEnvironment(path.posix.dirname(file)));
};

const MAX_FILE_BYTES = 1 << 20;

/** Returns the text of a file, or "" if it is unreadable, binary or too large to be source code. */
export const readSource = (file: string): string => {
  const size = fileSize(file);
  const text = size === 0 || size > MAX_FILE_BYTES ? "" : (tryOrNull(() => readFileSync(file, "utf8")) ?? "");
  return text.includes("\0") ? "" : text;
};

/** Matches the client libraries that users copy into their projects. */
export const CLIENT_FILE = /(?:^|[\\/])(?:tla\.(?:go|rs|py|hpp)|Tla\.java)$/i;
