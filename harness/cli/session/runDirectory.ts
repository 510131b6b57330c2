import { existsSync } from "node:fs";
import { readdir, rmdir, stat, writeFile } from "node:fs/promises";
import path from "node:path";
import { isGeneratedDirectory } from "../../../traces/files/generatedDirectory.ts";
import { createDirectory, createIgnoredDirectory } from "../../common/ignoredDirectory.ts";
import { removeTemporary } from "../../tlc/removeTemporary.ts";
import { usageError } from "./command.ts";
import { errorReason } from "./options.ts";

export const DEFAULT_OUT_DIR = "runs";

/**
 * Creates a new run directory. Each command needs its own, because concurrent commands would otherwise read
 * each other's generated modules. The names sort chronologically.
 */
export const makeRunDir = async (command: string, userOutDir?: string): Promise<string> => {
  const outDir = userOutDir ?? DEFAULT_OUT_DIR;
  const timestamp = new Date().toISOString().replaceAll(":", "").replace(/\..*$/, "");
  // Output in a directory that the user has chosen is neither hidden from Git nor cleaned up.
  const create = userOutDir === undefined ? createIgnoredDirectory : createDirectory;
  try {
    for (let attempt = 1; ; attempt += 1) {
      const directory = path.join(outDir, `${timestamp}-${command}${attempt === 1 ? "" : `-${attempt}`}`);
      if (!(await create(directory))) continue;
      if (userOutDir === undefined) await pruneOldRuns(outDir);
      return directory;
    }
  } catch (error) {
    const message = `cannot create a run directory in ${outDir} (${errorReason(error)})`;
    throw usageError("USE002", message, "Pass a writable directory to --out-dir.");
  }
};

/** Deletes a run directory. If its parent was created for it, the parent is deleted too, unless it has other files. */
export const removeRunDir = async (runDir: string, hasNewParent: boolean): Promise<void> => {
  await removeTemporary(runDir);
  if (hasNewParent) await rmdir(path.dirname(runDir)).catch(() => undefined);
};

const RETAINED_RUNS = 20;
const RUN_NAME = /^\d{4}-\d\d-\d\dT\d{6}-[a-z]+(-\d+)?$/;

/** The minimum age for pruning a run directory, because a newer one may still be in use. */
const MIN_REMOVAL_AGE_MS = 3_600_000;

/** Marks a directory that has only files to keep, so that no later command examines it again. */
const PRUNED_FILE = ".pruned";

/** Prunes old run directories. A name is no proof, because the user's own runs may be named by their times too. */
const pruneOldRuns = async (outDir: string): Promise<void> => {
  const runs = (await readdir(outDir)).filter((name) => RUN_NAME.test(name)).toSorted();
  for (const name of runs.slice(0, -RETAINED_RUNS)) {
    const directory = path.join(outDir, name);
    if (existsSync(path.join(directory, PRUNED_FILE))) continue;
    const age = Date.now() - (await stat(directory).catch(() => ({ mtimeMs: Date.now() }))).mtimeMs;
    if (age <= MIN_REMOVAL_AGE_MS || !(await isGeneratedDirectory(directory))) continue;
    const { pruneRun } = await import("./pruneRun.ts");
    // Another command may prune the directory at the same time.
    await pruneRun(directory)
      .then((isRemoved) => (isRemoved ? undefined : writeFile(path.join(directory, PRUNED_FILE), "")))
      .catch(() => undefined);
  }
};
