import path from "node:path";
import { isInside } from "../../common/files.ts";

/**
 * Returns a path for display: relative to the working directory if the file is inside it, and otherwise
 * unchanged.
 */
export const toDisplayPath = (file: string, directory = process.cwd()): string =>
  isInside(directory, file) ? path.relative(directory, file).split(path.sep).join("/") : file;

/** Returns a path relative to the root of the GitHub workspace, which may be above the working directory. */
export const toRepositoryPath = (file: string): string =>
  toDisplayPath(file, process.env["GITHUB_WORKSPACE"] || undefined);
