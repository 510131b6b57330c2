import { rmSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tryOrNull } from "../common/files.ts";

// Windows cannot delete a file that a JVM or a virus scanner has open, or the working directory of a process. That must
// never cost the user a result, so these functions do not throw.

const OPTIONS = { recursive: true, force: true } as const;
const ATTEMPTS = 20;
const RETRY_MILLISECONDS = 50;

/** The paths that could not be removed so far. */
const leftovers = new Set<string>();

/** Removes a temporary file or directory. If it is in use, tries again when this process exits. */
export const removeTemporary = async (target: string): Promise<void> => {
  try {
    await rm(target, { ...OPTIONS, maxRetries: 1, retryDelay: RETRY_MILLISECONDS });
    leftovers.delete(target);
  } catch {
    leftovers.add(target);
    // The listeners that end the JVMs must run first.
    process.off("exit", removeLeftovers).on("exit", removeLeftovers);
  }
};

const removeLeftovers = (): void => removeTemporarySync(...leftovers);

/**
 * Removes what a process that was just killed has used, or gives up after a second. `rmSync` itself does not retry
 * while a directory is locked.
 */
export const removeTemporarySync = (...targets: readonly string[]): void => {
  let remaining = targets;
  for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
    remaining = remaining.filter((target) => tryOrNull(() => rmSync(target, OPTIONS)) === null);
    if (remaining.length === 0) return;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MILLISECONDS);
  }
};
