import { readFileSync } from "node:fs";
import { glob } from "tinyglobby";
import { fileSize, tryOrNull } from "../../files.ts";
import { listGitFiles, NON_SOURCE_GLOBS } from "./git.ts";

/** Lists the files under a directory that belong to the project, as relative paths with forward slashes. */
export const listProjectFiles = async (directory: string): Promise<readonly string[]> => [
  ...new Set(
    (await listGitFiles(directory)) ?? (await glob("**/*", { cwd: directory, ignore: NON_SOURCE_GLOBS })),
  ),
];

const MAX_FILE_BYTES = 1 << 20;

/** Returns the text of a file, or "" if it is unreadable, binary or too large to be source code. */
export const readSource = (file: string): string => {
  const size = fileSize(file);
  const text = size === 0 || size > MAX_FILE_BYTES ? "" : (tryOrNull(() => readFileSync(file, "utf8")) ?? "");
  return text.includes("\0") ? "" : text;
};

/** Matches the client libraries that users copy into their projects. */
export const CLIENT_FILE = /(?:^|[\\/])(?:tla\.(?:go|rs|py|hpp)|Tla\.java)$/i;
