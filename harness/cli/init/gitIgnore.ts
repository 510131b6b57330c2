import { existsSync } from "node:fs";
import { appendFile } from "node:fs/promises";
import path from "node:path";
import { readFileOrEmpty } from "../../../languages/language.ts";
import { isUnignored } from "../drift/git.ts";

/**
 * Adds `node_modules` to .gitignore if Git would commit it, as in a project that uses npm only for this tool.
 * Returns whether it did.
 */
export const ignoreNodeModules = async (directory: string): Promise<boolean> => {
  if (!existsSync(path.join(directory, "node_modules"))) return false;
  if (!(await isUnignored(directory, "node_modules"))) return false;
  const file = path.join(directory, ".gitignore");
  const separator = /[^\n]$/.test(readFileOrEmpty(file)) ? "\n" : "";
  return appendFile(file, `${separator}node_modules\n`).then(
    () => true,
    () => false,
  );
};
