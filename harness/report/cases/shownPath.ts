import path from "node:path";
import { isInside } from "../../files.ts";

/** A path as CI services and people find it: relative to the folder of the command, if it is below. */
export const shown = (file: string, folder = process.cwd()): string =>
  isInside(folder, file) ? path.relative(folder, file).split(path.sep).join("/") : file;

/** A path as GitHub has it: from the root of the repository, which may be above. */
export const inRepository = (file: string): string =>
  shown(file, process.env["GITHUB_WORKSPACE"] || undefined);
